import { randomBytes } from "node:crypto";
import { pathToFileURL } from "node:url";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { lookUp } from "../../src/settling/replicas.ts";
import { settle, temporaryFolder, until } from "../peers.ts";
import { BRIEF, namesAt, NOWHERE, openLinks, PATIENT, put, start, startReady, statusOf } from "./instances.ts";

const FAILED = { code: "YARROW_HANDOVER_FAILED" };

/** Without copies, only the hand-over saves what an instance has acknowledged during an outage. */
const UNCOPIED = { durability: { copies: 0 } };

async function cutOff(lasting) {
  await lasting.pauseLinks(true);
  await until(() => openLinks(lasting) === 0);
}

/** The line returns only after the close has begun. */
async function closeDuringOutage(lasting, ...instances) {
  const closes = instances.map((one) => one.close());
  await lasting.pauseLinks(false);
  await Promise.all(closes);
}

it.each([undefined, { shop: {}, wiki: {} }])(
  "[EPH4] a close hands over every kind of change (spaces: %o)",
  async (spaces) => {
    const lasting = await start([], { spaces, durability: "normal" });
    for (const name of ["deleted", "erased", "kept"]) await put(lasting, `shop/${name}`);
    const instance = await startReady([lasting], { ...UNCOPIED, spaces });
    await cutOff(lasting);
    await instance.delete("shop/deleted");
    await instance.erase("shop/erased");
    await instance.addFile("shop/kept", randomBytes(1_500_000));
    const revoked = await instance.revoke({ user: "eve" });
    await instance.writeRecords(Array.from({ length: 300 }, (_, at) => ({ name: `wiki/${at}`, value: { at } })));
    await closeDuringOutage(lasting, instance);
    expect(namesAt(lasting, "shop/")).toEqual(["shop/kept"]);
    expect(namesAt(lasting, "wiki/")).toHaveLength(300);
    expect(await lasting.files("shop/kept")).toMatchObject([{ complete: true }]);
    await expect(lasting.waitFor(revoked)).resolves.toBeUndefined();
  },
);

it.each([
  ["is being stored", 0],
  ["waits for copies that do not exist", 5],
])("[EPH15] a close leaves no pieces of an upload that %s", LONG, async (_, copies) => {
  const lasting = await start();
  const { store } = lookUp(lasting.peer).replicas()[0].running;
  const stored = () => store.listDocuments({ limit: 1_000, include: "alive" }).length;
  await put(lasting, "pump");
  const instance = await startReady([lasting]);
  const before = stored();
  const upload = instance.addFile("pump", Buffer.alloc(60 * 2 ** 20, "pump"), { copies, timeoutMs: 600_000 });
  const outcome = upload.catch(({ code }) => code);
  await until(() => stored() > before + 1);
  await instance.close();
  // On a busy machine, the upload can end before the close has ended the writes.
  const files = await lasting.files("pump");
  if (files.length > 0) return expect([copies, files]).toMatchObject([0, [{ complete: true }]]);
  expect([await outcome, stored()]).toEqual(["YARROW_PEER_CLOSED", before]);
});

it("[EPH4] edits follow a concurrent rename, and are kept after a concurrent deletion", async () => {
  const lasting = await start();
  for (const name of ["renamed", "deleted"]) await put(lasting, name, { a: 1 });
  const instance = await startReady([lasting], UNCOPIED);
  await cutOff(lasting);
  for (const name of ["renamed", "deleted"]) await put(instance, name, { a: 1, late: true });
  await lasting.rename("renamed", "target");
  await lasting.delete("deleted");
  await closeDuringOutage(lasting, instance);
  await settle(lasting.peer);
  expect((await lasting.record("target")).value).toEqual({ a: 1, late: true });
  expect(await lasting.conflicts()).toMatchObject([{ name: "deleted" }]);
});

it("[EPH4] updates that wait for their dependencies are handed over too", async () => {
  const doc = new Y.Doc();
  const updates = [];
  doc.on("update", (update) => updates.push(update));
  for (const word of ["one ", "two ", "three"]) doc.getText("body").insert(doc.getText("body").length, word);
  const lasting = await start();
  const instance = await startReady([lasting], UNCOPIED);
  await cutOff(lasting);
  for (const update of [updates[0], updates[2]]) await instance.importUpdate("page", update);
  expect(instance.status().documents.pending).toBe(1);
  await closeDuringOutage(lasting, instance);
  await lasting.importUpdate("page", Y.mergeUpdates(updates.slice(0, 2)));
  expect((await lasting.read("page", { format: "text" })).content).toBe("one two three");
});

it("[EPH3, EPH4] a job needs no initial sync, and every edit that is acknowledged during the close arrives", async () => {
  const lasting = await start();
  const job = await start([lasting], { ephemeral: PATIENT, listen: undefined });
  const handles = await Promise.all([job.open("page"), lasting.open("page")]);
  const saved = [0, 0];
  const type = async (handle, side) => {
    for (let count = 1; count < 100_000; count++) {
      handle.doc.getMap("counts").set(String(side), count);
      await handle.saved();
      saved[side] = count;
    }
  };
  const typing = handles.map((handle, side) => type(handle, side).catch(({ code }) => code));
  await until(() => saved[0] > 0);
  await job.close();
  expect(await typing[0]).toBe("YARROW_PEER_CLOSED");
  expect(handles[1].doc.getMap("counts").get("0")).toBeGreaterThanOrEqual(saved[0]);
});

