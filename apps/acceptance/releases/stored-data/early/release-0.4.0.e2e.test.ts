/**
 * The stored data of release 0.4.0 (11bd1268), which produced the files in `0.4.0/`. The shared record `pumps/7`
 * got its files under an earlier name, and an outage has left one conflict of each kind. In a second outage, the ship has
 * added readings and a file. Both sites have also created `untitled`, and the office has renamed its own to `budget`.
 * A file's content is its id, repeated.
 */
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { createPeer, restoreBackup } from "@yarrow/core";
import { afterAll, expect, test } from "vitest";
import { Workbench, run } from "@yarrow/peer/test/helpers/command.ts";
import { fixturesOf } from "./fixtures.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

const { held, unpack, folderOf } = fixturesOf("0.4.0", bench.folder);
const OPTIONS = { cluster: "acme", authors: true, historyMs: 1e13, listen: "127.0.0.1:0", discovery: false };
const asJson = (value) => JSON.parse(JSON.stringify(value));
const valueOf = async (peer, name) => (await peer.show(name))?.roots.data?.value;
const fileIdsOf = async (peer, name) => (await peer.files(name)).flatMap(({ id, complete }) => (complete ? id : []));

async function expectHeld(peer) {
  expect(peer.documents({ deleted: true })).toMatchObject(held.documents.map(({ name, state }) => ({ name, state })));
  expect(await valueOf(peer, "pumps/7")).toEqual(held.pump);
  expect(asJson(await peer.conflicts())).toMatchObject(held.conflicts);
  for (const [name, files] of Object.entries(held.files)) {
    expect(asJson(await peer.files(name))).toMatchObject(files);
    for (const { id, bytes } of files)
      expect(Buffer.alloc(bytes, id).equals(await buffer(await peer.readFile(name, id))), id).toBe(true);
  }
}

test.each(["data folder", "backup"])("[STO38] a %s of 0.4.0 keeps its records, conflicts and files", async (source) => {
  const data = source === "backup" ? join(bench.folder, "restored") : folderOf("office", "opened");
  if (source === "backup") await restoreBackup(unpack("office.backup", "office.backup"), data);
  await using peer = await createPeer({ ...OPTIONS, data });
  expect(peer.documents({ deleted: true })).toMatchObject(held.documents);
  await expectHeld(peer);
});

test("[STO38] a full export of 0.4.0 imports with its conflicts and files", async () => {
  const data = join(bench.folder, "imported");
  await using peer = await createPeer({ ...OPTIONS, data });
  expect(await run(["import", unpack("office.jsonl", "office.jsonl"), "--data", data])).toMatchObject({ code: 0 });
  await expectHeld(peer);
});

test("[STO38] each kind of conflict that 0.4.0 has recorded can be restored", async () => {
  await using peer = await createPeer({ ...OPTIONS, data: folderOf("office", "conflicts") });
  for (const { name, id } of held.conflicts) await peer.restoreConflict(name, id);
  const { value: status } = held.conflicts.find(({ kind }) => kind === "overwritten");
  expect(await valueOf(peer, "pumps/7")).toMatchObject({ status, motor: { note: "runs hot" } });
  expect(await valueOf(peer, "pumps/gone")).toEqual({ status: "old", note: "still in use" });
  expect(await fileIdsOf(peer, "pumps/gone")).toEqual(["plate"]);
  expect(await peer.conflicts()).toEqual([]);
});

test("[STO38] an outage that began with 0.4.0 heals: objects merge, and documents of one name stay apart", async () => {
  await using office = await createPeer({ ...OPTIONS, data: folderOf("office", "office") });
  await office.write("pumps/7", { readings: { office: 1 } }, { format: "merge-patch", shared: true });
  await using ship = await createPeer({ ...OPTIONS, data: folderOf("ship", "ship"), peers: [office.url] });
  for (const peer of [office, ship]) {
    await expect.poll(() => valueOf(peer, "pumps/7")).toEqual({ ...held.pump, readings: { office: 1, ship: 2 } });
    await expect.poll(() => fileIdsOf(peer, "pumps/7")).toEqual(["photo", "leak"]);
  }
  await expect.poll(() => office.conflicts({ name: "untitled" })).toMatchObject([{ kind: "deleted", by: "bob" }]);
  expect(await valueOf(office, "budget")).toEqual({ office: true });
});
