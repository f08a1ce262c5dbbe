/**
 * A dirty flag that detects a database copied without its write-ahead log. Until a peer shuts down, its latest commits
 * may exist only in that log, and SQLite opens the database without it as if nothing were missing. So each start sets a
 * value in `meta`, and a clean shutdown clears it.
 */
import type { BootRow } from "@yarrow/replica";
import type { Connection } from "../connections/connection.ts";

const KEY = "open";

export class OpenMark {
  readonly #connection: Connection;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /**
   * Whether the latest start did not shut down cleanly. The epoch is compared, because the database may record a
   * later start that left the flag alone.
   */
  standsFor(boots: readonly BootRow[]): boolean {
    const last = boots.at(-1);
    return last !== undefined && this.#connection.meta.read(KEY) === last.epoch;
  }

  write({ epoch }: BootRow): void {
    this.#connection.meta.write(KEY, epoch);
  }

  clear(): void {
    this.#connection.meta.delete(KEY);
  }
}
