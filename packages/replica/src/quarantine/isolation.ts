/**
 * Fault isolation per document. An exception while a document is staged, committed or delivered closes that document
 * for a while, and affects nothing else. Its staged change and cached entry are dropped, and it is reloaded from its
 * rows when it reopens.
 *
 * Invariants
 * 1. A closed document stages nothing and answers no requests.
 * 2. A disk failure, or failures in many documents at once, are not a document's fault. They stop the process.
 *
 * This is safe for the same reasons as a failed commit. Staging changes only the document's entry, which is discarded
 * with the change. Links, rounds and the set tree are either not touched under the guard, or rolled back with the
 * transaction. Edits in the dropped change are not acknowledged, so their authors send them again. The simulator treats
 * any such failure as a bug; the guard exists for undiscovered ones. The cost is that a client which keeps resending a
 * poison update closes its document once a minute until an operator intervenes.
 */
import type { Catalog } from "../catalog/catalog.ts";
import { asRefusal, describeFailure } from "../catalog/failure.ts";
import { StoreFailedError } from "../store.ts";

/** How long a failed document stays closed before it is retried. Lower: an update that keeps failing costs more. */
export const FAILED_RETRY_MS = 60_000;
/**
 * Failed documents that may be closed at once. One more failure suggests a general fault, so the peer stops and
 * reloads. Higher: a faulty peer keeps running for longer.
 */
export const FAILED_DOCUMENTS_MAX = 16;

export interface FailedDocument {
  readonly sinceMs: number;
  readonly untilMs: number;
  readonly detail: string;
}

export class Isolation {
  readonly #catalog: Catalog;
  readonly #failed = new Map<string, FailedDocument>();
  readonly #untold = new Map<string, string>();

  constructor(catalog: Catalog) {
    this.#catalog = catalog;
  }

  /**
   * Runs a task that affects only this document. Returns false if the document is closed, or if the task threw and
   * closed it.
   */
  guard(name: string, now: number, task: () => void): boolean {
    if (this.closed(name, now) !== undefined) return false;
    try {
      task();
      return true;
    } catch (error) {
      this.close(name, error, now);
      return false;
    }
  }

  /** The failure that closed a document. Undefined if it is open. */
  closed(name: string, now: number): FailedDocument | undefined {
    const failed = this.#failed.get(name);
    if (failed === undefined || now < failed.untilMs) return failed;
    this.#failed.delete(name);
    return undefined;
  }

  /** Closes a document after an exception. Rethrows errors that are not the document's fault. */
  close(name: string, error: unknown, now: number): void {
    if (error instanceof StoreFailedError) throw error;
    for (const other of [...this.#failed.keys()]) this.closed(other, now);
    if (this.#failed.size >= FAILED_DOCUMENTS_MAX) throw error;
    const detail = describeFailure(error);
    this.#failed.set(name, { sinceMs: now, untilMs: now + FAILED_RETRY_MS, detail });
    this.#untold.set(name, detail);
    this.#catalog.fail(name, asRefusal(name, error));
  }

  /** Reopens a document early. */
  open(name: string): void {
    this.#failed.delete(name);
  }

  list(now: number): (FailedDocument & { readonly name: string })[] {
    return [...this.#failed.keys()].flatMap((name) => {
      const failed = this.closed(name, now);
      return failed === undefined ? [] : [{ name, ...failed }];
    });
  }

  /** True if the subscribers of a closed document have not been evicted yet. */
  get hasUntold(): boolean {
    return this.#untold.size > 0;
  }

  /** Returns the documents closed since the last call. */
  takeUntold(): ReadonlyMap<string, string> {
    const untold = new Map(this.#untold);
    this.#untold.clear();
    return untold;
  }
}
