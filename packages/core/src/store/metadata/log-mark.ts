/** The log position up to which a background task is done. It is kept in `meta`, so it rolls back with the log. */
import type { ArrivalSequence } from "@yarrow/replica";
import type { Connection } from "../connections/connection.ts";
import { COPIED_KEYS } from "../damage/meta-copy.ts";

export class LogMark {
  readonly #connection: Connection;
  readonly #key: string;

  constructor(
    connection: Connection,
    key:
      | `${"authors" | "lineage" | "conflicts" | "files" | "swept" | "searched" | "attributed"}_through`
      | "recording_from",
  ) {
    this.#connection = connection;
    this.#key = key;
  }

  read(): ArrivalSequence | undefined {
    const stored = this.#connection.meta.read(this.#key);
    return /^[0-9]{1,15}$/.test(stored ?? "") ? Number(stored) : undefined;
  }

  /** Stores the position with the next transaction, which saves a sync. */
  write(sequence: ArrivalSequence): void {
    this.#connection.writeWithNext(() => {
      this.#connection.meta.write(this.#key, String(sequence));
      if (COPIED_KEYS.includes(this.#key)) this.#connection.metaCopy?.outdate();
    });
  }
}
