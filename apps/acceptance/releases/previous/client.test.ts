/** The real client of the previous release with a peer of the working tree, alone and beside today's client. */
import { text } from "node:stream/consumers";
import { describe, expect, it, onTestFinished } from "vitest";
import { connect } from "@yarrow/client";
import { collection } from "@yarrow/client/collection";
import { addFile, uploads } from "@yarrow/client/files";
import { outbox } from "@yarrow/client/outbox";
import { TRANSPORTS, Wire, storedText, textOf, useTransport } from "@yarrow/client/test/clients.ts";
import { loadPrevious } from "@yarrow/client/test/previous-release.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";

useIndexedDb();

const previous = loadPrevious();
const current = { connect, collection, addFile, uploads, outbox };
/** It takes several requests. */
const PHOTO = "photo".repeat(60_000);

const valuesOf = (records) => Object.fromEntries(records.map(({ name, value }) => [name, value]));
const ordersAt = async (peer) => valuesOf(await Array.fromAsync(peer.records({ prefix: "orders/" })));

async function startShop() {
  const peer = await startPeer({ authorize: () => ({ user: "ann", access: "manage" }) });
  await peer.write("note", "Monday", { format: "text", root: "body" });
  await peer.writeRecords([
    { name: "orders/1", value: { open: true } },
    { name: "orders/2", value: { open: false } },
  ]);
  return peer;
}

function openPage(release, { url }, offline?) {
  const client = release.connect({ peers: [url], token: "ann", offline });
  onTestFinished(() => client.close());
  return client;
}

describe.for(TRANSPORTS)("the previous client over %s", (transport) => {
  useTransport(transport);

  it("[API42] edits a document, shares its presence, and follows a rename", async () => {
    const peer = await startShop();
    const note = openPage(previous, peer).open("note");
    const other = openPage(current, peer).open("note");
    await until(() => note.state.loaded && other.state.loaded);
    expect(note.state.transport).toBe(transport);
    textOf(note).insert(0, "Since ");
    await note.saved();
    expect(await storedText(peer)).toBe("Since Monday");

    textOf(other).insert(textOf(other).length, "!");
    other.provider.awareness.setLocalState({ name: "Bob" });
    await expect.poll(() => textOf(note).toJSON()).toBe("Since Monday!");
    await expect.poll(() => [...note.provider.awareness.getStates().values()]).toContainEqual({ name: "Bob" });
    await peer.rename("note", "plan");
    await expect.poll(() => note.name).toBe("plan");
  });

  it("[API42] writes records, and follows a collection, a selection and a list", async () => {
    const peer = await startShop();
    const client = openPage(previous, peer);
    const all = previous.collection(client, "orders/");
    const open = previous.collection(client, "orders/", { where: { open: true } });
    const list = client.list("orders/");
    await until(() => all.state.loaded && open.state.loaded);
    expect(valuesOf(open.state.records)).toEqual({ "orders/1": { open: true } });
    await all.patch("orders/1", { open: false });
    await all.delete("orders/2");
    await all.saved();
    expect(await ordersAt(peer)).toEqual({ "orders/1": { open: false } });

    await peer.writeRecords([{ name: "orders/3", value: { open: true } }]);
    await expect.poll(() => valuesOf(all.state.records)).toEqual(await ordersAt(peer));
    await expect.poll(() => valuesOf(open.state.records)).toEqual({ "orders/3": { open: true } });
    await expect.poll(() => list.state.documents).toMatchObject([{ name: "orders/1" }, { name: "orders/3" }]);
  });

  it("[API42] uploads a file, which another page shows", async () => {
    const peer = await startShop();
    const client = openPage(previous, peer);
    const id = previous.addFile(client, "note", new File([PHOTO], "photo.png"));
    await previous.uploads(client).saved();
    const shown = await fetch(await previous.fileUrl(openPage(previous, peer), "note", id));
    expect(await shown.text()).toBe(PHOTO);
  });
});

