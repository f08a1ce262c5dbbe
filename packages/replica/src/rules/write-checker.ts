/** Checks users' writes against the application's rules, before anything is staged. `README.md` has the invariants. */
import type { Catalog } from "../catalog/catalog.ts";
import type { Encoder } from "../catalog/encoder.ts";
import type { Entry } from "../catalog/entry.ts";
import { storedBytes } from "../catalog/size-checks.ts";
import type { StagedChange } from "../catalog/staged-change.ts";
import { appliesTo, contributionOf } from "../document/lattice/absorb.ts";
import { countObjects } from "../document/encoding/count-objects.ts";
import type { UpdateObjects } from "../document/encoding/count-objects.ts";
import { cutFromClocks } from "../document/updates/cut-from-clocks.ts";
import { encodeDeleteSet } from "../document/encoding/delete-set.ts";
import type { DeleteSet } from "../document/encoding/delete-set.ts";
import { memoryOfContent, memoryToApply } from "../document/encoding/memory-estimate.ts";
import { isReservedName } from "../document/names/reserved-names.ts";
import type { ScannedUpdate } from "../document/encoding/scan-update.ts";
import type { Effect } from "../effect.ts";
import type { Actor, SubscriberId, UserActor } from "../event.ts";
import type { Isolation } from "../quarantine/isolation.ts";
import { AWAITS_REFILL } from "../quarantine/lost-gate.ts";
import { isLost } from "../catalog/lost.ts";
import type { Store } from "../store.ts";
import { MarkupTooLargeError } from "./json-view.ts";
import type { Proposed, Roots } from "./json-view.ts";
import {
  CHECKED_BYTES_MAX,
  CHECKED_MEMORY_PERCENT,
  CHECK_LOAD_FACTOR,
  CHECK_MS,
  CHECK_PER_MIB_MS,
  LOAD_BYTES_MIN,
  RELOAD_TIME_PERCENT,
} from "./limits.ts";
import { mergedDeletions } from "./merged-deletions.ts";
import type { Clocks, Deleted } from "./merged-deletions.ts";
import { ViewBudget } from "./view-budget.ts";
import { ViewCache, bytesOf, emptyView, memoryOf } from "./view-cache.ts";
import type { Loaded } from "./view-cache.ts";
import { WasteLimiter } from "./waste-limiter.ts";

/** The application's rules, as the I/O layer provides them. */
export interface Rules {
  covers(name: string): boolean;
  /** Returns the reason for a refusal. It never throws. */
  judge(write: {
    readonly name: string;
    readonly by: UserActor;
    readonly before: Roots | undefined;
    readonly after: Roots | undefined;
  }): string | undefined;
  /** Runs `work`, interrupts it after `timeoutMs`, and returns its processor time in ms. Default: no limit. */
  readonly timed?: (work: () => void, timeoutMs: number) => number;
  /** The memory for loaded documents. Default: no limit. */
  readonly budget?: ViewBudget;
}

export interface Refusal {
  readonly code: "YARROW_WRITE_REFUSED" | "YARROW_PEER_BUSY" | "YARROW_DOCUMENT_QUARANTINED";
  readonly detail: string;
}

export interface CheckedWrite {
  readonly by: Actor;
  /** Undefined for a deletion. */
  readonly update: ScannedUpdate | undefined;
  /** The update begins a later incarnation, so the present content does not count. */
  readonly isNew?: boolean;
  readonly isTrial?: boolean | undefined;
  readonly subscriber?: SubscriberId;
  /** For a session's whole state: the clocks that it had seen when its edits stopped being stored. */
  readonly seen?: Clocks | undefined;
}

export interface Verdict {
  readonly refusal?: Refusal;
  /** Call it once the update is staged, so that its document stays loaded. */
  readonly onStaged?: () => void;
  /** With `seen`: see `merged-deletions.ts`. */
  readonly merged?: DeleteSet | undefined;
  /** If a rule has refused the update: what it would have deleted. */
  readonly deleted?: Deleted | undefined;
}

export interface WriteCheckerParts {
  readonly rules?: Rules | undefined;
  readonly lacksRules?: (() => boolean) | undefined;
  readonly store: Store;
  readonly catalog: Catalog;
  readonly encoder: Encoder;
  readonly isolation: Isolation;
  readonly emit: (effect: Effect) => void;
  readonly later: (task: (now: number) => void) => void;
}

/** One write on its way through the check. */
interface Check {
  readonly staged: StagedChange;
  readonly by: UserActor;
  readonly exists: boolean;
  /** The new part of the update. Undefined for a deletion. */
  readonly update: Uint8Array | undefined;
  readonly seen: Clocks | undefined;
  /** By how much the timeouts are extended. */
  stretch: number;
  /** Processor time so far, and that of the update alone. */
  spentMs: number;
  updateMs: number;
}

