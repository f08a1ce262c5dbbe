/** Threads, processes and budgets that the peers of one process share. */
import fs from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { MessagePort } from "node:worker_threads";
import Database from "better-sqlite3";
import { createConfig, REPLICA_DEFAULTS } from "@yarrow/replica";
import { beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { createCounters } from "../../src/base/monitoring/counters.ts";
import { BACKUPS_AT_ONCE_MAX, LOOP_BLOCKED_MS } from "../../src/base/limits.ts";
import { replicaBudgets, shareReplicaBudgets } from "../../src/base/memory/memory-budget.ts";
import { Slots } from "../../src/base/concurrency/shared-slots.ts";
import { SharedWorkers } from "../../src/engine/shared-workers.ts";
import { Watchdog } from "../../src/engine/watchdog.ts";
import { WorkerPool } from "../../src/engine/worker-pool.ts";
import { sharePageCache } from "../../src/store/connections/shared-page-cache.ts";
import { doJob } from "../../src/threads/do-job.ts";
import { archived, write } from "../archive/archived.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { releaseThreads } from "../warm-threads.ts";

const ENDLESS = "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n";
const MERGE = { kind: "merge", parts: [Uint8Array.of(0, 0)] };

beforeAll(releaseThreads);

/** Returns a function that lists the running threads of one kind that were started during this test. */
function watchThreads(kind) {
  const threads = [];
  const started = (thread) => thread.threadName === `yarrow-${kind}` && threads.push(thread);
  process.on("worker", started);
  onTestFinished(() => void process.off("worker", started));
  return Object.assign(() => threads.filter(({ threadId }) => threadId > 0), { ever: threads });
}

async function startPeers(count, options = () => ({})) {
  const peers = [];
  while (peers.length < count) peers.push(await startPeer(options(peers.length)));
  return peers;
}

async function namesIn(peer, name) {
  await using note = await peer.open(name);
  note.doc.getText("body").insert(0, "x");
  const token = await note.saved();
  return (
    await peer.query("SELECT name FROM documents ORDER BY 1", [], { waitFor: token, timeoutMs: 60_000 })
  ).rows.flat();
}

describe("worker threads", () => {
  it("[SHR1] peers take turns on one thread, which exits with the last of them", async () => {
    // Time stands still, so that no job counts as long.
    vi.spyOn(performance, "now").mockReturnValue(0);
    const running = watchThreads("work");
    const pools = { a: new WorkerPool(doJob), b: new WorkerPool(doJob) };
    const finished = [];
    await Promise.all([..."aaab"].map((name) => pools[name].run(MERGE).then(() => finished.push(name))));
    expect(finished.join("")).toBe("abaa");
    await pools.a.close();
    expect((await pools.b.run(MERGE)).kind).toBe("merge");
    expect(running.ever).toHaveLength(1);
    await pools.b.close();
    expect(running()).toEqual([]);
  });

  it("[SHR2] a job that never ends does not hold up another peer, and closing ends only its own thread", async () => {
    const running = watchThreads("work");
    const workers = new SharedWorkers();
    const task = (post, done) => ({ timeoutMs: 600_000, idleMs: 600_000, post, done, runInline: done });
    const merge = () => new Promise((done) => workers.submit(task((send) => send(MERGE), done)));
    workers.join();
    workers.join();
    const endless = task(() => undefined, vi.fn<() => void>());
    workers.submit(endless);
    expect((await merge()).kind).toBe("merge");
    await workers.leave([endless]);
    expect((await merge()).kind).toBe("merge");
    expect(running()).toEqual([running.ever[1]]);
    expect(endless.done).not.toHaveBeenCalled();
    await workers.leave([]);
    expect(running()).toEqual([]);
  });
});

describe("the archive thread", () => {
  it("[SHR1] [SHR2] serves every peer, while one of them fails and another closes", LONG, async () => {
    const running = watchThreads("archive");
    const [store, folders] = [temporaryFolder(), [0, 1, 2].map(() => temporaryFolder())];
    const [failing, closing, staying] = await startPeers(3, (at) => ({
      data: folders[at],
      archive: { url: pathToFileURL(join(store, String(at))).href },
    }));
    await until(() => [failing, closing, staying].every((peer) => peer.status().archive.isComplete));
    const [thread, ...others] = running();
    expect(others).toEqual([]);

    // The archiver can no longer record its position, which ends it as soon as it is given an erasure.
    const obstacle = join(folders[0], "archive.json.new");
    await write(failing, "secret", "x");
    fs.mkdirSync(obstacle);
    const erasing = failing.erase("secret").catch(() => undefined);
    await until(() => failing.status().archive.failure?.includes("EISDIR") === true);
    await write(closing, "last", "x");
    await closing.close();
    expect(fs.readdirSync(join(store, "1/log"))).not.toEqual([]);
    await write(staying, "a", "x");
    await archived(staying);

    fs.rmdirSync(obstacle);
    await archived(failing);
    expect(running()).toEqual([thread]);
    await Promise.all([failing.close(), staying.close(), erasing]);
    expect(running()).toEqual([]);
  });

  it("holds no connection while a peer is idle, and notices its next edit", LONG, async () => {
    const data = temporaryFolder();
    const opened = () =>
      fs.readdirSync("/dev/fd").filter((descriptor) => {
        const file = fs.statSync(`/dev/fd/${descriptor}`, { throwIfNoEntry: false });
        return file?.ino === fs.statSync(join(data, "yarrow.db-wal")).ino;
      }).length;
    const peer = await startPeer({ data, archive: { url: pathToFileURL(temporaryFolder()).href } });
    // SQLite's writer has one descriptor of the log, and the peer has two for its syncs.
    await until(() => peer.status().archive.isComplete && opened() === 3);
    await write(peer, "a", "x");
    await until(() => peer.status().archive.written.objects > 0);
    await expect.poll(opened).toBe(3);
  });
});

describe("queries", () => {
  it("[SHR1] [SHR2] one thread projects each peer's own documents, while one fails and another closes", async () => {
    const running = watchThreads("projection");
    const broken = temporaryFolder();
    const [a, b, failing] = await startPeers(3, (at) => (at === 2 ? { data: broken } : { query: true }));
    fs.mkdirSync(join(broken, "query.db"));
    const failed = failing.query("SELECT 1", [], { timeoutMs: 60_000 });
    await until(() => failing.status().query.state === "failing");
    expect(await Promise.all([namesIn(a, "a"), namesIn(b, "b")])).toEqual([["a"], ["b"]]);
    fs.rmdirSync(join(broken, "query.db"));
    expect((await failed).rows).toEqual([[1]]);
    expect(running.ever).toHaveLength(1);
    await a.close();
    expect(await namesIn(b, "c")).toEqual(["b", "c"]);
    await Promise.all([b.close(), failing.close()]);
    expect(running()).toEqual([]);
  });

  it(
    "[SHR2] a peer whose document ends the projection thread moves to another, and alone reports it",
    LONG,
    async () => {
      const running = watchThreads("projection");
      const posted = vi.spyOn(MessagePort.prototype, "postMessage");
      const errors = [];
      const log = (at) => (line) => line.level === "error" && errors.push(at);
      const [cause, other] = await startPeers(2, (at) => ({ query: true, log: log(at) }));
      await Promise.all([namesIn(cause, "a"), namesIn(other, "b")]);
      // This is the state that the thread leaves behind when it runs out of memory on the first peer's document.
      const { setup } = posted.mock.calls.find(([message]) => message?.body?.setup?.working !== undefined)[0].body;
      Atomics.store(setup.working, 0, 1);
      await running()[0].terminate();
      expect(await namesIn(other, "c")).toEqual(["b", "c"]);
      expect(await namesIn(cause, "d")).toEqual(["a", "d"]);
      expect(errors).toEqual([0]);
      expect(running()).toHaveLength(2);
    },
  );

  it(
    "[SHR2] one peer's endless queries leave a process for the others, and closing cancels only its own",
    LONG,
    async () => {
      const [flooding, other] = await startPeers(2, () => ({ query: true }));
      await Promise.all([namesIn(flooding, "a"), namesIn(other, "b")]);
      const outcomes = [];
      const endless = (peer, at, signal) =>
        peer
          .query(`${ENDLESS} -- ${at}`, [], { timeoutMs: 60_000, signal })
          .catch((error) => outcomes.push(error.code));
      const flood = [1, 2, 3, 4].map((at) => endless(flooding, at));
      expect(await namesIn(other, "c")).toEqual(["b", "c"]);
      expect(outcomes).toEqual([]);
      const cancel = new AbortController();
      const own = endless(other, 0, cancel.signal);
      await Promise.all([flooding.close(), ...flood]);
      expect(await namesIn(other, "d")).toEqual(["b", "c", "d"]);
      expect(outcomes).toEqual(Array(4).fill("YARROW_PEER_CLOSED"));
      cancel.abort();
      await own;
    },
  );
});

describe("backups", () => {
  it("[SHR3] the peers of a process queue for a backup thread", LONG, async () => {
    const running = watchThreads("backup");
    const peers = await startPeers(BACKUPS_AT_ONCE_MAX + 2);
    const folder = temporaryFolder();
    let most = 0;
    const onProgress = () => (most = Math.max(most, running().length));
    const backups = Promise.allSettled(peers.map((peer, at) => peer.backup(join(folder, `${at}`), { onProgress })));
    await peers.at(-1).close();
    expect((await backups).map(({ reason }) => reason?.code)).toEqual([
      undefined,
      undefined,
      undefined,
      "YARROW_PEER_CLOSED",
    ]);
    expect(most).toBe(BACKUPS_AT_ONCE_MAX);
  });

  it("[SHR2] a long job gives up its slot exactly once, and a cancelled one never takes it", async () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const slots = new Slots(1, 1_000);
    const finish = new Map();
    const run = (name, signal) => slots.run(() => new Promise((done) => finish.set(name, done)), signal);
    const cancel = new AbortController();
    const [long, cancelled] = [run("long"), run("cancelled", cancel.signal), run("next"), run("last")];
    cancel.abort(new Error("closed"));
    await expect(cancelled).rejects.toThrow("closed");
    expect([...finish.keys()]).toEqual(["long"]);
    await vi.advanceTimersByTimeAsync(1_000);
    finish.get("long")();
    await long;
    await vi.advanceTimersByTimeAsync(1);
    expect([...finish.keys()]).toEqual(["long", "next"]);
  });
});

