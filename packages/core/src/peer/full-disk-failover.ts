/**
 * Decides when a peer with a full disk sends its users to other peers (`failoverWhenFull`).
 *
 * 1. It does so only while it lacks changes that it could not store, and a linked writer reports that it is ready.
 *    Unless the operator has said that users can reach every writer, only a sibling counts (`failoverTo`).
 * 2. Meanwhile it reports its own disk as full, even if small writes fit. So two peers never rely on each other for longer
 *    than a report takes, and when all disks are full, all serve reads.
 */
import type { Fact } from "@yarrow/replica";
import { performance } from "../base/time/performance.ts";
import { onInterval } from "../base/time/shared-timer.ts";
import type { Kernel } from "../documents/kernel.ts";
import { formatKey } from "../members/credentials.ts";
import type { SessionSockets } from "../sessions/session-sockets.ts";
import type { DiskSpace } from "../store/disk-space/disk-space.ts";
import type { CheckedOptions } from "./options.ts";

/** Clients and anonymous health checks see this text. */
const DISK_FULL = "this peer's disk is full, and it lacks changes that another peer has";

const POLL_MS = 500;
/** A failed commit counts for at least this long, because a small write can succeed between two that fail. */
const FAILURE_MIN_MS = 10_000;
/** Anti-entropy repeats a failed commit sooner than this, so a difference that outlasts it has another cause. */
const FAILURE_MAX_MS = 45_000;

export interface FailoverParts extends Pick<Kernel, "store" | "replica" | "clock" | "problems"> {
  readonly options: Pick<CheckedOptions, "log" | "failoverTo">;
  readonly credentials: { readonly publicKey: Uint8Array };
  readonly sessions: Pick<SessionSockets, "sendElsewhere">;
  readonly diskSpace: DiskSpace;
}

export class FullDiskFailover {
  readonly #parts: FailoverParts;
  /** When a commit last failed for lack of space, on the monotonic clock. Undefined once the peer has recovered. */
  #failedAtMs: number | undefined;
  #isSendingAway = false;

  constructor(parts: FailoverParts) {
    this.#parts = parts;
  }

  /** Why users must use another peer. Undefined if they are served. */
  get refusal(): string | undefined {
    return this.#isSendingAway ? DISK_FULL : undefined;
  }

  /** Whether other peers must not count on this one (rule 2). */
  get lacksSpace(): boolean {
    return this.#failedAtMs !== undefined;
  }

  observe(fact: Fact): void {
    if (fact.kind === "commit-failed" && fact.code === "YARROW_STORE_FULL") this.#failedAtMs = performance.now();
  }

  /** Returns a function that stops watching. `onFailed` is called if the store cannot be read. */
  start(onFailed: (error: unknown) => void): () => void {
    return onInterval(POLL_MS, () => {
      try {
        this.#check();
      } catch (error) {
        onFailed(error);
      }
    });
  }

  #check(): void {
    const { store, replica, clock, options, credentials } = this.#parts;
    // During a sync, reading the status would block the event loop until the disk answers.
    if (this.#failedAtMs === undefined || store.syncs.isBusy) return;
    const sinceFailureMs = performance.now() - this.#failedAtMs;
    const links = replica.sites(replica.status(clock()), clock()).links.filter(({ feedsUs }) => feedsUs);
    const ownKey = formatKey(credentials.publicKey);
    const siblings = links.filter(({ publicKey, metered }) => publicKey === ownKey && !metered);
    const reachable = options.failoverTo === "siblings" ? siblings : links;
    const ready = reachable.filter(({ role, health }) => role === "writer" && health?.state === "ready");
    // A peer that is full too keeps differing, even if this one has all of its changes.
    const sources = ready.length > 0 ? ready : links;
    const isBehind =
      sinceFailureMs < FAILURE_MAX_MS &&
      sources.some(({ equal, verifiedMs = Infinity }) => !equal && verifiedMs >= sinceFailureMs);
    if (!isBehind && !store.full && sinceFailureMs >= FAILURE_MIN_MS) this.#failedAtMs = undefined;
    this.#set(isBehind && ready.length > 0);
  }

  #set(isSendingAway: boolean): void {
    if (isSendingAway === this.#isSendingAway) return;
    const { log } = this.#parts.options;
    this.#isSendingAway = isSendingAway;
    this.#parts.diskSpace.noteTurningAway(isSendingAway, this.#parts.problems);
    if (!isSendingAway) return log({ level: "info", message: "accepting clients again", fields: {} });
    log({ level: "warn", message: "turning clients away, because the disk is too full to store changes", fields: {} });
    this.#parts.sessions.sendElsewhere(DISK_FULL);
  }
}
