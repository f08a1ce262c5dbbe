/** Single values in the table `meta`, by key. */
import type { Command, Connection, Query } from "../connections/connection.ts";

export class MetaTable {
  readonly #read: Query<[value: string]>;
  readonly #write: Command;
  readonly #delete: Command;

  constructor(connection: Connection) {
    this.#read = connection.query("SELECT value FROM meta WHERE key = ?");
    this.#write = connection.command(
      "INSERT INTO meta (key, value) VALUES (?, ?) ON CONFLICT DO UPDATE SET value = excluded.value",
    );
    this.#delete = connection.command("DELETE FROM meta WHERE key = ?");
  }

  read(key: string): string | undefined {
    return this.#read.get(key)?.[0];
  }

  write(key: string, value: string): void {
    this.#write.run(key, value);
  }

  delete(key: string): void {
    this.#delete.run(key);
  }
}
