/** The wait of `Peer.ready`, for one replica and for a host. */
import { YarrowError } from "@yarrow/protocol";
import { sleep } from "../time/background.ts";
import { performance } from "../time/performance.ts";

const POLL_MS = 20;

/** Describes something that is awaited. That reads the whole status, so it is done only for an error. */
export type Awaited = () => string;

/** Resolves when `awaited` returns undefined. Errors: YARROW_TIMEOUT, the signal's reason, and those of `awaited`. */
export async function waitUntilReady(
  awaited: () => Awaited | undefined,
  timeoutMs: number,
  signal: AbortSignal | undefined,
): Promise<void> {
  const endsAt = performance.now() + timeoutMs;
  signal?.throwIfAborted();
  for (let describe = awaited(); describe !== undefined; describe = awaited()) {
    const cause: unknown = signal?.reason;
    // `AbortSignal.timeout` is another way to give a timeout, and its own error would explain nothing.
    if (performance.now() >= endsAt || (cause instanceof DOMException && cause.name === "TimeoutError")) {
      throw new YarrowError("YARROW_TIMEOUT", `the peer is not ready; it is waiting for ${describe()}`, {
        cause,
        hint: "The peer keeps trying. The first peer of a new cluster needs no peers: see docs/guides/deploy-a-service.md.",
      });
    }
    signal?.throwIfAborted();
    await sleep(POLL_MS);
  }
}
