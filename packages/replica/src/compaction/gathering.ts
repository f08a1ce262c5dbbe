/**
 * Reads a document's rows for compaction in bounded pages. Reading a long tail of small rows at once would block the
 * event loop.
 *
 * Earlier pages stay valid, because rows after the head are append-only while the document keeps its incarnation and is
 * not rebuilt.
 */
import { assert } from "@yarrow/protocol";
import type { Entry } from "../catalog/entry.ts";
import { lacksRows } from "../catalog/stored-updates.ts";
import type { Lattice } from "../document/lattice/lattice.ts";
import type { ArrivalSequence, Store } from "../store.ts";

type Progress = "more" | "done" | "damaged";

export class Gathering {
  readonly entry: Entry;
  /** Receives the stored size before and after. */
  readonly done: (before: number, after: number) => void;
  readonly parts: Uint8Array[] = [];
  readonly #incarnation: number;
  readonly #lattice: Lattice;
  #through: ArrivalSequence | undefined;
  #headBytes = 0;
  #tailBytes = 0;

  constructor(entry: Entry, done: (before: number, after: number) => void) {
    this.entry = entry;
    this.done = done;
    this.#incarnation = entry.incarnation;
    this.#lattice = entry.lattice;
  }

  /** False if the document was deleted, rebuilt or evicted from the cache. The rows read so far are then useless. */
  isOf(entry: Entry): boolean {
    return entry.incarnation === this.#incarnation && entry.lattice === this.#lattice;
  }

  /** Reads up to `rowsMax` more rows. Call when nothing is staged. */
  read(store: Store, rowsMax: number): Progress {
    const { row } = this.entry;
    assert(row !== undefined, "only a stored document is compacted");
    if (this.#through === undefined) {
      const head = store.readSnapshot(row.id, this.#incarnation, "head");
      if (head !== undefined && (head.update === undefined || head.stateVector === undefined)) return "damaged";
      if (head?.update !== undefined) this.parts.push(head.update);
      this.#through = head?.sequence ?? 0;
      this.#headBytes = head?.update?.length ?? 0;
    }
    const rows = store.readLog(row.id, this.#incarnation, this.#through, rowsMax);
    for (const { sequence, segments } of rows) {
      if (segments === undefined) return "damaged";
      for (const { update } of segments) {
        this.parts.push(update);
        this.#tailBytes += update.length;
      }
      this.#through = sequence;
    }
    if (rows.length >= rowsMax) return "more";
    // A snapshot of the remaining rows would hide the loss from every later read.
    return lacksRows(row, this.#headBytes, this.#tailBytes) ? "damaged" : "done";
  }
}
