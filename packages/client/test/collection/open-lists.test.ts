/** Calls and tokens of a list, beside the client's other lists. */
import { expect, it } from "vitest";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { settle, startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { Wire } from "../clients.ts";
import { authorize, intercept, keptValues, loadPumps, openPumps, put, shown, stored } from "./collections.ts";

useIndexedDb();

/** A screen shows two stored pumps that have changed since. No request gets through until `release`. */
async function showStalePumps() {
  const peer = await startPeer({ authorize, query: false });
  const putAll = (status) => Promise.all([1, 2].map((id) => put(peer, `pumps/${id}`, { status })));
  const offline = crypto.randomUUID();
  await putAll("lent");
  (await loadPumps([peer], { offline })).client.close();
  await putAll("unseen");
  const line = Promise.withResolvers();
  intercept((_url, _body, send) => line.promise.then(send));
  const { client, pumps: screen } = openPumps([peer], { offline });
  await until(() => screen.state.records.length === 2);
  const conflicts = async () => {
    await settle(peer);
    return (await peer.conflicts({ name: "pumps/1" })).map(({ value }) => value);
  };
  return { peer, offline, client, screen, conflicts, release: line.resolve };
}

it.each(["broken", "lent"])(
  "[COL63] calls through a new list apply at once to what the screen shows, and keep the newer values: %s",
  async (status) => {
    const { peer, client, screen, conflicts, release } = await showStalePumps();
    const own = collection(client, "pumps/");
    const calls = [own.patch("pumps/1", { status }), own.delete("pumps/2")];
    expect(shown(screen)).toEqual({ 1: { status } });
    await Promise.all(calls);
    own.close();
    release();
    await screen.saved();
    const statuses = [(await stored(peer, "pumps/1")).status, ...(await conflicts())];
    expect(statuses).toHaveLength(2);
    expect(new Set(statuses)).toEqual(new Set([status, "unseen"]));
    expect(await keptValues(peer)).toEqual([{ status: "unseen" }]);
  },
);

it("[COL63] such a patch writes a field that equals the stored row, also if the device goes offline", async () => {
  const { peer, offline, client, conflicts, release } = await showStalePumps();
  await collection(client, "pumps/").patch("pumps/1", { status: "lent" });
  client.close();
  release();
  const wire = await Wire.to(peer);
  wire.cut();
  const cutOff = openPumps([wire], { offline });
  await until(() => cutOff.pumps.state.connection === "offline");
  cutOff.client.close();
  await (await loadPumps([peer], { offline })).pumps.saved();
  expect(new Set([(await stored(peer, "pumps/1")).status, ...(await conflicts())])).toEqual(
    new Set(["lent", "unseen"]),
  );
});

it.each(["before", "after"])(
  "[WEB130] a sign-out counts once the old list has closed, %s the token function has answered",
  async (when) => {
    const peer = await startPeer({ authorize: (request) => authorize(request) ?? { user: "visitor", access: "read" } });
    let token = Promise.resolve("ann");
    const { client, pumps: own } = await loadPumps([peer], { token: () => token });
    const signedOut = Promise.withResolvers();
    token = signedOut.promise;
    const all = collection(client, "pumps/");
    if (when === "before") own.close();
    signedOut.resolve(undefined);
    await until(() => all.state.connection === "connected");
    own.close();
    await all.patch("pumps/1", { by: "visitor" });
    await expect(all.saved()).rejects.toMatchObject({ code: "denied" });
  },
);
