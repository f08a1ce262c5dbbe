/**
 * The one way in which features react to changes in the background. A feature registers a handler, which says which
 * names a change makes due and does the work for one name. The queue owns everything else.
 *
 * 1. A handler's stored log position is never past a change whose work is due, so a restart finds that work again.
 *    Handlers must therefore tolerate being run twice.
 * 2. The history of a name is not pruned while work on it is due, because it may hold the only copy of some edits.
 * 3. Work that fails or waits is tried again, with growing pauses. If edits are at risk meanwhile, the problem `unsaved`
 *    lasts until no handler has such work left.
 * 4. Each handler works on one name or batch at a time, besides those that callers wait for, and never waits for
 *    another handler.
 * 5. A leaving peer neither starts nor waits for work that the other writers do too. That work stays due.
 */
import { YarrowError } from "@yarrow/protocol";
import { isReservedName } from "@yarrow/replica";
import type { ArrivalSequence, Fact } from "@yarrow/replica";
import { nextTurn, withoutContext } from "../base/time/background.ts";
import { messageOf } from "../base/errors/error-message.ts";
import type { Problems } from "../base/monitoring/problems.ts";
import type { Deadline, PartName, Scheduler } from "../base/time/scheduler.ts";
import type { LogMark } from "../store/metadata/log-mark.ts";
import type { SqliteStore } from "../store/sqlite-store.ts";

export interface Change {
  /** The stored name, which may be a reserved one. */
  readonly name: string;
  /**
   * Every commit is `written`. It may also be `erased`, `ended` (an incarnation has ended, or more is known about one
   * that has), `settled` (a deletion that had seen everything, or a new use of a deleted name) or `merged` (the update
   * may hide content, or be hidden). After a restart, `ended` also stands for `settled`, and every commit is `merged`.
   */
  readonly kind: "written" | "merged" | "ended" | "settled" | "erased";
  /** The row's log position, if the change is from before the start. */
  readonly replayed?: ArrivalSequence;
}

export interface Handler {
  /** Its stored log position. Without one, `unfinished` must find all work. */
  readonly mark?: LogMark;
  /** If no position is stored yet, it starts at the end of the log. */
  readonly skipsPast?: boolean;
  /** The pause between a change and its work, in which further changes gather. */
  readonly delayMs?: number;
  /** Small documents may be handled at the same time, so that they share their snapshots and commits. */
  readonly takesBatches?: boolean;
  /** The names that a change makes due. It runs for every commit, so it must be quick. */
  dueAfter(change: Change): Iterable<string>;
  /** The names that are due after a start or a promotion, whatever the log says. */
  unfinished?(): Iterable<string>;
  /** Whether the writers that receive the changes after this position can do the same work. The default is no. */
  isDoneElsewhere?(name: string, after: ArrivalSequence): boolean;
  /** Stores any further positions of the handler with the next transaction. */
  writeMarks?(): void;
  /** Resolves to false if the work waits for something to arrive. */
  handle(name: string, work: Work): Promise<boolean>;
}

export interface Work {
  /** The log position before the first change that made the name due. Later rows of the name are kept. */
  readonly after: ArrivalSequence;
  readonly ageMs: number;
  /** The handler sets it to the reason why edits exist only in the history until this work is done. */
  atRisk: string | undefined;
  /** A caller is waiting for the result. */
  readonly isAwaited: boolean;
  /** The handler may set it to the least pause before the next attempt. */
  retryMs?: number;
}

/** A handler's own part of the queue. */
export interface DueNames {
  add(name: string, after: ArrivalSequence): void;
  /** Undefined if the name is not due. */
  after(name: string): ArrivalSequence | undefined;
  size(): number;
  /** The log position up to which no work is due. It is 0 while the log is read after a start. */
  through(): ArrivalSequence;
  /** Attempts the work that is due for these names now, unless it is stuck. Never rejects: work that fails stays due. */
  finish(names: readonly string[] | ((name: string) => boolean)): Promise<void>;
}

