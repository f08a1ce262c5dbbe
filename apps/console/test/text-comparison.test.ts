import { expect, test } from "vitest";
import { changesOf } from "../src/conflict-changes.ts";
import { readableText } from "../src/rich-text.ts";
import { compareTexts, revealInvisible } from "../src/text-comparison.ts";

const HASH = "0123456789".repeat(5);

test.each([
  ["pay 100 now", "pay 900 now", ["pay ", ["100", "900"], " now"]],
  ["ok ", "ok", ["ok", [" ", ""]]],
  ["a red hat", "a blue cap", ["a ", ["red hat", "blue cap"]]],
  ["", "new", [["", "new"]]],
  ["予算は百円", "予算は千円", ["予算は", ["百", "千"], "円"]],
  ["good 👍🏻", "good 👍🏿", ["good ", ["👍🏻", "👍🏿"]]],
  [`${HASH}a${HASH}`, `${HASH}b${HASH}`, [HASH, ["a", "b"], HASH]],
])("[CON770] %j and %j differ in the marked words", (current, wanted, stretches) => {
  expect(compareTexts(current, wanted)).toEqual(stretches);
});

test("[CON770] each of 2,000 changes in a long text is marked by itself", () => {
  const textWith = (sum) => Array.from({ length: 2_000 }, (_, line) => `Item ${line} costs ${sum} euros.\n`).join("");
  const marked = compareTexts(textWith("ten"), textWith("six")).filter((stretch) => typeof stretch !== "string");
  expect(marked).toEqual(Array.from({ length: 2_000 }, () => ["ten", "six"]));
});

test.each([
  [" a b  c ", "␣a b␣␣c␣"],
  ["\t\r\n", "⇥␍↵\n"],
  ["a\u00a0b\u200b\u202e", String.raw`a\u00a0b\u200b\u202e`],
  ["👩‍💻 ❤️ café да", "👩‍💻 ❤️ café да"],
  ["cafe\u0301 p\u0430y \u0440ay a\u3164", String.raw`cafe\u0301 p\u0430y \u0440ay a\u3164`],
])("[CON770] marked %j is shown as %j", (text, shown) => expect(revealInvisible(text)).toBe(shown));

test.each([
  ['<paragraph>a <bold>b</bold> <link href="x">c</link></paragraph>', "a [b] (bold) [c] (link, to x)"],
  ['<heading level="2" textAlign="center">a</heading>', "## [heading, text align center] a"],
  ['<paragraph id="7" textAlignment="left">a</paragraph><codeblock>b</codeblock>', "a\n[code] b"],
])("[CON770] the formatting of %s is compared in words", (xml, text) => {
  expect(readableText(xml, "formatted")).toBe(text);
});

test.each([
  [
    "inserted text replaces nothing",
    { kind: "orphaned", root: "body", path: [0], current: "Stays.", value: "New.", text: "New." },
    [{ path: ["body"], value: "New." }],
  ],
  [
    "a word in a very long line is compared alone",
    { kind: "overwritten", root: "body", path: [], value: "20", word: { text: "20", current: "25" } },
    [{ path: ["body"], current: "25", value: "20" }],
  ],
  [
    "kept edits have both fields and text",
    {
      kind: "deleted",
      root: null,
      path: null,
      value: [
        { root: "data", path: ["a"], value: 2 },
        { root: "body", path: [], value: "New." },
      ],
      changes: [{ root: "data", path: ["a"], current: 1, value: 2 }],
    },
    [
      { path: ["data", "a"], current: 1, value: 2 },
      { path: ["body"], value: "New." },
    ],
  ],
])("[CON770] in a conflict, %s", (_title, conflict, changes) => expect(changesOf(conflict)).toEqual(changes));
