/** A document is taken out of an archive, whatever time it is of. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { encodeObject } from "../../src/archive/archive-object.ts";
import { ArchiveReader } from "../../src/archive/archive-reader.ts";
import { createRow } from "../../src/archive/archive-row.ts";
import { listContents } from "../../src/archive/contents.ts";
import { eraseArchived, eraseFrom } from "../../src/archive/erase-archived.ts";
import { KeyMaker } from "../../src/archive/keys.ts";
import { mergeLog } from "../../src/archive/merge-log.ts";
import { readDocument } from "../../src/archive/read-archive.ts";
import { restoreArchive } from "../../src/archive/offline.ts";
import { openObjectStore } from "../../src/archive/object-store/open-object-store.ts";
import { showArchived } from "../../src/archive/show-archived.ts";
import { Maintenance } from "../../src/archive/maintenance.ts";
import { settle, startPeer, temporaryFolder, until } from "../peers.ts";
import { archived, write } from "./archived.ts";
import { MemoryStore } from "./memory-store.ts";

it("[ARC10] [ARC11] nothing of it is left but its name, in log and base, and all else is as it was", LONG, async () => {
  const above = temporaryFolder();
  const folder = join(above, "archive");
  const url = pathToFileURL(folder).href;
  const peer = await startPeer({ cluster: "test", archive: { url } });
  // The backfill of a new archive would store some of these documents a second time.
  await settle(peer);
  await write(peer, "private", "the secret");
  await write(peer, "deleted", "the other secret");
  await write(peer, "kept", "x");
  await archived(peer);
  await expect(eraseArchived(url, "private")).rejects.toMatchObject({ code: "YARROW_ARCHIVE_REFUSED" });
  // A base with it in, as if the archive were kept for a day and this were tomorrow.
  const tomorrow = (): number => Date.now() + 24 * 3_600_000;
  const storage = await openObjectStore(url);
  const keys = new KeyMaker(peer.peerId, "ff", tomorrow);
  const parts = {
    storage,
    keys,
    keepMs: 24 * 3_600_000,
    written: () => undefined,
    now: tomorrow,
    hasChanged: () => true,
  };
  await new Maintenance(parts).turn(new AbortController().signal);
  expect(readdirSync(join(folder, "base"))).toHaveLength(1);
  const instant = Date.now();
  await until(() => Date.now() > instant);

  await peer.delete("deleted");
  expect((await peer.erase("private")).archive).toEqual({ url, objects: 2 });
  expect(await eraseArchived(url, "deleted")).toBe(2);
  for (const name of ["private", "deleted"]) {
    expect(await eraseArchived(url, name)).toBe(0);
    expect(await showArchived(url, name, { at: instant })).toMatchObject({ state: "deleted", roots: {} });
  }
  expect((await showArchived(url, "kept", { at: instant })).roots).toMatchObject({ body: { value: "x" } });
  await write(peer, "private", "the next life");
  // What is erased next brings all that came before it.
  await peer.erase("deleted");
  expect(await eraseArchived(url, "private")).toBe(0);
  expect((await showArchived(url, "private")).roots).toMatchObject({ body: { value: "the next life" } });
  const { documents } = await restoreArchive(url, join(above, "new"));
  expect(documents).toEqual({ alive: 2, deleted: 1 });
  expect(readFileSync(join(above, "new", "yarrow.db")).includes("secret")).toBe(false);
});

it.each([
  { work: "a merge", keepMs: undefined, refused: "log/", left: 0 },
  { work: "a base", keepMs: 24 * 3_600_000, refused: "base/", left: 1 },
])("[ARC10] nothing of it is left by $work that broke off before, nor comes back with the next", async (broken) => {
  const { keepMs, refused, left } = broken;
  const storage = new MemoryStore();
  const startMs = Date.now();
  const keys = new KeyMaker("aaaaaaaaaaaa", "01");
  const doc = new Y.Doc();
  const objects = 16;
  for (let i = 1; i <= objects; i++) {
    let update = new Uint8Array();
    doc.once("update", (bytes: Uint8Array) => (update = new Uint8Array(bytes)));
    doc.getText("body").insert(0, "secret ");
    const row = createRow({ name: "private", incarnation: 1, arrivedMs: startMs + i * 1_000, update });
    await storage.put(keys.log([row]), encodeObject([row]));
  }
  const tomorrow = (): number => startMs + 24 * 3_600_000;
  let isRefusing = true;
  const flaky = Object.assign(Object.create(storage) as MemoryStore, {
    put: async (key: string, bytes: Uint8Array) => {
      if (isRefusing && key.startsWith(refused)) throw new Error("refused");
      await storage.put(key, bytes);
    },
  });
  const maintenance = new Maintenance({
    storage: flaky,
    keys,
    keepMs,
    written: () => undefined,
    now: tomorrow,
    hasChanged: () => true,
  });
  const signal = new AbortController().signal;
  await expect(maintenance.turn(signal)).rejects.toThrow("refused");
  isRefusing = false;

  const deletion = createRow({ name: "private", incarnation: 2, arrivedMs: startMs + 60_000 });
  await storage.put(keys.log([deletion]), encodeObject([deletion]));
  expect(await eraseFrom(storage, "private", "deletion")).toBe(objects + left);
  await maintenance.turn(signal);
  expect(storage.objects.size).toBeGreaterThan(objects + 1 + left);
  const reader = new ArchiveReader(storage);
  for (const folder of ["log/", "piece/"]) {
    for await (const object of storage.list(folder)) {
      for (const { update } of await reader.readAll(object)) expect(Buffer.from(update).includes("secret")).toBe(false);
    }
  }
});

it("[ARC10] all clients of an erased document stay fenced when its objects are merged", async () => {
  const storage = new MemoryStore();
  const keys = new KeyMaker("aaaaaaaaaaaa", "01");
  const writers = [new Y.Doc(), new Y.Doc()];
  const rows = writers.map((doc, arrivedMs) => {
    doc.getText("body").insert(0, "secret");
    return createRow({ name: "private", incarnation: 1, arrivedMs, update: Y.encodeStateAsUpdate(doc) });
  });
  rows.push(createRow({ name: "private", incarnation: 2, arrivedMs: 2 }));
  await storage.put(keys.log(rows), encodeObject(rows));
  await eraseFrom(storage, "private", "deletion");
  const { log } = await listContents(storage);
  await mergeLog(new ArchiveReader(storage), keys, log, () => undefined, new AbortController().signal);
  await storage.remove(log.map(({ key }) => key));
  const { fence } = await readDocument(new ArchiveReader(storage), "private", Infinity);
  expect(fence).toEqual(new Set(writers.map(({ clientID }) => clientID)));
});

it("[ARC43] an erasure removes what a killed upload has left in a folder", async () => {
  const folder = join(temporaryFolder(), "archive");
  const peer = await startPeer({ cluster: "test", archive: { url: pathToFileURL(folder).href } });
  await write(peer, "private", "the secret");
  await archived(peer);
  const leftover = "0123456789abcdef";
  writeFileSync(join(folder, ".partial", leftover), "the secret");
  await peer.erase("private");
  expect(readdirSync(join(folder, ".partial"))).not.toContain(leftover);
});
