/** A restore has the root of its cluster, which covers each document's fence as well as its content. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import Database from "better-sqlite3";
import { expect, it, vi } from "vitest";
import * as Y from "yjs";
import { encodeObject } from "../../src/archive/archive-object.ts";
import { ArchiveReader } from "../../src/archive/archive-reader.ts";
import { Archiver } from "../../src/archive/archiver.ts";
import { listContents } from "../../src/archive/contents.ts";
import { openObjectStore } from "../../src/archive/object-store/open-object-store.ts";
import { listArchived } from "../../src/archive/offline.ts";
import { restoreArchive } from "../../src/archive/restore-archive.ts";
import { provesPositions } from "../../src/repair/log-positions.ts";
import { withSnapshot } from "../../src/store/connections/snapshots.ts";
import { cut } from "../features/versions/helpers.ts";
import { settle, startPeer, temporaryFolder, until } from "../peers.ts";
import { turn, write } from "./archived.ts";
import { unheardReport } from "./unheard-report.ts";

const { signal } = new AbortController();
const NAMES = Array.from({ length: 12 }, (_, index) => `orders/${index}`);

const put = (peer, name, value) => peer.writeRecords([{ name, value }]);
const putOrders = (peer) => peer.writeRecords(NAMES.map((name) => ({ name, value: { lines: [{ article: name }] } })));

/** Only the office writes the archive. Its first backfill is over, so everything has to come from its log. */
async function startSites(options = {}) {
  const url = pathToFileURL(temporaryFolder()).href;
  const storage = await openObjectStore(url);
  const folder = temporaryFolder();
  const office = await startPeer({ data: folder, cluster: "test", durability: "normal", ...options });
  const shop = await startPeer({ cluster: "test", durability: "normal", peers: [office.url] });
  const upload = async () => {
    await settle(office, shop);
    const archiver = Archiver.open({ folder, storage, keepMs: undefined, report() {} });
    archiver.hurry(false);
    while (await turn(archiver, signal));
    await archiver.finish(signal);
    archiver.close();
  };
  const whileApart = async (work) => {
    await upload();
    await cut(shop);
    await work();
    await shop.pauseLinks(false);
    await upload();
  };
  const restoredRoot = async () => {
    const data = join(temporaryFolder(), "restored");
    await restoreArchive({ url, folder: data }, unheardReport());
    const restored = await startPeer({ data, apart: true, durability: "normal" });
    return restored.status().root;
  };
  const objects = async () => {
    const { log } = await listContents(storage);
    return Promise.all(log.map(async (one) => ({ ...one, rows: await new ArchiveReader(storage).readAll(one) })));
  };
  await upload();
  return { url, storage, folder, office, shop, upload, whileApart, restoredRoot, objects };
}

async function clash({ office, shop, whileApart }, round) {
  await whileApart(async () => {
    await put(office, "patient", { dose: `office ${round}` });
    await put(shop, "patient", { dose: `shop ${round}` });
  });
}

it.each(
  Object.entries({
    "records that the API has created at either site": async ({ office, shop }) => {
      await putOrders(office);
      await put(shop, "customer", { address: { city: "Rome" }, tags: ["new"] });
    },
    "further conflicts of a document": async (sites) => {
      await put(sites.office, "patient", { dose: "first" });
      for (const round of [1, 2, 3]) await clash(sites, round);
      expect(await sites.office.conflicts()).toHaveLength(3);
    },
    "the same content, created at both sites": ({ office, shop, whileApart }) =>
      whileApart(async () => {
        const template = new Y.Doc();
        template.getText("body").insert(0, "template");
        for (const site of [office, shop]) await site.importUpdate("note", Y.encodeStateAsUpdate(template));
      }),
    "a deletion at both sites, one of which has edited first": async ({ office, shop, whileApart }) => {
      await write(office, "note", "first");
      await whileApart(async () => {
        await write(shop, "note", "second");
        for (const site of [office, shop]) await site.delete("note");
      });
    },
    "a name that the other site has deleted and used again": ({ shop, whileApart }) =>
      whileApart(async () => {
        await write(shop, "note", "first");
        await shop.delete("note");
        await write(shop, "note", "second");
      }),
    "a rename and an erasure": async ({ office, shop }) => {
      await putOrders(shop);
      await settle(office, shop);
      await shop.rename(NAMES[0], "renamed");
      await office.erase(NAMES[1]);
    },
  }),
)("[ARC40] a restore has the cluster's root after %s", async (_, act) => {
  const sites = await startSites();
  await act(sites);
  await sites.upload();
  expect(await sites.restoredRoot()).toBe(sites.office.status().root);
});

