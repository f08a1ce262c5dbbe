/**
 * The stored data of release 0.5.0 (9dfa4b6f), which produced the files in `0.5.0/`. The office has three
 * indexed items, and the record `pumps/7`, whose position two sites have both replaced. Ann has sent a third of a photo
 * for it.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { createPeer, restoreBackup } from "@yarrow/core";
import { afterAll, expect, test } from "vitest";
import { Workbench, run } from "@yarrow/peer/test/helpers/command.ts";
import { fixturesOf } from "./fixtures.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

const { held, unpack, folderOf } = fixturesOf("0.5.0", bench.folder);
const OPTIONS = {
  cluster: "acme",
  authors: true,
  historyMs: 1e13,
  indexes: ["price"],
  listen: "127.0.0.1:0",
  authorize: () => ({ user: "ann", access: "write" }),
};
const pumpOf = async (peer) => (await peer.show("pumps/7")).roots.data.value;

async function expectHeld(peer) {
  expect(peer.documents().map(({ name }) => name)).toEqual(held.documents.map(({ name }) => name));
  expect(await pumpOf(peer)).toEqual(held.pump);
  expect(await peer.conflicts()).toMatchObject(held.conflicts);
  const found = await Array.fromAsync(peer.records({ prefix: "items/", where: { price: 20 } }));
  expect(found).toMatchObject([{ name: "items/2", value: { barcodes: ["4002"] } }]);
}

test.each(["data folder", "backup"])("[STO38] a %s of 0.5.0 keeps its records and joined values", async (source) => {
  const data = source === "backup" ? join(bench.folder, "restored") : folderOf("office", "opened");
  if (source === "backup") await restoreBackup(unpack("office.backup", "office.backup"), data);
  else unpack("query.db", "opened/query.db");
  await using peer = await createPeer({ ...OPTIONS, data });
  expect(peer.documents()).toMatchObject(held.documents);
  await expectHeld(peer);
});

test("[STO38] a full export of 0.5.0 imports with its joined values", async () => {
  const data = join(bench.folder, "imported");
  await using peer = await createPeer({ ...OPTIONS, data });
  expect(await run(["import", unpack("office.jsonl", "office.jsonl"), "--data", data])).toMatchObject({ code: 0 });
  await expectHeld(peer);
});

test.each([0, 1])("[STO38] side %i of a joined value that 0.5.0 has recorded can be restored", async (side) => {
  await using peer = await createPeer({ ...OPTIONS, data: folderOf("office", `side-${side}`) });
  const { name, id, value } = held.conflicts[side];
  await peer.restoreConflict(name, id);
  expect(await pumpOf(peer)).toEqual({ position: value });
});

test("[STO38] an upload that began with 0.5.0 continues where it stopped", async () => {
  const data = folderOf("office", "uploading");
  mkdirSync(join(data, "resumable-uploads"));
  for (const [file, text] of Object.entries(held.uploadFiles)) {
    const unexpired = text.replace(/(?<="expiresAtMs":)\d+/, String(Date.now() + 3_600_000));
    writeFileSync(join(data, "resumable-uploads", file), unexpired);
  }
  await using peer = await createPeer({ ...OPTIONS, data });
  const photo = Buffer.alloc(3_000, "photo");
  const headers = {
    authorization: "Bearer ann",
    "tus-resumable": "1.0.0",
    "content-type": "application/offset+octet-stream",
    "upload-offset": "1000",
  };
  const url = peer.url.replace("ws:", "http:") + held.upload;
  const response = await fetch(url, { method: "PATCH", headers, body: photo.subarray(1_000) });
  expect(response.status, await response.text()).toBe(204);
  expect(await buffer(await peer.readFile("pumps/7", "photo"))).toEqual(photo);
});
