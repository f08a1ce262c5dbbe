/** Replication lag as shown in the status: for this replica, for each link, and for its followers. */
import type { PeerId } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { Link } from "../links/link.ts";

export interface LagStatus {
  /**
   * An upper bound on how far this replica is behind any writer it hears from. 0 on a writer, undefined while unknown.
   */
  readonly lagMs: number | undefined;
  readonly updatesBehind: number | undefined;
  readonly bytesBehind: number | undefined;
  /** How long ago this set was last verified equal to another peer's. */
  readonly verifiedMs: number | undefined;
  readonly writers: readonly { readonly peerId: PeerId; readonly lagMs: number | undefined }[];
}

export interface LinkLagStatus {
  /** An upper bound on how far we are behind that peer. Undefined while unknown. */
  readonly lagMs: number | undefined;
  readonly updatesBehind: number | undefined;
  readonly bytesBehind: number | undefined;
  readonly verifiedMs: number | undefined;
  /** The lag reported by a follower at the other end. */
  readonly follower: Omit<LinkLagStatus, "verifiedMs" | "follower"> | undefined;
}

/** The longest time between two beats, or two lag reports, on a healthy link that is idle. */
export function idleIntervalMs({ metered }: Link, config: ReplicaConfig): number {
  return config.pingIntervalMs + (metered ? config.meteredIdleMs : config.lagReportMs);
}

/** The latest lag report of the follower at the other end of a link. `ownLagMs` is the lag of this peer. */
export function describeReport(
  link: Link,
  ownLagMs: number | undefined,
  now: number,
  config: ReplicaConfig,
): LinkLagStatus["follower"] {
  const said = link.lag.report;
  if (said === undefined) return undefined;
  const { lagMs, behind } = said.report;
  // Assume no change between reports. If a report is overdue, add the delay to the lag.
  const afterPushAt = (said.pushedAt ?? Number.POSITIVE_INFINITY) + config.lagReportMs;
  const dueAt = link.metered
    ? said.at + config.meteredIdleMs
    : Math.min(afterPushAt, said.at + idleIntervalMs(link, config));
  const overdueMs = Math.max(0, now - dueAt);
  // Since its report, the follower may have missed whatever this peer lacks, or anything behind a metered link.
  const ageMs = Math.ceil(now - said.at);
  const leastMs = link.metered ? ageMs : Math.min(ageMs, ownLagMs ?? ageMs);
  return {
    lagMs: lagMs === undefined ? undefined : Math.max(leastMs, lagMs + overdueMs),
    updatesBehind: behind?.updates,
    bytesBehind: behind?.bytes,
  };
}

/** Milliseconds since `at`, rounded up. Undefined if there is no such time. */
export function since(at: number | undefined, now: number): number | undefined {
  return at === undefined || at === Number.NEGATIVE_INFINITY ? undefined : Math.max(0, Math.ceil(now - at));
}
