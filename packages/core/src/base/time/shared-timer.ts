/** Interval timers that the peers of a thread share, so that an idle process with many peers wakes up only once. */

interface Timer {
  readonly handle: NodeJS.Timeout;
  readonly listeners: Set<() => void>;
}

const timers = new Map<number, Timer>();

/**
 * Calls `listener` at every interval until the returned function is called. The first call may come sooner. The timer
 * does not keep the process alive.
 */
export function onInterval(intervalMs: number, listener: () => void): () => void {
  const timer = timers.getOrInsertComputed(intervalMs, start);
  timer.listeners.add(listener);
  return () => {
    if (!timer.listeners.delete(listener) || timer.listeners.size > 0) return;
    clearInterval(timer.handle);
    timers.delete(intervalMs);
  };
}

function start(intervalMs: number): Timer {
  const listeners = new Set<() => void>();
  const handle = setInterval(() => listeners.forEach((listener) => listener()), intervalMs).unref();
  return { handle, listeners };
}
