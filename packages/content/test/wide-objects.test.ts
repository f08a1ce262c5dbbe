import { expect, test, vi } from "vitest";
import * as Y from "yjs";
import { applySharedPatch } from "../src/shared-patch.ts";

const wide = (count, value) => Object.fromEntries(Array.from({ length: count }, (_, index) => [`k${index}`, value]));

test("the lookups for the new keys of a nested object grow linearly", () => {
  const lookups = (count) => {
    const doc = new Y.Doc();
    applySharedPatch(doc, { sales: { a: 1 }, returns: wide(count, 1) });
    using has = vi.spyOn(Y.Map.prototype, "has");
    applySharedPatch(doc, { sales: wide(count, 1) });
    return has.mock.calls.length;
  };
  expect(lookups(200)).toBeLessThan(2.5 * lookups(100));
});

test("a patch finds similar objects by the keys that it does not name, too", () => {
  const doc = new Y.Doc();
  const data = doc.getMap("data");
  data.set("a", new Y.Map(Object.entries({ ...wide(3, 1), title: new Y.Text("A") })));
  data.set("like", new Y.Map(Object.entries(wide(3, 1))));
  data.set("unlike", new Y.Map(Object.entries({ x: 1, y: 1, z: 1 })));
  applySharedPatch(doc, { like: { title: "B", p: 1, q: 1 }, unlike: { title: "C" } });
  expect([data.get("like").get("title"), data.get("unlike").get("title")]).toEqual([expect.any(Y.Text), "C"]);
});
