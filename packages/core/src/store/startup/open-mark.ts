/**
 * A dirty flag that detects a database copied without its write-ahead log. Until a peer shuts down, its latest commits
 * may exist only in that log, and SQLite opens the database without it as if nothing were missing. So each start sets a
 * value in `meta`, and a clean shutdown clears it.
 */
import type { BootRow } from "@yarrow/replica";
import type { Command, Connection, Query } from "../connections/connection.ts";

const KEY = "open";

export class OpenMark {
  readonly #read: Query<[epoch: string]>;
  readonly #write: Command;
  readonly #clear: Command;

  constructor(connection: Connection) {
    this.#read = connection.query(`SELECT value FROM meta WHERE key = '${KEY}'`);
    this.#write = connection.command(
      `INSERT INTO meta (key, value) VALUES ('${KEY}', ?) ON CONFLICT DO UPDATE SET value = excluded.value`,
    );
    this.#clear = connection.command(`DELETE FROM meta WHERE key = '${KEY}'`);
  }

  /**
   * Whether the latest start did not shut down cleanly. The epoch is compared, because the database may record a
   * later start that left the flag alone.
   */
  standsFor(boots: readonly BootRow[]): boolean {
    const last = boots.at(-1);
    return last !== undefined && this.#read.get()?.[0] === last.epoch;
  }

  write({ epoch }: BootRow): void {
    this.#write.run(epoch);
  }

  clear(): void {
    this.#clear.run();
  }
}
