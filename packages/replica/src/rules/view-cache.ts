/**
 * The documents that stay loaded for rules.
 *
 * 1. A view belongs to one `Lattice` object. A deletion, a failed commit, a rebuild and the eviction of the entry each
 *    replace that object, and so end the view, unless the new one has the same fingerprint when it is next checked.
 * 2. A view with its `behind` has everything that its lattice has, and nothing else. Yjs cannot take an update back, so
 *    a check takes the view out, and returns it only when its update is staged.
 */
import type { Catalog } from "../catalog/catalog.ts";
import type { Entry } from "../catalog/entry.ts";
import type { StagedChange } from "../catalog/staged-change.ts";
import { readStored } from "../catalog/stored-updates.ts";
import { equalFingerprints } from "../document/lattice/fingerprint.ts";
import type { Lattice } from "../document/lattice/lattice.ts";
import { updateOfDeletes } from "../document/updates/merge.ts";
import type { LogSegment, Store } from "../store.ts";
import { JsonView } from "./json-view.ts";
import { CHECKED_IDLE_MS, LOAD_BYTES_MIN } from "./limits.ts";
import type { Evictable, ViewBudget } from "./view-budget.ts";

export interface Loaded {
  readonly view: JsonView;
  /** Stored and staged updates that the view has yet to apply. */
  readonly behind: Uint8Array[];
  /** The size of the updates that it has applied, the number of objects in them, and the memory of their content. */
  bytes: number;
  objects: number;
  contentBytes: number;
  /** Those counts include all that has been overwritten, so at this `contentBytes` a new load corrects them. */
  renewAtBytes?: number;
  /** The processor time of its slowest step, as an estimate of what loading it again takes. */
  loadMs: number;
}

interface Cached extends Evictable {
  readonly loaded: Loaded;
  readonly lattice: Lattice;
  /** The last segment of the current batch that `loaded` has. */
  last: LogSegment | undefined;
  memoryBytes: number;
  /** When its document was found to have left the catalog. */
  idleAt?: number;
}

/** Approximate memory of an empty view. */
const VIEW_BYTES = 4_096;
/** A view is renewed when its content has grown by half of its first size, and by this much. */
const RENEWAL_BYTES = 1024 * 1024;
/** A view that is this many updates or bytes behind is no longer written here. */
const BEHIND_MAX = 1_000;
const BEHIND_BYTES_MAX = 4 * 1024 * 1024;

export class ViewCache {
  readonly #store: Store;
  readonly #catalog: Catalog;
  /** Least recently checked first. */
  readonly #cached = new Map<string, Cached>();
  readonly #budget: ViewBudget;
  readonly #evicted = new WeakSet<Lattice>();

  constructor(store: Store, catalog: Catalog, budget: ViewBudget) {
    this.#store = store;
    this.#catalog = catalog;
    this.#budget = budget;
  }

  has(entry: Entry): boolean {
    return isCurrent(this.#cached.get(entry.name), entry);
  }

  /** Whether the document's view has given way to others, although the document is still in use. */
  wasEvicted({ lattice }: Entry): boolean {
    return this.#evicted.has(lattice);
  }

  /** Takes the document's view out of the cache. */
  take(staged: StagedChange): Loaded | undefined {
    const cached = this.#remove(staged.entry.name);
    if (!isCurrent(cached, staged.entry)) return undefined;
    for (const { update } of unseen(cached, staged)) cached.loaded.behind.push(update);
    return cached.loaded;
  }

  /**
   * Reads the updates for a new view. Undefined if rows are damaged. Unlike `Encoder.parts`, it rebuilds nothing, which
   * is not possible while a change is staged.
   */
  read({ entry: { row, lattice }, moved, segments }: StagedChange): Loaded | undefined {
    this.#evicted.delete(lattice);
    const stored = row === undefined || moved ? undefined : readStored(this.#store, row);
    if (stored?.damage !== undefined) return undefined;
    const behind = [...(stored?.parts ?? []), ...segments.map(({ update }) => update)];
    if (lattice.deletes.size > 0) behind.push(updateOfDeletes(lattice.encodeDeleteSet()));
    return { ...emptyView(), behind };
  }

  /** `loaded` must have all that is staged, except for pending updates that its own update has released. */
  keep({ entry: { name, lattice }, segments, promoted }: StagedChange, loaded: Loaded): void {
    this.#remove(name);
    for (const { segment } of promoted) loaded.behind.push(segment.update);
    const memoryBytes = memoryOf(loaded) + bytesOf(loaded.behind);
    loaded.renewAtBytes ??= loaded.contentBytes + memoryBytes / 2 + RENEWAL_BYTES;
    if (loaded.contentBytes > loaded.renewAtBytes) return;
    const evict = (): void => {
      this.#cached.delete(name);
      this.#evicted.add(lattice);
    };
    const cached = { loaded, lattice, last: segments.at(-1), memoryBytes, evict };
    this.#cached.set(name, cached);
    this.#budget.hold(cached, memoryBytes);
  }

  /** Notes what other peers have changed, so that editing at two sites needs no reloads. */
  committed(change: StagedChange): void {
    const { name, lattice } = change.entry;
    const cached = this.#cached.get(name);
    if (cached === undefined) return;
    if (cached.lattice !== lattice || cached.loaded.behind.length > BEHIND_MAX) return void this.#remove(name);
    const segments = unseen(cached, change);
    for (const { update } of segments) {
      // Copied, because the update may be a small part of a large frame.
      cached.loaded.behind.push(new Uint8Array(update));
      cached.memoryBytes += update.length;
    }
    cached.last = undefined;
    if (segments.length === 0) return;
    if (bytesOf(cached.loaded.behind) > BEHIND_BYTES_MAX) this.#remove(name);
    else this.#budget.hold(cached, cached.memoryBytes);
  }

  /** Drops the oldest views if their documents have left the catalog. Those that take long to load stay longer. */
  dropIdle(now: number): void {
    for (const [name, cached] of this.#cached) {
      if (cached.idleAt === undefined && this.#catalog.peek(name)?.lattice === cached.lattice) return;
      cached.idleAt ??= now;
      if (cached.loaded.bytes <= LOAD_BYTES_MIN || now - cached.idleAt >= CHECKED_IDLE_MS) this.#remove(name);
    }
  }

  clear(): void {
    for (const name of this.#cached.keys()) this.#remove(name);
  }

  #remove(name: string): Cached | undefined {
    const cached = this.#cached.get(name);
    this.#cached.delete(name);
    if (cached !== undefined) this.#budget.release(cached);
    return cached;
  }
}

export function emptyView(): Loaded {
  return { view: new JsonView(), behind: [], bytes: 0, objects: 0, contentBytes: 0, loadMs: 0 };
}

/** The estimated memory of a view, without its `behind`. */
export function memoryOf({ view, contentBytes }: Loaded): number {
  return VIEW_BYTES + view.memoryBytes + contentBytes;
}

export function bytesOf(updates: readonly Uint8Array[]): number {
  return updates.reduce((sum, { length }) => sum + length, 0);
}

function isCurrent(cached: Cached | undefined, { lattice }: Entry): cached is Cached {
  if (cached === undefined) return false;
  return cached.lattice === lattice || equalFingerprints(cached.lattice.fingerprint, lattice.fingerprint);
}

function unseen({ last }: Cached, { segments }: StagedChange): readonly LogSegment[] {
  return last === undefined ? segments : segments.slice(segments.lastIndexOf(last) + 1);
}
