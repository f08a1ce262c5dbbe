/**
 * The stored data of the second release with the number 0.1.0 (720be98f), which produced the files in `0.1.0-second/`, and
 * the archive in `0.1.0/`. It has edited a document twice, deleted one, created a deleted one again, and erased one.
 */
import { join } from "node:path";
import { createPeer, restoreBackup } from "@yarrow/core";
import { afterAll, expect, test } from "vitest";
import { Workbench, run } from "@yarrow/peer/test/helpers/command.ts";
import { fixturesOf } from "./fixtures.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

const { held, unpack, folderOf } = fixturesOf("0.1.0-second", bench.folder);
const OPTIONS = { cluster: "acme", historyMs: 1e13 };

async function expectContents(peer) {
  for (const { name, state, contentDigest } of held.documents)
    if (state === "alive") expect(await peer.show(name), name).toMatchObject({ contentDigest });
}

async function expectHeld(peer) {
  const documents = held.documents.map(({ name, state, incarnation, fingerprint }) => ({
    name,
    state,
    incarnation,
    fingerprint,
  }));
  expect(peer.documents({ deleted: true })).toMatchObject(documents);
  expect(peer.status().root).toBe(held.root);
  await expectContents(peer);
  expect((await peer.at(held.second.at).open("story")).roots.body.value).toBe(held.second.body);
  expect((await peer.history("story", { togetherMs: 0 })).entries).toHaveLength(held.history);
  await peer.waitFor(held.token);
}

test("[STO38] a data folder of the second 0.1.0 opens with its deletions, history and cursor", async () => {
  await using peer = await createPeer({ ...OPTIONS, data: folderOf("notes", "notes") });
  await expectHeld(peer);
  const changes = peer.changes({ since: held.cursor })[Symbol.asyncIterator]();
  await peer.delete("story");
  expect((await changes.next()).value).toMatchObject({ name: "story", kind: "delete" });
});

test("[STO38] a backup of the second 0.1.0 restores with its deletions and history", async () => {
  const data = join(bench.folder, "restored");
  await restoreBackup(unpack("notes.backup", "notes.backup"), data);
  await using peer = await createPeer({ ...OPTIONS, data });
  await expectHeld(peer);
});

test("[STO38] an export of the second 0.1.0 imports", async () => {
  const data = join(bench.folder, "imported");
  await using peer = await createPeer({ data });
  expect(await run(["import", unpack("notes.jsonl", "notes.jsonl"), "--data", data])).toMatchObject({ code: 0 });
  await expectContents(peer);
});
