/**
 * Lists the rows of the log for the change feed. A page covers a fixed range of sequences, so that readers at different
 * positions share it, and each row is read from the store once. Pages have no content of documents.
 */
import { isReservedName } from "@yarrow/replica";
import type { ArrivalRow, ArrivalSequence, Store } from "@yarrow/replica";
import { Cache } from "../../base/caches/cache.ts";
import type { SpaceCaches } from "../../base/caches/space-caches.ts";
import { FEED_PAGE_ROWS } from "../../base/limits.ts";
import { FEED_CACHE_MS, SEEN_NAMES_MAX } from "./feed-limits.ts";

export interface LogStore extends Pick<Store, "listArrivals" | "lastSequence"> {
  /** It changes whenever rows leave the log. */
  readonly historyRemovals?: number;
}

export interface FeedRow extends ArrivalRow {
  /** The document is known to have existed before this change, and still does. */
  readonly isEdit: boolean;
}

export interface LogPage {
  /** It may begin before the position that was asked for, and grows with the log. */
  readonly rows: readonly FeedRow[];
  /** The log has no other rows of users' documents up to here. */
  readonly through: ArrivalSequence;
}

export class LogPages {
  readonly #store: LogStore;
  readonly #pages: Cache<number, { readonly rows: FeedRow[]; through: ArrivalSequence }>;
  /** The last row of each name in the latest rows, up to `#seenThrough`. */
  readonly #seen = new Cache<string, ArrivalRow>({ sizeMax: SEEN_NAMES_MAX });
  #seenThrough: ArrivalSequence = 0;
  #removals: number | undefined;

  constructor(store: LogStore, caches: SpaceCaches) {
    this.#store = store;
    this.#pages = caches.of("feed-pages", { lifetimeMs: FEED_CACHE_MS, hasTimer: true });
  }

  /** The page with the rows that follow the position, which must be before the end of the log. */
  after(position: ArrivalSequence): LogPage {
    if (this.#removals !== this.#store.historyRemovals) this.#pages.clear();
    this.#removals = this.#store.historyRemovals;
    const number = Math.floor(position / FEED_PAGE_ROWS);
    const end = (number + 1) * FEED_PAGE_ROWS;
    const last = this.#store.lastSequence();
    const page = this.#pages.get(number) ?? { rows: [], through: end - FEED_PAGE_ROWS };
    if (page.through >= Math.min(end, last)) return page;
    const listed = this.#store.listArrivals(page.through, end - page.through);
    for (const row of listed)
      if (row.sequence <= end && !isReservedName(row.name)) page.rows.push(this.#feedRowOf(row));
    // Erased rows leave gaps of any length, also at the end of the log.
    const following = listed.find(({ sequence }) => sequence > end);
    if (following !== undefined) page.through = following.sequence - 1;
    else page.through = listed.at(-1)?.sequence === end ? end : this.#store.lastSequence();
    this.#pages.set(number, page, page.rows.length);
    return page;
  }

  /** When the latest of the rows that it remembers arrived under the prefix, or 0. */
  lastArrivalMs(prefix: string): number {
    let lastMs = 0;
    for (const [name, { arrivedMs }] of this.#seen.entries()) if (name.startsWith(prefix)) lastMs = arrivedMs;
    return lastMs;
  }

  #feedRowOf({ sequence, incarnation, arrivedMs, name }: ArrivalRow): FeedRow {
    const isNew = sequence > this.#seenThrough;
    const isEdit = isNew && this.#seen.peek(name)?.incarnation === incarnation;
    const row = { sequence, incarnation, arrivedMs, name, isEdit };
    if (isNew) this.#seen.set(name, row);
    if (isNew) this.#seenThrough = sequence;
    return row;
  }
}