describe("a device's store", () => {
  /** Two tabs of one user, which have loaded the shop and then lost the network. */
  async function startOffline(...releases) {
    const peer = await startShop();
    const wire = await Wire.to(peer);
    const offline = crypto.randomUUID();
    const tabs = releases.map((release) => {
      const client = openPage(release, wire, offline);
      return { release, client, note: client.open("note"), orders: release.collection(client, "orders/") };
    });
    const states = () => tabs.flatMap(({ note, orders }) => [note.state, orders.state]);
    await until(() => states().every(({ loaded, storage }) => loaded && storage === "ready"));
    wire.cut();
    await until(() => states().every(({ connection }) => connection === "offline"));
    return { peer, wire, offline, tabs };
  }

  async function work({ release, client, note, orders }, word) {
    textOf(note).insert(0, `${word} `);
    await orders.patch("orders/1", { [word]: true });
    release.addFile(client, "note", new File([PHOTO], word));
    const pending = () => release.uploads(client).state.pending;
    await until(() => pending().length > 0 && pending().every(({ stored }) => stored));
  }

  it("[API42] is shared by tabs of both releases, and the current outbox sends their work", async () => {
    const { peer, wire, offline, tabs } = await startOffline(previous, current);
    await work(tabs[0], "old");
    await expect.poll(() => textOf(tabs[1].note).toJSON()).toBe("old Monday");
    await work(tabs[1], "new");
    await tabs[0].orders.delete("orders/2");
    const expected = { "orders/1": { open: true, old: true, new: true } };
    await expect.poll(() => valuesOf(tabs[1].orders.state.records)).toEqual(expected);
    for (const { client, note } of tabs) {
      await expect.poll(() => textOf(note).toJSON()).toBe("new old Monday");
      client.close();
    }

    wire.mode = "up";
    await outbox(openPage(current, wire, offline)).saved();
    expect(await ordersAt(peer)).toEqual(expected);
    expect(await storedText(peer)).toBe("new old Monday");
    const files = await peer.files("note");
    expect(files.map(({ filename }) => filename).sort()).toEqual(["new", "old"]);
    for (const { id } of files) expect(await text(await peer.readFile("note", id))).toBe(PHOTO);
    expect(await peer.conflicts()).toEqual([]);
  });

  it("[API42] has unsent work of the current release, which the previous outbox sends", async () => {
    const { peer, wire, offline, tabs } = await startOffline(current);
    await work(tabs[0], "new");
    tabs[0].client.close();

    wire.mode = "up";
    await previous.outbox(openPage(previous, wire, offline)).saved();
    expect(await storedText(peer)).toBe("new Monday");
    expect(await peer.files("note")).toMatchObject([{ filename: "new", complete: true }]);
    expect((await ordersAt(peer))["orders/1"]).toEqual({ open: true, new: true });
  });

  it.for([
    ["current", current, previous],
    ["previous", previous, current],
  ])("[API42] has the %s release's patches of a large record, which the other sends", async ([, writer, sender]) => {
    const { peer, wire, offline, tabs } = await startOffline(writer);
    const [{ client, orders }] = tabs;
    const text = "text".repeat(5_000);
    await peer.writeRecords([{ name: "orders/3", value: { text } }]);
    wire.mode = "up";
    client.reconnect();
    await until(() => orders.state.records.length === 3);
    wire.cut();
    await until(() => orders.state.connection === "offline");
    for (const key of ["a", "b", "c"]) await orders.patch("orders/3", { [key]: true, last: key });
    client.close();

    wire.mode = "up";
    await sender.outbox(openPage(sender, wire, offline)).saved();
    expect((await ordersAt(peer))["orders/3"]).toEqual({ text, a: true, b: true, c: true, last: "c" });
    expect(await peer.conflicts()).toEqual([]);
  });

  it("[API42] loses its unsent patches at a logout in the previous release", async () => {
    const { offline, tabs } = await startOffline(previous, current);
    await tabs[1].orders.patch("orders/1", { note: "private" });
    tabs[1].client.close();
    await tabs[0].client.logout({ discard: true });
    expect((await indexedDB.databases()).filter(({ name }) => name.includes(offline))).toEqual([]);
  });
});
