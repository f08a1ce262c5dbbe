/**
 * Tracks the repair of damaged documents. As soon as damage is found, the document's record is updated to describe only
 * the intact content. Its fingerprint then shows other peers that something is missing, and equal roots with any peer
 * prove that it is restored. A wholly lost document waits for a peer that could have supplied it, because a follower
 * becomes equal by copying the loss. It gets a mark before it is sent to a peer that lacks it, or leaves the quarantine.
 */
import { YarrowError } from "@yarrow/protocol";
import type { Role } from "@yarrow/protocol";
import type { Catalog } from "../catalog/catalog.ts";
import type { Entry } from "../catalog/entry.ts";
import type { Compactor } from "../compaction/compactor.ts";
import type { Confirmations } from "../copies/confirmations.ts";
import { isMarkedLost, nextLossMark } from "../document/fences/fence-marks.ts";
import { encodeFence } from "../document/fences/fence.ts";
import type { Effect } from "../effect.ts";
import type { Isolation } from "./isolation.ts";
import type { Lag } from "../lag/lag.ts";
import type { Link } from "../links/link.ts";
import { isRefilled } from "./lost-gate.ts";
import { awaitsRefill, lacksLossMark } from "../catalog/lost.ts";
import type { Subscribers } from "../step/subscribers.ts";
import type { Store } from "../store.ts";

/** Number of documents for which the time and cause of the damage are remembered. */
const FOUND_MAX = 1_000;
/** Documents released in one step. Each costs a commit. */
const RELEASES_PER_STEP = 16;

export interface RepairsParts {
  readonly store: Store;
  readonly catalog: Catalog;
  readonly compactor: Pick<Compactor, "compact">;
  readonly confirmations: Pick<Confirmations, "rebuilt">;
  readonly isolation: Isolation;
  readonly role: () => Role;
  readonly lag: Pick<Lag, "lost">;
  /** A damaged document's subscribers are evicted. They may have the lost content, and will send it when they reconnect. */
  readonly subscribers: Pick<Subscribers, "quarantine">;
  readonly emit: (effect: Effect) => void;
}

