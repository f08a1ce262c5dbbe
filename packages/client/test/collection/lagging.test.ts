/** Records whose open document hears of a change before their list does. */
import { expect, it, vi } from "vitest";
import * as Y from "yjs";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { settle, startPeer, until } from "@yarrow/core/test/peers.ts";
import { Wire, startClient } from "../clients.ts";
import { authorize, intercept, keptValues, loadPumps, put, shown, stored } from "./collections.ts";

useIndexedDb();

const NAME = "pumps/1";
const PUMP = { note: "old", tags: ["a"], motor: { watts: 5 } };

/** The list's requests and answers wait until `release` is called. */
async function startLagging({ template, offline, validate } = {}) {
  const peer = await startPeer({ authorize, validate, query: false });
  if (template) await peer.importUpdate(NAME, Y.encodeStateAsUpdate(template));
  await put(peer, NAME, PUMP);
  let line = Promise.withResolvers();
  let held = Promise.resolve();
  intercept(async (_url, _body, send) => {
    await held;
    return send().finally(() => held);
  });
  const wire = await Wire.to(peer);
  const { client, pumps } = await loadPumps([wire], { offline });
  const pump = client.open(NAME);
  await until(() => pump.state.connection === "connected");
  const hold = () => {
    line = Promise.withResolvers();
    held = line.promise;
  };
  hold();
  const release = async () => {
    line.resolve();
    await pumps.saved();
    await settle(peer);
  };
  return { peer, client, wire, pumps, pump, data: pump.doc.getMap("data"), release, hold };
}

/** Ann's unsent note wins or loses against Bob's. */
async function meetInDocument({ peer, pumps, pump, data }, outcome) {
  // Later patches wait behind this one's request.
  await pumps.patch("pumps/2", PUMP);
  const bob = new Y.Doc();
  Y.applyUpdate(bob, (await peer.show(NAME)).update);
  bob.clientID = outcome === "wins" ? 1 : 2 ** 32 - 1;
  bob.getMap("data").set("note", "Bob");
  await pumps.patch(NAME, { note: "Ann" });
  await peer.importUpdate(NAME, Y.encodeStateAsUpdate(bob));
  await until(() => pump.doc.store.clients.has(bob.clientID));
  expect(data.get("note")).toBe(outcome === "wins" ? "Ann" : "Bob");
}

const hiddenValues = async (peer) => (await peer.conflicts()).map(({ value }) => value);

it.each([
  ["a value", { note: "Bob" }, { note: "Ann" }, ["Bob"]],
  ["a value with the shown one", { note: "Bob" }, { note: "old" }, ["Bob"]],
  ["a value with nothing", { note: "Bob" }, { note: null }, ["Bob"]],
  ["a nested value", { motor: { watts: 6 } }, { motor: { watts: 7 } }, [6]],
  ["an object with nothing", { motor: { watts: 6 } }, { motor: null }, [{ watts: 6 }]],
  ["an array", { tags: ["a", "Bob"] }, { tags: ["a", "Ann"] }, [["a", "Bob"]]],
  ["only what it has shown", { hours: 1 }, { note: "Ann" }, []],
])("[COL67] a lagging list replaces %s, and lists what was unseen", async (_, unseen, patch, listed) => {
  const { peer, pumps, pump, data, release } = await startLagging();
  const tags = data.get("tags");
  await put(peer, NAME, unseen);
  await expect.poll(() => data.toJSON()).toMatchObject(unseen);
  data.set("status", "typed");
  expect(shown(pumps)[1]).toEqual(PUMP);
  await pumps.patch(NAME, { ...patch, status: "patched" });
  const fields = Object.entries({ ...PUMP, ...unseen, ...patch, status: "patched" });
  const expected = Object.fromEntries(fields.filter(([, value]) => value !== null));
  expect(data.toJSON()).toEqual(expected);
  expect(shown(pumps)[1]).toEqual(expected);
  await release();
  await pump.saved();
  expect(await stored(peer, NAME)).toEqual(expected);
  expect(await hiddenValues(peer)).toEqual(listed);
  expect(data.get("tags")).toBe(tags);
});

it("[COL67] a deletion through a lagging list keeps the unseen value, and not the user's typing", async () => {
  const { peer, pumps, data, release } = await startLagging();
  await put(peer, NAME, { note: "Bob" });
  await until(() => data.get("note") === "Bob");
  data.set("status", "typed");
  expect(shown(pumps)[1]).toEqual(PUMP);
  await pumps.delete(NAME);
  await release();
  expect(await stored(peer, NAME)).toBeUndefined();
  expect(await hiddenValues(peer)).toEqual([[{ root: "data", path: ["note"], value: "Bob" }]]);
});

it.each([
  ["loses", "the list sends it"],
  ["wins", "the list sends it"],
  ["loses", "the document sends it"],
  ["wins", "the document sends it"],
  ["loses", "the record is deleted"],
])("[COL68] no value is lost if an unsent patch %s in its document, and %s", async (outcome, next) => {
  const { peer, client, wire, pumps, pump, data, release } = await startLagging();
  await meetInDocument({ peer, pumps, pump, data }, outcome);
  await pumps.patch(NAME, { hours: 1 });
  if (next === "the record is deleted") await peer.delete(NAME);
  if (next === "the document sends it") {
    wire.cut();
    wire.mode = "up";
    client.reconnect();
    await pump.saved();
  }
  await release();
  if (next === "the record is deleted") expect((await keptValues(peer)).map(({ note }) => note)).toContain("Ann");
  else expect(await hiddenValues(peer)).toEqual([outcome === "wins" ? "Bob" : "Ann"]);
});

