/** The full-text indexes are filled when a query first needs them. */
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { ProjectionTable, storedVersion } from "../../../src/features/query/projection-table.ts";
import { FILL_DOCUMENTS_MAX } from "../../../src/features/query/query-limits.ts";
import { runQuery } from "../../../src/features/query/run-query.ts";
import { TEXT_INDEXES } from "../../../src/features/query/text-indexes.ts";
import { settle, startPeer, temporaryFolder } from "../../peers.ts";
import { inFile, put } from "./tables.ts";

const PATIENT = { timeoutMs: 60_000 };

/** How often each index has a word, and whether the file lacks the mark of an unfilled index. */
function inspect(folder, word = "pear") {
  return inFile(folder, (database) => {
    const count = (index) => database.prepare(`SELECT count(*) FROM ${index}(?)`).pluck().get(word);
    const isTrusted = database.pragma("user_version", { simple: true }) === storedVersion();
    return { sql: count("documents_fts"), search: count("search_index"), isTrusted };
  });
}

it("[QRY31] each index is filled by the first query that reads it, and stays filled", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  await peer.writeRecords(["a/1", "a/2"].map((name) => ({ name, value: { fruit: "pear" } })));
  expect(await Array.fromAsync(peer.records({ prefix: "a/", where: { fruit: "pear" }, ...PATIENT }))).toHaveLength(2);
  await peer.query("SELECT text FROM documents", [], PATIENT);
  expect(inspect(data)).toEqual({ sql: 0, search: 0, isTrusted: false });
  expect(await peer.search("pear", PATIENT)).toMatchObject({ total: 2 });
  await peer.writeRecords([{ name: "a/3", value: { fruit: "pear" } }]);
  peer.rebuildProjection();
  await settle(peer);
  expect(inspect(data)).toEqual({ sql: 0, search: 3, isTrusted: false });
  expect(await peer.query(`SELECT count(*) FROM [Documents_FTS]('pear')`, [], PATIENT)).toMatchObject({ rows: [[3]] });
  expect(inspect(data)).toEqual({ sql: 3, search: 3, isTrusted: true });
});

it("[QRY31] the option query fills both indexes without a query", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data, query: true });
  await peer.writeRecords([{ name: "a/1", value: { fruit: "pear" } }]);
  await settle(peer);
  expect(inspect(data)).toEqual({ sql: 1, search: 1, isTrusted: true });
});

it("[QRY31] a file of an older version is rebuilt with both indexes", () => {
  const folder = temporaryFolder();
  inFile(folder, (database) => database.pragma("user_version = 3"));
  const table = new ProjectionTable(folder);
  put(table, 1, "pear");
  table.close();
  expect(inspect(folder)).toEqual({ sql: 1, search: 1, isTrusted: true });
});

it("[QRY32] a partly filled index does not answer, and is completed after changes, a restart and a failure", () => {
  const folder = temporaryFolder();
  let table = new ProjectionTable(folder);
  onTestFinished(() => table.close());
  const last = FILL_DOCUMENTS_MAX + 10;
  table.transaction(() => {
    for (let id = 2; id <= last; id++) put(table, id, "pear");
    table.moveTo({ cursor: "", sequence: last, sweptThrough: undefined });
  });
  const works = [
    { search: { text: "pear", prefix: "", limit: 1, offset: 0 } },
    ...["documents_fts", "documents"].map((name) => ({ sql: `SELECT 1 FROM ${name}`, params: [], history: true })),
  ];
  const building = () => works.map((work) => runQuery({ file: join(folder, "query.db"), ...work }).outcome.building);
  for (const index of TEXT_INDEXES) table.textIndexes.fill(index);
  expect(inspect(folder)).toEqual({ sql: FILL_DOCUMENTS_MAX, search: FILL_DOCUMENTS_MAX, isTrusted: false });
  expect(building()).toEqual([true, true, false]);

  table.close();
  table = new ProjectionTable(folder);
  const failAtLast = (id) => {
    if (id === last) throw new Error("interrupted");
  };
  expect(() => table.textIndexes.fill("search_index", failAtLast)).toThrow("interrupted");
  for (const id of [1, FILL_DOCUMENTS_MAX + 1, FILL_DOCUMENTS_MAX + 2, last + 1]) put(table, id, "plum");
  for (const id of [2, last]) table.remove(id);
  for (const index of TEXT_INDEXES) table.textIndexes.fill(index);
  expect(building()).toEqual([false, false, false]);
  expect(inspect(folder)).toEqual({ sql: last - 5, search: last - 5, isTrusted: true });
  expect(inspect(folder, "plum")).toMatchObject({ sql: 4, search: 4 });
  inFile(folder, (database) =>
    database.exec("INSERT INTO documents_fts (documents_fts, rank) VALUES ('integrity-check', 1)"),
  );
});
