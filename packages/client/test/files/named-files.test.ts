/** A file goes to the record that names it, also where that is not the document which the page has shown. */
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { cut, heal, split } from "@yarrow/core/test/features/conflicts/outage.ts";
import { idsOf } from "@yarrow/core/test/features/files/helpers.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { addFile, uploads } from "../../src/files.ts";
import { outbox } from "../../src/outbox.ts";
import { Wire, startClient } from "../clients.ts";
import { authorize, loadPumps, put, shown, stored } from "../collection/collections.ts";

useIndexedDb();

const NAME = "pumps/1";
const RENAMED = "archive/1";
const photo = new Blob(["photo"]);
const validate = { "pumps/": ({ after }) => (after?.data.hours > 24 ? "Too many hours" : undefined) };
const tried = (client) => until(() => uploads(client).state.pending.every(({ error, stored }) => error && stored));

/** The record is open as a document, and outside the selection. The device has just lost its network. */
async function openEditor() {
  const peer = await startPeer({ authorize, query: false });
  await put(peer, NAME, { status: "paid" });
  const wire = await Wire.to(peer);
  const { client, pumps } = await loadPumps([wire], { where: { status: "open" }, offline: crypto.randomUUID() });
  const document = client.open(NAME);
  await until(() => document.state.connection === "connected" && document.state.storage === "ready");
  wire.cut();
  const reconnect = async () => {
    wire.mode = "up";
    await pumps.saved();
    await uploads(client).saved();
  };
  return { peer, client, pumps, data: document.doc.getMap("data"), reconnect };
}

/** A rule refuses Ann's new record, and Bob then takes its name. */
async function meetRival(peer) {
  const { client, pumps } = await loadPumps([peer], { offline: crypto.randomUUID() });
  await pumps.patch(NAME, { hours: 25 });
  await until(() => pumps.state.records[0].refused !== undefined);
  await put(peer, NAME, { owner: "bob" });
  await until(() => shown(pumps)[1].owner === "bob");
  return { client, pumps };
}

async function photographBesideRival(peer) {
  const { client, pumps } = await meetRival(peer);
  const id = addFile(client, NAME, photo);
  await pumps.patch(NAME, { photo: id });
  await expect(pumps.saved()).rejects.toMatchObject({ code: "invalid" });
  await tried(client);
  return { client, pumps, id };
}

it.each([
  ["erased", (peer) => peer.erase(NAME)],
  ["deleted", (peer) => peer.delete(NAME)],
  ["renamed", (peer) => peer.rename(NAME, RENAMED)],
])("[ATT92] a file goes with the patch that names it if its open document was %s", async (_, end) => {
  const { peer, client, pumps, reconnect } = await openEditor();
  await end(peer);
  const id = addFile(client, NAME, photo);
  // No patch names this one, so it shares the fate of the document.
  addFile(client, NAME, photo);
  await pumps.patch(NAME, { photo: id });
  await reconnect();
  expect(await stored(peer, NAME)).toEqual({ photo: id });
  expect(await idsOf(peer, NAME)).toEqual([id]);
  expect(await idsOf(peer, RENAMED)).not.toContain(id);
});

it.each(["before", "after"])("[ATT92] an open document keeps a file that it names %s the patch", async (when) => {
  const { peer, client, pumps, data, reconnect } = await openEditor();
  await peer.rename(NAME, RENAMED);
  const id = addFile(client, NAME, photo);
  if (when === "before") data.set("picture", id);
  await pumps.patch(NAME, { photo: id });
  if (when === "after") data.set("picture", id);
  await reconnect();
  expect(await idsOf(peer, RENAMED)).toEqual([id]);
  expect(await idsOf(peer, NAME)).toEqual([]);
});

it("[ATT92] the file of an erased document does not return because another user names it", async () => {
  const { peer, client, pumps, reconnect } = await openEditor();
  const id = addFile(client, NAME, photo);
  await peer.erase(NAME);
  await put(peer, NAME, { status: "open", photo: id });
  await pumps.patch(NAME, { hours: 1 });
  await reconnect();
  expect(await idsOf(peer, NAME, { deleted: true })).toEqual([]);
});

it.each(["stays", "is renamed"])("[ATT93] a file waits for a refused record whose rival %s", async (fate) => {
  const peer = await startPeer({ authorize, validate, query: false });
  const { client, pumps, id } = await photographBesideRival(peer);
  expect(await idsOf(peer, NAME)).toEqual([]);
  if (fate === "is renamed") await peer.rename(NAME, RENAMED);
  await until(() => "owner" in shown(pumps)[1] === (fate === "stays"));
  await pumps.patch(NAME, { hours: 24 });
  await outbox(client).saved();
  expect(await stored(peer, NAME)).toMatchObject({ photo: id });
  expect(await idsOf(peer, NAME)).toEqual([id]);
  expect(await idsOf(peer, RENAMED)).toEqual([]);
});

it("[ATT93] a file stays with its patch if that is corrected just as the rival is renamed", async () => {
  const peer = await startPeer({ authorize, validate, query: false });
  const { client, pumps, id } = await photographBesideRival(peer);
  await peer.rename(NAME, RENAMED);
  await pumps.patch(NAME, { hours: 24 });
  await outbox(client).saved();
  const names = [NAME, RENAMED];
  const named = await Promise.all(names.map(async (name) => [(await stored(peer, name))?.photo ?? []].flat()));
  expect(named.flat()).toEqual([id]);
  expect(await Promise.all(names.map((name) => idsOf(peer, name)))).toEqual(named);
});

it("[ATT93] a file goes to the rival if the user writes its id into the rival's open document", async () => {
  const peer = await startPeer({ authorize, validate, query: false });
  const { client } = await meetRival(peer);
  const document = client.open(NAME);
  await until(() => document.state.connection === "connected");
  const id = addFile(client, NAME, photo);
  document.doc.getMap("data").set("picture", id);
  await uploads(client).saved();
  expect(await idsOf(peer, NAME)).toEqual([id]);
});

it("[ATT93] the file of a discarded record is reported, and does not go to its rival", async () => {
  const peer = await startPeer({ authorize, validate, query: false });
  const { client, pumps } = await photographBesideRival(peer);
  await pumps.discard(NAME);
  await expect(uploads(client).saved()).rejects.toMatchObject({ code: "deleted" });
  expect(await idsOf(peer, NAME)).toEqual([]);
});

it("[ATT93] the file of a record that is created again waits at a peer that still has the rival", LONG, async () => {
  const [office, shop] = await split(2, { authorize, validate, query: false });
  await put(office, NAME, { owner: "bob" });
  await heal([office, shop]);
  await cut([office, shop]);
  const wire = await Wire.to(office);
  wire.cut();
  const offline = crypto.randomUUID();
  const client = startClient({ peers: [wire.url], token: "ann", offline });
  const pumps = collection(client, "pumps/");
  await until(() => pumps.state.connection === "offline");
  await pumps.patch(NAME, { hours: 25 });
  addFile(client, NAME, photo);
  await office.rename(NAME, RENAMED);
  wire.mode = "up";
  await until(() => pumps.state.records[0]?.refused !== undefined);
  await tried(client);
  client.close();

  const next = startClient({ peers: [shop.url], token: "ann", offline });
  await until(() => uploads(next).state.storage === "ready");
  await tried(next);
  expect(await idsOf(shop, NAME)).toEqual([]);
});