it("[ARC40] only the first row of a document carries its fence", async () => {
  const { office, upload, objects } = await startSites();
  for (const word of ["one", "two", "three"]) await write(office, "note", word);
  await upload();
  const rows = (await objects()).flatMap((object) => object.rows).filter(({ name }) => name === "note");
  expect(rows.map(({ fence }) => fence.length > 0)).toEqual([true, false, false]);
});

it("[ARC40] the changes of fences fill their gaps in the log, and are pruned with it", async () => {
  const sites = await startSites();
  await put(sites.office, "patient", { dose: "first" });
  for (const round of [1, 2]) await clash(sites, round);
  const listed = () => withSnapshot(sites.folder, (store) => store.listFenceChanges(0, 10));
  expect(listed()).not.toEqual([]);
  await write(sites.office, "note", "later");
  await sites.office.close();
  const database = new Database(join(sites.folder, "yarrow.db"), { readonly: true });
  const isGapless = provesPositions(database, listed().at(-1).sequence);
  database.close();
  expect(isGapless).toBe(true);
  const office = await startPeer({ data: sites.folder, historyMs: 1, limits: { sweepIntervalMs: 20 } });
  await until(() => office.compact().then(() => listed().length === 0));
});

/** Leaves the archive with all content and no fence. Resolves to the keys of its log. */
async function loseFences({ office, storage, upload, objects, restoredRoot }) {
  await putOrders(office);
  await upload();
  const stripped = await objects();
  for (const { key, rows } of stripped)
    await storage.put(key, encodeObject(rows.map((row) => ({ ...row, fence: new Uint8Array() }))));
  expect(await restoredRoot()).not.toBe(office.status().root);
  return stripped.map(({ key }) => key);
}

async function rowsBesides(keys, { objects }) {
  return (await objects()).filter(({ key }) => !keys.includes(key)).flatMap(({ rows }) => rows);
}

it("[ARC41] after an upgrade, a peer uploads its fences once, and neither reads nor uploads content", async () => {
  const sites = await startSites();
  const before = await loseFences(sites);
  const listed = await listArchived(sites.url);
  const file = join(sites.folder, "archive.json");
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), coversFences: undefined }));
  const get = vi.spyOn(sites.storage, "get");
  await sites.upload();
  await sites.upload();
  expect(get.mock.calls.filter(([key]) => /^(log|piece)\//.test(key))).toEqual([]);
  const added = await rowsBesides(before, sites);
  expect(added.map(({ name, update }) => [name, update.length]).toSorted(([a], [b]) => (a < b ? -1 : 1))).toEqual(
    NAMES.toSorted().map((name) => [name, 0]),
  );
  expect(await sites.restoredRoot()).toBe(sites.office.status().root);
  expect(await listArchived(sites.url)).toEqual(listed);
});

it("[ARC41] a backfill uploads the fences that the archive lacks, without their content", async () => {
  const sites = await startSites();
  const before = await loseFences(sites);
  for (const _ of ["lacking", "complete"]) {
    rmSync(join(sites.folder, "archive.json"));
    await sites.upload();
  }
  expect((await rowsBesides(before, sites)).map(({ update }) => update.length)).toEqual(NAMES.map(() => 0));
  expect(await sites.restoredRoot()).toBe(sites.office.status().root);
});
