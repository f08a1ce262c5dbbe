/**
 * Keeps a peer from sending a large write back in its answer. On a slow line that breaks now and then, the parts of the
 * write would arrive, but the answer never would, and so the device would upload them again without end.
 *
 * The answer has what a name's last write lacks of the record. The request therefore ends with a write that has no content,
 * and describes the record together with the large edit. A peer that has not saved all of that sends the whole record.
 */
import { toBase64 } from "../../wire/base64.ts";
import { BODY_PART_BYTES_MIN, EXTENT_BYTES_MAX, PUSH_WRITES_MAX } from "../../wire/collection-limits.ts";
import type { Write } from "../../wire/collection-protocol.ts";
import { NO_DIGEST, isSameDocument } from "../model/row.ts";
import type { Row } from "../model/row.ts";
import { extentOf, mergeStates } from "../updates.ts";
import { questionOf } from "./writes.ts";
import type { Step } from "./writes.ts";

export interface Posting {
  /** Those of the steps come first. */
  readonly writes: readonly Write[];
  /** The states that they describe. */
  readonly described: ReadonlyMap<string, Pick<Row, "state"> | undefined>;
}

/** `rows` are those that the steps describe. */
export function withoutEcho(batch: readonly Step[], rows: ReadonlyMap<string, Row | undefined>): Posting {
  const writes = batch.flatMap((step) => step.writes);
  const described = new Map<string, Pick<Row, "state"> | undefined>(rows);
  for (const { name, sealed } of batch) {
    if (!sealed?.update || sealed.update.length < BODY_PART_BYTES_MIN || writes.length >= PUSH_WRITES_MAX) continue;
    const row = rows.get(name);
    // A row that the device has merged may name hidden content as deleted.
    const isUsable = row?.state && row.digest !== NO_DIGEST && isSameDocument(row, sealed);
    const state = mergeStates([isUsable ? row.state : sealed.state, sealed.update]);
    const { vector, deletes } = extentOf(state);
    if (vector.length + deletes.length > EXTENT_BYTES_MAX) continue;
    const known = { digest: NO_DIGEST, extent: { vector: toBase64(vector), deletes: toBase64(deletes) } };
    writes.push(...questionOf(name).map((question) => ({ ...question, known })));
    described.set(name, { state });
  }
  return { writes, described };
}
