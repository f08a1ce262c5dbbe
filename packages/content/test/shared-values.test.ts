/** Nested JSON that is stored as shared types, by peers and by devices that cannot reach each other. */
import { withoutContainers } from "@yarrow/replica";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { mergePatch } from "../src/diff/edit-json.ts";
import { CONTAINERS_MAX, CONTAINERS_PER_WRITE_MAX, ITEMS_MAX } from "../src/limits.ts";
import { applySharedPatch } from "../src/shared-patch.ts";
import { copyOf, prepare, read, write, written } from "./editor.ts";

const PLAIN = { format: "merge-patch" };
const SHARED = { ...PLAIN, shared: true };
const PLACE = { name: "test", incarnation: 1 };
const WRITERS = {
  peer: (doc, patch, place = PLACE) => write(doc, patch, { ...SHARED, place }),
  device: (doc, patch, place = PLACE) => applySharedPatch(doc, patch, place),
};
const valueOf = (doc) => JSON.parse(read(doc, "json"));
const dataOf = (doc) => doc.getMap("data");
const clientsOf = (doc) => [...doc.store.clients.keys()];
const derivedIn = (doc) => clientsOf(doc).filter((client) => !withoutContainers(clientsOf(doc)).includes(client));
const objects = (count, prefix = "k") => Object.fromEntries(Array.from({ length: count }, (_, n) => [prefix + n, {}]));

function merged(...docs) {
  const all = new Y.Doc();
  for (const doc of docs) Y.applyUpdate(all, Y.encodeStateAsUpdate(doc));
  return all;
}

describe.each([
  ["peer", "peer"],
  ["peer", "device"],
  ["device", "device"],
])("a %s and a %s that are disconnected", (first, second) => {
  const race = (start, ours, theirs, places = []) => {
    const [here, there] = [copyOf(start), copyOf(start)];
    WRITERS[first](here, ours, places[0]);
    WRITERS[second](there, theirs, places[1]);
    expect(valueOf(merged(here, there))).toEqual(valueOf(merged(there, here)));
    return valueOf(merged(here, there));
  };

  it.each([
    ["a shared object", () => written({ a: { b: { x: 0, y: 0 } } }, SHARED)],
    ["a plain object", () => written({ a: { b: { x: 0, y: 0 } } }, PLAIN)],
    ["a new object", () => written({ a: 0 }, SHARED)],
    ["a new document", () => new Y.Doc()],
    ["an object that replaces a list", () => written({ a: [1] }, SHARED)],
  ])("[REC2] keep each other's fields of %s", (_, start) => {
    expect(race(start(), { a: { b: { x: 1 } } }, { a: { b: { y: 2 } } })).toEqual({ a: { b: { x: 1, y: 2 } } });
  });

  it("[REC2] do not get back the fields of an object that was removed", () => {
    const start = written({ a: { old: 1 } }, SHARED);
    write(start, { a: null }, SHARED);
    expect(race(start, { a: { x: 1 } }, { a: { y: 2 } })).toEqual({ a: { x: 1, y: 2 } });
  });

  it.each([
    ["a new list", [], () => written({ other: 1 }, SHARED)],
    ["a plain list", [{ id: 0 }], () => written({ list: [{ id: 0 }] }, PLAIN)],
  ])("[REC2] keep each other's elements of %s", (_, old, start) => {
    const { list } = race(start(), { list: [...old, { id: 1 }] }, { list: [...old, { id: 2 }] });
    expect(list.map(({ id }) => id).sort((a, b) => a - b)).toEqual([...old.map(({ id }) => id), 1, 2]);
  });

  it("[REC2] create one object in an element of a list", () => {
    const list = (notes) => ({ list: [{ id: 1 }, { id: 2, notes }] });
    expect(race(written(list(undefined), SHARED), list({ x: 1 }), list({ y: 2 }))).toEqual(list({ x: 1, y: 2 }));
  });

  it("[REC3] create one object although one of them has renamed the document", () => {
    const places = [{ name: "renamed", incarnation: 5 }, PLACE];
    expect(race(written({ n: 1 }, SHARED), { a: { x: 1 } }, { a: { y: 2 } }, places).a).toEqual({ x: 1, y: 2 });
  });
});

