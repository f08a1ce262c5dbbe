/** What a restart asks a peer about many stored rows. A new client is a new page. */
import { expect, it, onTestFinished, vi } from "vitest";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer } from "@yarrow/core/test/peers.ts";
import { EndCheckpoints } from "../../src/collection/store/end-checkpoints.ts";
import { browserStorage } from "../../src/storage/indexed-db.ts";
import { UserStorage } from "../../src/storage/user-storage.ts";
import { END_CHECKPOINTS_MAX, END_CHECKPOINT_MS, END_CHECKPOINT_NAMES_MIN } from "../../src/wire/limits.ts";
import { authorize, fill, inStore, intercept, loadPumps, put, storedNames } from "./collections.ts";

useIndexedDb();

const COUNT = END_CHECKPOINT_NAMES_MIN + 5;
const OPEN = { status: "open" };

/** A device that has stored all records. `visit` resolves to the names that it has listed. */
async function startDevice() {
  const peer = await startPeer({ authorize, query: false });
  await fill(peer, COUNT, { status: "paid" });
  const offline = crypto.randomUUID();
  const listed = [];
  intercept((_url, body, send) => (listed.push(...(JSON.parse(body).remembered ?? [])), send()));
  const visit = async (where?) => {
    (await loadPumps([peer], { offline, where })).client.close();
    return listed.splice(0);
  };
  await visit();
  return { peer, offline, visit, checkpoints: new EndCheckpoints(new UserStorage(browserStorage, offline)) };
}

it("[COL75] a restart hears of ends without listing the stored names", async () => {
  const { peer, offline, visit } = await startDevice();
  for (const [index, end] of ["delete", "erase"].entries()) {
    await peer[end](`pumps/${index}`);
    expect(await visit(OPEN)).toEqual([]);
    expect(await storedNames(offline)).toHaveLength(COUNT - index - 1);
  }
});

it("[COL75] a row that another tab stores behind the cursor is listed, also under a reused name", async () => {
  const { peer, offline, visit } = await startDevice();
  const names = ["pumps/1", "pumps/2"];
  const stale = await inStore(offline, ({ rows }) => Promise.all(names.map((name) => rows.get(name))));
  for (const name of names) await peer.delete(name);
  await put(peer, "pumps/2", { status: "reserved" });
  await visit();
  await inStore(offline, ({ rows }) => stale.forEach((row) => rows.put(row, row.name)));
  expect(await visit(OPEN)).toEqual(names);
  const left = await inStore(offline, ({ rows }) => Promise.all(names.map((name) => rows.get(name))));
  expect(left.map(({ value }) => value)).toEqual([undefined, { status: "reserved" }]);
});

it("[COL75] the names are listed once if the peer does not take the cursor", async () => {
  const { visit, checkpoints } = await startDevice();
  const [{ incarnations }] = await checkpoints.read("pumps/");
  checkpoints.write(["pumps/", "whole"], { cursor: "damaged", incarnations }, 0);
  expect(await visit(OPEN)).toHaveLength(COUNT);
  expect(await visit(OPEN)).toEqual([]);
});

it.for([undefined, OPEN])("[COL75] a list that stays open with %j renews its checkpoint", async (where) => {
  const { peer, offline, checkpoints } = await startDevice();
  await loadPumps([peer], { offline, where });
  const cursors = async () => (await checkpoints.read("pumps/")).map(({ cursor }) => cursor);
  const before = await cursors();
  const now = Date.now.bind(Date);
  const clock = vi.spyOn(Date, "now").mockImplementation(() => now() + END_CHECKPOINT_MS + 1);
  onTestFinished(() => clock.mockRestore());
  await put(peer, "pumps/new", OPEN);
  await expect.poll(cursors).not.toEqual(before);
});

it("[COL75] the oldest checkpoint makes way", async () => {
  const checkpoints = new EndCheckpoints(new UserStorage(browserStorage, crypto.randomUUID()));
  for (let time = 0; time <= END_CHECKPOINTS_MAX; time++)
    checkpoints.write(["pumps/", `list ${100 - time}`], { cursor: String(time), incarnations: new Map() }, time);
  const cursors = (await checkpoints.read("pumps/")).map(({ cursor }) => cursor);
  expect(cursors).toHaveLength(END_CHECKPOINTS_MAX);
  expect(cursors).not.toContain("0");
});