describe("memory", () => {
  it("[SHR3] more than four replicas divide their caches, except for explicit limits", () => {
    const full = { ...REPLICA_DEFAULTS, ...replicaBudgets() };
    const configs = Array.from({ length: 40 }, () => createConfig());
    const leaves = configs.map((config) => shareReplicaBudgets(config, { payloadsBytesMax: 7 }));
    onTestFinished(() => leaves.forEach((leave) => leave()));
    const entryCacheBytesMax = Math.ceil(full.entryCacheBytesMax / 10);
    for (const config of configs)
      expect(config).toMatchObject({ entryCacheBytesMax, workInFlightMax: 1, payloadsBytesMax: 7 });
    for (const leave of leaves.slice(4)) leave();
    expect(configs[0]).toEqual({ ...full, payloadsBytesMax: 7 });
  });

  it("[SHR3] open stores divide the page cache, and return their share when they close", async () => {
    const database = new Database(":memory:");
    const cacheKiB = () => -Number(database.pragma("cache_size", { simple: true }));
    onTestFinished(sharePageCache(database));
    // Earlier test files of this process may have left connections open.
    const before = cacheKiB();
    const peers = await startPeers(4);
    expect(cacheKiB()).toBeLessThan(before);
    await Promise.all(peers.map((peer) => peer.close()));
    expect(cacheKiB()).toBe(before);
  });
});

it("[SHR1] a blocked event loop is logged and counted once, by the peer that blocked it", () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  const now = vi.spyOn(performance, "now").mockReturnValue(0);
  const counters = createCounters();
  const logged = [];
  const watchdogs = [0, 1, 2].map((at) => new Watchdog({ counters, commitMs: () => 0, log: () => logged.push(at) }));
  for (const watchdog of watchdogs) onTestFinished(watchdog.start(100));
  expect(vi.getTimerCount()).toBe(1);
  watchdogs[1].batch({ events: [], effects: [], stepMs: 2 * LOOP_BLOCKED_MS, performMs: 0 });
  now.mockReturnValue(2 * LOOP_BLOCKED_MS);
  vi.advanceTimersToNextTimer();
  expect(logged).toEqual([1]);
  expect(counters).toMatchObject({ loopBlocked: 1, loopLooks: 1 });
});
