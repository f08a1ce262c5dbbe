/** The stored data of release 0.1.0 (ba84cbd6), in `0.1.0/`. Its peer was killed before a checkpoint. */
import { join } from "node:path";
import { createPeer, restoreBackup } from "@yarrow/core";
import type { Peer } from "@yarrow/core";
import { afterAll, expect, test } from "vitest";
import { Workbench, run } from "@yarrow/peer/test/helpers/command.ts";
import { fixturesOf } from "./fixtures.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

const { held, unpack, folderOf } = fixturesOf("0.1.0", bench.folder);
/** Reaches back to when the files were made. */
const historyMs = 1e13;

async function lookInto(peer: Peer) {
  const documents = peer.documents({ deleted: true }).map(async ({ name, state, incarnation, fingerprint }) => {
    const shown = name === "spoiled" ? undefined : await peer.show(name);
    return { name, state, incarnation, fingerprint, contentDigest: shown?.contentDigest, pending: shown?.pending };
  });
  return Promise.all(documents);
}

test("[STO38] a data folder of 0.1.0 opens whole after its peer was killed, and a backup too", async () => {
  const data = folderOf("yarrow", "killed");
  unpack("yarrow.db-wal", "killed/yarrow.db-wal");
  const peer = await createPeer({ data, historyMs });
  expect(await lookInto(peer)).toEqual(held.documents);
  expect(peer.status().root).toBe(held.root);
  expect(peer.quarantined()).toMatchObject(held.quarantined);
  expect((await peer.at(held.second.at).open("story")).roots["body"]?.value).toBe(held.second.body);
  expect((await peer.history("story", { togetherMs: 0 }))?.entries).toHaveLength(held.history);
  await peer.waitFor(held.token);
  const changes = peer.changes({ since: held.cursor })[Symbol.asyncIterator]();
  await peer.delete("story");
  expect((await changes.next()).value).toMatchObject({ name: "story", kind: "delete" });
  await peer.close();

  await restoreBackup(unpack("notes.backup", "notes.backup"), join(bench.folder, "copy"), { acceptDamage: true });
  const restored = await createPeer({ data: join(bench.folder, "copy"), historyMs });
  expect((await lookInto(restored)).map(({ name }) => name)).toEqual(held.documents.map(({ name }) => name));
  expect((await restored.show("story"))?.roots["body"]?.value).toBe("once upon a time");
  await restored.close();
});

test("[STO38] an export of 0.1.0 imports", async () => {
  const data = join(bench.folder, "imported");
  await using peer = await createPeer({ data });
  expect(await run(["import", unpack("notes.jsonl", "notes.jsonl"), "--data", data])).toMatchObject({ code: 0 });
  for (const name of ["back", "story"]) {
    const { contentDigest } = held.documents.find((document) => document.name === name);
    expect(await peer.show(name)).toMatchObject({ contentDigest });
  }
});
