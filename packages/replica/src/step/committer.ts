/** The commit phase of a step: writes the staged changes, delivers those that committed, and rolls back the rest. */
import { lastDeletion } from "@yarrow/protocol";
import type { Resumption } from "../anti-entropy/resumption.ts";
import type { Catalog } from "../catalog/catalog.ts";
import type { CommitOutcome } from "../catalog/commit.ts";
import { commitChanges, isErasure } from "../catalog/commit.ts";
import type { RecentChanges } from "../catalog/recent-changes.ts";
import type { StagedChange } from "../catalog/staged-change.ts";
import type { Compactor } from "../compaction/compactor.ts";
import type { ReplicaConfig } from "../config.ts";
import { endingOf, isFenceFull, wasSeen } from "../document/fences/fence-marks.ts";
import { wasMoved } from "../document/fences/move-marks.ts";
import { originsOf } from "../document/fences/origins.ts";
import { isReservedName, isRevocationsName } from "../document/names/reserved-names.ts";
import type { Effect, Fact } from "../effect.ts";
import type { Isolation } from "../quarantine/isolation.ts";
import type { Repairs } from "../quarantine/repairs.ts";
import type { Lag } from "../lag/lag.ts";
import type { HighWater } from "../membership/high-water.ts";
import type { FreshReads } from "../lag/fresh-reads.ts";
import type { Publisher } from "./publisher.ts";
import type { UnstoredRevocations } from "../revocations/unstored-revocations.ts";
import type { SetTree } from "../set-tree/set-tree.ts";
import type { Store } from "../store.ts";
import type { Subscribers } from "./subscribers.ts";

export interface CommitterParts {
  readonly store: Store;
  readonly config: ReplicaConfig;
  readonly tree: SetTree;
  readonly catalog: Catalog;
  readonly recent: RecentChanges;
  readonly subscribers: Subscribers;
  readonly publisher: Publisher;
  readonly compactor: Compactor;
  readonly isolation: Isolation;
  readonly repairs: Pick<Repairs, "committed">;
  readonly lag: Lag;
  readonly highWater: HighWater;
  readonly freshReads: FreshReads;
  readonly resumption: Resumption;
  readonly unstored: UnstoredRevocations;
  readonly emit: (effect: Effect) => void;
}

export class Committer {
  readonly #parts: CommitterParts;
  #storeFull = false;

  constructor(parts: CommitterParts) {
    this.#parts = parts;
  }

  /** True if the last write failed because the disk is full. */
  get storeFull(): boolean {
    return this.#storeFull;
  }

  /** Commits and delivers the batch's staged changes. */
  commit(now: number): void {
    const changes = this.#parts.catalog.takeStaged();
    if (changes.length === 0) return;
    const outcomes = this.#write(changes, now);
    const counts = { documents: 0, updates: 0, bytes: 0, rows: 0 };
    for (const outcome of outcomes) {
      if (!outcome.committed) this.#failed(outcome, now);
      else this.#parts.isolation.guard(outcome.change.entry.name, now, () => this.#committed(outcome, counts, now));
    }
    if (counts.rows > 0) this.#parts.highWater.committed();
    const entries = outcomes.filter((one) => one.committed && one.change.dirty).map(({ change }) => change.entry);
    const [names, sizes] = [entries.map(({ name }) => name), entries.map(({ size }) => size)];
    if (counts.rows > 0) this.#observe({ kind: "committed", names, sizes, ...counts });
    this.#parts.lag.committed(counts);
    this.#reportDiskFull(outcomes);
  }