export class Repairs {
  readonly #parts: RepairsParts;
  /** The documents that were quarantined when the sets were last equal, and whether that peer could supply them. */
  readonly #proved = new Map<string, boolean>();
  /** Those of them that this step releases after its commit. */
  readonly #due = new Set<string>();
  /** Documents that were written over, and whose earlier content has arrived. */
  readonly #refilled = new Set<string>();
  /** Whether the store may have quarantined documents that were not loaded since the start. */
  #hasUnloaded = true;
  /** Documents found damaged since the start and not yet repaired, oldest first. */
  readonly found = new Map<string, { readonly sinceMs: number; readonly detail: string }>();
  /** Runs before the commit, so that a loss is marked before its document leaves the quarantine. */
  readonly marking = {
    nextDeadline: (): number =>
      this.#proved.size + this.#refilled.size + this.#parts.catalog.withheld.size > 0 ? 0 : Number.POSITIVE_INFINITY,
    wake: (now: number): void => {
      this.#markWithheld(now);
      this.#takeProved(now);
      for (const name of this.#refilled) if (this.#refilled.delete(name)) this.acceptLoss(name, now);
    },
  };

  constructor(parts: RepairsParts) {
    this.#parts = parts;
  }

  /** Our set is equal to that of another peer. */
  equal({ feedsUs }: Pick<Link, "feedsUs">): void {
    const { catalog, store } = this.#parts;
    if (this.#hasUnloaded)
      for (const name of store.listQuarantined(Number.MAX_SAFE_INTEGER)) catalog.quarantined.add(name);
    this.#hasUnloaded = false;
    for (const name of catalog.quarantined) if (feedsUs || !this.#proved.has(name)) this.#proved.set(name, feedsUs);
  }

  committed(entry: Entry): void {
    if (isRefilled(entry) && this.#parts.role() === "writer") this.#refilled.add(entry.name);
  }

  /** Damage may be found by a reader between two steps. */
  nextDeadline(): number {
    const { catalog, isolation } = this.#parts;
    return catalog.damaged.size > 0 || isolation.hasUntold ? 0 : Number.POSITIVE_INFINITY;
  }

  /** Call when nothing is staged. */
  wake(now: number): void {
    const { catalog, confirmations, isolation, emit, lag, subscribers } = this.#parts;
    for (const [name, detail] of isolation.takeUntold()) {
      subscribers.quarantine(name, detail);
      emit({ type: "observe", fact: { kind: "document-failed", name, detail } });
    }
    for (const [name, detail] of catalog.damaged) {
      this.#proved.delete(name);
      this.#due.delete(name);
      this.#note(name, detail, now);
      subscribers.quarantine(name, `${detail} is damaged`);
      isolation.guard(name, now, () => confirmations.rebuilt(name, catalog.entry(name, now).lattice));
      emit({ type: "observe", fact: { kind: "quarantined", name, detail } });
      lag.lost(now);
    }
    catalog.damaged.clear();
    for (const name of this.#due) {
      this.#due.delete(name);
      if (catalog.quarantined.has(name)) isolation.guard(name, now, () => void this.release(name, now));
    }
  }

  /** Clears the quarantine flag of a document that is known or assumed to be complete. Returns true on success. */
  release(name: string, now: number): boolean {
    const { store, catalog, emit } = this.#parts;
    const entry = catalog.entry(name, now);
    if (entry.row === undefined || catalog.damaged.has(name)) return false;
    const unrecorded = catalog.unrecorded.get(name);
    if (unrecorded !== undefined) {
      // The disk still has the damaged rows. Save the rebuild first; the flag is cleared the next time the sets are
      // equal.
      catalog.rebuild(entry, unrecorded);
      return false;
    }
    const row = { ...entry.row, fence: encodeFence(entry.fence), isFenceLost: false, quarantined: false };
    try {
      store.transaction(() => store.writeDocument(row));
    } catch (error) {
      // On a full disk the flag stays until the next attempt. It is only informational.
      if (error instanceof YarrowError && error.code === "YARROW_STORE_FULL") return false;
      throw error;
    }
    entry.row = row;
    entry.isFenceLost = false;
    catalog.quarantined.delete(name);
    this.found.delete(name);
    // If the only snapshot was lost, history resumes with the next one.
    if (row.headBytes === 0 && store.readSnapshotHeader(row.id, row.incarnation, "base") !== undefined)
      this.#parts.compactor.compact(entry, () => {});
    emit({ type: "observe", fact: { kind: "repaired", name } });
    return true;
  }

  /** Stages the mark that ends a loss on every peer. A lost document becomes an empty one. */
  acceptLoss(name: string, now: number): void {
    const { catalog, isolation } = this.#parts;
    catalog.withheld.delete(name);
    this.#proved.delete(name);
    isolation.guard(name, now, () => this.#setLost(catalog.entry(name, now), false));
  }

  #markWithheld(now: number): void {
    const { catalog, isolation } = this.#parts;
    for (const name of catalog.withheld) {
      catalog.withheld.delete(name);
      isolation.guard(name, now, () => this.#markIfLost(name, now));
    }
  }

  #takeProved(now: number): void {
    if (this.#proved.size === 0) return;
    for (const [name, couldSupply] of [...this.#proved].slice(0, RELEASES_PER_STEP)) {
      this.#proved.delete(name);
      this.#parts.isolation.guard(name, now, () => {
        this.#markIfLost(name, now);
        const { row } = this.#parts.catalog.entry(name, now);
        if (row !== undefined && (couldSupply || !awaitsRefill(row))) this.#due.add(name);
      });
    }
  }

  #markIfLost(name: string, now: number): void {
    const entry = this.#parts.catalog.entry(name, now);
    if (lacksLossMark(entry.row)) this.#setLost(entry, true);
  }

  #setLost(entry: Entry, lost: boolean): void {
    const { catalog, role } = this.#parts;
    const { name, fence, incarnation, row } = entry;
    // A follower's mark would never reach the writers.
    if (role() !== "writer" || catalog.damaged.has(name)) return;
    if (incarnation !== row?.incarnation || isMarkedLost(fence, incarnation) === lost) return;
    const staged = catalog.staged(entry);
    catalog.joinFence(staged, [nextLossMark(fence, incarnation)]);
    if (staged.fenceGrew) staged.imported = staged.announce = true;
  }

  #note(name: string, detail: string, now: number): void {
    const sinceMs = this.found.get(name)?.sinceMs ?? now;
    this.found.set(name, { sinceMs, detail });
    for (const oldest of this.found.keys()) {
      if (this.found.size <= FOUND_MAX) return;
      this.found.delete(oldest);
    }
  }
}
