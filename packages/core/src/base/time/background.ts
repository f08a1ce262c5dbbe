/**
 * Keeps a peer's background work independent of the application that embeds it.
 *
 * Use these timers wherever work waits for one. They keep running when the application's tests fake the timers, and
 * their callbacks belong to no request. Timeouts and expiries use the global timers, so that such tests can trigger them.
 */
import { AsyncResource } from "node:async_hooks";
import timers from "node:timers";
import timerPromises from "node:timers/promises";

// Copied, because `node:test` and Sinon also replace the properties of these modules.
const { setTimeout: startTimeout, setImmediate: startImmediate } = timers;
export const clearTimeout: typeof timers.clearTimeout = timers.clearTimeout;
export const clearImmediate: typeof timers.clearImmediate = timers.clearImmediate;
/** As after any `await`, the caller of `sleep` or `nextTurn` keeps its context. */
export const sleep: typeof timerPromises.setTimeout = timerPromises.setTimeout;
export const nextTurn: typeof timerPromises.setImmediate = timerPromises.setImmediate;

/** The async context in which it was created, for `runInAsyncScope`. */
export class SavedContext extends AsyncResource {
  constructor() {
    super("Yarrow");
  }

  /** Without this, Jest reports the resource as an open handle. */
  hasRef(): boolean {
    return false;
  }
}

// Node has no public way to get an empty context. A snapshot would not do, because frameworks load modules and create
// the peer during their first request. Besides its ids, a resource holds only its context, under varying symbols.
const empty = new SavedContext();
for (const key of Object.getOwnPropertySymbols(empty))
  if (!String(key).includes("async_id")) Reflect.deleteProperty(empty, key);

/** Runs `work`, and all that it starts, with every `AsyncLocalStorage` empty. */
export function withoutContext<T>(work: () => T): T {
  // A resource of its own, because `enterWith` in a handler would change a shared one.
  return empty.runInAsyncScope(() => new SavedContext()).runInAsyncScope(work);
}

export function setTimeout(callback: () => void, delayMs: number): NodeJS.Timeout {
  return empty.runInAsyncScope(() => startTimeout(callback, delayMs));
}

export function setImmediate(callback: () => void): NodeJS.Immediate {
  return empty.runInAsyncScope(() => startImmediate(callback));
}
