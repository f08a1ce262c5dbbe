/** A name that has had several documents, and sites that have not heard of all of them. */
import { randomUUID } from "node:crypto";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { settle, startLine, startPeer, temporaryFolder, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { Wire, keptTexts, openConnected, startClient, storedText, textOf } from "../clients.ts";

useIndexedDb();

const NAME = "jobs/1";
const read = (note) => textOf(note).toJSON();
const isTurnedAway = ({ state }) => /has not received the end/.test(state.error?.message);

function write(peer, text) {
  const doc = new Y.Doc();
  textOf({ doc }).insert(0, text);
  doc.getMap("data").set("title", text);
  return peer.importUpdate(NAME, Y.encodeStateAsUpdate(doc));
}

/** The disconnected shop has ended the job that the office still has. */
async function divideSites(end = (shop) => shop.rename(NAME, "done/1")) {
  const [office, shop] = await startLine(2, { authorize: () => ({ user: "ann", access: "write" }), query: false });
  await write(office, "old");
  await settle(office, shop);
  await shop.pauseLinks(true);
  await until(() => office.status().links.every(({ state }) => state !== "open"));
  await end(shop);
  return { office, shop, link: () => shop.pauseLinks(false).then(() => settle(office, shop)) };
}

describe("a site that lacks the end of the name's earlier document", () => {
  it.each([
    ["a rename", (shop) => shop.rename(NAME, "done/1")],
    ["a deletion", (shop) => shop.delete(NAME)],
    ["an erasure", (shop) => shop.erase(NAME)],
  ])("[INC120] takes the new document only once it has heard of %s", async (_, end) => {
    const { office, shop, link } = await divideSites(end);
    const wire = await Wire.to(shop);
    const note = await openConnected({ peers: [wire.url, office.url] }, NAME);
    textOf(note).insert(0, "new");
    await note.saved();
    wire.cut();
    textOf(note).insert(3, "er");
    await until(() => isTurnedAway(note));
    expect([await storedText(office, NAME), read(note)]).toEqual(["old", "newer"]);
    await link();
    note.reconnect();
    await note.saved();
    expect(await storedText(office, NAME)).toBe("newer");
    expect([undefined, "old"]).toContain(await storedText(office, "done/1"));
  });

  it("[INC120] [WEB360] turns away the offline copy of the new document", async () => {
    const { office, shop } = await divideSites();
    await write(shop, "new");
    const offline = randomUUID();
    const before = startClient({ peers: [shop.url], offline });
    const first = before.open(NAME);
    await until(() => first.state.connection === "connected");
    textOf(first).insert(3, "er");
    before.close();
    const note = startClient({ peers: [office.url], offline }).open(NAME);
    await until(() => isTurnedAway(note));
    expect([await storedText(office, NAME), read(note)]).toEqual(["old", "newer"]);
  });

  it("[INC120] [WEB360] turns away a document that has the new record from a list", async () => {
    const { office, shop } = await divideSites();
    await write(shop, "new");
    const [toShop, toOffice] = [await Wire.to(shop), await Wire.to(office)];
    toOffice.cut();
    const client = startClient({ peers: [toShop.url, toOffice.url] });
    const jobs = collection(client, "jobs/");
    await until(() => jobs.state.loaded);
    toShop.cut();
    const note = client.open(NAME);
    await until(() => note.state.loaded);
    toOffice.mode = "up";
    client.reconnect();
    await until(() => isTurnedAway(note));
    expect([await storedText(office, NAME), read(note)]).toEqual(["old", "new"]);
  });

  it("[INC120] turns the new document away after a restart, although it dials no peer", async () => {
    const options = { cluster: "test", discovery: false, query: false };
    const data = temporaryFolder();
    const stopped = await startPeer({ ...options, data });
    const shop = await startPeer({ ...options, peers: [stopped.url] });
    await settle(stopped, shop);
    await shop.pauseLinks(true);
    await stopped.close();
    await write(shop, "old");
    await shop.delete(NAME);
    await write(shop, "new");
    const office = await startPeer({ ...options, data });
    const wire = await Wire.to(shop);
    const note = await openConnected({ peers: [wire.url, office.url] }, NAME);
    wire.cut();
    await until(async () => isTurnedAway(note) || (await storedText(office, NAME)) === "new");
    expect(await storedText(office, NAME)).toBeUndefined();
  });

  it("[INC120] serves a tab that has no content yet", async () => {
    const { office, shop } = await divideSites();
    const wire = await Wire.to(shop);
    const note = await openConnected({ peers: [wire.url, office.url] }, NAME);
    wire.cut();
    await expect.poll(() => read(note)).toBe("old");
  });

  it("[WEB361] keeps its document apart from the new one in another tab, also in the store", async () => {
    const { office, shop } = await divideSites();
    await write(shop, "new");
    const offline = randomUUID();
    const wires = [await Wire.to(office), await Wire.to(shop)];
    for (const wire of wires) wire.cut();
    const tabs = wires.map(({ url }) => startClient({ peers: [url], offline }));
    const notes = tabs.map((tab) => tab.open(NAME));
    await until(() => notes.every(({ state }) => state.storage === "ready"));
    expect(notes[0].id).toBe(notes[1].id);
    for (const wire of wires) wire.mode = "up";
    for (const tab of tabs) tab.reconnect();
    await until(() => notes.every(({ state }) => state.connection === "connected"));
    for (const note of notes) textOf(note).insert(3, "!");
    await Promise.all(notes.map((note) => note.saved()));
    expect(notes[0].id).not.toBe(notes[1].id);
    expect(notes.map(read)).toEqual(["old!", "new!"]);
    for (const tab of tabs) tab.close();
    const next = startClient({ peers: [], offline }).open(NAME);
    await until(() => next.state.loaded);
    expect(["old!", "new!"]).toContain(read(next));
  });
});

it.each([
  ["is free", () => {}, undefined],
  ["has a new document", (shop) => write(shop, "new"), "new"],
])("[INC720] a site that has erased a name which %s takes no copy that it has never seen", async (_, next, text) => {
  const { office, shop, link } = await divideSites((site) => site.erase(NAME));
  await next(shop);
  await office.delete(NAME);
  await write(office, "secret");
  const wire = await Wire.to(office);
  const note = await openConnected({ peers: [wire.url, shop.url] }, NAME);
  wire.cut();
  const textAtShop = async () => (shop.documents().length ? storedText(shop, NAME) : undefined);
  await until(() => note.state.peer === shop.url || /rename unknown/.test(note.state.error?.message));
  expect([note.state.peer, await textAtShop()]).toEqual([undefined, text]);
  await link();
  note.reconnect();
  await until(() => note.state.connection === "deleted");
  expect(await textAtShop()).toBe(text);
});

it("[INC720] a draft that was begun before the erasure of its name is saved", async () => {
  const peer = await startPeer({ query: false });
  const wire = await Wire.to(peer);
  const note = await openConnected({ peers: [wire.url] }, NAME);
  wire.cut();
  textOf(note).insert(0, "draft");
  await write(peer, "old");
  await peer.erase(NAME);
  wire.mode = "up";
  note.reconnect();
  await note.saved();
  expect(await storedText(peer, NAME)).toBe("draft");
});

it("[WEB361] tabs that have opened an empty copy of a reused name still sync without a network", async () => {
  const peer = await startPeer({ query: false });
  await write(peer, "old");
  await peer.delete(NAME);
  const wire = await Wire.to(peer);
  const options = { peers: [wire.url], offline: randomUUID() };
  const notes = await Promise.all([openConnected(options, NAME), openConnected(options, NAME)]);
  wire.cut();
  textOf(notes[0]).insert(0, "new");
  await expect.poll(() => read(notes[1])).toBe("new");
});

it("[INC121] a session that has joined an empty name learns the incarnation of the document that arrives", async () => {
  const [office, shop] = await startLine(2, { query: false });
  await settle(office, shop);
  await shop.pauseLinks(true);
  await write(shop, "old");
  await shop.delete(NAME);
  await write(shop, "new");
  const note = await openConnected({ peers: [office.url] }, NAME);
  expect(note.exchange.incarnation).toBe(0);
  await shop.pauseLinks(false);
  await until(() => read(note) === "new");
  expect(note.exchange.incarnation).toBe(3);
});

it("[INC120] a peer that lags behind no other takes a document whatever its incarnation", async () => {
  const [lost, fresh] = await Promise.all([startPeer({ query: false }), startPeer({ query: false })]);
  await write(lost, "old");
  await lost.delete(NAME);
  await write(lost, "new");
  const wire = await Wire.to(lost);
  await openConnected({ peers: [wire.url, fresh.url] }, NAME);
  wire.cut();
  await expect.poll(() => storedText(fresh, NAME)).toBe("new");
});

it("[INC122] typing is kept if the tab's answer to the first sync arrives only during the hand-over", async () => {
  const peer = await startPeer({ query: false });
  await write(peer, "old");
  const note = startClient({ peers: [peer.url] }).open(NAME);
  // The line delays all that the tab sends from its first SyncStep2 on, and all that it receives after its sync.
  const sent = [];
  await new Promise((resolve) => note.provider.once("status", resolve));
  const channel = note.provider.ws;
  const { send, onmessage } = channel;
  channel.send = (message) =>
    sent.length || (message[0] === 0 && message[1] === 1) ? sent.push(message) : send(message);
  await until(() => note.state.connection === "connected");
  const request = Promise.withResolvers();
  channel.onmessage = (event) => (new Uint8Array(event.data)[0] === 0 ? request.resolve(event) : onmessage(event));
  await peer.delete(NAME);
  textOf(note).insert(3, " typed");
  onmessage(await request.promise);
  Object.assign(channel, { send, onmessage });
  for (const message of sent) send(message);
  await until(() => note.state.connection === "deleted");
  expect(await keptTexts(peer)).toEqual([`${NAME}: old typed`]);
});
