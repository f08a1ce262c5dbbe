/**
 * Tells a slow transfer from a stalled one. A frame can take longer than the stall timeout on a slow line, so the
 * receiver watches the bytes. The giver sees only its socket's buffer, so the receiver reports them with pongs.
 */
import type { EventEmitter } from "node:events";

/** The signs of life that each side sends within the other's stall timeout. */
export const BEATS_PER_STALL = 10;

/** Calls `onStall` if `source` does not emit `progress` for `stallMs`, until the returned function is called. */
export function watchStall(
  source: EventEmitter,
  progress: "data" | "pong",
  stallMs: number,
  onStall: () => void,
): () => void {
  const timer = setTimeout(onStall, stallMs).unref();
  const refresh = (): void => void timer.refresh();
  source.on(progress, refresh);
  return () => {
    clearTimeout(timer);
    source.off(progress, refresh);
  };
}
