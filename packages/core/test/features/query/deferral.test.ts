/** Queries and maintenance on a peer that has deferred the indexing of changes. */
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { IMPORT_NEW_DOCUMENTS_MIN, PROJECTION_INTERVAL_MS } from "../../../src/features/query/query-limits.ts";
import { schedulerOf } from "../../delays.ts";
import { Random } from "../../faults/random.ts";
import { settle, startPeer, temporaryFolder, until } from "../../peers.ts";

const PATIENT = { timeoutMs: 60_000 };
const FILLER = "-".repeat(8_192);
const PAGES = ["a/1", "a/2", "b/1", "b/2"];
const WORDS_BY_NAME = "SELECT name, body ->> '$.data.word' FROM documents ORDER BY 1";

const write = (peer, name, word, filler = FILLER) => peer.writeRecords([{ name, value: { word, filler } }]);
const indexed = (peer) => peer.counters().projectedDocuments;
const namesOf = (found) => found.map(({ name }) => name);
const search = async (peer, word, options) => namesOf((await peer.search(word, options)).results).sort();
const find = async (peer, word, options) =>
  namesOf(await Array.fromAsync(peer.records({ where: { word }, ...options })));

/** The index has each page with the word "old", and has deferred its change to "new". */
async function startDeferring(options = {}) {
  const peer = await startPeer({ query: true, durability: "normal", ...options });
  for (const name of PAGES) await write(peer, name, "old");
  await write(peer, "record", "old", "");
  await settle(peer);
  const before = indexed(peer);
  for (const name of PAGES) await write(peer, name, "new");
  await write(peer, "record", "new", "");
  expect(await find(peer, "new", { prefix: "record", ...PATIENT })).toEqual(["record"]);
  schedulerOf(peer).advance(PROJECTION_INTERVAL_MS);
  return { peer, indexedPages: () => indexed(peer) - before - 1 };
}

/** Closing these files in this process would release the locks that SQLite holds on them. */
function indexFilesContain(data, word) {
  const files = ["query.db", "query.db-wal"].map((name) => join(data, name));
  return files.some((file) => spawnSync("grep", ["-q", word, file]).status === 0);
}

it("[QRY34] queries index only their own prefix, and each document once, while SQL indexes everything", async () => {
  const { peer, indexedPages } = await startDeferring();
  expect(await find(peer, "new", { prefix: "record", ...PATIENT })).toEqual(["record"]);
  expect(indexedPages()).toBe(0);
  const options = { prefix: "b/", ...PATIENT };
  const answers = await Promise.all([search, find, search].map((ask) => ask(peer, "new", options)));
  for (const names of answers) expect(names).toEqual(["b/1", "b/2"]);
  expect(indexedPages()).toBe(2);
  await write(peer, "b/1", "newer");
  expect(await search(peer, "new", options)).toEqual(["b/2"]);
  expect(peer.status().query.lagMs).toBeGreaterThan(0);
  expect(await peer.query(WORDS_BY_NAME, [], PATIENT)).toMatchObject({ projectionLagMs: 0 });
  expect(indexedPages()).toBe(5);
});

it("[QRY34] a query whose prefix has not changed is answered without the thread", async () => {
  const { peer } = await startDeferring();
  schedulerOf(peer).hold("projection");
  await write(peer, "a/1", "newer");
  expect(await find(peer, "new", { prefix: "record", ...PATIENT })).toEqual(["record"]);
  expect(await find(peer, "new", { prefix: "c/", ...PATIENT })).toEqual([]);
});

it("[QRY34] the wait for deferred changes counts against no timeout, and can be aborted", async () => {
  const { peer } = await startDeferring();
  const release = schedulerOf(peer).hold("projection");
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const options = { prefix: "a/", timeoutMs: 200 };
  const stop = new AbortController();
  const answers = Promise.all([search(peer, "new", options), find(peer, "new", options)]);
  const aborted = search(peer, "new", { ...options, signal: stop.signal });
  await vi.advanceTimersByTimeAsync(10_000);
  stop.abort("enough");
  await expect(aborted).rejects.toBe("enough");
  release();
  for (const names of await answers) expect(names).toEqual(["a/1", "a/2"]);
});

it("[QRY34] a query also waits for changes of which the thread has never been told", async () => {
  const peer = await startPeer({ query: true });
  await settle(peer);
  const release = schedulerOf(peer).hold("projection");
  await write(peer, "a/1", "new");
  schedulerOf(peer).advance(PROJECTION_INTERVAL_MS);
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const answer = search(peer, "new", { timeoutMs: 200 });
  await vi.advanceTimersByTimeAsync(10_000);
  release();
  expect(await answer).toEqual(["a/1"]);
});

it.each([
  { options: {}, deferralMs: 30_000 },
  { options: { historyMs: 40_000 }, deferralMs: 20_000 },
])("[QRY3] deferred changes are indexed within $deferralMs ms, and no later ones", async ({ options, deferralMs }) => {
  const { peer, indexedPages } = await startDeferring(options);
  schedulerOf(peer).advance(0.9 * deferralMs - PROJECTION_INTERVAL_MS);
  await write(peer, "later", "new");
  await until(() => indexedPages() >= PAGES.length);
  expect(indexedPages()).toBe(PAGES.length);
  schedulerOf(peer).advance(0.9 * deferralMs);
  await until(() => peer.status().query.lagMs === 0);
});

