/** Decides which side of a link drives anti-entropy, so that one round repairs both directions. */
import type { ProcessId } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { Filling } from "../phase/filling.ts";
import type { Link } from "../links/link.ts";

/**
 * A side that trails by this many times `sliceDocumentsMin` documents drives the round, because only the asker can
 * receive streams.
 */
const FILLING_SLICES = 4;

/**
 * True if this side drives the round. On a one-way link, the receiving side does. A new peer always does, even if the
 * other side does too. Otherwise a side that lacks many documents does, and failing that the lower process id.
 */
export function isAsker(
  link: Link,
  self: {
    readonly processId: ProcessId;
    readonly config: ReplicaConfig;
    readonly filling: Pick<Filling, "needsRounds">;
  },
  mine: number,
  theirs: number,
): boolean {
  if (!link.feedsUs || !link.takesOurs) return link.feedsUs;
  if (mine === 0 || theirs === 0) return mine === 0;
  // A peer that is new or catching up can prove that it has everything only with its own rounds, because two busy
  // replicas are rarely exactly equal.
  if (self.filling.needsRounds) return true;
  if (Math.abs(mine - theirs) >= FILLING_SLICES * self.config.sliceDocumentsMin) return mine < theirs;
  return self.processId < (link.processId ?? "");
}
