/** What one change costs among many waiting polls, and how polls wait for their turn. */
import { NameFilter, encodeNameFilter } from "@yarrow/client/wire";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { readCacheUsage } from "../../../src/base/caches/cache-accounts.ts";
import { ChangeFeed } from "../../../src/documents/feed/change-feed.ts";
import { LIST_GATHER_MS } from "../../../src/documents/feed/feed-limits.ts";
import { Selection } from "../../../src/features/collections/pull/selection.ts";
import { SelectionSet } from "../../../src/features/collections/pull/selection-set.ts";
import { CursorCipher } from "../../../src/http/prefix-cursors.ts";
import { SqliteStore } from "../../../src/store/sqlite-store.ts";
import { until } from "../../peers.ts";
import { ask } from "../../spaces/hosts.ts";
import { numbered, recordsOf } from "../records/requests.ts";
import { startWithDevices, stopQueue } from "./devices.ts";

const holding = (...names) => encodeNameFilter(names);
const servedBytes = () => readCacheUsage().find(({ name }) => name === "served-records").size;

/** Resolves when this many more polls have begun to wait, in the feed or with a selection. */
function watchPolls() {
  const inFeed = vi.spyOn(ChangeFeed.prototype, "whenChanged");
  const selecting = vi.spyOn(SelectionSet.prototype, "add");
  return async ({ plain = 0, selections = 0 }) => {
    await until(() => inFeed.mock.calls.length >= plain && selecting.mock.calls.length >= selections);
    inFeed.mockClear();
    selecting.mockClear();
  };
}

describe("one change", () => {
  async function workAmong(others, concerned) {
    const { peer, pull, list, now } = await startWithDevices();
    await peer.writeRecords(recordsOf({ "a/job": { crew: "mine" } }));
    const since = await now();
    const waiting = watchPolls();
    const mine = Array.from({ length: concerned }, (_, n) => [
      pull({ since, announce: true, where: { crew: "mine" }, held: holding("a/job") }, { user: `s${n}` }),
      pull({ since, announce: true }, { user: `p${n}` }),
      list({ since: since[0] }, `l${n}`),
    ]).flat();
    const filters = Array.from({ length: others }, (_, n) => holding(`a/${n}`));
    const unconcerned = filters.filter((held) => !new NameFilter(held).has("a/job"));
    const rest = unconcerned.map((held, n) => {
      if (n % 3 === 0) return pull({ since, where: { crew: n }, held }, { user: `u${n}` });
      return n % 3 === 1
        ? pull({ since }, { prefix: `b/${n}/`, user: `u${n}` })
        : list({ since: since[0], prefix: `c/${n}/` }, `u${n}`);
    });
    const selections = Math.ceil(rest.length / 3);
    await waiting({ plain: rest.length - selections + 2 * concerned + 1, selections: selections + concerned });
    const spies = {
      listings: vi.spyOn(SqliteStore.prototype, "listArrivals"),
      reads: vi.spyOn(SqliteStore.prototype, "readLog"),
      ciphers: vi.spyOn(CursorCipher.prototype, "encrypt"),
      examined: vi.spyOn(Selection.prototype, "examine"),
      pages: vi.spyOn(ChangeFeed.prototype, "nextPage"),
    };
    const { deviceTurns } = peer.counters();
    await peer.writeRecords(recordsOf({ "a/job": { crew: "mine", step: 1 } }));
    for (const { answer, lines } of mine) expect((await answer).names[0] ?? lines[0].name).toBe("a/job");
    expect(rest.filter(({ isAnswered }) => isAnswered)).toEqual([]);
    const work = Object.fromEntries(Object.entries(spies).map(([what, { mock }]) => [what, mock.calls.length]));
    const lastCursors = new Set(mine.map(({ lines }) => lines.at(-1).cursor)).size;
    const turns = peer.counters().deviceTurns - deviceTurns;
    for (const device of rest) device.leave();
    vi.restoreAllMocks();
    return { ...work, lastCursors, turns };
  }

  it("[DEV3] costs the same among 10 and among 1,000 devices that it does not concern", async () => {
    const { turns: fewTurns, ...few } = await workAmong(10, 1);
    const { turns: manyTurns, ...many } = await workAmong(1_000, 1);
    expect(many).toEqual(few);
    // A request that is interrupted for long takes another turn.
    expect(Math.max(fewTurns, manyTurns)).toBeLessThan(20);
  });

  it("[DEV3] [TEN2] is read and encoded once for the devices that it concerns, and each gets its own last cursor", async () => {
    const one = await workAmong(0, 1);
    const many = await workAmong(0, 20);
    expect(many).toMatchObject({ listings: one.listings, reads: one.reads, ciphers: 1 + 60, lastCursors: 60 });
  });

  it("[DEV3] of many rows wakes no reader of another prefix", async () => {
    const { peer, pull, now } = await startWithDevices();
    const since = await now();
    const waiting = watchPolls();
    const other = pull({ since }, { prefix: "b/" });
    await waiting({ plain: 1 });
    const pages = vi.spyOn(ChangeFeed.prototype, "nextPage");
    await peer.writeRecords(numbered("a/", 350));
    expect(pages).not.toHaveBeenCalled();
    await peer.writeRecords(recordsOf({ "b/1": { n: 1 } }));
    expect((await other.answer).names).toEqual(["b/1"]);
  });
});