/** The first and the longest pause before work that could not finish is tried again. */
const RETRY_MS = 250;
const RETRY_MAX_MS = 10_000;
/** The shortest sleep, so that many waiting names share their wake-ups. */
const TICK_MS = 100;
/** Edits that exist only in the history are reported as a problem after this long. */
const AT_RISK_MS = 5_000;
/** A handler that needs no worker thread lets waiting edits pass after this time. */
const TURN_MS = 1;
/** The documents in one batch of background work. */
const BATCH_NAMES_MAX = 64;
/** The stored size of those documents. Higher: requests wait longer for the worker thread. */
const BATCH_DOCUMENT_BYTES_MAX = 256 * 1024;
const MARK_INTERVAL_MS = 10_000;
const ROWS_PER_READ = 1_000;

/** Times are on the scheduler's clock. */
interface Due {
  readonly sinceMs: number;
  atMs: number;
  notBeforeMs?: number;
  after: ArrivalSequence;
  /** The position before the first change since the latest attempt began. */
  againAfter: ArrivalSequence;
  atRisk?: string | undefined;
  /** Why the latest attempt threw. */
  failure?: string | undefined;
  /** It threw only because the peer is closing. The next start, or the writer that takes over, does the work. */
  isInterrupted?: boolean;
  /** The next attempt counts as awaited. */
  isHurried?: boolean;
  /** The log position when the latest attempt began, if it was awaited. */
  awaitedAt?: ArrivalSequence | undefined;
  attempt?: Promise<void> | undefined;
}

interface Lane {
  readonly part: PartName;
  readonly handler: Handler;
  readonly due: Map<string, Due>;
  /** The part of `due` whose edits are at risk. A report reads only these, because `due` can be very large. */
  readonly atRisk: Map<string, Due>;
  readonly deadline: Deadline;
  replayAfter?: ArrivalSequence;
  running?: Promise<void> | undefined;
}

export class NameQueue {
  readonly #store: SqliteStore;
  readonly #problems: Problems;
  readonly #scheduler: Scheduler;
  readonly #lanes: Lane[] = [];
  /** The log position up to which facts have arrived. Later rows may be committed, but not yet synced and announced. */
  #observed: ArrivalSequence = 0;
  #markedAtMs = 0;
  #isReplaying = true;
  #replayed: Promise<void> | undefined;
  #isLeaving = false;
  #isClosed = false;

