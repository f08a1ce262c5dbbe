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

/** The latest lag report of the follower at the other end of a link. */
export function describeReport({ lag, metered }: Link, now: number, config: ReplicaConfig): LinkLagStatus["follower"] {
  const said = lag.report;
  if (said === undefined) return undefined;
  const { lagMs, behind } = said.report;
  // Assume no change between reports. If a report is overdue, add the delay to the lag.
  const overdueMs = Math.max(0, now - said.at - (metered ? config.meteredIdleMs : config.lagReportMs));
  // Between the beats of a metered link, the follower's own figure grows.
  const leastMs = metered ? Math.ceil(now - said.at) : 0;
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
