/**
 * A manually maintained index of the update log by document, incarnation and sequence.
 *
 * An SQLite index would be updated on every commit. A commit's rows are adjacent in the log, but their index entries
 * are on different pages, so a commit of 100 documents would write 100 extra pages (measured: 0.8 ms of 1.9). Instead,
 * the newest entries stay in memory and are flushed to the table in sorted batches.
 *
 * 1. Every row with a sequence up to `indexed` has an entry in the table `log_place`. Every later row is *fresh* and
 *    has its entry in memory.
 * 2. `indexed` advances in the transaction that flushes the entries. After a crash, the fresh rows are read from the
 *    end of the log.
 * 3. After a rollback, the fresh rows are reloaded from the log. Rollbacks are rare, and there are few such rows.
 */
import type { Incarnation } from "@yarrow/protocol";
import type { ArrivalSequence, DocumentId } from "@yarrow/replica";
import { unlessFull } from "@yarrow/replica";
import type { Command, Connection, Query } from "../connections/connection.ts";

/**
 * The number of fresh rows that triggers a flush at the end of a transaction. A higher value makes commits cheaper and
 * each flush longer. At this value a flush takes about 2 ms.
 */
const FRESH_ROWS_MAX = 2_048;
/** A reader looks up the fresh rows of this many documents singly, which together costs as much as loading all. */
const SINGLE_LOADS_MAX = 16;

interface FreshRow {
  readonly sequence: ArrivalSequence;
  readonly incarnation: Incarnation;
  readonly arrivedMs: number;
}

export class LogIndex {
  readonly #connection: Connection;
  readonly #readFresh: Query<[sequence: number, document: number, incarnation: number, arrivedMs: number]>;
  readonly #readFreshOf: Query<[sequence: number, incarnation: number, arrivedMs: number]>;
  readonly #lastBefore: Query<[sequence: number]>;
  readonly #lastThrough: Query<[sequence: number, arrivedMs: number]>;
  readonly #readBefore: Query<[sequence: number]>;
  readonly #incarnationBefore: Query<[incarnation: number | null]>;
  readonly #countPlaces: Query<[rows: number]>;
  readonly #insertFresh: Command;
  readonly #clear: Command;
  readonly #deletePlaces: Command;
  readonly #deleteIndexedRows: Command;
  readonly #deleteRow: Command;
  readonly #deletePlace: Command;
  readonly #freshByDocument = new Map<DocumentId, FreshRow[]>();
  #freshRows = 0;
  /** False while a reader has loaded the fresh rows of single documents only. */
  #isLoaded = true;
  /** Whether the open transaction changed the fresh rows. */
  #changed = false;

