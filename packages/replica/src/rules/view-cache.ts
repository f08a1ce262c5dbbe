/**
 * The documents that stay loaded for rules.
 *
 * 1. A view belongs to one `Lattice` object. A deletion, a failed commit, a rebuild and the eviction of the entry each
 *    replace that object, and so end the view.
 * 2. A view with its `behind` has everything that its lattice has, and nothing else. Yjs cannot take an update back, so
 *    a check takes the view out, and returns it only when its update is staged.
 */
import type { Catalog } from "../catalog/catalog.ts";
import { readRows } from "../catalog/entry-loader.ts";
import { lacksRows } from "../catalog/load-check.ts";
import type { StagedChange } from "../catalog/staged-change.ts";
import type { Lattice } from "../document/lattice.ts";
import { updateOfDeletes } from "../document/merge.ts";
import type { LogSegment, Store } from "../store.ts";
import { JsonView } from "./json-view.ts";
import { CHECKED_BYTES_MAX, CHECKED_CACHE_BYTES_MAX } from "./limits.ts";

export interface Loaded {
  readonly view: JsonView;
  /** Stored and staged updates that the view has yet to apply. */
  readonly behind: Uint8Array[];
  /** The size of the updates that it has applied, and the number of objects in them. */
  bytes: number;
  objects: number;
  /** The processor time of its slowest step, as an estimate of what loading it again takes. */
  loadMs: number;
}

interface Cached {
  readonly loaded: Loaded;
  readonly lattice: Lattice;
  /** The last segment of the current batch that `loaded` has. */
  last: LogSegment | undefined;
  memoryBytes: number;
}

/** Approximate memory of an empty view, and of a struct or value with its JSON. */
const VIEW_BYTES = 4_096;
const OBJECT_BYTES = 200;
/** A view that is this many updates behind is no longer written here. */
const BEHIND_MAX = 1_000;

export class ViewCache {
  readonly #store: Store;
  readonly #catalog: Catalog;
  /** Least recently checked first. */
  readonly #cached = new Map<string, Cached>();
  #memoryBytes = 0;

  constructor(store: Store, catalog: Catalog) {
    this.#store = store;
    this.#catalog = catalog;
  }

  /** Takes the document's view out of the cache, or makes one. Undefined if its rows are damaged. */
  take(staged: StagedChange): Loaded | undefined {
    const cached = this.#remove(staged.entry.name);
    if (cached?.lattice !== staged.entry.lattice) return this.#load(staged);
    for (const { update } of unseen(cached, staged)) cached.loaded.behind.push(update);
    return cached.loaded;
  }

  /** `loaded` must have all that is staged, except for pending updates that its own update has released. */
  keep({ entry, segments, promoted }: StagedChange, loaded: Loaded): void {
    this.#remove(entry.name);
    // Its counts include all that has been overwritten, and only a new load corrects them.
    if (loaded.bytes > 2 * CHECKED_BYTES_MAX) return;
    for (const { segment } of promoted) loaded.behind.push(segment.update);
    const memoryBytes = VIEW_BYTES + 2 * loaded.bytes + OBJECT_BYTES * loaded.objects;
    this.#memoryBytes += memoryBytes;
    this.#trim();
    this.#cached.set(entry.name, { loaded, lattice: entry.lattice, last: segments.at(-1), memoryBytes });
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
      this.#memoryBytes += update.length;
    }
    cached.last = undefined;
    if (segments.length > 0) this.#trim();
  }

  /** Drops the oldest views while the cache is over its budget. */
  #trim(): void {
    for (const name of this.#cached.keys()) {
      if (this.#memoryBytes <= CHECKED_CACHE_BYTES_MAX) return;
      this.#remove(name);
    }
  }

  /** Drops the oldest views if their documents have left the catalog. */
  dropIdle(): void {
    for (const [name, { lattice }] of this.#cached) {
      if (this.#catalog.peek(name)?.lattice === lattice) return;
      this.#remove(name);
    }
  }

  #remove(name: string): Cached | undefined {
    const cached = this.#cached.get(name);
    this.#cached.delete(name);
    this.#memoryBytes -= cached?.memoryBytes ?? 0;
    return cached;
  }

  /** Unlike `Encoder.parts`, it rebuilds nothing, which is not possible while a change is staged. */
  #load({ entry: { row, incarnation, lattice }, moved, segments }: StagedChange): Loaded | undefined {
    const loaded = emptyView();
    const { behind } = loaded;
    if (row !== undefined && !moved) {
      const head = row.headBytes > 0 ? this.#store.readSnapshot(row.id, incarnation, "head") : undefined;
      if (head?.update !== undefined) behind.push(head.update);
      let tailBytes = 0;
      for (const stored of readRows(this.#store, row, incarnation, head?.sequence ?? 0)) {
        if (stored.segments === undefined) return undefined;
        for (const { update } of stored.segments) {
          behind.push(update);
          tailBytes += update.length;
        }
      }
      if (lacksRows(row, head?.update?.length ?? 0, tailBytes)) return undefined;
    }
    for (const { update } of segments) behind.push(update);
    if (lattice.deletes.size > 0) behind.push(updateOfDeletes(lattice.encodeDeleteSet()));
    return loaded;
  }
}

export function emptyView(): Loaded {
  return { view: new JsonView(), behind: [], bytes: 0, objects: 0, loadMs: 0 };
}

function unseen({ last }: Cached, { segments }: StagedChange): readonly LogSegment[] {
  return last === undefined ? segments : segments.slice(segments.lastIndexOf(last) + 1);
}
