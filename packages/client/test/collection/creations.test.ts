/** New records that several tabs, documents or sites have a part in. */
import { expect, it, vi } from "vitest";
import * as Y from "yjs";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { settle, startLine, startPeer, until } from "@yarrow/core/test/peers.ts";
import { writersOf } from "../../src/collection/updates.ts";
import { Wire, startClient } from "../clients.ts";
import { authorize, base64, goOffline, inStore, loadPumps, post, put, shown, stateOf, stored } from "./collections.ts";

useIndexedDb();

const NAME = "pumps/1";
const EMPTY = stateOf({});

it("[COL69] a record that is created again takes nothing from the document of the deleted one", async () => {
  const peer = await startPeer({ authorize, query: false });
  const { client, pumps } = await goOffline(peer);
  await until(() => pumps.state.connection === "offline");
  const pump = client.open(NAME);
  await pumps.patch(NAME, { draft: "deleted" });
  pump.doc.getMap("data").set("draft", "deleted");
  await pumps.delete(NAME);
  await pumps.patch(NAME, { note: "new" });
  await pumps.patch(NAME, { hours: 1 });
  expect(shown(pumps)[1]).toEqual({ note: "new", hours: 1 });
  expect(pump.doc.getMap("data").toJSON()).toEqual({ draft: "deleted" });
});

it.each([
  ["deleted", (peer) => peer.delete(NAME), {}],
  ["renamed", (peer) => peer.rename(NAME, "pumps/2"), {}],
  ["replaced", (peer) => peer.delete(NAME).then(() => put(peer, NAME, { hours: 1 })), { hours: 1 }],
])("[COL69] a deletion with the content of a %s record does not hold up later changes", async (_, end, others) => {
  const peer = await startPeer({ authorize, query: false });
  const old = stateOf({ note: "old" });
  await peer.importUpdate(NAME, old);
  await end(peer);
  const offline = crypto.randomUUID();
  const update = stateOf({ note: "new" });
  const [creator] = writersOf(update);
  const edits = [
    { id: "a", order: 1, incarnation: 2, base: old },
    { id: "b", order: 2, incarnation: 4, base: EMPTY, update, creator, client: creator },
  ];
  await inStore(offline, (stores) => {
    for (const edit of edits) stores.edits.put({ ...edit, name: NAME, prefix: "pumps/" }, edit.id);
  });
  const { pumps } = await loadPumps([peer], { offline });
  await pumps.saved();
  expect(await stored(peer, NAME)).toEqual({ ...others, note: "new" });
  expect(await stored(peer, "pumps/2")).toBeUndefined();
});

it.each([0, 1])("[COL70] the losing value is listed if two tabs create a refused record %i ms apart", async (gapMs) => {
  const validate = { "pumps/": ({ after }) => (after.data.price ? undefined : "No price") };
  const peer = await startPeer({ authorize, validate, query: false });
  const offline = crypto.randomUUID();
  const wire = await Wire.to(peer);
  const tabs = [(await loadPumps([wire], { offline })).pumps, (await loadPumps([wire], { offline })).pumps];
  const startedAt = Date.now();
  const patches = tabs.map((pumps, tab) => {
    const clock = vi.spyOn(Date, "now").mockReturnValue(startedAt + tab * gapMs);
    const patched = pumps.patch(NAME, { note: `tab ${tab}`, [tab]: true });
    clock.mockRestore();
    return patched;
  });
  await Promise.all(patches);
  const [pumps] = tabs;
  await until(() => shown(pumps)[1][1]);
  await expect(pumps.saved()).rejects.toMatchObject({ code: "invalid" });
  await pumps.patch(NAME, { price: 1 });
  await until(() => tabs.every(({ state }) => state.saved));
  await settle(peer);
  const { note } = await stored(peer, NAME);
  const conflicts = await peer.conflicts();
  expect(conflicts).toMatchObject([{ path: ["note"], value: note === "tab 0" ? "tab 1" : "tab 0" }]);
  await peer.restoreConflict(NAME, conflicts[0].id);
  expect((await stored(peer, NAME)).note).toBe(conflicts[0].value);
});

it("[COL71] a record that a device has created at two disconnected sites is renamed as one", async () => {
  const [office, shop] = await startLine(2, { authorize, query: false });
  await settle(office, shop);
  await shop.pauseLinks(true);
  const update = stateOf({ note: "new" });
  const [creator] = writersOf(update);
  const writes = [{ name: NAME, incarnation: 0, base: base64(EMPTY), update: base64(update), creator }];
  for (const peer of [office, shop]) await post(peer, "/documents?prefix=pumps/", { writes });
  await put(shop, NAME, { hours: 1 });
  const photo = await shop.addFile(NAME, Buffer.from("photo"), { filename: "photo.jpg" });
  await office.rename(NAME, "pumps/2");
  await shop.pauseLinks(false);
  await settle(office, shop);
  expect(await office.files("pumps/2")).toMatchObject([{ id: photo.id }]);
  expect(await stored(office, "pumps/2")).toEqual({ note: "new", hours: 1 });
});

