/** What peers commit is in the archive, and a new peer can be made of it. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { restoreArchive } from "../../src/archive/offline.ts";
import { showArchived } from "../../src/archive/show-archived.ts";
import type { Peer } from "../../src/api/peer.ts";
import { flip } from "../backup/backup-folder.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { archived, write } from "./archived.ts";

/** Everything a peer says of its set. */
async function tell(peer: Peer) {
  const documents = peer.documents({ deleted: true });
  return Promise.all(
    documents.map(async ({ name, state, incarnation }) => {
      const { fingerprint, contentDigest } = (await peer.show(name))!;
      return { name, state, incarnation, fingerprint, contentDigest };
    }),
  );
}

it("[ARC1] what was committed before and after the archive began is restored, deletions included", LONG, async () => {
  const above = temporaryFolder();
  const url = pathToFileURL(join(above, "archive")).href;
  const data = join(above, "a");
  const first = await startPeer({ data, cluster: "live" });
  await write(first, "before", "x");
  await write(first, "deleted before", "x");
  await first.delete("deleted before");
  await first.close();
  const live = await startPeer({ data, archive: { url } });
  await write(live, "before", "more ");
  await write(live, "né ☂ \u{1F600}/a", "after");
  await write(live, "twice", "first life");
  await live.delete("twice");
  await write(live, "twice", "second life");
  await write(live, "gone", "x");
  await live.delete("gone");
  await archived(live);
  const told = await tell(live);
  const { root } = live.status();
  await live.close();

  expect(await showArchived(url, "twice")).toMatchObject({
    state: "alive",
    incarnation: 3,
    roots: { body: { value: "second life" } },
    contentDigest: told.find(({ name }) => name === "twice")?.contentDigest,
  });

  const folder = join(above, "new");
  const restored = await restoreArchive(url, folder);
  expect(restored).toMatchObject({ documents: { alive: 3, deleted: 2 }, apart: true, isSameCluster: true });
  const copy = await startPeer({ data: folder });
  expect(await tell(copy)).toEqual(told);
  expect(copy.status().root).toBe(root);
  expect(await copy.verify({ deep: true })).toMatchObject({ equal: true, local: { checked: 5, bad: [] } });
});

it(
  "a document read from an archive carries no deleted text, and the text is still there at an earlier time",
  LONG,
  async () => {
    const url = pathToFileURL(temporaryFolder()).href;
    const live = await startPeer({ archive: { url } });
    await archived(live);
    await write(live, "note", "public confidential");
    await archived(live);
    const at = Date.now();
    await until(() => Date.now() > at);
    await using note = await live.open("note");
    note.doc.getText("body").delete(6, 13);
    await note.saved();
    await archived(live);
    const bytesOf = async (options) => Buffer.from((await showArchived(url, "note", options)).update).toString();
    expect(await bytesOf({})).toContain("public");
    expect(await bytesOf({})).not.toContain("confidential");
    expect(await bytesOf({ at })).toContain("confidential");
  },
);

it("[ARC2] an object that is not as it was written is refused, and named", LONG, async () => {
  const above = temporaryFolder();
  const folder = join(above, "archive");
  const url = pathToFileURL(folder).href;
  const live = await startPeer({ cluster: "live", archive: { url } });
  await write(live, "note", "text");
  await archived(live);
  await live.close();
  const [object] = readdirSync(join(folder, "log"));
  for (const at of [0, -1, -20]) {
    flip(join(folder, "log", object!), at);
    const refused = expect.objectContaining({
      code: "YARROW_ARCHIVE_DAMAGED",
      message: expect.stringContaining(object!),
    });
    await expect(restoreArchive(url, join(above, "new"))).rejects.toEqual(refused);
    flip(join(folder, "log", object!), at);
  }
  expect(readdirSync(above)).toEqual(["archive"]);
  expect((await restoreArchive(url, join(above, "new"))).documents.alive).toBe(1);
});
