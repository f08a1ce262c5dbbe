/** The direct encoder of overwritten fields, compared with the edit of a Y.Doc. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { editRoot, recordEdit, recordFieldPatch } from "../src/algorithms.ts";

const RECORD = { a: 1, b: "x", é: true, in: { a: 1, b: 1, in: { a: "x" } }, tags: ["x", "x"] };
const PLACE = { name: "pumps/1", incarnation: 1, fence: new Set(), shared: true, mark: "write" };
const targetOf = (parts, more) => ({ ...PLACE, current: parts, base: parts, ...more });
const patchOf = (value) => ({ format: "merge-patch", root: "data", source: JSON.stringify(value), check: true });
const direct = (parts, value, more) => recordFieldPatch(targetOf(parts, more), patchOf(value));
const withDoc = (parts, value, more) =>
  recordEdit(targetOf(parts, more), (doc, draft) => editRoot(doc, patchOf(value), draft));
const CREATED = [withDoc([], RECORD).update];

const docOf = (parts) => {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, Y.mergeUpdates(parts));
  return doc;
};
const edited = (change) => {
  const doc = docOf(CREATED);
  change(doc.getMap("data"));
  return [Y.encodeStateAsUpdate(doc)];
};

const scalar = fc.constantFrom(0, 1, 0.1, -3, 2 ** 40, "", "x", "1", "😀", "y".repeat(128), true, false);
const rarely = (usual, ...others) => fc.oneof({ arbitrary: usual, weight: 12 }, fc.constantFrom(...others));
const some = (fields) => fc.record(fields, { requiredKeys: [] });
const value = rarely(scalar, null, {}, [1]);
const inner = rarely(some({ a: value, b: value, in: some({ a: value }) }), null, 1);
const patch = fc.oneof(
  some({ a: value, b: value, é: value, in: inner }),
  some({ a: value }),
  rarely(some({ in: some({ b: value }) }), { tags: ["x", "x", "x"] }, { other: 1 }),
);
const step = fc.record({
  patch,
  writer: fc.constantFrom({}, { author: "ann" }, { author: "zoë" }),
  // A writer that has not seen the latest edit makes a concurrent one.
  kind: fc.constantFrom("next", "next", "next", "concurrent", "compacted"),
});

it("gives a patch the same bytes with and without a Y.Doc, after any history", async () => {
  let compared = 0;
  const equal = fc.property(fc.array(step, { minLength: 3, maxLength: 7 }), (steps) => {
    let parts = CREATED;
    for (const { patch, writer, kind } of steps) {
      if (kind === "compacted") parts = [Y.encodeStateAsUpdate(docOf(parts))];
      const seen = kind === "concurrent" && parts.length > 1 ? parts.slice(0, -1) : parts;
      const [found, wanted] = [direct(seen, patch, writer), withDoc(seen, patch, writer)];
      expect(found ?? wanted).toEqual(wanted);
      if (found?.changed) compared++;
      if (wanted.update) parts = [...parts, wanted.update];
    }
  });
  await fc.assert(equal, { numRuns: 200 });
  expect(compared).toBeGreaterThan(200);
});

it("gives the same bytes after sites have patched apart, and merged in any order", async () => {
  let compared = 0;
  const site = fc.nat(2);
  const steps = fc.array(fc.record({ patch, at: site, from: fc.option(site, { freq: 2 }) }), { minLength: 8 });
  const equal = fc.property(steps, (history) => {
    const sites = [CREATED, CREATED, CREATED];
    for (const { patch, at, from } of history) {
      const seen = [...new Set([...sites[at], ...sites[from ?? at]])];
      const [found, wanted] = [direct(seen, patch), withDoc(seen, patch)];
      expect(found ?? wanted).toEqual(wanted);
      if (found?.changed) compared++;
      sites[at] = wanted.update ? [...seen, wanted.update] : seen;
    }
  });
  await fc.assert(equal, { numRuns: 40 });
  expect(compared).toBeGreaterThan(100);
});

it.each([
  ["another field has a hidden value", [{ b: 2 }, { b: 3 }]],
  ["the field has hidden values", [{ a: 3 }, { a: 4 }, { a: 5 }]],
  ["a field has two first values", [{ other: 1 }, { other: 2 }]],
  ["a removed object has a hidden value", [{ in: null }, { in: { in: { a: 2 } } }]],
])("needs no Y.Doc if %s", (_, concurrent) => {
  const parts = [...CREATED, ...concurrent.map((one) => withDoc(CREATED, one).update)];
  expect(direct(parts, { a: 2 })).toEqual(withDoc(parts, { a: 2 }));
});

it.each([
  ["its id is fenced", CREATED, { fence: new Set([withDoc(CREATED, { a: 2 }).client]) }],
  ["the record has no epoch", [withDoc([], RECORD, { shared: false }).update], {}],
  ["the field is shared text", edited((data) => data.set("a", new Y.Text("x"))), {}],
  ["the field has no exact JSON", edited((data) => data.set("a", 2n)), {}],
])("leaves a patch to a Y.Doc if %s", (_, parts, more) => {
  expect(direct(parts, { a: 2 }, more)).toBeUndefined();
});
