/** Plain JSON that a write and another user have both changed since the base. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { copyOf, prepare, read, write, written } from "./editor.ts";

const [JSON_FORMAT, PATCH] = [{ format: "json" }, { format: "merge-patch" }];
/** Yjs lets the higher client id win, so each case runs with the lowest and the highest. */
const CLIENTS = [1, 2 ** 32 - 1];
const valueOf = (doc) => JSON.parse(read(doc, "json"));
const lossesOf = ({ overwritten }) => overwritten.map(({ root, path, value }) => [[root, ...path].join("."), value]);

function edited(base, clientID, edit) {
  const doc = Object.assign(copyOf(base), { clientID });
  edit(doc);
  return doc;
}

describe.each(CLIENTS)("a write with a base, after an edit by the client %i", (client) => {
  const race = (old, theirs) => {
    const base = written(old === undefined ? { other: 1 } : { key: old }, JSON_FORMAT);
    return { base, doc: edited(base, client, (doc) => doc.getMap("data").set("key", theirs)) };
  };

  it.each([
    ["different fields", { a: 1, b: 1 }, { a: 2, b: 1 }, { b: 3 }, { a: 2, b: 3 }, []],
    ["deeper fields", { a: { b: 1, c: 1 } }, { a: { b: 2, c: 1 } }, { a: { c: 3 } }, { a: { b: 2, c: 3 } }, []],
    ["an object that both create", undefined, { a: 2 }, { b: 3 }, { a: 2, b: 3 }, []],
    ["removed fields", { a: 1, b: 1, c: 1 }, { b: 1, c: 1 }, { b: null }, { c: 1 }, []],
    ["the same change", { a: 1, b: 1 }, { a: 2, b: 2 }, { a: 2 }, { a: 2, b: 2 }, []],
    ["the same field", { a: 1, b: 1 }, { a: 2, b: 2 }, { a: 3 }, { a: 3, b: 2 }, [["data.key.a", 2]]],
    ["a changed field that it removes", { a: 1 }, { a: 2 }, { a: null }, {}, [["data.key.a", 2]]],
    ["a removed field that it changes", { a: 1 }, {}, { a: 3 }, { a: 3 }, [["data.key.a", undefined]]],
    ["the same array", { a: [1] }, { a: [1, 2] }, { a: [1, 3] }, { a: [1, 3] }, [["data.key.a", [1, 2]]]],
    ["the same key of the root", "old", "theirs", "ours", "ours", [["data.key", "theirs"]]],
  ])("[EDT10] merges %s", (_, old, theirs, patch, merged, losses) => {
    const { base, doc } = race(old, theirs);
    const recorded = prepare(doc, { key: patch }, { ...PATCH, base });
    Y.applyUpdate(doc, recorded.update);
    expect([valueOf(doc).key, lossesOf(recorded)]).toEqual([merged, losses]);
    expect(recorded.overwritten.map(({ id }) => id.client)).toEqual(losses.map(() => client));
  });

  it("[EDT5] [EDT10] keeps values that JSON cannot express", () => {
    const theirs = { a: 1, bytes: Uint8Array.of(1), big: 2n };
    const { base, doc } = race({ a: 1 }, theirs);
    write(doc, { key: { a: 3 } }, { ...PATCH, base });
    expect(doc.getMap("data").get("key")).toEqual({ ...theirs, a: 3 });
  });

  it("[EDT2] [EDT10] is applied once at any peer, and does not undo a later write", () => {
    const { base, doc } = race({ a: 1, b: 1 }, { a: 2, b: 1 });
    const others = [copyOf(doc), copyOf(base)];
    const attempt = (target) => write(target, { key: { b: 3 } }, { ...PATCH, base });
    attempt(doc);
    write(doc, { key: { b: 4 } }, PATCH);
    for (const other of others) Y.applyUpdate(doc, attempt(other));
    expect(prepare(doc, { key: { b: 3 } }, { ...PATCH, base })).toMatchObject({ changed: false, overwritten: [] });
    attempt(doc);
    expect(valueOf(doc)).toEqual({ key: { a: 2, b: 4 } });
  });

  it("[EDT10] merges a value in a shared object that it moves", () => {
    const base = new Y.Doc();
    const row = (id) => ({ id, size: { x: 1, y: 1, z: 1 } });
    base.getArray("rows").push(["a", "b", "c"].map((id) => new Y.Map(Object.entries(row(id)))));
    const doc = edited(base, client, (copy) => copy.getArray("rows").get(0).set("size", { x: 2, y: 1, z: 2 }));
    const wanted = [row("b"), row("c"), { id: "a", size: { x: 1, y: 3, z: 3 } }];
    const recorded = prepare(doc, wanted, { ...JSON_FORMAT, base });
    Y.applyUpdate(doc, recorded.update);
    write(doc, wanted, { ...JSON_FORMAT, base });
    expect([valueOf(doc)[2].size, lossesOf(recorded)]).toEqual([{ x: 2, y: 3, z: 3 }, [["rows.2.size.z", 2]]]);
  });

  it("[EDT10] merges the plain objects of an array by their ids", () => {
    const rows = (change) => [1, 2, 3].map((id) => ({ id, a: 1, b: 1, ...(id !== 2 && change) }));
    const base = written(rows({}), JSON_FORMAT);
    const doc = edited(base, client, (copy) => {
      for (const at of [0, 2]) {
        copy.getArray("data").delete(at);
        copy.getArray("data").insert(at, [rows({ a: 2, b: at === 0 ? 1 : 2 })[at]]);
      }
    });
    const recorded = prepare(doc, rows({ b: 3 }), { ...JSON_FORMAT, base });
    Y.applyUpdate(doc, recorded.update);
    write(doc, rows({ b: 3 }), { ...JSON_FORMAT, base });
    expect([valueOf(doc), lossesOf(recorded)]).toEqual([rows({ a: 2, b: 3 }), [["data.2.b", 2]]]);
  });
});
