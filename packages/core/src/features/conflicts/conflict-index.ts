/** Knows which documents have open conflicts, and reports each new one. It is a handler of the queue of names. */
import { isDeepStrictEqual } from "node:util";
import type { RunPosition } from "../../api/authors.ts";
import type { Conflict } from "../../api/conflicts.ts";
import { performance } from "../../base/time/performance.ts";
import { isLedger, ledgerRecord } from "../../companions/conflict-ledger.ts";
import { incarnationOf } from "../../documents/reader.ts";
import { KEPT_PREFIX, keptRecord, listAll, ownerKeyOf } from "../../companions/records.ts";
import { isReservedName } from "@yarrow/replica";
import type { Kernel } from "../../documents/kernel.ts";
import type { Change, DueNames, Handler, Work } from "../../engine/name-queue.ts";
import type { Closing } from "./closings.ts";
import { SEARCH_RETRY_MAX_MS } from "./limits.ts";
import type { Listed } from "./list-conflicts.ts";

export interface IndexParts extends Pick<Kernel, "store" | "queue"> {
  readonly onConflict: (conflict: Conflict) => void;
}

/** What the index remembers of a conflict. */
export interface Summary extends Pick<Conflict, "id" | "by"> {
  readonly unlisted: number | undefined;
  /** That of its text, which grows if its author writes more. */
  readonly length: number;
  /** The key of an overwritten value. */
  readonly field: string | number | undefined;
  /** Where a joined word begins, which changes if its paragraph is moved. */
  readonly word: RunPosition | undefined;
}

/** How long a record waits for its document to arrive. */
const WAIT_MAX_MS = 600_000;
/** The least time between two readings of a document that is edited while it has rivals, or has many dismissals. */
const REREAD_MS = 2_000;
/** How long a document is still read after its last joined word has gone. A user may have cut it, and will paste it. */
const WORD_RETURN_MS = 600_000;

export class ConflictIndex implements Handler {
  readonly takesBatches: boolean = true;
  readonly due: DueNames;
  readonly #parts: IndexParts;
  readonly #list: (name: string) => Promise<Listed>;
  readonly #open = new Map<string, readonly Summary[]>();
  /** For each document with rivals, when it was last read. */
  readonly #withRivals = new Map<string, number>();
  /** For each document whose joined words are all gone, since when. */
  readonly #wordsGone = new Map<string, number>();
  readonly #closings = new Map<string, Map<string, Closing>>();
  /** The documents of which only the ledger has changed since a dismissal that needed no reading, and the time of that. */
  readonly #dismissedAtMs = new Map<string, number>();
  readonly #failed = new Set<string>();
  readonly #partial = new Set<string>();
  readonly #withLedger = new Set<string>();
  /** Documents whose conflicts were there before this process started, and are not reported again. */
  readonly #old = new Set<string>();
  /** Documents in which this peer has found a conflict since their last reading. */
  readonly #foundHere = new Set<string>();
  readonly #listeners = new Set<(name: string, count: number) => void>();
  #total = 0;

  constructor(parts: IndexParts, list: (name: string) => Promise<Listed>) {
    this.#parts = parts;
    this.#list = list;
    this.due = parts.queue.register("conflicts", this);
  }

  get total(): number {
    return this.#total;
  }

  get names(): Iterable<string> {
    return this.#open.keys();
  }

  /** The documents whose latest reading has failed. */
  get failed(): ReadonlySet<string> {
    return this.#failed;
  }

  /** The documents whose latest reading may lack conflicts, because they are damaged. */
  get partial(): ReadonlySet<string> {
    return this.#partial;
  }

  of(name: string): readonly Summary[] {
    return this.#open.get(name) ?? [];
  }