  constructor(connection: Connection) {
    this.#connection = connection;
    this.#readFresh = connection.query(
      "SELECT sequence, document, incarnation, arrived_ms FROM update_log WHERE sequence > ? ORDER BY sequence",
    );
    this.#readFreshOf = connection.query(
      "SELECT sequence, incarnation, arrived_ms FROM update_log WHERE sequence > ? AND document = ? ORDER BY sequence",
    );
    this.#lastBefore = connection.query(
      `SELECT sequence FROM log_place WHERE document = ? AND incarnation = ? AND arrived_ms < ? ORDER BY sequence DESC LIMIT 1`,
    );
    this.#countPlaces = connection.query("SELECT count(*) FROM log_place");
    this.#insertFresh = connection.command(
      `INSERT INTO log_place (document, incarnation, sequence, arrived_ms)
       SELECT document, incarnation, sequence, arrived_ms FROM update_log WHERE sequence > ?
       ORDER BY document, incarnation, sequence`,
    );
    const through = "WHERE document = ? AND incarnation = ? AND sequence <= ?";
    this.#lastThrough = connection.query(
      `SELECT sequence, arrived_ms FROM log_place ${through} ORDER BY sequence DESC LIMIT 1`,
    );
    // Later incarnations have later rows, so the index order is also the sequence order.
    this.#readBefore = connection.query(
      "SELECT sequence FROM log_place WHERE document = ? AND sequence < ? ORDER BY incarnation DESC, sequence DESC LIMIT ?",
    );
    this.#incarnationBefore = connection.query(
      "SELECT max(incarnation) FROM log_place WHERE document = ? AND incarnation < ?",
    );
    this.#clear = connection.command("DELETE FROM log_place");
    this.#deletePlaces = connection.command(`DELETE FROM log_place ${through}`);
    this.#deleteIndexedRows = connection.command(
      `DELETE FROM update_log WHERE sequence IN (SELECT sequence FROM log_place ${through}) AND document = ?`,
    );
    this.#deleteRow = connection.command("DELETE FROM update_log WHERE sequence = ?");
    this.#deletePlace = connection.command(
      "DELETE FROM log_place WHERE document = ? AND incarnation = ? AND sequence = ?",
    );
    connection.join({
      begun: () => (this.#changed = false),
      beforeCommit: () => this.#beforeCommit(),
      rolledBack: () => this.#rolledBack(),
    });
    if (connection.totals.recovered) connection.transaction(() => this.#rebuild());
    else if (connection.isLazy) this.#isLoaded = false;
    else this.#load();
    if (this.#isLoaded && this.#isFreshRowIndexed()) this.#mend();
  }

  /** Rebuilds the table if it has another number of entries than the totals say. Call outside a transaction. */
  check(): void {
    const expected = this.#connection.totals.counts.logRows - this.#freshRows;
    if (this.#countPlaces.get()?.[0] !== expected) this.#mend();
  }

  add(document: DocumentId, row: FreshRow): void {
    this.#changed = true;
    this.#freshRows++;
    const rows = this.#freshByDocument.get(document);
    if (rows === undefined) this.#freshByDocument.set(document, [row]);
    else rows.push(row);
  }

  /** The sequences of fresh rows, oldest first. All of them are later than the entries in the table. */
  fresh(document: DocumentId, incarnation: Incarnation, after: ArrivalSequence, limit: number): ArrivalSequence[] {
    const found: ArrivalSequence[] = [];
    for (const row of this.#freshOf(document)) {
      if (found.length >= limit) break;
      if (row.incarnation === incarnation && row.sequence > after) found.push(row.sequence);
    }
    return found;
  }

  /** The sequences of a document's rows before `sequence`, newest first. */
  before(document: DocumentId, sequence: ArrivalSequence, limit: number): ArrivalSequence[] {
    const found: ArrivalSequence[] = [];
    for (const row of this.#freshOf(document).toReversed()) {
      if (found.length >= limit) break;
      if (row.sequence < sequence) found.push(row.sequence);
    }
    if (found.length >= limit) return found;
    for (const [place] of this.#readBefore.all(document, sequence, limit - found.length)) found.push(place);
    return found;
  }

  /** The highest incarnation under `below` that has rows, or 0. */
  incarnationBefore(document: DocumentId, below: Incarnation): Incarnation {
    const fresh = this.#freshOf(document).findLast((row) => row.incarnation < below);
    return fresh?.incarnation ?? this.#incarnationBefore.get(document, below)?.[0] ?? 0;
  }

  lastBefore(document: DocumentId, incarnation: Incarnation, arrivedMs: number): ArrivalSequence {
    const fresh = this.#freshOf(document);
    const last = fresh.findLast((row) => row.incarnation === incarnation && row.arrivedMs < arrivedMs);
    return last?.sequence ?? this.#lastBefore.get(document, incarnation, arrivedMs)?.[0] ?? 0;
  }

  /** Removes log rows and their index entries. Returns their count and the last one removed (0 if none). */
  removeThrough(
    document: DocumentId,
    incarnation: Incarnation,
    through: ArrivalSequence,
  ): { readonly rows: number; readonly last: ArrivalSequence; readonly lastMs: number } {
    const [lastPlace, lastPlaceMs] = this.#lastThrough.get(document, incarnation, through) ?? [0, 0];
    const removed = this.#deleteIndexedRows.run(document, incarnation, through, document);
    this.#deletePlaces.run(document, incarnation, through);
    const fresh = this.#freshOf(document).filter((row) => row.incarnation === incarnation && row.sequence <= through);
    for (const { sequence } of fresh) this.#deleteRow.run(sequence);
    this.#forget(document, new Set(fresh.map(({ sequence }) => sequence)));
    const last = fresh.at(-1);
    return {
      rows: removed + fresh.length,
      last: last?.sequence ?? lastPlace,
      lastMs: last?.arrivedMs ?? lastPlaceMs,
    };
  }

  removeOne(document: DocumentId, incarnation: Incarnation, sequence: ArrivalSequence): number {
    this.#deletePlace.run(document, incarnation, sequence);
    this.#forget(document, new Set([sequence]));
    return this.#deleteRow.run(sequence);
  }

  #forget(document: DocumentId, sequences: ReadonlySet<ArrivalSequence>): void {
    const rows = this.#freshByDocument.get(document);
    if (rows === undefined || sequences.size === 0) return;
    const kept = rows.filter((row) => !sequences.has(row.sequence));
    this.#changed = true;
    this.#freshRows -= rows.length - kept.length;
    if (kept.length === 0) this.#freshByDocument.delete(document);
    else this.#freshByDocument.set(document, kept);
  }

  #beforeCommit(): void {
    if (this.#freshRows > FRESH_ROWS_MAX) {
      const { totals } = this.#connection;
      this.#insertFresh.run(totals.indexed);
      totals.setIndexed(totals.sequence);
      this.#freshByDocument.clear();
      this.#freshRows = 0;
    }
  }

  /** Also runs when the commit failed after the entries were flushed. */
  #rolledBack(): void {
    // A failed disk may be unreadable. Stale entries are harmless, because lookups skip missing rows.
    if (this.#changed && !this.#connection.failed) this.#load();
  }

  #freshOf(document: DocumentId): readonly FreshRow[] {
    if (!this.#isLoaded && !this.#freshByDocument.has(document)) {
      if (this.#freshByDocument.size >= SINGLE_LOADS_MAX) this.#load();
      else this.#loadOne(document);
    }
    return this.#freshByDocument.get(document) ?? [];
  }

  #loadOne(document: DocumentId): void {
    const stored = this.#readFreshOf.all(this.#connection.totals.indexed, document);
    const rows = stored.map(([sequence, incarnation, arrivedMs]) => ({ sequence, incarnation, arrivedMs }));
    this.#freshByDocument.set(document, rows);
  }

  #load(): void {
    this.#isLoaded = true;
    this.#freshByDocument.clear();
    this.#freshRows = 0;
    for (const [sequence, document, incarnation, arrivedMs] of this.#readFresh.all(this.#connection.totals.indexed)) {
      this.add(document, { sequence, incarnation, arrivedMs });
    }
  }

  /** Rebuilds the table and the totals from the log. Nothing changes on a full disk. */
  #mend(): void {
    const { totals } = this.#connection;
    unlessFull(() => {
      this.#connection.transaction(() => {
        this.#rebuild();
        totals.add("logRows", (this.#countPlaces.get()?.[0] ?? 0) - totals.counts.logRows);
        totals.recountDocuments();
      });
      this.#load();
    });
  }

  /** True if the totals are older than the table. Fresh rows would then be read twice, and fail the next flush. */
  #isFreshRowIndexed(): boolean {
    const sql = `SELECT 1 FROM (SELECT document, incarnation, sequence FROM update_log WHERE sequence > ? ORDER BY sequence LIMIT 1)
      CROSS JOIN log_place USING (document, incarnation, sequence)`;
    return this.#connection.query(sql).get(this.#connection.totals.indexed) !== undefined;
  }

  /** Rebuilds the whole index, without relying on `indexed`. */
  #rebuild(): void {
    this.#clear.run();
    this.#insertFresh.run(0);
    this.#connection.totals.setIndexed(this.#connection.totals.sequence);
  }
}