export const INCOMPLETE: Refusal = refused("the write depends on changes that this peer does not have");
// Released clients recognize the next two refusals by their first words, which must therefore never change.
const TOO_LARGE = refused(`a document under a rule can have at most ${CHECKED_BYTES_MAX} bytes`);
const NO_MEMORY = refused("the write or its document needs more memory than this peer has for checking it");
const TOO_COMPLEX = refused("the write or its document takes too long to check");
const UNREADABLE = refused("the write or its document is not well-formed Yjs content");
const HIDDEN: { readonly [Kind in Proposed]?: Refusal } = {
  mixed: refused("a root must be only one of a map, an array, a text and XML"),
  misplaced: UNREADABLE,
  prototype: refused('the key "__proto__" cannot hold an object'),
};
/** The operator may delete a document despite these. */
const UNCHECKABLE: ReadonlySet<Refusal | undefined> = new Set([TOO_LARGE, NO_MEMORY, TOO_COMPLEX, UNREADABLE]);
const BUSY: Refusal = {
  code: "YARROW_PEER_BUSY",
  detail: "this user's writes took too long to check; try again later",
};
const STARVED: Refusal = { code: "YARROW_PEER_BUSY", detail: "the machine is too busy to check it; try again later" };
const CROWDED: Refusal = {
  code: "YARROW_PEER_BUSY",
  detail: "streams use the memory for checking it; try again later",
};
/** It is temporary, so that clients keep their edits and send them again. */
const RULES_MISSING: Refusal = { code: "YARROW_PEER_BUSY", detail: "this peer lacks its rules; try again later" };
const DAMAGED: Refusal = { code: "YARROW_DOCUMENT_QUARANTINED", detail: "the document is damaged on this peer" };
const LOST: Refusal = { code: "YARROW_DOCUMENT_QUARANTINED", detail: AWAITS_REFILL };

const UNCHECKED: Verdict = {};
const NO_CLOCKS: ReadonlyMap<number, number> = new Map();
/** Yjs may compare each new struct with every other. Up to this many pairs, that is too quick to need a timeout. */
const UNTIMED_PAIRS_MAX = 100_000;
const UNTIMED_BYTES_MAX = 64 * 1024;
/** Checking a document up to this size costs about as much as its request, so it has no rate limit. */
const SMALL_BYTES_MAX = 4_096;
/** A check also needs memory that it does not keep, most of all to escape XML. This is per byte of its document. */
const WORKING_FACTOR = 24;
/** Timeouts count elapsed time, so a check that has had too little of the processor is repeated with longer ones. */
const ATTEMPTS_MAX = 4;
const STRETCH_STEP_MAX = 4;
/** Counting takes linear time, so it is timed only to be measured. */
const COUNT_TIMEOUT_MS = 60_000;

export class WriteChecker {
  readonly #parts: WriteCheckerParts;
  readonly #views: ViewCache;
  readonly #waste = new WasteLimiter();
  readonly #budget: ViewBudget;
  /** Until then, no evicted document is loaded again for a user's edit. */
  #nextReloadAt = Number.NEGATIVE_INFINITY;

  constructor(parts: WriteCheckerParts) {
    this.#parts = parts;
    this.#budget = parts.rules?.budget ?? new ViewBudget(Number.POSITIVE_INFINITY);
    this.#views = new ViewCache(parts.store, parts.catalog, this.#budget);
  }

  /** Missing rules might cover any name. */
  covers(name: string): boolean {
    const { rules, lacksRules } = this.#parts;
    return (rules?.covers(name) ?? lacksRules?.()) === true && !isReservedName(name);
  }

