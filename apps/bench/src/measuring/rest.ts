/** Waits until a server has finished its deferred work and is idle. */
import type { Server } from "../servers/contenders.ts";
import { processorSeconds } from "./processor-time.ts";
import { waitUntil } from "../waiting.ts";

/** A server is idle when it uses less than this share of a core for this long. */
const REST = { share: 0.02, ms: 1_000 } as const;
const REST_TIMEOUT_MS = 300_000;

export interface RestOptions {
  readonly shareMax?: number;
  /** Resolves after this time even if the server is still busy. */
  readonly waitMsMax?: number;
}

export async function atRest({ pids }: Pick<Server, "pids">, options: RestOptions = {}): Promise<void> {
  const { shareMax = REST.share, waitMsMax = Infinity } = options;
  let since = { cpu: processorSeconds(...pids), at: performance.now() };
  const endMs = since.at + waitMsMax;
  await waitUntil(
    () => {
      const elapsedMs = performance.now() - since.at;
      if (elapsedMs < REST.ms) return false;
      const now = { cpu: processorSeconds(...pids), at: performance.now() };
      const share = ((now.cpu - since.cpu) * 1_000) / elapsedMs;
      since = now;
      return share < shareMax || now.at > endMs;
    },
    { timeoutMs: REST_TIMEOUT_MS, describe: () => "the server to become idle" },
  );
}
