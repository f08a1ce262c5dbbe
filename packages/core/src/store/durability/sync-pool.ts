/**
 * The threads for disk syncs, shared by all peers in a process.
 *
 * Syncs run in libuv's pool, but leave one of its threads free, because DNS lookups, compression and file reads need it
 * too. That pool has four threads unless the program enlarges it, which a library cannot do. When more commits are
 * waiting, small worker threads are added, and they exit again when unused.
 *
 * *Side syncs* are those outside commits and checkpoints, such as an upload's. They take a few of libuv's threads at most,
 * and never a worker. The archive thread has its own copy of this module, and makes only side syncs.
 */
import fs from "node:fs";
import { RUNTIME } from "../../base/runtime.ts";
import { setTimeout } from "../../base/time/background.ts";
import { READY } from "../../base/threads/child-channel.ts";
import type { Child } from "../../base/threads/child.ts";
import { libuvThreads } from "../../base/threads/libuv-threads.ts";
import { startInlineThread } from "../../base/threads/start-thread.ts";

/** Workers are added until this many syncs can run at once. Each takes about 10 MiB. */
const PARALLEL_SYNCS = 19;
const SIDE_SYNCS_MAX = 4;
const WORKER_IDLE_MS = 30_000;
/** On Deno, a worker cannot use a descriptor that another thread has opened. */
const CAN_USE_WORKERS = RUNTIME !== "deno";

/** Inline, so that no bundler has to find a file for it. It runs both as a script and as a module. */
const WORKER_SOURCE = `
  const { port } = process.getBuiltinModule("node:worker_threads").workerData;
  const { fdatasyncSync } = process.getBuiltinModule("node:fs");
  port.on("message", ({ job, body: descriptor }) => {
    try {
      fdatasyncSync(descriptor);
      port.postMessage({ job, body: null });
    } catch ({ code, message }) {
      port.postMessage({ job, body: { code, message } });
    }
  });
  port.postMessage({ job: ${READY} });
`;

type Done = (error: NodeJS.ErrnoException | null) => void;
/** A thread that runs one sync at a time. */
type Lane = (descriptor: number, done: Done) => void;

const idleWorkers: Lane[] = [];
/** A store waits for one sync at a time, so this is no longer than the number of peers. */
const waiting: { readonly descriptor: number; readonly done: Done }[] = [];
/** Each caller waits for its sync, so the limits on uploads and on the archive's requests bound this. */
const waitingSideSyncs: (() => void)[] = [];
/** The syncs that are running in libuv's pool. */
const inLibuv = { commits: 0, side: 0 };
const folderArchives = new Set<object>();
let workers = 0;
let isStarting = false;
let hasWorkerFailed = false;

/** Calls `done` in a later turn of the event loop. */
export function syncInPool(descriptor: number, done: Done): void {
  waiting.push({ descriptor, done });
  dispatch();
}

/** Runs `sync` when a thread of libuv is available for it. It must make one file operation at a time. */
export async function sideSync(sync: () => Promise<void>): Promise<void> {
  await new Promise<void>((start) => {
    waitingSideSyncs.push(start);
    dispatch();
  });
  try {
    await sync();
  } finally {
    inLibuv.side--;
    dispatch();
  }
}

/** Leaves threads for the side syncs of the archive thread, until the returned function is called. */
export function reserveArchiveSyncs(): () => void {
  const archive = {};
  folderArchives.add(archive);
  return () => void folderArchives.delete(archive);
}

function dispatch(): void {
  const sideMax = Math.min(SIDE_SYNCS_MAX, Math.ceil((libuvThreads() - 1) / 2));
  const share = libuvThreads() - 1 - (folderArchives.size > 0 ? sideMax : 0);
  // A pool can be too small to spare a thread. A sync that no worker can run then takes one anyway.
  const hasThread = (needsLibuv: boolean): boolean =>
    inLibuv.commits + inLibuv.side < Math.max(share, needsLibuv ? 1 : 0);
  while (waitingSideSyncs.length > 0 && inLibuv.side < Math.max(1, sideMax) && hasThread(true)) {
    inLibuv.side++;
    waitingSideSyncs.shift()!();
  }
  while (waiting.length > 0) {
    // libuv goes first, so that workers stay unused and exit when it is enough.
    const lane = hasThread(hasWorkerFailed || !CAN_USE_WORKERS) ? syncInLibuv : idleWorkers.pop();
    if (lane === undefined) break;
    const { descriptor, done } = waiting.shift()!;
    lane(descriptor, (error) => {
      dispatch();
      done(error);
    });
  }
  if (CAN_USE_WORKERS && waiting.length > 0 && share + workers < PARALLEL_SYNCS && !isStarting) startWorker();
}

function syncInLibuv(descriptor: number, done: Done): void {
  inLibuv.commits++;
  fs.fdatasync(descriptor, (error) => {
    inLibuv.commits--;
    done(error);
  });
}

/** A worker that cannot start keeps its place in the count, so that a system without spare threads is not retried. */
function startWorker(): void {
  workers++;
  let worker: Child<number, { readonly code: string; readonly message: string } | null>;
  try {
    worker = startInlineThread("sync", WORKER_SOURCE);
  } catch {
    hasWorkerFailed = true;
    return dispatch();
  }
  isStarting = true;
  let running: Done | undefined = () => {
    isStarting = false;
    dispatch();
  };
  const lane: Lane = (descriptor, done) => {
    running = done;
    const job = worker.keepAlive(true).open((error) => {
      job.close();
      finish(error && Object.assign(new Error(error.message), { code: error.code }));
    });
    job.send(descriptor);
  };
  const leaveIdle = (): boolean =>
    idleWorkers.includes(lane) && idleWorkers.splice(idleWorkers.indexOf(lane), 1).length > 0;
  const timer = setTimeout(() => {
    if (!leaveIdle()) return;
    workers--;
    worker.kill();
  }, WORKER_IDLE_MS).unref();
  const finish: Done = (error) => {
    const done = running;
    running = undefined;
    worker.keepAlive(false);
    timer.refresh();
    idleWorkers.push(lane);
    done?.(error);
  };
  void worker.ready.then(() => finish(null));
  // The outcome of a sync is unknown if its thread died, so it counts as failed.
  void worker.ended.then(({ code, error }) => {
    const wasIdle = leaveIdle();
    hasWorkerFailed ||= wasIdle || running !== undefined;
    running?.(error ?? new Error(`the sync thread ended with code ${code}`));
  });
}
