/** The differences that a round has postponed: large documents, smallest first, and then the pieces of files. */
import type { Postponed } from "@yarrow/protocol";
import { BATCH_BYTES, BATCH_DOCUMENTS_MAX } from "@yarrow/protocol";
import { isPieceName } from "../document/names/reserved-names.ts";

/** Large documents and pieces of files that one round remembers. The next round finds the rest. */
const POSTPONED_MAX = 65_536;
/** Pieces in one request. One full piece fills the answer, which must then list all the others as omitted. */
const PIECES_PER_QUESTION = 8;

export class Backlog {
  readonly #documents: Postponed[] = [];
  #isSorted = true;
  readonly #pieces = new Set<string>();

  get size(): number {
    return this.#documents.length + this.#pieces.size;
  }

  get hasDocuments(): boolean {
    return this.#documents.length > 0;
  }

  /** Returns false if the backlog is full. */
  add(postponed: Postponed): boolean {
    if (this.size >= POSTPONED_MAX) return false;
    if (isPieceName(postponed.name)) this.#pieces.add(postponed.name);
    else {
      this.#documents.push(postponed);
      this.#isSorted = false;
    }
    return true;
  }

  /** Removes and returns about as many names as one answer holds. */
  take(): string[] {
    return this.hasDocuments ? this.#takeDocuments() : this.#takePieces();
  }

  #takeDocuments(): string[] {
    if (!this.#isSorted) this.#documents.sort((a, b) => b.bytes - a.bytes);
    this.#isSorted = true;
    const names: string[] = [];
    // An answer carries one direction first, so a much larger document could delay a smaller one in the other.
    const bytesMax = 2 * this.#documents.at(-1)!.bytes;
    for (let total = 0; this.hasDocuments && total < BATCH_BYTES && names.length < BATCH_DOCUMENTS_MAX;) {
      const { name, bytes } = this.#documents.at(-1)!;
      if (bytes > bytesMax) break;
      this.#documents.pop();
      names.push(name);
      total += bytes;
    }
    return names;
  }

  #takePieces(): string[] {
    const names: string[] = [];
    for (const name of this.#pieces) {
      if (names.length === PIECES_PER_QUESTION) break;
      this.#pieces.delete(name);
      names.push(name);
    }
    return names;
  }
}
