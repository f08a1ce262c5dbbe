/** A peer that starts next to an archive: empty, restored, or unable to write its first copy. */
import { existsSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { restoreArchive, verifyArchive } from "../../src/archive/offline.ts";
import { showArchived } from "../../src/archive/show-archived.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { archived, write } from "./archived.ts";
import { QUICK_ARCHIVE } from "../delays.ts";

async function archiveOfOneNote(options = {}) {
  const root = join(temporaryFolder(), "archive");
  const url = pathToFileURL(root).href;
  const peer = await startPeer({ ...options, archive: { url, restoreIfEmpty: true } });
  await write(peer, "note", "milk");
  await archived(peer);
  /** Puts a file where the archive was, and returns how to undo that. */
  const breakStore = () => {
    renameSync(root, `${root}.away`);
    writeFileSync(root, "");
    return () => (rmSync(root), renameSync(`${root}.away`, root));
  };
  return { url, peer, breakStore };
}

const problemOf = (peer) => peer.status().problems.find(({ part }) => part === "archive")?.detail;

it(
  "[ARC72] an empty peer refuses to start next to its cluster's archive, unless something will fill it",
  LONG,
  async () => {
    const { url, peer } = await archiveOfOneNote({ cluster: "shop" });
    const data = join(temporaryFolder(), "data");
    for (const cluster of ["shop", undefined]) {
      await expect(startPeer({ data, cluster, archive: { url } })).rejects.toMatchObject({
        code: "YARROW_CONFIG_INVALID",
        hint: expect.stringContaining("--restore-if-empty"),
      });
    }
    await expect(startPeer({ data, cluster: "other", archive: { url, restoreIfEmpty: true } })).rejects.toMatchObject({
      code: "YARROW_CLUSTER_MISMATCH",
    });
    expect(existsSync(data)).toBe(false);
    const joined = await startPeer({ data, cluster: "shop", archive: { url }, peers: [peer.url] });
    await archived(joined);
    expect(joined.status().problems).toEqual([]);
  },
);

it(
  "[ARC73] restoreIfEmpty restores before serving, continues the archive, and leaves an existing replica alone",
  LONG,
  async () => {
    const { url, peer, breakStore } = await archiveOfOneNote();
    await peer.close();
    const data = temporaryFolder();
    writeFileSync(join(data, "settings.yaml"), "");
    const options = { data, archive: { url, restoreIfEmpty: true } };
    const repair = breakStore();
    await expect(startPeer(options)).rejects.toMatchObject({ code: expect.stringMatching(/^YARROW_ARCHIVE_/) });
    repair();
    const restored = await startPeer(options);
    expect(restored.status()).toMatchObject({ state: "ready", apart: false });
    await write(restored, "note", "eggs ");
    await restored.close();
    expect((await showArchived(url, "note")).roots).toMatchObject({ body: { value: "eggs milk" } });
    breakStore();
    expect((await startPeer(options)).peerId).toBe(restored.peerId);
  },
);

it(
  "an empty peer that could not check the archive at its start reports the documents that it lacks",
  LONG,
  async () => {
    const { url, peer, breakStore } = await archiveOfOneNote({ cluster: "shop" });
    await peer.close();
    const repair = breakStore();
    const empty = await startPeer({ cluster: "shop", ...QUICK_ARCHIVE, archive: { url } });
    await until(() => problemOf(empty) !== undefined);
    // No change is waiting, but an alert on the lag must still fire.
    expect(empty.status().archive).toMatchObject({ isComplete: false, waitingRows: 0 });
    expect(empty.status().archive.behindMs).toBeGreaterThan(0);
    repair();
    await until(() => problemOf(empty)?.includes('lacks, such as "note"'));
    const data = join(temporaryFolder(), "data");
    await restoreArchive(url, data);
    await startPeer({ data, peers: [empty.url] });
    await until(() => problemOf(empty) === undefined);
  },
);

it("[ARC74] a restored folder that is isolated reports that it archives nothing", LONG, async () => {
  const { url, peer } = await archiveOfOneNote();
  await peer.close();
  const data = join(temporaryFolder(), "data");
  await restoreArchive(url, data);
  const restored = await startPeer({ data, archive: { url } });
  await until(() => problemOf(restored)?.includes("nothing is archived"));
  expect(restored.status().archive.failure).toContain("yarrow link resume");
  await restored.pauseLinks(false);
  await archived(restored);
  expect(restored.status().problems).toEqual([]);
  expect((await verifyArchive(url)).bad).toEqual([]);
});
