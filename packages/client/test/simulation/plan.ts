/** Turns a seed into a list of steps. Steps are plain data, and any of them can be left out. */
import { Random } from "@yarrow/core/test/faults/random.ts";
import { FAULTS } from "../faults/faulty-storage.ts";
import { AWAITS_MAX, READ_FAULTS, STOPS } from "./answer-faults.ts";
import { LINES } from "./network.ts";
import { LISTS } from "./tab.ts";

const STEPS = 40;
const DENSE_STEPS = 12;
export const NAMES = ["jobs/a/1", "jobs/b/1", "jobs/a/2", "jobs/b/2"];
/** After a short pause, the next step meets calls that are under way. The longest outlasts a request's deadline. */
const PAUSES_MS = [0, 0, 1, 5, 20, 50, 200, 200, 1_000, 1_000, 2_500, 6_000];

/** The weights of the steps, by theme. A run leaves out about half of the themes, so that the others meet more often. */
const ALWAYS = { patch: 24, officePatch: 7, open: 5, close: 4, tap: 4, calm: 1.5 };
const USES = [
  { delete: 4, officeDelete: 3 },
  { rename: 4 },
  { erase: 4, recycle: 1.5 },
  { photograph: 4, pickPhoto: 2, savePhoto: 2 },
  { removeNote: 3 },
  { mistype: 5, correct: 5, discard: 1 },
  { takeBack: 4, officeDiscount: 1 },
  { openDocument: 4, type: 5, typeUnseen: 1.5, typeMistake: 1, typeCorrection: 1, closeDocument: 2, discard: 2 },
];
const TROUBLES = [
  { offline: 5, online: 5 },
  { line: 6, online: 3 },
  { reload: 5, logOut: 0.5 },
  { split: 3, join: 1, move: 4 },
  { backUp: 1, restore: 1.5, split: 1 },
  { narrow: 2, demote: 1, widen: 1.5, discard: 1 },
  { sleep: 2 },
  { forget: 2 },
  { strikeStorage: 4, stallStorage: 1, closeStorage: 1, healStorage: 2 },
  { weakSignal: 1.5 },
  { restart: 3, failRead: 1.5 },
  { freeze: 5 },
  { delayDatabase: 3, reloadOffline: 3, online: 3 },
];
/** A dense plan stays with one name and one device, and begins with a refused draft. */
const DENSE = [
  { patch: 5, mistype: 6, correct: 2, discard: 1.5, delete: 3 },
  { openDocument: 5, type: 3, typeUnseen: 1, typeMistake: 1, typeCorrection: 1, closeDocument: 0.5 },
  { officePatch: 4, officeDelete: 2, erase: 2, offline: 1.5, online: 2, reload: 1, open: 1 },
];

export function planOf(seed) {
  const random = new Random(Math.imul(seed, 0x9e3779b1)).fork();
  const isFaultless = seed % 5 === 0;
  const isDense = seed % 5 === 3;
  const themes = [ALWAYS, ...[...USES, ...(isFaultless ? [] : TROUBLES)].filter(() => random.chance(0.55))];
  const weights = (isDense ? DENSE : themes).flatMap(Object.entries);
  const kinds = weights.flatMap(([kind, weight]) => Array(2 * weight).fill(kind));
  const names = NAMES.slice(0, isDense ? 1 : random.between(2, NAMES.length));
  const lists = ["open", ...random.shuffled(Object.keys(LISTS)).slice(0, random.between(0, 5))];
  const slots = isFaultless ? 1 : random.between(1, isDense ? 2 : 3);
  const hasLargeRecords = !isDense && random.chance(0.2);
  const stepOf = (_, id) => ({
    id,
    kind: isDense && id === 0 ? random.pick(["mistype", "mistype", "typeMistake"]) : random.pick(kinds),
    seed: random.between(1, 2 ** 31 - 1),
    pauseMs: random.pick(PAUSES_MS),
    device: Number(!isDense && random.chance(0.2)),
    slot: random.between(0, slots - 1),
    site: random.between(0, 1),
    list: random.pick(lists),
    name: random.pick(names),
    target: random.pick([`bills/${id}`, random.pick(NAMES)]),
    status: random.pick(["open", "open", "paid", "done", undefined]),
    hasNote: random.chance(0.5),
    hasOutbox: random.chance(0.7),
    isLarge: hasLargeRecords && random.chance(0.3),
    line: random.pick(Object.keys(LINES)),
    fault: random.pick(FAULTS),
    stop: random.pick(STOPS),
    awaits: random.between(0, AWAITS_MAX),
    readFault: random.pick(READ_FAULTS),
  });
  return { seed, steps: Array.from({ length: isDense ? DENSE_STEPS : STEPS }, stepOf) };
}
