/** The tables of the record engine's README. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { planAnswer, planDeletion, planPatch, planRow } from "../../src/collection/model/decisions.ts";
import { DELETION_HOLD_MS } from "../../src/wire/collection-limits.ts";
import { stateOf } from "./collections.ts";

const ERASED = 2 ** 20;

it.each([
  ["record", "row", "row", "row", "row"],
  ["remembered", "peer", "row", "peer", "unavailable"],
  ["absent", "peer", "peer", "draft", "draft"],
  ["patched", "peer", "peer", "peer", "draft"],
  ["covered", "peer", "peer", "peer", "row"],
  ["unknown", "peer", "peer", "peer", "unavailable"],
])("[COL31] for a name of the kind %s, a patch means %s online and %s offline", (known, ...expected) => {
  const plans = [planPatch, planDeletion].flatMap((plan) => [plan(known, false), plan(known, true)]);
  expect(plans).toEqual(expected);
});

it.each([
  [{ outcome: "saved" }, {}, 1, "save"],
  [{ outcome: "saved" }, {}, ERASED, "save"],
  [{ outcome: "saved" }, { isUnlisted: true }, 2, "save"],
  [{ outcome: "saved" }, { isUnlisted: true }, ERASED + 2, "orphan"],
  [{ outcome: "saved" }, { isUnlisted: true, incarnation: ERASED + 1 }, ERASED + 2, "save"],
  [{ outcome: "saved", erased: false }, { isUnlisted: true }, ERASED, "save"],
  [{ outcome: "saved", erased: true }, { isUnlisted: true }, 2, "orphan"],
  [{ outcome: "outdated" }, { incarnation: 0 }, 2, "reopen"],
  [{ outcome: "outdated" }, { incarnation: 0 }, 1, "postpone"],
  [{ outcome: "outdated" }, { incarnation: 0, update: undefined }, 1, "reopen"],
  [{ outcome: "deleted" }, {}, 2, "refuse"],
  [{ outcome: "deleted" }, {}, ERASED, "orphan"],
  [{ outcome: "denied" }, {}, 1, "refuse"],
  [{ outcome: "invalid" }, {}, 1, "refuse"],
  [{ outcome: "too-large" }, {}, 1, "refuse"],
  [{ outcome: "later" }, {}, 1, "postpone"],
])("[COL51] the answer %j to a write with %j, at incarnation %d, means %s", (result, sent, present, plan) => {
  const { isUnlisted = false, ...sealed } = { incarnation: 1, update: stateOf({}), ...sent };
  expect(planAnswer(result, sealed, isUnlisted, present)).toBe(plan);
});

const A = stateOf({ a: 1 });
const B = stateOf({ b: 1 });
const BOTH = Y.mergeUpdates([A, B]);
const DELETED = { incarnation: 2, state: undefined };

it.each([
  ["is the same", {}, { digest: "known" }, "ignore"],
  ["has more", {}, { state: BOTH }, "replace"],
  ["has less", { state: BOTH }, {}, "ahead"],
  ["has other content", {}, { state: B }, "merge"],
  ["is deleted", {}, DELETED, "replace"],
  ["lacks a creation", { incarnation: 3 }, DELETED, "ahead"],
  ["lacks a recent deletion", DELETED, {}, "ignore"],
  ["lacks an old deletion", DELETED, { since: DELETION_HOLD_MS }, "replace"],
  ["is of the new cluster", { cluster: "old", incarnation: 3 }, {}, "replace"],
  ["is of the old cluster", {}, { cluster: "old", incarnation: 3 }, "ignore"],
])("[COL3] an arriving row that %s", (_, known, arriving, plan) => {
  const row = { name: "pumps/1", incarnation: 1, cluster: "new", state: A, since: 0 };
  expect(planRow({ ...row, digest: "known", ...known }, { ...row, digest: "other", ...arriving }, "new")).toBe(plan);
});