  onChanged(listener: (name: string, count: number) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  hasLedger(name: string): boolean {
    return this.#withLedger.has(name);
  }

  /** Undefined if the conflict needs a reading to be dismissed. Otherwise, the next reading is put off. */
  beginClosing(name: string, id: string): Closing | undefined {
    const isCurrent = this.due.after(name) === undefined || this.#dismissedAtMs.has(name);
    const closing = isCurrent ? this.#closings.get(name)?.get(id) : undefined;
    if (closing === undefined) return undefined;
    if (!this.#dismissedAtMs.has(name)) this.#dismissedAtMs.set(name, performance.now());
    return closing;
  }

  /** Call it when the writes of a closing are committed. */
  endClosing(name: string, { ids }: Closing): void {
    // The edit of a restore has not outdated the other closings.
    if (!this.#dismissedAtMs.has(name)) this.#dismissedAtMs.set(name, performance.now());
    const closings = this.#closings.get(name);
    const closed = new Set(this.of(name).filter(({ id }) => closings?.get(id)?.ids === ids));
    for (const { id } of closed) closings!.delete(id);
    this.#set(
      name,
      this.of(name).filter((one) => !closed.has(one)),
    );
  }

  /** Call when a search of this peer has recorded a conflict. */
  noteFound(name: string): void {
    this.#dismissedAtMs.delete(name);
    if (this.due.after(name) === undefined) return;
    this.#foundHere.add(name);
    // A leaving peer may have set the name aside.
    this.due.add(name, Number.MAX_SAFE_INTEGER);
  }

  /** Every writer reports the conflicts that it receives. The searcher must still learn of a new ledger. */
  isDoneElsewhere(name: string): boolean {
    if (this.#foundHere.has(name)) return false;
    return isReservedName(name) || this.hasLedger(name) || incarnationOf(this.#parts.store, ledgerRecord(name)) === 0;
  }

  unfinished(): string[] {
    const names = listAll(this.#parts.store, KEPT_PREFIX).flatMap(({ name }) => this.#ownerOf(name) ?? name);
    for (const name of names) if (this.due.after(name) === undefined && !this.#open.has(name)) this.#old.add(name);
    return names;
  }

  dueAfter({ name, kind }: Change): string[] {
    if (!isReservedName(name)) {
      this.#dismissedAtMs.delete(name);
      return this.#withRivals.has(name) || (kind === "erased" && this.#open.has(name)) ? [name] : [];
    }
    const version = /\/(?:about|state)\/(v[0-9a-f]{24})$/.exec(name)?.[1];
    const isRecord = name.startsWith(KEPT_PREFIX);
    if (kind === "merged" || (!isRecord && version === undefined && !isLedger(name))) return [];
    const owner = this.#ownerOf(name);
    if (owner === undefined) return isRecord ? [name] : [];
    if (version !== undefined && incarnationOf(this.#parts.store, keptRecord(owner, version)) === 0) return [];
    this.#old.delete(owner);
    if (!isLedger(name)) this.#dismissedAtMs.delete(owner);
    if (this.#withRivals.has(owner)) this.#withRivals.set(owner, -REREAD_MS);
    return [owner];
  }

  async handle(name: string, work: Work): Promise<boolean> {
    const { store, onConflict } = this.#parts;
    await store.syncs.synced();
    if (isReservedName(name)) {
      const owner = this.#ownerOf(name);
      if (owner !== undefined) this.due.add(owner, store.lastSequence());
      return owner !== undefined || work.ageMs > WAIT_MAX_MS;
    }
    if (incarnationOf(store, ledgerRecord(name)) > 0) this.#withLedger.add(name);
    const lastMs = this.#dismissedAtMs.get(name) ?? this.#withRivals.get(name) ?? -REREAD_MS;
    if (!work.isAwaited && performance.now() < lastMs + REREAD_MS) return false;
    this.#dismissedAtMs.delete(name);
    // Set beforehand, so that an edit during the reading makes the name due again.
    this.#withRivals.set(name, performance.now());
    const isOld = this.#old.delete(name);
    this.#foundHere.delete(name);
    const { conflicts, hasRivals, hasWords, isPartial, rejoined, closings } = await this.#list(name).catch(
      (error: unknown) => {
        this.#failed.add(name);
        // Each such attempt fills the peer's memory.
        if ((error as { code?: unknown }).code === "YARROW_DOCUMENT_TOO_LARGE")
          work.retryMs = Math.min(SEARCH_RETRY_MAX_MS, work.ageMs);
        throw error;
      },
    );
    this.#failed.delete(name);
    if (isPartial) this.#partial.add(name);
    else this.#partial.delete(name);
    const goneMs = this.#wordsGone.get(name) ?? performance.now();
    const awaitsWord = hasWords && !hasRivals && performance.now() < goneMs + WORD_RETURN_MS;
    if (awaitsWord) this.#wordsGone.set(name, goneMs);
    else this.#wordsGone.delete(name);
    if (!hasRivals && !awaitsWord) this.#withRivals.delete(name);
    if (closings.size > 0) this.#closings.set(name, new Map(closings));
    else this.#closings.delete(name);
    const before = this.of(name);
    this.#set(name, conflicts.map(summaryOf));
    const known = new Set([...before.map(({ id }) => id), ...rejoined]);
    for (const conflict of conflicts) if (!isOld && !known.has(conflict.id)) onConflict(conflict);
    return true;
  }

  #set(name: string, after: readonly Summary[]): void {
    const before = this.of(name);
    this.#total += after.length - before.length;
    if (after.length === 0) this.#open.delete(name);
    else this.#open.set(name, after);
    if (!isDeepStrictEqual(before, after)) for (const listener of this.#listeners) listener(name, after.length);
  }

  #ownerOf(reserved: string): string | undefined {
    const key = ownerKeyOf(reserved);
    return key && this.#parts.store.readDocumentByKey(key)?.name;
  }
}

function summaryOf({ id, by, kind, path, text, word, unlisted }: Conflict): Summary {
  const field = kind === "overwritten" ? path?.at(-1) : undefined;
  return { id, by, length: text.length, field, word: word?.from, unlisted };
}
