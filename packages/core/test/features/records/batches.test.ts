/** Records are created and changed in batches, and nothing shows the difference. */
import * as fc from "fast-check";
import { expect, it, onTestFinished, vi } from "vitest";
import { seeds } from "@yarrow/testing/rounds";
import { DeferredLattice } from "@yarrow/replica/src/document/lattice/deferred-lattice.ts";
import { Writer } from "../../../src/documents/writer.ts";
import { BATCH_EDITS_MAX } from "../../../src/features/content/limits.ts";
import { settle, startLine, startPeer, temporaryFolder, until } from "../../peers.ts";
import { hangDisk } from "../../store/hung-disk.ts";
import { startOnStore } from "../../peer-on-store.ts";
import { list, numbered, outcomesOf, recordsOf } from "./requests.ts";

/** A write with a timeout joins no batch. */
const SINGLY = { timeoutMs: 600_000 };
const resultsOf = (writing) => writing.catch((error) => error.results ?? Promise.reject(error));

/** Returns a function that lists the outcome of every document that was given to a batch. */
function watchBatches() {
  const spy = vi.spyOn(Writer.prototype, "commitBatch");
  onTestFinished(() => spy.mockRestore());
  return () => spy.mock.settledResults.flatMap(({ type, value }) => value?.map?.(({ state }) => state) ?? type);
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
    expect(batches()).toContain("committed");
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
  const calls = ["a/", "b/"].map((prefix) => numbered(prefix, BATCH_EDITS_MAX + 1));
  const results = await Promise.all(calls.map((records) => peer.writeRecords(records)));
  expect(batches()).toEqual(calls.flat().map(() => "committed"));
  expect(Math.max(...commits)).toBeLessThanOrEqual(BATCH_EDITS_MAX);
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
  expect(batches()).toEqual(["declined", "committed"]);
  expect(await list(peer)).toEqual(recordsOf({ open: { n: 2 }, other: { n: 2 } }));
  expect(handle.doc.getMap("data").toJSON()).toEqual({ n: 2 });
});

it("[BLK24] a declined record of a long call keeps its place before a call that starts during its batch", async () => {
  const peer = await startPeer();
  await using handle = await peer.open("open");
  const { commitBatch } = Writer.prototype;
  const later = Promise.withResolvers();
  const spy = vi.spyOn(Writer.prototype, "commitBatch").mockImplementationOnce(function (edits) {
    later.resolve(peer.writeRecords(recordsOf({ open: { n: 2 }, other: {} })));
    return commitBatch.call(this, edits);
  });
  onTestFinished(() => spy.mockRestore());
  await peer.writeRecords([...recordsOf({ open: { n: 1 } }), ...numbered("a/", 3 * BATCH_EDITS_MAX)]);
  await later.promise;
  expect(handle.doc.getMap("data").toJSON()).toEqual({ n: 2 });
});

it("[BLK24] changes, also with `exists`, are one commit, and an unchanged record is not written", async () => {
  const peer = await startPeer();
  await peer.writeRecords(recordsOf({ a: { n: 1 }, b: { n: 1 }, c: { n: 1 }, d: { n: 1 } }));
  const batches = watchBatches();
  const commits = [];
  peer.on("fact", (fact) => fact.kind === "committed" && commits.push(fact.names));
  const records = recordsOf({ a: { n: 2 }, b: { tags: ["x"] }, c: { n: 1 }, e: { n: 1 } });
  const results = await peer.writeRecords([...records, { name: "d", value: { n: 2 }, exists: true }]);
  expect(outcomesOf(results)).toEqual([true, true, false, true, true]);
  expect(batches()).toEqual(Array(5).fill("committed"));
  expect(commits).toEqual([["a", "b", "e", "d"]]);
});

