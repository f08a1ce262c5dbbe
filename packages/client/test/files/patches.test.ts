/** A file waits for the patch that names it, and goes wherever that ends. */
import { expect, it } from "vitest";
import { cut, heal, split } from "@yarrow/core/test/features/conflicts/outage.ts";
import { idsOf } from "@yarrow/core/test/features/files/helpers.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { addFile, uploads } from "../../src/files.ts";
import { filesOf } from "../../src/files/client-files.ts";
import { SMALL_FILE_BYTES } from "../../src/files/limits.ts";
import { outbox } from "../../src/outbox.ts";
import { startClient } from "../clients.ts";
import { authorize, goOffline, intercept, loadPumps, put, stored } from "../collection/collections.ts";

useIndexedDb();

const NAME = "pumps/1";
const photo = new Blob(["photo"]);
const validate = {
  "pumps/": ({ before, after }) => (before?.data.signed && after?.data.signed ? "Signed" : undefined),
};
const tried = (client) => until(() => uploads(client).state.pending.every((file) => file.error && file.stored));

/** The record is signed while Ann adds a photo offline, so the rule refuses her patch. */
async function refusePhoto() {
  const [peer, offline] = [await startPeer({ authorize, validate, query: false }), crypto.randomUUID()];
  await put(peer, NAME, { hours: 1 });
  const { client, pumps, wire } = await goOffline(peer, { offline });
  const id = addFile(client, NAME, photo);
  await pumps.patch(NAME, { photos: { [id]: true } });
  await put(peer, NAME, { signed: true });
  wire.mode = "up";
  await until(() => pumps.state.records[0].refused !== undefined);
  return { peer, offline, client, pumps, id };
}

it("[ATT370] a file waits for its refused patch, also in a page without collections, and others are sent", async () => {
  const { peer, offline, client, id } = await refusePhoto();
  await tried(client);
  client.close();
  const next = startClient({ peers: [peer.url], token: "ann", offline });
  await until(() => !!uploads(next).state.pending[0]?.error?.message.includes("has not received"));
  const unnamed = addFile(next, NAME, photo);
  await expect.poll(() => idsOf(peer, NAME)).toEqual([unnamed]);
  await put(peer, NAME, { signed: null });
  const { client: last } = await loadPumps([peer], { offline });
  await outbox(last).saved();
  expect((await idsOf(peer, NAME)).toSorted()).toEqual([id, unnamed].toSorted());
});

