/**
 * Decides which stale documents the next pass projects. A document is indexed whole however little has changed, so
 * deferring one that is being edited saves most of the work and of the writes to disk.
 *
 * 1. The prefixes that queries wait for take turns with all other work, so neither can starve the other.
 * 2. A change is projected only if something waits for it, if it belongs to an import, or if it is overdue.
 * 3. Each demand ends at a fixed sequence, so it is met however fast the documents keep changing.
 */
import type { ArrivalSequence } from "@yarrow/replica";
import { IMPORT_DOCUMENTS_MIN, IMPORT_NEW_DOCUMENTS_MIN, PASS_DOCUMENTS_MAX } from "./query-limits.ts";
import type { StaleDocument, StaleDocuments } from "./stale-documents.ts";

/** A sequence for each prefix. */
export type PrefixSequences = ReadonlyMap<string, ArrivalSequence>;

/** What the main thread asks for. */
export interface Demand {
  /** The changes that queries wait for, beginning with the oldest query. */
  readonly prefixes: PrefixSequences;
  /** Something waits for all changes up to this sequence. */
  readonly awaitedThrough: ArrivalSequence;
  /** The changes up to this sequence cannot be deferred any longer. */
  readonly overdueThrough: ArrivalSequence;
}

export interface Plan {
  readonly purpose: "prefixes" | "everything" | "import" | "overdue";
  /** The pass takes as many as fit, in this order. */
  readonly documents: readonly StaleDocument[];
}

export interface Outcome {
  /** How far the awaited prefixes are projected. */
  readonly reached: PrefixSequences;
  /** Another pass should follow immediately. */
  readonly more: boolean;
  /** Some changes are left until something needs them. */
  readonly isDeferring: boolean;
}

export class PassPlanner {
  #prefixes = new Map<string, ArrivalSequence>();
  #awaitedThrough: ArrivalSequence = 0;
  #overdueThrough: ArrivalSequence = 0;
  /** An import covers all documents that changed up to the first of these, and the new ones up to the second. */
  #importThrough: ArrivalSequence = 0;
  #newImportThrough: ArrivalSequence = 0;
  #turn: "prefixes" | "others" = "prefixes";

  /** Replaces the previous demand, so that the prefixes of cancelled queries are forgotten. */
  demand({ prefixes, awaitedThrough, overdueThrough }: Demand): void {
    this.#prefixes = new Map(prefixes);
    this.#overdueThrough = overdueThrough;
    this.hurry(awaitedThrough);
  }

  /** Defers no change up to this sequence. */
  hurry(through: ArrivalSequence): void {
    this.#awaitedThrough = Math.max(this.#awaitedThrough, through);
  }

  plan(stale: StaleDocuments, isNew: (name: string) => boolean): Plan {
    this.#detectImport(stale, isNew);
    if (this.#prefixes.size === 0 || this.#turn === "others") {
      const plan = this.#planOthers(stale);
      this.#turn = "prefixes";
      if (plan.documents.length > 0 || this.#prefixes.size === 0) return plan;
    }
    this.#turn = "others";
    const lists = [...this.#prefixes].map(([prefix, through]) => stale.list(prefix, through));
    return { purpose: "prefixes", documents: interleave(lists) };
  }

  /** Call it after each pass. */
  finish(stale: StaleDocuments): Outcome {
    const reached = new Map<string, ArrivalSequence>();
    for (const [prefix, through] of this.#prefixes) {
      const current = stale.currentThrough(prefix);
      reached.set(prefix, current);
      const isAtEndOfLog = current === stale.readThrough && !stale.hasUnreadRows;
      if (current >= through || isAtEndOfLog) this.#prefixes.delete(prefix);
    }
    const more = this.#prefixes.size > 0 || stale.hasUnreadRows || this.#planOthers(stale).documents.length > 0;
    if (!more) this.#turn = "prefixes";
    const isDeferring = stale.list("", stale.readThrough).some((document) => this.#purposeOf(document) === undefined);
    return { reached, more, isDeferring };
  }

  #detectImport(stale: StaleDocuments, isNew: (name: string) => boolean): void {
    if (stale.size >= IMPORT_DOCUMENTS_MIN) this.#importThrough = stale.readThrough;
    else if (stale.size >= IMPORT_NEW_DOCUMENTS_MIN) {
      const documents = stale.list("", stale.readThrough);
      for (const document of documents) document.isNew ??= isNew(document.name);
      const created = documents.filter((document) => document.isNew === true);
      if (created.length >= IMPORT_NEW_DOCUMENTS_MIN) this.#newImportThrough = stale.readThrough;
    }
  }

  /** The oldest change that is due decides the purpose. */
  #planOthers(stale: StaleDocuments): Plan {
    const documents = stale.list("", stale.readThrough).filter((document) => this.#purposeOf(document) !== undefined);
    const [oldest] = documents;
    return { purpose: (oldest && this.#purposeOf(oldest)) ?? "overdue", documents };
  }

  /** Rule 2, apart from the prefixes. Undefined if the document stays deferred. */
  #purposeOf({ since, isNew }: StaleDocument): Plan["purpose"] | undefined {
    if (since <= this.#importThrough) return "import";
    if (since <= this.#awaitedThrough) return "everything";
    if (since <= this.#overdueThrough) return "overdue";
    return isNew === true && since <= this.#newImportThrough ? "import" : undefined;
  }
}

/** Takes one document from each list in turn, so that a wide prefix does not hold up a narrow one. */
function interleave(lists: readonly (readonly StaleDocument[])[]): StaleDocument[] {
  const documents = new Set<StaleDocument>();
  for (let index = 0; documents.size < PASS_DOCUMENTS_MAX; index++) {
    const next = lists.flatMap((list) => list[index] ?? []);
    if (next.length === 0) break;
    for (const document of next) documents.add(document);
  }
  return [...documents];
}
