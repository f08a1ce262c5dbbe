/**
 * Periodically scans the log from its oldest row, and removes rows and deleted incarnations that are older than the
 * history window. Rows that record deletions (tombstones) stay forever. Stretches of the log that hold nothing else are
 * skipped by later scans, and the first one also after a restart.
 */
import { isAlive } from "@yarrow/protocol";
import { Ranges } from "../document/encoding/ranges.ts";
import type { ArrivalSequence } from "../store.ts";
import { unlessFull } from "../store.ts";
import { BulkExpiry } from "./bulk-expiry.ts";
import type { BulkExpiryParts } from "./bulk-expiry.ts";
import type { Compactor } from "./compactor.ts";

const ROWS_PER_SWEEP = 1_000;
/** Interval between sweeps while there is a backlog of documents that each need their own commits. */
const CATCH_UP_MS = 1_000;
/** The same for documents that expire in bulk. A sweep of both kinds is followed by an interval between the two. */
const BULK_CATCH_UP_MS = 100;
/** Stretches of tombstones that are remembered. Each row between them that cannot be removed yet begins another. */
const STRETCHES_MAX = 1_024;

export interface SweeperParts extends BulkExpiryParts {
  readonly compactor: Compactor;
  /** See `ReplicaOptions.olderThan`. */
  readonly olderThan?: ((ageMs: number) => number) | undefined;
}

export class Sweeper {
  readonly #parts: SweeperParts;
  #dueAt: number;
  /** Deleted incarnations are not swept at the faster pace of bulk expiry. */
  #deadDueAt = 0;
  /** When the last sweep of a backlog began, until a later step shows how long it took. */
  #beganAt: number | undefined;
  /** The scan's position. */
  #after: ArrivalSequence = 0;
  /** The sequences that belong to tombstones or to rows that are gone. It always includes 0. */
  readonly #settled = Ranges.empty();
  /** How much of the first stretch is recorded in the store. */
  #recorded: ArrivalSequence;

  constructor(parts: SweeperParts, now: number) {
    this.#parts = parts;
    this.#recorded = parts.store.readSweptThrough();
    this.#settled.add(0, this.#recorded + 1);
    this.#dueAt = now + parts.config.sweepIntervalMs;
  }

  nextDeadline(): number {
    return this.#beganAt === undefined ? this.#dueAt : this.#beganAt + 1;
  }

  /** Call when nothing is staged. */
  wake(now: number): void {
    if (this.#beganAt !== undefined) {
      // On a slow machine, sweeps would otherwise follow each other without leaving time for clients.
      this.#dueAt = Math.max(this.#dueAt, now + Math.min(now - this.#beganAt, CATCH_UP_MS));
      this.#beganAt = undefined;
    }
    if (now < this.#dueAt) return;
    const { historyMs, sweepIntervalMs } = this.#parts.config;
    const pauseMs = this.#sweep(now, this.#parts.olderThan?.(historyMs) ?? now - historyMs);
    this.#dueAt = now + Math.min(pauseMs, sweepIntervalMs);
    if (pauseMs < Math.min(CATCH_UP_MS, sweepIntervalMs)) this.#beganAt = now;
  }

  /** Returns the time after which to continue, or Infinity if there is no backlog. */
  #sweep(now: number, cutoffMs: number): number {
    const { catalog, compactor, config } = this.#parts;
    const { single, isCutShort } = this.#expirePage(now, cutoffMs);
    // A document that needs compaction first is retried in the next scan, so one that cannot be compacted blocks no
    // others.
    let left = false;
    for (const name of single) if (compactor.retire(catalog.entry(name, now), cutoffMs)) left = true;
    const dead = isCutShort && now < this.#deadDueAt ? 0 : this.#sweepDead(now, cutoffMs);
    const singleShare = single.length / config.sweepDocumentsMax;
    if (isCutShort) return BULK_CATCH_UP_MS + Math.ceil(singleShare * (CATCH_UP_MS - BULK_CATCH_UP_MS));
    if (dead >= config.sweepDocumentsMax) return CATCH_UP_MS;
    this.#after = 0;
    return left ? CATCH_UP_MS : Number.POSITIVE_INFINITY;
  }

  /** Advances the scan, and expires in bulk what it can. Returns the other documents, and whether a limit ended it. */
  #expirePage(now: number, cutoffMs: number): { readonly single: string[]; readonly isCutShort: boolean } {
    const { store, catalog, compactor, config } = this.#parts;
    this.#after = this.#settled.endOf(this.#after + 1) - 1;
    const rows = store.listArrivals(this.#after, ROWS_PER_SWEEP);
    const bulk = new BulkExpiry(this.#parts, cutoffMs);
    const names = new Set<string>();
    const single: string[] = [];
    const isFull = (): boolean => bulk.isFull || names.size >= config.sweepDocumentsMax;
    for (const { name, sequence, incarnation, arrivedMs } of rows) {
      if (sequence <= this.#after) continue;
      if (arrivedMs >= cutoffMs || isFull()) break;
      if (!isAlive(incarnation)) this.#settle(sequence);
      else if (!names.has(name)) {
        names.add(name);
        const wasCached = catalog.peek(name) !== undefined;
        if (compactor.isRetiring(name) || !bulk.add(catalog.entry(name, now))) single.push(name);
        // A thousand entries a second would push the documents in use out of the cache.
        else if (!wasCached) catalog.evictUnused(name);
      }
      this.#after = this.#settled.endOf(sequence + 1) - 1;
    }
    const isPageDone = rows.length === ROWS_PER_SWEEP && rows.at(-1)!.sequence <= this.#after;
    // Smaller transactions may still fit on a full disk, and free some of it.
    return { single: bulk.commit() ? single : [...names], isCutShort: isPageDone || isFull() };
  }

  /** No row lies between the scan's position and this tombstone. */
  #settle(sequence: ArrivalSequence): void {
    const isExtension = this.#settled.contains(this.#after, this.#after + 1);
    if (isExtension || this.#settled.size < STRETCHES_MAX) this.#settled.add(this.#after + 1, sequence + 1);
  }

  #sweepDead(now: number, cutoffMs: number): number {
    const { store, config } = this.#parts;
    this.#deadDueAt = now + Math.min(CATCH_UP_MS, config.sweepIntervalMs);
    const through = this.#settled.endOf(0) - 1;
    const isWorthRecording = through >= this.#recorded + ROWS_PER_SWEEP;
    const dead = unlessFull(() =>
      store.transaction(() => {
        if (isWorthRecording) store.writeSweptThrough(through);
        return store.sweepDead(cutoffMs, config.sweepDocumentsMax);
      }),
    );
    if (dead !== undefined && isWorthRecording) this.#recorded = through;
    return dead ?? 0;
  }
}
