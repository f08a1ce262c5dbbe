/** Records that are discarded or deleted while a document has their patches. */
import { describe, expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { settle, startPeer, until } from "@yarrow/core/test/peers.ts";
import { mayBeSaved } from "../../src/collection/edits/attempts.ts";
import { outbox } from "../../src/outbox.ts";
import { Wire, storedText, textOf } from "../clients.ts";
import { authorize, goOffline, inStore, intercept, loadPumps, openPumps, put, stored } from "./collections.ts";

useIndexedDb();

const PUMP = { status: "idle", tags: ["a", "b"], motor: { watts: 5 }, site: { hall: 1 } };
const PATCH = { status: "scrapped", tags: ["b", "c"], motor: { watts: 6 }, site: null, added: { by: "ann" } };
const dataOf = ({ doc }) => doc.getMap("data");

async function listedValues(peer) {
  await settle(peer);
  return (await peer.conflicts()).map(({ value }) => value);
}

it("[COL64] a refused patch that is discarded holds up neither typing nor the next patch", async () => {
  const validate = { "": ({ after }) => (after.data.status === "scrapped" ? "Not allowed" : undefined) };
  const peer = await startPeer({ authorize, validate, query: false });
  await put(peer, "pumps/1", PUMP);
  const { client, pumps } = await loadPumps([peer]);
  const pump = client.open("pumps/1");
  await until(() => pump.state.connection === "connected");
  await pumps.patch("pumps/1", PATCH);
  await until(() => pumps.state.records[0].refused !== undefined);
  textOf(pump).insert(0, "typed");
  dataOf(pump).get("motor").set("watts", 7);
  await pumps.discard("pumps/1");
  await pumps.patch("pumps/1", { hours: 1 });
  await until(() => pumps.state.saved && pump.state.saved);
  expect(await stored(peer, "pumps/1")).toEqual({ ...PUMP, motor: { watts: 7 }, hours: 1 });
  expect(await storedText(peer, "pumps/1")).toBe("typed");
});

it.each(["the same tab", "another tab"])("[COL64] an offline patch that %s discards is never saved", async (tab) => {
  const statuses = new Set();
  const validate = { "": ({ after }) => void statuses.add(after.data.status) };
  const peer = await startPeer({ authorize, validate, query: false });
  await put(peer, "pumps/1", PUMP);
  const offline = crypto.randomUUID();
  const { client, pumps, wire } = await goOffline(peer, { offline });
  const pump = client.open("pumps/1");
  await until(() => pump.state.loaded && pumps.state.connection === "offline");
  textOf(pump).insert(0, "typed");
  await pumps.patch("pumps/1", PATCH);
  await (tab === "the same tab" ? pumps : openPumps([wire], { offline }).pumps).discard("pumps/1");
  await until(() => dataOf(pump).get("status") === "idle" && pumps.state.records[0].value.status === "idle");
  wire.mode = "up";
  client.reconnect();
  await Promise.all([pumps.saved(), pump.saved()]);
  expect(await stored(peer, "pumps/1")).toEqual(PUMP);
  expect(await storedText(peer, "pumps/1")).toBe("typed");
  expect(statuses).toEqual(new Set(["idle"]));
  expect(await listedValues(peer)).toEqual([]);
});

it("[COL72] a patch that a peer has refused to both the list and the document is discarded without a conflict", async () => {
  const validate = { "": ({ after }) => (after.data.status === "scrapped" ? "Not allowed" : undefined) };
  const peer = await startPeer({ authorize, validate, query: false });
  await put(peer, "pumps/1", PUMP);
  const { client, pumps } = await loadPumps([peer]);
  const pump = client.open("pumps/1");
  await until(() => pump.state.connection === "connected");
  await pumps.patch("pumps/1", PATCH);
  await until(() => pumps.state.records[0].refused !== undefined && pump.state.error?.code === "invalid");
  await pumps.discard("pumps/1");
  await Promise.all([pumps.saved(), pump.saved()]);
  expect(await stored(peer, "pumps/1")).toEqual(PUMP);
  expect(await listedValues(peer)).toEqual([]);
});

it.each(["the list", "the document"])("[COL72] a discard lists what %s has sent without an answer", async (sender) => {
  const loseAnswer = ({ before, after }) => {
    if (after.data.status === "scrapped" && before.data.status === "idle") wire.cut();
  };
  const peer = await startPeer({ authorize, validate: { "": loseAnswer }, query: false });
  await put(peer, "pumps/1", PUMP);
  let isListCutOff = false;
  intercept((_url, _body, send) => (isListCutOff ? Promise.reject(new TypeError("fetch failed")) : send()));
  const wire = await Wire.to(peer);
  const { client, pumps } = await loadPumps([wire]);
  const pump = client.open("pumps/1");
  await until(() => pump.state.connection === "connected");
  if (sender === "the document") {
    isListCutOff = true;
    wire.cut();
    await until(() => pumps.state.connection === "offline");
    wire.mode = "up";
    client.reconnect();
    await until(() => pump.state.connection === "connected");
  }
  await pumps.patch("pumps/1", PATCH);
  await expect.poll(async () => (await stored(peer, "pumps/1")).status).toBe("scrapped");
  textOf(pump).insert(0, "typed");
  await pumps.discard("pumps/1");
  expect(dataOf(pump).toJSON()).toEqual(PUMP);
  expect(pumps.state.records[0].value).toEqual(PUMP);
  isListCutOff = false;
  wire.mode = "up";
  client.reconnect();
  await Promise.all([pumps.saved(), pump.saved()]);
  expect(await stored(peer, "pumps/1")).toEqual(PUMP);
  expect(await storedText(peer, "pumps/1")).toBe("typed");
  expect(new Set(await listedValues(peer))).toEqual(new Set(["scrapped", PATCH.tags, 6, PATCH.added]));
});

describe("a discarded patch that no peer has", () => {
  const SECRET = "for another customer";
  const validate = { "": ({ after }) => (after.data.status === "scrapped" ? "Not allowed" : undefined) };

  /** The highest client id wins every field. */
  function overrule(peer, fields) {
    const doc = Object.assign(new Y.Doc(), { clientID: Number.MAX_SAFE_INTEGER });
    for (const key of fields) doc.getMap("data").set(key, "Bob's");
    return peer.importUpdate("pumps/1", Y.encodeStateAsUpdate(doc));
  }

  /** Collects the frames and the request bodies that pages send from now on. */
  function watchTraffic() {
    const bodies = [];
    // A request that starts while the wire is cut may still get through.
    intercept(async (_url, body, send) => {
      const response = await send();
      bodies.push(body ?? "");
      return response;
    });
    const frames = vi.spyOn(WebSocket.prototype, "send");
    onTestFinished(() => frames.mockRestore());
    const decode = (sent) =>
      typeof sent === "string" ? sent.split('"').map((field) => Buffer.from(field, "base64")) : [Buffer.from(sent)];
    return (text) => [...bodies, ...frames.mock.calls.flat()].flatMap(decode).some((bytes) => bytes.includes(text));
  }

  async function startDevice() {
    const peer = await startPeer({ authorize, validate, query: false });
    await put(peer, "pumps/1", PUMP);
    const wire = await Wire.to(peer);
    const offline = crypto.randomUUID();
    const openList = async () => {
      const tab = openPumps([wire], { offline });
      await until(() => tab.pumps.state.loaded && tab.pumps.state.storage === "ready");
      return tab;
    };
    const openTab = async () => {
      const tab = await openList();
      const pump = tab.client.open("pumps/1");
      await until(() => pump.state.loaded && pump.state.storage === "ready");
      return { ...tab, pump };
    };
    const reconnect = async ({ client, pumps, pump }, wasSent = watchTraffic()) => {
      wire.mode = "up";
      client.reconnect();
      await until(() => pumps.state.saved && pump.state.saved);
      return wasSent;
    };
    const isRefused = async () => {
      const edits = await inStore(offline, (stores) => stores.edits.getAll());
      const patch = edits.find(({ isPatch }) => isPatch);
      return patch.refused !== undefined && !mayBeSaved(patch);
    };
    return { peer, wire, openList, openTab, reconnect, isRefused };
  }

  it.each(["at once", "after a reconnect", "before a reload", "after a reload", "in another tab", "in another editor"])(
    "[COL77] is not sent if a merge has hidden its value, and it is discarded %s",
    LONG,
    async (when) => {
      const { peer, wire, openList, openTab, reconnect, isRefused } = await startDevice();
      let tab = await openTab();
      await until(() => tab.pump.state.connection === "connected");
      await tab.pumps.patch("pumps/1", { status: "scrapped", note: SECRET, contact: { name: SECRET } });
      await until(() => tab.pump.isRefused);
      dataOf(tab.pump).set("remark", "typed by Ann");
      await overrule(peer, ["note", "contact", "remark"]);
      await until(() => dataOf(tab.pump).get("note") === "Bob's" && tab.pump.isRefused);
      await until(isRefused);
      if (when === "after a reconnect") {
        tab.pump.reconnect();
        await until(async () => tab.pump.isRefused && (await isRefused()));
      }
      wire.cut();
      await until(() => tab.pumps.state.connection === "offline");
      if (when === "after a reload") tab.client.close();
      const openOther = { "after a reload": openList, "in another tab": openList, "in another editor": openTab }[when];
      const discarding = (await openOther?.()) ?? tab;
      const wasSent = watchTraffic();
      await discarding.pumps.discard("pumps/1");
      if (when.endsWith("reload")) {
        discarding.client.close();
        tab = await openTab();
      }
      await until(() => dataOf(tab.pump).get("status") === "idle");
      await reconnect(tab, wasSent);
      expect(await listedValues(peer)).toEqual(["typed by Ann"]);
      expect({ typed: wasSent("typed by Ann"), patched: wasSent(SECRET) }).toEqual({ typed: true, patched: false });
    },
  );

  it.each(["the same tab", "another tab"])("[COL77] is not sent if %s discards it offline", async (where) => {
    const { wire, openList, openTab, reconnect } = await startDevice();
    const tab = await openTab();
    wire.cut();
    await until(() => tab.pumps.state.connection === "offline" && tab.pump.state.connection === "offline");
    await tab.pumps.patch("pumps/1", { note: SECRET });
    textOf(tab.pump).insert(0, "typed by Ann");
    await (where === "the same tab" ? tab : await openList()).pumps.discard("pumps/1");
    await until(() => !dataOf(tab.pump).has("note"));
    const wasSent = await reconnect(tab);
    expect({ typed: wasSent("typed by Ann"), patched: wasSent(SECRET) }).toEqual({ typed: true, patched: false });
  });

  it("[COL77] is not sent with the conflicts of an earlier patch that had no answer", async () => {
    const { peer, wire, openTab, reconnect } = await startDevice();
    const tab = await openTab();
    await until(() => tab.pumps.state.connection === "connected");
    const unanswered = tab.pumps.patch("pumps/1", { status: "running" });
    wire.cut();
    await unanswered;
    await until(() => tab.pumps.state.connection === "offline");
    await tab.pumps.patch("pumps/1", { note: SECRET });
    await tab.pumps.discard("pumps/1");
    const wasSent = await reconnect(tab);
    expect(await listedValues(peer)).toEqual(["running"]);
    expect(wasSent(SECRET)).toBe(false);
  });
});

it("[COL64] a draft that was opened and deleted offline leaves nothing unsent after a reload", async () => {
  const peer = await startPeer({ authorize, query: false });
  const offline = crypto.randomUUID();
  const before = await goOffline(peer, { offline });
  await before.pumps.patch("pumps/1", PUMP);
  const draft = before.client.open("pumps/1");
  await until(() => draft.state.loaded);
  textOf(draft).insert(0, "typed");
  await before.pumps.delete("pumps/1");
  before.client.close();
  const { client, pumps } = await loadPumps([peer], { offline });
  await pumps.saved();
  await outbox(client).saved();
  expect(peer.documents({ prefix: "pumps/" })).toEqual([]);
});
