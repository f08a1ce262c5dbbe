/**
 * What devices have just been told about a record, so that it is read and encoded once for all of them.
 *
 * An entry exists before its read begins, and the store drops it inside each transaction that writes the document. What
 * a caller gets is therefore never older than its call, and nothing outlives an erasure.
 */
import type { Cache } from "../../base/caches/cache.ts";
import { FEED_CACHE_MS } from "../../documents/feed/feed-limits.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";

interface Entry {
  /** By form: the result, or its promise during the read. */
  readonly forms: Map<string, unknown>;
  bytes: number;
}

/** The memory of a form besides its text. */
const FORM_BYTES = 400;

export class ServedRecords {
  readonly #entries: Cache<string, Entry>;

  constructor(store: SqliteStore) {
    this.#entries = store.caches.of("served-records", { lifetimeMs: FEED_CACHE_MS, hasTimer: true });
    store.onDocumentWritten = (name) => this.#entries.delete(name);
  }

  /**
   * Returns the record in one form, and calls `read` only if no other request has. `read` must depend on nothing but the
   * record and the form. A result of undefined is not kept, and neither is a failure.
   */
  get<T>(name: string, form: string, read: () => Promise<T>, bytesOf: (result: T & {}) => number): T | Promise<T> {
    const entry = this.#entries.peek(name) ?? { forms: new Map<string, unknown>(), bytes: name.length };
    if (entry.forms.has(form)) return entry.forms.get(form) as T | Promise<T>;
    this.#grow(name, entry, FORM_BYTES + form.length);
    const reading = read().then(
      (result) => {
        if (result === undefined || result === null) entry.forms.delete(form);
        else this.#keep(name, entry, form, result, bytesOf(result));
        return result;
      },
      (error: unknown) => {
        entry.forms.delete(form);
        throw error;
      },
    );
    entry.forms.set(form, reading);
    return reading;
  }

  #keep(name: string, entry: Entry, form: string, result: unknown, bytes: number): void {
    if (this.#entries.peek(name) !== entry) return;
    // One record that fills the cache would push out those that all devices are about to ask for.
    if (entry.bytes + bytes > this.#entries.sizeMax / 2) return this.#entries.delete(name);
    entry.forms.set(form, result);
    this.#grow(name, entry, bytes);
  }

  #grow(name: string, entry: Entry, bytes: number): void {
    entry.bytes += bytes;
    this.#entries.set(name, entry, entry.bytes);
  }
}