  /** Revocations are written and delivered first, because the other changes may have been made after them. */
  #write(changes: readonly StagedChange[], now: number): CommitOutcome[] {
    const { store, tree, catalog, config, unstored } = this.#parts;
    const parts = { store, tree, catalog, config, now };
    const revocations = commitChanges(parts, changes.filter(isOfRevocations));
    for (const outcome of revocations) if (!outcome.committed) unstored.add(outcome.change.senders, outcome.error, now);
    const others = changes.filter((change) => !isOfRevocations(change));
    for (const change of others) change.failure ??= unstored.failureOf(change);
    return revocations.concat(commitChanges(parts, others));
  }

  #committed(
    { change }: CommitOutcome,
    counts: { documents: number; updates: number; bytes: number; rows: number },
    now: number,
  ): void {
    const { subscribers, publisher, compactor } = this.#parts;
    const { entry } = change;
    this.#parts.recent.committed(change, now);
    subscribers.committed(change, now);
    for (const request of change.deletions) {
      this.#emit({ type: "deleted", request, existed: true, failure: undefined });
    }
    if (!change.dirty) return publisher.passOn(change, now);
    counts.documents++;
    counts.rows++;
    counts.updates += change.segments.length;
    for (const segment of change.segments) counts.bytes += segment.update.length;
    if (change.addedPending.length > 0) {
      this.#observe({ kind: "pending", name: entry.name, bytes: entry.pendingBytes });
    }
    const { mayHide, isBulk, isLive, isProven } = change;
    if ((mayHide || isBulk || isProven || !isLive) && !isReservedName(entry.name))
      this.#observe({ kind: "merged", name: entry.name, mayHide, isBulk, isLive, isProven });
    if (change.moved) this.#parts.resumption.moved(entry.name, entry.incarnation);
    if (isErasure(change)) this.#observe({ kind: "erased", name: entry.name });
    if (isReservedName(entry.name)) {
      if (change.moved && entry.alive) this.#observe({ kind: "reserved-created", name: entry.name });
      this.#observe({ kind: "reserved-changed", name: entry.name });
    } else if (change.ended !== undefined || (change.fenceGrew && change.fromIncarnation > 0)) {
      this.#observe({ kind: "ended", name: entry.name, isSettled: isSettled(change) || isOnlyRecreated(change) });
    }
    publisher.committed(change, now);
    this.#parts.freshReads.committed(entry);
    this.#parts.repairs.committed(entry);
    compactor.consider(entry);
  }

  #failed({ change, ...rest }: Extract<CommitOutcome, { committed: false }>, now: number): void {
    const { catalog, subscribers, publisher, isolation } = this.#parts;
    const { error } = rest;
    const { name } = change.entry;
    if (error.code === "YARROW_DOCUMENT_QUARANTINED" && isolation.closed(name, now) === undefined) {
      isolation.close(name, error.cause, now);
    }
    change.failure = error;
    catalog.evict(name);
    subscribers.failed(change, error);
    for (const request of change.deletions) {
      this.#emit({ type: "deleted", request, existed: true, failure: { code: error.code, detail: error.message } });
    }
    publisher.failed(change, now);
    this.#observe({ kind: "commit-failed", name, code: error.code, detail: error.message });
  }

  /** Reports once when the disk fills up, and once when it recovers. */
  #reportDiskFull(outcomes: readonly CommitOutcome[]): void {
    const written = outcomes.filter((outcome) => outcome.change.dirty);
    if (written.length === 0) return;
    const full = written.some((outcome) => !outcome.committed && outcome.error.code === "YARROW_STORE_FULL");
    if (full !== this.#storeFull) this.#observe({ kind: full ? "store-full" : "store-recovered" });
    this.#storeFull = full;
  }

  #observe(fact: Fact): void {
    this.#emit({ type: "observe", fact });
  }

  #emit(effect: Effect): void {
    this.#parts.emit(effect);
  }
}

function isOfRevocations({ entry }: StagedChange): boolean {
  return isRevocationsName(entry.name);
}

/** The name of a deleted document is used again, and the fence has gained only the new document's origin. */
function isOnlyRecreated({ entry, fromIncarnation, fromFenceIds }: StagedChange): boolean {
  const { alive, incarnation, fence } = entry;
  if (!alive || lastDeletion(incarnation) !== fromIncarnation || isFenceFull(fence)) return false;
  return fence.size === fromFenceIds + 1 && originsOf(fence, incarnation).length === 1;
}

function isSettled({ entry: { fence }, fromIncarnation, ended, stranded }: StagedChange): boolean {
  if (ended === undefined || stranded.length > 0 || wasMoved(fence, fromIncarnation)) return false;
  return endingOf(fence, fromIncarnation) === "deleted" && wasSeen(fence, fromIncarnation, ended);
}
