/** A folder that was restored to a time, beside the archive that it came from. */
import { cpSync, existsSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { Archiver } from "../../src/archive/archiver.ts";
import { openObjectStore } from "../../src/archive/object-store/open-object-store.ts";
import { listArchived, restoreArchive } from "../../src/archive/offline.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { archived, write } from "./archived.ts";

const REFUSAL = "was restored to an earlier time";
const refusal = { code: "YARROW_CONFIG_INVALID", message: expect.stringContaining(REFUSAL) };

const urlOf = (folder) => pathToFileURL(folder).href;
const filesOf = (root) => readdirSync(root, { recursive: true, encoding: "utf8" }).toSorted();
const namesIn = async (root) => (await listArchived(urlOf(root))).map(({ name }) => name);
const problemOf = (peer) => peer.status().problems.find(({ part }) => part === "archive")?.detail;
const start = (data, root, options = {}) =>
  startPeer({ data, cluster: "test", archive: { url: urlOf(root) }, ...options });

/** An archive in which a document was deleted just after the time `at`. */
async function archiveWithMistake(name = "ledger", options = {}) {
  const root = join(temporaryFolder(), "archive");
  const peer = await start(temporaryFolder(), root, options);
  await write(peer, name, "January");
  await archived(peer);
  const at = (Math.floor(Date.now() / 1_000) + 1) * 1_000;
  await until(() => Date.now() > at + 1_000);
  await peer.delete(name);
  await archived(peer);
  await peer.close();
  return { root, at, data: join(temporaryFolder(), "data") };
}

async function restoredBeforeMistake() {
  const { root, at, data } = await archiveWithMistake();
  await restoreArchive(urlOf(root), data, { at });
  return { root, data };
}

it("[ARC373] the first start refuses the origin at any URL, and accepts a new archive at its URL", LONG, async () => {
  const { root, data } = await restoredBeforeMistake();
  await expect(start(data, root)).rejects.toMatchObject(refusal);
  const inspected = await start(data, root, { cluster: undefined, apart: true });
  await inspected.close();
  renameSync(root, `${root}.old`);
  await expect(start(data, `${root}.old`)).rejects.toMatchObject(refusal);

  const peer = await start(data, root);
  await archived(peer);
  expect(peer.status().problems).toEqual([]);
  expect(await namesIn(root)).toEqual(["ledger"]);
});

it("[ARC373] a folder that has served starts beside its origin, and leaves it untouched", LONG, async () => {
  const { root, data } = await restoredBeforeMistake();
  await (await start(data, `${root}.new`)).close();
  const before = filesOf(root);
  const peer = await start(data, root);
  await write(peer, "ledger", "February");
  await until(() => problemOf(peer)?.includes(REFUSAL));
  expect(peer.status().state).toBe("ready");
  await peer.close();
  expect(filesOf(root)).toEqual(before);
});

it("[ARC373] maintenance refuses the origin too", LONG, async () => {
  const { root, data } = await restoredBeforeMistake();
  await startPeer({ data, cluster: "test" });
  const storage = await openObjectStore(urlOf(root));
  const stop = new AbortController();
  const report = (one) => one.kind === "maintenance" && stop.abort(one);
  const archiver = Archiver.open({ folder: data, storage, report, delays: { maintenanceMs: 10 } });
  await archiver.run(stop.signal);
  archiver.close();
  expect(stop.signal.reason.failure).toContain(REFUSAL);
});

it("[ARC373] an origin without an id is recognized, also after another peer has given it one", LONG, async () => {
  const { root, at, data } = await archiveWithMistake();
  const id = join(
    root,
    filesOf(root).find((file) => file.includes("id-")),
  );
  rmSync(id);
  await restoreArchive(urlOf(root), data, { at });
  await expect(start(data, root)).rejects.toMatchObject(refusal);
  writeFileSync(id, "\n");
  await expect(start(data, root)).rejects.toMatchObject(refusal);
  await archived(await start(data, `${root}.new`));
  expect(await namesIn(`${root}.new`)).toEqual(["ledger"]);
});

it("[ARC373] a restored space refuses its origin, and the other spaces keep theirs", LONG, async () => {
  const options = { spaces: { shop: {}, other: {} } };
  const { root, at, data } = await archiveWithMistake("shop/ledger", options);
  await restoreArchive(urlOf(root), join(data, "spaces/shop"), { at, space: "shop" });
  await restoreArchive(urlOf(root), join(data, "spaces/other"), { space: "other" });
  const host = await start(data, root, options);
  await write(host, "other/note", "text");
  expect(JSON.stringify(host.status().problems)).toContain(REFUSAL);
  await host.close();
  renameSync(join(root, "spaces/shop"), `${root}.shop`);
  await archived(await start(data, root, options));
  expect(await namesIn(root)).toEqual(["other/note", "shop/ledger"]);
});

it("[ARC373] a damaged record stops only the uploads, and deleting it allows the origin", LONG, async () => {
  const { root, data } = await restoredBeforeMistake();
  const record = join(data, "restored-from.json");
  writeFileSync(record, "{");
  const peer = await start(data, root);
  await until(() => problemOf(peer)?.includes(`${record} is damaged`));
  rmSync(record);
  await write(peer, "new", "text");
  await archived(peer);
  expect(await namesIn(root)).toEqual(["new"]);
});

it("[ARC373] the record does not outlive its database", LONG, async () => {
  const { root, data } = await restoredBeforeMistake();
  const emptied = temporaryFolder();
  cpSync(join(data, "restored-from.json"), join(emptied, "restored-from.json"));
  await archived(await start(emptied, root, { archive: { url: urlOf(root), restoreIfEmpty: true } }));
  expect(existsSync(join(emptied, "restored-from.json"))).toBe(false);
});
