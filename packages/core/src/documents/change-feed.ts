/**
 * The change feed: all changes in the order in which they arrived at this peer. A cursor has the form `epoch.sequence`,
 * where the epoch is the random id of the process run that wrote the log row and the sequence is the row's position.
 * The pair detects a store that was rolled back, because it reuses sequences under a new epoch. A cursor is valid only
 * on the peer that issued it.
 */
import { YarrowError, isAlive } from "@yarrow/protocol";
import { isReservedName } from "@yarrow/replica";
import type { ArrivalRow, ArrivalSequence, BootRow, LogSegment, Store } from "@yarrow/replica";
import { nextTurn } from "../base/time/background.ts";
import { FEED_PAGE_ROWS } from "../base/limits.ts";
import { ServedNames } from "../scopes/served-names.ts";
import type { Change, ChangesOptions } from "../api/documents.ts";

export type FeedStore = Pick<Store, "readChanges" | "listArrivals" | "listBoots" | "lastSequence" | "prunedThrough">;

export interface PollOptions extends ChangesOptions {
  /** The most changes to return. */
  readonly limit: number;
  /** How long to wait if there is no change yet. */
  readonly waitMs: number;
}

/** The form of a cursor. */
export const CURSOR = /^([0-9a-f]{1,32})\.([0-9]{1,15})$/;

/** One consumer's filter and position. */
interface Reader {
  readonly names: ServedNames;
  readonly prefix: string;
  readonly updates: boolean;
  /** Every row up to this one has been delivered or does not match. */
  after: ArrivalSequence;
}

export class ChangeFeed {
  readonly #store: FeedStore;
  readonly #synced: (() => Promise<void>) | undefined;
  /** Readers that have caught up, each with the function that wakes it. */
  readonly #waiting = new Map<Reader, () => void>();
  readonly #names: ServedNames;
  /** The page that was listed last. Readers that wake together ask for the same one. */
  #page:
    | { readonly after: ArrivalSequence; readonly last: ArrivalSequence; readonly rows: readonly ArrivalRow[] }
    | undefined;
  #closedBy: Error | undefined;

  /** `synced` resolves when the store can be read without blocking on a disk sync. */
  constructor(store: FeedStore, synced?: () => Promise<void>, names = new ServedNames()) {
    this.#names = names;
    this.#store = store;
    this.#synced = synced;
  }

