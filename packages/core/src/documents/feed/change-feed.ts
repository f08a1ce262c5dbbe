/**
 * The change feed: all changes in the order in which they arrived at this peer.
 *
 * A reader that has reached the end of the log waits under its prefix. After each batch, the feed looks up the prefixes
 * of the new rows, so a change costs nothing for the readers that it does not concern. Their position is that of the feed.
 */
import { isAlive } from "@yarrow/protocol";
import type { ArrivalSequence, BootRow, LogSegment, Store } from "@yarrow/replica";
import type { Change, ChangesOptions } from "../../api/documents.ts";
import { SpaceCaches } from "../../base/caches/space-caches.ts";
import { firstOf, whenAborted } from "../../base/concurrency/waits.ts";
import type { Wait } from "../../base/concurrency/waits.ts";
import { nextTurn } from "../../base/time/background.ts";
import { ServedNames } from "../../scopes/served-names.ts";
import { cursorPruned, formatCursor, parseCursor } from "./cursors.ts";
import { LogPages } from "./log-pages.ts";
import type { FeedRow, LogStore } from "./log-pages.ts";
import { PrefixSets } from "./prefix-sets.ts";

export type FeedStore = LogStore & Pick<Store, "readChanges" | "listBoots" | "prunedThrough">;

/** One consumer's filter and position. */
export interface FeedReader {
  readonly prefix: string;
  /** It does not want the changes that are known to be edits of existing documents. */
  readonly skipsEdits?: boolean;
  /** Every row up to this one has been delivered or does not match. */
  after: ArrivalSequence;
}

export interface FeedPage {
  readonly rows: readonly FeedRow[];
  /** The reader's position after these rows. */
  readonly end: ArrivalSequence;
  readonly isLast: boolean;
}

/** A change whose form is left to the caller. Readers of the same row usually get the same `row` object. */
export interface LoggedChange {
  readonly row: FeedRow;
  readonly segments: readonly LogSegment[];
}

export class ChangeFeed {
  readonly #store: FeedStore;
  readonly #names: ServedNames;
  readonly #pages: LogPages;
  /** Resolves when the store can be read without blocking on a disk sync. */
  readonly awaitSync: () => Promise<void>;
  readonly #waiting = new PrefixSets<FeedReader>();
  readonly #wakers = new Map<FeedReader, () => void>();
  /** No waiting reader has a row up to here. */
  #announced: ArrivalSequence = 0;
  #closedBy: Error | undefined;

  constructor(
    store: FeedStore,
    awaitSync: () => Promise<void> = () => Promise.resolve(),
    names: ServedNames = new ServedNames(),
    caches: SpaceCaches = new SpaceCaches(),
  ) {
    this.#store = store;
    this.#names = names;
    this.#pages = new LogPages(store, caches);
    this.awaitSync = awaitSync;
  }

  /** The position after the last row of the log. */
  get end(): ArrivalSequence {
    return this.#store.lastSequence();
  }

