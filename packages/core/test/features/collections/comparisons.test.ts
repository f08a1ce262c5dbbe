/** How comparisons are admitted, shared and ended. */
import { RECORDS_MAX } from "@yarrow/client/wire";
import { afterEach, describe, expect, it, vi } from "vitest";
import { Listings } from "../../../src/features/collections/pull/listings.ts";
import { SharedRuns } from "../../../src/features/collections/pull/shared-runs.ts";
import { Queries } from "../../../src/features/query/queries.ts";
import { QUERIES_WAITING_MAX } from "../../../src/features/query/query-limits.ts";
import { parsePull } from "../../../src/http/routes/pull-body.ts";
import { SqliteStore } from "../../../src/store/sqlite-store.ts";
import { until } from "../../peers.ts";
import { numbered, recordsOf } from "../records/requests.ts";
import { startWithDevices, stopQueue } from "./devices.ts";

afterEach(() => vi.restoreAllMocks());

it.each([
  [{ where: {} }, { kind: "compare", digests: "", announces: false }],
  [
    { ends: "only", where: {} },
    { kind: "compare", announces: true },
  ],
  [
    { since: [], digests: "odd" },
    { kind: "follow", waitMs: 7, hearsEnds: false },
  ],
  [
    { since: [], ends: true },
    { kind: "follow", hearsEnds: true, announces: true },
  ],
  [{ since: [], ends: "only" }, { kind: "ends" }],
  [{ since: [], remembered: [] }, { kind: "remembered" }],
  [{ since: [], remembered: ["b/outside"], wanted: [] }, { kind: "wanted" }],
])("[DEV6] the body %j is one request", (body, request) => {
  expect(parsePull(body, "a/", 7)).toMatchObject(request);
});

describe("equal comparisons", () => {
  it("[DEV5] share one listing, and each gets its own difference, if it may read", async () => {
    const { peer, pull } = await startWithDevices();
    await peer.writeRecords(numbered("a/", 20));
    const { records } = await pull({ where: {} }).answer;
    const { open } = stopQueue();
    const joined = vi.spyOn(Listings.prototype, "next");
    const lacking = (at) => records.map(({ digest }, n) => (n === at ? "x".repeat(digest.length) : digest)).join("");
    const devices = records.map((_, at) => pull({ digests: lacking(at), where: {} }, { user: `u${at}` }));
    expect((await pull({ where: {} }, { user: "eve" }).answer).status).toBe(401);
    await until(() => joined.mock.calls.length === devices.length);
    const listings = vi.spyOn(SqliteStore.prototype, "listDocuments");
    open();
    for (const [at, { answer }] of devices.entries())
      expect(await answer).toMatchObject({ names: [records[at].name], unmatched: [at] });
    expect(listings.mock.calls.filter(([{ include }]) => include === "alive")).toHaveLength(1);
  });

  it("[DEV5] never join a run that has begun, and stop one that all have left", async () => {
    const runs = new SharedRuns();
    const started = [];
    const work = (begin, signal) => {
      begin();
      return new Promise((finish) => started.push({ finish, signal }));
    };
    const [first, second, third] = [0, 1, 2].map(() => new AbortController());
    const early = runs.join("a/", first.signal, work);
    await until(() => started.length === 1);
    const late = [second, third].map(({ signal }) => runs.join("a/", signal, work).catch(() => "left"));
    started[0].finish("before the write");
    expect(await early).toBe("before the write");
    await until(() => started.length === 2);
    second.abort();
    expect([await late[0], started[1].signal.aborted]).toEqual(["left", false]);
    third.abort();
    expect([await late[1], started[1].signal.aborted]).toEqual(["left", true]);
  });

  it("[DEV5] have the writes that were acknowledged before each of them", async () => {
    const { peer, pull } = await startWithDevices();
    await peer.writeRecords(numbered("a/", 300));
    const writeAndCompare = async (lane) => {
      for (let round = 0; round < 3; round++) {
        const name = `a/-${lane}-${round}`;
        await peer.writeRecords(recordsOf({ [name]: { n: -1 } }));
        expect((await pull({ where: lane % 2 ? {} : { n: -1 } }).answer).names).toContain(name);
      }
    };
    await Promise.all([0, 1, 2, 3].map(writeAndCompare));
  });
});

