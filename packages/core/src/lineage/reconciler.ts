/**
 * Finishes deletions, renames and erasures on this peer, whichever peer started them. It runs when a fact about a name
 * arrives and after a start, asks `plan.ts` what remains to be done, and does it.
 *
 * 1. The history of a name is not pruned while work on it is due, because it may hold the only copy of some edits.
 * 2. The stored log position is never past a change whose work is due, so a restart finds that work again.
 * 3. Peers on which nothing is deleted or renamed only move that position.
 */
import { performance } from "node:perf_hooks";
import { setImmediate as nextTurn } from "node:timers/promises";
import { YarrowError } from "@yarrow/protocol";
import type { DocumentKey, Incarnation } from "@yarrow/protocol";
import { isReservedName } from "@yarrow/replica";
import type { ArrivalSequence, DocumentRow, Fact } from "@yarrow/replica";
import type { AuthorRecorder } from "../authors/author-recorder.ts";
import type { Problems } from "../base/problems.ts";
import { LINEAGE_PREFIX, ownerKeyOf } from "../companions/records.ts";
import { mergeState } from "../documents/merge-state.ts";
import type { MergeHost } from "../documents/merge-state.ts";
import type { RunTask, TaskRunner } from "../engine/tasks.ts";
import type { SqliteStore } from "../store/sqlite-store.ts";
import { readIfSmall } from "./bounded-store.ts";
import { plan as planNow } from "./plan.ts";
import type { TASKS } from "./plan.ts";
import type { Plan } from "./planning.ts";

/** How often work that has to wait is looked at. New work starts at once. */
const TICK_MS = 100;
/** The first and the longest pause before work that could not finish is tried again. */
const RETRY_MS = 250;
const RETRY_MAX_MS = 10_000;
/** Edits that exist only in the history are reported as a problem after this long. */
const AT_RISK_MS = 5_000;
/** How long edits wait for the record of a rename, whose peer may have been lost, before they are kept as a version. */
const OVERDUE_MS = 3_600_000;
/** How long work that is not about edits waits for missing records. A record that arrives later starts it again. */
const WAIT_MAX_MS = 600_000;
/** Plans per attempt. The largest set of versions needs about twenty. */
const ROUNDS_MAX = 64;
const MARK_INTERVAL_MS = 10_000;
const ROWS_PER_READ = 1_000;

export interface ReconcilerParts extends MergeHost {
  readonly store: SqliteStore;
  readonly tasks: TaskRunner;
  readonly recorder: AuthorRecorder;
  readonly problems: Problems;
  readonly assertOpen: () => void;
  /** Removes an incarnation from this peer's disk and archive. */
  readonly purge: (name: string, incarnation: Incarnation) => Promise<void>;
}

interface Due {
  /** Times are on the monotonic clock. */
  readonly sinceMs: number;
  atMs: number;
  /** The log position before the first change that made it due. */
  readonly after: ArrivalSequence;
  /** Counts the facts, so that one which arrives during the work is not forgotten. */
  facts: number;
  atRisk?: string | undefined;
}

export class Reconciler {
  readonly #parts: ReconcilerParts;
  readonly #plan: RunTask<typeof TASKS>;
  readonly #due = new Map<string, Due>();
  /** Keys of records whose document has not arrived yet, with the time when they were first seen. */
  readonly #unknown = new Map<DocumentKey, number>();
  #hasRecords = false;
  #hasNews = false;
  #isScanning = true;
  /** The log position up to which facts have arrived. Later rows may be committed, but not yet synced and announced. */
  #observed: ArrivalSequence = 0;
  #markedAtMs = 0;
  #timer: NodeJS.Timeout | undefined;
  #running: Promise<void> | undefined;
  #isClosed = false;

  constructor(parts: ReconcilerParts) {
    this.#parts = parts;
    this.#plan = parts.tasks.of("lineage");
    parts.store.heldHistory = () => this.#held();
  }

  /** Whether no work is due. */
  get isIdle(): boolean {
    return !this.#isScanning && this.#due.size === 0;
  }

  /** Whether work is under way or about to start, as opposed to waiting for something to arrive. */
  get isBusy(): boolean {
    const now = performance.now();
    return this.#running !== undefined || [...this.#due.values()].some(({ atMs }) => atMs <= now);
  }

