import { expect, test } from "vitest";
import { changesOf } from "../src/conflict-changes.ts";
import { asSentence } from "../src/format.ts";
import { describeFormats, readableText } from "../src/rich-text.ts";
import { formatPlace, summarize } from "../src/values.ts";

const NODES = [
  { type: "paragraph", content: [{ type: "text", text: "Pay", marks: [{ type: "bold" }] }] },
  { type: "image", attrs: { alt: "A map" } },
];
const RECORDS = [{ type: "invoice", text: "Pay" }];

test.each([
  [{ kind: "orphaned", root: "default", path: [0, 0], value: "Pay" }, "Text", "Pay"],
  [{ kind: "orphaned", root: "body", path: [2], value: NODES }, "body", "Pay\n[image: A map]"],
  [{ kind: "overwritten", root: "prosemirror", path: [3, "level"], value: 2 }, "Text › level", 2],
  [{ kind: "overwritten", root: "data", path: ["json"], current: [], value: NODES }, "json", NODES],
  [{ kind: "overwritten", root: "root", path: ["size"], value: 2 }, "root › size", 2],
  [{ kind: "overwritten", root: "data", path: ["lines", 1, "Sum"], value: RECORDS }, "lines › item 2 › Sum", RECORDS],
  [{ kind: "overwritten", root: "data", path: ["note"], value: NODES }, "note", "Pay\n[image: A map]"],
  [
    { kind: "deleted", root: null, value: [{ root: "default", path: [], value: NODES }] },
    "Text",
    "Pay\n[image: A map]",
  ],
])("[CON1753] a conflict has a plain place and value: %j", (conflict, place, value) => {
  const shown = changesOf({ text: "Pay", ...conflict }).map((change) => [formatPlace(change.path), change.value]);
  expect(shown).toEqual([[place, value]]);
});

test.each([
  ["a <bold><italic>b</italic></bold> < c", "a [[b] (italic)] (bold) < c"],
  ['<link href="https://example.com">b</link>', "[b] (link, to https://example.com)"],
  ['<paragraph textAlign="center">a <em>b</em></paragraph>', "[paragraph, text align center] a [b] (italic)"],
  ["<p>A field with <b>HTML</b></p>", "<p>A field with <b>HTML</b></p>"],
])("[CON1753] the formatting of %s is described in words", (text, described) => {
  expect(describeFormats(text)).toBe(described);
});

test("[CON1753] rich text in a field is summarized without its tags", () => {
  const xml = "<bulletlist><listitem><paragraph>a</paragraph></listitem></bulletlist>";
  expect([summarize({ note: xml }), readableText(xml)]).toEqual(["note: • a", "• a"]);
});

test.each([
  ["no such table: a", "No such table: a"],
  ["pump is deleted", "pump is deleted"],
  ["orders/1 is deleted", "orders/1 is deleted"],
  ["timeoutMs is too large", "timeoutMs is too large"],
])("[CON1753] the error “%s” keeps the capitals of names", (message, shown) => {
  expect(asSentence(message, ["", "pump"])).toBe(shown);
});

test("[CNF1700] a kept version whose edits show nothing has no row of changes", () => {
  expect(changesOf({ kind: "deleted", root: null, path: null, text: "", value: [], changes: [] })).toEqual([]);
});