/** A tab's document has this creation from another site, and sends it in a session of its own. */
async function bring(peer, update) {
  const document = startClient({ peers: [peer.url], token: "ann" }).open(NAME);
  await until(() => document.state.connection === "connected");
  Y.applyUpdate(document.doc, update);
  await expect.poll(() => stored(peer, NAME)).toMatchObject({ note: "new" });
  document.close();
}

async function createAtOffice() {
  const [office, shop] = await startLine(2, { authorize, query: false });
  await settle(office, shop);
  await shop.pauseLinks(true);
  const update = stateOf({ note: "new" });
  const [creator] = writersOf(update);
  const writes = [{ name: NAME, incarnation: 0, base: base64(EMPTY), update: base64(update), creator }];
  await post(office, "/documents?prefix=pumps/", { writes });
  const reconnect = () => shop.pauseLinks(false).then(() => settle(office, shop));
  return { office, shop, update, reconnect };
}

it.each(["office", "shop"])(
  "[LIN15] a record that its document has brought to a second site follows a rename at the %s",
  async (site) => {
    const { office, shop, update, reconnect } = await createAtOffice();
    await bring(shop, update);
    const [renaming, other] = site === "office" ? [office, shop] : [shop, office];
    await put(other, NAME, { hours: 1 });
    const photo = await other.addFile(NAME, Buffer.from("photo"), { filename: "photo.jpg" });
    await renaming.rename(NAME, "pumps/2");
    await reconnect();
    expect(await renaming.files("pumps/2")).toMatchObject([{ id: photo.id }]);
    expect(await stored(renaming, "pumps/2")).toEqual({ note: "new", hours: 1 });
  },
);

it("[LIN10] another record that such a document has only met at the shop does not follow the rename", async () => {
  const { office, shop, update, reconnect } = await createAtOffice();
  await put(shop, NAME, { owner: "bob" });
  await shop.addFile(NAME, Buffer.from("photo"), { filename: "photo.jpg" });
  await bring(shop, update);
  await office.rename(NAME, "pumps/2");
  await reconnect();
  expect(await office.files("pumps/2")).toEqual([]);
  expect(await stored(office, "pumps/2")).toEqual({ note: "new" });
});

/** Ann has typed a new record offline. The function opens her copy in a new page, which has yet to reach its peer. */
async function typeBeforeReload() {
  const [office, shop] = await startLine(2, { authorize, query: false });
  await settle(office, shop);
  await shop.pauseLinks(true);
  const offline = crypto.randomUUID();
  const openPage = async (peer) => {
    const wire = await Wire.to(peer);
    wire.cut();
    const client = startClient({ peers: [wire.url], token: "ann", offline });
    const document = client.open(NAME);
    await until(() => document.state.storage === "ready");
    const connect = async () => {
      wire.mode = "up";
      await expect.poll(() => stored(peer, NAME)).toEqual({ note: "new" });
      client.close();
    };
    return { client, document, connect };
  };
  const first = await openPage(office);
  first.document.doc.getMap("data").set("note", "new");
  first.client.close();
  const reconnect = () => shop.pauseLinks(false).then(() => settle(office, shop));
  return { office, shop, openPage, reconnect };
}

it("[LIN801] a record that later pages bring to two sites follows a rename at one", async () => {
  const { office, shop, openPage, reconnect } = await typeBeforeReload();
  for (const page of [await openPage(office), await openPage(shop)]) await page.connect();
  await put(shop, NAME, { hours: 1 });
  const photo = await shop.addFile(NAME, Buffer.from("photo"), { filename: "photo.jpg" });
  await office.rename(NAME, "pumps/2");
  await reconnect();
  expect(await office.files("pumps/2")).toMatchObject([{ id: photo.id }]);
  expect(await stored(office, "pumps/2")).toEqual({ note: "new", hours: 1 });
});

it("[LIN801] [LIN10] such a record does not follow the rename of another one", async () => {
  const { office, shop, openPage, reconnect } = await typeBeforeReload();
  await (await openPage(shop)).connect();
  await shop.addFile(NAME, Buffer.from("photo"), { filename: "photo.jpg" });
  await put(office, NAME, { owner: "bob" });
  await office.rename(NAME, "pumps/2");
  await reconnect();
  expect(await office.files("pumps/2")).toEqual([]);
  expect(await stored(office, "pumps/2")).toEqual({ owner: "bob" });
});
