/**
 * Tells a slow answer from a silent application. A `load` function that sees its answer arrive reports that under the
 * load's signal, because that is all that it shares with the loader.
 */
import { REQUEST_PROGRESS_BYTES } from "../../base/limits.ts";
import { LOAD_TIMEOUT_MS, LOAD_TRICKLE_MS } from "./load-limits.ts";

/** `bytes` is the size of the answer so far. */
type ProgressListener = (bytes: number) => void;

const listeners = new WeakMap<AbortSignal, Set<ProgressListener>>();

export function reportProgress(signal: AbortSignal, bytes: number): void {
  for (const listener of listeners.get(signal) ?? []) listener(bytes);
}

/** Returns the function that removes the listener. */
export function onProgress(signal: AbortSignal, listener: ProgressListener): () => void {
  const all = listeners.getOrInsertComputed(signal, () => new Set());
  all.add(listener);
  return () => void all.delete(listener);
}

/** Aborts a call of `load` whose answer is silent or only trickles, until the returned function is called. */
export function abortIfStalled(abort: AbortController): () => void {
  const expire = (ms: number, problem: string): NodeJS.Timeout =>
    setTimeout(() => abort.abort(new Error(`${problem} within ${ms / 1_000} s`)), ms);
  let silence = expire(LOAD_TIMEOUT_MS, "no answer");
  let trickle: NodeJS.Timeout | undefined;
  let dueBytes = 0;
  const stopListening = onProgress(abort.signal, (bytes) => {
    clearTimeout(silence);
    silence = expire(LOAD_TIMEOUT_MS, "no further byte of the response");
    if (bytes < dueBytes) return;
    dueBytes = bytes + REQUEST_PROGRESS_BYTES;
    clearTimeout(trickle);
    trickle = expire(LOAD_TRICKLE_MS, `less than ${REQUEST_PROGRESS_BYTES} bytes of the response`);
  });
  return () => {
    stopListening();
    clearTimeout(silence);
    clearTimeout(trickle);
  };
}