  /** The current position. A feed that starts from it sees every later change. */
  cursor(): string {
    const sequence = this.#store.lastSequence();
    return formatCursor(this.#store.listBoots(), sequence);
  }

  /** See `Peer.changes`. The starting position is fixed by this call, not by the first `next`. */
  changes(options: ChangesOptions = {}): AsyncIterable<Change> {
    const start = this.#startOf(options);
    return { [Symbol.asyncIterator]: () => this.#follow(start, options) };
  }

  /**
   * A long poll: yields the changes that are available, or waits for the first, and then the cursor to continue from.
   * That cursor also passes rows that do not match, so it stays within the history window while a prefix is quiet.
   */
  async *poll(options: PollOptions): AsyncGenerator<Change | { readonly cursor: string }, void> {
    const reader = readerAt(this.#startOf(options), options, this.#names);
    let sent = 0;
    for await (const _ of this.#arrivals(reader, options, new AbortController())) {
      for await (const change of this.#catchUp(reader, options.signal)) {
        yield change;
        if (++sent === options.limit) break;
      }
      if (sent > 0) break;
    }
    yield { cursor: formatCursor(this.#store.listBoots(), reader.after) };
  }

  /** Like {@link poll}, with only the names. It ends with the page that reaches the limit. Aborting `late` ends the wait. */
  async pollNames(
    options: PollOptions,
    late: AbortController,
  ): Promise<{ changed: Set<string>; cursor: string; isCut: boolean }> {
    const reader = readerAt(this.#startOf(options), options, this.#names);
    const changed = new Set<string>();
    let count = 0;
    for await (const _ of this.#arrivals(reader, options, late)) {
      for (; ; await nextTurn()) {
        await this.#synced?.();
        const { rows, end, isLast } = this.#nextPage(reader, options.signal, (after) => this.#listShared(after));
        for (const { name } of rows) changed.add(name);
        reader.after = end;
        count += rows.length;
        if (isLast || count >= options.limit) break;
      }
      if (count > 0) break;
    }
    return { changed, cursor: formatCursor(this.#store.listBoots(), reader.after), isCut: count >= options.limit };
  }

  /**
   * Called after every batch. Wakes the waiting readers that have a new change, and moves the others past the new rows.
   * The names of those rows are read once for all readers.
   */
  wake(): void {
    if (this.#waiting.size === 0) return;
    const last = this.#store.lastSequence();
    const pages = new Map<ArrivalSequence, readonly ArrivalRow[]>();
    for (const [reader, wake] of [...this.#waiting]) {
      if (reader.after >= last) continue;
      const rows = pages.get(reader.after) ?? this.#list(reader.after);
      pages.set(reader.after, rows);
      const isComplete = rows.length === last - reader.after;
      if (isComplete && !rows.some(({ name }) => matches(reader, name))) reader.after = last;
      else wake();
    }
  }

  close(reason: Error): void {
    this.#closedBy = reason;
    this.#wakeAll();
  }

  /** Ends the feeds whose prefix has become a space. They would otherwise wait forever. */
  namesChanged(): void {
    this.#wakeAll();
  }

  #wakeAll(): void {
    for (const wake of [...this.#waiting.values()]) wake();
  }

  #startOf({ since }: ChangesOptions): ArrivalSequence | YarrowError {
    return since === undefined ? this.#store.lastSequence() : parseCursor(since, this.#store);
  }

  async *#follow(start: ArrivalSequence | YarrowError, options: ChangesOptions): AsyncGenerator<Change, void> {
    const reader = readerAt(start, options, this.#names);
    for (;;) {
      yield* this.#catchUp(reader, options.signal);
      await this.#arrival(reader, options.signal);
    }
  }

  /** Yields the reader's changes until it has reached the end of the log. */
  async *#catchUp(reader: Reader, signal: AbortSignal | undefined): AsyncGenerator<Change, void> {
    for (;;) {
      if (this.#synced !== undefined) await this.#synced();
      const { rows, end, isLast } = this.#nextPage(reader, signal, (after) => this.#list(after));
      const boots = this.#store.listBoots();
      const page = rows.map((row) => ({ row, segments: this.#segmentsOf(row, reader) }));
      for (const { row, segments } of page) {
        reader.after = row.sequence;
        // Skip a damaged row. Its content will arrive again from other peers as a new change.
        if (segments === undefined) continue;
        yield changeOf(row, segments, boots);
        signal?.throwIfAborted();
      }
      reader.after = end;
      if (isLast) return;
      // Reads are synchronous and the consumer may be too, so yield to keep a long backlog from blocking the event
      // loop.
      await nextTurn();
    }
  }

  /** The reader's rows in the next page of the log, and the position after that page. */
  #nextPage(
    reader: Reader,
    signal: AbortSignal | undefined,
    list: (after: ArrivalSequence) => readonly ArrivalRow[],
  ): { rows: ArrivalRow[]; end: ArrivalSequence; isLast: boolean } {
    signal?.throwIfAborted();
    if (this.#closedBy !== undefined) throw this.#closedBy;
    if (this.#names.excludes(reader.prefix)) throw this.#names.refusal(reader.prefix);
    const pruned = this.#store.prunedThrough();
    if (reader.after < pruned)
      throw cursorLost(formatCursor(this.#store.listBoots(), reader.after), prunedDetail(pruned));
    const rows = list(reader.after);
    const isLast = rows.length < FEED_PAGE_ROWS;
    // Erased rows leave gaps, also at the end of the log.
    const end = isLast ? this.#store.lastSequence() : rows.at(-1)!.sequence;
    return { rows: rows.filter(({ name }) => matches(reader, name)), end, isLast };
  }

  #list(after: ArrivalSequence): readonly ArrivalRow[] {
    return this.#store.listArrivals(after, FEED_PAGE_ROWS);
  }

  /** The result may have rows that were erased since, so it serves only for their names. */
  #listShared(after: ArrivalSequence): readonly ArrivalRow[] {
    const last = this.#store.lastSequence();
    if (this.#page?.after !== after || this.#page.last !== last) this.#page = { after, last, rows: this.#list(after) };
    return this.#page.rows;
  }

  /** Yields at once, whenever there may be a change for the reader, and when the wait ends. */
  async *#arrivals(reader: Reader, { waitMs, signal }: PollOptions, late: AbortController): AsyncGenerator<void, void> {
    const end = (): void => late.abort();
    const timer = setTimeout(end, waitMs);
    signal?.addEventListener("abort", end);
    try {
      for (yield; !late.signal.aborted; yield) await this.#arrival(reader, late.signal);
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener("abort", end);
    }
  }

  #segmentsOf({ sequence }: ArrivalRow, { updates }: Reader): readonly LogSegment[] | undefined {
    return updates ? this.#store.readChanges(sequence - 1, 1)[0]?.segments : [];
  }

  /** Resolves when there may be a change for the reader, the signal is aborted, or the feed is closed. */
  async #arrival(reader: Reader, signal: AbortSignal | undefined): Promise<void> {
    if (signal?.aborted === true || this.#closedBy !== undefined || reader.after < this.#store.lastSequence()) return;
    if (this.#names.excludes(reader.prefix)) return;
    await new Promise<void>((resolve) => {
      const wake = (): void => {
        this.#waiting.delete(reader);
        signal?.removeEventListener("abort", wake);
        resolve();
      };
      this.#waiting.set(reader, wake);
      signal?.addEventListener("abort", wake, { once: true });
    });
  }
}

function readerAt(
  start: ArrivalSequence | YarrowError,
  { prefix = "", updates = true }: ChangesOptions,
  names: ServedNames,
): Reader {
  if (typeof start !== "number") throw start;
  return { names, prefix, updates, after: start };
}

function matches({ prefix, names }: Reader, name: string): boolean {
  return name.startsWith(prefix) && !isReservedName(name) && names.has(name);
}

function changeOf(row: ArrivalRow, segments: readonly LogSegment[], boots: readonly BootRow[]): Change {
  return {
    cursor: formatCursor(boots, row.sequence),
    name: row.name,
    kind: isAlive(row.incarnation) ? "update" : "delete",
    incarnation: row.incarnation,
    at: new Date(row.arrivedMs),
    updates: segments.map(({ update, principal, source }) => ({ update, principal, source })),
  };
}

/** Boots are listed oldest first. A sequence belongs to the last boot that began at or before it. */
export function formatCursor(boots: readonly BootRow[], sequence: ArrivalSequence): string {
  const boot = boots.findLast(({ firstSequence }) => firstSequence <= sequence) ?? boots[0];
  return `${boot?.epoch ?? ""}.${sequence}`;
}

/** Returns the cursor's sequence in this store, or a YARROW_CURSOR_LOST error that says why it cannot be resumed. */
export function parseCursor(
  cursor: string,
  store: Omit<FeedStore, "readChanges" | "listArrivals">,
): ArrivalSequence | YarrowError {
  const match = CURSOR.exec(cursor);
  const sequence = Number(match?.[2]);
  const boots = store.listBoots();
  const index = boots.findIndex(({ epoch }) => epoch === match?.[1]);
  const boot = boots[index];
  if (match === null || boot === undefined) return cursorLost(cursor, "it was not issued by this peer's store");
  // A cursor may point just before its boot's first row. Anything earlier belongs to a previous boot.
  if (sequence < boot.firstSequence - 1) return cursorLost(cursor, `its epoch began with ${boot.firstSequence}`);
  const next = boots[index + 1];
  const end = next === undefined ? store.lastSequence() : next.firstSequence - 1;
  if (sequence > end)
    return cursorLost(cursor, `its epoch ended with ${end}: the store was rolled back to an earlier state`);
  const pruned = store.prunedThrough();
  return sequence < pruned ? cursorLost(cursor, prunedDetail(pruned)) : sequence;
}

function prunedDetail(pruned: ArrivalSequence): string {
  return `changes up to ${pruned} have left the history window`;
}

function cursorLost(cursor: string, detail: string): YarrowError {
  return new YarrowError("YARROW_CURSOR_LOST", `cursor ${cursor} cannot be resumed: ${detail}`, {
    hint: "Read all documents again, then follow the changes from a new cursor.",
  });
}