  start(): void {
    const { store } = this.#parts;
    this.#hasRecords = store.listDocuments({ prefix: LINEAGE_PREFIX, limit: 1, include: "all" }).length > 0;
    this.#observed = store.lastSequence();
    this.#track(this.#scan(store.lineageMark.read() ?? 0, this.#observed));
  }

  observe(fact: Fact): void {
    if (fact.kind === "ended" && (!fact.isSettled || this.#hasRecords)) this.#changed(fact.name, fact.isSettled);
    else if (fact.kind === "reserved-changed") this.#reservedChanged(fact.name);
    else if (fact.kind === "committed") this.#committed();
    else if (fact.kind === "role") for (const name of this.#due.keys()) this.#add(name);
  }

  /** Does the work for these names now, as far as it can be done. Errors: those of a write. */
  async settle(names: readonly string[]): Promise<void> {
    const visited = new Set(names);
    for (const name of visited) for (const next of (await this.#reconcile(name)).next) visited.add(next);
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    clearTimeout(this.#timer);
    await this.#running;
  }

  /** A step can commit a deletion and prune the history before its facts arrive here. */
  #held(): string[] | "all" {
    if (this.#isScanning) return "all";
    const unannounced = this.#parts.store.listArrivals(this.#observed, Number.MAX_SAFE_INTEGER);
    return [...this.#due.keys(), ...unannounced.filter((row) => row.incarnation > 1).map((row) => row.name)];
  }

  /** Finds the work that the previous process may have left. */
  async #scan(after: ArrivalSequence, end: ArrivalSequence): Promise<void> {
    const { store } = this.#parts;
    for (let through = after; through < end;) {
      const rows = store.listArrivals(through, ROWS_PER_READ);
      const names = new Set(
        rows.filter((row) => row.incarnation > 1 || isReservedName(row.name)).map((row) => row.name),
      );
      for (const name of names) {
        if (isReservedName(name)) this.#reservedChanged(name);
        else this.#add(name);
      }
      through = rows.at(-1)?.sequence ?? end;
      await nextTurn();
      if (!this.#isClosed) await store.syncs.synced();
      if (this.#isClosed) return;
    }
    this.#isScanning = false;
  }

  #reservedChanged(reserved: string): void {
    const isRecord = reserved.startsWith(LINEAGE_PREFIX);
    this.#hasRecords ||= isRecord;
    const key = this.#hasRecords ? ownerKeyOf(reserved) : undefined;
    if (key === undefined) return;
    const owner = this.#parts.store.readDocumentByKey(key);
    if (owner !== undefined) return this.#changed(owner.name, !isRecord, owner);
    if (isRecord) this.#unknown.set(key, performance.now());
    this.#schedule();
  }

  /** `ifRelated`: there is no work unless the name has lineage records. */
  #changed(name: string, ifRelated: boolean, row?: DocumentRow): void {
    const { store } = this.#parts;
    if (ifRelated) {
      const prefix = `${LINEAGE_PREFIX}${(row ?? store.readDocument(name))?.key}/`;
      if (store.listDocuments({ prefix, limit: 1, include: "all" }).length === 0) return;
    }
    this.#add(name);
  }

  #add(name: string, after = this.#isScanning ? 0 : this.#observed): void {
    const now = performance.now();
    const due = this.#due.get(name) ?? { sinceMs: now, atMs: now, after, facts: 0 };
    due.atMs = Math.min(due.atMs, now);
    due.facts++;
    this.#due.set(name, due);
    this.#hasNews = true;
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isClosed || this.#running !== undefined) return;
    clearTimeout(this.#timer);
    if (this.#due.size === 0 && this.#unknown.size === 0) return;
    if (this.#hasNews) this.#track(this.#run());
    else this.#timer = setTimeout(() => this.#track(this.#run()), TICK_MS).unref();
  }

  #track(work: Promise<void>): void {
    clearTimeout(this.#timer);
    // Only a store that has failed can throw here, and that stops the peer.
    this.#running = work
      .catch(() => undefined)
      .then(() => {
        this.#running = undefined;
        this.#schedule();
      });
  }

  async #run(): Promise<void> {
    const { store, problems } = this.#parts;
    // A fact arrives while the engine performs a step's effects.
    await nextTurn();
    if (this.#isClosed) return;
    this.#hasNews = false;
    for (const [key, sinceMs] of this.#unknown) {
      const owner = store.syncs.peek(() => store.readDocumentByKey(key));
      if (owner !== undefined) this.#add(owner.name, 0);
      if (owner !== undefined || performance.now() - sinceMs > WAIT_MAX_MS) this.#unknown.delete(key);
    }
    for (const [name, due] of [...this.#due]) {
      if (this.#isClosed) return;
      if (due.atMs <= performance.now()) await this.#attempt(name, due);
    }
    const stuck = [...this.#due].filter(([, due]) => due.atRisk && performance.now() - due.sinceMs > AT_RISK_MS);
    const [name, due] = stuck[0] ?? [];
    if (due === undefined) return problems.end("unsaved");
    const others = stuck.length > 1 ? `; ${stuck.length - 1} more documents are affected` : "";
    problems.report(
      "unsaved",
      `edits to ${JSON.stringify(name)} are only in this peer's history: ${due.atRisk}${others}`,
    );
  }

  async #attempt(name: string, due: Due): Promise<void> {
    const { facts, sinceMs } = due;
    const ageMs = performance.now() - sinceMs;
    due.atMs = Number.POSITIVE_INFINITY;
    let isDone = false;
    try {
      const plan = await this.#reconcile(name, ageMs > OVERDUE_MS, (atRisk) => (due.atRisk = atRisk));
      // Names that were renamed in a circle depend on each other, so each is visited only once from here.
      await this.settle(plan.next.filter((next) => next !== name && !this.#due.has(next)));
      isDone = !plan.waits || (plan.atRisk === undefined && ageMs > WAIT_MAX_MS);
    } catch (error) {
      const detail = error instanceof YarrowError && error.code === "YARROW_FOLLOWER" ? "promote it" : String(error);
      due.atRisk &&= `${due.atRisk} (${detail})`;
    }
    if (isDone && due.facts === facts) this.#due.delete(name);
    else due.atMs = Math.min(due.atMs, performance.now() + Math.min(RETRY_MAX_MS, Math.max(RETRY_MS, ageMs / 4)));
  }

  /** Resolves to the last plan, which has nothing left to write. */
  async #reconcile(name: string, isOverdue = false, planned?: (atRisk: string | undefined) => void): Promise<Plan> {
    const { recorder, purge } = this.#parts;
    const [next, unwritable] = [new Set<string>(), new Set<string>()];
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const plan = await this.#planFor(name, isOverdue);
      planned?.(plan.atRisk);
      for (const other of plan.next) next.add(other);
      for (const incarnation of plan.purges) await purge(name, incarnation);
      const claims = plan.claims.filter((gathered) => !unwritable.has(gathered.name));
      if (plan.writes.length === 0 && claims.length === 0) {
        if (plan.waits && !this.#due.has(name)) this.#add(name, 0);
        return { ...plan, next: [...next] };
      }
      const refusal = this.#parts.handles.refusal();
      if (refusal !== undefined) throw new YarrowError(refusal.code, `${name}: ${refusal.detail}`);
      const writes = plan.writes.map((write) =>
        mergeState(this.#parts, write, { copies: 0 }, name).catch(unlessChanged),
      );
      const records = claims.map(async (gathered) => {
        if ((await recorder.write(gathered)) === "skipped") unwritable.add(gathered.name);
      });
      await Promise.all([...writes, ...records]);
    }
    throw new YarrowError("YARROW_TIMEOUT", `${name} keeps changing; this peer continues in the background`);
  }

  /** Small work is done in the next turn, so that peers hardly ever look equal while edits are still to be forwarded. */
  async #planFor(name: string, isOverdue: boolean): Promise<Plan> {
    const { store, handles, assertOpen } = this.#parts;
    await nextTurn();
    assertOpen();
    await handles.settled();
    await store.syncs.synced();
    assertOpen();
    const progress = { isOverdue, doneThrough: this.#due.get(name)?.after ?? 0 };
    return readIfSmall(store, (small) => planNow(small, name, progress)) ?? this.#plan("plan", name, progress);
  }

  #committed(): void {
    const { store } = this.#parts;
    this.#observed = store.lastSequence();
    if (performance.now() - this.#markedAtMs < MARK_INTERVAL_MS || !this.isIdle || this.#unknown.size > 0) return;
    this.#markedAtMs = performance.now();
    store.lineageMark.write(this.#observed);
  }
}

/** A write whose precondition has failed is simply planned again. */
function unlessChanged(error: unknown): void {
  if (!(error instanceof YarrowError) || error.code !== "YARROW_DOCUMENT_CHANGED") throw error;
}