describe("a waiting selection", () => {
  it.each([
    ["leaves it", (peer) => peer.writeRecords(recordsOf({ "a/job": { crew: "other" } }))],
    ["is deleted", (peer) => peer.delete("a/job")],
    ["is erased", (peer) => peer.erase("a/job")],
  ])("[DEV4] hears of a record that %s", async (_, change) => {
    const { peer, pull, now } = await startWithDevices();
    await peer.writeRecords(recordsOf({ "a/job": { crew: "mine" } }));
    const since = await now();
    const waiting = watchPolls();
    const devices = [{ crew: "mine" }, { crew: { $in: ["mine"] } }].map((where) =>
      pull({ since, where, held: holding("a/job") }),
    );
    await waiting({ selections: 2 });
    await change(peer);
    for (const { answer } of devices) expect(await answer).toMatchObject({ records: [], outside: ["a/job"] });
  });

  it("[DEV4] that asks for ends hears of a deletion outside it, but is not woken by it", async () => {
    const { peer, pull, now } = await startWithDevices();
    await peer.writeRecords(recordsOf({ "a/job": { crew: "other" } }));
    const body = { since: await now(), where: { crew: "mine" }, held: holding(), ends: true };
    const waiting = watchPolls();
    const device = pull(body);
    await waiting({ selections: 1 });
    await peer.delete("a/job");
    const ended = [{ name: "a/job", incarnation: 2 }];
    // This poll does not wait, and gets the end from the same scan.
    expect((await pull(body, { waitMs: 0 }).answer).ended).toEqual(ended);
    await peer.writeRecords(recordsOf({ "a/new": { crew: "mine" } }));
    expect(await device.answer).toMatchObject({ names: ["a/new"], ended });
  });

  it("[DEV4] catches up on ends without a read of the records that never ended", async () => {
    const { peer, pull, now } = await startWithDevices();
    await peer.writeRecords(recordsOf({ "a/deleted": {}, "a/erased": {}, "a/reused": {}, "a/earlier": {} }));
    await peer.delete("a/earlier");
    const since = await now();
    await peer.writeRecords(recordsOf({ "a/erased": { step: 1 }, "a/new": {} }));
    await peer.delete("a/deleted");
    await peer.erase("a/erased");
    await peer.delete("a/reused");
    await peer.writeRecords(recordsOf({ "a/reused": { step: 1 } }));
    const reads = vi.spyOn(SqliteStore.prototype, "readDocument");
    expect((await pull({ since, ends: "only" }).answer).ended).toEqual([
      { name: "a/deleted", incarnation: 2 },
      { name: "a/erased", incarnation: 2 ** 20 },
      { name: "a/reused", incarnation: 3 },
    ]);
    expect(reads).toHaveBeenCalledWith("a/deleted");
    expect(reads).not.toHaveBeenCalledWith("a/new");
  });

  it.each(["during", "before"])("[DEV3] wakes for a conflict %s its poll only if it has the record", async (when) => {
    const { peer, pull } = await startWithDevices();
    await peer.writeRecords(recordsOf({ "a/job": { crew: "other" } }));
    const { cursor, conflicts } = await pull({ where: { crew: "mine" } }).answer;
    const poll = (since, held) => pull({ since: [since], where: { crew: "mine" }, held, conflicts: conflicts.tag });
    const waiting = watchPolls();
    const early = when === "during" ? poll(cursor, holding()) : undefined;
    await waiting({ selections: early ? 1 : 0 });
    for (const note of ["one", "two"]) {
      const doc = new Y.Doc();
      doc.getMap("data").set("note", note);
      await peer.importUpdate("a/job", Y.encodeStateAsUpdate(doc));
    }
    expect(await peer.conflicts({ name: "a/job" })).toHaveLength(1);
    const later = (await pull({ where: { crew: "mine" } }).answer).cursor;
    const stranger = early ?? poll(later, holding());
    expect((await poll(later, holding("a/job")).answer).conflicts.counts).toEqual([{ name: "a/job", count: 1 }]);
    await peer.writeRecords(recordsOf({ "a/new": { crew: "mine" } }));
    expect((await stranger.answer).names).toEqual(["a/new"]);
  });

  it("[DEV4] that throws fails only its own device", async () => {
    const { peer, pull, now } = await startWithDevices();
    const since = await now();
    const waiting = watchPolls();
    const [broken, sound] = [{ broken: { $exists: false } }, { n: 1 }].map((where) =>
      pull({ since, where, held: holding() }),
    );
    await waiting({ selections: 2 });
    const { examine } = Selection.prototype;
    vi.spyOn(Selection.prototype, "examine").mockImplementation(function (...change) {
      if (this.conditions[0].path === "broken") throw new Error("a bug");
      examine.apply(this, change);
    });
    await peer.writeRecords(recordsOf({ "a/job": { n: 1 } }));
    expect((await broken.answer).status).toBe(500);
    expect((await sound.answer).names).toEqual(["a/job"]);
  });
});

