/** A timer for a time of the wall clock, however far in the future. */

/** A later time is awaited in steps of this length, because Node builds a list of timers for each distinct delay. */
const STEP_MS = 300_000;

/** Calls `action` once `timeMs`, in ms since 1970, has come. Returns a function that cancels the call. */
export function wakeAt(timeMs: number, action: () => void): () => void {
  let timer: NodeJS.Timeout | undefined;
  const wait = (): void => {
    const leftMs = Math.max(0, timeMs - Date.now());
    timer = setTimeout(() => (timeMs > Date.now() ? wait() : action()), Math.min(leftMs, STEP_MS));
  };
  if (timeMs !== Infinity) wait();
  return () => clearTimeout(timer);
}
