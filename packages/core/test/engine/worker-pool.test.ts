import { once } from "node:events";
import { existsSync } from "node:fs";
import { MessagePort } from "node:worker_threads";
import type { Worker } from "node:worker_threads";
import { beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { Child } from "../../src/base/threads/child.ts";
import { WORK_IDLE_MS, WORK_SMALL_BYTES_MAX, WORK_STANDBY_MS } from "../../src/base/limits.ts";
import { WorkerPool } from "../../src/engine/worker-pool.ts";
import type { PoolOptions } from "../../src/engine/worker-pool.ts";
import type { JobResult } from "../../src/engine/jobs.ts";
import { doJob } from "../../src/threads/do-job.ts";
import { startPeer, temporaryFolder } from "../peers.ts";
import { connectSynced } from "../stock-client.ts";
import { releaseThreads } from "../warm-threads.ts";

const NOTHING = Uint8Array.of(0);

beforeAll(releaseThreads);

function createPool(options: PoolOptions = {}): WorkerPool {
  const pool = new WorkerPool(doJob, options);
  onTestFinished(() => pool.close());
  return pool;
}

/** The next thread that this process starts, before it has done anything. */
async function nextThread(): Promise<Worker> {
  const [thread] = (await once(process, "worker")) as [Worker];
  return thread;
}

function parts(count: number): Uint8Array[] {
  const doc = new Y.Doc();
  const updates: Uint8Array[] = [];
  doc.on("update", (update: Uint8Array) => updates.push(update));
  for (let index = 0; index < count; index++) doc.getText("body").insert(index, "x");
  return updates;
}

describe("WorkerPool", () => {
  it("encodes elsewhere and leaves the buffers where they are", async () => {
    const pool = createPool();
    const shared = new Uint8Array(10_000);
    let at = 0;
    const views = parts(10).map((part) => {
      shared.set(part, at);
      return shared.subarray(at, (at += part.length));
    });
    const jobs = [1, 2].map(() => pool.run({ kind: "encode", parts: views, stateVector: NOTHING, deleteSet: NOTHING }));
    for (const result of await Promise.all(jobs)) {
      expect(result.kind).toBe("encode");
      if (result.kind !== "encode") continue;
      const doc = new Y.Doc();
      Y.applyUpdate(doc, result.update);
      expect(doc.getText("body").toString()).toBe("x".repeat(10));
    }
    expect(views[0]?.length).toBeGreaterThan(0);
  });

  it("answers damaged input with a failure, and goes on", async () => {
    const pool = createPool();
    const damaged = await pool.run({
      kind: "describe",
      parts: [Uint8Array.of(255, 255)],
      deleteSet: NOTHING,
      aspects: ["roots"],
    });
    expect(damaged.kind).toBe("failed");
    expect((await pool.run({ kind: "compact", parts: parts(3), deleteSet: NOTHING })).kind).toBe("compact");
  });

  it("gives up on a worker that is silent for too long, and blames no job for a thread that is slow to start", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const pool = createPool({ timeoutMs: 1_000 });
    const compact = (): Promise<JobResult> => pool.run({ kind: "compact", parts: parts(3), deleteSet: NOTHING });
    const first = nextThread();
    const early = compact();
    // Nothing has come from the thread while this turn of the loop lasts.
    vi.advanceTimersByTime(1_000);
    expect((await early).kind).toBe("compact");
    await first;
    const opened = vi.spyOn(Child.prototype, "open");
    const slow = compact();
    vi.advanceTimersByTime(999);
    await opened.mock.contexts[0].ready;
    vi.advanceTimersByTime(999);
    expect((await slow).kind).toBe("compact");
    const silent = [compact(), compact()];
    vi.advanceTimersByTime(1_000);
    expect(await silent[0]).toMatchObject({ kind: "failed", detail: expect.stringContaining("1000 ms") });
    expect((await silent[1])?.kind).toBe("compact");
  });

  it("fails the job whose thread dies, and does the next in a new one", async () => {
    const pool = createPool();
    const compact = (): Promise<JobResult> => pool.run({ kind: "compact", parts: parts(3), deleteSet: NOTHING });
    const first = nextThread();
    const [doomed, next] = [compact(), compact()];
    const second = first.then(nextThread);
    await (await first).terminate();
    expect(await doomed).toMatchObject({ kind: "failed", detail: expect.stringContaining("ended with code") });
    expect((await next).kind).toBe("compact");
    // One that dies while it has nothing to do is replaced as well.
    await (await second).terminate();
    expect((await compact()).kind).toBe("compact");
  });

  it("ends a thread that has nothing to do, and starts another for the next job", async () => {
    const pool = createPool({ idleMs: 1 });
    const compact = (): Promise<JobResult> => pool.run({ kind: "compact", parts: parts(3), deleteSet: NOTHING });
    const first = nextThread();
    const done = compact();
    const ended = once(await first, "exit");
    expect((await done).kind).toBe("compact");
    await ended;
    const second = nextThread();
    expect((await compact()).kind).toBe("compact");
    expect(await second).not.toBe(await first);
  });

  it.each([
    { job: "a small job", bytes: 0, limit: 0, staysMs: WORK_STANDBY_MS },
    { job: "a large job", bytes: WORK_SMALL_BYTES_MAX, limit: 0, staysMs: WORK_IDLE_MS },
    { job: "a small job with little memory", bytes: 0, limit: 256e6, staysMs: WORK_IDLE_MS },
  ])("[SHR21] keeps its thread for $staysMs ms after $job", async ({ bytes, limit, staysMs }) => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const killed = vi.spyOn(Child.prototype, "kill");
    await createPool({ turn: "request" }).run({ kind: "merge", parts: parts(2) }, "a", bytes);
    vi.spyOn(process, "constrainedMemory").mockReturnValue(limit);
    vi.advanceTimersByTime(staysMs - 1);
    expect(killed).not.toHaveBeenCalled();
    vi.advanceTimersByTime(1);
    expect(killed).toHaveBeenCalledOnce();
  });

  it("starts with a peer only if that is configured", LONG, async () => {
    const threads = vi.fn<(thread: Worker) => void>();
    process.on("worker", threads);
    onTestFinished(() => void process.off("worker", threads));
    await startPeer();
    await startPeer({ earlyWorker: true });
    await expect.poll(() => threads).toHaveBeenCalled();
    expect(threads).toHaveBeenCalledTimes(1);
  });

  it("of a peer starts no thread to show a line of text", async () => {
    const peer = await startPeer();
    const handle = await peer.open("n");
    handle.doc.getText("body").insert(0, "buy oranges");
    await handle.saved();
    const threads = vi.fn<(thread: Worker) => void>();
    process.on("worker", threads);
    onTestFinished(() => void process.off("worker", threads));
    expect((await peer.show("n"))?.roots["body"]?.value).toBe("buy oranges");
    expect(threads).not.toHaveBeenCalled();
  });

  it("of a peer survives the loss of its thread, and waiting callers get an error", async () => {
    const peer = await startPeer();
    const handle = await peer.open("n");
    const text = "x".repeat(5_000);
    handle.doc.getText("body").insert(0, text);
    await handle.saved();
    const thread = nextThread();
    const [shown] = await Promise.allSettled([peer.show("n"), thread.then((started) => started.terminate())]);
    expect(shown).toMatchObject({
      status: "rejected",
      reason: { message: expect.stringContaining("ended with code") },
    });
    expect((await peer.show("n"))?.roots["body"]?.value).toBe(text);
    // A document this large is compacted, and encoded for who joins, in a thread too.
    handle.doc.getText("body").insert(0, "y".repeat(200_000));
    await handle.saved();
    expect((await connectSynced(peer.url ?? "", "n")).text.length).toBe(205_000);
    expect(peer.status().state).toBe("ready");
  });

  it.each([
    [256e6, 3],
    [512e6, 16],
  ])("gives its thread under a memory limit of %d a young generation of %d MiB", async (limit, youngMib) => {
    const constrained = vi.spyOn(process, "constrainedMemory").mockReturnValue(limit);
    onTestFinished(() => constrained.mockRestore());
    const started = nextThread();
    await createPool().run({ kind: "merge", parts: parts(2) });
    expect((await started).resourceLimits.maxYoungGenerationSizeMb).toBe(youngMib);
  });

  it("starts its thread before there is a job where that is wanted, unless it is closed by then", async () => {
    const closed = new WorkerPool(doJob, { early: true, earlyMs: 0 });
    await closed.close();
    const started = nextThread();
    const pool = new WorkerPool(doJob, { early: true, earlyMs: 1 });
    onTestFinished(() => pool.close());
    const thread = await started;
    const threads = vi.fn<(thread: Worker) => void>();
    process.on("worker", threads);
    onTestFinished(() => void process.off("worker", threads));
    expect((await pool.run({ kind: "merge", parts: parts(2) })).kind).toBe("merge");
    expect(thread.threadId).toBeGreaterThan(0);
    expect(threads).not.toHaveBeenCalled();
  });

  it("sends waiting tasks together, and repeats them singly if their thread dies", LONG, async () => {
    const peer = await startPeer();
    const names = ["a", "b", "c", "d"];
    await Promise.all(names.map((name) => peer.write(name, name, { format: "text" })));
    const opened = vi.spyOn(Child.prototype, "open");
    const { postMessage } = MessagePort.prototype;
    const posted = vi.spyOn(MessagePort.prototype, "postMessage").mockImplementation(function (message, buffers) {
      if (message?.body?.kind === "batch") opened.mock.contexts.at(-1).kill();
      else postMessage.call(this, message, buffers);
    });
    onTestFinished(() => posted.mockRestore());
    const results = await Promise.all(names.map((name) => peer.read(name, { format: "text" })));
    expect(results.map(({ content }) => content)).toEqual(names);
    expect(posted.mock.calls.flatMap(([message]) => message?.body?.kind ?? [])).toEqual([
      "task",
      "batch",
      "task",
      "task",
      "task",
    ]);
  });

  it("closes its thread's connection with the peer, while other peers keep the thread", LONG, async () => {
    createPool({ kind: "content" });
    const data = temporaryFolder();
    const peer = await startPeer({ data });
    await peer.write("a", "text", { format: "text" });
    await peer.close();
    // SQLite removes the log when the last connection closes.
    expect(existsSync(`${data}/yarrow.db-wal`)).toBe(false);
  });

  it("fails whatever waits when it closes", async () => {
    const pool = createPool();
    const jobs = [1, 2, 3].map(() => pool.run({ kind: "compact", parts: parts(3), deleteSet: NOTHING }));
    await pool.close();
    expect((await Promise.all(jobs)).map(({ kind }) => kind)).toEqual(["failed", "failed", "failed"]);
    expect((await pool.run({ kind: "compact", parts: [], deleteSet: NOTHING })).kind).toBe("failed");
  });
});
