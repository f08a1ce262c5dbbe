/**
 * The pruning watermark of the update log. It holds the last sequence removed, so that a change feed can detect a gap,
 * and the time from which history is still complete. Both are values in `meta`, committed or rolled back with the
 * transaction that removes the rows.
 */
import type { ArrivalSequence } from "@yarrow/replica";
import type { Connection } from "../connections/connection.ts";
import { FenceChanges } from "./fence-changes.ts";

const SEQUENCE_KEY = "pruned_through";
const ARRIVED_KEY = "pruned_through_ms";

export class PrunedMark {
  readonly #connection: Connection;
  #sequence: ArrivalSequence;
  #arrivedMs: number;
  /** The values at the start of the transaction. */
  #before: { readonly sequence: ArrivalSequence; readonly arrivedMs: number };

  constructor(connection: Connection) {
    this.#connection = connection;
    // If the value is unreadable, assume that anything up to now may have been pruned.
    this.#sequence = this.#read(SEQUENCE_KEY, "0") ?? connection.totals.sequence;
    this.#arrivedMs = this.#read(ARRIVED_KEY, this.#sequence === 0 ? "0" : "") ?? this.#guessArrival();
    this.#before = { sequence: this.#sequence, arrivedMs: this.#arrivedMs };
    connection.join({
      begun: () => (this.#before = { sequence: this.#sequence, arrivedMs: this.#arrivedMs }),
      beforeCommit: () => {
        if (this.#sequence !== this.#before.sequence) {
          connection.meta.write(SEQUENCE_KEY, String(this.#sequence));
          new FenceChanges(connection).pruneThrough(this.#sequence);
        }
        if (this.#arrivedMs !== this.#before.arrivedMs) connection.meta.write(ARRIVED_KEY, String(this.#arrivedMs));
      },
      rolledBack: () => {
        this.#sequence = this.#before.sequence;
        this.#arrivedMs = this.#before.arrivedMs;
      },
    });
  }

  get sequence(): ArrivalSequence {
    return this.#sequence;
  }

  get arrivedMs(): number {
    return this.#arrivedMs;
  }

  /** Records that the open transaction removed rows up to this sequence and time. */
  moveTo(sequence: ArrivalSequence, arrivedMs: number): void {
    if (sequence > this.#sequence) this.#sequence = sequence;
    if (arrivedMs > this.#arrivedMs) this.#arrivedMs = arrivedMs;
  }

  #read(key: string, absent: string): number | undefined {
    const stored = this.#connection.meta.read(key);
    return /^[0-9]{1,15}$/.test(stored ?? absent) ? Number(stored ?? absent) : undefined;
  }

  /** Estimates a missing watermark time. The pruned rows arrived no later than the first row after them. */
  #guessArrival(): number {
    const [after, last] = this.#connection
      .query<[number | null, number | null]>(
        `SELECT (SELECT arrived_ms FROM update_log WHERE sequence > ? ORDER BY sequence LIMIT 1),
           (SELECT max(last_arrival_ms) FROM document)`,
      )
      .get(this.#sequence) ?? [null, null];
    return after ?? last ?? 0;
  }
}
