/** A backup that may lack something does not replace one that is sound. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { startPeer, temporaryFolder } from "@yarrow/core/test/peers.ts";
import { readSummary } from "@yarrow/core/command";
import { LONG } from "@yarrow/testing/rounds";
import { expect, test } from "vitest";
import { say } from "../helpers/say.ts";

const TEXT = "the text that the disk damages";
const UNSYNCED = { cluster: "notes", peers: ["ws://127.0.0.1:1"] };

async function start(names, options = {}) {
  const data = options.data ?? temporaryFolder();
  const peer = await startPeer({ data, ...options });
  await peer.skipInitialSync();
  for (const name of names) {
    await using handle = await peer.open(name);
    handle.doc.getText("text").insert(0, `${name} has ${TEXT}`);
    await handle.saved();
  }
  return { peer, data, backUp: (place) => say(["backup", place, "--force", "--data", data]) };
}

async function startDamaged() {
  const { peer, data } = await start(["a", "b"]);
  await peer.close();
  const file = join(data, "yarrow.db");
  writeFileSync(file, readFileSync(file, "latin1").replaceAll(`a has ${TEXT}`, `A has ${TEXT}`), "latin1");
  return start([], { data });
}

test("[BAK330] an empty, unsynced or damaged peer leaves the earlier file as it is", LONG, async () => {
  const file = join(temporaryFolder(), "nightly.backup");
  const good = await start(["a", "b", "c"]);
  expect((await good.backUp(file)).code).toBe(0);
  const before = readFileSync(file);
  for (const [doubt, alive, source] of [
    [/it is empty/, 0, await start([])],
    [/initial sync/, 1, await start(["a"], UNSYNCED)],
    [/damaged|quarantined/, 2, await startDamaged()],
  ]) {
    const { code, stderr } = await source.backUp(file);
    expect([code, stderr]).toEqual([1, expect.stringMatching(doubt)]);
    expect(stderr).toContain(`saved as ${file}.doubtful`);
    expect(readFileSync(file).equals(before)).toBe(true);
    expect(readSummary(`${file}.doubtful`).documents.alive).toBe(alive);
  }
  for (const name of ["a", "b", "c"]) await good.peer.delete(name);
  expect((await good.backUp(file)).code).toBe(0);
  expect(readSummary(file).documents).toMatchObject({ alive: 0, deleted: 3 });
  expect(existsSync(`${file}.doubtful`)).toBe(true);
});

test("[BAK330] another peer's backup replaces a file only if it has as many documents", LONG, async () => {
  const file = join(temporaryFolder(), "nightly.backup");
  const first = await start(["a", "b", "c"], { cluster: "notes" });
  expect((await first.backUp(file)).code).toBe(0);
  const stranger = await start(["a"], { cluster: "shops" });
  expect(await stranger.backUp(file)).toMatchObject({ code: 1, stderr: expect.stringContaining("another cluster") });
  const second = await start(["a", "b"], { cluster: "notes" });
  const { code, stderr } = await second.backUp(file);
  expect([code, stderr]).toEqual([1, expect.stringMatching(/another peer.*\(2 instead of 3\)/)]);
  expect(readSummary(file).peerId).toBe(first.peer.peerId);

  const third = await start(["a", "b", "c"], { cluster: "notes" });
  await third.peer.delete("c");
  expect((await third.backUp(file)).code).toBe(0);
  expect(readSummary(file).peerId).toBe(third.peer.peerId);
});

test("[BAK330] [ERA6] a doubtful backup takes a free name, and an erasure lists both files", async () => {
  const file = join(temporaryFolder(), "nightly.backup");
  const { peer, backUp } = await start(["a"], UNSYNCED);
  expect(await backUp(file)).toMatchObject({ code: 1, stderr: expect.stringContaining("initial sync") });
  await expect(peer.backup(file, { force: true })).rejects.toMatchObject({ code: "YARROW_BACKUP_FAILED" });
  expect((await peer.erase("a")).backups).toEqual([file, `${file}.doubtful`]);
});

test("[BAK330] [ERA6] a set with one doubtful space is put aside as a whole", LONG, async () => {
  const set = join(temporaryFolder(), "nightly");
  const options = { cluster: "shops", spaces: { one: {}, two: {} } };
  expect((await (await start(["one/a", "two/a"], options)).backUp(set)).code).toBe(0);
  const { peer, backUp } = await start(["one/a", "one/b"], options);
  for (const _ of ["first", "second"])
    expect(await backUp(set)).toMatchObject({ code: 1, stderr: expect.stringContaining("in two, it is empty") });
  const files = [set, `${set}.doubtful`].map((folder) => join(folder, "one.backup"));
  expect(files.map((file) => readSummary(file).documents.alive)).toEqual([1, 2]);
  expect((await peer.erase("one/a")).backups).toEqual(files.toSorted());
});
