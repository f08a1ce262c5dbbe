/** The total of a first load. */
import { expect, it } from "vitest";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { forget } from "../../src/outbox.ts";
import { PULL_RECORDS } from "../../src/wire/collection-limits.ts";
import { authorize, fill, intercept, loadPumps, openPumps, put } from "./collections.ts";

useIndexedDb();

it.each([
  [undefined, PULL_RECORDS + 2],
  [{ open: true }, PULL_RECORDS + 1],
])("[COL96] with where %j, the first records come with the total, which then stays", async (where, total) => {
  const peer = await startPeer({ authorize, query: false });
  await fill(peer, PULL_RECORDS + 2, { open: true });
  await Promise.all([peer.delete("pumps/0"), put(peer, "pumps/shut", { open: false }), put(peer, "x", { open: true })]);
  const { client, pumps } = openPumps([peer], { where });
  const states = [];
  pumps.subscribe((state) => states.push(state));
  await until(() => pumps.state.loaded);
  const first = states.find(({ records }) => records.length > 0);
  expect(first).toMatchObject({ loaded: false, total });
  expect(first.records.length).toBeLessThan(total);
  expect(pumps.state.records).toHaveLength(total);
  await put(peer, "pumps/new", { open: true });
  await until(() => pumps.state.records.length > total);
  expect(pumps.state.total).toBe(total);
  expect(collection(client, "pumps/", { where, sort: "open" }).state.total).toBe(total);
  await forget(client, "pumps/");
  expect(pumps.state.total).toBeUndefined();
});

it.each([undefined, { open: true }])("[COL96] an empty collection has the total 0 (where %j)", async (where) => {
  const { pumps } = await loadPumps([await startPeer({ authorize, query: false })], { where });
  expect(pumps.state).toMatchObject({ loaded: true, total: 0 });
});

it("[COL96] a collection that is loaded from the device has no total", async () => {
  const peer = await startPeer({ authorize });
  await fill(peer, 2, { open: true });
  const offline = crypto.randomUUID();
  (await loadPumps([peer], { offline })).client.close();
  const { pumps } = await loadPumps([peer], { offline });
  expect(pumps.state).toMatchObject({ loaded: true, total: undefined });
});

it("[COL96] a collection loads from a peer that sends no total", async () => {
  const peer = await startPeer({ authorize });
  await fill(peer, 2, { open: true });
  intercept(async (_url, _body, send) => {
    const response = await send();
    return new Response((await response.text()).replaceAll(/"total":\d+,/g, ""), response);
  });
  const { pumps } = await loadPumps([peer]);
  expect(pumps.state).toMatchObject({ loaded: true, total: undefined, records: { length: 2 } });
});
