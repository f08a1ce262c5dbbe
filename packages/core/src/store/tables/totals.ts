/**
 * Cached row counts and the last arrival sequence. They are kept in memory and committed or rolled back with the
 * transaction that changes them. Counting rows in SQLite is a full scan, which is too slow for a metrics scrape.
 *
 * 1. Appending a log row does not write the totals, because that would add a quarter to each keystroke's commit. Rows
 *    after the stored sequence are counted on load instead. There are few of them, because the totals are written
 *    whenever the log index is flushed (see `log-index.ts`).
 * 2. A sequence assigned in a failed transaction is never reused (contract 4 of the `Store` port). The sequence is
 *    therefore not rolled back, and is written again on close.
 */
import { assert } from "@yarrow/protocol";
import type { ArrivalSequence } from "@yarrow/replica";
import { mixSeed } from "../damage/checksum.ts";
import type { Command, Connection } from "../connections/connection.ts";

export interface Counts {
  alive: number;
  deleted: number;
  quarantined: number;
  pending: number;
  logRows: number;
}

export type TotalsRow = [
  sequence: number,
  indexed: number,
  alive: number,
  deleted: number,
  quarantined: number,
  pending: number,
  logRows: number,
  checksum: number,
];

/** SQL expressions over `totals` that add the rows appended since it was written. */
export const LAST_SEQUENCE = "max(totals.sequence, ifnull((SELECT max(l.sequence) FROM update_log l), 0))";
export const LOG_ROWS = "totals.log_rows + (SELECT count(*) FROM update_log l WHERE l.sequence > totals.sequence)";

export class Totals {
  readonly #connection: Connection;
  readonly #write: Command;
  /** Whether the stored totals were corrupt and have been recounted. */
  readonly recovered: boolean;
  #sequence: ArrivalSequence;
  #indexed: ArrivalSequence;
  #counts: Counts;
  /** The values at the start of the transaction. */
  #before: { readonly indexed: ArrivalSequence; readonly counts: Counts };
  /** Whether this transaction changed the totals other than by appending rows. */
  #moved = false;

  constructor(connection: Connection) {
    this.#connection = connection;
    this.#write = connection.command(
      `UPDATE totals SET sequence = ?, indexed = ?, alive = ?, deleted = ?, quarantined = ?, pending = ?, log_rows = ?,
         checksum = ? WHERE id = 1`,
    );
    const row = connection
      .query<[...TotalsRow, lastSequence: number, allRows: number]>(
        `SELECT sequence, indexed, alive, deleted, quarantined, pending, log_rows, checksum, ${LAST_SEQUENCE}, ${LOG_ROWS} FROM totals`,
      )
      .get();
    assert(row !== undefined, "the totals row must exist");
    const [sequence, indexed, alive, deleted, quarantined, pending, logRows, checksum, lastSequence, allRows] = row;
    this.#counts = { alive, deleted, quarantined, pending, logRows };
    this.#indexed = indexed;
    this.recovered = checksumOfTotals(sequence, indexed, this.#counts) !== checksum;
    this.#counts.logRows = allRows;
    this.#sequence = this.recovered ? this.#recover() : lastSequence;
    this.#before = { indexed: this.#indexed, counts: { ...this.#counts } };
    connection.join({
      begun: () => this.#begun(),
      beforeCommit: () => this.#beforeCommit(),
      rolledBack: () => this.#rolledBack(),
    });
  }

  get sequence(): ArrivalSequence {
    return this.#sequence;
  }

  /** Log rows up to this sequence are in the index table. See `log-index.ts`. */
  get indexed(): ArrivalSequence {
    return this.#indexed;
  }

  get counts(): Readonly<Counts> {
    return this.#counts;
  }

  /** Assigns the sequence of a row that is about to be appended. */
  nextSequence(): ArrivalSequence {
    return ++this.#sequence;
  }

  /** Assigns a sequence that no log row will have, so that only the totals preserve it. */
  nextSequenceWithoutRow(): ArrivalSequence {
    this.#moved = true;
    return this.nextSequence();
  }

  /** Makes sure that this sequence is not assigned again. */
  skipThrough(sequence: ArrivalSequence): void {
    if (sequence > this.#sequence) this.#sequence = sequence;
  }

  /** Counts a row that was appended. */
  appended(): void {
    this.#counts.logRows++;
  }

  setIndexed(sequence: ArrivalSequence): void {
    this.#moved = true;
    this.#indexed = sequence;
  }

  add(total: keyof Counts, change: number): void {
    if (change === 0) return;
    this.#moved = true;
    this.#counts[total] += change;
  }

  /** Recounts documents with a full scan. This is needed only after a corrupt row was repaired. */
  recountDocuments(): void {
    this.#moved = true;
    this.#counts = { ...this.#counts, ...this.#countDocuments() };
  }

  /** Writes the totals even if the counts are unchanged, to persist sequences that a failed transaction used. */
  write(): void {
    const { alive, deleted, quarantined, pending, logRows } = this.#counts;
    const checksum = checksumOfTotals(this.#sequence, this.#indexed, this.#counts);
    this.#write.run(this.#sequence, this.#indexed, alive, deleted, quarantined, pending, logRows, checksum);
  }

  #begun(): void {
    this.#moved = false;
    this.#before = { indexed: this.#indexed, counts: { ...this.#counts } };
  }

  #beforeCommit(): void {
    if (this.#moved) this.write();
  }

  #rolledBack(): void {
    this.#indexed = this.#before.indexed;
    this.#counts = { ...this.#before.counts };
  }

  /** Recounts everything. Returns a sequence at least as high as any in the log, the documents and the boot records. */
  #recover(): ArrivalSequence {
    const [pending, logRows, sequence] = this.#connection
      .query<[number, number, number]>(
        `SELECT (SELECT count(*) FROM pending), (SELECT count(*) FROM update_log),
           max(ifnull((SELECT max(sequence) FROM update_log), 0), ifnull((SELECT max(last_sequence) FROM document), 0),
             ifnull((SELECT max(first_sequence) FROM boot), 0))`,
      )
      .get() ?? [0, 0, 0];
    this.#counts = { ...this.#countDocuments(), pending, logRows };
    return sequence;
  }

  #countDocuments(): Pick<Counts, "alive" | "deleted" | "quarantined"> {
    const [alive, deleted, quarantined] = this.#connection
      .query<[number, number, number]>(
        `SELECT ifnull(sum(incarnation % 2 = 1), 0), ifnull(sum(incarnation > 0 AND incarnation % 2 = 0), 0),
           ifnull(sum(quarantined), 0) FROM document`,
      )
      .get() ?? [0, 0, 0];
    return { alive, deleted, quarantined };
  }
}

/** Whether the totals row passes its checksum. */
export function isSoundTotals(row: TotalsRow): boolean {
  const [sequence, indexed, alive, deleted, quarantined, pending, logRows, checksum] = row;
  return checksumOfTotals(sequence, indexed, { alive, deleted, quarantined, pending, logRows }) === checksum;
}

function checksumOfTotals(sequence: ArrivalSequence, indexed: ArrivalSequence, counts: Counts): number {
  const { alive, deleted, quarantined, pending, logRows } = counts;
  let seed = mixSeed(sequence, indexed);
  for (const count of [alive, deleted, quarantined, pending, logRows]) seed = mixSeed(seed, count);
  return seed;
}
