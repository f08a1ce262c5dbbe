/**
 * Memory budgets in a container. The default sizes of caches and queues suit a process that can use 2 GiB. Under a
 * lower memory limit they shrink in proportion, so that the peer slows down instead of being killed. The peers of
 * one process, such as its spaces, divide each budget among them.
 */
import { REPLICA_DEFAULTS } from "@yarrow/replica";
import type { ReplicaConfig } from "@yarrow/replica";
import { lowestMemoryLimit } from "./memory-limit.ts";

/** The memory limit from which the defaults apply in full. */
const FULL_BYTES = 2 * 1024 ** 3;
/** Budgets shrink no further than this, because the process needs about 128 MiB in any case. */
const SHARE_MIN = 1 / 16;
/** Under a memory limit up to this, threads have small young generations and start only when they have work. */
const SMALL_LIMIT_BYTES = 320 * 1024 ** 2;

/** This many peers in one process each get a whole budget. More divide that total equally. */
export const WHOLE_SHARES = 4;

/** A budget that the peers of a thread divide among them. */
export class SharedBudget {
  readonly #members = new Set<(share: number) => void>();
  readonly #wholeShares: number;
  #share = 1;

  /** Up to `wholeShares` members each get the whole budget. */
  constructor(wholeShares: number = WHOLE_SHARES) {
    this.#wholeShares = wholeShares;
  }

  /** Calls `apply` with the member's share, from 0 to 1, now and whenever it changes. Returns a function to leave. */
  join(apply: (share: number) => void): () => void {
    this.#members.add(apply);
    if (!this.#divide()) apply(this.#share);
    return () => {
      if (this.#members.delete(apply)) this.#divide();
    };
  }

  /** Returns true if the share has changed. */
  #divide(): boolean {
    const share = 1 / Math.max(1, Math.ceil(this.#members.size / this.#wholeShares));
    if (share === this.#share) return false;
    this.#share = share;
    for (const apply of this.#members) apply(share);
    return true;
  }
}

const replicas = new SharedBudget();

/** Scales a default budget to the memory limit. A limit of 0 means that there is none. */
export function budgetOf(full: number, limitBytes: number = lowestMemoryLimit()): number {
  const share = limitBytes > 0 ? Math.min(1, Math.max(SHARE_MIN, limitBytes / FULL_BYTES)) : 1;
  return Math.ceil(full * share);
}

export function isMemorySmall(limitBytes: number = lowestMemoryLimit()): boolean {
  return limitBytes > 0 && limitBytes <= SMALL_LIMIT_BYTES;
}

/** The replica's defaults for the limits that trade only speed for memory. Explicit `limits` override them. */
export function replicaBudgets(limitBytes: number = lowestMemoryLimit(), share = 1): Partial<ReplicaConfig> {
  const scaled = [
    "entryCacheBytesMax",
    "answerCacheBytesMax",
    "payloadsBytesMax",
    "sendQueuesBytesMax",
    "workInFlightMax",
  ] as const;
  return Object.fromEntries(scaled.map((name) => [name, budgetOf(REPLICA_DEFAULTS[name] * share, limitBytes)]));
}

/**
 * Keeps a running replica's budgets at its share, except those in `explicit`, until the returned function is called.
 * The replica reads these limits from `config` each time it applies them.
 */
export function shareReplicaBudgets(config: ReplicaConfig, explicit: Partial<ReplicaConfig>): () => void {
  const limitBytes = lowestMemoryLimit();
  return replicas.join((share) => Object.assign(config, replicaBudgets(limitBytes, share), explicit));
}
