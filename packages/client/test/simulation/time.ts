/**
 * Virtual time for the whole process. Importing this module replaces all clocks and timers, so it must come before any
 * module that copies them.
 *
 * One timer runs at a time. The next one starts only after all promises and all calls to the file system have ended, so
 * the speed of the machine cannot change their order.
 */
import files from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers";
import timerPromises from "node:timers/promises";

const START_MS = Date.UTC(2030, 0, 1);
/** A run that needs more timers than this is in an endless loop. */
const TIMERS_MAX = 200_000;
const realTurn = timerPromises.setImmediate;
const realPause = timerPromises.setTimeout;

let nowMs = 0;
/** The next timer is the last one. */
let queue: Timer[] = [];
/** The calls for a whole file that are under way. Node.js does not list those among its active requests. */
const wholeFileCalls = new Set();

class Timer {
  dueMs = 0;
  /** While it returns true, the timer stays due. */
  isHeld = () => false;
  readonly #callback;
  readonly #delayMs;
  readonly #repeats;

  constructor(callback, delayMs, repeats = false) {
    this.#callback = callback;
    this.#delayMs = delayMs;
    this.#repeats = repeats;
    this.#enqueue();
  }

  run(): void {
    if (this.#repeats) this.#enqueue();
    this.#callback();
  }

  refresh() {
    cancel(this);
    this.#enqueue();
    return this;
  }

  ref() {
    return this;
  }

  unref() {
    return this;
  }

  #enqueue(): void {
    this.dueMs = nowMs + this.#delayMs;
    queue.splice(queue.findLastIndex(({ dueMs }) => dueMs > this.dueMs) + 1, 0, this);
  }
}

export const now = (): number => nowMs;
export const pass = (ms): Promise<void> => new Promise((resolve) => void new Timer(resolve, ms));

/** As when all machines wake from sleep: each timer that has become due runs once. */
export function jump(ms): void {
  nowMs += ms;
}

/** Starts the clock from zero, and runs timers until `task` has ended. */
export async function runInVirtualTime(task, afterTimer) {
  nowMs = 0;
  queue = [];
  let hasEnded = false;
  const result = task().finally(() => (hasEnded = true));
  result.catch(() => {});
  for (let count = 0; count < TIMERS_MAX; count++) {
    await realTurn();
    while (wholeFileCalls.size > 0 || process._getActiveRequests().length > 0) await realPause(1);
    if (hasEnded) return result;
    afterTimer();
    const [timer] = queue.splice(
      queue.findLastIndex((one) => !one.isHeld()),
      1,
    );
    nowMs = Math.max(nowMs, timer?.dueMs ?? 0);
    timer?.run();
  }
  throw new Error(`the run has not ended after ${TIMERS_MAX} timers`);
}

/** Delays callbacks without changing their order, as a connection does. */
export class Lane {
  #lastMs = 0;

  after(delayMs, callback): void {
    this.#lastMs = Math.max(this.#lastMs, nowMs + delayMs);
    void new Timer(callback, this.#lastMs - nowMs);
  }
}

function cancel(timer): void {
  const index = queue.indexOf(timer);
  if (index >= 0) queue.splice(index, 1);
}

const wholeMs = (ms) => Math.max(1, Math.ceil(ms) || 0);
const virtualTimers = {
  setTimeout: (callback, ms, ...values) => new Timer(() => callback(...values), wholeMs(ms)),
  setInterval: (callback, ms, ...values) => new Timer(() => callback(...values), wholeMs(ms), true),
  setImmediate: (callback, ...values) => new Timer(() => callback(...values), 0),
  clearTimeout: cancel,
  clearInterval: cancel,
  clearImmediate: cancel,
};
Object.assign(globalThis, virtualTimers);
Object.assign(timers, virtualTimers);
timerPromises.setImmediate = () => pass(0);
timerPromises.setTimeout = (ms, value, { signal } = {}) =>
  new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    signal?.addEventListener("abort", () => reject(signal.reason));
    setTimeout(resolve, ms, value);
  });
AbortSignal.timeout = (ms) => {
  const controller = new AbortController();
  setTimeout(() => controller.abort(new DOMException("the time is up", "TimeoutError")), ms);
  return controller.signal;
};
for (const name of ["readFile", "writeFile", "appendFile"]) {
  const call = files[name];
  files[name] = (...values) => {
    const result = call(...values);
    wholeFileCalls.add(result);
    return result.finally(() => wholeFileCalls.delete(result));
  };
}
Date.now = () => START_MS + nowMs;
performance.now = now;
// Work takes no virtual time, so a peer must find itself idle.
Object.defineProperty(performance.nodeTiming, "idleTime", { get: now });
syncBuiltinESMExports();
