/** New records are created in batches, and nothing shows the difference. */
import * as fc from "fast-check";
import { expect, it, onTestFinished, vi } from "vitest";
import { seeds } from "@yarrow/testing/rounds";
import { BATCH_DOCUMENTS_MAX, CreationBatches } from "../../../src/documents/creation-batches.ts";
import { settle, startLine, startPeer, temporaryFolder, until } from "../../peers.ts";
import { hangDisk } from "../../store/hung-disk.ts";
import { startOnStore } from "../../peer-on-store.ts";
import { list, numbered, outcomesOf, recordsOf } from "./requests.ts";

/** A write with a timeout joins no batch. */
const SINGLY = { timeoutMs: 600_000 };
const resultsOf = (writing) => writing.catch((error) => error.results ?? Promise.reject(error));

/** Returns a function that lists the outcome of every document that was given to a batch. */
function watchBatches() {
  const spy = vi.spyOn(CreationBatches.prototype, "create");
  onTestFinished(() => spy.mockRestore());
  return () => spy.mock.settledResults.map(({ type, value }) => value?.outcome ?? type);
}

const key = fc.constantFrom("a", "b", "size", "é", "", "constructor");
const { json } = fc.letrec((tie) => ({
  json: fc.oneof(
    { maxDepth: 3 },
    fc.oneof(fc.constantFrom(null, true, "x".repeat(3_000)), fc.integer(), fc.string({ unit: "grapheme" })),
    fc.array(tie("json"), { maxLength: 3 }),
    fc.dictionary(key, tie("json"), { maxKeys: 3, noNullPrototype: true }),
  ),
}));
const value = fc.dictionary(key, json, { maxKeys: 4, noNullPrototype: true });
const write = fc.oneof(
  { arbitrary: fc.record({ value }), weight: 10 },
  { arbitrary: fc.record({ value, exists: fc.constant(true) }), weight: 1 },
  { arbitrary: fc.constant({ delete: true }), weight: 1 },
);

/** Three calls. From its fifth write on, a record gets random client ids, so no name has more than four. */
async function callsOf(seed) {
  const call = fc.array(fc.tuple(fc.nat(39), write), { minLength: 20, maxLength: 30 });
  const counts = new Map();
  const isAllowed = ([number]) => counts.set(number, (counts.get(number) ?? 0) + 1).get(number) <= 4;
  const calls = await fc.sample(call, { seed, numRuns: 3 });
  return calls.map((writes, index) => ({
    principal: ["ann", undefined, "bob"][index],
    records: writes.filter(isAllowed).map(([number, fields]) => ({ name: `items/${number}`, ...fields })),
  }));
}

/** Everything that a program can learn about the calls, apart from times and the order of different names. */
async function observe(calls, options) {
  const peer = await startPeer({ cluster: "test", authors: true, listen: undefined });
  const since = peer.cursor();
  const merged = [];
  peer.on("fact", (fact) => fact.kind === "merged" && merged.push(fact));
  const results = [];
  for (const { records, principal } of calls)
    results.push(await resultsOf(peer.writeRecords(records, { principal, ...options })));
  const events = [];
  await peer.consume("test", ({ id: _id, changedAt: _at, ...event }) => void events.push(event), {
    existing: true,
    debounceMs: 0,
  });
  await settle(peer);
  expect(events).not.toEqual([]);
  await peer.writeRecords(recordsOf({ end: {} }));
  const changes = [];
  for await (const { name, kind, incarnation, updates } of peer.changes({ since, updates: true })) {
    if (name === "end") break;
    changes.push({ name, kind, incarnation, updates });
  }
  const documents = {};
  for (const name of new Set(changes.map((change) => change.name))) {
    const own = (all) => all.filter((one) => one.name === name);
    const shown = await peer.show(name);
    const authors = shown.state === "alive" ? await peer.authors(name, { root: "data" }) : undefined;
    const fields = authors?.fields.map(({ path, by }) => ({ path, by }));
    documents[name] = { shown, fields, changes: own(changes), merged: own(merged), events: own(events) };
  }
  return { results, documents };
}

it.each(seeds(10))(
  "[BLK24] batches and single writes give the same results, documents, events and authors (seed %i)",
  async (seed) => {
    const batches = watchBatches();
    const calls = await callsOf(seed);
    const single = await observe(calls, SINGLY);
    expect(batches()).toEqual([]);
    const batched = await observe(calls, {});
    expect(batches()).toContain("created");
    expect(batched).toEqual(single);
  },
);

