/** Collections whose polls stay open, behind proxies and on slow lines. The clock is fake. */
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { sleep } from "@yarrow/core/src/base/time/background.ts";
import { ChangeFeed } from "@yarrow/core/src/documents/feed/change-feed.ts";
import { LONG } from "@yarrow/testing/rounds";
import { collection } from "../../src/collection.ts";
import { BEHIND_MS, BEHIND_POLLING_MS } from "../../src/wire/collection-limits.ts";
import { Wire, startClient } from "../clients.ts";
import { authorize, shown } from "../collection/collections.ts";
import { startFeedProxy } from "./feed-proxy.ts";
import { Line } from "./line.ts";
import { SLOW, startRow, tokenFor, watchDrops } from "./table.ts";

/** The client's second peer must never be needed. */
async function startBehind(habits = {}, options = {}, peerOptions = { authorize }) {
  const row = await startRow({ query: false, ...peerOptions });
  const proxy = await startFeedProxy(row.peer, habits);
  const spare = await Wire.to(row.peer);
  const client = startClient({ peers: [proxy.url, spare.url], token: "ann", ...options });
  const pumps = collection(client, "pumps/");
  await row.until(() => pumps.state.connection === "connected");
  const drops = watchDrops(pumps);
  const errors = [];
  pumps.subscribe(({ error }) => error && errors.push(error));
  // The peer's pause between two answers takes real time, in which the fake clock must not run far ahead.
  const untilSlowly = (condition) => row.until(() => condition() || sleep(10).then(() => false));
  const waits = vi.spyOn(ChangeFeed.prototype, "whenChanged");
  let step = 0;
  const deliver = async (name = "1", text = "") => {
    await row.peer.writeRecords([{ name: `pumps/${name}`, value: { step: ++step, text } }]);
    waits.mockClear();
    await untilSlowly(() => shown(pumps)[name]?.step === step && waits.mock.calls.length > 0);
  };
  const expectNoTrouble = () => {
    const isSilent = client.peers.isSilent(0);
    expect({ drops, errors, isSilent, spare: spare.log }).toEqual({
      drops: [],
      errors: [],
      isSilent: false,
      spare: [],
    });
  };
  return { ...row, proxy, spare, client, pumps, deliver, expectNoTrouble };
}

it("[COL1600] one request brings all changes, also large records and after an idle minute", async () => {
  const { proxy, pumps, deliver, until, pass, expectNoTrouble } = await startBehind();
  await until(() => proxy.open.size === 1);
  const before = proxy.requests.length;
  for (let count = 0; count < 3; count++) await deliver();
  await pass(60_000);
  await deliver();
  expect(proxy.requests.slice(before)).toEqual([]);
  await deliver("large", "x".repeat(5_000));
  await deliver();
  expect(proxy.requests.slice(before)).toMatchObject([{ wanted: [{ name: "pumps/large" }] }]);
  expectNoTrouble();
  pumps.close();
  await until(() => proxy.open.size === 0);
});

it.for([{ totalMs: 15_000 }, { totalMs: 30_000 }, { totalMs: 15_000, endsCleanly: true }])(
  "[COL1601] a response that a proxy cuts is reopened without a trace (%j)",
  async (habits) => {
    const { proxy, deliver, pass, expectNoTrouble } = await startBehind(habits);
    for (let count = 0; count < 5; count++) {
      await pass(habits.totalMs / 2);
      await deliver();
    }
    expect(proxy.opened().length).toBeGreaterThanOrEqual(3);
    expect(proxy.requests.filter(({ stay }) => !stay)).toHaveLength(1);
    expectNoTrouble();
  },
);

it("[COL1601] a response that ends with its token is reopened with the next", async () => {
  const { proxy, deliver, pass, expectNoTrouble } = await startBehind({}, { token: () => tokenFor(8_000) }, {});
  await pass(20_000);
  await deliver();
  expect(proxy.opened().length).toBeGreaterThanOrEqual(3);
  expectNoTrouble();
});

it("[COL1601] a response that falls silent with its peer causes a failover", async () => {
  const { peer, until } = await startRow({ authorize, query: false });
  const [near, far] = [await Wire.to(peer), await Wire.to(peer)];
  const pumps = collection(startClient({ peers: [near.url, far.url], token: "ann" }), "pumps/");
  await peer.writeRecords([{ name: "pumps/1", value: {} }]);
  await until(() => near.log.length === 2 && pumps.state.loaded);
  await peer.writeRecords([{ name: "pumps/2", value: {} }]);
  await until(() => shown(pumps)[2]);
  near.hang();
  await peer.writeRecords([{ name: "pumps/3", value: {} }]);
  expect(await until(() => shown(pumps)[3])).toBeLessThan(20_000);
});

describe("ordinary polls", () => {
  it.for([{ holds: "response" }, { holds: "body" }, { isOld: true }])(
    "[COL1602] follow one attempt, for all lists of the client (%j)",
    async (habits) => {
      const { proxy, client, deliver, until, pass, expectNoTrouble } = await startBehind(habits);
      await until(() => proxy.opened().length === 1);
      await deliver();
      collection(client, "valves/");
      await pass(40_000);
      await deliver();
      expect({ attempts: proxy.opened().length, open: proxy.open.size }).toEqual({ attempts: 1, open: 0 });
      expectNoTrouble();
    },
  );

  it("[COL1602] are all that a runtime without streams sends", async () => {
    const send = fetch;
    vi.stubGlobal("fetch", async (...call) => {
      const response = await send(...call);
      const bytes = await response.arrayBuffer();
      return { status: response.status, headers: response.headers, arrayBuffer: async () => bytes };
    });
    onTestFinished(() => void vi.unstubAllGlobals());
    const { proxy, deliver } = await startBehind();
    for (let count = 0; count < 3; count++) await deliver();
    expect(proxy.opened()).toEqual([]);
  });

  it(
    "[COL1603] keep a device at 64 kbit/s close to a list that changes faster, until it tries again",
    LONG,
    async () => {
      const { peer, until, pass } = await startRow({ authorize, query: false });
      const proxy = await startFeedProxy(peer);
      const line = await Line.to(proxy, SLOW);
      const pumps = collection(startClient({ peers: [line.url], token: "ann" }), "pumps/");
      await until(() => proxy.open.size === 1);
      const drops = watchDrops(pumps);
      const delaysMs = [];
      // Each round has 4 KB, and the line carries 2 KB meanwhile.
      for (let round = 0; round < 80; round++) {
        const value = { at: Date.now(), text: String(round % 10).repeat(500) };
        await peer.writeRecords([0, 1, 2, 3, 4].map((n) => ({ name: `pumps/${n}`, value })));
        await sleep(50);
        await pass(250);
        delaysMs.push(Date.now() - (shown(pumps)[0]?.at ?? Date.now()));
      }
      expect(Math.max(...delaysMs)).toBeLessThan(3 * BEHIND_MS);
      expect(proxy.open.size).toBe(0);
      await until(() => proxy.open.size === 1, 2 * BEHIND_POLLING_MS);
      expect(drops).toEqual([]);
    },
  );
});
