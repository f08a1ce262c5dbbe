/**
 * The operator's view of quarantined documents: lists them with their cause and repair state, and retries them on
 * request.
 *
 * - `damaged`: some rows are unreadable. The rest is served, and equality with any peer proves the repair
 *   (`repairs.ts`).
 * - `failed`: processing the document threw. It is closed, and retried later (`isolation.ts`).
 */
import type { Catalog } from "../catalog/catalog.ts";
import type { Effect } from "../effect.ts";
import type { ReleaseDocument } from "../event.ts";
import type { Isolation } from "./isolation.ts";
import type { Links } from "../links/links.ts";
import { hasOpenLoss, isLost } from "../catalog/lost.ts";
import type { Repairs } from "./repairs.ts";
import type { SetTree } from "../set-tree/set-tree.ts";
import type { Store } from "../store.ts";
import { checkDocument } from "./local-check.ts";
import type { RecordCheck } from "./record-check.ts";

const LOSS_ACCEPTED = { outcome: "released", detail: "its content is lost, so it is now empty" } as const;
const EDITS_ACCEPTED = {
  outcome: "released",
  detail: "its earlier content is lost, and its later edits stay",
} as const;
const LOSS_KEPT = {
  outcome: "kept",
  detail: "its content is lost; release it at a writer with free disk space",
} as const;

export interface QuarantinedDocument {
  readonly name: string;
  readonly reason: "damaged" | "failed";
  /** Undefined if the damage was found before this process started. */
  readonly sinceMs: number | undefined;
  /** What is damaged, or what was thrown. */
  readonly detail: string;
  /**
   * `comparing`: repairing from a linked peer. `waiting`: no peer is linked to repair from. `retrying`: reopens at
   * `retryAtMs`.
   */
  readonly healing: "comparing" | "waiting" | "retrying";
  readonly retryAtMs: number | undefined;
}

export interface QuarantineParts {
  readonly store: Store;
  readonly tree: SetTree;
  readonly catalog: Catalog;
  readonly isolation: Isolation;
  readonly repairs: Repairs;
  readonly records: RecordCheck;
  readonly links: Links;
  readonly emit: (effect: Effect) => void;
}

export class Quarantine {
  readonly #parts: QuarantineParts;

  constructor(parts: QuarantineParts) {
    this.#parts = parts;
  }

  list(now: number): QuarantinedDocument[] {
    const { store, isolation, repairs, links } = this.#parts;
    const failed = isolation.list(now);
    const names = new Set(failed.map(({ name }) => name));
    const healing = links.open().some(({ feedsUs }) => feedsUs) ? "comparing" : "waiting";
    const damaged = store.listQuarantined(Number.MAX_SAFE_INTEGER).filter((name) => !names.has(name));
    return [
      ...failed.map(
        ({ name, sinceMs, untilMs, detail }) =>
          ({ name, reason: "failed", sinceMs, detail, healing: "retrying", retryAtMs: untilMs }) as const,
      ),
      ...damaged.map((name) => {
        const { sinceMs, detail = "a damaged row was quarantined" } = repairs.found.get(name) ?? {};
        return { name, reason: "damaged", sinceMs, detail, healing, retryAtMs: undefined } as const;
      }),
    ];
  }

  /** Number of failed documents, which the store's counts do not include. */
  failed(now: number): number {
    return this.#parts.isolation.list(now).length;
  }

  /** Stages what replicates of a release. Call the result after the commit. */
  release({ request, name }: ReleaseDocument, now: number): (then: number) => void {
    const row = this.#parts.store.readDocument(name);
    const wasLost = row !== undefined && hasOpenLoss(row);
    if (wasLost) this.#parts.repairs.acceptLoss(name, now);
    return (then) => {
      let result = this.#release(name, then);
      if (result.outcome !== "kept" && this.#hasOpenLoss(name)) result = LOSS_KEPT;
      else if (wasLost && result.outcome === "none") result = isLost(row) ? LOSS_ACCEPTED : EDITS_ACCEPTED;
      this.#parts.emit({ type: "released", request, ...result });
    };
  }

  #hasOpenLoss(name: string): boolean {
    const row = this.#parts.store.readDocument(name);
    return row !== undefined && hasOpenLoss(row);
  }

  #release(name: string, now: number): { readonly outcome: "released" | "kept" | "none"; readonly detail: string } {
    const { store, isolation, catalog } = this.#parts;
    const wasClosed = isolation.closed(name, now) !== undefined;
    const known = store.readDocument(name);
    if (known === undefined && !wasClosed && catalog.peek(name)?.isFenceLost === true) return this.#giveUp(name);
    if (!wasClosed && known?.quarantined !== true) return { outcome: "none", detail: "it is not in quarantine" };
    isolation.open(name);
    // The cached entry may be the cause, so reload the document from disk.
    catalog.evict(name);
    let fault: string | undefined;
    const opened = isolation.guard(name, now, () => (fault = this.#mend(name, now)));
    if (!opened) fault = isolation.closed(name, now)?.detail ?? "it failed again";
    if (fault !== undefined) return { outcome: "kept", detail: fault };
    return { outcome: "released", detail: wasClosed ? "its stored rows are intact" : "the remaining rows are intact" };
  }

  /** Releases a name whose record is lost. */
  #giveUp(name: string): { readonly outcome: "released" | "kept"; readonly detail: string } {
    if (!this.#parts.records.mend()) return { outcome: "kept", detail: "there is no disk space to record the repair" };
    this.#parts.catalog.evict(name);
    return { outcome: "released", detail: "its record is lost, so it starts as a new document" };
  }

  /** Rechecks a document and clears its quarantine flag. Returns the reason if that is not possible. */
  #mend(name: string, now: number): string | undefined {
    const { store, tree, catalog, repairs } = this.#parts;
    const entry = catalog.entry(name, now);
    const fault = (): string | undefined => {
      const row = store.readDocument(name);
      return row === undefined
        ? undefined
        : checkDocument(store, tree, catalog.key, { ...row, isFenceLost: false, quarantined: false })?.what;
    };
    const damage = fault();
    if (damage !== undefined) {
      if (!catalog.rebuild(entry, damage)) return `${damage}; there is no disk space to save the rebuilt document`;
      const left = fault();
      if (left !== undefined) return left;
    }
    if (store.readDocument(name)?.quarantined !== true) return undefined;
    return repairs.release(name, now) ? undefined : "there is no disk space to record the repair";
  }
}
