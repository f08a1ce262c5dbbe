/** Restores of an archive that holds one site's edits to documents which another site has ended. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { ArchiveReader } from "../../src/archive/archive-reader.ts";
import { Archiver } from "../../src/archive/archiver.ts";
import { listContents, sourcesAt } from "../../src/archive/contents.ts";
import { KeyMaker } from "../../src/archive/keys.ts";
import { openObjectStore } from "../../src/archive/object-store/open-object-store.ts";
import { restoreArchive } from "../../src/archive/offline.ts";
import { PART_BYTES } from "../../src/archive/union.ts";
import { writeBase } from "../../src/archive/write-base.ts";
import { Writer } from "../../src/documents/writer.ts";
import { settle, startPeer, temporaryFolder } from "../peers.ts";
import { append, cut, edit, filesWith, synced, textOf } from "../features/versions/helpers.ts";
import { turn } from "./archived.ts";

const { signal } = new AbortController();

/** Two sites that share an archive and some documents, and are then cut off from each other. */
async function startApart(...names) {
  const url = pathToFileURL(temporaryFolder()).href;
  const storage = await openObjectStore(url);
  const [sites, folders] = [[], [temporaryFolder(), temporaryFolder()]];
  // An archiver that has just started uploads the whole log at once.
  const upload = async () => {
    for (const folder of folders) {
      const archiver = Archiver.open({ folder, storage, keepMs: undefined, report: () => undefined });
      while (await turn(archiver, signal));
      await archiver.finish(signal);
    }
  };
  for (const data of folders)
    sites.push(await startPeer({ data, cluster: "test", peers: sites.map((site) => site.url) }));
  await settle(...sites);
  await upload();
  for (const name of names) await append(sites[0], name, "base");
  await synced(...sites);
  await cut(sites[1]);
  const keys = new KeyMaker("other", "01");
  const addBase = async (endedSinceMs = 0) => {
    await upload();
    const contents = await listContents(storage);
    const sources = await sourcesAt(storage, contents, Infinity);
    const deletions = { sinceMs: Infinity, lengthMs: 1 };
    await writeBase(new ArchiveReader(storage), keys, contents, sources, signal, { endedSinceMs, deletions });
  };
  const restore = async () => {
    await upload();
    const data = join(temporaryFolder(), "new");
    await restoreArchive(url, data);
    return data;
  };
  return { here: sites[0], there: sites[1], addBase, restore };
}

it.each(["never", "before the edits", "after the edits"])(
  "[ARC15] a restored peer forwards or keeps edits to ended documents, with a base written %s",
  LONG,
  async (when) => {
    const { here, there, addBase, restore } = await startApart("renamed", "shortened", "deleted", "seen", "erased");
    for (const name of ["renamed", "shortened"]) await here.rename(name, `${name}-new`);
    for (const name of ["deleted", "seen"]) await here.delete(name);
    await here.erase("erased");
    if (when === "before the edits") await addBase();
    for (const name of ["renamed", "deleted"]) await append(there, name, " late");
    await edit(there, "shortened", (body) => body.delete(0, 1));
    await append(there, "erased", " TOPSECRET");
    if (when === "after the edits") for (let bases = 0; bases < 2; bases++) await addBase();
    const data = await restore();
    expect(filesWith(data, "TOPSECRET")).toEqual([]);
    const peer = await startPeer({ data });
    const read = async () => [
      await textOf(peer, "renamed-new"),
      await textOf(peer, "shortened-new"),
      ...(await Promise.all(
        (await peer.conflicts()).map(async ({ name, id }) => (await peer.openVersion(name, id)).roots.body?.value),
      )),
    ];
    await settle(peer);
    expect(await read()).toEqual(["base late", "ase", "base late"]);
  },
);

it("[ARC15] [ARC19] unseen edits keep their deleted content, also if their log is folded in steps", LONG, async () => {
  const { here, there, addBase, restore } = await startApart("short", "long");
  for (const name of ["short", "long"]) {
    await here.delete(name);
    await append(there, name, `REMOVED FROM ${name}`);
    await edit(there, name, (body) => body.delete(0, body.length));
  }
  await append(there, "long", " ".repeat(PART_BYTES));
  await addBase();
  const data = await restore();
  for (const name of ["short", "long"]) expect(filesWith(data, `REMOVED FROM ${name}`), name).not.toEqual([]);
});

it("[ARC15] [LIN4] a restore does not bring back edits to the former name of an erased document", LONG, async () => {
  const { here, there, restore } = await startApart("a", "witness");
  await here.rename("a", "b");
  await here.erase("b");
  await append(there, "a", " TOPSECRET");
  const data = await restore();
  const peer = await startPeer({ data });
  await settle(peer);
  expect(filesWith(data, "TOPSECRET")).toEqual([]);
  expect([peer.documents().map(({ name }) => name), await peer.conflicts()]).toEqual([["witness"], []]);
});

it(
  "[ARC15] a base drops the edits to a deleted document once they are older than the retention period",
  LONG,
  async () => {
    const { here, there, addBase, restore } = await startApart("a");
    await here.delete("a");
    await append(there, "a", " UNSEEN");
    await addBase();
    expect(filesWith(await restore(), " UNSEEN")).not.toEqual([]);
    await addBase(Infinity);
    expect(filesWith(await restore(), " UNSEEN")).toEqual([]);
  },
);

it(
  "[ARC15] the archive gets a renamed document and its versions no later than the end of its old name",
  LONG,
  async () => {
    const [url, data] = [pathToFileURL(temporaryFolder()).href, join(temporaryFolder(), "new")];
    const peer = await startPeer({ archive: { url } });
    await append(peer, "old", "base");
    await peer.saveVersion("old", { label: "first" });
    await settle(peer);
    await peer.rename("old", "new");
    await peer.close();
    await restoreArchive(url, data);
    const restored = await startPeer({ data });
    expect(await textOf(restored, "new")).toBe("base");
    expect((await restored.versions("new")).map(({ label }) => label)).toEqual(["first"]);
  },
);

it("[ARC15] the archive gets a renamed document also if a batch ends in the middle of the rename", LONG, async () => {
  const [url, folder] = [pathToFileURL(temporaryFolder()).href, temporaryFolder()];
  const peer = await startPeer({ data: folder });
  const archiver = Archiver.open({ folder, storage: await openObjectStore(url), keepMs: undefined, report: () => {} });
  while (await turn(archiver, signal));
  await append(peer, "old", "base");
  await peer.saveVersion("old", { label: "first" });
  const ending = vi.spyOn(Writer.prototype, "delete").mockImplementation(async function (deletion) {
    ending.mockRestore();
    await archiver.finish(signal);
    return this.delete(deletion);
  });
  await peer.rename("old", "new");
  await archiver.finish(signal);
  archiver.close();
  const data = join(temporaryFolder(), "new");
  await restoreArchive(url, data);
  const restored = await startPeer({ data });
  expect(await textOf(restored, "new")).toBe("base");
  expect((await restored.versions("new")).map(({ label }) => label)).toEqual(["first"]);
});