it("[DEV4] [ERA1] what is kept of a record goes with its next change or its erasure", async () => {
  const { peer, pull, list, now } = await startWithDevices();
  const [since] = await now();
  const stateOf = async () => atob((await pull({ wanted: [{ name: "a/job" }] }).answer).records[0].state ?? "");
  const incarnations = async () => {
    const device = list({ since, waitMs: 0 });
    await device.answer;
    return device.lines.slice(0, -1).map(({ incarnation }) => incarnation);
  };
  await peer.writeRecords(recordsOf({ "a/job": { note: "first" } }));
  expect(await stateOf()).toContain("first");
  await peer.writeRecords(recordsOf({ "a/job": { note: "second" } }));
  expect(await stateOf()).toContain("second");
  expect(await incarnations()).toEqual([1, 1]);
  const kept = servedBytes();
  await peer.erase("a/job");
  expect(servedBytes()).toBeLessThan(kept);
  expect(await stateOf()).toBe("");
  expect(await incarnations()).toEqual([2 ** 20]);
});

describe("while the queue gives no turns", () => {
  it("[DEV1] writes go on, and a poll then gets all that it has waited for", async () => {
    const { peer, pull, now } = await startWithDevices();
    const since = await now();
    const { open } = stopQueue();
    await peer.writeRecords(recordsOf({ "a/1": { n: 1 }, "a/left": { n: 1 } }));
    const devices = [pull({ since }), pull({ since, where: { n: 1 }, held: holding() })];
    await until(() => peer.counters().devicesWaiting === 2);
    await peer.writeRecords(recordsOf({ "a/2": { n: 1 }, "a/left": { n: 0 } }));
    open();
    const answers = await Promise.all(devices.map(({ answer }) => answer));
    expect(answers.map(({ names }) => names.toSorted())).toEqual([
      ["a/1", "a/2", "a/left"],
      ["a/1", "a/2"],
    ]);
    expect(peer.counters().devicesWaiting).toBe(0);
  });

  it("[DEV2] a poll ends with its waitMs, and its cursor skips no change", async () => {
    const { peer, pull, list, now } = await startWithDevices();
    const since = await now();
    const { open } = stopQueue({ isLoaded: true });
    await peer.writeRecords(recordsOf({ "a/1": { n: 1 } }));
    const listed = list({ since: since[0], waitMs: 20 });
    await listed.answer;
    expect(listed.lines[0].name).toBe("a/1");
    const bodies = [{}, { where: { n: 1 } }];
    const answers = await Promise.all(bodies.map((body) => pull({ since, ...body }, { waitMs: 20 }).answer));
    open();
    for (const [at, { names, cursor }] of answers.entries()) {
      const rest = await pull({ since: [cursor], ...bodies[at] }, { waitMs: 0 }).answer;
      expect([...names, ...rest.names]).toEqual(["a/1"]);
    }
  });

  it("[DEV1] a health check passes the devices that have just connected", async () => {
    const { peer } = await startWithDevices();
    const { queue, open } = stopQueue();
    const device = ask(peer.url, "GET", "/changes?prefix=a/&updates=false&waitMs=0");
    await until(() => queue.size === 1);
    expect((await ask(peer.url, "GET", "/readyz")).status).toBe(200);
    open();
    expect((await device).status).toBe(200);
  });

  it("[DEV1] a device that leaves gives up its place", async () => {
    const { peer, pull, now } = await startWithDevices();
    const since = await now();
    const { queue } = stopQueue();
    await peer.writeRecords(recordsOf({ "a/1": { n: 1 } }));
    const device = pull({ since });
    await until(() => queue.size === 1);
    device.leave();
    await until(() => queue.size === 0 && peer.counters().devicesWaiting === 0);
    expect(device.lines).toEqual([]);
  });
});

