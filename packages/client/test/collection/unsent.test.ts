/** The records and deletions in the outbox. */
import { expect, it, onTestFinished } from "vitest";
import { collection } from "../../src/collection.ts";
import { startRecords } from "../../src/collection/views/unsent.ts";
import { OUTBOX_PREFIXES_MAX } from "../../src/wire/collection-limits.ts";
import { startClient } from "../clients.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { authorize, goOffline, inStore, loadPumps, openPumps, put, shown, stateOf, stored } from "./collections.ts";

useIndexedDb();

async function openUnsent(client) {
  startRecords(client);
  const unsent = client.parts.record.openSource(() => {});
  onTestFinished(() => unsent.close());
  await unsent.refresh();
  const listed = () =>
    unsent
      .items()
      .map(({ kind, name, error }) => [kind, name, error?.code].join(" ").trim())
      .sort();
  return { unsent, listed };
}

it("[COL22] sends the edits of a closed collection without loading it, and stores the results", async () => {
  const peer = await startPeer({ authorize });
  for (const index of [1, 2]) await put(peer, `pumps/${index}`, { a: 1 });
  const offline = crypto.randomUUID();
  const { client, pumps, wire } = await goOffline(peer, { offline });
  await Promise.all([pumps.patch("pumps/1", { a: 2 }), pumps.delete("pumps/2")]);
  client.close();

  const next = startClient({ peers: [wire.url], token: "ann", offline });
  const { listed } = await openUnsent(next);
  expect(listed()).toEqual(["deletion pumps/2", "record pumps/1"]);
  wire.log.length = 0;
  wire.mode = "up";
  await expect.poll(listed).toEqual([]);
  expect(new Set(wire.log.map((line) => line.split("&")[0]))).toEqual(new Set(["POST /documents?prefix=pumps%2F"]));
  wire.cut();
  const reopened = collection(next, "pumps/");
  await until(() => reopened.state.loaded);
  expect([shown(reopened), reopened.state.saved, await stored(peer, "pumps/1")]).toEqual([
    { 1: { a: 2 } },
    true,
    { a: 2 },
  ]);
});

it("[COL22] finds a prefix for stored edits that name none, and sends them behind refused ones", async () => {
  const peer = await startPeer({
    authorize: ({ name, prefix }) => ({
      user: "ann",
      access: (name ?? prefix)?.startsWith("locked") ? "read" : "write",
    }),
  });
  const offline = crypto.randomUUID();
  const locked = Array.from({ length: OUTBOX_PREFIXES_MAX }, (_, index) => `locked/${index}`);
  await inStore(offline, ({ edits, complete }) => {
    complete.put(true, "pumps/");
    for (const name of [...locked, "pumps/1", "valves/1"])
      edits.put(
        { id: name, order: 1, name, incarnation: 0, base: Uint8Array.of(0, 0), update: stateOf({ a: 1 }) },
        name,
      );
  });
  const prefixes = new Set();
  const token = ({ prefix }) => (prefixes.add(prefix), "ann");
  const { listed } = await openUnsent(startClient({ peers: [peer.url], token, offline }));
  await expect.poll(listed).toEqual(locked.map((name) => `record ${name} denied`));
  expect(prefixes).toEqual(new Set([...locked, "pumps/", "valves/1"]));
  expect(peer.documents().map(({ name }) => name)).toEqual(["pumps/1", "valves/1"]);
});

it("[COL22] lists an open collection's writes at once, and discards a refused one in all tabs", async () => {
  const peer = await startPeer({ authorize: () => ({ user: "ann", access: "write" }) });
  await put(peer, "pumps/1", { a: 1 });
  const offline = crypto.randomUUID();
  const tabs = [await loadPumps([peer], { offline }), await loadPumps([peer], { offline })];
  const { unsent, listed } = await openUnsent(tabs[0].client);
  void tabs[0].pumps.delete("pumps/1");
  expect(listed()).toEqual(["deletion pumps/1"]);
  await expect.poll(listed).toEqual(["deletion pumps/1 denied"]);
  await until(() => !tabs[1].pumps.state.saved);
  await unsent.discard(unsent.items()[0]);
  expect(listed()).toEqual([]);
  for (const { pumps } of [...tabs, openPumps([peer], { offline })])
    await expect.poll(() => [shown(pumps), pumps.state.saved]).toEqual([{ 1: { a: 1 } }, true]);
});
