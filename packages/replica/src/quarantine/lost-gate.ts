/**
 * Decides who may write to a document whose content is lost. It looks empty, so an editor would write its template, and
 * a rule would see no earlier content. Both would later merge with the real content.
 *
 * 1. While the document awaits its refill, only a writer with a copy is admitted. In doubt, a writer has one.
 * 2. Afterwards every writer is admitted. An editor writes without being asked to, so the edit of a session without a
 *    copy marks the document as written over, which keeps the loss reported.
 * 3. Imported states, other peers' changes and the peer's own writes do not pass through here.
 */
import type { Catalog } from "../catalog/catalog.ts";
import type { Entry } from "../catalog/entry.ts";
import type { StagedChange } from "../catalog/staged-change.ts";
import {
  broughtMark,
  isMarkedLost,
  isWrittenOver,
  nextLossMark,
  writtenOverMark,
} from "../document/fences/fence-marks.ts";
import { beganWith, originsOf } from "../document/fences/origins.ts";
import { isReservedName } from "../document/names/reserved-names.ts";
import { awaitsRefill } from "../catalog/lost.ts";

/** Short enough for the reason of a WebSocket close, so it leaves out the name. */
export const AWAITS_REFILL =
  "the content is lost on this peer; try again later, or accept the loss with `yarrow quarantine release NAME`";

/** Whether only a writer with a copy may write, counting what this batch has staged. */
export function needsCopy({ row, name, incarnation, lattice }: Entry): boolean {
  if (row === undefined || !awaitsRefill(row) || isReservedName(name)) return false;
  return incarnation === row.incarnation && lattice.stateVector.size === 0;
}

/** Whether content of these Yjs clients may be a copy. A copy has the first edit, whose client the fence remembers. */
export function mayBeCopy(entry: Entry, clients: readonly number[]): boolean {
  const { fence, incarnation } = entry;
  const origins = originsOf(fence, incarnation);
  const isUnknown = origins.length === 0 || fence.has(broughtMark(incarnation)) || hasFirstWriter(entry, [0]);
  return isUnknown ? clients.length > 0 : hasFirstWriter(entry, clients);
}

/** Whether a document that was written over has got its earlier content back. */
export function isRefilled(entry: Entry): boolean {
  return isWrittenOver(entry.fence, entry.incarnation) && hasFirstWriter(entry, entry.lattice.clientIds());
}

/** Rule 2. Call it for the first edit of a document, if a session without a copy has made it. */
export function markWrittenOver(catalog: Catalog, staged: StagedChange): void {
  const { fence, incarnation } = staged.entry;
  if (isMarkedLost(fence, incarnation)) mark(catalog, staged, writtenOverMark(fence, incarnation));
}

/** Call it for a user's edit that is not a session's. That is a deliberate write, which accepts the loss. */
export function endWrittenOver(catalog: Catalog, staged: StagedChange): void {
  const { fence, incarnation } = staged.entry;
  if (isWrittenOver(fence, incarnation)) mark(catalog, staged, nextLossMark(fence, incarnation));
}

function mark(catalog: Catalog, staged: StagedChange, id: number): void {
  catalog.joinFence(staged, [id]);
  staged.imported = staged.announce = true;
}

/** An origin has 12 bits of its client, so one in 4,093 other clients passes too. */
function hasFirstWriter({ fence, incarnation }: Entry, clients: readonly number[]): boolean {
  return originsOf(fence, incarnation).some((origin) => clients.some((client) => beganWith(origin, client)));
}
