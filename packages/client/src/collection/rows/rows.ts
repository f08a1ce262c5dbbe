/**
 * The rows in memory: one for each name, which all lists of a client share.
 *
 * Invariants
 *
 * 1. A row has only content that a peer has sent. Within a cluster and incarnation it only grows, whichever peer answers,
 *    until it is withheld.
 * 2. A row is in use while it has edits, a scope follows it or asks for it, or a peer may lack its content.
 * 3. Any other row has departed. The latest of those stay, for "Undo" and so that a late answer cannot bring them back.
 * 4. A row leaves memory only after it has been offered to the store.
 * 5. A departed row that has outlived its lists is left over. Nothing has heard of its end since, so no list shows it until
 *    a peer or the store has it too. Patches still build on it.
 * 6. An inherited row is compared and stored like any other, but no list shows it, and no call builds on it.
 */
import { DELETED_RECORDS_MAX, DEPARTED_BYTES_MAX } from "../../wire/collection-limits.ts";
import { planRow } from "../model/decisions.ts";
import { NO_DIGEST, isSameCluster, isSameRow, mergeCopies, mergeRows, withTrustedCluster } from "../model/row.ts";
import type { Row } from "../model/row.ts";
import type { Copies } from "../store/stored-rows.ts";
import { AsideRows } from "./aside.ts";
import type { Scope } from "./scope.ts";
import { Scopes } from "./scopes.ts";
import { StoredIndex } from "./stored-index.ts";

export interface RowsOwner {
  touch(name: string): void;
  /** Whether the name has edits, or its row is being given back. */
  isPinned(name: string): boolean;
  /** A record that the device had was replaced by a deleted or later one. */
  ended(name: string): void;
  /** See `StoreOwner.grants`. */
  grants(name: string): boolean;
  /** The row has left memory. */
  evicted(name: string): void;
}

export class Rows {
  readonly scopes = new Scopes();
  readonly aside = new AsideRows();
  /** Undefined without an offline store. */
  readonly index: StoredIndex | undefined;
  /** The large states that have arrived since a read last failed. The peer probably remembers their digests. */
  served = new WeakSet<Uint8Array>();
  readonly #owner: RowsOwner;
  readonly #rows = new Map<string, Row>();
  /** The counts that are not 0. */
  readonly #conflicts = new Map<string, number>();
  readonly #ahead = new Set<string>();
  /** The names whose rows have no state, oldest first. */
  readonly #ended = new Set<string>();
  /** The sizes of the departed rows, oldest first, and their sum. */
  readonly #departed = new Map<string, number>();
  #departedBytes = 0;
  readonly #leftOver = new Set<string>();

  constructor(hasStore: boolean, owner: RowsOwner) {
    this.index = hasStore ? new StoredIndex() : undefined;
    this.#owner = owner;
  }

  get size(): number {
    return this.#rows.size;
  }

  get(name: string): Row | undefined {
    return this.#rows.get(name);
  }

  /** The same, but undefined for an inherited row. */
  getGranted(name: string): Row | undefined {
    return this.isInherited(name) ? undefined : this.#rows.get(name);
  }

  /** Whether the content under this name or prefix may be that of the store's earlier user. A connected list goes on. */
  isInherited(name: string): boolean {
    return !this.#owner.grants(name) && !this.scopes.open.some((scope) => scope.isConnected && scope.covers(name));
  }

