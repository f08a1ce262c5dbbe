/**
 * An LRU cache of decoded documents for the query projection. Updating a cached document costs time in proportion to
 * the change rather than to the document. On a miss, the document is read from its stored rows.
 *
 * When the edited documents outgrow the cache, each would be evicted before its next use, at a high cost in memory and
 * garbage collection. A second cache with the same budget therefore holds only ids, and shows whether keeping a document
 * would have paid the last time. Other documents are kept while the cache is nearly empty. Queries that wait for all
 * documents tend to recur and gain from every hit, so their documents may also fill the free space.
 */
import type { ArrivalSequence, DocumentId, DocumentRow, ReadableDocument } from "@yarrow/replica";
import type { Cache } from "../../base/caches/cache.ts";
import type { SpaceCaches } from "../../base/caches/space-caches.ts";
import { OPEN_BYTES_MIN, OPEN_LIFETIME_MS, OPEN_TRIAL_SHARE } from "./query-limits.ts";

export interface OpenDocument {
  readonly document: ReadableDocument;
  readonly incarnation: number;
  readonly sequence: ArrivalSequence;
}

export class OpenDocuments {
  readonly #open: Cache<DocumentId, OpenDocument>;
  readonly #recent: Cache<DocumentId, true>;

  constructor(caches: SpaceCaches) {
    this.#open = caches.of("indexed-documents", { lifetimeMs: OPEN_LIFETIME_MS });
    this.#recent = caches.of("indexed-ids");
  }

  /** Whether a document with this many stored bytes should stay decoded. */
  isWorthKeeping(id: DocumentId, bytes: number, mayFill: boolean): boolean {
    const { size, sizeMax } = this.#open;
    if (bytes < OPEN_BYTES_MIN || bytes > sizeMax) return false;
    if (mayFill && (this.#open.peek(id) !== undefined || size + bytes <= sizeMax)) return true;
    return this.#recent.peek(id) !== undefined || size < OPEN_TRIAL_SHARE * sizeMax;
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
    this.#open.set(id, { document, incarnation, sequence: lastSequence }, bytes);
    this.#recent.set(id, true, bytes);
  }

  /** Notes that a changed document was projected without being kept. */
  remember(id: DocumentId, bytes: number): void {
    if (bytes >= OPEN_BYTES_MIN) this.#recent.set(id, true, bytes);
  }

  clear(): void {
    this.#recent.clear();
    this.#open.clear();
  }

  drop(id: DocumentId): void {
    this.#recent.delete(id);
    this.#open.delete(id);
  }
}