it.each([
  ["loses", NAME],
  ["wins", NAME],
  ["loses", "pumps/renamed"],
])("[COL68] a patch that %s reaches %s as written from a page without a list", async (outcome, name) => {
  const offline = crypto.randomUUID();
  const device = await startLagging({ offline });
  const { peer, client } = device;
  await meetInDocument(device, outcome);
  client.close();
  vi.unstubAllGlobals();
  if (name !== NAME) await peer.rename(NAME, name);
  await startClient({ peers: [peer.url], token: "ann", offline })
    .open(NAME)
    .saved();
  await settle(peer);
  expect(await hiddenValues(peer)).toEqual([outcome === "wins" ? "Bob" : "Ann"]);
});

it.each([
  ["changes a template's array", { tags: ["Ann", "a"] }, { tags: ["Ann", "a", "Bob"] }, []],
  ["changes a template's text", { note: "Ann old" }, { note: "Ann old Bob" }, []],
  ["removes a template's array", { tags: null }, { tags: undefined }, [["Bob"]]],
])("[COL67] a lagging list %s, and the unseen change is kept", async (_, patch, merged, listed) => {
  const template = new Y.Doc();
  template.clientID = 0;
  template.getMap("data").set("tags", Y.Array.from(PUMP.tags));
  template.getMap("data").set("note", new Y.Text(PUMP.note));
  const { peer, client, wire, pumps, pump, data, release } = await startLagging({ template });
  const unseen = { tags: ["a", "Bob"], note: "old Bob" };
  await put(peer, NAME, unseen);
  await expect.poll(() => data.toJSON()).toMatchObject(unseen);
  expect(shown(pumps)[1]).toEqual(PUMP);
  await pumps.patch(NAME, patch);
  wire.cut();
  wire.mode = "up";
  client.reconnect();
  await pump.saved();
  await release();
  expect(await stored(peer, NAME)).toEqual({ ...PUMP, ...unseen, ...merged });
  expect(await hiddenValues(peer)).toEqual(listed);
});

it.each(["lacks", "has"])("[COL68] a value that a refused patch hides is listed if the list %s it", async (list) => {
  const validate = { [NAME]: ({ after }) => (after.data.note === "Ann" && !after.data.hours ? "No hours" : undefined) };
  const device = await startLagging({ validate });
  const { peer, pumps, data, release } = device;
  await meetInDocument(device, "wins");
  if (list === "has") {
    await expect(release()).rejects.toMatchObject({ code: "invalid" });
    await until(() => pumps.state.records[0].refused.value.note === "Bob");
  }
  data.set("status", "typed");
  await pumps.patch(NAME, { hours: 1 });
  await release();
  expect(await stored(peer, NAME)).toEqual({ ...PUMP, note: "Ann", status: "typed", hours: 1 });
  expect(await hiddenValues(peer)).toEqual(["Bob"]);
});

it("[COL68] a refused patch that has lost is listed if its document reconnects once the rule allows it", async () => {
  let isAllowed = false;
  const validate = { [NAME]: ({ after }) => (after.data.hours && !isAllowed ? "Not allowed" : undefined) };
  const { peer, client, wire, pumps, pump, data, release, hold } = await startLagging({ validate });
  await pumps.patch(NAME, { note: "Ann", hours: 25 });
  await expect(release()).rejects.toMatchObject({ code: "invalid" });
  hold();
  const bob = new Y.Doc();
  Y.applyUpdate(bob, (await peer.show(NAME)).update);
  bob.clientID = 2 ** 32 - 1;
  bob.getMap("data").set("note", "Bob");
  await peer.importUpdate(NAME, Y.encodeStateAsUpdate(bob));
  await until(() => data.get("note") === "Bob");
  wire.cut();
  isAllowed = true;
  wire.mode = "up";
  client.reconnect();
  await until(() => pump.state.saved);
  await settle(peer);
  expect(await hiddenValues(peer)).toEqual(["Ann"]);
});

it("[COL73] a patch follows its record's rename, also after typing in a document that has not loaded", async () => {
  const { peer, client, pumps, pump, release } = await startLagging();
  pump.close();
  await until(() => pump.state.connection === "closed");
  await peer.rename(NAME, "pumps/2");
  await put(peer, NAME, { note: "unrelated" });
  const unloaded = client.open(NAME);
  unloaded.doc.getText("text").insert(0, "typed");
  await pumps.patch(NAME, { hours: 3 });
  await unloaded.saved();
  await release();
  expect(await stored(peer, NAME)).toEqual({ note: "unrelated" });
  expect(await stored(peer, "pumps/2")).toEqual({ ...PUMP, hours: 3 });
});

it("[COL64] a discard does not undo a patch that the document knows to be saved", async () => {
  const { peer, client, wire, pumps, pump, data, release } = await startLagging();
  await pumps.patch(NAME, { note: "Ann" });
  wire.cut();
  wire.mode = "up";
  client.reconnect();
  await pump.saved();
  data.set("status", "typed");
  await pumps.discard(NAME);
  await release();
  await pump.saved();
  expect(await stored(peer, NAME)).toEqual({ ...PUMP, note: "Ann", status: "typed" });
});