  under(prefix: string): Row[] {
    return [...this.#rows.values()].filter(({ name }) => name.startsWith(prefix));
  }

  touchAll(prefix: string): void {
    for (const { name } of this.under(prefix)) this.#owner.touch(name);
  }

  conflictsOf(name: string): number | undefined {
    return this.#conflicts.get(name);
  }

  /** The row as the offline store keeps it. */
  storedForm(name: string): Row | undefined {
    const row = this.#rows.get(name);
    const conflicts = this.#conflicts.get(name);
    const isAhead = this.#ahead.has(name) || undefined;
    return row && (row.conflicts !== conflicts || row.isAhead !== isAhead) ? { ...row, conflicts, isAhead } : row;
  }

  /** Whether the row belongs in the scope's lists. A row that refills a new cluster still names its old one. */
  follows(scope: Scope, row: Row | undefined): boolean {
    if (!row || !scope.covers(row.name) || !scope.matches(row.value, row.state)) return false;
    return this.scopes.isAtHome(scope, row) || this.#ahead.has(row.name);
  }

  /** The same, without the rows that are left over or inherited. */
  shows(scope: Scope, row: Row | undefined): boolean {
    return this.follows(scope, row) && !this.#leftOver.has(row!.name) && !this.isInherited(row!.name);
  }

  isLeftOver(name: string): boolean {
    return this.#leftOver.has(name);
  }

  /** Whether a feed keeps the name's row current whenever the device is online. */
  isFollowed(name: string): boolean {
    const row = this.#rows.get(name);
    return this.scopes.open.some((scope) => !scope.isRefused && this.follows(scope, row));
  }

  /** Whether a list has the row, even a refused one. */
  isListed(name: string): boolean {
    const row = this.#rows.get(name);
    return this.scopes.open.some((scope) => this.shows(scope, row));
  }

  /** Whether the row may have content that no peer has. */
  mayBeLastCopy(name: string): boolean {
    const row = this.#rows.get(name);
    return !!row?.state && (row.digest === NO_DIGEST || this.#ahead.has(name));
  }

  /** The names of the living rows that no feed follows, in memory or in the store. A name can come twice. */
  *remembered(prefix: string): Generator<string> {
    for (const name of this.#departed.keys()) if (name.startsWith(prefix) && !this.#ended.has(name)) yield name;
    for (const name of this.index?.elsewhere.keys() ?? []) if (name.startsWith(prefix)) yield name;
    if (!this.scopes.open.some((scope) => scope.isRefused)) return;
    for (const { name, state } of this.under(prefix)) if (state && !this.isFollowed(name)) yield name;
  }

  /** Whether the device may have a living row from before this incarnation. */
  hasEarlier(name: string, incarnation: number): boolean {
    const row = this.#rows.get(name);
    const own = row?.state ? row.incarnation : this.index?.elsewhere.get(name);
    return own !== undefined && own < incarnation;
  }

  /**
   * Takes a row of a peer or another tab, if it is needed. `cluster` is the one that the device is using. Returns whether
   * the device has content that the row lacks.
   */
  accept(given: Row, cluster: string | undefined): boolean {
    const row = withTrustedCluster(given);
    const { name } = row;
    const known = this.#rows.get(name);
    if (!known && !this.#isWanted(row)) return false;
    const plan = planRow(known, row, cluster);
    if (plan === "merge") this.set(mergeRows(known!, row));
    if (plan === "replace") {
      const continues = known?.incarnation === row.incarnation && isSameCluster(known, row);
      this.set(continues ? { ...row, since: known.since } : row);
    }
    const isAhead = plan === "merge" || plan === "ahead";
    if (isAhead || this.#rows.get(name)?.digest === row.digest) this.setAhead(name, isAhead);
    return isAhead;
  }

  /** Takes what the offline store has of a name. Of a row that is not needed, only the name is kept. */
  restore(name: string, { rows, aside, whole, lacksChecksum }: Copies): void {
    const index = this.index!;
    const [row, ...others] = rows.length > 1 ? mergeCopies(rows) : rows;
    if ((aside.length || others.length) && !this.aside.byName.has(name))
      this.aside.byName.set(name, mergeCopies([...others, ...aside]));
    if (!row) return;
    if (!this.#rows.has(name) && !this.#isInUse(row, !!(row.isAhead ?? row.parts))) {
      if (row.state && this.scopes.cover(name)) index.elsewhere.set(name, row.incarnation);
      return;
    }
    this.#confirm(name);
    // Memory may have replaced a row on purpose since it was last read.
    if (!isSameRow(row, index.known.get(name)?.row)) this.#mergeStored(withTrustedCluster(row));
    const placement = whole ? "whole" : "selected";
    index.known.set(name, { row, placement: rows.length > 1 || lacksChecksum ? "outdated" : placement });
    index.elsewhere.delete(name);
  }

  /** Replaces the name's row. One of another cluster is set aside. */
  set(row: Row): void {
    const { name } = row;
    const known = this.#rows.get(name);
    if (known && !isSameCluster(known, row)) this.aside.add(known, row);
    // The deletion may be an erasure.
    else if (known?.state && !row.state) this.aside.drop(name);
    if (known?.state && row.incarnation > known.incarnation) this.#owner.ended(name);
    if (row.digest !== NO_DIGEST) this.aside.release(row);
    this.#put(row);
    this.index?.elsewhere.delete(name);
    this.save(name);
  }

  /** Removes the name's row, also from the store. */
  remove(name: string): void {
    this.#drop(name);
    this.save(name);
    this.#owner.touch(name);
  }

  /** Sets the name's row aside, because its cluster has lost content of it. Returns false if there is no space. */
  withhold(name: string): boolean {
    if (!this.aside.add({ ...this.storedForm(name)!, isWithheld: true })) return false;
    this.remove(name);
    return true;
  }

  /** Notes that a peer lacks content of the row, or has it now. */
  setAhead(name: string, isAhead: boolean): void {
    this.#confirm(name);
    if (isAhead === this.#ahead.has(name)) return;
    if (isAhead) this.#ahead.add(name);
    else this.#ahead.delete(name);
    this.save(name);
    this.#owner.touch(name);
  }

  /** `isCounted` tells the names that have no conflicts unless `counts` lists them. */
  setConflicts(counts: readonly { name: string; count: number }[], isCounted: (name: string) => boolean): void {
    const next = new Map([...this.#conflicts.keys()].filter(isCounted).map((name) => [name, 0]));
    for (const { name, count } of counts) next.set(name, count);
    for (const [name, count] of next) {
      if (count === (this.#conflicts.get(name) ?? 0)) continue;
      if (count) this.#conflicts.set(name, count);
      else this.#conflicts.delete(name);
      if (this.#rows.has(name)) this.save(name);
      this.#owner.touch(name);
    }
  }

  /** Offers the name's row to the store, which keeps it if a list or an edit needs it. */
  save(name: string): void {
    this.index?.due.add(name);
  }

  /** The same, but as durably as the queue. */
  secure(name: string): void {
    this.index?.unsecured.set(name, this.#rows.get(name));
    this.save(name);
  }

  isUnsecured(name: string): boolean {
    return !!this.index?.unsecured.has(name);
  }

  /** Applies invariants 2 to 4 to names whose use may have changed. */
  review(names: Iterable<string>): void {
    for (const name of names) {
      const row = this.#rows.get(name);
      this.#undepart(name);
      if (!row || this.#isInUse(row, this.mayBeLastCopy(name))) continue;
      if (!this.scopes.cover(name)) this.#leftOver.add(name);
      const bytes = row.state?.length ?? name.length;
      this.#departed.set(name, bytes);
      this.#departedBytes += bytes;
    }
    if (this.#departedBytes <= DEPARTED_BYTES_MAX) return;
    for (const name of this.#departed.keys()) {
      if (this.#departedBytes <= DEPARTED_BYTES_MAX || this.index?.isUnwritten(name)) break;
      this.#evict(name);
    }
  }

  /** Frees the memory that only this scope has needed. */
  close(scope: Scope): void {
    const { scopes, index } = this;
    scopes.delete(scope);
    for (const row of this.under(scope.prefix)) {
      const { name } = row;
      if (this.#departed.has(name)) {
        if (!scopes.cover(name)) this.#leftOver.add(name);
        continue;
      }
      if (this.#owner.isPinned(name) || this.mayBeLastCopy(name) || index?.isUnwritten(name)) this.#owner.touch(name);
      else if (!this.#isInUse(row, false)) this.#evict(name);
    }
    for (const byName of [this.aside.byName, this.#conflicts, index?.elsewhere])
      for (const name of byName?.keys() ?? [])
        if (!scopes.cover(name) && !this.#rows.has(name) && !index?.isUnwritten(name)) byName!.delete(name);
  }

  /** Whether to take the row of a name that has none in memory. A selection needs only the ends of its own records. */
  #isWanted(row: Row): boolean {
    const { name } = row;
    return (
      this.scopes.open.some((scope) => this.follows(scope, row) || scope.asked.has(name)) ||
      this.#owner.isPinned(name) ||
      (!row.state && (this.scopes.coverWhole(name) || this.hasEarlier(name, row.incarnation)))
    );
  }

  #isInUse(row: Row, mayBeLastCopy: boolean): boolean {
    return ((mayBeLastCopy || !row.state) && this.scopes.cover(row.name)) || this.#isWanted(row);
  }

  #mergeStored(row: Row): void {
    const { name } = row;
    const known = this.storedForm(name);
    const merged = known ? mergeCopies([known, row])[0]! : row;
    if (known && isSameRow(merged, known)) return;
    if (!known && row.conflicts) this.#conflicts.set(name, row.conflicts);
    if (merged.isAhead) this.#ahead.add(name);
    // The feed that follows it may be at a peer that lacks the stored content.
    if (known) this.scopes.open.find((scope) => this.follows(scope, known))?.wanted.add(name);
    this.#put(merged);
  }

  #put(row: Row): void {
    const { name } = row;
    this.#rows.set(name, row);
    this.#leftOver.delete(name);
    this.#owner.touch(name);
    if (row.state) this.#ended.delete(name);
    else this.#ended.add(name);
    if (this.#ended.size > DELETED_RECORDS_MAX) this.remove(this.#ended.values().next().value!);
  }

  #confirm(name: string): void {
    if (this.#leftOver.delete(name)) this.#owner.touch(name);
  }

  #undepart(name: string): void {
    const bytes = this.#departed.get(name);
    if (bytes === undefined) return;
    this.#departedBytes -= bytes;
    this.#departed.delete(name);
  }

  #evict(name: string): void {
    const { row, placement } = this.index?.known.get(name) ?? {};
    if (row?.state && placement !== "nowhere" && this.scopes.cover(name))
      this.index!.elsewhere.set(name, row.incarnation);
    this.index?.known.delete(name);
    this.#conflicts.delete(name);
    this.#drop(name);
    this.#owner.evicted(name);
  }

  #drop(name: string): void {
    this.#undepart(name);
    this.#rows.delete(name);
    this.#leftOver.delete(name);
    this.#ahead.delete(name);
    this.#ended.delete(name);
  }
}
