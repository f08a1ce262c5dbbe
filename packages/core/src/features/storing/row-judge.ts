/** Decides what a row with content is to the living document of its name. It changes nothing. */
import { lastErasure } from "@yarrow/protocol";
import type { DocumentRow } from "@yarrow/replica";
import type { FilledRow } from "../loading/index.ts";
import { isLateStore, owesDeletion } from "./ended-rows.ts";
import { hashRevision } from "./row-memory.ts";
import type { RowParts } from "./row-parts.ts";

export type Verdict =
  /** The row is from before a deletion, of which the application has not been told. */
  | { readonly kind: "ended" }
  /** The row has erased content again, although the application had removed it. */
  | { readonly kind: "erased" }
  /** A state of the same Yjs document. It `isOwn` if a peer has stored it. */
  | { readonly kind: "same"; readonly isOwn: boolean; readonly isBehind: boolean }
  /** The row has the revision that `store` returned, but not the bytes. */
  | { readonly kind: "unsaved" }
  /** The document was loaded from it, and nothing has been stored since. Of a load without the hook, that is not certain. */
  | { readonly kind: "unchanged"; readonly isCertain: boolean }
  | { readonly kind: "rewritten" };

export async function judgeRow(parts: RowParts, document: DocumentRow, row: FilledRow): Promise<Verdict> {
  const { name, incarnation } = document;
  const { isSameDocument, isBehind, hasEndedWriter } = parts.merger.compare(document, row.state);
  const revision = hashRevision(row.revision);
  const last = parts.memory.lastStore(name);
  const isOwn = last?.incarnation === incarnation && last.revision === revision;
  if (row.kind === "yjs" && isSameDocument && isOwn) return { kind: "same", isOwn, isBehind };

  const examined = await parts.run("examine", name, row.state.update, revision);
  const isSame = row.kind === "yjs" && (examined.isCovered || (isSameDocument && !examined.hasRivalItems));
  const isOwed = owesDeletion(parts, document) && !examined.isRemembered;
  if (isSame) return { kind: "same", isOwn: examined.isStoredRevision, isBehind };
  if (isOwed || isLateStore(parts, document, row)) return { kind: "ended" };
  if (row.kind === "yjs" && hasEndedWriter && examined.hasStored && lastErasure(incarnation) > 0)
    return { kind: "erased" };
  if (examined.isStoredRevision || isOwn) return { kind: "unsaved" };
  return examined.isAsLoaded ? { kind: "unchanged", isCertain: examined.isRemembered } : { kind: "rewritten" };
}
