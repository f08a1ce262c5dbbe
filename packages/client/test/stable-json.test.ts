/** JSON whose unchanged parts keep their identity. */
import * as fc from "fast-check";
import { expect, it, vi } from "vitest";
import * as Y from "yjs";
import { StableJson } from "../src/stable-json.ts";

/** Returns a function that reads the type's present JSON. */
function follow(type) {
  const json = new StableJson();
  type.observeDeep((_, { changedParentTypes }) => json.invalidate(changedParentTypes.keys()));
  return () => json.of(type);
}

const mapOf = (fields) => new Y.Map(Object.entries(fields));

it("[WEB201] a change converts only its own types, and replaces only the objects on its path", () => {
  const nodes = new Y.Doc().getMap<Y.Map<unknown>>("nodes");
  for (const id of ["b", "a"]) nodes.set(id, mapOf({ at: { x: 0, size: [1, 2] }, label: new Y.Text(id) }));
  const read = follow(nodes);
  const before = read();
  expect(Object.keys(before)).toEqual(["a", "b"]);
  const otherNode = vi.spyOn(nodes.get("b"), "get");
  nodes.get("a").set("at", { x: 1, size: [1, 2] });
  const after = read();
  expect(otherNode).not.toHaveBeenCalled();
  expect([before.a.at.x, after.a.at.x]).toEqual([0, 1]);
  expect(after.b).toBe(before.b);
  expect(after.a.at.size).toBe(before.a.at.size);
  nodes.set("b", mapOf(structuredClone(before.b)));
  expect(read()).toBe(after);
});

it("[WEB201] the elements of a list keep their identity when their index changes", () => {
  const list = new Y.Doc().getArray("list");
  list.push([{ id: 1 }, mapOf({ id: 2 })]);
  const read = follow(list);
  const before = read();
  list.insert(0, [{ id: 0 }]);
  expect(read().map((element) => before.indexOf(element))).toEqual([-1, 0, 1]);
});

it("[WEB201] an object that was modified in place and set again counts as changed", () => {
  const nodes = new Y.Doc().getMap("nodes");
  const node = { at: { x: 0 } };
  nodes.set("a", node);
  const read = follow(nodes);
  const before = read();
  node.at.x = 1;
  nodes.set("a", node);
  expect([before.a.at.x, read().a.at.x]).toEqual([0, 1]);
});

it("[WEB201] bytes stay bytes, __proto__ is an ordinary key, and content that is too deep is null", () => {
  const map = new Y.Doc().getMap("map");
  const read = follow(map);
  for (const value of [new Uint8Array(), {}, [], {}]) {
    map.set("__proto__", value);
    expect(Object.entries(read())).toStrictEqual([["__proto__", value]]);
  }
  const deep = JSON.parse(`${"[".repeat(50_000)}${"]".repeat(50_000)}`);
  expect(JSON.stringify(new StableJson().of(deep))).toMatch(/^\[+null]+$/);
});

it("[WEB201] the JSON equals toJSON() after any local and remote edits, and earlier results stay as they were", async () => {
  const contents = [() => new Y.Map(), () => new Y.Array(), () => new Y.Text(), (n) => ({ n: [n % 2] }), (n) => n];
  const edit = fc.record({
    site: fc.nat(1),
    path: fc.array(fc.nat(2), { maxLength: 3 }),
    at: fc.nat(2),
    kind: fc.nat(5),
  });
  const child = (type, at) => (type instanceof Y.Map ? type.get(`k${at}`) : type instanceof Y.Array && type.get(at));
  const apply = (doc, { path, at, kind }) => {
    let type = doc.getMap("root");
    for (const step of path) if (child(type, step) instanceof Y.AbstractType) type = child(type, step);
    const content = contents[kind]?.(at);
    if (type instanceof Y.Map) return content === undefined ? type.delete(`k${at}`) : type.set(`k${at}`, content);
    if (content === undefined) return at < type.length && type.delete(at, 1);
    type.insert(Math.min(at, type.length), type instanceof Y.Text ? "x" : [content]);
  };
  const property = fc.property(fc.array(edit, { minLength: 40, maxLength: 80 }), (edits) => {
    const docs = [1, 2].map((clientID) => Object.assign(new Y.Doc(), { clientID }));
    const read = follow(docs[0].getMap("root"));
    const results = edits.map((one, step) => {
      apply(docs[one.site], one);
      if (step % 4 === 0) for (const at of [0, 1]) Y.applyUpdate(docs[at], Y.encodeStateAsUpdate(docs[1 - at]));
      return [read(), docs[0].getMap("root").toJSON()];
    });
    for (const [json, expected] of results) expect(json).toEqual(expected);
  });
  await fc.assert(property, { numRuns: 50 });
});
