/** Listing records, and finding them by their fields. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { LONG, seedsOr } from "@yarrow/testing/rounds";
import { checkWhere } from "../../../src/features/query/check-where.ts";
import { ProjectionTable, removeProjection } from "../../../src/features/query/projection-table.ts";
import { PROJECTED_DOCUMENT_BYTES_MAX } from "../../../src/features/query/query-limits.ts";
import { runQuery } from "../../../src/features/query/run-query.ts";
import { statementOf } from "../../../src/features/query/find-statement.ts";
import { RECORDS_PAGE_BYTES, TURN_RECORDS_MAX } from "../../../src/features/records/limits.ts";
import { Random } from "../../faults/random.ts";
import { startPeer, temporaryFolder } from "../../peers.ts";
import { get, list, namesOf, numbered, recordsOf } from "./requests.ts";

async function pagesOf(data, query, after = "") {
  const { records, next } = (await get(data, { ...query, after })).json;
  return [records, ...(next === null ? [] : await pagesOf(data, query, next))];
}

it("[BLK3] pages end at their limit or their size, and together have each record once", LONG, async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  const records = numbered("a/", TURN_RECORDS_MAX + 30);
  const large = { even: true, text: " ".repeat(RECORDS_PAGE_BYTES / 2) };
  await peer.writeRecords([...records, ...recordsOf({ "b/1": large, "b/2": large, "b/3": large })]);
  await peer.saveVersion(records[0].name, { label: "hidden" });
  await peer.delete(records.pop().name);
  expect(await pagesOf(data, { prefix: "a/", limit: 110 })).toEqual([records.slice(0, 110), records.slice(110)]);
  const [where, even] = ['{"even":true}', records.filter(({ value }) => value.even)];
  expect(await pagesOf(data, { prefix: "a/", limit: 50, where })).toEqual([even.slice(0, 50), even.slice(50)]);
  for (const query of [{}, { where }])
    expect((await pagesOf(data, { prefix: "b/", ...query })).map(namesOf)).toEqual([["b/1", "b/2"], ["b/3"]]);
  expect(namesOf(await list(peer))).toEqual(namesOf(peer.documents({ limit: 1_000 })));
});

it("[BLK3] a record has the value that `show` gives, however it was written", LONG, async () => {
  const peer = await startPeer();
  const edits = {
    plain: (map, n) => map.set("v", { bytes: Uint8Array.of(n), big: 2n ** 60n, none: undefined, nan: NaN }),
    proto: (map, n) => map.set("__proto__", n),
    text: (map, n) => map.set("v", new Y.Text(`text ${n}`)),
    list: (map, n) => map.set(`v${n}`, Y.Array.from([1, 2, 3])).delete(n),
    removed: (map, n) => map.set(`v${n}`, new Y.Map([["a", 1]])) && map.delete(`v${n}`),
  };
  for (const n of [1, 2]) {
    for (const [name, edit] of Object.entries(edits)) {
      const doc = new Y.Doc({ gc: false });
      doc.getMap("data").set(`round${n}`, true);
      edit(doc.getMap("data"), n);
      await peer.importUpdate(name, Y.encodeStateAsUpdate(doc));
      const expected = [{ name, value: (await peer.show(name)).roots.data.value }];
      expect(await list(peer, { prefix: name })).toEqual(expected);
      expect(await list(peer, { prefix: name, where: { round1: true } })).toEqual(expected);
    }
    await peer.compact();
  }
});

it.each([[[]], [["v", "V", "a.größe cm"]]])(
  "[BLK4] `where` compares with types (indexes: %j)",
  LONG,
  async (indexes) => {
    const peer = await startPeer({ indexes });
    const values = [
      1,
      "1",
      true,
      "true",
      0,
      false,
      null,
      "null",
      "",
      "[1]",
      0.1 + 0.2,
      1e21,
      2 ** 60,
      "a\0b",
      "a",
      "ü'\"\\",
    ];
    const keys = ["größe cm", 'q"uote', "it's", "back\\slash", "x[0]", "*", "$", "\n"];
    for (const [at, v] of [...values, [1], {}].entries()) await peer.write(`v${at}`, { v }, { format: "json" });
    await peer.writeRecords(keys.map((key, at) => ({ name: `k${at}`, value: { a: { [key]: 1 }, V: 1 } })));
    const find = async (where) => namesOf(await list(peer, { where }));
    for (const [at, v] of values.entries()) expect(await find({ v }), String(v)).toEqual([`v${at}`]);
    for (const [at, key] of keys.entries()) expect(await find({ V: 1, [`a.${key}`]: 1 }), key).toEqual([`k${at}`]);
    for (const v of [2, 1, 2]) {
      await peer.writeRecords(recordsOf({ v0: { v } }));
      expect(await find({ v: 2 })).toEqual(v === 2 ? ["v0"] : []);
    }
  },
);

it("[BLK4] refuses an invalid `where` or index, and lists without queries", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data, query: false });
  const invalid = { code: "YARROW_CONFIG_INVALID" };
  for (const where of ["a=1", "", "null", "[]", '{"a":{"$gt":null}}', '{"a..b":1}', '{"a":1e999}'])
    expect(await get(data, { where }), where).toMatchObject({ status: 400, json: invalid });
  for (const where of [{ a: undefined }, new Map([["a", 1]])])
    await expect(list(peer, { where })).rejects.toMatchObject(invalid);
  for (const indexes of ["a", [""], ["it's"], ["$.data.a"], ["a[0]"]])
    await expect(startPeer({ indexes })).rejects.toMatchObject(invalid);
  await expect(list(peer, { where: { a: 1 } })).rejects.toMatchObject({ code: "YARROW_QUERY_OFF" });
  expect(await list(peer)).toEqual([]);
});

it("[BLK5] indexes follow the setting, serve `where` and SQL, and keep nothing erased", LONG, async () => {
  const data = temporaryFolder();
  for (const indexes of [[], ["a.b"], []]) {
    const peer = await startPeer({ data, indexes });
    const planOf = async (sql, params = []) =>
      (await peer.query(`EXPLAIN QUERY PLAN ${sql}`, params, { timeoutMs: 60_000 })).rows.map((row) => row[3]).join();
    const where = { "a.b": "confidential" };
    const { sql, params } = statementOf({ conditions: checkWhere(where), indexes, prefix: "a", end: "b", after: "" });
    const lookup = indexes.length > 0 ? "<expr>=? AND " : "";
    expect((await planOf(sql, params)).replace(/^SEARCH documents USING INDEX \w+ /, "")).toBe(
      `(${lookup}name>? AND name<?)`,
    );
    const plan = await planOf("SELECT name FROM documents WHERE json_extract(body, '$.data.a.b') = 'x'");
    expect(plan).toContain(indexes.length > 0 ? "SEARCH" : "SCAN");
    await peer.writeRecords(recordsOf({ a: { a: { b: "confidential" } } }));
    expect(await list(peer, { where })).toHaveLength(1);
    await peer.erase("a");
    expect(await list(peer, { where })).toEqual([]);
    await peer.close();
    expect(readFileSync(join(data, "query.db")).includes("confidential")).toBe(false);
  }
});

it("[BLK4] consecutive finds notice that the projection's file has been replaced", () => {
  const folder = temporaryFolder();
  const find = { conditions: checkWhere({ n: 1 }), prefix: "", after: "", limit: 9, bytesMax: 99 };
  for (const name of ["old", "new"]) {
    removeProjection(folder);
    const table = new ProjectionTable(folder);
    const document = {
      id: 1,
      name,
      incarnation: 1,
      fingerprint: new Uint8Array(),
      headBytes: 0,
      tailBytes: 0,
      lastArrivalMs: 0,
      lastSequence: 1,
    };
    table.transaction(() => table.write(document, { kinds: "{}", body: '{"data":{"n":1}}', text: "" }));
    const { rows } = runQuery({ file: join(folder, "query.db"), find });
    table.close();
    expect(namesOf(JSON.parse(rows).records)).toEqual([name]);
  }
});

it("the SQL guide's examples find records", LONG, async () => {
  const peer = await startPeer();
  const lamp = { title: "Lamp", price: 9, stock: 2, tags: ["sale"], supplier: { country: "DE" } };
  await peer.writeRecords(recordsOf({ "items/1": lamp, "orders/1": { item: 1 } }));
  const guide = readFileSync(new URL("../../../../../docs/guides/sql.md", import.meta.url), "utf8");
  const rows = [];
  for (const sql of /## Query records.*?```sql\n(.*?)```/s.exec(guide)[1].split("\n\n"))
    rows.push(...(await peer.query(sql, [], { timeoutMs: 60_000 })).rows);
  expect(rows).toEqual([["items/1", 9], ["DE", 2], ["items/1"], ["orders/1", "Lamp"]]);
});

it("[BLK4] `where` also finds a record that is too large for the projection", LONG, async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data, indexes: ["even"] });
  const records = numbered("", 5);
  await peer.writeRecords(records);
  const doc = new Y.Doc();
  doc.getText("manual").insert(0, " ".repeat(PROJECTED_DOCUMENT_BYTES_MAX));
  await peer.importUpdate("0002", Y.encodeStateAsUpdate(doc));
  const even = records.filter(({ value }) => value.even);
  expect(await pagesOf(data, { where: '{"even":true}' })).toEqual([even]);
  expect(await pagesOf(data, { where: '{"even":true}', limit: 2 })).toEqual([even.slice(0, 2), even.slice(2)]);
  expect(namesOf(await list(peer, { where: { even: false } }))).toEqual(["0001", "0003"]);
  const sql = "SELECT name FROM documents WHERE error IS NOT NULL AND name > '' AND name < 'a' ORDER BY name";
  const rowsOf = async (text) => (await peer.query(text, [], { timeoutMs: 60_000 })).rows;
  expect(await rowsOf(sql)).toEqual([["0002"]]);
  expect(String(await rowsOf(`EXPLAIN QUERY PLAN ${sql}`))).toContain("without_body");
});

/** Sets or removes a random field or element, at a random depth. */
function editAtRandom(type, random) {
  const key = type instanceof Y.Map ? random.pick(["a", "b"]) : Math.floor(random.next() * type.length);
  const old = type.get(key);
  const value = random.pick([random.next(), { plain: [1] }, new Y.Map([["a", 0]]), Y.Array.from([1, 2])]);
  if (old instanceof Y.AbstractType && random.chance(0.6)) editAtRandom(old, random);
  else if (old !== undefined && random.chance(0.4)) type.delete(key);
  else if (type instanceof Y.Map) type.set(key, value);
  else type.insert(random.pick([key, type.length]), [value]);
}

