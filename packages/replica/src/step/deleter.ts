/** Stages the deletions and erasures that are requested on this replica. */
import { deletionOf, ERASURE_STEP, lastEnded, lastErasure } from "@yarrow/protocol";
import type { Catalog } from "../catalog/catalog.ts";
import type { Entry } from "../catalog/entry.ts";
import {
  endingMarks,
  endingOf,
  erasedMark,
  isFenceFull,
  readSeen,
  summaryMark,
} from "../document/fences/fence-marks.ts";
import { isReservedName } from "../document/names/reserved-names.ts";
import type { Deleted } from "../effect.ts";
import type { DeleteDocument } from "../event.ts";
import type { WriteChecker } from "../rules/write-checker.ts";

/** A record has no content. It is stored as a deleted document, so that only its name replicates. */
const RECORD_INCARNATION = 2;

/** Returns the answer, or undefined if the answer follows the commit. */
export function stageDeletion(
  { catalog, checker }: { readonly catalog: Catalog; readonly checker: WriteChecker },
  event: DeleteDocument,
  now: number,
): Deleted | undefined {
  const { name, request, expects, forGood, ending, by } = event;
  const entry = catalog.entry(name, now);
  const isChecked = entry.alive && forGood !== true && (event.incarnation ?? entry.incarnation) === entry.incarnation;
  const failure =
    entry.refusalOf(expects) ??
    (isChecked ? checker.check(catalog.staged(entry), { by, update: undefined }, now).refusal : undefined);
  if (failure !== undefined || event.isTrial === true)
    return { type: "deleted", request, existed: entry.alive, failure };
  stageRecords(catalog, event.records ?? [], [], now);
  const { incarnation, alive } = entry;
  const isLeft = forGood === true ? incarnation > lastErasure(incarnation) : alive;
  if (!isLeft || (event.incarnation ?? incarnation) !== incarnation)
    return { type: "deleted", request, existed: false, failure: undefined };
  const staged = catalog.staged(entry);
  const next = forGood === true ? lastErasure(incarnation) + ERASURE_STEP : deletionOf(incarnation);
  const clocks = event.seen ?? entry.lattice.stateVector;
  if (forGood === true) catalog.joinFence(staged, erasedMarks(entry));
  catalog.move(staged, next, ending === undefined ? [] : endingMarks(incarnation, ending, clocks));
  if (event.marks !== undefined) catalog.joinFence(staged, event.marks);
  if (ending !== undefined && isFenceFull(entry.fence)) catalog.joinFence(staged, [summaryMark(incarnation, clocks)]);
  staged.movedBy(by);
  staged.announce = true;
  staged.deletions.push(request);
  return undefined;
}

/** Creates the records that do not exist yet, and adds the marks to their fences; see `DeleteDocument.records`. */
export function stageRecords(catalog: Catalog, names: readonly string[], marks: readonly number[], now: number): void {
  for (const name of names) {
    const staged = catalog.staged(catalog.entry(name, now));
    if (staged.entry.incarnation === 0) catalog.move(staged, RECORD_INCARNATION, marks);
    else catalog.joinFence(staged, marks);
    if (staged.dirty) staged.imported = staged.announce = true;
  }
}

/** The writers of the last state, by which an erasure recognizes a copy that another site has renamed. */
function erasedMarks({ name, alive, incarnation, lattice, fence }: Entry): number[] {
  if (isReservedName(name)) return [];
  if (alive) return [...lattice.stateVector.keys()].map((client) => erasedMark(incarnation, client));
  const ended = lastEnded(incarnation);
  if (endingOf(fence, ended) !== "deleted") return [];
  const seenClock = readSeen(fence, ended);
  return [...fence].filter((id) => seenClock(id) > 0).map((client) => erasedMark(ended, client));
}