it("[QRY35] an import is indexed before the changes that were deferred earlier", async () => {
  const { peer, indexedPages } = await startDeferring();
  const length = IMPORT_NEW_DOCUMENTS_MIN;
  await peer.writeRecords(Array.from({ length }, (_, index) => ({ name: `imported/${index}`, value: { index } })));
  await until(() => indexedPages() >= length);
  expect(indexedPages()).toBe(length);
});

it("[QRY35] `settled` indexes deferred changes, also those from before a restart", async () => {
  const data = temporaryFolder();
  const { peer, indexedPages } = await startDeferring({ data });
  await settle(peer);
  expect(indexedPages()).toBe(PAGES.length);
  await write(peer, "a/1", "newer");
  await write(peer, "b/1", "newer");
  await search(peer, "newer", { prefix: "b/", ...PATIENT });
  await peer.close();
  const restarted = await startPeer({ data });
  await settle(restarted);
  expect(indexed(restarted)).toBe(1);
});

it("[QRY6] a projection is rebuilt if some of its documents are ahead of a restored database", async () => {
  const data = temporaryFolder();
  const [file, copy] = [data, temporaryFolder()].map((folder) => join(folder, "yarrow.db"));
  const { peer: first } = await startDeferring({ data });
  await first.close();
  fs.copyFileSync(file, copy);
  const second = await startPeer({ data });
  await settle(second);
  await write(second, "a/1", "lost");
  await write(second, "b/1", "lost");
  expect(await search(second, "lost", { prefix: "b/", ...PATIENT })).toEqual(["b/1"]);
  await second.close();
  fs.copyFileSync(copy, file);
  expect(await search(await startPeer({ data }), "lost", PATIENT)).toEqual([]);
});

it.for(seeds(2))("[QRY34] [ERA1] queries are current among writes and faults (seed %i)", LONG, async (seed) => {
  const random = new Random(seed);
  let thread;
  const onThread = (started) => {
    if (started.threadName === "yarrow-projection") thread = started;
  };
  process.on("worker", onThread);
  onTestFinished(() => void process.off("worker", onThread));
  const data = temporaryFolder();
  const blamed = [];
  const log = ({ message, fields }) => {
    if (message.startsWith("updating the query projection failed") && fields.document) blamed.push(fields.document);
  };
  const peer = await startPeer({ data, query: true, indexes: ["word"], durability: "normal", log });
  const words = new Map<string, string>();
  const secrets = new Map();
  const anyWord = () => random.pick(["red", "green"]);
  const folder = () => random.pick(["a/", "a/x/", "ab/", "b/"]);
  const edit = async (name) => {
    words.set(name, anyWord());
    await write(peer, name, words.get(name), `${secrets.get(name)} ${random.pick(["", FILLER, FILLER.repeat(12)])}`);
  };
  const create = async () => {
    const name = folder() + secrets.size;
    secrets.set(name, `secret${secrets.size}z`);
    await edit(name);
  };
  const remove = async (name) => {
    await peer.delete(name);
    words.delete(name);
  };
  const rename = async (name) => {
    const target = folder() + secrets.size;
    await peer.rename(name, target);
    secrets.set(target, secrets.get(name));
    words.set(target, words.get(name)).delete(name);
  };
  const erase = async (name) => {
    await peer.erase(name);
    words.delete(name);
    expect(indexFilesContain(data, secrets.get(name))).toBe(false);
  };
  const ask = async () => {
    const word = anyWord();
    const prefix = random.pick([folder(), folder(), folder(), "a", "c/", random.pick(["", "b"])]);
    const options = { prefix, ...PATIENT };
    const expected = [...words.keys()].filter((name) => name.startsWith(prefix) && words.get(name) === word).sort();
    const answers = await Promise.all([
      search(peer, word, { ...options, limit: 100 }),
      find(peer, word, { ...options, sort: random.pick([undefined, "word"]) }),
    ]);
    expect(answers, `${word} under "${prefix}"`).toEqual([expected, expected]);
  };
  const kill = async () => {
    await until(() => thread.threadId > 0 && peer.status().query.state !== "failing");
    await thread.terminate();
    await until(() => peer.status().query.state === "failing");
    schedulerOf(peer).advance(1_000);
    // A document that the thread was reading when it died counts as unreadable until a rebuild (QRY11).
    if (blamed.splice(0).length > 0) peer.rebuildProjection();
  };
  const faults = [remove, rename, erase, () => peer.rebuildProjection(), () => schedulerOf(peer).advance(13_000)];
  for (let step = 1; step <= 120; step++) {
    while (words.size < 12) await create();
    const act = step % 50 === 0 ? kill : random.pick([edit, edit, edit, ask, random.pick(faults)]);
    await act(random.pick([...words.keys()]));
  }
  expect(new Map((await peer.query(WORDS_BY_NAME, [], PATIENT)).rows)).toEqual(words);
});
