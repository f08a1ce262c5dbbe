/**
 * Finds the documents that an export has missed. An export reads by name over many snapshots, so a document that is
 * renamed from a name ahead to a name behind is under neither. Only a document that ended before it was read can have
 * moved like that. If there is one, the export also reads every document that has appeared behind it.
 */
import { isAlive } from "@yarrow/protocol";
import { isReservedName } from "@yarrow/replica";
import type { ArrivalSequence, DocumentRow } from "@yarrow/replica";
import type { SnapshotStore } from "../store/connections/snapshots.ts";

export class ExportProgress {
  readonly #prefix: string;
  /** Where the current pass began. */
  #since: ArrivalSequence;
  /** The documents that the current pass is to read. Undefined in the first, which lists all. */
  #missed: readonly DocumentRow[] | undefined;
  /** By document id, the living incarnation that was read, or 0. */
  #incarnations = new Float64Array(0);

  constructor(prefix: string, since: ArrivalSequence) {
    this.#prefix = prefix;
    this.#since = since;
  }

  add({ id, incarnation }: DocumentRow): void {
    if (!isAlive(incarnation)) return;
    if (id >= this.#incarnations.length) {
      const larger = new Float64Array(2 * id + 1);
      larger.set(this.#incarnations);
      this.#incarnations = larger;
    }
    this.#incarnations[id] = incarnation;
  }

  /** Whether a document was read under this row's name. */
  hasName(row: DocumentRow): boolean {
    return this.#readOf(row) !== 0;
  }

  /** Ends a pass. Returns the documents for the next one by name, or none if the export is complete. */
  takeMissed(store: SnapshotStore): readonly DocumentRow[] {
    if (this.#missed?.every((row) => this.#hasRead(row)) === true) return [];
    const changed = store
      .listChanged(this.#since)
      .filter((name) => name.startsWith(this.#prefix) && !isReservedName(name))
      .flatMap((name) => store.readDocument(name) ?? []);
    this.#since = store.lastSequence();
    if (this.#missed === undefined && !changed.some((row) => this.#mayHaveEndedUnread(row))) return [];
    this.#missed = changed.filter((row) => isAlive(row.incarnation) && !this.#hasRead(row));
    return this.#missed;
  }

  #hasRead(row: DocumentRow): boolean {
    return this.#readOf(row) === row.incarnation;
  }

  #mayHaveEndedUnread(row: DocumentRow): boolean {
    const ended = row.incarnation - (isAlive(row.incarnation) ? 2 : 1);
    return ended > 0 && this.#readOf(row) !== ended;
  }

  #readOf({ id }: DocumentRow): number {
    return this.#incarnations[id] ?? 0;
  }
}