describe.each(Object.entries(WRITERS))("a shared write at a %s", (_, patch) => {
  it("[REC1] stores objects and arrays as shared types, and strings as they are", () => {
    const doc = written({ untouched: { a: 1 } }, PLAIN);
    patch(doc, { a: { list: [{ id: "x", tags: ["t"] }, [1]], text: "words" } });
    const list = dataOf(doc).get("a").get("list");
    const stored = [dataOf(doc).get("a"), list, list.get(0), list.get(0).get("tags"), list.get(1)];
    expect(stored.map((value) => value.constructor)).toEqual([Y.Map, Y.Array, Y.Map, Y.Array, Y.Array]);
    expect([dataOf(doc).get("a").get("text"), dataOf(doc).get("untouched")]).toEqual(["words", { a: 1 }]);
    expect(Math.max(...clientsOf(doc))).toBeLessThan(2 ** 32);
  });

  it("[REC1] [EDT5] keeps what JSON cannot express when it converts a plain object", () => {
    const doc = new Y.Doc();
    const kept = { bytes: Uint8Array.of(1), list: [2n, Uint8Array.of(2)] };
    dataOf(doc).set("a", { ...kept, n: 1 });
    patch(doc, { a: { n: 2 } });
    expect(dataOf(doc).get("a").toJSON()).toEqual({ ...kept, n: 2 });
  });

  it("[REC1] writes nothing if nothing changes", () => {
    const doc = written({ a: { b: 1 } }, PLAIN);
    const before = Y.encodeStateAsUpdate(doc);
    patch(doc, { a: { b: 1 } });
    expect(Y.encodeStateAsUpdate(doc)).toEqual(before);
  });

  it("[REC1] gives the result of a merge patch for any JSON", LONG, async () => {
    const key = fc.constantFrom("a", "b", "id");
    const { object } = fc.letrec((tie) => ({
      object: fc.dictionary(key, tie("value"), { noNullPrototype: true }),
      value: fc.oneof({ maxDepth: 3 }, fc.constantFrom(null, 1, "s"), tie("object"), fc.array(tie("value"))),
    }));
    const property = fc.property(object, fc.array(object, { maxLength: 3 }), (start, patches) => {
      const doc = written(start, { format: "json" });
      for (const one of patches) patch(doc, one);
      expect(valueOf(doc)).toEqual(patches.reduce((value, one) => mergePatch(value, one), start));
    });
    await fc.assert(property, { numRuns: 60 });
  });

  it("[REC3] derives other ids for another name, incarnation or root", () => {
    const idsAt = (place) => {
      const doc = new Y.Doc();
      patch(doc, { a: {} }, place);
      return derivedIn(doc);
    };
    const ids = [PLACE, { ...PLACE, name: "other" }, { ...PLACE, incarnation: 3 }].flatMap(idsAt);
    expect(new Set(ids).size).toBe(12);
    const roots = ["data", "meta"].map((root) => written({ a: { root } }, { ...SHARED, root }));
    expect(JSON.parse(read(merged(...roots), "json", "meta"))).toEqual({ a: { root: "meta" } });
  });

  it("[REC3] derives again if another client has the id", () => {
    const start = written({ n: 1 }, SHARED);
    const first = copyOf(start);
    patch(first, { a: {} });
    const doc = Object.assign(copyOf(start), { clientID: dataOf(first).get("a")._item.id.client });
    dataOf(doc).set("taken", true);
    const next = copyOf(doc);
    patch(next, { a: { x: 1 } });
    expect(valueOf(next)).toEqual({ n: 1, taken: true, a: { x: 1 } });
  });
});

