/** Orders without case and accents. `random-finds.test.ts` combines them with conditions and indexes. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { INDEXES_MAX, PROJECTED_DOCUMENT_BYTES_MAX } from "../../../src/features/query/query-limits.ts";
import { startPeer, temporaryFolder } from "../../peers.ts";
import { ask } from "../../spaces/hosts.ts";
import { get, list, recordsOf } from "./requests.ts";

const NAMES = ["Abel", "Álvarez", "de Vries", "eBikes", "Émile", "Özdemir", "Zimmer"];
const customers = NAMES.map((name, at) => ({ name: `a/${(at * 3) % NAMES.length}`, value: { name } }));
const shown = (records) => records.map(({ value }) => value.name);

it("[BLK21] the method, both routes and SQL sort names alike", LONG, async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  await peer.writeRecords(customers);
  expect(shown(await list(peer, { sort: "name", fold: true }))).toEqual(NAMES);
  expect(shown(await list(peer, { sort: "name", fold: false }))).toEqual(NAMES.toSorted());
  const { records, next: after } = (await get(data, { sort: "-name", fold: true, limit: 3 })).json;
  const rest = await ask(data, "POST", "/records/find", { body: { sort: "-name", fold: true, after } });
  expect(shown([...records, ...rest.json.records])).toEqual(NAMES.toReversed());
  const rowsOf = async (sql) => (await peer.query(sql, [], { timeoutMs: 60_000 })).rows.flat();
  expect(await rowsOf("SELECT body ->> '$.data.name' AS field FROM documents ORDER BY fold(field)")).toEqual(NAMES);
  expect(await rowsOf("SELECT fold(NULL), fold(1.5), fold(9007199254740993)")).toEqual([null, 1.5, "9007199254740993"]);
});

it("[BLK21] a cursor belongs to one order, and that of the plain order is as in earlier releases", LONG, async () => {
  const data = temporaryFolder();
  await (await startPeer({ data })).writeRecords(customers);
  const page = (more) => get(data, { prefix: "a/", sort: "name", limit: 1, ...more });
  const plain = (await page({ fold: false })).json.next;
  const folded = (await page({ fold: true })).json.next;
  expect(plain).toBe("sorted.WyJ2YnNOd25HVE5QSGhhUU9QIiwiYS8wIiwiQlVGaVpXdz0iXQ");
  for (const mixed of [{ after: plain, fold: true }, { after: folded }])
    expect(await page(mixed)).toMatchObject({ status: 400, json: { error: "after is not a cursor of this query" } });
});

it("[BLK21] a record that is too large for the projection takes its place", LONG, async () => {
  const peer = await startPeer({ foldedIndexes: ["name"] });
  await peer.writeRecords(customers);
  const doc = new Y.Doc();
  doc.getText("manual").insert(0, " ".repeat(PROJECTED_DOCUMENT_BYTES_MAX));
  await peer.importUpdate(customers[4].name, Y.encodeStateAsUpdate(doc));
  expect(shown(await list(peer, { prefix: "a/", sort: "name", fold: true }))).toEqual(NAMES);
});

it("[BLK21] [BLK22] invalid options are refused with the reason", async () => {
  const peer = await startPeer();
  await expect(list(peer, { fold: true })).rejects.toThrow("fold needs sort");
  await expect(list(peer, { sort: "name", fold: "yes" })).rejects.toThrow("true or false");
  await expect(startPeer({ foldedIndexes: "name" })).rejects.toThrow("foldedIndexes");
  await expect(startPeer({ foldedIndexes: ["it's"] })).rejects.toThrow("quotes");
  const indexes = Array.from({ length: INDEXES_MAX }, (_, at) => `field${at}`);
  await expect(startPeer({ indexes, foldedIndexes: ["field0"] })).rejects.toThrow(`at most ${INDEXES_MAX}`);
});

it("[BLK22] a folded index follows the setting, and keeps nothing erased", LONG, async () => {
  const data = temporaryFolder();
  for (const foldedIndexes of [[], ["name"], []]) {
    const peer = await startPeer({ data, foldedIndexes, spaces: { a: {} } });
    await peer.writeRecords([...customers, ...recordsOf({ "a/x": { name: "CONFIDENTIAL" } })]);
    const { rows } = await peer.space("a").query("SELECT count(*) FROM field_values", [], { timeoutMs: 60_000 });
    expect(rows).toEqual([[foldedIndexes.length * (NAMES.length + 1)]]);
    await peer.erase("a/x");
    expect(shown(await list(peer, { prefix: "a/", sort: "name", fold: true }))).toEqual(NAMES);
    await peer.close();
    expect(readFileSync(join(data, "spaces/a/query.db")).includes("confidential")).toBe(false);
  }
});
