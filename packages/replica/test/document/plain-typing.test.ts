import { expect, it } from "vitest";
import * as Y from "yjs";
import { Ranges } from "../../src/document/encoding/ranges.ts";
import { TypedRun } from "../../src/document/edits/plain-typing.ts";
import { scanUpdate } from "../../src/document/encoding/scan-update.ts";

const type = (text) => text.insert(text.length, "ab");
const erase = (count) => (text) => text.delete(text.length - count, count);
const asOther = (change) => (text) => {
  text.doc.clientID++;
  change(text);
};

it.each([
  ["a backspace", [type, erase(1)], true],
  ["typing on after it", [type, erase(2), type], true],
  ["a replacement in one update", [type, (text) => [erase(1)(text), type(text)]], true],
  ["a deletion that reaches older text", [type, erase(3)], false],
  ["a deletion that reaches another client's typing", [type, asOther(type), erase(3)], false],
  ["another client's typing after a deleted character", [type, erase(1), asOther(type)], false],
  ["a backspace after any other change", [type, (text) => text.delete(0, 1), erase(1)], false],
  ["the deletion of a shared type", [type, (text) => text.insertEmbed(text.length, new Y.Map()), erase(1)], false],
  ["the deletion of text with nothing before it", [(text) => text.insert(0, "a"), (text) => text.delete(0, 1)], false],
])("[CNF10] a run of typing judges %s", (_title, changes, isPlain) => {
  const [doc, run] = [new Y.Doc(), new TypedRun()];
  const text = doc.getMap("page").set("title", new Y.Text("old"));
  const deleted = new Map();
  let verdict;
  doc.on("update", (update) => {
    const scanned = scanUpdate(update);
    verdict = run.follow(scanned, deleted);
    for (const { client, ranges } of scanned.deletes) deleted.set(client, Ranges.from(ranges));
  });
  for (const change of changes) doc.transact(() => change(text));
  expect(verdict).toBe(isPlain);
});

it.each([
  ["a keystroke that arrives again", 0, false, true],
  ["a backspace that a repair brings again", 1, true, true],
  ["the same deletion by another user", 1, false, false],
])("[CNF10] a run of typing judges the text after %s", (_title, repeated, isRepair, isPlain) => {
  const [doc, run, updates] = [new Y.Doc(), new TypedRun(), []];
  const text = doc.getMap("page").set("title", new Y.Text("old"));
  doc.on("update", (update) => updates.push(scanUpdate(update)));
  for (const change of [type, erase(1), type]) change(text);
  for (const update of updates.slice(0, 2)) run.follow(update, new Map());
  const deleted = new Map([[doc.clientID, Ranges.from(updates[1].deletes[0].ranges)]]);
  run.follow(updates[repeated], deleted, isRepair);
  run.repeated();
  expect(run.follow(updates[2], deleted)).toBe(isPlain);
});
