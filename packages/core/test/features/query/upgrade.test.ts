/** The first start with a `query.db` of release 0.12.0. */
import { expect, it, onTestFinished } from "vitest";
import { Scheduler } from "../../../src/base/time/scheduler.ts";
import { checkWhere } from "../../../src/features/query/check-where.ts";
import { Projection } from "../../../src/features/query/projection.ts";
import { ProjectionTable, storedVersion } from "../../../src/features/query/projection-table.ts";
import { FILL_DOCUMENTS_MAX } from "../../../src/features/query/query-limits.ts";
import { runQuery } from "../../../src/features/query/run-query.ts";
import { TEXT_INDEXES, readUnfilled, readVersion } from "../../../src/features/query/text-indexes.ts";
import { settle, startPeer, temporaryFolder, until } from "../../peers.ts";
import { secretOf, secretsIn } from "./secrets.ts";
import { inFile } from "./tables.ts";

const PATIENT = { timeoutMs: 60_000 };
const MATCH = "SELECT name FROM documents_fts('ticket')";

/** The tables of 0.12.0, with an erased word in a full-text index and another in free space. */
async function earlierFolder({ hasSearched, records = 1 }) {
  const data = temporaryFolder();
  const peer = await startPeer({ data, query: hasSearched || undefined, durability: "normal" });
  await peer.writeRecords(Array.from({ length: records }, (_, n) => ({ name: `items/${n}`, value: { n } })));
  await peer.write("page", "The [ticket](https://tracker.example/OPS-142)", { format: "markdown" });
  await peer.query("SELECT 1", [], PATIENT);
  await peer.close();
  inFile(data, (database) =>
    database.exec(`
      DROP TABLE shown_attributes; DROP TABLE search_fields; DROP TABLE search_keys; DROP TABLE upgrade_tasks;
      INSERT INTO search_index (rowid, terms) VALUES (1000000, '${secretOf("indexed")}');
      CREATE TABLE freed AS SELECT replace(hex(zeroblob(20000)), '00', '${secretOf("freed")}'); DROP TABLE freed;
      PRAGMA user_version = ${hasSearched ? 4 : 1_004}`),
  );
  expect(secretsIn(data, ["indexed", "freed"])).toEqual(["indexed", "freed"]);
  return data;
}

it("[QRY38] the first change raises the version, and leaves `where` and SQL their rows", async () => {
  const data = await earlierFolder({ hasSearched: true });
  new ProjectionTable(data).close();
  expect(inFile(data, readVersion).version).toBe(storedVersion());
  const run = (work) => runQuery({ file: `${data}/query.db`, ...work });
  const sql = (text) => run({ sql: text, params: [], history: true, rowsMax: 9, bytesMax: 999 });
  expect(sql("SELECT count(*) FROM documents")).toMatchObject({ rows: "[[2]]", outcome: { building: false } });
  const find = { conditions: checkWhere({ n: 0 }), prefix: "", after: "", limit: 9, bytesMax: 999 };
  expect(run({ find })).toMatchObject({ rows: expect.stringContaining("items/0"), outcome: { building: false } });
  expect(sql(MATCH).outcome.building).toBe(true);

  // The rest survives the restart, and needs no query.
  await settle(await startPeer({ data }));
  expect(secretsIn(data, ["indexed", "freed"])).toEqual([]);
  expect(inFile(data, readVersion).hasUnfilled).toBe(false);
  expect(sql("SELECT * FROM upgrade_tasks").rows).toBe("[]");
});

it("[QRY38] the indexes are filled again with progress in the status, and then have the attributes", async () => {
  const records = 2 * FILL_DOCUMENTS_MAX;
  const folder = await earlierFolder({ hasSearched: true, records });
  const reports = [];
  const onProgress = () => reports.push({ status: projection.state, forWhere: projection.stateFor([]).state });
  const projection = new Projection({ folder, scheduler: new Scheduler(), lastSequence: 0, log: () => {}, onProgress });
  onTestFinished(() => projection.close());
  await until(() => projection.state.state === "ready");
  await projection.close();
  expect(reports.filter(({ forWhere }) => forWhere !== "ready")).toEqual([]);
  const reached = reports.map(({ status }) => status.through ?? status.state);
  expect([...new Set(reached)]).toEqual([0, FILL_DOCUMENTS_MAX, records, "ready"]);

  const peer = await startPeer({ data: folder });
  expect((await peer.search("ops-142", PATIENT)).results).toMatchObject([{ name: "page" }]);
  expect((await peer.search(`${records - 1}`, { loose: true, ...PATIENT })).total).toBe(1);
  expect((await peer.query(MATCH, [], PATIENT)).rows).toEqual([["page"]]);
});

it("[QRY38, QRY31] a peer that has never searched is scrubbed, and reads the attributes at its first search", async () => {
  const data = await earlierFolder({ hasSearched: false });
  const peer = await startPeer({ data });
  await settle(peer);
  expect(secretsIn(data, ["indexed", "freed"])).toEqual([]);
  expect(inFile(data, readUnfilled)).toEqual(new Map(TEXT_INDEXES.map((index) => [index, 0])));
  expect((await peer.search("ops-142", PATIENT)).results).toMatchObject([{ name: "page" }]);
});
