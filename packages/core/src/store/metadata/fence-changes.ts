/**
 * The changes of fences within an incarnation. The log has no row for them, because its readers would take one for an
 * edit or a deletion, but the archive needs them. Each gets a sequence of its own, so that a position in the log covers
 * them too, and is pruned with the log. They are kept in `meta`.
 */
import type { ArrivalRow, ArrivalSequence, DocumentRow } from "@yarrow/replica";
import type { Connection } from "../connections/connection.ts";

const PREFIX = "fence_changed ";
/** Keys sort in the order of their sequences. */
const SEQUENCE_DIGITS = 15;
const LAST_KEY = PREFIX + "9".repeat(SEQUENCE_DIGITS);
const VALUE = /^(\d{1,16}) (\d{1,15}) (.+)$/s;

/** An SQL query for the sequences of all changes. */
export const FENCE_CHANGE_SEQUENCES = `SELECT CAST(substr(key, ${PREFIX.length + 1}) AS INTEGER) AS sequence FROM meta
  WHERE key > '${PREFIX}' AND key <= '${LAST_KEY}'`;

export class FenceChanges {
  readonly #connection: Connection;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  add({ name, incarnation, lastArrivalMs }: DocumentRow): void {
    const key = keyOf(this.#connection.totals.nextSequenceWithoutRow());
    const insert = this.#connection.command("INSERT OR REPLACE INTO meta (key, value) VALUES (?, ?)");
    insert.run(key, `${incarnation} ${lastArrivalMs} ${name}`);
  }

  /** Oldest first. A damaged entry is left out. */
  list(after: ArrivalSequence, limit: number): ArrivalRow[] {
    const stored = this.#connection
      .query<[key: string, value: string]>(
        "SELECT key, value FROM meta WHERE key > ? AND key <= ? ORDER BY key LIMIT ?",
      )
      .all(keyOf(after), LAST_KEY, limit);
    return stored.flatMap(([key, value]) => {
      const [, incarnation, arrivedMs, name] = VALUE.exec(value) ?? [];
      if (name === undefined) return [];
      const sequence = Number(key.slice(PREFIX.length));
      return { sequence, incarnation: Number(incarnation), arrivedMs: Number(arrivedMs), name };
    });
  }

  pruneThrough(sequence: ArrivalSequence): void {
    this.#connection.command("DELETE FROM meta WHERE key > ? AND key <= ?").run(PREFIX, keyOf(sequence));
  }
}

function keyOf(sequence: ArrivalSequence): string {
  return PREFIX + String(sequence).padStart(SEQUENCE_DIGITS, "0");
}
