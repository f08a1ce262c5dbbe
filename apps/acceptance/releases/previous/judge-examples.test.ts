import { expect, it } from "vitest";
import { judgeExamples } from "./judge-examples.ts";

const OLD_ERROR = "guide.md:3 (1,5): error TS7006: Parameter 'x' has the type 'any'.";
const NEW_ERROR = "guide.md:3 (2,6): error TS2339: Property 'sum' does not exist.";
const BREAK = { oldForm: "`peer.sum()`", examples: ["guide.md:3"] };
const BROKEN = { before: [OLD_ERROR], after: [OLD_ERROR, NEW_ERROR], breaks: [BREAK] };
const ROW = "| `peer.sum()` and `peer.mean()` | `peer.query` | One method |";

it("[API42] an example may gain an error only through a break that the changelog's table lists", () => {
  expect(judgeExamples({ ...BROKEN, changes: ROW })).toEqual([]);
  expect(judgeExamples({ ...BROKEN, changes: ROW, breaks: [] })).toEqual([NEW_ERROR]);
  for (const changes of ["- `peer.sum()` is gone.", "| `peer.total()` | `peer.sum()` | Shorter |"])
    expect(judgeExamples({ ...BROKEN, changes })).toEqual([expect.stringContaining("has no row")]);
});

it("[API42] a needless entry and an error outside the examples are faults", () => {
  const reworded = OLD_ERROR.replace("has the", "implicitly has the");
  expect(judgeExamples({ ...BROKEN, changes: ROW, after: [reworded] })).toEqual([
    "guide.md:3 is listed as broken, but has no new error",
  ]);
  const error = "error TS2688: Cannot find type definition file for 'node'.";
  expect(judgeExamples({ before: [], after: [error], breaks: [], changes: "" })).toEqual([error]);
});
