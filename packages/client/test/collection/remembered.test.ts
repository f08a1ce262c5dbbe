/** Rows that the device has, but that no open list follows. A new client is a new page. */
import { serialize } from "node:v8";
import { IDBObjectStore } from "fake-indexeddb";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { settle, startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { addFile } from "../../src/files.ts";
import { outbox } from "../../src/outbox.ts";
import { Wire, startClient } from "../clients.ts";
import { authorize, inQueue, inStore, intercept, keptValues, loadPumps, post, put } from "./collections.ts";
import { shown, stateOf, stored, storedNames } from "./collections.ts";

useIndexedDb();

const OPEN = { status: "open" };
const PAID = { status: "paid" };
const BILL = { ...PAID, guest: "PRIVATE", items: { steak: 2, tea: 1 } };
const ORDER = { ...OPEN, items: { tea: 1 } };

/** A peer with paid bills, which a device has stored. */
async function startSite(ids, options = {}) {
  const peer = await startPeer({ authorize, query: false, ...options });
  for (const id of ids) await put(peer, `pumps/${id}`, BILL);
  const offline = crypto.randomUUID();
  (await loadPumps([peer], { offline, where: PAID })).client.close();
  return { peer, offline };
}

async function openTill(peer, offline) {
  const wire = await Wire.to(peer);
  const { client, pumps } = await loadPumps([wire], { offline, where: OPEN });
  const disconnect = () => {
    wire.cut();
    return until(() => pumps.state.connection === "offline");
  };
  const reconnect = () => {
    wire.mode = "up";
    client.reconnect();
  };
  return { client, pumps, disconnect, reconnect };
}

function recordBodies() {
  const bodies = [];
  intercept((_url, body, send) => (bodies.push(JSON.parse(body)), send()));
  return bodies;
}

describe("ends", () => {
  it.each(["online", "closed"])(
    "[COL50] a name that ends while the page is %s gets a new record",
    LONG,
    async (page) => {
      const ids = ["deleted", "erased", "renamed"];
      const { peer, offline } = await startSite([...ids, "kept"]);
      let till = page === "online" && (await openTill(peer, offline));
      await Promise.all([
        peer.delete("pumps/deleted"),
        peer.erase("pumps/erased"),
        peer.rename("pumps/renamed", "bills/1"),
      ]);
      till ||= await openTill(peer, offline);
      await expect.poll(() => storedNames(offline)).toEqual(["pumps/kept"]);
      await till.disconnect();
      for (const id of [...ids, "kept"]) await till.pumps.patch(`pumps/${id}`, ORDER);
      expect(shown(till.pumps)).toEqual({ deleted: ORDER, erased: ORDER, renamed: ORDER, kept: { ...BILL, ...OPEN } });
      till.reconnect();
      await till.pumps.saved();
      for (const id of ids) expect(await stored(peer, `pumps/${id}`)).toEqual(ORDER);
      expect(await stored(peer, "bills/1")).toEqual(BILL);
    },
  );

  it("[COL50] the next screen hears of an end without listing the names again, and its polls are no larger", async () => {
    const { peer, offline } = await startSite([1, 2]);
    const bodies = recordBodies();
    const { client, pumps } = await openTill(peer, offline);
    pumps.close();
    await peer.delete("pumps/1");
    await put(peer, "pumps/1", { status: "reserved" });
    collection(client, "pumps/", { where: OPEN });
    await expect.poll(() => storedNames(offline)).toEqual(["pumps/2"]);
    expect(bodies.filter((body) => body.remembered)).toEqual([{ remembered: ["pumps/1", "pumps/2"] }]);
    await openTill(peer, undefined);
    const sizeOf = (ends) => JSON.stringify(bodies.find((body) => body.held && body.ends === ends))?.length;
    await until(() => !!sizeOf(true) && !!sizeOf(undefined));
    expect(sizeOf(true)).toBeLessThanOrEqual(sizeOf(undefined));
  });

  it("[COL50] a row that only a refused list has counts as remembered", LONG, async () => {
    const { peer, offline } = await startSite([1]);
    const { client } = await loadPumps([peer], { offline, where: OPEN, token: ({ prefix }) => prefix });
    const all = collection(client, "");
    await until(() => all.state.connection === "refused");
    await peer.erase("pumps/1");
    await expect.poll(() => storedNames(offline)).toEqual([]);
  });

  it("[COL7] a peer reports no end outside the prefix", async () => {
    const { peer } = await startSite([]);
    expect((await post(peer, "/changes?prefix=pumps/", { remembered: ["bills/1"] })).status).toBe(400);
  });
});

/** Reconnects, and resolves to the outbox's items once each has been sent, dropped or refused. */
async function leftInOutbox({ client, reconnect }) {
  const box = outbox(client);
  reconnect();
  await until(() => box.state.loaded && box.state.items.every(({ error }) => error?.code === "deleted"));
  return box.state.items.map(({ kind, id, value }) => (kind === "file" ? id : value));
}

const addPhoto = ({ client }) => addFile(client, "pumps/1", new File(["photo"], "photo.txt"));

/** A till without a network, which still lists an order that has been erased. */
async function openOutdatedTill() {
  const { peer, offline } = await startSite([]);
  await put(peer, "pumps/1", { ...BILL, ...OPEN });
  const till = await openTill(peer, offline);
  await till.disconnect();
  await peer.erase("pumps/1");
  return till;
}

describe("erasures", () => {
  it("[COL6] a patch and a file are dropped with the record that their list shows", async () => {
    const till = await openOutdatedTill();
    await till.pumps.patch("pumps/1", { note: "window" });
    await till.pumps.patch("pumps/1", { ...PAID, photo: addPhoto(till) });
    expect(await leftInOutbox(till)).toEqual([]);
  });

  it("[COL51] a patch stays if an unsent one had taken the record out of the list", async () => {
    const till = await openOutdatedTill();
    await till.pumps.patch("pumps/1", PAID);
    await till.pumps.patch("pumps/1", { note: "window" });
    expect(await leftInOutbox(till)).toEqual([{ ...PAID, note: "window" }]);
  });

  it("[COL51] such a patch also stays if the unsent one is then set back", async () => {
    const till = await openOutdatedTill();
    for (const patch of [PAID, { note: "window" }, OPEN]) await till.pumps.patch("pumps/1", patch);
    expect(await leftInOutbox(till)).toEqual([{ note: "window" }]);
  });

  it("[ATT90] a file stays if an unsent patch had taken its record out of the list", async () => {
    const till = await openOutdatedTill();
    await till.pumps.patch("pumps/1", PAID);
    const photo = addPhoto(till);
    await till.pumps.patch("pumps/1", { photo });
    expect(await leftInOutbox(till)).toEqual([{ ...PAID, photo }, photo]);
  });

  it("[COL6] such a file is dropped with the record if no patch stays", async () => {
    const till = await openOutdatedTill();
    await till.pumps.patch("pumps/1", PAID);
    addPhoto(till);
    expect(await leftInOutbox(till)).toEqual([]);
  });

  it.each(["before", "after"])("[ATT90] a file stays that is added %s a patch of a remembered row", async (order) => {
    const { peer, offline } = await startSite([1]);
    const till = await openTill(peer, offline);
    await till.disconnect();
    await peer.erase("pumps/1");
    if (order === "after") await till.pumps.patch("pumps/1", ORDER);
    const photo = addPhoto(till);
    await till.pumps.patch("pumps/1", { ...ORDER, photo });
    expect(await leftInOutbox(till)).toEqual([{ ...ORDER, photo }, photo]);
    expect(peer.documents()).toEqual([]);
  });

  it("[COL51] a patch of an unlisted record stays if the answer to its creation was lost", async () => {
    const { peer, offline } = await startSite([]);
    const till = await openTill(peer, offline);
    let isCut = false;
    intercept(async (_url, body, send) => {
      if (isCut) throw new TypeError("the line has dropped");
      if (!body.includes('"update"')) return send();
      isCut = true;
      await send();
      throw new TypeError("the answer is lost");
    });
    await till.pumps.patch("pumps/1", PAID);
    await expect.poll(() => stored(peer, "pumps/1")).toEqual(PAID);
    await till.disconnect();
    vi.unstubAllGlobals();
    await peer.erase("pumps/1");
    await till.pumps.patch("pumps/1", ORDER);
    expect(await leftInOutbox(till)).toEqual([ORDER]);
  });

  it("[COL51] a patch stays whose row reaches a list only afterwards", async () => {
    const { peer, offline } = await startSite([1]);
    const till = await openTill(peer, offline);
    await till.disconnect();
    await peer.erase("pumps/1");
    const patched = till.pumps.patch("pumps/1", ORDER);
    collection(till.client, "pumps/", { where: PAID });
    await patched;
    expect(await leftInOutbox(till)).toEqual([ORDER]);
  });

  it.each(["pumps/1", "bills/1"])("[COL51] only the user's fields stay after the erasure of %s", LONG, async (name) => {
    const { peer, offline } = await startSite([1]);
    const till = await openTill(peer, offline);
    await till.disconnect();
    if (name !== "pumps/1") await peer.rename("pumps/1", name);
    await peer.erase(name);
    for (const patch of [ORDER, { note: "window" }]) await till.pumps.patch("pumps/1", patch);
    till.reconnect();
    await expect(till.pumps.saved()).rejects.toMatchObject({ code: "deleted" });
    await till.pumps.patch("pumps/1", { items: { cake: 1 } });
    till.client.close();

    const { client, pumps } = await openTill(peer, offline);
    const box = outbox(client);
    await expect(box.saved()).rejects.toMatchObject({ code: "deleted" });
    expect(box.state.items.map(({ value }) => value)).toEqual([
      { ...OPEN, items: { tea: 1, cake: 1 }, note: "window" },
    ]);
    expect(serialize(await inQueue(offline, (entries) => entries.getAll())).includes("PRIVATE")).toBe(false);
    expect(peer.documents()).toEqual([]);
    await pumps.discard("pumps/1");
    await pumps.patch("pumps/1", ORDER);
    await pumps.saved();
    expect(await stored(peer, "pumps/1")).toEqual(ORDER);
  });

  it("[COL52] a corrected patch brings nothing of an erased record back", async () => {
    const validate = { "pumps/": ({ after }) => (after?.data.seats > 8 ? "Too many" : undefined) };
    const { peer } = await startSite([1], { validate });
    const till = await openTill(peer, undefined);
    await till.disconnect();
    await till.pumps.patch("pumps/1", { seats: 80 });
    const box = outbox(till.client);
    till.reconnect();
    await until(() => !!box.state.items[0]?.error && !!box.state.items[0].value.guest);
    await till.disconnect();
    await till.pumps.patch("pumps/1", { seats: 8 });
    await peer.erase("pumps/1");
    till.reconnect();
    await till.pumps.saved();
    expect(await stored(peer, "pumps/1")).toEqual({ seats: 8 });
  });
});

it("[COL52] a patch whose stored row cannot be read still applies to its record", async () => {
  const { peer, offline } = await startSite([1]);
  const till = await openTill(peer, offline);
  await till.disconnect();
  const failing = vi.spyOn(IDBObjectStore.prototype, "getAll").mockImplementation(() => {
    throw new DOMException("the disk has failed", "UnknownError");
  });
  onTestFinished(() => failing.mockRestore());
  await till.pumps.patch("pumps/1", { ...OPEN, guest: null });
  till.reconnect();
  await till.pumps.saved();
  expect(await stored(peer, "pumps/1")).toEqual({ ...OPEN, items: BILL.items });
});

describe("the daily check", () => {
  async function check(peer, offline) {
    const client = startClient({ peers: [peer.url], token: "ann", offline, checkOwner: false });
    outbox(client);
    // Its last step notes when the next one is due.
    await expect.poll(() => client.storage.list(`${client.offline}\0ended`)).toHaveLength(1);
    client.close();
  }

  it("[COL57] removes the rows that have ended, after it has handed over what the peer lacks", async () => {
    const { peer, offline } = await startSite(["ahead", "erased", "kept", "reused"]);
    await inStore(offline, async ({ rows }) => {
      const row = await rows.get([1, "pumps/ahead"]);
      const state = Y.mergeUpdates([row.state, stateOf({ tip: 5 })]);
      rows.put({ ...row, state, isAhead: true, checksum: undefined }, [1, row.name]);
    });
    await Promise.all([peer.delete("pumps/ahead"), peer.erase("pumps/erased"), peer.delete("pumps/reused")]);
    await put(peer, "pumps/reused", ORDER);
    await check(peer, offline);
    expect(await storedNames(offline)).toEqual(["pumps/kept"]);
    await settle(peer);
    expect(await keptValues(peer)).toEqual([{ ...BILL, tip: 5 }]);
  });

  it("[COL57] takes no other cluster's word", async () => {
    const { offline } = await startSite([1]);
    const { peer: other } = await startSite([1], { cluster: "other" });
    await other.delete("pumps/1");
    await check(other, offline);
    expect(await storedNames(offline)).toEqual(["pumps/1"]);
  });
});

it("[COL40] a patch without a base does not silently replace the later one of another tab", async () => {
  const { peer, offline } = await startSite([1]);
  const { pumps: first } = await loadPumps([peer], { offline, where: OPEN });
  const wire = await Wire.to(peer);
  const { pumps: second } = await loadPumps([wire], { offline, where: PAID });
  const released = Promise.withResolvers();
  const secondPort = new URL(wire.url).port;
  intercept(async (url, _body, send) => {
    if (new URL(url).port !== secondPort) await released.promise;
    return send();
  });
  await first.patch("pumps/1", { guest: "earlier" });
  await second.patch("pumps/1", { guest: "later" });
  await second.saved();
  released.resolve();
  await first.saved();
  await settle(peer);
  const hidden = (await peer.conflicts()).map(({ value }) => value);
  expect([(await stored(peer, "pumps/1")).guest, ...hidden]).toContain("later");
});
