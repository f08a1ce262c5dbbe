/** Files share the fate of their records, and are stored and shown where Blobs do not work. */
import { randomUUID } from "node:crypto";
import { IDBObjectStore } from "fake-indexeddb";
import { expect, it, onTestFinished, vi } from "vitest";
import { idsOf, read, startWithDocument } from "@yarrow/core/test/features/files/helpers.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { addFile, fileUrl, uploads } from "../../src/files.ts";
import { filesOf } from "../../src/files/client-files.ts";
import { outbox } from "../../src/outbox.ts";
import { Wire, startClient } from "../clients.ts";
import { authorize, goOffline, openPumps, put } from "../collection/collections.ts";

useIndexedDb();

const stored = (client) => until(() => uploads(client).state.pending.every((file) => file.stored));
const keysOf = async (client) => (await filesOf(client).cache.list()).map(({ key }) => key).toSorted();

async function visit(peer, offline) {
  const client = startClient({ peers: [peer.url], token: "ann", offline });
  const pumps = collection(client, "pumps/");
  await until(() => pumps.state.connection === "connected");
  return { client, pumps };
}

async function photograph({ client, pumps }, name) {
  const id = addFile(client, name, new Blob(["photo"]));
  await pumps.patch(name, { photos: { [id]: true } });
  return id;
}

it("[WEB110] a record that is seen to be erased takes its copies along at once", async () => {
  const peer = await startPeer({ authorize });
  const device = await visit(peer, randomUUID());
  const ids = [await photograph(device, "pumps/1"), await photograph(device, "pumps/2")];
  await uploads(device.client).saved();
  await peer.erase("pumps/1");
  await expect.poll(() => keysOf(device.client)).toEqual([ids[1]]);
});

it("[WEB113] a record returns to a peer with its files, and a refused one leaves them in the outbox", async () => {
  const [lost, offline] = [await startPeer({ authorize, cluster: "works" }), randomUUID()];
  const first = await visit(lost, offline);
  const ids = [await photograph(first, "pumps/1"), await photograph(first, "pumps/refused")];
  await outbox(first.client).saved();
  first.client.close();
  const validate = { "pumps/refused": () => "not this one" };
  const spare = await startPeer({ authorize, validate, cluster: "works" });
  const { client } = await visit(spare, offline);
  const box = outbox(client);
  await expect.poll(() => box.state.items).toMatchObject([{ kind: "file", id: ids[1], error: { code: "denied" } }]);
  expect(await idsOf(spare, "pumps/1")).toEqual([ids[0]]);
  expect(await (await fetch(await fileUrl(client, "pumps/refused", ids[1]))).text()).toBe("photo");
});

it("[WEB114] the files of a dropped creation are refused and stay, unless a new record refers to them", async () => {
  const [peer, offline] = [await startPeer({ authorize }), randomUUID()];
  await put(peer, "pumps/0", { old: true });
  const device = await goOffline(peer, { offline });
  const [dropped, reused] = [await photograph(device, "pumps/1"), await photograph(device, "pumps/1")];
  await device.pumps.discard("pumps/1");
  const later = await photograph(device, "pumps/1");
  await device.pumps.patch("pumps/1", { photos: { [reused]: true } });
  await stored(device.client);
  device.client.close();
  const { client } = await visit(peer, offline);
  const box = outbox(client);
  await expect.poll(() => box.state.items).toMatchObject([{ id: dropped, error: { code: "deleted" } }]);
  expect((await idsOf(peer, "pumps/1")).toSorted()).toEqual([reused, later].toSorted());
  await box.discard(box.state.items[0]);
  await box.saved();
});

it("[WEB114] a file goes to a record that was created again with it before the first creation was dropped", async () => {
  const peer = await startPeer({
    authorize,
    validate: { "pumps/": ({ after }) => (after?.data.photos ? "no" : undefined) },
  });
  const { client, pumps } = await visit(peer, randomUUID());
  const id = await photograph({ client, pumps }, "pumps/1");
  await until(() => pumps.state.records[0]?.refused !== undefined);
  const codes = [];
  uploads(client).subscribe(({ pending }) => codes.push(pending[0]?.error?.code));
  await Promise.all([pumps.delete("pumps/1"), pumps.patch("pumps/1", { picture: id })]);
  await uploads(client).saved();
  expect(await idsOf(peer, "pumps/1")).toEqual([id]);
  expect(codes).not.toContain("deleted");
});

