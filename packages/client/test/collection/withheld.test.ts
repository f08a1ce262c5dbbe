/** A device has content that its peer lacks, and its user may only read. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { restoreBackup } from "@yarrow/core/src/backup/offline.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { settle, startPeer, temporaryFolder, until } from "@yarrow/core/test/peers.ts";
import { intercept, loadPumps, put, shown, stored } from "./collections.ts";

useIndexedDb();

const options = { authorize: ({ token }) => ({ user: "ann", access: token }), cluster: "works", query: false };

it("[COL65] it shows the records of a restored cluster, and gives its own back once the user may write", async () => {
  const folder = temporaryFolder();
  const lost = await startPeer(options);
  await put(lost, "pumps/1", { price: 1 });
  await lost.backup(join(folder, "backup"));
  for (const id of [1, 2]) await put(lost, `pumps/${id}`, { note: "lost" });
  const offline = crypto.randomUUID();
  (await loadPumps([lost], { offline, token: "read" })).client.close();
  await lost.close();
  await restoreBackup(join(folder, "backup"), join(folder, "data"), { cluster: options.cluster });
  const peer = await startPeer({ ...options, data: join(folder, "data") });

  const first = await loadPumps([peer], { offline, token: "read" });
  await until(() => first.pumps.state.records.length === 1);
  await put(peer, "pumps/1", { price: 2 });
  await until(() => shown(first.pumps)[1].price === 2);
  first.client.close();
  const second = await loadPumps([peer], { offline, token: "read" });
  expect(shown(second.pumps)).toEqual({ 1: { price: 2 } });
  second.client.close();

  const { pumps } = await loadPumps([peer], { offline, token: "write" });
  await until(() => "note" in shown(pumps)[1] && 2 in shown(pumps));
  expect(await stored(peer, "pumps/1")).toEqual({ price: 2, note: "lost" });
});

it("[COL65] it keeps showing its content at a peer that misses a writer", async () => {
  const peer = await startPeer(options);
  const data = temporaryFolder();
  const linked = await startPeer({ ...options, data, peers: [peer.url] });
  await put(peer, "pumps/1", { price: 1 });
  await settle(peer, linked);
  await linked.close();
  await put(peer, "pumps/1", { price: 2 });
  const offline = crypto.randomUUID();
  (await loadPumps([peer], { offline, token: "read" })).client.close();
  await peer.close();

  const lagging = await startPeer({ ...options, data });
  const asked = Promise.withResolvers();
  intercept((_url, body, send) => send().finally(() => body === '{"wanted":[]}' && asked.resolve()));
  const { pumps } = await loadPumps([lagging], { offline, token: "read" });
  await asked.promise;
  await put(lagging, "pumps/2", { price: 3 });
  await until(() => 2 in shown(pumps));
  expect(shown(pumps)[1]).toEqual({ price: 2 });
});

it("[COL65] it keeps showing its content at a peer that has nothing under the prefix, until that has a record", async () => {
  const lost = await startPeer(options);
  await put(lost, "pumps/1", { price: 1 });
  const offline = crypto.randomUUID();
  (await loadPumps([lost], { offline, token: "read" })).client.close();
  await lost.close();

  const peer = await startPeer(options);
  await put(peer, "valves/1", { price: 3 });
  const asked = Promise.withResolvers();
  intercept((url, _body, send) => send().finally(() => url.includes("limit=1") && asked.resolve()));
  const first = await loadPumps([peer], { offline, token: "read" });
  await asked.promise;
  await put(peer, "pumps/2", { price: 2 });
  await until(() => 2 in shown(first.pumps));
  expect(shown(first.pumps)[1]).toEqual({ price: 1 });
  first.client.close();
  const { pumps } = await loadPumps([peer], { offline, token: "read" });
  await until(() => !(1 in shown(pumps)));
});