it("[ATT370] the file of a discarded patch stays in the outbox until it is named again", async () => {
  const { peer, offline, client, pumps, id } = await refusePhoto();
  await pumps.discard(NAME);
  await expect.poll(() => outbox(client).state.items).toMatchObject([{ id, error: { code: "deleted" } }]);
  client.close();
  await put(peer, NAME, { signed: null });
  const answers: number[] = [];
  intercept(async (url, _, send) => {
    const response = await send();
    if (/\/(files|uploads)\//.test(url)) answers.push(response.status);
    return response;
  });
  const next = await loadPumps([peer], { offline });
  const box = outbox(next.client);
  await until(() => answers.length > 0);
  expect(box.state.items).toMatchObject([{ id, error: { code: "deleted" } }]);
  expect(await idsOf(peer, NAME)).toEqual([]);
  await next.pumps.patch(NAME, { picture: id });
  await box.saved();
  expect(await idsOf(peer, NAME)).toEqual([id]);
});

it("[ATT370] a file is sent although a later patch replaces its id before either is saved", async () => {
  const peer = await startPeer({ authorize, query: false });
  await put(peer, NAME, { hours: 1 });
  const { client, pumps, reconnect } = await goOffline(peer);
  const id = addFile(client, NAME, photo);
  await pumps.patch(NAME, { photo: id });
  await pumps.patch(NAME, { photo: null });
  await reconnect();
  await outbox(client).saved();
  expect([await stored(peer, NAME), await idsOf(peer, NAME)]).toEqual([{ hours: 1 }, [id]]);
});

it("[ATT93] a file reaches a new record whose first patch changes nothing at the peer", async () => {
  const peer = await startPeer({ authorize, query: false });
  const { client, pumps, reconnect } = await goOffline(peer, { offline: crypto.randomUUID() });
  await pumps.patch(NAME, { hours: 1 });
  const id = addFile(client, NAME, photo);
  await put(peer, NAME, { hours: 1 });
  await reconnect();
  await uploads(client).saved();
  expect(await idsOf(peer, NAME)).toEqual([id]);
});

/** Ann's photo is sent while her form is open, and the office then renames the record. */
async function renameUnderForm() {
  const peer = await startPeer({ authorize, query: false });
  await put(peer, NAME, { hours: 1 });
  const { client, pumps } = await loadPumps([peer], { offline: crypto.randomUUID() });
  const id = addFile(client, NAME, photo);
  await uploads(client).saved();
  await peer.rename(NAME, "archive/1");
  await until(() => pumps.state.records.length === 0);
  return { peer, client, pumps, id };
}

it("[ATT371] a sent file is sent again to the new record in which its patch ends", async () => {
  const { peer, client, pumps, id } = await renameUnderForm();
  await pumps.patch(NAME, { photo: id });
  await uploads(client).saved();
  expect(await idsOf(peer, NAME)).toEqual([id]);
});

it("[ATT371] that file is reported if the device no longer has it", async () => {
  const { client, pumps, id } = await renameUnderForm();
  await filesOf(client).cache.forget(id);
  await pumps.patch(NAME, { photo: id });
  await expect(uploads(client).saved()).rejects.toMatchObject({ code: "storage" });
});

it("[ATT371] that file stays unsent when the page learns more about its cached copy", async () => {
  const peer = await startPeer({ authorize, validate, query: false });
  const { client, pumps } = await loadPumps([peer], { offline: crypto.randomUUID(), where: { open: true } });
  // No list shows this record, so the copy has no writers until a document of the name has loaded.
  await put(peer, NAME, { hours: 1 });
  const id = addFile(client, NAME, photo);
  await uploads(client).saved();
  await peer.rename(NAME, "archive/1");
  await put(peer, NAME, { signed: true });
  await pumps.patch(NAME, { photo: id, open: true });
  await until(() => uploads(client).state.pending[0]?.stored);
  const document = client.open(NAME);
  await until(() => document.state.loaded);
  expect(await filesOf(client).store.read(id)).toMatchObject({ etag: undefined });
  await pumps.patch(NAME, { signed: null });
  await outbox(client).saved();
  expect(await idsOf(peer, NAME)).toEqual([id]);
});

it("[ATT371] a sent file stays sent if its own record names it", async () => {
  const peer = await startPeer({ authorize, query: false });
  await put(peer, NAME, { hours: 1 });
  const { client, pumps } = await loadPumps([peer]);
  const id = addFile(client, NAME, photo);
  await uploads(client).saved();
  const patched = pumps.patch(NAME, { photo: id });
  expect(uploads(client).state.saved).toBe(true);
  await patched;
});

it("[ATT372] a file goes to both names that two sites have given its record", async () => {
  const peers = await split(2, { authorize, query: false });
  const names = ["archive/1", "done/1"];
  await put(peers[0], NAME, { hours: 1 });
  await heal(peers);
  const { client, pumps, reconnect } = await goOffline(peers[0]);
  const id = addFile(client, NAME, photo);
  await pumps.patch(NAME, { photo: id });
  await cut(peers);
  for (const [at, peer] of peers.entries()) await peer.rename(NAME, names[at]);
  await heal(peers);
  await reconnect();
  await uploads(client).saved();
  for (const name of names)
    expect([await stored(peers[0], name), await idsOf(peers[0], name)]).toEqual([{ hours: 1, photo: id }, [id]]);
});

it("[ATT92] a large file that a patch moves during its upload is not continued at the earlier record", async () => {
  const peer = await startPeer({ authorize, query: false });
  await put(peer, NAME, { hours: 1 });
  const { client, pumps } = await loadPumps([peer]);
  const [created, moved] = [Promise.withResolvers(), Promise.withResolvers()];
  intercept(async (url, _, send) => {
    const response = await send();
    if (!url.includes("/uploads/")) return response;
    created.resolve();
    return moved.promise.then(() => response);
  });
  const id = addFile(client, NAME, new Blob([new Uint8Array(2 * SMALL_FILE_BYTES)]));
  await created.promise;
  await peer.rename(NAME, "archive/1");
  await until(() => pumps.state.records.length === 0);
  await pumps.patch(NAME, { photo: id });
  moved.resolve();
  await outbox(client).saved();
  expect(await idsOf(peer, NAME)).toEqual([id]);
});
