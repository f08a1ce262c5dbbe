/** Records that a document has been restored from a deleted one of the same name, whose files it then has. */
import { isAlive, lastErasure, writtenIncarnation } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { restoredMarks } from "@yarrow/replica";
import type { Store } from "@yarrow/replica";
import { fenceOf } from "../../companions/records.ts";
import type { Writer } from "../../documents/writer.ts";

export interface RestoreParts {
  readonly store: Pick<Store, "readDocument">;
  readonly writer: Writer;
}

/**
 * Call it after the content is committed. `before` is the incarnation that the restore found. It also marks documents
 * without files, because a disconnected site may have some.
 */
export async function markRestored(
  { store, writer }: RestoreParts,
  name: string,
  source: Incarnation,
  before: Incarnation,
): Promise<void> {
  const incarnation = writtenIncarnation(before);
  const row = store.readDocument(name);
  if (row === undefined || row.incarnation < incarnation) return;
  if (!isAlive(source) || source >= incarnation || source < lastErasure(incarnation)) return;
  const fence = restoredMarks(fenceOf(row), source, incarnation);
  await writer.merge({ name, incarnation: row.incarnation, fence }, { by: "peer", copies: 0 });
}
