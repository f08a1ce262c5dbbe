/**
 * Marks in a document's fence, which say how an incarnation ended and how much of it the deleting peer had seen.
 *
 * A peer that has more than that knows that the deletion would discard edits which its author never saw. The fence is
 * the only data that replicates together with a deletion, so a mark needs no row and no message of its own. It has
 * the form of a client id that never writes.
 *
 * A mark is 2^52, plus a 32-bit hash of its subject times 2^20, plus a 20-bit value. Fences are merged as sets, so after
 * two concurrent deletions the larger value counts. A full fence drops its largest ids first, which are the marks. It
 * gets one small {@link summaryMark} in their place.
 */
import { ERASURE_STEP, FENCE_IDS_MAX, lastErasure } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";

export type Ending = "deleted" | "renamed";

const FIRST_MARK = 2 ** 52;
export const VALUES = 2 ** 20;
export const SUBJECTS = {
  deleted: 1,
  renamed: 2,
  seen: 3,
  reused: 4,
  foreign: 5,
  template: 6,
  restored: 7,
  summary: 8,
  loaded: 9,
  brought: 10,
  lost: 11,
  erased: 12,
  writtenOver: 13,
  moved: 14,
  movedFile: 15,
  movedDeletions: 16,
  movedDeleteSet: 17,
  row: 18,
} as const;
/** A summary mark is one of these many ids, from the same number upwards. Nearly all client ids are larger. */
const SUMMARIES = 2 ** 26;
const TEMPLATE_WRITERS_MAX = 16;
/** The value of every {@link rowMark}. */
const ROW_VALUE = VALUES - 2;

/** The marks for the end of an incarnation whose state vector was `clocks`. */
export function endingMarks(incarnation: Incarnation, ending: Ending, clocks: ReadonlyMap<number, number>): number[] {
  // So many clients fill the fence by themselves.
  const seen = clocks.size < FENCE_IDS_MAX ? seenMarks(incarnation, clocks) : [];
  return [markOf(SUBJECTS[ending], incarnation), ...seen];
}

/** A clock does not fit into one value, so each client has one mark per 2^20 clocks. */
export function seenMarks(incarnation: Incarnation, clocks: ReadonlyMap<number, number>): number[] {
  const marks: number[] = [];
  for (const [client, clock] of clocks) {
    for (let from = 0; from < clock; from += VALUES) {
      marks.push(markOf(SUBJECTS.seen, incarnation, client, from) + Math.min(clock - from, VALUES) - 1);
    }
  }
  return marks;
}

/** Says that exactly this state vector was seen. It cannot say that of a part of it. */
export function summaryMark(incarnation: Incarnation, clocks: ReadonlyMap<number, number>): number {
  let sum = 0;
  for (const [client, clock] of clocks) sum = (sum + hashOf(client, clock)) >>> 0;
  return SUMMARIES + (hashOf(SUBJECTS.summary, incarnation, sum) % SUMMARIES);
}

/** Whether the fence may have dropped marks, so that a missing one proves nothing. */
export function isFenceFull(fence: ReadonlySet<number>): boolean {
  return fence.size >= FENCE_IDS_MAX;
}

/** Says that an import or a rename brought a fenced client into this incarnation, possibly with different content. */
export function reusedMark(incarnation: Incarnation, client: number): number {
  return markOf(SUBJECTS.reused, incarnation, client);
}

/** Says that the session which created an incarnation brought these writers along, as it does with a template. */
export function templateMarks(incarnation: Incarnation, clients: readonly number[]): number[] {
  return clients.slice(0, TEMPLATE_WRITERS_MAX).map((client) => markOf(SUBJECTS.template, incarnation, client));
}

/** Says that a client or an early edit has brought the document to a peer that lacked it, without its origin. */
export function broughtMark(incarnation: Incarnation): number {
  return markOf(SUBJECTS.brought, incarnation);
}

/**
 * A fence only grows, so these marks are numbered. The first says that a peer has lost all content of the incarnation
 * and that another had none either, the second that an operator has accepted the loss, and so on.
 */
export function nextLossMark(fence: ReadonlySet<number>, incarnation: Incarnation): number {
  let mark = markOf(SUBJECTS.lost, incarnation);
  while (fence.has(mark)) mark++;
  return mark;
}

export function isMarkedLost(fence: ReadonlySet<number>, incarnation: Incarnation): boolean {
  return nextLossMark(fence, incarnation) % 2 === 1;
}

/** Says that a session without a copy has edited the incarnation during its present loss. */
export function writtenOverMark(fence: ReadonlySet<number>, incarnation: Incarnation): number {
  return markOf(SUBJECTS.writtenOver, incarnation) + (nextLossMark(fence, incarnation) % VALUES);
}

export function isWrittenOver(fence: ReadonlySet<number>, incarnation: Incarnation): boolean {
  return isMarkedLost(fence, incarnation) && fence.has(writtenOverMark(fence, incarnation));
}

