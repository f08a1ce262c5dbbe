/** Records that are discarded or deleted while a document has their patches. */
import { expect, it } from "vitest";
import { useIndexedDb } from "../../../core/test/indexed-db.ts";
import { settle, startPeer, until } from "../../../core/test/peers.ts";
import { outbox } from "../../src/outbox.ts";
import { Wire, storedText, textOf } from "../clients.ts";
import { authorize, goOffline, intercept, loadPumps, openPumps, put, stored } from "./collections.ts";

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
