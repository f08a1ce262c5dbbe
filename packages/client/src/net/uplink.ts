/**
 * Lets the parts of files and records yield to a document's large message. They resume after an interruption, whereas the
 * message starts again. On a slow line, they would delay its acknowledgements and tokens until its session ends.
 */
import { BODY_PART_YIELD_MS_MAX } from "../wire/collection-limits.ts";
import { TICK_MS } from "../wire/limits.ts";

/** The channel that has last sent a fragment of a message, until that message ends. All clients share the line. */
export const uplink: { sender?: { readonly readyState: number } | undefined } = {};

/** Resolves when the next part may be sent. */
export async function turnOfPart(): Promise<void> {
  for (let waitedMs = 0; waitedMs < BODY_PART_YIELD_MS_MAX && uplink.sender?.readyState === 1; waitedMs += TICK_MS)
    await new Promise((resolve) => setTimeout(resolve, TICK_MS));
  // The `fetch` of Node.js frees the last part's connection in the next turn. Another would cost two or three round trips.
  const { setImmediate } = globalThis as { setImmediate?: (callback: () => void) => unknown };
  if (setImmediate) await new Promise<void>((resolve) => setImmediate(resolve));
}
