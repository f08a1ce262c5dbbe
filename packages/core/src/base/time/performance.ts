/** The real monotonic clock, which keeps running under an application's fake timers as those of `background.ts` do. */
import hooks from "node:perf_hooks";

// Copied, because Sinon replaces the global object and also the method of this module's object.
export const performance: { now(): number } = { now: hooks.performance.now.bind(hooks.performance) };

/** The function that is now `performance.now`, which tells one clock from another. */
export function globalClock(): unknown {
  return Reflect.get(globalThis.performance, "now");
}

/** Taken here, because modules that are loaded on demand may already find a fake one. */
export const REAL_CLOCK: unknown = globalClock();

const { nodeTiming } = hooks.performance;

/** The total time that this thread's event loop has spent waiting for work. */
export function idleMs(): number {
  return nodeTiming.idleTime;
}
