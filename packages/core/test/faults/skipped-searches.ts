/** Makes each search for conflicts that a peer has skipped because a write was made on the latest state. */
import { StoreFailedError } from "@yarrow/replica";
import * as Y from "yjs";
import { entriesIn, isLedger } from "../../src/companions/conflict-ledger.ts";
import { search } from "../../src/features/conflicts/search.ts";
import { Searcher } from "../../src/features/conflicts/searcher.ts";

export class SkippedSearches {
  count = 0;
  readonly #violations = [];
  /** By the log mark, which a store shares with its searcher. */
  readonly #stores = new WeakMap();

  /** Call it before each commit. */
  watch(site, store) {
    this.#stores.set(store.conflictsMark, { site, store });
  }

  /** Returns the function that ends the interception. */
  intercept() {
    const observe = Reflect.get(Searcher.prototype, "observe");
    const check = (searcher, name) => this.#search(searcher, name);
    Searcher.prototype.observe = function (fact) {
      observe.call(this, fact);
      if (fact.kind === "merged" && (fact.isProven || (fact.isBulk && !fact.mayHide))) check(this, fact.name);
    };
    return () => Object.assign(Searcher.prototype, { observe });
  }

  assertNoConflict() {
    if (this.#violations.length > 0) throw new Error(this.#violations.join("\n"));
  }

  /** It runs before the peer's next step, so it sees only this change, and no other site can record the conflict first. */
  #search(searcher, name) {
    const watched = this.#stores.get(searcher.mark);
    if (watched === undefined) return;
    const { site, store } = watched;
    try {
      const after = store.readDocument(name).lastSequence - 1;
      const { writes, removal } = search(store, name, { after, liveAfter: Infinity, ignored: [], bases: [] });
      // The searcher decides later in this step.
      queueMicrotask(() => {
        if (searcher.due.after(name) <= after) return;
        this.count++;
        if (writes.some(recordsConflict) || removal !== undefined)
          this.#violations.push(`unsearched: ${site.label} has skipped a search that finds a conflict in ${name}`);
      });
    } catch (error) {
      // An injected fault of the disk can hit these reads too.
      if (!site.isStopped && !(error instanceof StoreFailedError))
        this.#violations.push(`unsearched: ${name} cannot be searched at ${site.label}: ${error.stack}`);
    }
  }
}

/**
 * False for the writes that only remove settled rivals from a ledger, because no peer lists those. A write outside a
 * ledger stores the conflicts beyond the limits.
 */
function recordsConflict({ name, update }) {
  if (!isLedger(name)) return true;
  const doc = new Y.Doc();
  if (update !== undefined) Y.applyUpdate(doc, update);
  return entriesIn(doc).findings.length > 0;
}
