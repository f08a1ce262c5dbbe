/** What a call is based on, depending on what its list has shown. A new client is a new page. */
import { expect, it, onTestFinished, vi } from "vitest";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { settle, startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { PROMPT_ANSWER_MS } from "../../src/wire/collection-limits.ts";
import { authorize, goOffline, intercept, keptValues, loadPumps, openPumps, put } from "./collections.ts";
import { shown, stored } from "./collections.ts";

useIndexedDb();

const IDLE = { status: "idle" };
const PUMP = { ...IDLE, note: "old" };

/** A peer with pumps, which a device has stored. */
async function startSite(ids) {
  const peer = await startPeer({ authorize, query: false });
  for (const id of ids) await put(peer, `pumps/${id}`, PUMP);
  const offline = crypto.randomUUID();
  (await loadPumps([peer], { offline })).client.close();
  return { peer, offline };
}

/** New requests wait until the returned function is called. */
function holdRequests() {
  const line = Promise.withResolvers();
  intercept((_url, _body, send) => line.promise.then(send));
  return line.resolve;
}

async function hiddenValues(peer, name) {
  await settle(peer);
  return (await peer.conflicts({ name })).map(({ value }) => value);
}

it("[COL61] calls on the stored records of a new selection apply at once, and keep what the user has not seen", async () => {
  const { peer, offline } = await startSite([1, 2, 3]);
  await peer.delete("pumps/3");
  for (const id of [1, 2, 3]) await put(peer, `pumps/${id}`, { ...IDLE, note: `unseen ${id}` });
  const release = holdRequests();
  const { pumps } = openPumps([peer], { offline, where: IDLE });
  await until(() => pumps.state.records.length === 3);
  const calls = [pumps.delete("pumps/2"), pumps.patch("pumps/3", { note: "for the earlier pump" })];
  for (const letter of "er") calls.push(pumps.patch("pumps/1", { note: String(shown(pumps)[1].note) + letter }));
  expect(Object.keys(shown(pumps))).toEqual(["1", "3"]);
  await Promise.all(calls);
  release();
  await pumps.saved();
  const notes = [(await stored(peer, "pumps/1")).note, ...(await hiddenValues(peer, "pumps/1"))];
  expect(notes.toSorted((one, other) => one.localeCompare(other))).toEqual(["older", "unseen 1"]);
  expect(await stored(peer, "pumps/3")).toMatchObject({ note: "unseen 3" });
  expect(new Set((await keptValues(peer)).map(({ note }) => note))).toEqual(
    new Set(["for the earlier pump", "unseen 2"]),
  );
});

it("[COL61] a call on a shown record does not wait behind one of a new list", async () => {
  const { peer } = await startSite([1]);
  const { client, pumps } = await loadPumps([peer]);
  const first = collection(client, "pumps/").patch("pumps/1", { note: "first", hours: 1 });
  const second = pumps.patch("pumps/1", { note: "second" });
  expect(shown(pumps)[1]).toEqual({ ...IDLE, note: "second", hours: 1 });
  await Promise.all([first, second, pumps.saved()]);
  expect(await stored(peer, "pumps/1")).toEqual({ ...IDLE, note: "second", hours: 1 });
});

it("[COL62] a patch that has grown old lists the value that it replaces", async () => {
  const { peer } = await startSite([1]);
  const { pumps } = await loadPumps([peer], { where: { status: "running" } });
  const release = holdRequests();
  await pumps.patch("pumps/1", { note: "before the sleep" });
  const now = Date.now.bind(Date);
  const clock = vi.spyOn(Date, "now").mockImplementation(() => now() + 2 * PROMPT_ANSWER_MS);
  onTestFinished(() => clock.mockRestore());
  await put(peer, "pumps/1", { note: "later" });
  release();
  await pumps.saved();
  expect((await stored(peer, "pumps/1")).note).toBe("before the sleep");
  expect(await hiddenValues(peer, "pumps/1")).toEqual(["later"]);
});

it("[COL62] after the clock is set back, an earlier patch lists what it replaces, and a later one does not", async () => {
  const { peer } = await startSite([1, 2]);
  const { pumps } = await loadPumps([peer], { where: { status: "running" } });
  const release = holdRequests();
  const now = Date.now.bind(Date);
  const clock = vi.spyOn(Date, "now").mockImplementation(() => now() + 10 * PROMPT_ANSWER_MS);
  onTestFinished(() => clock.mockRestore());
  await pumps.patch("pumps/1", { note: "from a fast clock" });
  clock.mockRestore();
  await pumps.patch("pumps/2", { note: "new" });
  await put(peer, "pumps/1", { note: "later" });
  release();
  await pumps.saved();
  const notes = [(await stored(peer, "pumps/1")).note, ...(await hiddenValues(peer, "pumps/1"))];
  expect(new Set(notes)).toEqual(new Set(["from a fast clock", "later"]));
  expect((await stored(peer, "pumps/2")).note).toBe("new");
  expect(await hiddenValues(peer, "pumps/2")).toEqual([]);
});

it.each(["stored rows", "another list", "a slow first sync"])(
  "[COL63] a script's calls apply to the peer's records despite %s, and list nothing",
  async (obstacle) => {
    const { peer, offline } = await startSite([1]);
    const change = () => Promise.all([1, 2].map((id) => put(peer, `pumps/${id}`, { status: "due" })));
    let pumps;
    let release;
    if (obstacle === "another list") {
      // Its polls do not bring the change.
      const line = Promise.withResolvers();
      intercept((_url, body, send) => (body.includes('"since"') ? line.promise.then(send) : send()));
      const { client } = await loadPumps([peer]);
      await change();
      pumps = collection(client, "pumps/");
      line.resolve();
    } else {
      await change();
      if (obstacle === "a slow first sync") release = holdRequests();
      ({ pumps } = openPumps([peer], release ? {} : { offline }));
    }
    await Promise.all([pumps.patch("pumps/1", IDLE).then(release), pumps.delete("pumps/2")]);
    await pumps.saved();
    expect(await stored(peer, "pumps/1")).toEqual(PUMP);
    expect(await stored(peer, "pumps/2")).toBeUndefined();
    expect(await hiddenValues(peer)).toEqual([]);
  },
);

it("[COL26] saved() still waits for a change after another field is set back", async () => {
  const { peer } = await startSite([1]);
  const { pumps, reconnect } = await goOffline(peer);
  await until(() => pumps.state.connection === "offline");
  await pumps.patch("pumps/1", { note: "leaks" });
  const isSaved = pumps.saved().then(() => pumps.state.saved);
  for (const status of ["due", "idle"]) await pumps.patch("pumps/1", { status });
  await reconnect();
  expect(await isSaved).toBe(true);
});

it("[COL66] a new list shows the departed rows of a closed one only with a patch, or once a peer has them", async () => {
  const { peer } = await startSite([1, 2, 3]);
  const { client, pumps, wire, reconnect } = await goOffline(peer, { where: IDLE });
  for (const id of [1, 2, 3]) await pumps.patch(`pumps/${id}`, { status: "due" });
  await reconnect();
  await until(() => pumps.state.connection === "connected");
  pumps.close();
  wire.cut();
  await peer.erase("pumps/3");
  const all = collection(client, "pumps/");
  await until(() => all.state.connection === "offline");
  await all.patch("pumps/1", IDLE);
  expect(shown(all)).toEqual({ 1: PUMP });
  wire.mode = "up";
  client.reconnect();
  await until(() => all.state.loaded);
  expect(shown(all)).toEqual({ 1: PUMP, 2: { ...PUMP, status: "due" } });
});
