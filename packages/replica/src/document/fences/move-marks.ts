/**
 * Marks that a deletion adds to those of `fence-marks.ts` when it ends a move to another space. The document lives on
 * there, so late removals and late files matter too. These marks say which ones the move has taken along.
 */
import type { Incarnation } from "@yarrow/protocol";
import { addRanges, encodeDeleteSet } from "../encoding/delete-set.ts";
import type { DeleteSet } from "../encoding/delete-set.ts";
import { SUBJECTS, VALUES, hashOf, markOf } from "./fence-marks.ts";
import { Ranges } from "../encoding/ranges.ts";

/** The value of a mark for deletions has one bit for each of this many consecutive clocks. */
const CLOCKS_PER_MARK = 20;
/** With more, only a hash of the delete set is marked, and any other delete set counts as late. */
const DELETION_MARKS_MAX = 4_096;
/** A few bytes can delete billions of clocks. Those beyond this many count as late without a look. */
const COMPARED_CLOCKS_MAX = 2 * DELETION_MARKS_MAX * CLOCKS_PER_MARK;

/** `files` has a number that identifies each file. */
export function moveMarks(incarnation: Incarnation, deletes: DeleteSet, files: readonly number[]): number[] {
  return [
    markOf(SUBJECTS.moved, incarnation),
    ...files.map((file) => movedFileMark(incarnation, file)),
    ...(deletionMarks(incarnation, deletes) ?? [deleteSetMark(incarnation, deletes)]),
  ];
}

export function wasMoved(fence: ReadonlySet<number>, incarnation: Incarnation): boolean {
  return fence.has(markOf(SUBJECTS.moved, incarnation));
}

export function movedFileMark(incarnation: Incarnation, file: number): number {
  return markOf(SUBJECTS.movedFile, incarnation, file) + (file % VALUES);
}

/** The part of a delete set that the move had not seen. Empty if the incarnation has not ended in a move. */
export function deletionsAfterMove(
  fence: ReadonlySet<number>,
  incarnation: Incarnation,
  deletes: DeleteSet,
): DeleteSet {
  const late = new Map<number, Ranges>();
  if (!wasMoved(fence, incarnation) || fence.has(deleteSetMark(incarnation, deletes))) return late;
  const bits = new Map<number, number>();
  for (const id of fence) {
    const subject = id - (id % VALUES);
    bits.set(subject, (bits.get(subject) ?? 0) | (id - subject));
  }
  let clocksLeft = COMPARED_CLOCKS_MAX;
  for (const [client, ranges] of deletes) {
    const seen = Ranges.empty();
    for (const clock of clocksIn(ranges)) {
      if (clocksLeft === 0) break;
      clocksLeft--;
      if (((bits.get(subjectOf(incarnation, client, clock)) ?? 0) & bitOf(clock)) !== 0) seen.add(clock, clock + 1);
    }
    addRanges(late, client, Ranges.from(ranges.minus(seen)));
  }
  return late;
}

/** Undefined if there would be too many. */
function deletionMarks(incarnation: Incarnation, deletes: DeleteSet): number[] | undefined {
  const bits = new Map<number, number>();
  for (const [client, ranges] of deletes) {
    for (const clock of clocksIn(ranges)) {
      const subject = subjectOf(incarnation, client, clock);
      bits.set(subject, (bits.get(subject) ?? 0) | bitOf(clock));
      if (bits.size > DELETION_MARKS_MAX) return undefined;
    }
  }
  return [...bits].map(([subject, value]) => subject + value);
}

function deleteSetMark(incarnation: Incarnation, deletes: DeleteSet): number {
  const hash = encodeDeleteSet(deletes).reduce((sum, byte) => hashOf(sum, byte), 0);
  return markOf(SUBJECTS.movedDeleteSet, incarnation, hash);
}

function subjectOf(incarnation: Incarnation, client: number, clock: number): number {
  return markOf(SUBJECTS.movedDeletions, incarnation, client, Math.floor(clock / CLOCKS_PER_MARK));
}

function bitOf(clock: number): number {
  return 1 << (clock % CLOCKS_PER_MARK);
}

function* clocksIn(ranges: Ranges): Generator<number> {
  const flat = ranges.view();
  for (let at = 0; at < flat.length; at += 2) for (let clock = flat[at]!; clock < flat[at + 1]!; clock++) yield clock;
}
