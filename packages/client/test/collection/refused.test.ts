/** Changes that a peer refuses. */
import { expect, it, onTestFinished, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { addFile, uploads } from "../../src/files.ts";
import { authorize, goOffline, intercept, loadPumps, openPumps, put, shown, stored } from "./collections.ts";

useIndexedDb();

it("[COL27] a refused record has the reason and follows the peer's value, also after a reload", async () => {
  const peer = await startPeer({ authorize: () => ({ user: "ann", access: "read" }) });
  await put(peer, "pumps/1", { price: 400 });
  const offline = crypto.randomUUID();
  const { client, pumps, wire, reconnect } = await goOffline(peer, { offline });
  for (const name of ["pumps/1", "pumps/2"]) await pumps.patch(name, { price: 1 });
  await expect(reconnect()).rejects.toMatchObject({ code: "denied" });
  const refusal = { code: "denied", reason: expect.stringContaining("write") };
  await until(() => pumps.state.records.every(({ refused }) => refused));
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

const validate = {
  "pumps/": ({ after }) => (after?.data?.price < (after?.data?.floor ?? 10) ? "Too cheap" : undefined),
};

/** A device whose price a rule has refused. It never retries by its timer. */
async function refusedDevice(options = {}) {
  const peer = await startPeer({ authorize, validate, query: false });
  await put(peer, "pumps/1", { price: 400 });
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  const device = await goOffline(peer, options);
  vi.useRealTimers();
  device.wire.mode = "up";
  await device.pumps.patch("pumps/1", { price: 1, note: "kept" });
  await expect(device.pumps.saved()).rejects.toMatchObject({ code: "invalid" });
  expect(device.pumps.state.records[0].refused).toEqual({
    code: "invalid",
    reason: "Too cheap",
    value: { price: 400 },
  });
  return { peer, ...device };
}

it("[COL27] a correction saves the refused edit too, also after a reload", async () => {
  const options = { offline: crypto.randomUUID(), where: { price: { $gt: 0 } } };
  const { peer, client } = await refusedDevice(options);
  client.close();
  await put(peer, "pumps/1", { other: true });
  const { pumps } = await loadPumps([peer], options);
  await expect(pumps.saved()).rejects.toMatchObject({ code: "invalid" });
  await pumps.patch("pumps/1", { price: 20 });
  await pumps.saved();
  const value = { price: 20, note: "kept", other: true };
  expect([pumps.state.records, await stored(peer, "pumps/1")]).toEqual([[{ name: "pumps/1", value }], value]);
});

it("[COL27] an invalid edit is saved when the peer's record comes to allow it", async () => {
  const { peer, pumps } = await refusedDevice();
  await until(() => pumps.state.connection === "connected");
  await put(peer, "pumps/1", { floor: 0 });
  await until(() => pumps.state.saved);
  expect(await stored(peer, "pumps/1")).toEqual({ price: 1, note: "kept", floor: 0 });
});

it("[COL27] a record can be deleted after an invalid edit", async () => {
  const { peer, pumps } = await refusedDevice();
  await pumps.delete("pumps/1");
  await pumps.saved();
  expect(peer.documents()).toEqual([]);
});

it("[COL27] a record whose creation is invalid can be deleted and created again", async () => {
  const peer = await startPeer({ authorize, validate, query: false });
  const { client, pumps } = await loadPumps([peer]);
  await pumps.patch("pumps/1", { price: 1, note: "dropped" });
  await expect(pumps.saved()).rejects.toMatchObject({ code: "invalid" });
  await Promise.all([pumps.delete("pumps/1"), pumps.patch("pumps/1", { price: 20 })]);
  const id = addFile(client, "pumps/1", new Blob(["photo"]));
  await pumps.saved();
  await uploads(client).saved();
  expect(await peer.files("pumps/1")).toMatchObject([{ id }]);
  expect([shown(pumps), await stored(peer, "pumps/1")]).toEqual([{ 1: { price: 20 } }, { price: 20 }]);
});

it.each([{}, { price: { $gt: 0 } }])("[COL27] a device keeps what a refill refuses (%j)", LONG, async (where) => {
  const start = (options) => startPeer({ authorize, cluster: undefined, query: false, ...options });
  let isStrict = true;
  const rule = (write) => (isStrict ? validate["pumps/"](write) : undefined);
  const [lost, empty] = [await start(), await start({ validate: { "pumps/": rule } })];
  const device = { offline: crypto.randomUUID(), where, checkOwner: false };
  for (const price of [1, 400]) await put(lost, `pumps/${price}`, { price });
  (await loadPumps([lost], device)).client.close();
  for (let visit = 0; visit < 2; visit++) {
    const { client, pumps } = await loadPumps([empty], device);
    await until(() => empty.documents().length === 1);
    expect(Object.keys(shown(pumps))).toEqual(["1", "400"]);
    client.close();
  }
  isStrict = false;
  await loadPumps([empty], device);
  await expect.poll(() => stored(empty, "pumps/1")).toEqual({ price: 1 });
});

it("[COL1202] one saved retry releases all refused records, also if a poll announces it first", LONG, async () => {
  let isWrong = true;
  const rule = { "pumps/": () => (isWrong ? "Over the limit" : undefined) };
  const peer = await startPeer({ authorize, validate: rule, query: false });
  const { pumps } = await loadPumps([peer]);
  await Promise.all([1, 2, 3, 4].map((id) => pumps.patch(`pumps/${id}`, { price: 500 })));
  await until(() => pumps.state.records.every(({ refused }) => refused));
  const counts: number[] = [];
  intercept(async (url, body, send) => {
    const { writes = [] } = JSON.parse(body);
    const response = await send();
    if (!writes.length) return response;
    counts.push(writes.length);
    await until(() => pumps.state.records.find(({ name }) => name === writes[0].name).refused.value !== undefined);
    return response;
  });
  isWrong = false;
  await until(() => pumps.state.saved);
  expect(counts).toEqual([1, 3]);
});
