/** The real client of the previous release with a peer of the working tree, alone and beside today's client. */
import { text } from "node:stream/consumers";
import { describe, expect, it, onTestFinished } from "vitest";
import { connect } from "@yarrow/client";
import { collection } from "@yarrow/client/collection";
import { addFile, uploads } from "@yarrow/client/files";
import { outbox } from "@yarrow/client/outbox";
import { TRANSPORTS, Wire, storedText, textOf, useTransport } from "@yarrow/client/test/clients.ts";
import { inStore, put, stored } from "@yarrow/client/test/collection/collections.ts";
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

  const editedNames = (offline) =>
    inStore(offline, async ({ edits }) => (await edits.getAll()).flatMap(({ name }) => name ?? []));
  const codesOf = (box) => box.state.items.map(({ name, error }) => `${name} ${error?.code}`).sort();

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

  it("[API42] [COL433] the previous outbox sends typing and files, and is saved only after the patches", async () => {
    const { peer, wire, offline, tabs } = await startOffline(current);
    await work(tabs[0], "new");
    tabs[0].client.close();

    wire.mode = "up";
    const box = previous.outbox(openPage(previous, wire, offline));
    await expect(box.saved()).rejects.toMatchObject({ code: "storage" });
    await expect.poll(() => codesOf(box)).toEqual([" storage"]);
    await expect.poll(() => storedText(peer)).toBe("new Monday");
    await expect.poll(() => peer.files("note")).toMatchObject([{ filename: "new", complete: true }]);

    await outbox(openPage(current, wire, offline)).saved();
    expect((await ordersAt(peer))["orders/1"]).toEqual({ open: true, new: true });
    await until(() => box.state.saved);
  });

  it("[COL433] a logout in the previous release deletes the unsent patches", async () => {
    const { offline, tabs } = await startOffline(previous, current);
    await tabs[1].orders.patch("orders/1", { note: "private" });
    tabs[1].client.close();
    await tabs[0].client.logout();
    expect((await indexedDB.databases()).filter(({ name }) => name.includes(offline))).toEqual([]);
  });

  it("[COL434] an open list takes over an edit that the previous release stores later", async () => {
    const { peer, wire, offline, tabs } = await startOffline(previous, current);
    await tabs[0].orders.patch("orders/1", { note: "late" });
    tabs[0].client.close();
    await expect.poll(() => editedNames(offline)).toEqual([]);
    wire.mode = "up";
    await tabs[1].orders.saved();
    expect((await ordersAt(peer))["orders/1"]).toEqual({ open: true, note: "late" });
  });

  it("[COL434] an edit that a peer has saved without an answer is not applied again", async () => {
    const peer = await startShop();
    const wire = await Wire.to(peer);
    const offline = crypto.randomUUID();
    const client = openPage(previous, wire, offline);
    const orders = previous.collection(client, "orders/");
    await until(() => orders.state.connection === "connected");
    wire.allow = (bytes, toPeer) => (toPeer ? bytes : 0);
    await orders.patch("orders/1", { note: "first", lines: ["tea"] });
    await expect.poll(() => stored(peer, "orders/1")).toMatchObject({ note: "first" });
    client.close();
    await put(peer, "orders/1", { note: "second" });
    expect(await editedNames(offline)).toEqual(["orders/1"]);

    await outbox(openPage(current, peer, offline)).saved();
    expect(await stored(peer, "orders/1")).toEqual({ open: true, note: "second", lines: ["tea"] });
    expect(await peer.conflicts()).toEqual([]);
  });

  it("[COL434] a draft that the previous release has deleted does not reach the peer's records", async () => {
    const { peer, offline, tabs } = await startOffline(previous);
    const [{ client, orders }] = tabs;
    for (const name of ["orders/3", "orders/4"]) {
      await orders.patch(name, { draft: true });
      await orders.delete(name);
    }
    await orders.patch("orders/4", { again: true });
    client.close();
    await outbox(openPage(current, peer, offline)).saved();
    const first = { "orders/1": { open: true }, "orders/2": { open: false } };
    expect(await ordersAt(peer)).toEqual({ ...first, "orders/4": { again: true } });
    expect(await peer.conflicts()).toEqual([]);
  });

  it("[COL435] a damaged edit is reported and kept until it is discarded, and the others are sent", async () => {
    const { peer, offline, tabs } = await startOffline(previous);
    for (const name of ["orders/1", "orders/2"]) await tabs[0].orders.patch(name, { note: "x" });
    tabs[0].client.close();
    const damaged = await inStore(offline, async ({ edits }) => {
      const edit = (await edits.getAll()).find(({ name }) => name === "orders/1");
      edits.put({ ...edit, update: edit.update.slice(0, 5) }, edit.id);
      edits.put(null, "lost");
      return [edit.id, "lost"];
    });
    const storedKeys = () => inStore(offline, ({ edits }) => edits.getAllKeys());

    const box = outbox(openPage(current, peer, offline));
    await expect.poll(() => codesOf(box)).toEqual([" storage", "orders/1 storage"]);
    expect(await ordersAt(peer)).toEqual({ "orders/1": { open: true }, "orders/2": { open: false, note: "x" } });
    expect(await storedKeys()).toEqual(expect.arrayContaining(damaged));
    for (const item of box.state.items) await box.discard(item);
    await box.saved();
    await expect.poll(storedKeys).toEqual([]);
  });
});
