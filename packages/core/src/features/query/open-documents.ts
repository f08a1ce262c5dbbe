/**
 * An LRU cache of decoded documents for the query projection. Updating a cached document costs time in proportion to
 * the change rather than to the document. On a miss, the document is read from its stored rows.
 */
import type { ArrivalSequence, DocumentId, DocumentRow, ReadableDocument } from "@yarrow/replica";
import type { Cache } from "../../base/cache.ts";
import type { SpaceCaches } from "../../base/space-caches.ts";
import { OPEN_BYTES_MIN } from "./query-limits.ts";

export interface OpenDocument {
  readonly document: ReadableDocument;
  readonly incarnation: number;
  readonly sequence: ArrivalSequence;
  readonly bytes: number;
}

export class OpenDocuments {
  readonly #open: Cache<DocumentId, OpenDocument>;

  constructor(caches: SpaceCaches) {
    this.#open = caches.of("indexed-documents");
  }

  /** A document with more stored bytes is not kept. */
  get bytesMax(): number {
    return this.#open.sizeMax;
  }

  /**
   * Returns the document as last projected, to which the caller applies the changes after its sequence. Undefined means
   * that it must be read in full. The result stays usable even if the cache evicts it in the meantime.
   */
  find({ id, incarnation }: DocumentRow, prunedThrough: ArrivalSequence): OpenDocument | undefined {
    const open = this.#open.peek(id);
    return open?.incarnation === incarnation && open.sequence >= prunedThrough ? open : undefined;
  }

  keep({ id, incarnation, lastSequence }: DocumentRow, bytes: number, document: ReadableDocument): void {
    if (bytes < OPEN_BYTES_MIN) return;
    this.#open.set(id, { document, incarnation, sequence: lastSequence, bytes }, bytes);
  }

  clear(): void {
    this.#open.clear();
  }

  drop(id: DocumentId): void {
    this.#open.delete(id);
  }
}
