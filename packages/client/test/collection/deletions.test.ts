/** Deletions that a peer refuses or delays, and deletions of records that no peer has. */
import { expect, it, vi } from "vitest";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { outbox } from "../../src/outbox.ts";
import { Wire } from "../clients.ts";
import {
  authorize,
  goOffline,
  intercept,
  keptValues,
  loadPumps,
  openPumps,
  post,
  put,
  shown,
  stored,
} from "./collections.ts";

useIndexedDb();

const NAME = "pumps/1";
const PUMP = { note: "old" };

/** Ann has deleted a record, which her grant or a rule does not allow. */
async function refuseDeletion(code = "denied") {
  const office = { isAllowed: false };
  const peer = await startPeer({
    authorize: () => ({ user: "ann", access: office.isAllowed || code === "invalid" ? "manage" : "write" }),
    validate: { "pumps/": ({ after }) => (after || office.isAllowed ? undefined : "Still in use") },
    query: false,
  });
  await put(peer, NAME, PUMP);
  const offline = crypto.randomUUID();
  const device = await loadPumps([peer], { offline });
  await device.pumps.delete(NAME);
  await expect(device.pumps.saved()).rejects.toMatchObject({ code });
  const allow = () => {
    office.isAllowed = true;
    return peer.recheck();
  };
  return { ...device, peer, offline, allow };
}

it.each(["denied", "invalid"])(
  "[COL370] a deletion that is %s shows its record again, and is not retried",
  async (code) => {
    const { peer, client, pumps, offline, allow } = await refuseDeletion(code);
    const record = { name: NAME, value: PUMP, refused: { code, value: PUMP } };
    expect(pumps.state.records).toMatchObject([record]);
    client.close();
    await allow();

    const next = await loadPumps([peer], { offline });
    const box = outbox(next.client);
    await next.pumps.patch("pumps/2", PUMP);
    await expect.poll(() => box.state.items).toMatchObject([{ kind: "deletion", name: NAME, error: { code } }]);
    expect(next.pumps.state.records[0]).toMatchObject(record);
    expect(await stored(peer, NAME)).toEqual(PUMP);
  },
);

it("[COL370] a patch or another deletion replaces a refused deletion", async () => {
  const { peer, pumps, allow } = await refuseDeletion();
  await pumps.patch(NAME, { hours: 1 });
  await pumps.saved();
  expect(await stored(peer, NAME)).toEqual({ ...PUMP, hours: 1 });
  await pumps.delete(NAME);
  await expect(pumps.saved()).rejects.toMatchObject({ code: "denied" });
  await allow();
  await pumps.delete(NAME);
  await pumps.saved();
  expect(peer.documents()).toEqual([]);
});

it("[COL370] so does a patch of a page that has not read the store yet", async () => {
  const { peer, client, offline } = await refuseDeletion();
  client.close();
  const { pumps } = openPumps([peer], { offline });
  await pumps.patch(NAME, { hours: 1 });
  await until(() => pumps.state.saved);
  expect(await stored(peer, NAME)).toEqual({ ...PUMP, hours: 1 });
});

it("[COL370] a new record behind a refused deletion does not merge with the old one", async () => {
  const peer = await startPeer({ authorize: () => ({ user: "ann", access: "write" }), query: false });
  await put(peer, NAME, PUMP);
  const { pumps } = await loadPumps([peer]);
  await Promise.all([pumps.delete(NAME), pumps.patch(NAME, { hours: 1 })]);
  await expect(pumps.saved()).rejects.toMatchObject({ code: "denied" });
  expect(pumps.state.records).toMatchObject([{ value: { hours: 1 }, refused: { value: PUMP } }]);
  expect(await stored(peer, NAME)).toEqual(PUMP);
});

it.each(["an expired login", "a follower"])("[COL371] %s only delays a deletion", async (obstacle) => {
  let isSignedIn = true;
  const peer = await startPeer({ authorize: (request) => isSignedIn && authorize(request), query: false });
  await put(peer, NAME, PUMP);
  const { client, pumps } = await loadPumps([peer]);
  const obstruct = async (isOn) => {
    if (obstacle === "a follower") return peer.setRole(isOn ? "follower" : "writer");
    isSignedIn = !isOn;
    return peer.recheck();
  };
  await obstruct(true);
  let attempts = 0;
  intercept((url, _body, send) => send().finally(() => url.includes("/documents") && attempts++));
  await pumps.delete(NAME);
  await until(() => attempts > 0 && !!pumps.state.error);
  expect(shown(pumps)).toEqual({});
  await obstruct(false);
  client.reconnect();
  await until(() => pumps.state.saved);
  expect(peer.documents()).toEqual([]);
});

