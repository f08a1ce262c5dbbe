/**
 * The log positions up to which a writer has recorded the conflicts and the authors of this peer's rows. The invariant is in
 * `replica/src/searches/README.md`. They are kept in `meta`, so they roll back with the log.
 */
import type { SearchMarks } from "@yarrow/protocol";
import { tryTransaction } from "@yarrow/replica";
import type { Connection } from "../connections/connection.ts";
import { LogMark } from "./log-mark.ts";

export class SearchMarksRow {
  readonly #connection: Connection;
  readonly #conflicts: LogMark;
  readonly #authors: LogMark;
  /** Undefined until they have moved in this process. */
  #moved: SearchMarks | undefined;
  #written: SearchMarks | undefined;

  constructor(connection: Connection) {
    this.#connection = connection;
    this.#conflicts = new LogMark(connection, "searched_through");
    this.#authors = new LogMark(connection, "attributed_through");
  }

  read(): SearchMarks {
    return this.#moved ?? { conflicts: this.#conflicts.read() ?? 0, authors: this.#authors.read() ?? 0 };
  }

  /** They can move many times a second, so this writes nothing. */
  move(marks: SearchMarks): void {
    this.#moved = marks;
  }

  /** Stores them with the next transaction. */
  write(): void {
    if (this.#moved === undefined || this.#moved === this.#written) return;
    this.#conflicts.write(this.#moved.conflicts);
    this.#authors.write(this.#moved.authors);
    this.#written = this.#moved;
  }

  /** Commits them now, unless the disk is full. Earlier marks only cause a longer search. */
  save(): void {
    if (this.#moved === undefined) return;
    this.write();
    tryTransaction(this.#connection, () => undefined);
  }
}
