/** What a list shows of the calls that other tabs have stored. */
import { expect, it, vi } from "vitest";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer } from "@yarrow/core/test/peers.ts";
import { engineOf } from "../../src/collection/engine/engine.ts";
import { authorize, goOffline, openPumps, shown } from "./collections.ts";

useIndexedDb();

it("[COL375] a list shows another tab's patch as soon as its own patches would count that as seen", async () => {
  const peer = await startPeer({ authorize, query: false });
  const offline = crypto.randomUUID();
  const { client, pumps, wire } = await goOffline(peer, { offline });
  const { queue, offline: store } = engineOf(client);
  const fold = store.entries.fold.bind(store.entries);
  const duringFolds = [];
  vi.spyOn(store.entries, "fold").mockImplementation((changes) => {
    if (queue.has("pumps/1")) duringFolds.push(shown(pumps));
    return fold(changes);
  });
  const other = openPumps([wire], { offline });
  await other.pumps.patch("pumps/1", { note: "new" });
  other.client.close();
  await queue.flush();
  expect(duringFolds[0]).toEqual({ 1: { note: "new" } });
});
