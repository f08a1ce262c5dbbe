/** Files when their document is renamed, deleted, restored, copied, erased, exported, backed up or archived. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { eraseArchived } from "../../../src/archive/erase-archived.ts";
import { restoreArchive } from "../../../src/archive/offline.ts";
import { exportStates } from "../../../src/backup/export-documents.ts";
import { restoreBackup } from "../../../src/backup/offline.ts";
import { withSnapshot } from "../../../src/store/connections/snapshots.ts";
import { LineageReader } from "../../../src/features/lineage/destinations.ts";
import { ownershipOf } from "../../../src/features/lineage/file-owners.ts";
import { listHomes } from "../../../src/companions/stored-file.ts";
import { archived } from "../../archive/archived.ts";
import { startPeer, temporaryFolder, until } from "../../peers.ts";
import { append, cut, filesWith, synced } from "../versions/helpers.ts";
import { contentOf, idsOf, read, startPair, startWithDocument, stored } from "./helpers.ts";
import { AWAIT_DELETED_STATES } from "../../delays.ts";

const PHOTO = contentOf("PIXELS");
const ALL = { deleted: true };
const add = (peer, name, id, options?) => peer.addFile(name, PHOTO, { id, filename: "PIXELS.png", ...options });
const isIntact = async (peer, name, id) => PHOTO.equals(await read(peer, name, id));
const isGone = (...folders) => until(() => folders.every((folder) => filesWith(folder, "PIXELS").length === 0));

async function heal(here, there) {
  await there.pauseLinks(false);
  await synced(here, there);
}

it("[ATT6] a rename takes all files along without writing them again, and the old name shows none", async () => {
  const { here, there, folders } = await startPair();
  await add(here, "a", "before");
  await synced(here, there);
  await cut(there);
  await add(there, "a", "concurrent");
  const written = () => ["p", "f"].flatMap((kind) => stored(folders[0], kind, "all"));
  const before = written();
  await here.rename("a", "b");
  await expect(add(here, "a", "late", ALL)).rejects.toMatchObject({ code: "YARROW_DOCUMENT_DELETED" });
  await here.rename("b", "c");
  await append(here, "a", "an unrelated document");
  expect(written()).toEqual(before);
  await heal(here, there);
  for (const peer of [here, there]) {
    expect(await Promise.all(["a", "b", "c"].map((name) => idsOf(peer, name, ALL)))).toEqual([
      [],
      [],
      ["before", "concurrent"],
    ]);
    await expect(peer.readFile("a", "concurrent", ALL)).rejects.toMatchObject({ code: "YARROW_FILE_NOT_FOUND" });
  }
});

it("[ATT6] an upload stays with its document if another one takes the name while the bytes arrive", async () => {
  const { peer } = await startWithDocument();
  const during = async function* (change) {
    await change();
    yield PHOTO;
  };
  const replace = () => peer.rename("a", "b").then(() => append(peer, "a", "unrelated"));
  await peer.addFile("a", during(replace), { id: "photo" });
  expect([await idsOf(peer, "a", ALL), await idsOf(peer, "b")]).toEqual([[], ["photo"]]);
  const erased = peer.addFile(
    "a",
    during(() => peer.erase("a")),
  );
  await expect(erased).rejects.toMatchObject({ code: "YARROW_DOCUMENT_DELETED" });
});

it("[ATT6] the rename of a document that another site created under the same name takes no files along", async () => {
  const { here, there } = await startPair();
  await cut(there);
  for (const [peer, id] of [
    [here, "ours"],
    [there, "theirs"],
  ]) {
    await append(peer, "new", id);
    await add(peer, "new", id);
  }
  await here.rename("new", "b");
  await heal(here, there);
  expect([await idsOf(here, "b", ALL), await idsOf(here, "new")]).toEqual([["ours"], ["theirs"]]);
  await here.erase("b");
  await synced(here, there);
  expect(await isIntact(there, "new", "theirs")).toBe(true);
});

it("[ATT7] a deleted document keeps its files, and only a restore gives them to the next one", async () => {
  const { here, there } = await startPair();
  const { id: version } = await here.saveVersion("a", { label: "first" });
  await add(here, "a", "before");
  await synced(here, there);
  await cut(there);
  await add(there, "a", "concurrent");
  await here.delete("a");
  await expect(add(here, "a", "late")).rejects.toMatchObject({ code: "YARROW_DOCUMENT_DELETED" });
  await add(here, "a", "late", ALL);
  expect(await idsOf(here, "a")).toEqual(["before", "late"]);

  await append(here, "a", "unrelated");
  expect([await idsOf(here, "a"), await idsOf(here, "a", ALL)]).toEqual([[], ["before", "late"]]);
  await here.restoreVersion("a", version);
  await here.rename("a", "b");
  await here.erase("a");
  await heal(here, there);
  expect((await idsOf(there, "b")).sort()).toEqual(["before", "concurrent", "late"]);
  expect(await isIntact(there, "b", "before")).toBe(true);
});

it.each(["revert", "restoreConflict", "restoreConflict into a new document"])(
  "[ATT7] a file that was added during a deletion returns with %s",
  LONG,
  async (how) => {
    const { here, there } = await startPair(AWAIT_DELETED_STATES);
    await cut(there);
    await add(there, "a", "concurrent");
    await append(there, "a", " and a picture");
    const [{ at }] = (await there.history("a")).entries;
    await until(() => Date.now() > at.getTime() + 1);
    await here.delete("a");
    await heal(here, there);
    await until(async () => (await there.conflicts({ name: "a" })).length === 1);
    if (how.includes("new")) await append(there, "a", "new");
    if (how === "revert") await there.revert("a", at);
    else await there.restoreConflict("a", (await there.conflicts({ name: "a" }))[0].id);
    await synced(here, there);
    expect([(await here.show("a")).state, await isIntact(here, "a", "concurrent")]).toEqual(["alive", true]);
  },
);

it("[ATT8] a copy has files of its own under the same ids", async () => {
  const { peer } = await startWithDocument();
  await add(peer, "a", "photo", { principal: "ann" });
  const files = await peer.files("a");
  await peer.copy("a", "b");
  await peer.erase("a");
  expect([await peer.files("b"), await isIntact(peer, "b", "photo")]).toEqual([files, true]);
});

it.each([
  ["its only name", [], "a"],
  ["a new name", ["b", "c"], "c"],
])("[ATT9] erasing a document under %s leaves no bytes of any of its files", LONG, async (_how, renames, last) => {
  const { here, there, folders } = await startPair();
  await add(here, "a", "present");
  await add(here, "a", "removed");
  await here.removeFile("a", "removed");
  await synced(here, there);
  await cut(there);
  await add(there, "a", "concurrent");
  for (const [index, to] of renames.entries()) await here.rename(renames[index - 1] ?? "a", to);
  expect(filesWith(folders[0], "PIXELS")).not.toEqual([]);
  await here.erase(last);
  expect(filesWith(folders[0], "PIXELS")).toEqual([]);
  await expect(add(here, last, "late", ALL)).rejects.toMatchObject({ code: "YARROW_DOCUMENT_DELETED" });
  await heal(here, there);
  await isGone(...folders);
});

it("[ATT9] an erasure wins over a concurrent rename, and erasing a former name spares the files", LONG, async () => {
  const { here, there, folders } = await startPair();
  await add(here, "a", "photo");
  await here.rename("a", "b");
  await here.erase("a");
  await synced(here, there);
  expect(await isIntact(there, "b", "photo")).toBe(true);
  await cut(there);
  await there.rename("b", "c");
  await add(there, "c", "later");
  await here.erase("b");
  await heal(here, there);
  await isGone(...folders);
});

it.each([
  ["its name", [], "a"],
  ["another new name", ["c"], "c"],
])(
  "[LIN800] an unfinished rename keeps the files if the source is erased under %s",
  LONG,
  async (_how, renames, last) => {
    const { here, there, folders } = await startPair();
    await add(here, "a", "photo");
    await synced(here, there);
    await cut(there);
    const unfinished = here.rename("a", "b", { copies: 1, timeoutMs: 1 });
    await expect(unfinished).rejects.toMatchObject({ code: "YARROW_COPIES_MISSING" });
    for (const to of renames) await here.rename("a", to);
    expect(await here.erase(last)).toMatchObject({ renamedTo: ["b"] });
    expect(await isIntact(here, "b", "photo")).toBe(true);

    // Another peer may get the erasure before all of its records.
    withSnapshot(folders[0], (store) => {
      const reader = new LineageReader({
        readDocument: (name) => store.readDocument(name),
        readDocumentByKey: (key) => store.readDocumentByKey(key),
        listDocuments: () => [],
      });
      expect(ownershipOf(reader, listHomes(store, "a")[0])).toMatchObject({ isIncomplete: true });
    });
    await heal(here, there);
    expect(await isIntact(there, "b", "photo")).toBe(true);
    await there.erase("b");
    await isGone(...folders);
  },
);

it("[ATT9] after concurrent renames, files last until both documents are erased, whatever a peer has heard", async () => {
  const { here, there, folders } = await startPair();
  await add(here, "a", "photo");
  await synced(here, there);
  await cut(there);
  await Promise.all([here.rename("a", "b"), there.rename("a", "c")]);
  await heal(here, there);
  await here.erase("b");
  await synced(here, there);
  expect(await isIntact(there, "c", "photo")).toBe(true);

  // A peer that lacks any one of the records must not conclude that the files are erased.
  withSnapshot(folders[0], (store) => {
    const [home] = listHomes(store, "a");
    for (const { name: lacking } of store.listDocuments({ prefix: "\u0001yarrow/r/", limit: 100, include: "all" })) {
      const reader = new LineageReader({
        readDocument: (name) => store.readDocument(name),
        readDocumentByKey: (key) => store.readDocumentByKey(key),
        listDocuments: (query) => store.listDocuments(query).filter(({ name }) => name !== lacking),
      });
      const { owners, isIncomplete, mayBeSpared } = ownershipOf(reader, home);
      expect(owners.length > 0 || isIncomplete || mayBeSpared, lacking).toBe(true);
    }
  });
  await here.erase("c");
  await isGone(...folders);
});

it("[ATT10] a backup and a full export have the files of renamed and deleted documents", LONG, async () => {
  const { peer, data } = await startWithDocument();
  for (const id of ["photo", "removed"]) await add(peer, "a", id);
  // More parts than a page of the export has.
  await Promise.all(Array.from({ length: 60 }, () => peer.addFile("a", Buffer.from("small"))));
  await peer.saveVersion("a", { label: "v" });
  await peer.removeFile("a", "removed");
  await peer.rename("a", "b");
  await append(peer, "a", "soon deleted");
  await add(peer, "a", "other");
  await peer.delete("a");

  const [backup, restored] = ["backup.sqlite", "restored"].map((name) => join(temporaryFolder(), name));
  await peer.backup(backup);
  await restoreBackup(backup, restored);
  const [fromBackup, fromExport] = [await startPeer({ data: restored }), await startPeer()];
  const { length: pieces } = stored(data, "p", "all");
  for (const { name, state } of [...exportStates(data)])
    for (const target of [fromExport, peer]) await target.importState(name, state);
  expect(stored(data, "p", "all")).toHaveLength(pieces);
  for (const copy of [fromBackup, fromExport]) {
    for (const name of ["a", "b"]) expect(await copy.files(name, ALL)).toEqual(await peer.files(name, ALL));
    expect([await isIntact(copy, "b", "photo"), (await copy.versions("b")).length]).toEqual([true, 1]);
  }
});

it("[ATT9] [ATT10] the archive restores files, and loses their bytes when they are erased", LONG, async () => {
  const folder = join(temporaryFolder(), "archive");
  const url = pathToFileURL(folder).href;
  const { peer } = await startWithDocument({ archive: { url } });
  const restore = async () => {
    await archived(peer);
    const data = join(temporaryFolder(), "restored");
    await restoreArchive(url, data);
    return data;
  };
  await append(peer, "x", "text");
  await add(peer, "a", "photo");
  await peer.addFile("x", contentOf("DOTS"));
  await peer.rename("a", "b");
  await peer.rename("x", "y");
  expect(await isIntact(await startPeer({ data: await restore() }), "b", "photo")).toBe(true);
  const instant = new Date();
  await until(() => Date.now() > instant.getTime());

  await peer.delete("y");
  await peer.erase("b");
  await archived(peer);
  const holding = async () => {
    const data = join(temporaryFolder(), "past");
    await restoreArchive(url, data, { at: instant });
    return ["PIXELS", "DOTS"].filter((text) => filesWith(data, text).length > 0);
  };
  await eraseArchived(url, "x");
  expect(await holding()).toEqual(["DOTS"]);
  await eraseArchived(url, "y");
  expect(await holding()).toEqual([]);
});