describe("a shared write with a base", () => {
  it.each([
    ["a new object", { n: 1 }, SHARED, SHARED],
    ["a plain object that both convert", { a: { x: 0, y: 0, z: 0 } }, PLAIN, SHARED],
    ["a plain object that the other write keeps plain", { a: { x: 0, y: 0, z: 0 } }, PLAIN, PLAIN],
  ])("[REC2] [EDT10] merges %s, wins a field, and is applied once", (_, start, startOptions, theirOptions) => {
    const base = written(start, startOptions);
    const doc = copyOf(base);
    write(doc, { a: { x: 1, z: 1 } }, theirOptions);
    const attempt = () => prepare(doc, { a: { y: 2, z: 2 } }, { ...SHARED, base });
    const { update, overwritten } = attempt();
    Y.applyUpdate(doc, update);
    expect(valueOf(doc).a).toEqual({ x: 1, y: 2, z: 2 });
    expect(overwritten.map(({ path, value }) => [path, value])).toEqual([[["a", "z"], 1]]);
    write(doc, { a: { y: 3 } }, SHARED);
    expect(attempt().changed).toBe(false);
    Y.applyUpdate(doc, attempt().update);
    expect(valueOf(doc).a).toEqual({ x: 1, y: 3, z: 2 });
  });

  it("[REC2] [EDT2] adds to a new list once, and reports an empty object as a change", () => {
    const base = written({ n: 1 }, PLAIN);
    const doc = copyOf(base);
    for (let attempt = 0; attempt < 2; attempt++) write(doc, { list: ["a"] }, { ...SHARED, base });
    expect(prepare(doc, { empty: {} }, { ...SHARED, base }).changed).toBe(true);
    expect(valueOf(doc)).toEqual({ n: 1, list: ["a"] });
  });

  it("[REC2] carries an edit to an element that it moves in a list that both convert", () => {
    const rows = (ids, changes = {}) => ({ rows: ids.map((id) => ({ id, x: 0, y: 0, ...changes[id] })) });
    const base = written(rows([1, 2, 3]), PLAIN);
    const doc = copyOf(base);
    write(doc, rows([1, 2, 3], { 1: { x: 1 } }), SHARED);
    write(doc, rows([2, 3, 1], { 1: { y: 2 } }), { ...SHARED, base });
    expect(valueOf(doc)).toEqual(rows([2, 3, 1], { 1: { x: 1, y: 2 } }));
  });

  it("[REC3] avoids an id that is fenced, or that another client has taken since", () => {
    const base = written({ n: 1 }, SHARED);
    const idIn = (doc, options) => {
      write(doc, { a: { x: 1 } }, { ...SHARED, ...options });
      return dataOf(doc).get("a")._item.id.client;
    };
    const usual = idIn(copyOf(base));
    expect(idIn(copyOf(base), { place: { fence: new Set([usual]) } })).not.toBe(usual);
    const doc = Object.assign(copyOf(base), { clientID: usual });
    dataOf(doc).set("taken", true);
    expect(idIn(copyOf(doc), { base })).not.toBe(usual);
  });
});

describe("a shared patch on a device", () => {
  it("[REC3] takes the epoch from the document, and otherwise uses the device's own id", () => {
    const start = written({ n: 1 }, SHARED);
    const [here, there, fresh] = [copyOf(start), copyOf(start), new Y.Doc()];
    write(here, { a: { x: 1 } }, SHARED);
    for (const doc of [there, fresh]) applySharedPatch(doc, { a: { y: 2 } });
    expect(valueOf(merged(here, there)).a).toEqual({ x: 1, y: 2 });
    expect([clientsOf(fresh), dataOf(fresh).get("a").constructor]).toEqual([[fresh.clientID], Y.Map]);
  });

  it("[REC1] is one local update that keeps the client id and cannot be undone", () => {
    const doc = new Y.Doc();
    const [{ clientID }, undo, locals] = [doc, new Y.UndoManager(dataOf(doc)), []];
    doc.on("update", (...[, , , { local }]) => locals.push(local));
    applySharedPatch(doc, { a: { b: { c: 1 } } }, PLACE);
    expect([doc.clientID, locals, undo.canUndo()]).toEqual([clientID, [true], false]);
  });

  it.each([[[1]], [{ a: 1, b: NaN }], [{ a: 1, b: { constructor: 1 } }], [{ a: 1, xml: "changed" }]])(
    "[REC1] rejects %j and changes nothing",
    (patch) => {
      const doc = new Y.Doc();
      dataOf(doc).set("xml", new Y.XmlElement("p"));
      const before = Y.encodeStateAsUpdate(doc);
      expect(() => applySharedPatch(doc, patch, PLACE)).toThrow(
        expect.objectContaining({ code: "YARROW_CONTENT_INVALID" }),
      );
      expect(Y.encodeStateAsUpdate(doc)).toEqual(before);
    },
  );
});

describe("the limits of shared writes", () => {
  it("[REC4] bound the derived ids of a write and of a document, and further values are still shared", () => {
    const doc = new Y.Doc();
    const count = () => (clientsOf(doc).length - withoutContainers(clientsOf(doc)).length) / 2 - 1;
    applySharedPatch(doc, objects(CONTAINERS_PER_WRITE_MAX + 1), PLACE);
    expect(count()).toBe(CONTAINERS_PER_WRITE_MAX);
    for (let round = 0; round < CONTAINERS_MAX / CONTAINERS_PER_WRITE_MAX; round++)
      applySharedPatch(doc, objects(CONTAINERS_PER_WRITE_MAX, `${round}-`), PLACE);
    expect(count()).toBe(CONTAINERS_MAX);
    expect([...dataOf(doc).values()].every((value) => value instanceof Y.Map)).toBe(true);
  });

  it("[REC4] reject more values than a document should have items", () => {
    const list = Array.from({ length: ITEMS_MAX }, () => 0);
    expect(() => written({ list }, SHARED)).toThrow(expect.objectContaining({ code: "YARROW_UPDATE_TOO_LARGE" }));
  });
});
