/** What a client knows of its offline store without reading it. */
import { RECORDS_MAX } from "../../wire/collection-limits.ts";
import type { Row } from "../model/row.ts";
import type { Placement } from "../store/placement.ts";

export interface KnownRow {
  readonly row: Row | undefined;
  /** `outdated`: it is stored in a form that the next write converts. */
  readonly placement: Placement | "outdated";
}

export class StoredIndex {
  /** For the names in memory: the row that was last read or written. */
  readonly known = new Map<string, KnownRow>();
  /** The names whose rows must be written, and those of the running transaction. */
  readonly due = new Set<string>();
  readonly writing = new Set<string>();
  /** The rows that take the place of calls in the queue, until a power failure cannot undo their write. */
  readonly unsecured = new Map<string, Row | undefined>();
  /** The incarnations of the living rows that only the store has, under open prefixes. It is 0 if it is unknown. */
  readonly elsewhere = new Map<string, number>();
  /** Other tabs have written more names than `elsewhere` takes. */
  #hasOverflowed = false;

  get hasWork(): boolean {
    return this.due.size + this.unsecured.size > 0;
  }

  isUnwritten(name: string): boolean {
    return this.due.has(name) || this.writing.has(name);
  }

  mayHave(name: string): boolean {
    return this.#hasOverflowed || this.elsewhere.has(name);
  }

  /** The store may have a row that this client has not read. */
  addUnread(name: string): void {
    if (this.elsewhere.size < 2 * RECORDS_MAX) this.elsewhere.set(name, 0);
    else this.#hasOverflowed = true;
  }
}
