/** `record()`: one record, on the machinery of the lists. */
import { expect, it } from "vitest";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection, record } from "../../src/collection.ts";
import { Wire, startClient } from "../clients.ts";
import { authorize, goOffline, intercept, loadPumps, put, shown, stored, storedNames } from "./collections.ts";

useIndexedDb();

const NAME = "pumps/1";
/** It begins with the other name. */
const LONGER = "pumps/10";
const validate = { "pumps/": ({ after }) => (after?.data.hours > 24 ? "Too many hours" : undefined) };

async function load(peer, options = {}) {
  const client = startClient({ peers: [peer.url], token: "ann", ...options });
  const pump = record(client, NAME);
  await until(() => pump.state.connection === "connected");
  return { client, pump };
}

it("[COL410] a record follows its creation, changes and deletion, and receives no other", async () => {
  const peer = await startPeer({ authorize, query: false });
  await put(peer, LONGER, { hours: 10 });
  const received = new Set();
  intercept(async (_url, _body, send) => {
    const response = await send();
    const text = await response.text();
    for (const line of text.trim().split("\n")) for (const { name } of JSON.parse(line).records) received.add(name);
    return new Response(text, response);
  });
  const { pump } = await load(peer);
  expect(pump.state).toMatchObject({ value: undefined, loaded: true, saved: true, conflicts: 0 });
  await pump.patch({ hours: 1 });
  expect(pump.state.value).toEqual({ hours: 1 });
  await pump.saved();
  await put(peer, LONGER, { hours: 11 });
  await put(peer, NAME, { seal: "ok" });
  await expect.poll(() => pump.state.value).toEqual({ hours: 1, seal: "ok" });
  await peer.delete(NAME);
  await expect.poll(() => pump.state.value).toBeUndefined();
  await put(peer, NAME, { hours: 2 });
  await expect.poll(() => pump.state.value).toEqual({ hours: 2 });
  await pump.delete();
  await pump.saved();
  expect([await stored(peer, NAME), [...received]]).toEqual([undefined, [NAME]]);
});

it("[COL410] a record shows its own refusal, and is saved beside that of another", async () => {
  const peer = await startPeer({ authorize, validate, query: false });
  await put(peer, NAME, { hours: 1 });
  const { client, pumps } = await loadPumps([peer]);
  const pump = record(client, NAME);
  await pumps.patch(LONGER, { hours: 25 });
  await until(() => !!pumps.state.error);
  await pump.patch({ hours: 2 });
  await pump.saved();
  expect(pump.state).toMatchObject({ saved: true, refused: undefined, error: undefined });
  await pump.patch({ hours: 25 });
  await expect(pump.saved()).rejects.toMatchObject({ code: "invalid" });
  const refused = { code: "invalid", reason: "Too many hours", value: { hours: 2 } };
  expect(pump.state).toMatchObject({ value: { hours: 25 }, saved: false, refused });
  await pump.discard();
  expect(pump.state).toMatchObject({ value: { hours: 2 }, saved: true, refused: undefined });
});

it("[COL411] offline, a record has what a closed list has stored, with the waiting patches", async () => {
  const [peer, offline] = [await startPeer({ authorize, query: false }), crypto.randomUUID()];
  await put(peer, NAME, { hours: 1, seal: "ok" });
  const { client, pumps, wire } = await goOffline(peer, { offline });
  await pumps.patch(NAME, { hours: 2 });
  client.close();
  const next = startClient({ peers: [wire.url], token: "ann", offline });
  const pump = record(next, NAME);
  await expect.poll(() => pump.state).toMatchObject({ value: { hours: 2, seal: "ok" }, loaded: true, saved: false });
  const unknown = record(next, "pumps/2");
  await until(() => unknown.state.storage === "ready");
  expect(unknown.state.value).toBeUndefined();
  await pump.patch({ seal: null });
  wire.mode = "up";
  await pump.saved();
  expect(await stored(peer, NAME)).toEqual({ hours: 2 });
});

it("[COL411] a record is stored by itself, and makes no list of its name complete", async () => {
  const [peer, offline] = [await startPeer({ authorize, query: false }), crypto.randomUUID()];
  for (const name of [NAME, LONGER]) await put(peer, name, { hours: 1 });
  const wire = await Wire.to(peer);
  (await load(wire, { offline })).client.close();
  wire.cut();
  expect(await storedNames(offline)).toEqual([NAME]);
  const client = startClient({ peers: [wire.url], token: "ann", offline });
  const [pump, list] = [record(client, NAME), collection(client, NAME)];
  await expect.poll(() => list.state).toMatchObject({ storage: "ready", loaded: false });
  await expect.poll(() => pump.state).toMatchObject({ value: { hours: 1 }, loaded: true });
});

it("[COL410] a record and a list show each other's patches at once, and its state changes only with it", async () => {
  const peer = await startPeer({ authorize, query: false });
  await put(peer, NAME, { hours: 1 });
  const { client, pumps } = await loadPumps([peer]);
  const pump = record(client, NAME);
  await until(() => pump.state.connection === "connected");
  const before = pump.state;
  await pumps.patch(LONGER, { hours: 10 });
  expect(pump.state).toBe(before);
  const patches = [pump.patch({ hours: 2 }), pumps.patch(NAME, { seal: "ok" })];
  const value = { hours: 2, seal: "ok" };
  expect([pump.state.value, shown(pumps)[1]]).toEqual([value, value]);
  await Promise.all(patches);
  expect(() => record(client, "")).toThrow("must be a string that is not empty");
});

it("[COL412] a record that another cluster lacks does not refill it, unless its folder is empty", async () => {
  const start = () => startPeer({ authorize, cluster: undefined, query: false });
  const [lost, used, empty, offline] = [await start(), await start(), await start(), crypto.randomUUID()];
  await put(lost, NAME, { hours: 1 });
  await put(used, "pumps/2", { hours: 2 });
  (await load(lost, { offline })).client.close();
  const { client, pump } = await load(used, { offline, checkOwner: false });
  expect(pump.state.value).toBeUndefined();
  client.close();
  await load(empty, { offline, checkOwner: false });
  await expect.poll(() => stored(empty, NAME)).toEqual({ hours: 1 });
  expect(await stored(used, NAME)).toBeUndefined();
});
