/** The table of goals divides the right figures, and claims no more than they show. */
import { expect, test } from "vitest";
import { dayLabel, openingLabels } from "../src/workloads/compare/day-rows.ts";
import { Figures } from "../src/report/figures.ts";
import { goalsTable } from "../src/report/goals.ts";
import { GOAL_PLAN } from "../src/report/plan.ts";

const figuresOf = (options, head, rows) => new Figures({ options, tables: [{ head: ["measurement", ...head], rows }] });

function rowsOf(results) {
  return goalsTable({ ...Object.fromEntries(GOAL_PLAN.map(({ name }) => [name, new Figures()])), ...results }).rows;
}

function dayRows(p99 = [10, 1_000, 5]) {
  const rows = [
    [openingLabels(90).upload, 7, 99, 2],
    [openingLabels(90).open, 8, 99, 2],
    [dayLabel(60, "cores"), 1, 99, 0.5],
    [dayLabel(60, "p99"), 9, 99, 3],
    [dayLabel(90, "p99"), ...p99],
    [dayLabel(90, "memory"), 300, 99, null],
  ];
  const head = ["Yarrow", "Hocuspocus with Redis", "minimal relay"];
  return rowsOf({ "day-cluster": figuresOf({ tabs: [30, 60, 90] }, head, rows) });
}

test("the rows of the working day come from its two largest sizes, and a missing figure gives no verdict", () => {
  expect(dayRows().slice(0, 6)).toEqual([
    ["upload 30 documents, CPU seconds", 7, "2 (minimal relay)", "3.5", "3.5", "yes"],
    ["open them in 60 more tabs, CPU seconds", 8, "2 (minimal relay)", "4", "3", "no"],
    [dayLabel(60, "cores"), 1, "0.50 (minimal relay)", "2", "1.8", "no"],
    [dayLabel(60, "p99"), 9, "3 (minimal relay)", "3", undefined, undefined],
    [dayLabel(90, "p99"), 10, "1,000 (Hocuspocus with Redis)", "0.010", "0.03", "yes"],
    [dayLabel(90, "memory"), 300, undefined, undefined, "1.5", undefined],
  ]);
});

test.each([
  [100, "over 5,000", "under 0.020", "yes"],
  [500, "over 5,000", "under 0.10", undefined],
  ["over 100", 5_000, "over 0.020", undefined],
  ["over 500", 5_000, "over 0.10", "no"],
  ["over 100", "over 5,000", undefined, undefined],
])("%s divided by %s is %s", (ours, theirs, ratio, met) => {
  expect(dayRows([ours, theirs, 1])[4].slice(3)).toEqual([ratio, "0.03", met]);
});

test("a goal without another system grows with the size", () => {
  const conflicts = figuresOf({ conflicts: 2_000 }, ["Yarrow"], [["dismiss, CPU seconds", 1.5]]);
  const spaces = figuresOf({ spaces: 200 }, ["% of a core"], [[200, 5]]);
  expect(rowsOf({ conflicts, spaces }).slice(-2)).toEqual([
    ["200 idle spaces, % of a core", 5, undefined, undefined, "6 % of a core", "yes"],
    ["dismiss 2,000 conflicts, CPU seconds", 1.5, undefined, undefined, "1 CPU seconds", "no"],
  ]);
});