  /** The cursor of a position. A feed that starts from the default, the current position, sees every later change. */
  cursor(position: ArrivalSequence = this.#store.lastSequence()): string {
    return formatCursor(this.#store.listBoots(), position);
  }

  /** Without a cursor, the reader begins at the current position. Errors: YARROW_CURSOR_LOST. */
  reader(prefix: string, since: string | undefined): FeedReader {
    const after = this.#startOf(since);
    if (typeof after !== "number") throw after;
    return { prefix, after };
  }

  /** See `Peer.changes`. The starting position is fixed by this call, not by the first `next`. */
  changes(options: ChangesOptions = {}): AsyncIterable<Change> {
    const start = this.#startOf(options.since);
    return { [Symbol.asyncIterator]: () => this.#follow(start, options) };
  }

  /**
   * The reader's rows in the next page of the log. It does not move the reader. Await {@link synced} first.
   * Errors: YARROW_CURSOR_LOST, YARROW_PEER_CLOSED, YARROW_SPACE_MISMATCH.
   */
  nextPage(reader: FeedReader): FeedPage {
    const { prefix, after } = reader;
    if (this.#closedBy !== undefined) throw this.#closedBy;
    if (this.#names.excludes(prefix)) throw this.#names.refusal(prefix);
    const pruned = this.#store.prunedThrough();
    if (after < pruned) throw cursorPruned(this.cursor(after), pruned);
    if (after >= this.#store.lastSequence()) return { rows: [], end: after, isLast: true };
    const { rows, through } = this.#pages.after(after);
    return {
      rows: rows.filter((row) => row.name.startsWith(prefix) && this.#isFor(reader, row)),
      end: through,
      isLast: through >= this.#store.lastSequence(),
    };
  }

  /** Yields the reader's changes until it has reached the end of the log. */
  async *catchUp(reader: FeedReader, updates: boolean, signal?: AbortSignal): AsyncGenerator<LoggedChange, void> {
    for (;;) {
      await this.awaitSync();
      signal?.throwIfAborted();
      const { rows, end, isLast } = this.nextPage(reader);
      const page = rows.map((row) => ({ row, segments: updates ? this.#segmentsOf(row) : [] }));
      for (const { row, segments } of page) {
        reader.after = row.sequence;
        // Skip a damaged row. Its content will arrive again from other peers as a new change.
        if (segments === undefined) continue;
        yield { row, segments };
        signal?.throwIfAborted();
      }
      reader.after = end;
      if (isLast) return;
      // Reads are synchronous and the consumer may be too, so yield to keep a long backlog from blocking the event
      // loop.
      await nextTurn();
    }
  }

  /** The time of the last change that readers have met under the prefix. It is 0 after many changes elsewhere. */
  lastArrivalMs(prefix: string): number {
    return this.#pages.lastArrivalMs(prefix);
  }

  changeOf(change: LoggedChange): Change {
    return changeOf(change, this.#store.listBoots());
  }

  /** Wakes when the reader may have a row, or its next page would fail. Meanwhile it moves past the other rows. */
  whenChanged(reader: FeedReader): Wait {
    return (wake) => {
      const mustFail = this.#closedBy !== undefined || this.#names.excludes(reader.prefix);
      if (mustFail || reader.after < this.#store.lastSequence()) {
        wake();
      } else {
        if (this.#waiting.isEmpty) this.#announced = reader.after;
        this.#waiting.add(reader.prefix, reader);
        this.#wakers.set(reader, wake);
      }
      return () => this.#release(reader, this.#announced);
    };
  }

  /** The position of a reader that may be waiting. */
  positionOf(reader: FeedReader): ArrivalSequence {
    return this.#wakers.has(reader) ? Math.max(reader.after, this.#announced) : reader.after;
  }

  /** Called after every batch. Wakes the waiting readers that have a new row. */
  wake(): void {
    while (!this.#waiting.isEmpty && this.#announced < this.#store.lastSequence()) {
      if (this.#announced < this.#store.prunedThrough()) return this.#wakeAll();
      const { rows, through } = this.#pages.after(this.#announced);
      for (const row of rows) {
        if (row.sequence <= this.#announced) continue;
        this.#waiting.visit(row.name, (reader) => {
          if (this.#isFor(reader, row)) this.#release(reader, row.sequence - 1);
        });
      }
      this.#announced = through;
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
    for (const reader of [...this.#wakers.keys()]) this.#release(reader, this.#announced);
  }

  /** Ends the reader's wait, if it is waiting. It has no row up to `position`. */
  #release(reader: FeedReader, position: ArrivalSequence): void {
    const wake = this.#wakers.get(reader);
    if (wake === undefined) return;
    this.#wakers.delete(reader);
    this.#waiting.delete(reader.prefix, reader);
    reader.after = Math.max(reader.after, position);
    wake();
  }

  /** Whether a row under the reader's prefix is one that it has yet to get. */
  #isFor({ after, skipsEdits }: FeedReader, row: FeedRow): boolean {
    return row.sequence > after && !(skipsEdits && row.isEdit) && this.#names.has(row.name);
  }

  #startOf(since: string | undefined): ArrivalSequence | Error {
    return since === undefined ? this.#store.lastSequence() : parseCursor(since, this.#store);
  }

  async *#follow(start: ArrivalSequence | Error, options: ChangesOptions): AsyncGenerator<Change, void> {
    const { prefix = "", updates = true, signal } = options;
    if (typeof start !== "number") throw start;
    const reader = { prefix, after: start };
    for (;;) {
      for await (const change of this.catchUp(reader, updates, signal)) yield this.changeOf(change);
      await firstOf(this.whenChanged(reader), whenAborted(signal));
    }
  }

  #segmentsOf({ sequence }: FeedRow): readonly LogSegment[] | undefined {
    const [row] = this.#store.readChanges(sequence - 1, 1);
    return row?.sequence === sequence ? row.segments : undefined;
  }
}

function changeOf({ row, segments }: LoggedChange, boots: readonly BootRow[]): Change {
  return {
    cursor: formatCursor(boots, row.sequence),
    name: row.name,
    kind: isAlive(row.incarnation) ? "update" : "delete",
    incarnation: row.incarnation,
    at: new Date(row.arrivedMs),
    updates: segments.map(({ update, principal, source }) => ({ update, principal, source })),
  };
}
