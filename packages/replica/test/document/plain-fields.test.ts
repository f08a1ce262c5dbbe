import { expect, test } from "vitest";
import * as Y from "yjs";
import { mergeUpdates } from "../../src/document/updates/merge.ts";
import { PlainFields, readFieldEdit, summarizeFields } from "../../src/document/edits/plain-fields.ts";
import { pastRecord } from "../../src/index.ts";

const CLUSTER = "0".repeat(32);

function edit(client, parts, change) {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, mergeUpdates(parts));
  doc.clientID = client;
  let update;
  doc.on("update", (bytes) => (update = bytes));
  doc.transact(() => change(doc.getMap("data")));
  return update;
}

const base = edit(1, [], (data) => {
  data.set("price", 1);
  data.set("sales", new Y.Map([["a", 1]]));
  data.set("list", Y.Array.from([1]));
});
const fieldsOf = (parts) => new PlainFields(summarizeFields(parts, pastRecord({ parts }, CLUSTER).deleteSet), CLUSTER);
const setPrice = (data) => data.set("price", 1);
const sell = (data) => data.get("sales").set("b", 1);
const sellObject = (data) => data.get("sales").set("b", new Y.Map([["count", 1]]));

test.each([
  ["a new object beside another change", sellObject, setPrice, true],
  ["an object under a key that was written meanwhile", sellObject, sellObject, false],
  ["a new key beside another change", sell, setPrice, true],
  ["a replaced value beside another change", setPrice, sell, true],
  ["a key that was written meanwhile", sell, sell, false],
  ["a value that was replaced meanwhile", setPrice, setPrice, false],
  ["a key in a removed object", sell, (data) => data.delete("sales"), false],
  ["a value in place of an object", (data) => data.set("sales", 1), setPrice, false],
  ["a deletion", (data) => data.delete("price"), sell, false],
  ["a replaced element", (data) => (data.get("list").push([2]), data.get("list").delete(0)), sell, false],
])("whether an edit is plain: %s", (_, change, concurrent, isPlain) => {
  const [own, other] = [readFieldEdit(edit(2, [base], change)), edit(3, [base], concurrent)];
  const following = fieldsOf([base]);
  expect(!!own && fieldsOf([base, other]).isPlain(own)).toBe(isPlain);
  expect(!!own && following.follow(other) && following.isPlain(own)).toBe(isPlain);
});

test("followed fields reach the document's fingerprint, and take no update out of order", () => {
  const parts = [base];
  for (const change of [setPrice, sellObject, (data) => data.get("sales").get("b").set("at", 1)])
    parts.push(edit(2, parts, change));
  const [fields, { fingerprint }] = [fieldsOf([base]), pastRecord({ parts }, CLUSTER)];
  expect([fields.follow(parts[2]), fields.hasFingerprint(fingerprint)]).toEqual([false, false]);
  expect(parts.slice(1).map((part) => fields.follow(part))).toEqual([true, true, true]);
  expect(fields.hasFingerprint(fingerprint)).toBe(true);
});
