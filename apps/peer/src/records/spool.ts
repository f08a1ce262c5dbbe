/**
 * Holds records on disk, sorted by name, so that memory does not grow with their number. SQLite unlinks the temporary
 * file as soon as it has opened it, so nothing is left behind even if the command is killed.
 */
import { YarrowError } from "@yarrow/core/command";
import Database from "better-sqlite3";

export interface Spooled {
  readonly name: string;
  readonly line: number;
  readonly text: string;
}

export class Spool {
  readonly #database = new Database("").exec(`
    PRAGMA journal_mode = OFF;
    PRAGMA cache_size = -4096;
    CREATE TABLE spool (name TEXT PRIMARY KEY, line INTEGER, text TEXT);
    BEGIN`);
  readonly #insert = this.#database.prepare("INSERT OR IGNORE INTO spool VALUES (?, ?, ?)");
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** If the name is taken, returns the line that has it. Errors: YARROW_DISK_SPACE_LOW. */
  add({ name, line, text }: Spooled): number | undefined {
    try {
      if (this.#insert.run(name, line, text).changes === 1) return void (this.#size += 1);
    } catch (cause) {
      if (!(cause instanceof Database.SqliteError)) throw cause;
      throw new YarrowError("YARROW_DISK_SPACE_LOW", `cannot write a temporary file: ${cause.message}`, {
        cause,
        hint: "Set TMPDIR to a writable folder with enough free space.",
      });
    }
    return this.#database.prepare<[string], number>("SELECT line FROM spool WHERE name = ?").pluck().get(name);
  }

  /** The order is that of the names' UTF-8 bytes, as in the peer's lists. */
  [Symbol.iterator](): IterableIterator<Spooled> {
    return this.#database.prepare<[], Spooled>("SELECT name, line, text FROM spool ORDER BY name").iterate();
  }

  [Symbol.dispose](): void {
    this.#database.close();
  }
}
