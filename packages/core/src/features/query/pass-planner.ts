/**
 * Decides which stale documents the next pass projects. A document is indexed whole however little has changed, so
 * deferring one that is being edited saves most of the work.
 *
 * 1. The prefixes that queries wait for take turns with all other work, so neither can starve the other.
 * 2. Work that something waits for, imports and overdue changes do not depend on the budget.
 * 3. Each demand ends at a fixed sequence, so it is met however fast the documents keep changing.
 */
import type { ArrivalSequence } from "@yarrow/replica";
import type { DocumentSize, IndexBudget } from "./index-budget.ts";
import { IMPORT_DOCUMENTS_MIN, PASS_DOCUMENTS_MAX } from "./query-limits.ts";
import type { StaleDocument, StaleDocuments, StaleKind } from "./stale-documents.ts";

/** A sequence for each prefix. */
export type PrefixSequences = ReadonlyMap<string, ArrivalSequence>;

/** What the main thread asks for. */
export interface Demand {
  /** The changes that queries wait for, beginning with the oldest query. */
  readonly prefixes: PrefixSequences;
  /** Something waits for all changes up to this sequence. */
  readonly awaitedThrough: ArrivalSequence;
  /** The changes up to this sequence are projected as far as the budget allows. */
  readonly offeredThrough: ArrivalSequence;
  /** Those up to this one cannot be deferred any longer. */
  readonly overdueThrough: ArrivalSequence;
}

export interface Plan {
  /** A size stands for background work, which counts against the budget. */
  readonly purpose: "prefixes" | "everything" | "import" | DocumentSize;
  /** The pass takes as many as fit, in this order. */
  readonly documents: readonly StaleDocument[];
}

export interface Outcome {
  /** How far the awaited prefixes are projected. */
  readonly reached: PrefixSequences;
  /** Another pass should follow immediately. */
  readonly more: boolean;
  /** The budget holds back some of the offered changes. */
  readonly isDeferring: boolean;
}

export class PassPlanner {
  readonly #budget: IndexBudget;
  #prefixes = new Map<string, ArrivalSequence>();
  #awaitedThrough: ArrivalSequence = 0;
  #offeredThrough: ArrivalSequence = 0;
  #overdueThrough: ArrivalSequence = 0;
  #importThrough: ArrivalSequence = 0;
  #turn: "prefixes" | "others" = "prefixes";

  constructor(budget: IndexBudget) {
    this.#budget = budget;
  }

  /** Replaces the previous demand, so that the prefixes of cancelled queries are forgotten. */
  demand({ prefixes, awaitedThrough, offeredThrough, overdueThrough }: Demand): void {
    this.#prefixes = new Map(prefixes);
    this.#offeredThrough = offeredThrough;
    this.#overdueThrough = overdueThrough;
    this.hurry(awaitedThrough);
  }

  /** Defers no change up to this sequence. */
  hurry(through: ArrivalSequence): void {
    this.#awaitedThrough = Math.max(this.#awaitedThrough, through);
  }

  /** Whether a pass is worth its snapshot. With hundreds of busy spaces, the snapshots alone would exceed the budget. */
  needsPass(stale: StaleDocuments): boolean {
    const isRequired = stale.currentThrough("") < Math.max(this.#awaitedThrough, this.#overdueThrough);
    const mayBeImport = this.#offeredThrough - stale.readThrough >= PASS_DOCUMENTS_MAX;
    return this.#budget.allows("small") || isRequired || mayBeImport || this.#hasWork(stale);
  }

  plan(stale: StaleDocuments, kindOf: (name: string) => StaleKind): Plan {
    if (stale.size >= IMPORT_DOCUMENTS_MIN) this.#importThrough = stale.readThrough;
    if (this.#prefixes.size === 0 || this.#turn === "others") {
      const plan = this.#planRequired(stale) ?? this.#planBackground(stale, kindOf);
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
    const more = this.#hasWork(stale);
    if (!more) this.#turn = "prefixes";
    const isDeferring = more
      ? !stale.list("", this.#offeredThrough).every(this.#eligibility())
      : stale.currentThrough("") < this.#offeredThrough;
    return { reached, more, isDeferring };
  }

  #hasWork(stale: StaleDocuments): boolean {
    if (this.#prefixes.size > 0 || stale.hasUnreadRows || this.#planRequired(stale) !== undefined) return true;
    return stale.list("", this.#offeredThrough).some(this.#eligibility());
  }

  #planRequired(stale: StaleDocuments): Plan | undefined {
    const documents = stale.list("", Math.max(this.#importThrough, this.#awaitedThrough));
    const [oldest] = documents;
    return oldest && { purpose: oldest.since <= this.#importThrough ? "import" : "everything", documents };
  }

  /** Small documents go first while they are within the budget. Otherwise the oldest change decides the kind. */
  #planBackground(stale: StaleDocuments, kindOf: (name: string) => StaleKind): Plan {
    const offered = stale.list("", this.#offeredThrough);
    for (const document of offered) document.kind ??= kindOf(document.name);
    const eligible = offered.filter(this.#eligibility());
    const small = this.#budget.allows("small") ? eligible.find(({ kind }) => kind === "small") : undefined;
    const kind = (small ?? eligible[0])?.kind ?? "small";
    const documents = eligible.filter((document) => document.kind === kind);
    return { purpose: kind === "new" ? "import" : kind, documents };
  }

  /** Returns a test of whether a document may be projected now. One of unknown kind may be new. */
  #eligibility(): (document: StaleDocument) => boolean {
    const isAllowed = { new: true, small: this.#budget.allows("small"), large: this.#budget.allows("large") };
    return ({ kind = "new", since }) => isAllowed[kind] || since <= this.#overdueThrough;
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
