/** Edits that another page than their own sends to a peer keep their author. */
import { randomUUID } from "node:crypto";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { byName } from "@yarrow/core/test/features/versions/helpers.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { settle, startLine, startPeer, until } from "@yarrow/core/test/peers.ts";
import { Acknowledgements } from "../../src/document/acknowledgements.ts";
import { OwnClients } from "../../src/document/own-clients.ts";
import { outbox } from "../../src/outbox.ts";
import { Wire, startClient, textOf } from "../clients.ts";
import { openStorage } from "../sqlite/databases.ts";

useIndexedDb();

const OPTIONS = { authors: true, authorize: byName };
const append = (note, text) => textOf(note).insert(textOf(note).length, text);

async function runsAt(peer, name = "note") {
  await settle(peer);
  return (await peer.authors(name, { root: "body" })).runs.map(({ by, text }) => `${by}: ${text}`);
}

/** Bob's device has Ann's note, and has lost its network. */
async function startDevice(peer, storage?) {
  await peer.write("note", "Ann.", { format: "text", root: "body", principal: "ann" });
  const wire = await Wire.to(peer);
  const options = { peers: [wire.url], token: "bob", offline: randomUUID(), storage };
  const openPage = async (changes = {}) => {
    const client = startClient({ ...options, ...changes });
    const note = client.open("note");
    await until(() => note.state.storage === "ready" && note.state.loaded);
    return { client, note };
  };
  const first = await openPage();
  wire.cut();
  first.client.close();
  return {
    wire,
    openPage,
    /** A page that edits the note offline, and is closed. */
    async visit(edit) {
      const { client, note } = await openPage();
      edit(note);
      client.close();
    },
    /** A page that has the network again, and does not open the note. */
    async send() {
      const client = startClient({ ...options, peers: [peer.url] });
      await outbox(client).saved();
      client.close();
    },
  };
}

describe.each(["IndexedDB", "SQLite"])("on %s", (kind) => {
  const start = async () => {
    const peer = await startPeer(OPTIONS);
    return { peer, ...(await startDevice(peer, kind === "SQLite" ? openStorage().storage : undefined)) };
  };

  it("[WHO91] the text of several offline visits is their user's, and an applied update is not", async () => {
    const { peer, visit, send } = await start();
    await visit((note) => append(note, " One."));
    await visit(() => {});
    await visit((note) => {
      append(note, " Two.");
      const other = new Y.Doc();
      Y.applyUpdate(other, Y.encodeStateAsUpdate(note.doc));
      append({ doc: other }, " Eve.");
      note.doc.transact(() => Y.applyUpdate(note.doc, Y.encodeStateAsUpdate(other)));
    });
    await send();
    expect(await runsAt(peer)).toEqual(["ann: Ann.", "bob:  One. Two.", "undefined:  Eve."]);
  });

  it("[WHO91] the ids are forgotten once their edits are saved", async () => {
    const { peer, visit, openPage } = await start();
    await visit((note) => append(note, " One."));
    const offline = await openPage();
    expect(offline.note.ownClients.unsaved().size).toBe(1);
    offline.client.close();
    const online = await openPage({ peers: [peer.url] });
    await online.note.saved();
    online.client.close();
    const { note } = await openPage();
    expect(note.ownClients.unsaved().size).toBe(0);
    const schema = { updates: { autoIncrement: true }, custom: {} };
    const { storage } = (await openPage()).client;
    const readKeys = ({ custom }) => custom.getAllKeys();
    const keys = await storage.visit(`${storage.namespace}note`, schema, readKeys, () => false);
    expect(keys).toContain(note.id);
    expect(keys).not.toContain(`${note.id}:clients`);
  });
});

it("[WHO91] the history and the event's editors name the user at every peer, without authors", LONG, async () => {
  const peers = await startLine(2, { authorize: byName });
  const { visit, send } = await startDevice(peers[0]);
  await visit((note) => {
    textOf(note).delete(3, 1);
    append(note, " and Bob.");
  });
  const editors = peers.map(() => new Set());
  for (const [index, peer] of peers.entries())
    await peer.consume(`revisions-${index}`, (event) => event.editors.forEach((user) => editors[index].add(user)));
  await send();
  await settle(...peers);
  for (const [index, peer] of peers.entries()) {
    const { entries } = await peer.history("note");
    const writers = entries.flatMap((entry) => entry.writers.map(({ principal }) => principal));
    expect(new Set(writers)).toEqual(new Set(["ann", "bob"]));
    expect(editors[index]).toContain("bob");
  }
});

it("[WHO91] a connected tab names the user for what it sends for a tab without a connection", async () => {
  const peer = await startPeer(OPTIONS);
  const { openPage } = await startDevice(peer);
  const [cutOff, connected] = [await openPage(), await openPage({ peers: [peer.url] })];
  await until(() => connected.note.state.connection === "connected");
  append(cutOff.note, " Bob.");
  await until(() => textOf(connected.note).length > 4);
  await connected.note.saved();
  expect(await runsAt(peer)).toEqual(["ann: Ann.", "bob:  Bob."]);
});

it("[WHO91] offline text keeps its author when it follows a rename", async () => {
  const peer = await startPeer(OPTIONS);
  const { visit, send } = await startDevice(peer);
  await visit((note) => append(note, " Bob."));
  await peer.rename("note", "moved");
  await send();
  expect(await runsAt(peer, "moved")).toEqual(["ann: Ann.", "bob:  Bob."]);
});

it("[WHO91] declaring another user's id changes no author of text that the peer has", async () => {
  const peer = await startPeer(OPTIONS);
  const { openPage, wire } = await startDevice(peer);
  const { note } = await openPage();
  const [ann] = note.doc.store.clients.keys();
  note.ownClients.add(new Map([[ann, 1_000]]));
  append(note, " Bob.");
  note.exchange.keepOriginal(Y.encodeStateAsUpdate(note.doc));
  wire.mode = "up";
  note.reconnect();
  await note.saved();
  expect(await runsAt(peer)).toEqual(["ann: Ann.", "bob:  Bob."]);
});

it("[WHO91] a client declares at most 256 ids", () => {
  const clients = new OwnClients({ doc: new Y.Doc(), acknowledgements: new Acknowledgements() });
  clients.add(new Map(Array.from({ length: 300 }, (_, client) => [client, 1])));
  expect(clients.unsaved().size).toBe(256);
});
