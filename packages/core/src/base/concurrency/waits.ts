/**
 * Waiting for the first of several events. `Promise.race` would leave the others registered, and an `AbortController`
 * for each wait would cost more than the rest of a poll.
 */
import { clearTimeout, setTimeout } from "../time/background.ts";

/** Calls `wake` when its event happens, which may be at once. Returns the function that cancels it. */
export type Wait = (wake: () => void) => () => void;

/** Resolves after the first of the events, when all the waits have been cancelled. */
export async function firstOf(...waits: readonly Wait[]): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const cancels: (() => void)[] = [];
  try {
    for (const wait of waits) cancels.push(wait(resolve));
    await promise;
  } finally {
    for (const cancel of cancels) cancel();
  }
}

export function whenAborted(signal: AbortSignal | undefined): Wait {
  return (wake) => {
    if (signal?.aborted) wake();
    signal?.addEventListener("abort", wake);
    return () => signal?.removeEventListener("abort", wake);
  };
}

export function whenElapsed(delayMs: number): Wait {
  return (wake) => {
    const timer = setTimeout(wake, delayMs);
    return () => clearTimeout(timer);
  };
}
