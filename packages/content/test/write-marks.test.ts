/** Marks and the ids of authors are a format, and a mark must leave the edit itself as it is. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { editRoot, recordEdit } from "../src/algorithms.ts";

function record(current, value, more?) {
  const target = { name: "a", incarnation: 1, fence: new Set(), current, base: current, shared: true, ...more };
  const request = { format: "merge-patch", root: "data", source: JSON.stringify(value), check: true };
  return recordEdit(target, (doc, draft) => editRoot(doc, request, draft));
}

const clientsOf = ({ update }) => [...Y.parseUpdateMeta(update).to.keys()];
const first = [record([], { v: [1] }).update];
const second = record(first, { v: [1, 2] });

it("[CNT5] marks and authors have their recorded ids", () => {
  const targets = [{}, { mark: "write" }, { mark: "import" }, { author: "ann" }];
  expect(targets.map((more) => clientsOf(record(first, { v: [1, 2] }, more)).join(" "))).toMatchInlineSnapshot(`
    [
      "1854222906",
      "4002056931 1854222906",
      "4002186463 1854222906",
      "4048149138",
    ]
  `);
});

it("[CNT5] a mark changes no later edit", () => {
  expect(record([record([], { v: [1] }, { mark: "write" }).update], { v: [1, 2] }).update).toEqual(second.update);
});

it("[CNF21] neither a retry of an unmarked write nor a write without elements gets a mark", () => {
  const retry = record([...first, second.update], { v: [1, 2] }, { base: first, mark: "write" });
  expect(clientsOf(retry)).toEqual([second.client]);
  expect(clientsOf(record(first, { n: 1 }, { mark: "write" }))).toHaveLength(1);
});
