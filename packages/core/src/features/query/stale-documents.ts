/**
 * The documents whose changes the projection lacks, in the order of their oldest such change. They can be projected in
 * any order, because the projection's position is derived from those that remain.
 *
 * Every log row up to `readThrough` is projected, or belongs to a document in this list and is not before its `since`.
 */
import type { ArrivalSequence, Store } from "@yarrow/replica";
import { LOG_PAGE_ROWS, PASS_ROWS_MAX, STALE_DOCUMENTS_MAX } from "./query-limits.ts";

export interface StaleDocument {
  readonly name: string;
  /** Its oldest change that may be missing. */
  readonly since: ArrivalSequence;
  readonly incarnation: number;
  /** Whether it has no row in the projection yet. Looked up only when a choice depends on it. */
  isNew: boolean | undefined;
}

export class StaleDocuments {
  readonly #byName = new Map<string, StaleDocument>();
  #readThrough: ArrivalSequence;
  #hasUnreadRows = true;

  /** All changes up to `position` are projected. */
  constructor(position: ArrivalSequence) {
    this.#readThrough = position;
  }

  get size(): number {
    return this.#byName.size;
  }

  get readThrough(): ArrivalSequence {
    return this.#readThrough;
  }

  /** Whether a limit ended the last {@link readLog}. */
  get hasUnreadRows(): boolean {
    return this.#hasUnreadRows;
  }

  /** Adds the documents of the next log rows. `last` is the last sequence in the store's snapshot. */
  readLog(store: Pick<Store, "listArrivals">, last: ArrivalSequence): void {
    for (let rows = 0; rows < PASS_ROWS_MAX && this.size < STALE_DOCUMENTS_MAX; rows += LOG_PAGE_ROWS) {
      const page = store.listArrivals(this.#readThrough, LOG_PAGE_ROWS);
      for (const { name, sequence, incarnation } of page) {
        const known = this.#byName.get(name);
        if (known?.incarnation !== incarnation)
          this.#byName.set(name, { name, since: known?.since ?? sequence, incarnation, isNew: undefined });
        this.#readThrough = sequence;
      }
      if (page.length < LOG_PAGE_ROWS) {
        this.#readThrough = Math.max(this.#readThrough, last);
        break;
      }
    }
    this.#hasUnreadRows = this.#readThrough < last;
  }

  /** The documents under the prefix that lack a change up to `through`, oldest first. */
  list(prefix: string, through: ArrivalSequence): StaleDocument[] {
    const found: StaleDocument[] = [];
    for (const document of this.#byName.values()) {
      if (document.since > through) break;
      if (document.name.startsWith(prefix)) found.push(document);
    }
    return found;
  }

  /** The sequence up to which all changes under the prefix are projected. */
  currentThrough(prefix: string): ArrivalSequence {
    for (const { name, since } of this.#byName.values()) if (name.startsWith(prefix)) return since - 1;
    return this.#readThrough;
  }

  /** Call it for a document that is projected from the snapshot of the last {@link readLog}. */
  delete(name: string): void {
    this.#byName.delete(name);
  }
}
