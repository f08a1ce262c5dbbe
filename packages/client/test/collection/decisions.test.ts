/** The tables of the record engine's README. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { planAnswer, planDeletion, planPatch, planRow } from "../../src/collection/model/decisions.ts";
import { DELETION_HOLD_MS } from "../../src/wire/collection-limits.ts";
import { stateOf } from "./collections.ts";

const ERASED = 2 ** 20;

it.each([
  ["followed", "nothing", "nothing", "apply", "apply"],
  ["absent", "nothing", "nothing", "apply", "apply"],
  ["unconfirmed", "peer", "nothing", "wait", "apply"],
  ["remembered", "peer, forced", "nothing, forced", "wait", "unavailable"],
  ["edited", "nothing", "nothing, forced", "apply", "apply"],
  ["stored", "peer, forced", "store, forced", "wait", "unavailable"],
  ["awaited", "peer, forced", "store, forced", "wait", "apply"],
  ["ended", "peer", "nothing", "wait", "unavailable"],
  ["unknown", "peer", "nothing", "wait", "unavailable"],
])("[COL31] a patch of a name that is %s waits for %s online and for %s offline", (known, ...expected) => {
  const reaches = ["connected", "offline"];
  const patches = reaches.map((reach) => planPatch(known, reach));
  expect([
    ...patches.map(({ waitsFor, writesUnchanged }) => (writesUnchanged ? `${waitsFor}, forced` : waitsFor)),
    ...reaches.map((reach) => planDeletion(known, reach, "other rows")),
  ]).toEqual(expected);
  for (const reach of reaches) expect(planDeletion(known, reach, "record")).toBe("apply");
});

it.each([
  [{ outcome: "saved" }, {}, 1, "remove"],
  [{ outcome: "saved" }, {}, ERASED, "remove"],
  [{ outcome: "saved" }, { isProbe: true, isOnRememberedRow: true }, ERASED, "reapply"],
  [{ outcome: "saved" }, { isOnRememberedRow: true }, 2, "remove"],
  [{ outcome: "saved" }, { isOnRememberedRow: true }, ERASED + 2, "orphan"],
  [{ outcome: "saved" }, { isOnRememberedRow: true, incarnation: ERASED + 1 }, ERASED + 2, "remove"],
  [{ outcome: "saved", erased: false }, { isOnRememberedRow: true }, ERASED, "remove"],
  [{ outcome: "saved", erased: true }, { isOnRememberedRow: true }, 2, "orphan"],
  [{ outcome: "outdated" }, { incarnation: 0 }, 2, "recreate"],
  [{ outcome: "outdated" }, { incarnation: 0 }, 1, "postpone"],
  [{ outcome: "deleted" }, {}, 2, "refuse"],
  [{ outcome: "deleted" }, {}, ERASED, "orphan"],
  [{ outcome: "denied" }, {}, 1, "refuse"],
  [{ outcome: "invalid" }, {}, 1, "refuse"],
  [{ outcome: "too-large" }, {}, 1, "refuse"],
  [{ outcome: "later" }, {}, 1, "postpone"],
  [{ outcome: "skipped" }, {}, 1, "resend"],
  [{ outcome: "needs-base" }, {}, 1, "resend with base"],
])("[COL51] the answer %j to edits with %j, at incarnation %d, means %s", (result, sent, present, plan) => {
  expect(planAnswer(result, { isProbe: false, isOnRememberedRow: false, incarnation: 1, ...sent }, present)).toBe(plan);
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
