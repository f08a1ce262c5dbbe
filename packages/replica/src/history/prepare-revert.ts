/** Reads a document's history from a store and computes the edit that reverts it to a given time. */
import type { Incarnation } from "@yarrow/protocol";
import { readUpdates } from "../catalog/stored-updates.ts";
import { decodeFence } from "../document/fences/fence.ts";
import type { DocumentRow } from "../store.ts";
import { readPast } from "./past.ts";
import type { PastDocument, PastStore } from "./past.ts";
import { revertUpdate } from "../document/revert/revert.ts";
import type { Revert } from "../document/revert/revert.ts";

export type PreparedRevert =
  | Exclude<PastDocument, { readonly row: unknown }>
  /** The document was deleted at that time. */
  | { readonly state: "deleted" }
  /** Rows that the edit depends on are unreadable or missing. */
  | { readonly state: "damaged" }
  /** The content is already the same as at that time. */
  | ({ readonly state: "same" } & RevertSource)
  | (RevertEdit & RevertSource);

interface RevertSource {
  /** The incarnation whose content is restored. */
  readonly source: Incarnation;
}

interface RevertTarget extends Pick<DocumentRow, "incarnation"> {
  readonly fence: ReadonlySet<number>;
}

export interface RevertEdit {
  readonly state: "edit";
  readonly update: Uint8Array;
  /**
   * The state that the edit builds on: the current incarnation, which may be a deleted one, and an encoded state
   * vector.
   */
  readonly incarnation: Incarnation;
  readonly stateVector: Uint8Array;
}

/** Yjs throws on content that it cannot read. */
export function prepareRevert(store: PastStore, name: string, timeMs: number): PreparedRevert {
  const past = readPast(store, name, timeMs);
  if (past.state === "gone" || past.state === "absent" || past.state === "erased") return past;
  if (past.state === "deleted") return { state: "deleted" };
  const { row, incarnation, parts } = past;
  const same = row.incarnation === incarnation;
  const later = same ? readUpdates(store, row, past.through) : undefined;
  // In quarantine, the loss is reported, and the edit only undoes later changes to what remains.
  if ((past.damaged || later?.damage !== undefined) && !(same && row.quarantined)) return { state: "damaged" };
  const present = same ? undefined : readPast(store, name, Number.MAX_SAFE_INTEGER);
  const edit = revertEdit({ ...row, fence: decodeFence(row.fence ?? new Uint8Array()) }, parts, {
    incarnation: same ? "same" : "other",
    parts: later?.parts ?? (present !== undefined && "parts" in present ? present.parts : []),
  });
  return { ...edit, source: incarnation };
}

/** The edit that gives a document the content of `past`. Peers that restore the same content agree on it. */
export function revertEdit(
  { incarnation, fence }: RevertTarget,
  past: Revert["past"],
  present: Revert["present"],
): RevertEdit | { readonly state: "same" } {
  const { update, stateVector } = revertUpdate({ past, present, fence });
  return update === undefined ? { state: "same" } : { state: "edit", update, incarnation, stateVector };
}