it("[BLK24] a batch counts as a record's first write, so its fifth has the peer's own client id", async () => {
  const fingerprints = [];
  for (const peer of [await startPeer({ cluster: "test" }), await startPeer({ cluster: "test" })]) {
    const own = [];
    for (let n = 0; n < 5; n++) {
      await peer.writeRecords(recordsOf({ a: { n }, b: { n } }));
      own.push((await peer.show("a")).fingerprint);
    }
    fingerprints.push(own);
  }
  const [first, second] = fingerprints;
  expect(first.map((fingerprint, index) => fingerprint === second[index])).toEqual([true, true, true, true, false]);
});

it("[BLK24] concurrent calls share batches of a limited size, which reach another peer", async () => {
  const [peer, other] = await startLine(2);
  const batches = watchBatches();
  const commits = [];
  peer.on("fact", (fact) => fact.kind === "committed" && commits.push(fact.documents));
  const calls = ["a/", "b/"].map((prefix) => numbered(prefix, BATCH_DOCUMENTS_MAX + 1));
  const results = await Promise.all(calls.map((records) => peer.writeRecords(records)));
  expect(batches()).toEqual(calls.flat().map(() => "created"));
  expect(Math.max(...commits)).toBeLessThanOrEqual(BATCH_DOCUMENTS_MAX);
  await other.waitFor(results[1].at(-1).token, { timeoutMs: 600_000 });
  await settle(peer, other);
  expect(await list(other)).toEqual(calls.flat());
});

it("[BLK24] a record that a batch declines keeps its place before a later call", async () => {
  const peer = await startPeer();
  const batches = watchBatches();
  await using handle = await peer.open("open");
  const writes = [1, 2].map((n) => peer.writeRecords(recordsOf({ open: { n }, other: { n } })));
  await Promise.all(writes);
  expect(batches()).toEqual(["declined", "created"]);
  expect(await list(peer)).toEqual(recordsOf({ open: { n: 2 }, other: { n: 2 } }));
  expect(handle.doc.getMap("data").toJSON()).toEqual({ n: 2 });
});

it("[BLK24] a rule still judges its names, and only the others join a batch", async () => {
  const peer = await startPeer({ validate: { "ruled/": ({ after }) => (after.data.n > 1 ? "too many" : undefined) } });
  const batches = watchBatches();
  const records = recordsOf({ "ruled/a": { n: 1 }, "ruled/b": { n: 2 }, free: { n: 2 } });
  expect(outcomesOf(await resultsOf(peer.writeRecords(records)))).toEqual([true, "YARROW_WRITE_REFUSED", true]);
  expect(batches()).toEqual(["created"]);
});

it("[BLK24] a full disk gives the errors of single writes, and the records can be written later", async () => {
  const { peer, store } = await startOnStore(temporaryFolder());
  const batches = watchBatches();
  const records = numbered("a/", 20).map(({ name }) => ({ name, value: { text: "x".repeat(1_500) } }));
  store.limitPages(1);
  const failed = (await resultsOf(peer.writeRecords(records))).filter(({ code }) => code !== undefined);
  expect(outcomesOf(failed)).toContain("YARROW_STORE_FULL");
  expect(batches().filter((outcome) => outcome === "failed")).toHaveLength(failed.length);
  const rest = records.filter(({ name }) => failed.some((result) => result.name === name));
  expect(await resultsOf(peer.writeRecords(rest, SINGLY))).toEqual(failed);
  store.limitPages(0);
  await peer.writeRecords(rest);
  expect(await list(peer)).toEqual(records);
});

it("[BLK24] a batch is not acknowledged before the disk has it, and its caller may stop waiting", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  const batches = watchBatches();
  const disk = hangDisk(data);
  onTestFinished(() => disk.release());
  const stop = new AbortController();
  const writing = peer.writeRecords(numbered("a/", 2), { signal: stop.signal }).catch((error) => error);
  await until(() => disk.waiting > 0);
  expect(batches()).not.toContain("created");
  stop.abort();
  expect(await writing).toBe(stop.signal.reason);
});

it("[BLK24] a peer that closes has stored every record that it has acknowledged, and fails the others", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  const closed = new Promise((resolve) =>
    peer.on("fact", ({ names }) => names?.includes("a/0000") && resolve(peer.close())),
  );
  const results = await resultsOf(peer.writeRecords(numbered("a/", 3 * BATCH_DOCUMENTS_MAX)));
  await closed;
  expect(new Set(outcomesOf(results))).toEqual(new Set([true, "YARROW_PEER_CLOSED"]));
  const stored = (await startPeer({ data })).documents({ limit: 1_000 }).map(({ name }) => name);
  expect(stored).toEqual(expect.arrayContaining(results.filter(({ token }) => token).map(({ name }) => name)));
});