it.each([
  { isLoaded: false, names: ["a/page"] },
  { isLoaded: true, names: ["a/page", "a/new"] },
])("[DEV2] a list gathers edits until a name is new, only under load: $isLoaded", async ({ isLoaded, names }) => {
  const { peer, list, now } = await startWithDevices();
  const [first] = await now();
  await peer.writeRecords(recordsOf({ "a/page": { n: 0 } }));
  const { cursor: since } = await list({ since: first }).answer;
  stopQueue({ isLoaded }).open();
  const waiting = watchPolls();
  const device = list({ since });
  await waiting({ plain: 1 });
  await peer.writeRecords(recordsOf({ "a/page": { n: 1 } }));
  if (!isLoaded) await device.answer;
  await peer.writeRecords(recordsOf({ "a/new": { n: 1 } }));
  await device.answer;
  expect(device.lines.slice(0, -1).map(({ name }) => name)).toEqual(names);
});

it("[DEV2] a list whose own prefix has been quiet does not gather edits, even under load", async () => {
  const { peer, list, now } = await startWithDevices();
  const [first] = await now();
  await peer.writeRecords(recordsOf({ "a/page": { n: 0 } }));
  const { cursor: since } = await list({ since: first }).answer;
  vi.setSystemTime(Date.now() + LIST_GATHER_MS);
  onTestFinished(() => void vi.useRealTimers());
  await peer.writeRecords(recordsOf({ "b/page": { n: 0 } }));
  stopQueue({ isLoaded: true }).open();
  const waits = vi.spyOn(ChangeFeed.prototype, "whenChanged");
  list({ since });
  await until(() => waits.mock.calls.length > 0);
  expect(waits.mock.calls[0][0].skipsEdits).toBeUndefined();
});

it("[DEV3] almost no other name passes the filter of a small list", () => {
  let hits = 0;
  for (let device = 0; device < 100; device++) {
    const filter = new NameFilter(holding(...Array.from({ length: 20 }, (_, n) => `jobs/${device + 100 * n}`)));
    for (let n = 2_000; n < 3_000; n++) if (filter.has(`jobs/${n}`)) hits++;
  }
  expect(hits).toBeLessThan(10);
});
