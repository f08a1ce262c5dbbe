/**
 * The thread pool for `fdatasync`, shared by all peers in a process.
 *
 * Syncs run in libuv's pool, but always leave one of its threads free, because DNS lookups, compression and file reads
 * need it too. That pool has four threads unless UV_THREADPOOL_SIZE is set before the process starts, which a library
 * cannot do. When more syncs are waiting, small worker threads are added, and they exit again when unused. A process
 * with one peer never starts any.
 */
import fs from "node:fs";
import { setTimeout } from "../base/background.ts";
import { READY } from "../base/child-channel.ts";
import type { Child } from "../base/child.ts";
import { startInlineThread } from "../base/start-thread.ts";

/** Higher: more peers of one process sync at the same time, at about 10 MiB for each thread. */
const SYNC_WORKERS_MAX = 16;
const WORKER_IDLE_MS = 30_000;

const LIBUV_THREADS = Number.parseInt(process.env["UV_THREADPOOL_SIZE"] ?? "", 10) || 4;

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

const libuvLane: Lane = (descriptor, done) => fs.fdatasync(descriptor, done);

/** Taken from the end, where libuv's threads are, so that workers stay unused and exit when those are enough. */
const idle: Lane[] = Array.from({ length: Math.max(1, LIBUV_THREADS - 1) }, () => libuvLane);
/** A store waits for one sync at a time, so this is no longer than the number of peers. */
const waiting: { readonly descriptor: number; readonly done: Done }[] = [];
let workers = 0;
let isStarting = false;

/** Calls `done` in a later turn of the event loop. */
export function syncInPool(descriptor: number, done: Done): void {
  waiting.push({ descriptor, done });
  dispatch();
}

function dispatch(): void {
  while (waiting.length > 0 && idle.length > 0) {
    const { descriptor, done } = waiting.shift()!;
    const lane = idle.pop()!;
    lane(descriptor, (error) => {
      if (lane === libuvLane) idle.push(lane);
      dispatch();
      done(error);
    });
  }
  if (waiting.length > 0 && workers < SYNC_WORKERS_MAX && !isStarting) startWorker();
}

/** A worker that cannot start keeps its place in the count, so that a system without spare threads is not retried. */
function startWorker(): void {
  workers++;
  let worker: Child<number, { readonly code: string; readonly message: string } | null>;
  try {
    worker = startInlineThread("sync", WORKER_SOURCE);
  } catch {
    return;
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
  const leaveIdle = (): boolean => idle.includes(lane) && idle.splice(idle.indexOf(lane), 1).length > 0;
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
    idle.unshift(lane);
    done?.(error);
  };
  void worker.ready.then(() => finish(null));
  // The outcome of a sync is unknown if its thread died, so it counts as failed.
  void worker.ended.then(({ code, error }) => {
    leaveIdle();
    running?.(error ?? new Error(`the sync thread ended with code ${code}`));
  });
}
