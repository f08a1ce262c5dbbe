/** Changes that a peer refuses. */
import { expect, it } from "vitest";
import { useIndexedDb } from "../../../core/test/indexed-db.ts";
import { startPeer, until } from "../../../core/test/peers.ts";
import { goOffline, openPumps, put } from "./collections.ts";

useIndexedDb();

it("[COL27] a refused record has the reason and follows the peer's value, also after a reload", async () => {
  const peer = await startPeer({ authorize: () => ({ user: "ann", access: "read" }) });
  await put(peer, "pumps/1", { price: 400 });
  const offline = crypto.randomUUID();
  const { client, pumps, wire, reconnect } = await goOffline(peer, { offline });
  for (const name of ["pumps/1", "pumps/2"]) await pumps.patch(name, { price: 1 });
  await expect(reconnect()).rejects.toMatchObject({ code: "denied" });
  const refusal = { code: "denied", reason: expect.stringContaining("write") };
  expect(pumps.state.records).toEqual([
    { name: "pumps/1", value: { price: 1 }, refused: { ...refusal, value: { price: 400 } } },
    { name: "pumps/2", value: { price: 1 }, refused: { ...refusal, value: undefined } },
  ]);
  await put(peer, "pumps/1", { price: 450 });
  await expect.poll(() => pumps.state.records[0].refused.value).toEqual({ price: 450 });
  client.close();
  wire.cut();

  const next = openPumps([wire], { offline }).pumps;
  await until(() => next.state.loaded);
  expect(next.state.records[0].refused).toEqual({ ...refusal, value: { price: 450 } });
  await next.discard("pumps/1");
  expect(next.state.records[0]).toEqual({ name: "pumps/1", value: { price: 450 } });
});
