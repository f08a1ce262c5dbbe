/**
 * The cursors of the change feed. A cursor has the form `epoch.sequence`, where the epoch is the random id of the process
 * run that wrote the log row and the sequence is the row's position. The pair detects a store that was rolled back,
 * because it reuses sequences under a new epoch. A cursor is valid only on the peer that issued it.
 */
import { YarrowError } from "@yarrow/protocol";
import type { ArrivalSequence, BootRow, Store } from "@yarrow/replica";

/** The form of a cursor. */
export const CURSOR = /^([0-9a-f]{1,32})\.([0-9]{1,15})$/;

/** Boots are listed oldest first. A sequence belongs to the last boot that began at or before it. */
export function formatCursor(boots: readonly BootRow[], sequence: ArrivalSequence): string {
  const boot = boots.findLast(({ firstSequence }) => firstSequence <= sequence) ?? boots[0];
  return `${boot?.epoch ?? ""}.${sequence}`;
}

/** Returns the cursor's sequence in this store, or a YARROW_CURSOR_LOST error that says why it cannot be resumed. */
export function parseCursor(
  cursor: string,
  store: Pick<Store, "listBoots" | "lastSequence" | "prunedThrough">,
): ArrivalSequence | YarrowError {
  const match = CURSOR.exec(cursor);
  const sequence = Number(match?.[2]);
  const boots = store.listBoots();
  const index = boots.findIndex(({ epoch }) => epoch === match?.[1]);
  const boot = boots[index];
  if (match === null || boot === undefined) return cursorLost(cursor, "it was not issued by this peer's store");
  // A cursor may point just before its boot's first row. Anything earlier belongs to a previous boot.
  if (sequence < boot.firstSequence - 1) return cursorLost(cursor, `its epoch began with ${boot.firstSequence}`);
  const next = boots[index + 1];
  const end = next === undefined ? store.lastSequence() : next.firstSequence - 1;
  if (sequence > end)
    return cursorLost(cursor, `its epoch ended with ${end}: the store was rolled back to an earlier state`);
  const pruned = store.prunedThrough();
  return sequence < pruned ? cursorPruned(cursor, pruned) : sequence;
}

export function cursorPruned(cursor: string, pruned: ArrivalSequence): YarrowError {
  return cursorLost(cursor, `changes up to ${pruned} have left the history window`);
}

function cursorLost(cursor: string, detail: string): YarrowError {
  return new YarrowError("YARROW_CURSOR_LOST", `cursor ${cursor} cannot be resumed: ${detail}`, {
    hint: "Read all documents again, then follow the changes from a new cursor.",
  });
}