/** Says that an erased state of this incarnation had edits of this client. */
export function erasedMark(incarnation: Incarnation, client: number): number {
  return markOf(SUBJECTS.erased, incarnation, client);
}

/** Says that this origin is a load from the application. The value is a hash of the writers that were loaded. */
export function loadedMark(origin: number, writers: readonly number[]): number {
  return markOf(SUBJECTS.loaded, origin) + writers.reduce((sum, client) => (sum + hashOf(client)) % VALUES, 0);
}

/** Returns a test for whether one of the origins was loaded with exactly some writers. Undefined if none was loaded. */
export function loadedWritersTest(
  fence: ReadonlySet<number>,
  origins: readonly number[],
): ((writers: readonly number[]) => boolean) | undefined {
  const subjects = new Set(origins.map((origin) => markOf(SUBJECTS.loaded, origin)));
  if (![...fence].some((id) => subjects.has(id - (id % VALUES)))) return undefined;
  return (writers) => writers.length > 0 && origins.some((origin) => fence.has(loadedMark(origin, writers)));
}

/** See `foreignMarks` in `origins.ts`. */
export function foreignMark(incarnation: Incarnation, peer: number, origin: number): number {
  return markOf(SUBJECTS.foreign, incarnation, peer, origin);
}

/** See `restores.ts`. */
export function restoredMark(source: Incarnation, restored: Incarnation, origin: number): number {
  return markOf(SUBJECTS.restored, restored, origin) + (source % VALUES);
}

/** States a fact about the row that the application's database has for the name. `fact` is a hash. */
export function rowMark(incarnation: Incarnation, fact: number): number {
  return markOf(SUBJECTS.row, incarnation, fact) + ROW_VALUE;
}

export function isRowMark(id: number): boolean {
  return isMark(id) && id % VALUES === ROW_VALUE;
}

/** Also true for the 53-bit client ids that documents may contain. */
export function isMark(id: number): boolean {
  return id >= FIRST_MARK;
}

/**
 * Undefined if the incarnation ended without a mark, or a full fence has dropped the mark. A rename takes precedence
 * over a concurrent deletion.
 */
export function endingOf(fence: ReadonlySet<number>, incarnation: Incarnation): Ending | undefined {
  if (fence.has(markOf(SUBJECTS.renamed, incarnation))) return "renamed";
  return fence.has(markOf(SUBJECTS.deleted, incarnation)) ? "deleted" : undefined;
}

/** The same fence with the latest renames marked as deletions, for a cluster that does not get their records. */
export function withoutRenames(fence: readonly number[], incarnation: Incarnation): number[] {
  const deletions = new Map<number, number>();
  const beforeErasure = lastErasure(incarnation) - ERASURE_STEP + 2 * fence.length;
  for (const last of [incarnation, beforeErasure]) {
    for (let ended = last; ended > Math.max(0, last - 2 * fence.length); ended--)
      deletions.set(markOf(SUBJECTS.renamed, ended), markOf(SUBJECTS.deleted, ended));
  }
  return [...new Set(fence.map((id) => deletions.get(id) ?? id))];
}

/** Whether the marks of an incarnation cover a state vector. */
export function wasSeen(
  fence: ReadonlySet<number>,
  incarnation: Incarnation,
  clocks: ReadonlyMap<number, number>,
): boolean {
  if (isFenceFull(fence) && fence.has(summaryMark(incarnation, clocks))) return true;
  if (seenMarks(incarnation, clocks).every((mark) => fence.has(mark))) return true;
  const seenClock = readSeen(fence, incarnation);
  return [...clocks].every(([client, clock]) => seenClock(client) >= clock);
}

/** Returns a function that gives the marked clock of a client, or 0. */
export function readSeen(fence: ReadonlySet<number>, incarnation: Incarnation): (client: number) => number {
  const seenClock = readAllSeen(fence);
  return (client) => seenClock(incarnation, client);
}

/** Like {@link readSeen}, but reads the fence only once for all incarnations. */
export function readAllSeen(fence: ReadonlySet<number>): (incarnation: Incarnation, client: number) => number {
  const counts = new Map<number, number>();
  for (const id of fence) {
    const subject = id - (id % VALUES);
    if (isMark(id)) counts.set(subject, Math.max(id - subject + 1, counts.get(subject) ?? 0));
  }
  return (incarnation, client) => {
    for (let from = 0; ; from += VALUES) {
      const count = counts.get(markOf(SUBJECTS.seen, incarnation, client, from)) ?? 0;
      if (count < VALUES) return from + count;
    }
  };
}

/** A 32-bit hash that is part of the stored format. It mixes with the finalizer of MurmurHash3. */
export function hashOf(...subject: readonly number[]): number {
  let hash = 0;
  for (const number of subject) hash = mix(mix(hash + (number >>> 0)) ^ Math.floor(number / 2 ** 32));
  return hash;
}

export function markOf(...subject: readonly number[]): number {
  return FIRST_MARK + hashOf(...subject) * VALUES;
}

function mix(value: number): number {
  const first = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return (second ^ (second >>> 16)) >>> 0;
}
