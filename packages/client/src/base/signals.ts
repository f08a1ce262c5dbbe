/**
 * Abort signals for every runtime. Those of React Native 0.86 have only `aborted` and the event, so the client relies on
 * neither `reason` nor `throwIfAborted`.
 */

/** The controllers that follow each signal. They share one listener, because Node.js warns of many on one signal. */
const followers = new WeakMap<AbortSignal, Set<AbortController>>();

/**
 * Aborts a controller with the first of the signals that aborts, until the returned function is called. Call that when
 * the work ends, or a signal that lives longer keeps the controller in memory.
 *
 * It replaces `AbortSignal.any`, which Safari lacks before 17.4.
 */
export function abortWith(controller: AbortController, ...signals: (AbortSignal | null | undefined)[]): () => void {
  const given = signals.filter((signal) => !!signal);
  for (const signal of given) {
    if (signal.aborted) {
      controller.abort(signal.reason);
    } else {
      followers.set(signal, (followers.get(signal) ?? new Set()).add(controller));
      signal.addEventListener("abort", abortFollowers);
    }
  }
  return () => {
    for (const signal of given) {
      followers.get(signal)?.delete(controller);
      if (!followers.get(signal)?.size) forget(signal);
    }
  };
}

/** `AbortSignal.timeout`. */
export function timeoutSignal(delayMs: number): AbortSignal {
  if (AbortSignal.timeout) return AbortSignal.timeout(delayMs);
  const abort = new AbortController();
  setTimeout(() => abort.abort(), delayMs);
  return abort.signal;
}

function abortFollowers(this: AbortSignal): void {
  for (const controller of followers.get(this) ?? []) controller.abort(this.reason);
  forget(this);
}

function forget(signal: AbortSignal): void {
  followers.delete(signal);
  signal.removeEventListener("abort", abortFollowers);
}