it("[EPH5] instances that leave together wait for one that stays, also with what they have only received", async () => {
  const lasting = await start();
  const options = { durability: { copies: 1 }, discovery: false };
  const near = await startReady([lasting], options);
  const far = await startReady([near], { ...options, ephemeral: BRIEF });
  await cutOff(lasting);
  await put(far, "order");
  const closing = near.close();
  await expect(far.close()).rejects.toMatchObject(FAILED);
  await lasting.pauseLinks(false);
  await closing;
  expect(namesAt(lasting)).toEqual(["order"]);
});

it.each([undefined, { shop: {} }])(
  "[EPH3] a leaving peer refuses users, but admits its successor (spaces: %o)",
  async (spaces) => {
    const old = await startReady([], { spaces });
    await put(old, "shop/order");
    const closing = old.close();
    const paths = ["/healthz", "/readyz", "/documents/shop/order"];
    expect(await Promise.all(paths.map((path) => statusOf(old, path)))).toEqual([200, 503, 503]);
    await expect(put(old, "shop/late")).rejects.toMatchObject({ code: "YARROW_PEER_CLOSED" });
    const next = await start([old], { spaces });
    await closing;
    expect(namesAt(next)).toEqual(["shop/order"]);
  },
);

it.each([
  ["a follower", [], { role: "follower" }],
  ["a writer that has given up its initial sync", [NOWHERE], {}],
])("[EPH5, EPH7] %s confirms nothing, and the folder is released whole", async (_, peers, options) => {
  const other = await start(peers, options);
  await other.skipInitialSync();
  const instance = await start([other], { ephemeral: BRIEF });
  await put(instance, "order");
  await until(() => namesAt(other).length === 1);
  await expect(instance.close()).rejects.toMatchObject({ ...FAILED, message: expect.stringContaining(other.peerId) });
  expect(namesAt(await start([], { data: instance.data }))).toEqual(["order"]);
});

it("[EPH7] a host names the spaces and documents that were not handed over, also of a removed space", async () => {
  const host = await startReady([], { ephemeral: BRIEF, spaces: { empty: {}, removed: {}, shop: {} } });
  for (const name of ["removed/a", "shop/b"]) await put(host, name);
  await host.setSpaces({ empty: {}, shop: {} });
  const error = await host.close().catch((reason) => reason);
  expect(error).toMatchObject(FAILED);
  expect(error.message).toMatch(/space removed: .*"removed\/a".*space shop: .*"shop\/b"/);
  expect(error.message).not.toContain("empty");
});

it("[EPH6] an empty store and a follower do not wait, but a demoted writer does", async () => {
  const lasting = await start([], { discovery: false });
  await put(lasting, "first");
  const follower = await startReady([lasting], { ephemeral: BRIEF, role: "follower" });
  const delivered = await startReady([lasting]);
  const stranded = await startReady([lasting], { ...UNCOPIED, ephemeral: BRIEF });
  await put(delivered, "delivered");
  await until(() => namesAt(lasting).includes("delivered"));
  await cutOff(lasting);
  await put(stranded, "stranded");
  for (const one of [delivered, stranded]) await one.setRole("follower");
  await (await start([lasting], { ephemeral: BRIEF })).close();
  await follower.close();
  await put(lasting, "delivered", { changed: true });
  await closeDuringOutage(lasting, delivered);
  await until(() => openLinks(stranded) === 1);
  await expect(stranded.close()).rejects.toThrow('"stranded"');
});

it("[EPH6] an archive counts only for a lone peer that restores from it", LONG, async () => {
  const archive = { url: pathToFileURL(temporaryFolder()).href, restoreIfEmpty: true };
  for (const count of [0, 1]) {
    const lone = await startReady([], { archive });
    expect(namesAt(lone)).toHaveLength(count);
    await put(lone, `order-${count}`);
    await lone.close();
  }
  const linked = await start([NOWHERE], { archive, ephemeral: BRIEF });
  expect(namesAt(linked)).toHaveLength(2);
  expect(linked.status().state).toBe("joining");
  const unrestored = await start([], { archive: { url: pathToFileURL(temporaryFolder()).href }, ephemeral: BRIEF });
  await put(unrestored, "order");
  for (const one of [linked, unrestored]) await expect(one.close()).rejects.toMatchObject(FAILED);
});

it.each(["yes", 8_000, { timeoutMs: 0 }, { timeoutMs: Infinity }, { timeout: 5 }])(
  "ephemeral: %o is refused",
  (ephemeral) => expect(start([], { ephemeral })).rejects.toMatchObject({ code: "YARROW_CONFIG_INVALID" }),
);