it.each(seeds(10))("[BLK1650] each extended fingerprint equals one that is rebuilt (seed %i)", async (seed) => {
  const scalar = fc.oneof(fc.nat(2), fc.boolean(), fc.constantFrom("x", "é"));
  const fields = { a: scalar, b: scalar, c: scalar };
  const whole = fc.record({ ...fields, inner: fc.record(fields) });
  const some = (all) => fc.record(all, { requiredKeys: [] });
  const patch = fc.oneof(
    { arbitrary: some({ ...fields, inner: some(fields) }), weight: 5 },
    { arbitrary: value, weight: 1 },
  );
  const names = Array.from({ length: 40 }, (_, index) => `items/${index}`);
  const extensions = vi.spyOn(DeferredLattice.prototype, "with");
  onTestFinished(() => extensions.mockRestore());
  const data = temporaryFolder();
  let peer = await startPeer({ data, listen: undefined });
  for (let round = 0; round < 7; round++) {
    const values = await fc.sample(round === 0 ? whole : patch, { seed: seed * 10 + round, numRuns: names.length });
    await resultsOf(peer.writeRecords(names.map((name, index) => ({ name, value: values[index] }))));
    // A restart empties the caches, and gives derived client ids again.
    if (round % 3 !== 2) continue;
    await peer.close();
    peer = await startPeer({ data, listen: undefined });
  }
  expect(extensions.mock.results.length).toBeGreaterThan(names.length);
  for (const { value: extended } of extensions.mock.results) {
    const rebuilt = extended.build();
    expect([extended.fingerprint, extended.clients]).toEqual([rebuilt.recomputeFingerprint(), rebuilt.clients]);
  }
  // Loading a document compares its stored fingerprint with its log.
  for (const name of names) await (await peer.open(name)).close();
  expect(peer.quarantined()).toEqual([]);
});

it("[BLK24] changes of two cut-off peers to one field are listed as conflicts", async () => {
  const [here, there] = await startLine(2);
  await here.writeRecords(recordsOf({ a: { n: 0 }, b: { n: 0, m: 0 } }));
  await settle(here, there);
  const batches = watchBatches();
  await there.pauseLinks(true);
  await here.writeRecords(recordsOf({ a: { n: 1 }, b: { n: 1 } }), { principal: "ann" });
  await there.writeRecords(recordsOf({ a: { n: 2 }, b: { m: 2 } }), { principal: "bob" });
  await there.pauseLinks(false);
  await settle(here, there);
  expect(batches()).toEqual(Array(4).fill("committed"));
  expect(await here.conflicts()).toMatchObject([{ name: "a", kind: "overwritten" }]);
  expect(await list(here)).toEqual(await list(there));
});

it("[BLK24] a rule still judges its names, and only the others join a batch", async () => {
  const peer = await startPeer({ validate: { "ruled/": ({ after }) => (after.data.n > 1 ? "too many" : undefined) } });
  const batches = watchBatches();
  const records = recordsOf({ "ruled/a": { n: 1 }, "ruled/b": { n: 2 }, free: { n: 2 } });
  expect(outcomesOf(await resultsOf(peer.writeRecords(records)))).toEqual([true, "YARROW_WRITE_REFUSED", true]);
  expect(batches()).toEqual(["committed"]);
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
  expect(batches()).not.toContain("committed");
  stop.abort();
  expect(await writing).toBe(stop.signal.reason);
});

it("[BLK24] a peer that closes has stored every record that it has acknowledged, and fails the others", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  const closed = new Promise((resolve) =>
    peer.on("fact", ({ names }) => names?.includes("a/0000") && resolve(peer.close())),
  );
  const results = await resultsOf(peer.writeRecords(numbered("a/", 3 * BATCH_EDITS_MAX)));
  await closed;
  expect(new Set(outcomesOf(results))).toEqual(new Set([true, "YARROW_PEER_CLOSED"]));
  const stored = (await startPeer({ data })).documents({ limit: 1_000 }).map(({ name }) => name);
  expect(stored).toEqual(expect.arrayContaining(results.filter(({ token }) => token).map(({ name }) => name)));
});
