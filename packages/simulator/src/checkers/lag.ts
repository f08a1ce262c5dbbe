/** Checks that a follower's reported lag is an upper bound: it has every document that was written longer ago. */
import type { SimulatedPeer } from "../peer.ts";
import { violated } from "../witness.ts";

/** The lag may be short by half a round trip for each hop, which includes the time in a line's queue. */
const ERROR_MS_MAX = 500;

/** `writtenAt` has the time by which each document was on the writer's disk, the oldest first. */
export function checkLag(
  follower: SimulatedPeer,
  writtenAt: ReadonlyMap<string, number>,
  now: number,
  errorMs: number = ERROR_MS_MAX,
): void {
  const lagMs = follower.replica?.status(follower.now()).lag.lagMs;
  if (lagMs === undefined) return;
  for (const [name, at] of writtenAt) {
    if (now - at <= lagMs + errorMs) return;
    if (follower.incarnationOf(name) > 0) continue;
    violated("lag", `${follower.place} reports a lag of ${lagMs} ms, and lacks ${name} from ${now - at} ms ago`);
  }
}
