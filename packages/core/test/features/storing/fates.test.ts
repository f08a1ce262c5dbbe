import { expect, test } from "vitest";
import { fateOf } from "../../../src/features/storing/ended-rows.ts";

const USUAL = { isLateStore: false, isAbsenceRecorded: false, row: "filled", call: "saw-row" };
const UNRELATED = { isSameRow: false, isSameContent: false, hasEndedWriter: false, isUnsettled: false };

/** A case without a comparison must be decided without one. */
test.each([
  ["remove", "late-store", { isLateStore: true, isAbsenceRecorded: true }, undefined],
  ["gone", "absence-recorded", { isAbsenceRecorded: true }, undefined],
  ["gone", "absence-recorded", { isAbsenceRecorded: true, row: "none" }, undefined],
  ["gone", "absence-recorded", { isAbsenceRecorded: true, call: "did-not-read" }, undefined],
  ["remove", "no-revision", { row: "none", call: "saw-no-row" }, undefined],
  ["remove", "no-revision", { row: "none", call: "did-not-read" }, undefined],
  ["gone", "call-saw-no-row", { call: "saw-no-row" }, undefined],
  ["remove", "unread", { call: "did-not-read" }, undefined],
  ["remove", "unread", { call: "did-not-read", row: "blank" }, undefined],
  ["remove", "same-row", {}, { isSameRow: true, isSameContent: true }],
  ["gone", "cleared", { row: "blank" }, { isUnsettled: true }],
  ["remove", "same-content", { row: "blank" }, { isSameContent: true, isUnsettled: true }],
  ["unknown", "other-row", { row: "blank" }, { isSameContent: true }],
  ["remove", "same-content", {}, { isSameContent: true, isUnsettled: true }],
  ["remove", "same-document", {}, { hasEndedWriter: true, isUnsettled: true }],
  ["unknown", "other-row", {}, { isSameContent: true, hasEndedWriter: true }],
  ["unknown", "other-row", {}, { isUnsettled: true }],
])("[ROW11] the fate of a row is %s (%s) for %j, %j", async (action, reason, clues, comparison) => {
  const compare = async () => {
    if (comparison === undefined) throw new Error("the row was compared");
    return { ...UNRELATED, ...comparison };
  };
  expect(await fateOf({ ...USUAL, ...clues, compare })).toEqual({ action, reason });
});
