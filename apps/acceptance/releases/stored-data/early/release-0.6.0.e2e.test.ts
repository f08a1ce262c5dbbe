/**
 * The stored data of release 0.6.0 (f53f8396), which produced the files in `0.6.0/`. The office gave `orders/1`
 * a table and deleted it, while a shop marked it as paid. The shop is away.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createPeer, restoreBackup } from "@yarrow/core";
import { afterAll, expect, test } from "vitest";
import { Workbench } from "@yarrow/peer/test/helpers/command.ts";
import { fixturesOf } from "./fixtures.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

const { held, unpack, folderOf } = fixturesOf("0.6.0", bench.folder);
const OPTIONS = { cluster: "acme", historyMs: 1e13, discovery: false };

const SOURCES = {
  "data folder": () => folderOf("office", "opened"),
  async backup() {
    const data = join(bench.folder, "restored");
    await restoreBackup(unpack("office.backup", "office.backup"), data);
    return data;
  },
  "folder with an interrupted repair"() {
    const data = folderOf("office", "repairing");
    const files = { "meta-copy": held.metaCopy, "has-neighbour": "", "repair-needed": "", "yarrow.db.repairing": "" };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(data, name), text);
    return data;
  },
};

test.each(Object.keys(SOURCES))("[STO38] a %s of 0.6.0 keeps its records and deleted states", async (source) => {
  await using peer = await createPeer({ ...OPTIONS, data: await SOURCES[source]() });
  expect(peer.documents().map(({ name }) => name)).toEqual(held.documents.map(({ name }) => name));
  expect(await peer.conflicts()).toMatchObject(held.conflicts);
  await peer.restoreConflict("orders/1", held.conflicts[0].id);
  expect(await Array.fromAsync(peer.records())).toEqual([
    { name: "orders/1", value: { item: "tea", status: "paid", table: 4 } },
    { name: "orders/2", value: { item: "coffee", status: "open" } },
  ]);
});

test("[STO38] a site that 0.6.0 remembers is still listed", async () => {
  await using peer = await createPeer({ ...OPTIONS, data: folderOf("office", "sites") });
  expect(peer.status().links).toMatchObject([{ name: "shop" }]);
});