it("[DEV5] a waiting comparison gets the heartbeat, and one whose device has left is never listed", async () => {
  const { peer, pull } = await startWithDevices();
  await peer.writeRecords(recordsOf({ "a/1": { n: 1 }, "b/1": { n: 1 } }));
  const { queue, open } = stopQueue();
  const [staying, leaving] = ["a/", "b/"].map((prefix) => pull({ where: {} }, { prefix }));
  await until(() => staying.lines.length > 0 && queue.size === 2);
  expect(peer.counters().devicesWaiting).toBe(2);
  expect(staying.lines[0]).toMatchObject({ records: [], cluster: expect.any(String) });
  leaving.leave();
  await until(() => queue.size === 1);
  const listings = vi.spyOn(SqliteStore.prototype, "listDocuments");
  open();
  expect((await staying.answer).names).toEqual(["a/1"]);
  expect(listings.mock.calls.filter(([{ prefix }]) => prefix === "b/")).toEqual([]);
});

it("[DEV5] slow selections hold up no other user or prefix, and never fill the queue of queries", async () => {
  const { pull } = await startWithDevices();
  const { promise: slow, resolve: finish } = Promise.withResolvers();
  let running = 0;
  vi.spyOn(Queries.prototype, "find").mockImplementation(async ({ conditions }) => {
    if (conditions[0].path === "slow") {
      running++;
      await slow;
    }
    return Buffer.from('{"records":[],"next":null}');
  });
  const slowOnes = (count, optionsOf) =>
    Array.from({ length: count }, (_, n) => pull({ where: { slow: n } }, optionsOf(n)));
  const devices = [...slowOnes(40, () => ({ user: "bob" })), ...slowOnes(40, (n) => ({ prefix: "b/", user: `u${n}` }))];
  await until(() => running === 10);
  expect((await pull({ where: { quick: true } }).answer).total).toBe(0);
  devices.push(...slowOnes(QUERIES_WAITING_MAX, (n) => ({ prefix: `c/${n}/`, user: `v${n}` })));
  await until(() => devices.every(({ lines }) => lines.length > 0));
  expect(running).toBe(QUERIES_WAITING_MAX / 2);
  finish();
  for (const { answer } of devices) expect(await answer).toMatchObject({ status: 200, total: 0 });
});

it("[DEV5] a selection does not wait for the other selections of a user who has asked for it first", async () => {
  const { pull } = await startWithDevices();
  const { promise: slow, resolve: finish } = Promise.withResolvers();
  const find = vi.spyOn(Queries.prototype, "find").mockImplementation(async ({ conditions }) => {
    if (conditions[0].path === "slow") await slow;
    return Buffer.from('{"records":[],"next":null}');
  });
  for (const n of [1, 2]) pull({ where: { slow: n } }, { user: "bob" });
  await until(() => find.mock.calls.length === 2);
  const joined = vi.spyOn(Listings.prototype, "next");
  const tills = Array.from({ length: 10 }, () => pull({ where: { urgent: true } }, { user: "bob" }));
  await until(() => joined.mock.calls.length === tills.length);
  expect((await pull({ where: { urgent: true } }).answer).total).toBe(0);
  finish();
  for (const { answer } of tills) expect((await answer).total).toBe(0);
  // Bob's equal requests have shared one query.
  expect(find).toHaveBeenCalledTimes(4);
});

it("[DEV5] [COL4] a prefix that is too large is refused after a heartbeat too", async () => {
  const { peer, pull } = await startWithDevices();
  await peer.writeRecords(recordsOf({ "a/1": { n: 1 } }));
  const { next } = Listings.prototype;
  vi.spyOn(Listings.prototype, "next").mockImplementation(async function (...request) {
    return { ...(await next.apply(this, request)), living: RECORDS_MAX + 1 };
  });
  const error = 'a collection can have at most 50000 records, and "a/" has more';
  expect(await pull({ where: {} }).answer).toMatchObject({ status: 413, error });
  const { open } = stopQueue();
  const device = pull({ where: {} });
  await until(() => device.lines.length > 0);
  open();
  expect((await device.answer).tooLarge).toContain(error);
});

it("[DEV6] a comparison without where gets the status 400, and the step to take", async () => {
  const { peer, pull } = await startWithDevices();
  await peer.writeRecords(recordsOf({ "a/1": { n: 1 } }));
  const error = expect.stringContaining('needs "where"; send {}');
  expect(await pull({ digests: "" }).answer).toMatchObject({ status: 400, error, names: [] });
  expect((await pull({ digests: "", where: {} }).answer).names).toEqual(["a/1"]);
});
