/** A document is erased with its past, and nothing of it is left in the files of any peer. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import Database from "better-sqlite3";
import { expect, it, vi } from "vitest";
import { ERASURE_STEP } from "@yarrow/protocol";
import { IS_FULL_RUN } from "@yarrow/testing/rounds";
import { mayHold } from "../../src/backup/may-hold.ts";
import type { Peer } from "../../src/api/peer.ts";
import { FreeSpaceScrubber } from "../../src/store/scrubbing/free-space-scrub.ts";
import { openSqliteStore } from "../../src/store/open-store.ts";
import { rootsEqual, settle, startPeer, temporaryFolder, until } from "../peers.ts";

const SECRET = "Xylophonquartett";

async function write(peer: Peer, name: string, text: string): Promise<void> {
  await using note = await peer.open(name);
  note.doc.getText("text").insert(0, text);
  await note.saved();
}

/** Files of a folder that hold a text. Read by another process: who closes a file of a live database takes the locks of this one away. */
function filesWith(folder: string, text: string): string[] {
  const { stdout, status } = spawnSync("grep", ["-rila", text, folder], { encoding: "utf8" });
  expect([0, 1]).toContain(status);
  return stdout.split("\n").filter((file) => file !== "");
}

it("[ERA1] nothing of an erased document is left in the files of any linked peer, and all hold the same", async () => {
  const [here, there] = [temporaryFolder(), temporaryFolder()];
  const a = await startPeer({ data: here, cluster: "test", query: true });
  const b = await startPeer({ data: there, cluster: "test", peers: [a.url ?? ""] });
  await write(a, "kept", "this stays");
  for (let time = 0; time < 3; time++) await write(a, "private", `${SECRET} `.repeat(500));
  await until(() => rootsEqual([a, b]) && a.status().root !== "0".repeat(32));
  await settle(a);
  expect(filesWith(here, SECRET)).toContainEqual(expect.stringContaining("query.db"));
  expect(filesWith(there, SECRET)).not.toEqual([]);

  expect(await a.erase("private")).toMatchObject({
    was: "alive",
    peers: [{ peerId: b.peerId, state: "told" }],
    backups: [],
  });
  expect(filesWith(here, SECRET)).toEqual([]);
  await until(() => filesWith(there, SECRET).length === 0);
  await until(() => rootsEqual([a, b]));
  expect(b.documents({ deleted: true })).toMatchObject([{ name: "kept" }, { name: "private", state: "deleted" }]);
});

it("[ERA5] the next start goes on with what was interrupted", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  await write(peer, "private", SECRET);
  const reader = new Database(join(data, "yarrow.db"), { readonly: true });
  reader.exec("BEGIN; SELECT * FROM document;");
  await expect(peer.erase("private", { timeoutMs: 10 })).rejects.toMatchObject({ code: "YARROW_TIMEOUT" });
  const again = peer.erase("private").catch((error: unknown) => error);
  await peer.close();
  expect(await again).toMatchObject({ code: "YARROW_PEER_CLOSED" });
  expect(filesWith(data, SECRET)).not.toEqual([]);
  reader.close();
  const next = await startPeer({ data });
  await until(() => filesWith(data, SECRET).length === 0);
  await next.close();
  const store = openSqliteStore({ folder: data, durability: "normal", now: Date.now });
  store.eraseUnerased();
  expect(store.isWipingDue).toBe(false);
  store.close();
});

it("[ERA6] names the backups that may hold the document, and no others", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  await write(peer, "private", SECRET);
  const file = join(data, "with.backup");
  await peer.backup(file);
  expect((await peer.erase("private")).backups).toEqual([file]);
  await peer.close();
  const holds = (name: string): boolean => mayHold(file, name, ERASURE_STEP);
  expect(["private", "never"].map(holds)).toEqual([true, false]);
  expect(mayHold(join(data, "yarrow.db"), "private", ERASURE_STEP)).toBe(false);
  expect(mayHold(join(data, "missing"), "private", ERASURE_STEP)).toBe(true);
});

it("[ERA4] a follower is refused, unless there is nothing left to erase", async () => {
  const a = await startPeer({ cluster: "test" });
  const b = await startPeer({ cluster: "test", peers: [a.url ?? ""], role: "follower" });
  await write(a, "private", "x");
  await until(() => b.documents().length === 1);
  await expect(b.erase("private")).rejects.toMatchObject({ code: "YARROW_FOLLOWER" });
  await a.erase("private");
  await until(() => rootsEqual([a, b]));
  expect((await b.erase("private")).was).toBe("erased");
});

it.each([
  ["what its release before only deleted", false],
  ["also what had left the history before", true],
])("[ERA5] a peer that was upgraded erases %s", async (_, isSwept) => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  await write(peer, "private", SECRET);
  await peer.close();
  const store = openSqliteStore({ folder: data, durability: "normal", now: Date.now });
  const row = store.readDocument("private")!;
  store.transaction(() => {
    const incarnation = ERASURE_STEP;
    const lastSequence = store.appendLog({ document: row.id, incarnation, arrivedMs: Date.now(), segments: [] });
    store.writeDocument({ ...row, incarnation, lastSequence, fence: Uint8Array.of() });
    if (isSwept) expect(store.sweepDead(Infinity, 1)).toBe(1);
  });
  store.close();
  const database = new Database(join(data, "yarrow.db"));
  database.exec("DELETE FROM meta WHERE key = 'wiping'");
  database.close();
  expect(filesWith(data, SECRET)).not.toEqual([]);
  await startPeer({ data });
  await until(() => filesWith(data, SECRET).length === 0);
});

it("[ERA1] erasures that run at the same time share their passes over the file", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  const names = Array.from({ length: IS_FULL_RUN ? 1_000 : 100 }, (_, index) => `private/${index}`);
  await peer.writeRecords(names.map((name) => ({ name, value: { text: SECRET } })));
  using scrub = vi.spyOn(FreeSpaceScrubber.prototype, "wipe");
  await Promise.all(names.map((name) => peer.erase(name)));
  const passes = scrub.mock.calls.filter(([, firstPage]) => firstPage === 1).length;
  expect(passes).toBeGreaterThan(0);
  expect(passes).toBeLessThan(names.length / 10);
  expect(filesWith(data, SECRET)).toEqual([]);
});
