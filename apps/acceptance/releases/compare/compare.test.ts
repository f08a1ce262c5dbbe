import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { changedAssertions } from "./assertions.ts";
import { checkClaims, claims } from "./claims.ts";
import { CORRECTIONS } from "./corrections.ts";
import { PREVIOUS } from "../releases.ts";
import { FIXED, RANDOM, differences, judge } from "./outcomes.ts";

/** Each word is a round, and each of its letters an outcome. */
const samples = (rounds: string) =>
  rounds.split(" ").flatMap((word, round) => [...word].map((outcome) => ({ round, outcome })));
const often = (word: string) => Array.from({ length: 4 }, () => word.repeat(5)).join(" ");

test.for([
  { was: { a: 1 }, now: { a: 1, b: 2 }, lines: [] },
  { was: [{ a: 1 }], now: [{ b: 2, a: 1 }], lines: [] },
  { was: { a: 1, b: null }, now: { a: 1 }, lines: [".b was null, and is missing"] },
  { was: { a: [{ b: 1 }] }, now: { a: [{ b: "1" }] }, lines: ['.a.0.b was 1, and is "1"'] },
  { was: [1], now: [1, 1], lines: [". was [1], and is [1,1]"] },
  { was: {}, now: [], lines: [". was {}, and is []"] },
  { was: {}, now: null, lines: [". was {}, and is null"] },
])("only a new key is no difference: $was and $now", ({ was, now, lines }) => {
  expect(differences(was, now)).toEqual(lines);
});

test.for([
  { name: "one equal outcome", plan: FIXED, older: "a", newer: "a", kind: "equal" },
  { name: "a first mismatch", plan: FIXED, older: "a", newer: "b", kind: "open" },
  { name: "a lasting mismatch", plan: FIXED, older: "a a a", newer: "b b b", kind: "different" },
  { name: "one timeout", plan: FIXED, older: "a a a", newer: "t a a", kind: "open" },
  { name: "a result that has become random", plan: FIXED, older: "a a a", newer: "b c d", kind: "different" },
  { name: "the same set", plan: RANDOM, older: "a bbb", newer: "b aab", kind: "equal" },
  { name: "a new outcome", plan: RANDOM, older: often("aa"), newer: often("ab"), kind: "different" },
  { name: "a lost outcome", plan: RANDOM, older: often("ab"), newer: often("aa"), kind: "different" },
  { name: "a rare outcome", plan: RANDOM, older: often("a"), newer: `${often("a")}b`, kind: "open" },
  { name: "one odd round", plan: RANDOM, older: often("aa"), newer: `${often("a")} ${"b".repeat(20)}`, kind: "open" },
])("the verdict on $name is $kind", ({ plan, older, newer, kind }) => {
  expect(judge(samples(older), samples(newer), plan, () => false).kind).toBe(kind);
});

const correction = { observations: /^read/, outcome: /b/, reason: "It lost data.", changelog: "Reads are whole." };

test("a correction excuses only the outcome that it names", () => {
  const verdict = (name, newer) =>
    judge(samples("a a a"), samples(newer), FIXED, (now) => claims(correction, name, now));
  expect(verdict("read", "b b b").kind).toBe("equal");
  expect(verdict("read", "c c c").kind).toBe("different");
  expect(verdict("write", "b b b").kind).toBe("different");
});

test.for([
  { name: "nothing", change: {}, faults: 0 },
  { name: "a reason", change: { reason: " " }, faults: 1 },
  { name: "a sentence", change: { changelog: "" }, faults: 1 },
  { name: "its line in the changelog", change: { changelog: "Reads are fast." }, faults: 1 },
  { name: "a line of this release", change: { changelog: "Writes are whole." }, faults: 1 },
])("a correction that lacks $name has $faults faults", ({ change, faults }) => {
  const changelog = "## 2.0.0\n\n- Reads are\n  whole.\n\n## 1.0.0 - 2026-01-01\n\n- Writes are whole.\n";
  expect(checkClaims([{ ...correction, ...change }], changelog, "1.0.0")).toHaveLength(faults);
});

test("each claimed correction has its reason and its sentence in the changelog", () => {
  const changelog = readFileSync(new URL("../../../../CHANGELOG.md", import.meta.url), "utf8");
  expect(checkClaims(CORRECTIONS, changelog, PREVIOUS.version)).toEqual([]);
});

test("an assertion is listed if it has changed or gone, but not if it was moved or formatted", () => {
  const before = new Map([
    ["a", "expect(kept).toBe(1);\nexpect(moved).toEqual([1, 2]);\nexpect(long).toEqual({\n  count: 1,\n});"],
    ["b", "expect(kept).toBe(1);"],
  ]);
  const after = new Map([
    ["a", "expect(long).toEqual({\n  count: 2,\n});"],
    ["b", "expect(kept).toBe(1);\n\n  expect(moved).toEqual([\n    1,\n    2,\n  ]);"],
  ]);
  expect(changedAssertions(before, after)).toEqual([
    "a:1: expect(kept).toBe(1);",
    "a:3: expect(long).toEqual({ count: 1, });",
  ]);
});