  /** Judges a write against the stored and staged state of its document, and changes neither. */
  check(staged: StagedChange, write: CheckedWrite, now: number): Verdict {
    const { name } = staged.entry;
    if (write.by === "peer" || !this.covers(name)) return UNCHECKED;
    if (this.#parts.rules === undefined)
      return write.by.isOperator === true || isKnown(staged.entry, write) ? UNCHECKED : { refusal: RULES_MISSING };
    const verdict = this.#decide(staged, write, write.by, now);
    if (verdict.refusal?.code === "YARROW_WRITE_REFUSED")
      this.#parts.emit({ type: "observe", fact: { kind: "write-refused", name } });
    return verdict;
  }

  /** The time until which this actor's edits of a document should wait, so that other documents stay fast. */
  waitsUntil(name: string, by: Actor): number {
    const isPaced = this.#parts.rules !== undefined && by !== "peer" && by.isOperator !== true;
    const entry = isPaced ? this.#parts.catalog.peek(name) : undefined;
    return entry !== undefined && this.#views.wasEvicted(entry) ? this.#nextReloadAt : Number.NEGATIVE_INFINITY;
  }

  /** Returns the memory of its views to the budget, which outlives the replica. */
  unload(): void {
    this.#views.clear();
  }

  committed(change: StagedChange): void {
    if (this.#parts.rules !== undefined) this.#views.committed(change);
  }

  wake(now: number): void {
    if (this.#parts.rules !== undefined) this.#views.dropIdle(now);
  }

  #decide(staged: StagedChange, write: CheckedWrite, by: UserActor, now: number): Verdict {
    const { entry } = staged;
    const { name, alive, lattice } = entry;
    const exists = alive && write.isNew !== true;
    // The rule would judge an empty document, and the deletion would end the real one on the other peers.
    if (write.update === undefined && by.isOperator !== true && entry.row !== undefined && isLost(entry.row))
      return { refusal: LOST };
    let update: Uint8Array | undefined;
    if (write.update !== undefined) {
      const [clocks, contribution] = [exists ? lattice.stateVector : NO_CLOCKS, contributionOf(write.update)];
      if (exists && lattice.covers(contribution)) return UNCHECKED;
      if (!appliesTo(clocks, write.update)) return { refusal: INCOMPLETE };
      // This is what would be stored. Yjs would ignore a deleted struct that it knows, but the lattice counts it.
      update = cutFromClocks(write.update, clocks, encodeDeleteSet(contribution.deletes));
    }
    const account = by.user || (write.subscriber ?? "");
    const stored = exists ? storedBytes(entry, staged).all : 0;
    const bytes = stored + (update?.length ?? 0);
    const needsLoad = bytes - (this.#views.has(entry) ? stored : 0) > LOAD_BYTES_MIN;
    if (by.isOperator !== true && bytes > SMALL_BYTES_MAX && this.#waste.stops(account, name, needsLoad, now))
      return { refusal: BUSY };
    const isReload = exists && this.#views.wasEvicted(entry);
    const check: Check = { staged, by, exists, update, seen: write.seen, stretch: 1, spentMs: 0, updateMs: 0 };
    const verdict = fits(bytes, update) ? this.#judgeInTime(check) : { refusal: TOO_LARGE };
    const { refusal } = verdict;
    if (isReload) this.#nextReloadAt = now + ((check.spentMs - check.updateMs) * 100) / RELOAD_TIME_PERCENT;
    if (isReload || refusal === NO_MEMORY || refusal === CROWDED) this.#reportMemory(entry);
    if (by.isOperator === true) return update === undefined && UNCHECKABLE.has(refusal) ? UNCHECKED : verdict;
    // An accepted update counts only as far as it is slower than its size explains.
    const excessMs = Math.max(0, check.updateMs - msForBytes(update?.length ?? 0) - CHECK_MS / 10);
    this.#waste.charge(account, name, refusal !== undefined || write.isTrial === true ? check.spentMs : excessMs, now);
    return verdict;
  }

  #judgeInTime(check: Check): Verdict {
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const verdict = this.#judge(check);
      if (verdict.refusal !== STARVED) return verdict;
    }
    return { refusal: STARVED };
  }

  #judge(check: Check): Verdict {
    const { staged, by, exists, update, seen } = check;
    const { name } = staged.entry;
    const loaded = this.#viewWithSpace(check);
    if ("code" in loaded) return { refusal: loaded };
    const { view } = loaded;
    // If the update is not staged, the next writer has to load the document again.
    if (update !== undefined) check.spentMs += loaded.loadMs;
    const behind = loaded.behind.splice(0);
    const follow = (): void => view.follow(behind);
    const unloaded = behind.length > 0 ? this.#run(check, loaded, behind, follow, CHECK_LOAD_FACTOR) : undefined;
    if (unloaded !== undefined) return { refusal: unloaded };
    const before = exists ? view.roots : undefined;
    const keep = (): void => this.#views.keep(staged, loaded);
    let merged: DeleteSet | undefined;
    let deleted: Deleted | undefined;
    if (update === undefined) keep();
    else {
      let proposed = "changed" as Proposed;
      const { spentMs } = check;
      const refusal = this.#run(check, loaded, [update], () => {
        proposed = view.propose(update, (transaction) => {
          deleted = transaction.deleteSet.clients;
          merged = seen && mergedDeletions(transaction, seen);
        });
      });
      check.updateMs = check.spentMs - spentMs;
      if (refusal !== undefined) return { refusal };
      if (HIDDEN[proposed] !== undefined) return { refusal: HIDDEN[proposed] };
      if (proposed === "same" && exists) return { onStaged: keep };
    }
    const reason = this.#parts.rules!.judge({ name, by, before, after: update && view.roots });
    if (reason !== undefined) return { refusal: refused(reason), deleted };
    return update === undefined ? UNCHECKED : { onStaged: keep, merged };
  }

  /** The document's view, with memory for its `behind` and the update. Nothing has been built if it refuses. */
  #viewWithSpace(check: Check): Loaded | Refusal {
    const { staged, exists } = check;
    const cached = exists ? this.#views.take(staged) : emptyView();
    const refusal = cached && this.#makeSpace(check, cached);
    if (cached !== undefined && (refusal === undefined || !exists)) return refusal ?? cached;
    // The estimate of a cached view includes what has been overwritten, so only that of a new one can refuse.
    const loaded = this.#views.read(staged);
    if (loaded === undefined) return this.#damaged(staged.entry.name);
    const final = this.#makeSpace(check, loaded);
    if (final !== undefined && cached !== undefined) this.#views.keep(staged, cached);
    return final ?? loaded;
  }

  /** Counts the view's `behind` and the update, and charges them to it if they fit. */
  #makeSpace(check: Check, loaded: Loaded): Refusal | undefined {
    const { update } = check;
    const objects = this.#count(check, update === undefined ? loaded.behind : [...loaded.behind, update]);
    if (objects === undefined) return STARVED;
    const budget = this.#budget;
    const needed = memoryOf(loaded) + memoryToApply(objects);
    if (needed > budget.bytesMax * (hasStructs(update) ? CHECKED_MEMORY_PERCENT / 100 : 1)) return NO_MEMORY;
    if (needed > budget.availableBytes) return CROWDED;
    loaded.bytes += objects.bytes;
    loaded.objects += objects.structs + objects.types + objects.values;
    loaded.contentBytes += memoryOfContent(objects);
    loaded.view.spareBytes = budget.makeSpace(needed + WORKING_FACTOR * loaded.bytes) - needed;
    return undefined;
  }

  /** A refusal needs nothing more, so this time must count too. Undefined if it has not finished. */
  #count(check: Check, updates: readonly Uint8Array[]): UpdateObjects | undefined {
    const { timed } = this.#parts.rules!;
    if (timed === undefined || bytesOf(updates) <= UNTIMED_BYTES_MAX) return countObjects(updates);
    let objects: UpdateObjects | undefined;
    check.spentMs += timed(() => (objects = countObjects(updates)), COUNT_TIMEOUT_MS);
    return objects;
  }

  /** Runs `work`, which applies these updates to the view, within `factor` times their time limit. */
  #run(
    check: Check,
    loaded: Loaded,
    updates: readonly Uint8Array[],
    work: () => void,
    factor = 1,
  ): Refusal | undefined {
    const bytes = bytesOf(updates);
    let outcome = TOO_COMPLEX as Refusal | undefined;
    const attempt = (): void => {
      try {
        work();
        outcome = undefined;
      } catch (error) {
        outcome = error instanceof MarkupTooLargeError ? NO_MEMORY : UNREADABLE;
      }
    };
    const { timed } = this.#parts.rules!;
    if (
      timed === undefined ||
      (bytes <= UNTIMED_BYTES_MAX && structsIn(updates) * loaded.objects <= UNTIMED_PAIRS_MAX)
    ) {
      attempt();
      return outcome;
    }
    const limitMs = (CHECK_MS + msForBytes(bytes)) * factor;
    const ms = timed(attempt, Math.ceil(limitMs * check.stretch));
    check.spentMs += ms;
    loaded.loadMs = Math.max(loaded.loadMs, ms);
    if (outcome !== TOO_COMPLEX || ms >= limitMs * 0.75) return outcome;
    check.stretch *= Math.min(STRETCH_STEP_MAX, limitMs / ms);
    return STARVED;
  }

  /** Reading the document after the commit starts its repair. */
  #damaged(name: string): Refusal {
    const { catalog, encoder, isolation, later } = this.#parts;
    later((then) => isolation.guard(name, then, () => encoder.parts(catalog.entry(name, then))));
    return DAMAGED;
  }

  #reportMemory({ name }: Entry): void {
    this.#parts.emit({ type: "observe", fact: { kind: "rules-lack-memory", name } });
  }
}

function isKnown({ alive, lattice }: Entry, { update, isNew }: CheckedWrite): boolean {
  return alive && isNew !== true && update !== undefined && lattice.covers(contributionOf(update));
}

function fits(bytes: number, update: Uint8Array | undefined): boolean {
  return bytes <= (hasStructs(update) ? 1 : 2) * CHECKED_BYTES_MAX;
}

function hasStructs(update: Uint8Array | undefined): boolean {
  return update !== undefined && update[0] !== 0;
}

function structsIn(updates: readonly Uint8Array[]): number {
  const { structs, splits } = countObjects(updates);
  return structs + splits;
}

function msForBytes(bytes: number): number {
  return (bytes / 2 ** 20) * CHECK_PER_MIB_MS;
}

function refused(detail: string): Refusal {
  return { code: "YARROW_WRITE_REFUSED", detail };
}