it("[COL372] a draft that no peer has seen is deleted without a request", async () => {
  const peer = await startPeer({ authorize: () => ({ user: "ann", access: "write" }), query: false });
  const { pumps, reconnect } = await goOffline(peer, { offline: crypto.randomUUID() });
  await until(() => pumps.state.connection === "offline");
  await pumps.patch(NAME, { note: "a slip" });
  await pumps.delete(NAME);
  expect(pumps.state).toMatchObject({ records: [], saved: true });
  const names = [];
  intercept((_url, body, send) => {
    names.push(...(JSON.parse(body).writes ?? []).map(({ name }) => name));
    return send();
  });
  await pumps.patch("pumps/2", PUMP);
  await reconnect();
  expect(new Set(names)).toEqual(new Set(["pumps/2"]));
});

it("[COL372] a user who may not delete can give up a draft that is open as a document", async () => {
  const peer = await startPeer({ authorize: () => ({ user: "ann", access: "write" }), query: false });
  const { client, pumps, reconnect } = await goOffline(peer, { offline: crypto.randomUUID() });
  await until(() => pumps.state.connection === "offline");
  await pumps.patch(NAME, { note: "a slip" });
  const form = client.open(NAME);
  await until(() => form.state.loaded);
  form.doc.getText("body").insert(0, "typed");
  await pumps.delete(NAME);
  await reconnect();
  await outbox(client).saved();
  expect([form.state.connection, peer.documents()]).toEqual(["deleted", []]);
});

it("[COL817] offline, a deletion ends the record that the device has fetched for an unsent patch", async () => {
  const validate = { "pumps/": ({ after }) => (after?.data?.hours ? "Too many hours" : undefined) };
  const peer = await startPeer({ authorize, validate, query: false });
  await put(peer, NAME, PUMP);
  const wire = await Wire.to(peer);
  const { client, pumps } = await loadPumps([wire], { where: { note: "new" } });
  await pumps.patch(NAME, { hours: 25 });
  await expect(pumps.saved()).rejects.toMatchObject({ code: "invalid" });
  wire.cut();
  await until(() => pumps.state.connection === "offline");
  await pumps.delete(NAME);
  wire.mode = "up";
  client.reconnect();
  await pumps.saved();
  expect(peer.documents()).toEqual([]);
  await expect.poll(() => keptValues(peer)).toEqual([PUMP]);
});

it("[COL373] a draft that arrives after its deletion creates no record", async () => {
  let isStrict = true;
  const validate = { "pumps/": ({ after }) => (isStrict && after ? "Closed" : undefined) };
  const peer = await startPeer({ authorize, validate, query: false });
  const { pumps } = await loadPumps([peer]);
  // The first attempt gets no answer, and reaches the peer last.
  let late;
  intercept((_url, body, send) => {
    if (late || !body.includes('"update"')) return send();
    late = body;
    return Promise.reject(new TypeError("no answer"));
  });
  await pumps.patch(NAME, { note: "a slip" });
  await expect(pumps.saved()).rejects.toMatchObject({ code: "invalid" });
  await pumps.delete(NAME);
  await pumps.saved();
  vi.unstubAllGlobals();
  isStrict = false;
  await post(peer, "/documents?prefix=pumps/", JSON.parse(late));
  expect(peer.documents()).toEqual([]);
});

it("[COL373] a peer ends one incarnation for a draft, and no record that has begun", async () => {
  const peer = await startPeer({ authorize, query: false });
  await put(peer, "pumps/2", PUMP);
  const writes = [NAME, "pumps/2"].map((name) => ({
    name,
    incarnation: 0,
    base: "AAA=",
    delete: true,
    drafts: [70_000],
  }));
  for (let attempt = 0; attempt < 2; attempt++) {
    const { results, records } = await (await post(peer, "/documents?prefix=pumps/", { writes })).json();
    expect(results).toEqual([{ outcome: "saved" }, { outcome: "outdated" }]);
    expect(records.find(({ name }) => name === NAME).incarnation).toBe(2);
  }
  expect(await stored(peer, "pumps/2")).toEqual(PUMP);
});

it("[COL31] the deletion of an unseen record is withdrawn if the page closes before a peer has answered", async () => {
  const peer = await startPeer({ authorize, query: false });
  await put(peer, NAME, PUMP);
  const options = { offline: crypto.randomUUID(), where: { note: "new" } };
  const { client, pumps } = await loadPumps([peer], options);
  const asked = Promise.withResolvers();
  intercept(() => (asked.resolve(), new Promise(() => {})));
  const deleted = pumps.delete(NAME);
  await asked.promise;
  client.close();
  await expect(deleted).rejects.toMatchObject({ code: "closed" });
  vi.unstubAllGlobals();
  await (await loadPumps([peer], options)).pumps.saved();
  expect(await stored(peer, NAME)).toEqual(PUMP);
});