/** An offline page has created a record with a photo. */
async function photographDraft() {
  const peer = await startPeer({ authorize, query: false });
  const offline = randomUUID();
  const device = await goOffline(peer, { offline });
  await until(() => device.pumps.state.connection === "offline");
  await device.pumps.patch("pumps/1", { title: "Draft" });
  const id = await photograph(device, "pumps/1");
  await stored(device.client);
  return { ...device, peer, offline, id };
}

it.each(["delete", "discard"])("[WEB1201] a photo leaves with its unsent draft at another tab's %s", async (call) => {
  const { client, wire, offline } = await photographDraft();
  const other = openPumps([wire], { offline });
  await until(() => other.pumps.state.records[0]?.value.photos !== undefined);
  await other.pumps[call]("pumps/1");
  await until(() => uploads(client).state.saved);
  await Promise.all([outbox(client).saved(), outbox(other.client).saved()]);
  expect(await filesOf(client).store.listUnsent()).toEqual([]);
});

it("[WEB1201] such a photo returns if the same page names it in a new draft", async () => {
  const { client, pumps, peer, id, reconnect } = await photographDraft();
  await pumps.delete("pumps/1");
  await uploads(client).saved();
  await pumps.patch("pumps/1", { picture: id });
  await reconnect();
  await uploads(client).saved();
  expect(await idsOf(peer, "pumps/1")).toEqual([id]);
});

/** Makes the store throw this error for each Blob. */
function refuseBlobs(name) {
  const { put: store } = IDBObjectStore.prototype;
  const spy = vi.spyOn(IDBObjectStore.prototype, "put").mockImplementation(function (value, key) {
    if (value instanceof Blob) throw new DOMException("refused", name);
    return store.call(this, value, key);
  });
  onTestFinished(() => spy.mockRestore());
}

it("[WEB115] a file is stored as bytes where a Blob cannot be", async () => {
  const [{ peer }, offline] = [await startWithDocument({ authorize }), randomUUID()];
  const wire = await Wire.to(peer);
  wire.cut();
  refuseBlobs("UnknownError");
  const first = startClient({ peers: [wire.url], token: "ann", offline });
  const id = addFile(first, "a", new Blob(["photo"], { type: "image/png" }));
  await stored(first);
  first.close();
  await uploads(startClient({ peers: [peer.url], token: "ann", offline })).saved();
  expect([String(await read(peer, "a", id)), (await peer.files("a"))[0].type]).toEqual(["photo", "image/png"]);
});

it.each([
  ["TimeoutError", 1],
  ["QuotaExceededError", 0],
])("[WEB115] after a %s, the device has %i copies left", async (name, count) => {
  const { peer } = await startWithDocument({ authorize });
  await peer.addFile("a", Buffer.from("theirs"), { id: "seen" });
  const [wire, offline] = [await Wire.to(peer), randomUUID()];
  const first = startClient({ peers: [wire.url], token: "ann", offline });
  await fileUrl(first, "a", "seen");
  first.close();
  wire.cut();
  refuseBlobs(name);
  const client = startClient({ peers: [wire.url], token: "ann", offline });
  addFile(client, "a", new Blob(["mine"]));
  await until(() => uploads(client).state.storageError?.cause.name === name);
  expect(await keysOf(client)).toHaveLength(count);
});

it("[WEB116] in React Native, a file is added as bytes and shown by a data URL", async () => {
  const { peer } = await startWithDocument({ authorize });
  vi.stubGlobal("navigator", { product: "ReactNative" });
  onTestFinished(() => void vi.unstubAllGlobals());
  const visitor = () => startClient({ peers: [peer.url], token: "ann", offline: randomUUID() });
  const client = visitor();
  const photo = Uint8Array.from({ length: 200_000 }, (_, index) => index % 251);
  const url = `data:image/jpeg;base64,${Buffer.from(photo).toString("base64")}`;
  const id = addFile(client, "a", { bytes: photo, type: "image/jpeg", filename: "seal.jpg" });
  photo.fill(0);
  await uploads(client).saved();
  expect(await peer.files("a")).toMatchObject([{ id, filename: "seal.jpg", type: "image/jpeg" }]);
  expect([await fileUrl(client, "a", id), await fileUrl(visitor(), "a", id)].map((one) => one === url)).toEqual([
    true,
    true,
  ]);
  expect(() => addFile(client, "a", { bytes: photo, type: "jpeg" })).toThrow("media type");
});
