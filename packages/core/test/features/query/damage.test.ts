import fs from "node:fs";
import { join } from "node:path";
import Database from "better-sqlite3";
import { expect, test } from "vitest";
import { startPeer, temporaryFolder } from "../../peers.ts";

const PATIENT = { timeoutMs: 60_000 };
const TOTAL = "SELECT sum(body ->> '$.data.price') FROM documents";

test("[QRY6] queries that meet a damaged page rebuild the projection once, and are answered", async () => {
  const data = temporaryFolder();
  const first = await startPeer({ data });
  await first.writeRecords(Array.from({ length: 200 }, (_, n) => ({ name: `sales/${n}`, value: { price: 2 } })));
  await first.query(TOTAL, [], PATIENT);
  await first.close();

  const file = join(data, "query.db");
  const database = new Database(file);
  const leaves = "SELECT pageno, pgsize FROM dbstat WHERE name = 'documents' AND pagetype = 'leaf'";
  const { pageno, pgsize } = database.prepare(leaves).all()[1];
  database.pragma("wal_checkpoint(TRUNCATE)");
  database.close();
  fs.writeFileSync(file, fs.readFileSync(file).fill(0, (pageno - 1) * pgsize, pageno * pgsize));

  const lines = [];
  const peer = await startPeer({ data, log: ({ message }) => lines.push(message) });
  const [total, records] = await Promise.all([
    peer.query(TOTAL, [], PATIENT),
    Array.fromAsync(peer.records({ prefix: "sales/", where: { price: 2 }, ...PATIENT })),
  ]);
  expect(total.rows).toEqual([[400]]);
  expect(records).toHaveLength(200);
  expect(lines.filter((line) => line.includes("projection is damaged"))).toHaveLength(1);
});
