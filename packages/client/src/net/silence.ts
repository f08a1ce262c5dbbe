/** Tells a silent peer from a slow transfer. */

/** A transfer of which `fetch` shows no progress: a request's body, or an answer without streams. */
export interface HiddenTransfer {
  /** How much longer than the timeout it may take. */
  readonly extraMs: number;
  /** Resolves if the line and the peer are alive. It is called after `checkAfterMs`. */
  readonly check: () => Promise<void>;
  readonly checkAfterMs: number;
}

/**
 * Calls `timedOut` after `timeoutMs`, unless the returned function is called first. During a hidden transfer, the time
 * begins again whenever a check succeeds.
 */
export function watchSilence(timeoutMs: number, timedOut: () => void, hidden?: HiddenTransfer): () => void {
  // The peer may be well while this request's connection is dead, so the checks cannot extend the time forever.
  const limit = setTimeout(timedOut, timeoutMs + (hidden?.extraMs ?? 0));
  let timers: ReturnType<typeof setTimeout>[] = [];
  const clear = (): void => timers.splice(0).forEach((timer) => clearTimeout(timer));
  const start = ({ check, checkAfterMs }: HiddenTransfer): void => {
    clear();
    const restart = (): unknown => timers.length && start(hidden!);
    timers = [setTimeout(timedOut, timeoutMs), setTimeout(() => check().then(restart, () => {}), checkAfterMs)];
  };
  if (hidden) start(hidden);
  return () => {
    clearTimeout(limit);
    clear();
  };
}

/** Rejects unless the peer at this HTTP URL is running. */
export async function checkReady(base: string, signal: AbortSignal): Promise<void> {
  // This route has no CORS headers. A page on another origin sees status 0, and learns only that the peer answers.
  const response = await fetch(`${base}/readyz`, { method: "HEAD", mode: "no-cors", signal });
  // A service that embeds a peer may not have this route. Its 404 shows that it is running.
  if (response.status >= 500) throw new Error(`${base} is not ready (HTTP ${response.status})`);
}