  constructor(store: SqliteStore, problems: Problems, scheduler: Scheduler) {
    this.#scheduler = scheduler;
    this.#store = store;
    this.#problems = problems;
    store.heldHistory = { names: () => this.#heldNames(), after: (name) => this.#heldAfter(name) };
  }

  /** The log position before the commit whose facts arrive next. */
  get observed(): ArrivalSequence {
    return this.#observed;
  }

  /** Whether no work is due. */
  get isIdle(): boolean {
    return !this.#isReplaying && this.#lanes.every(({ due }) => due.size === 0);
  }

  /** Whether work is under way or about to start, as opposed to waiting for something to arrive. */
  get isBusy(): boolean {
    const isNew = ({ againAfter }: Due): boolean => againAfter !== Infinity;
    return (
      this.#isReplaying ||
      this.#lanes.some(({ running, due }) => running !== undefined || [...due.values()].some(isNew))
    );
  }

  /** Describes the edits that exist only in the history, if there are any. */
  get unsaved(): string | undefined {
    return this.#describeAtRisk(() => true);
  }

  /** Whether the part has looked at all changes up to this position, and knows of no edits that only the history has. */
  isSafeThrough(part: PartName, position: ArrivalSequence): boolean {
    if (this.#isReplaying || position > this.#observed) return false;
    const isSafe = ({ atRisk, failure, attempt, againAfter }: Due): boolean =>
      (atRisk ?? failure ?? attempt) === undefined && againAfter === Infinity;
    return this.#lanes.every((lane) => lane.part !== part || [...lane.due.values()].every(isSafe));
  }

  /** Call it when an ephemeral peer begins to close (invariant 5). */
  leave(): void {
    this.#isLeaving = true;
  }

  /** Attempts the work that a leaving peer cannot leave to others, in all parts or in one. See {@link DueNames.finish}. */
  async finish(only?: PartName): Promise<void> {
    const lanes = this.#lanes.filter(({ part }) => only === undefined || part === only);
    await Promise.all(lanes.map((lane) => this.#finish(lane, (name) => !this.#isLeftToOthers(lane, name))));
  }

  /** Call it before `start`. */
  register(part: PartName, handler: Handler): DueNames {
    const deadline = this.#scheduler.deadline(part, () => void (lane.running = this.#run(lane)));
    const lane: Lane = { part, handler, due: new Map(), atRisk: new Map(), deadline };
    this.#lanes.push(lane);
    this.#scheduler.register(part, {
      pending: (withNames) => this.#pending(lane, withNames),
      hurry: (retries) => this.#hurry(lane, retries),
    });
    return {
      add: (name, after) => this.#add(lane, [name], after),
      after: (name) => lane.due.get(name)?.after,
      size: () => lane.due.size,
      through: () => (this.#isReplaying ? 0 : this.#doneThrough(lane)),
      finish: (names) => this.#finish(lane, names),
    };
  }

  /** Finds the work that the previous process may have left. */
  start(): void {
    this.#observed = this.#store.lastSequence();
    for (const lane of this.#lanes) {
      const { mark, skipsPast } = lane.handler;
      lane.replayAfter = mark?.read() ?? (mark === undefined || skipsPast === true ? this.#observed : 0);
      if (skipsPast === true) mark?.write(lane.replayAfter);
      this.#add(lane, lane.handler.unfinished?.() ?? [], 0);
    }
    // Only a store that has failed can throw here, and that stops the peer.
    this.#replayed = this.#replay(this.#observed).catch(() => undefined);
  }

  observe(fact: Fact): void {
    if (fact.kind === "erased") this.#changed({ name: fact.name, kind: "erased" });
    else if (fact.kind === "merged" && fact.mayHide) this.#changed({ name: fact.name, kind: "merged" });
    else if (fact.kind === "ended") this.#changed({ name: fact.name, kind: fact.isSettled ? "settled" : "ended" });
    else if (fact.kind === "committed") {
      for (const name of fact.names) this.#changed({ name, kind: "written" });
      this.#observed = this.#store.lastSequence();
      if (this.#scheduler.now() - this.#markedAtMs >= MARK_INTERVAL_MS) this.writeMarks();
    } else if (fact.kind === "role" && fact.role === "writer") {
      for (const lane of this.#lanes) {
        this.#add(lane, lane.due.keys(), this.#observed);
        this.#add(lane, lane.handler.unfinished?.() ?? [], 0);
      }
    }
  }

  /** Stores the handlers' log positions now. Otherwise they are as old as the last burst of commits. */
  async saveMarks(): Promise<void> {
    this.writeMarks();
    await this.#store.syncs.write(() => this.#store.transaction(() => undefined));
  }

  /** Stores the handlers' log positions with the next transaction. */
  writeMarks(): void {
    if (this.#isReplaying) return;
    this.#markedAtMs = this.#scheduler.now();
    for (const lane of this.#lanes) {
      lane.handler.mark?.write(this.#doneThrough(lane));
      lane.handler.writeMarks?.();
    }
  }

  async close(): Promise<void> {
    if (!this.#isClosed) this.writeMarks();
    this.#isClosed = true;
    for (const { deadline } of this.#lanes) deadline.clear();
    for (const { running } of this.#lanes) await running;
  }

  #doneThrough({ due }: Lane): ArrivalSequence {
    let through = this.#observed;
    for (const { after } of due.values()) through = Math.min(through, after);
    return through;
  }

  #isLeftToOthers({ handler, due }: Lane, name: string): boolean {
    return this.#isLeaving && handler.isDoneElsewhere?.(name, due.get(name)!.after) === true;
  }

  #changed(change: Change): void {
    for (const lane of this.#lanes) this.#add(lane, lane.handler.dueAfter(change), this.#observed);
  }

  async #replay(end: ArrivalSequence): Promise<void> {
    for (const lane of this.#lanes) {
      const { handler } = lane;
      for (let through = lane.replayAfter ?? end; through < end;) {
        const rows = this.#store.listArrivals(through, ROWS_PER_READ);
        for (const { name, incarnation, sequence } of rows) {
          for (const kind of ["written", "merged"] as const)
            this.#add(lane, handler.dueAfter({ name, kind, replayed: sequence }), sequence - 1);
          if (incarnation > 1) this.#add(lane, handler.dueAfter({ name, kind: "ended" }), 0);
        }
        through = rows.at(-1)?.sequence ?? end;
        await nextTurn();
        if (!this.#isClosed) await this.#store.syncs.synced();
        if (this.#isClosed) return;
      }
    }
    this.#isReplaying = false;
    for (const lane of this.#lanes) if (lane.due.size > 0) this.#wake(lane, 0);
  }

  #add(lane: Lane, names: Iterable<string>, after: ArrivalSequence): void {
    for (const name of names) {
      const sinceMs = this.#scheduler.now();
      const due = lane.due.getOrInsert(name, { sinceMs, atMs: Infinity, after, againAfter: after });
      due.atMs = Math.max(due.notBeforeMs ?? 0, Math.min(due.atMs, sinceMs + (lane.handler.delayMs ?? 0)));
      due.after = Math.min(due.after, after);
      due.againAfter = Math.min(due.againAfter, after);
      this.#wake(lane, due.atMs);
    }
  }

  #wake(lane: Lane, atMs: number): void {
    if (this.#isClosed || this.#isReplaying || lane.running !== undefined) return;
    const delayMs = atMs - this.#scheduler.now();
    lane.deadline.within(delayMs <= 0 ? 0 : Math.max(TICK_MS, delayMs));
  }

  /** Work that only waits for something to arrive is not pending, unless edits are at risk meanwhile. */
  #pending(lane: Lane, withNames: boolean): string | undefined {
    if (this.#isReplaying) return "reading the log after a start";
    for (const [name, due] of lane.due) {
      const reason = due.atRisk ?? due.failure;
      if (reason === undefined && due.attempt === undefined && this.#wasTried(due)) continue;
      if (!withNames) return lane.due.size === 1 ? "1 document" : `${lane.due.size} documents`;
      const what = isReservedName(name) ? "an internal record" : JSON.stringify(name);
      const more = lane.due.size > 1 ? ` and ${lane.due.size - 1} more` : "";
      return `${what}${reason === undefined ? "" : ` (${reason})`}${more}`;
    }
    return undefined;
  }

  /** Whether the handler has been asked to finish the work, and nothing has been committed since. */
  #wasTried({ awaitedAt, againAfter }: Due): boolean {
    return awaitedAt === this.#observed && againAfter === Infinity;
  }

  #hurry(lane: Lane, retries: boolean): void {
    for (const due of lane.due.values()) {
      if (due.attempt !== undefined || (!retries && this.#wasTried(due))) continue;
      due.isHurried = true;
      due.atMs = due.notBeforeMs = 0;
      this.#wake(lane, 0);
    }
  }

  async #run(lane: Lane): Promise<void> {
    // The caller must have set `running` before a handler can wake the lane.
    await Promise.resolve();
    let turnAtMs = this.#scheduler.now();
    const isDue = (due: Due, name: string): boolean => {
      if (due.atMs <= this.#scheduler.now() && this.#isLeftToOthers(lane, name)) due.atMs = Infinity;
      return due.atMs <= this.#scheduler.now();
    };
    for (const batch of this.#batches(lane, [...lane.due.keys()], isDue)) {
      await Promise.all(batch.map((name) => this.#attempt(lane, name, lane.due.get(name)!.isHurried === true)));
      if (this.#scheduler.now() - turnAtMs < TURN_MS) continue;
      await nextTurn();
      turnAtMs = this.#scheduler.now();
    }
    lane.running = undefined;
    if (this.#isClosed) return;
    this.#report();
    this.#wake(
      lane,
      [...lane.due.values()].reduce((first, { atMs }) => Math.min(first, atMs), Infinity),
    );
  }

  async #finish(lane: Lane, wanted: Parameters<DueNames["finish"]>[0]): Promise<void> {
    await this.#replayed;
    const names = typeof wanted === "function" ? [...lane.due.keys()].filter(wanted) : wanted;
    const mayTry = ({ atRisk, failure, notBeforeMs = 0 }: Due): boolean =>
      (atRisk ?? failure) === undefined || this.#scheduler.now() >= notBeforeMs;
    const finish = async (name: string): Promise<void> => {
      // An attempt that is under way may have begun before the caller's change.
      await lane.due.get(name)!.attempt;
      await this.#attempt(lane, name, true);
      this.#wake(lane, lane.due.get(name)?.atMs ?? 0);
    };
    for (const batch of this.#batches(lane, names, mayTry)) await Promise.all(batch.map(finish));
  }

  /** Each batch is chosen when its turn comes. */
  *#batches(
    { handler, due }: Lane,
    names: readonly string[],
    isReady: (due: Due, name: string) => boolean,
  ): Generator<string[]> {
    const namesMax = handler.takesBatches === true && names.length > 1 ? BATCH_NAMES_MAX : 1;
    for (let at = 0; at < names.length && !this.#isClosed;) {
      const batch: string[] = [];
      for (let bytes = 0; at < names.length && batch.length < namesMax; at++) {
        const name = names[at]!;
        if (!due.has(name) || !isReady(due.get(name)!, name)) continue;
        if (namesMax > 1) bytes += this.#bytesOf(name);
        if (batch.length > 0 && bytes > BATCH_DOCUMENT_BYTES_MAX) break;
        batch.push(name);
      }
      if (batch.length > 0) yield batch;
    }
  }

  #bytesOf(name: string): number {
    try {
      const row = this.#store.syncs.peek(() => this.#store.readDocument(name));
      return row === undefined ? 0 : row.headBytes + row.tailBytes;
    } catch {
      // The handler meets the same error, and its work stays due.
      return Infinity;
    }
  }

  async #attempt(lane: Lane, name: string, isAwaited: boolean): Promise<void> {
    const due = lane.due.get(name);
    if (due === undefined || this.#isClosed) return;
    due.attempt ??= withoutContext(() => this.#handle(lane, name, due, isAwaited)).finally(
      () => (due.attempt = undefined),
    );
    await due.attempt;
  }

  async #handle(lane: Lane, name: string, due: Due, isAwaited: boolean): Promise<void> {
    const work: Work = { after: due.after, ageMs: this.#scheduler.now() - due.sinceMs, atRisk: undefined, isAwaited };
    due.atMs = due.againAfter = Infinity;
    due.awaitedAt = isAwaited ? this.#observed : undefined;
    due.isHurried = false;
    due.failure = undefined;
    due.isInterrupted = false;
    try {
      if (await lane.handler.handle(name, work)) {
        lane.due.delete(name);
        lane.atRisk.delete(name);
        if (due.againAfter !== Infinity) this.#add(lane, [name], due.againAfter);
        return;
      }
      due.atRisk = work.atRisk;
    } catch (error) {
      const code = error instanceof YarrowError ? error.code : undefined;
      // A follower waits for a writer to do the work.
      if (code !== "YARROW_FOLLOWER") due.failure = messageOf(error);
      due.isInterrupted = code === "YARROW_PEER_CLOSED";
      if (work.atRisk !== undefined) due.atRisk = `${work.atRisk} (${due.failure ?? "promote it"})`;
    }
    if (due.atRisk === undefined) lane.atRisk.delete(name);
    else lane.atRisk.set(name, due);
    const backoffMs = Math.min(RETRY_MAX_MS, Math.max(RETRY_MS, work.ageMs / 4));
    due.notBeforeMs = this.#scheduler.now() + (work.retryMs ?? 0);
    due.atMs = Math.max(due.notBeforeMs, Math.min(due.atMs, this.#scheduler.now() + backoffMs));
  }

  #report(): void {
    const nowMs = this.#scheduler.now();
    const detail = this.#describeAtRisk(({ sinceMs, isInterrupted }) => nowMs - sinceMs > AT_RISK_MS && !isInterrupted);
    if (detail === undefined) this.#problems.end("unsaved");
    else this.#problems.report("unsaved", detail);
  }

  #describeAtRisk(counts: (due: Due) => boolean): string | undefined {
    const [first, ...others] = this.#lanes.flatMap((lane) =>
      [...lane.atRisk].filter(([name, due]) => counts(due) && !this.#isLeftToOthers(lane, name)),
    );
    if (first === undefined) return undefined;
    const more = others.length > 0 ? `; ${others.length} more documents are affected` : "";
    const [name, { atRisk }] = first;
    return `edits to ${JSON.stringify(name)} are only in this peer's history: ${atRisk}${more}`;
  }

  /** A step can commit a deletion and prune the history before its facts arrive here. */
  #heldNames(): string[] | "all" {
    if (this.#isReplaying) return "all";
    const unannounced = this.#store.listArrivals(this.#observed, Number.MAX_SAFE_INTEGER);
    return [...this.#lanes.flatMap(({ due }) => [...due.keys()]), ...unannounced.map(({ name }) => name)];
  }

  #heldAfter(name: string): ArrivalSequence {
    if (this.#isReplaying) return 0;
    return Math.min(this.#observed, ...this.#lanes.map(({ due }) => due.get(name)?.after ?? Infinity));
  }
}
