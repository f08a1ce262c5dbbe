/** The queue of calls: their order across tabs, their store, and what they cost. A new client is a new page. */
import { expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { settle, startPeer, until } from "@yarrow/core/test/peers.ts";
import { Queue } from "../../src/collection/edits/queue.ts";
import { engineOf } from "../../src/collection/engine/engine.ts";
import { isSuperseded, signatureOf } from "../../src/collection/model/seal.ts";
import { outbox } from "../../src/outbox.ts";
import { STORE_LOAD_MS } from "../../src/wire/collection-limits.ts";
import { authorize, fillStore, goOffline, inJournal, inQueue, intercept, loadPumps } from "./collections.ts";
import { openPumps, put, shown, stateOf, stored } from "./collections.ts";

useIndexedDb();

const NAME = "pumps/1";
const PUMP = { note: "old", parts: ["seal"], motor: { watts: 5 } };

async function startSite() {
  const peer = await startPeer({ authorize, query: false });
  await put(peer, NAME, PUMP);
  return { peer, offline: crypto.randomUUID() };
}

async function openOffline(peer, options) {
  const device = await goOffline(peer, options);
  await until(() => device.pumps.state.connection === "offline");
  return device;
}

const untilFolded = (offline) => expect.poll(() => inJournal(offline, (calls) => calls.getAll())).toEqual([]);

async function hiddenValues(peer) {
  await settle(peer);
  return (await peer.conflicts()).map(({ value }) => value);
}

it("[COL374] an offline patch of a record that the device never had wins, and its null removes", async () => {
  const { peer } = await startSite();
  const { pumps, reconnect } = await openOffline(peer, { where: { note: "other" } });
  await pumps.patch(NAME, { note: null, motor: { watts: 6 } });
  await reconnect();
  expect(await stored(peer, NAME)).toEqual({ parts: ["seal"], motor: { watts: 6 } });
  expect(new Set(await hiddenValues(peer))).toEqual(new Set(["old", 5]));
});

it.each([false, true])(
  "[COL375] the later of two tabs' patches wins, also if no message arrives (%s)",
  async (isLost) => {
    const { peer, offline } = await startSite();
    const tabs = [await openOffline(peer, { offline }), await openOffline(peer, { offline })];
    using messages = vi.spyOn(BroadcastChannel.prototype, "postMessage");
    if (isLost) messages.mockImplementation(() => {});
    for (const turn of [0, 1, 2, 3]) await tabs[turn % 2].pumps.patch(NAME, { note: `turn ${turn}` });
    await Promise.all(tabs.map(({ reconnect }) => reconnect()));
    expect((await stored(peer, NAME)).note).toBe("turn 3");
  },
);

/** Two offline tabs, between which no message passes. Both show the patches that the first has made `before`. */
async function openSilentTabs(before: object[] = []) {
  const { peer, offline } = await startSite();
  const tabs = [await openOffline(peer, { offline }), await openOffline(peer, { offline })];
  for (const patch of before) await tabs[0].pumps.patch(NAME, patch);
  await expect.poll(() => shown(tabs[1].pumps)).toEqual(shown(tabs[0].pumps));
  const messages = vi.spyOn(BroadcastChannel.prototype, "postMessage").mockImplementation(() => {});
  onTestFinished(() => messages.mockRestore());
  async function reconnect() {
    await untilFolded(offline);
    messages.mockRestore();
    for (const { client } of tabs) await engineOf(client).queue.flush();
    await Promise.all(tabs.map((tab) => tab.reconnect()));
  }
  return { peer, offline, first: tabs[0].pumps, second: tabs[1].pumps, reconnect };
}

it.each([
  { earlier: { note: "new" }, later: [{ note: "old" }], result: {} },
  { earlier: { note: "new" }, later: [{ note: "old", hours: 1 }], result: { hours: 1 } },
  { earlier: { note: "new" }, later: [{ note: "other" }, { note: "old" }], result: {} },
  { earlier: { hours: 1 }, later: [{ hours: null }], result: {} },
  { earlier: { motor: { watts: 6, volts: 1 } }, later: [PUMP], result: { motor: { watts: 5, volts: 1 } } },
  { before: [{ note: "new" }], earlier: { note: "old" }, later: [{ note: "new" }], result: { note: "new" } },
  {
    before: [{ note: "new", hours: 1 }],
    earlier: { note: "old" },
    later: [{ note: "new" }],
    result: { note: "new", hours: 1 },
  },
])("[COL375] a later patch also wins with a value that its tab still shows (%j)", async (given) => {
  const { peer, first, second, reconnect } = await openSilentTabs(given.before);
  await first.patch(NAME, given.earlier);
  for (const patch of given.later) await second.patch(NAME, patch);
  await reconnect();
  expect(await stored(peer, NAME)).toEqual({ ...PUMP, ...given.result });
});

it("[COL375] such a patch also wins over a write that is on its way", async () => {
  const { peer, offline } = await startSite();
  const [first, second] = [await loadPumps([peer], { offline }), await loadPumps([peer], { offline })];
  using _messages = vi.spyOn(BroadcastChannel.prototype, "postMessage").mockImplementation(() => {});
  const patched = Promise.withResolvers<void>();
  let isSent = false;
  intercept(async (_url, body, send) => {
    if (!body.includes('"update"')) return send();
    isSent = true;
    await patched.promise;
    return send();
  });
  await first.pumps.patch(NAME, { note: "new" });
  await until(() => isSent);
  await second.pumps.patch(NAME, { note: "old" });
  await untilFolded(offline);
  patched.resolve();
  await Promise.all([first.pumps.saved(), second.pumps.saved()]);
  expect(await stored(peer, NAME)).toEqual(PUMP);
});

it("[COL375] such a patch does not write the fields that neither tab has changed", async () => {
  const { peer, first, second, reconnect } = await openSilentTabs();
  await put(peer, NAME, { motor: { watts: 9 } });
  await first.patch(NAME, { ...PUMP, note: "new" });
  await second.patch(NAME, PUMP);
  await reconnect();
  expect([await stored(peer, NAME), await hiddenValues(peer)]).toEqual([{ ...PUMP, motor: { watts: 9 } }, ["new"]]);
});

it("[COL375] a patch that changes nothing in the store's order leaves nothing to send", async () => {
  const { offline, first, second } = await openSilentTabs();
  await second.patch(NAME, PUMP);
  expect(second.state.saved).toBe(true);
  await untilFolded(offline);
  expect(await inQueue(offline, (entries) => entries.get(NAME))).toBeUndefined();
  await first.patch(NAME, { hours: 1 });
  await second.patch(NAME, PUMP);
  await untilFolded(offline);
  const { calls } = (await inQueue(offline, (entries) => entries.get(NAME))).pending;
  expect(calls.map(({ patch }) => patch)).toEqual([{ hours: 1 }]);
});

it("[COL376] a call is stored before it is folded, and the next page applies it once", async () => {
  const { peer, offline } = await startSite();
  const { client, pumps } = await openOffline(peer, { offline });
  await pumps.patch(NAME, { parts: ["seal", "rotor"] });
  const [batch] = await inJournal(offline, (calls) => calls.getAll());
  client.close();
  const second = await loadPumps([peer], { offline });
  await second.pumps.saved();
  second.client.close();
  // A page has left between its fold and the removal from the journal.
  await inJournal(offline, (calls) => calls.add(batch));
  await put(peer, NAME, { parts: ["rotor"] });
  const third = await loadPumps([peer], { offline });
  await third.pumps.saved();
  await untilFolded(offline);
  expect((await stored(peer, NAME)).parts).toEqual(["rotor"]);
});

/** Lets the time pass after which a write is sent without the store. */
function skipStoreWait() {
  const now = Date.now.bind(Date);
  const clock = vi.spyOn(Date, "now").mockImplementation(() => now() + STORE_LOAD_MS);
  onTestFinished(() => clock.mockRestore());
}

it("[COL377] a patch that was sent while the store failed is not applied again by the next page", LONG, async () => {
  const { peer, offline } = await startSite();
  const { client, pumps, reconnect } = await openOffline(peer, { offline });
  await pumps.patch("pumps/2", { note: "new" });
  await untilFolded(offline);
  const free = fillStore("entries");
  const saved = reconnect();
  await until(() => pumps.state.storage === "failed");
  expect(await stored(peer, "pumps/2")).toBeUndefined();
  skipStoreWait();
  await saved;
  client.close();
  // The last fold has failed too once this transaction runs.
  expect(await inQueue(offline, (entries) => entries.get("pumps/2"))).toBeDefined();
  free();
  await put(peer, "pumps/2", { note: "corrected" });
  await (await loadPumps([peer], { offline })).pumps.saved();
  expect([await stored(peer, "pumps/2"), await hiddenValues(peer)]).toEqual([{ note: "corrected" }, []]);
});

it("[COL377] a write is dropped if the row has its calls in another page's form", () => {
  const update = stateOf({ note: "new" });
  const sealed = { calls: [70_000], update };
  const signed = (state) => Y.mergeUpdates([state, signatureOf(70_000)]);
  const states = [update, signed(update), signed(stateOf({ note: "new" }))];
  expect(states.map((state) => isSuperseded(sealed, state))).toEqual([false, false, true]);
});

it("[COL11] a page whose store keeps failing does not gather the calls that a peer has saved", async () => {
  const { peer, offline } = await startSite();
  const { client, pumps } = await loadPumps([peer], { offline });
  fillStore("calls", "entries");
  for (const hours of [1, 2, 3]) await pumps.patch(NAME, { hours });
  await until(() => !engineOf(client).offline.journal.hasUnwritten);
  expect(await stored(peer, NAME)).toEqual({ ...PUMP, hours: 3 });
});

it("[COL377] a signature is the update of a key that Yjs has set and removed", () => {
  const doc = new Y.Doc();
  doc.clientID = 2 ** 32 - 1;
  doc.getMap("data").set(`~${doc.clientID}`, null);
  doc.getMap("data").delete(`~${doc.clientID}`);
  expect(signatureOf(doc.clientID)).toEqual(Y.encodeStateAsUpdate(doc));
});

it("[COL20] a patch is shown while its list is still reading the store", async () => {
  const { peer, offline } = await startSite();
  const { pumps } = openPumps([peer], { offline });
  const patched = pumps.patch("pumps/2", PUMP);
  expect([pumps.state.storage, shown(pumps)]).toEqual(["loading", { 2: PUMP }]);
  await patched;
});

it("[COL378] patches of one page are stored as one call, with only the fields that they name", async () => {
  const { peer, offline } = await startSite();
  const { pumps } = await openOffline(peer, { offline });
  for (let watts = 6; watts < 50; watts++) await pumps.patch(NAME, { motor: { watts }, hours: watts });
  await untilFolded(offline);
  const { calls } = (await inQueue(offline, (entries) => entries.get(NAME))).pending;
  expect(calls.map(({ patch, shown: seen }) => [patch, seen])).toEqual([
    [{ motor: { watts: 49 }, hours: 49 }, { motor: { watts: 5 } }],
  ]);
});

it("[COL378] an object that is removed and set again keeps none of its fields", async () => {
  const { peer } = await startSite();
  const { pumps, reconnect } = await openOffline(peer);
  for (const motor of [null, { volts: 12 }]) await pumps.patch(NAME, { motor });
  const value = { ...PUMP, motor: { volts: 12 } };
  expect(shown(pumps)[1]).toEqual(value);
  await reconnect();
  expect([await stored(peer, NAME), await hiddenValues(peer)]).toEqual([value, []]);
});

it("[COL379] a patch makes the outbox look at no other record", async () => {
  const { peer } = await startSite();
  const { client, pumps } = await openOffline(peer);
  const box = outbox(client);
  await Promise.all(Array.from({ length: 200 }, (_, index) => pumps.patch(`pumps/new${index}`, PUMP)));
  await until(() => box.state.items.length === 200);
  using reads = vi.spyOn(Queue.prototype, "get");
  await pumps.patch(NAME, { note: "new" });
  await until(() => box.state.items.length === 201);
  expect(new Set(reads.mock.calls.flat())).toEqual(new Set([NAME]));
});

it("[COL380] a request without an answer is repeated as it was, although the user goes on", async () => {
  const { peer } = await startSite();
  const { pumps } = await loadPumps([peer]);
  const bodies = [];
  intercept(async (_url, body, send) => {
    if (!body.includes('"update"') || bodies.push(body) > 1) return send();
    await Promise.all([pumps.patch(NAME, { hours: 1 }), pumps.patch("pumps/2", PUMP)]);
    throw new TypeError("no answer");
  });
  await pumps.patch(NAME, { note: "new" });
  await until(() => pumps.state.saved);
  expect(bodies[1]).toBe(bodies[0]);
  expect(await stored(peer, NAME)).toEqual({ ...PUMP, note: "new", hours: 1 });
});

it("[COL5] a patch that its record cannot take is refused without a request", async () => {
  const { peer } = await startSite();
  await peer.write("pumps/2", [1, 2], { format: "json", root: "data" });
  const { pumps } = await loadPumps([peer]);
  await pumps.patch("pumps/2", { note: "new" });
  await expect(pumps.saved()).rejects.toMatchObject({ code: "invalid" });
  expect(pumps.state.records[1].refused).toMatchObject({ code: "invalid", value: [1, 2] });
});