it.each(seedsOr([1, 2]))(
  "[BLK3] lists, `where` and `show` agree after concurrent, late and compacted edits (seed %i)",
  LONG,
  async (seed) => {
    const [peer, random] = [await startPeer(), new Random(seed)];
    const records = namesOf(numbered("", 40)).map((name) => {
      const unsent = [];
      const docs = [1, 2].map((clientID) => Object.assign(new Y.Doc(), { clientID }));
      for (const doc of docs) doc.on("update", (update, origin) => origin || unsent.push(update));
      return { name, docs, unsent };
    });
    await peer.writeRecords(records.map(({ name }) => ({ name, value: { all: true } })));
    const step = async ({ name, docs, unsent }) => {
      const [doc, other] = random.shuffled(docs);
      if (random.chance(0.7)) Y.applyUpdate(doc, Y.encodeStateAsUpdate(other), other);
      editAtRandom(doc.getMap("data"), random);
      // An update that stays behind makes later ones pending.
      for (const update of unsent.splice(random.chance(0.3) ? 1 : 0)) await peer.importUpdate(name, update);
      return { name, value: (await peer.show(name)).roots.data.value };
    };
    for (let round = 1; round <= 10; round++) {
      const shown = await Promise.all(records.map(step));
      if (round % 4 === 0) await peer.compact();
      expect(await list(peer)).toEqual(shown);
      expect(await list(peer, { where: { all: true } })).toEqual(shown);
    }
  },
);
