/**
 * Supervises the projection thread from the main thread. It wakes the thread when something needs a change or one is
 * overdue, tracks its progress, and restarts it when it dies.
 *
 * 1. Each `follow` has the whole demand. While the projection is up to date, there are no timers and no messages.
 * 2. If the thread dies or hangs on a document, its successor records that document as unreadable.
 * 3. All peers of a process share the thread. A peer whose document crashed or hung it moves to a second thread, which
 *    is shared by such peers only. The others continue in a new thread at once, without reporting a failure.
 * 4. After `rebuild`, the state changes only with reports from that rebuild, which is repeated if the thread dies first.
 */
import type { ArrivalSequence, DocumentId } from "@yarrow/replica";
import { messageOf } from "../../base/errors/error-message.ts";
import type { LogLine } from "../../base/monitoring/log.ts";
import type { ServedNames } from "../../scopes/served-names.ts";
import type { Child } from "../../base/threads/child.ts";
import { joinThread } from "../../base/threads/shared-thread.ts";
import type { Tenancy, TenantEnd } from "../../base/threads/shared-thread.ts";
import { startThread } from "../../base/threads/start-thread.ts";
import { threadHeapMib, youngHeapMib } from "../../base/threads/thread-memory.ts";
import type { Deadline, Scheduler } from "../../base/time/scheduler.ts";
import { CommitMarks } from "./commit-marks.ts";
import { IndexDemand } from "./index-demand.ts";
import type { CatchUp, IsUnchanged } from "./index-demand.ts";
import type { Progress, ProjectionCommand, ProjectionReport, ProjectionSetup } from "./projection-message.ts";
import {
  DEFERRAL_MS_MAX,
  IMPORT_NEW_DOCUMENTS_MIN,
  OVERDUE_BATCH_SHARE,
  OVERDUE_SHARE,
  PROJECTION_HEAP_MIB,
  PROJECTION_INTERVAL_MS,
  PROJECTION_LEAVE_MS,
  PROJECTION_RETRY_MAX_MS,
  PROJECTION_RETRY_MIN_MS,
  PROJECTION_STUCK_MS,
} from "./query-limits.ts";
import type { TextIndex, Unfilled } from "./text-indexes.ts";

export interface ProjectionOptions {
  readonly scheduler: Scheduler;
  readonly folder: string;
  /** Default: all names. Call `rebuild` after they have changed. */
  readonly names?: ServedNames;
  readonly indexes?: readonly string[];
  readonly lastSequence: ArrivalSequence;
  /** Default: only the thread can tell. */
  readonly isUnchanged?: IsUnchanged;
  /** How long log rows are kept. Default: forever. */
  readonly historyMs?: number | undefined;
  readonly log: (line: LogLine) => void;
  readonly onProgress: (progress: Progress) => void;
}

export type ProjectionState =
  /** `through` and `last` are document ids: the one reached and the highest. */
  | { readonly state: "building"; readonly through: number; readonly last: number }
  | { readonly state: "ready" }
  | { readonly state: "failing"; readonly detail: string };

const CLOSED = "the peer is closed";

export class Projection {
  readonly #options: ProjectionOptions;
  readonly #working = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  readonly #unreadable = new Set<DocumentId>();
  readonly #demand: IndexDemand;
  /** The full-text indexes that have been asked for. */
  readonly #textIndexes = new Set<TextIndex>();
  #unfilled: Unfilled = new Map();
  #isFileChecked = false;
  #lastDocument: DocumentId = 0;
  #tenancy: Tenancy<ProjectionCommand> | undefined;
  /** Resolves when no earlier tenancy uses the folder any more. */
  #left: Promise<unknown> = Promise.resolve();
  #isIsolated = false;
  /** The number of reports so far, and that number when a shared thread last died. */
  #reports = 0;
  #reportsAtDeath: number | undefined;
  readonly #marks: CommitMarks;
  #sequence: ArrivalSequence = 0;
  #state: ProjectionState = { state: "building", through: 0, last: 0 };
  /** A `follow` or `rebuild` has been sent and has not finished yet. */
  #following = false;
  /** The end of the log when the thread last deferred changes, and when it last had such changes left. */
  #deferredThrough: ArrivalSequence;
  #delayedThrough: ArrivalSequence = 0;
  readonly #nextPass: Deadline;
  #stuck: NodeJS.Timeout | undefined;
  #retryMs = PROJECTION_RETRY_MIN_MS;
  readonly #waiting = new Set<() => void>();
  /** Callers waiting for the file to be scrubbed. */
  readonly #wiping: (() => void)[] = [];
  /** Callers waiting for the file to shrink. */
  readonly #shrinking: ((failure: string | undefined) => void)[] = [];
  /** Callers waiting for the thread to pause. */
  readonly #pausing: (() => void)[] = [];
  /** The number of the last rebuild that was requested, and of the last that the thread has reported on. */
  #builds = 0;
  /** Counts the passes that have changed rows without moving the position. */
  #revisions = 0;
  #reportedBuild = 0;
  #seen: ArrivalSequence = 0;
  readonly #deferralMs: number;
  /** The end of the log at the last `follow`, and its time. All times here are on the scheduler's clock. */
  #followed = { through: 0, atMs: Number.NEGATIVE_INFINITY };
  #closed = false;

  constructor(options: ProjectionOptions) {
    this.#options = options;
    this.#demand = new IndexDemand(options.isUnchanged);
    this.#deferralMs = Math.min(DEFERRAL_MS_MAX, (options.historyMs ?? Infinity) / 2);
    this.#marks = new CommitMarks(options.lastSequence, 0, options.scheduler.now());
    this.#nextPass = options.scheduler.deadline("projection", () => this.#follow());
    options.scheduler.register("projection", {
      pending: () => this.#pending(),
      hurry: (retries) => this.hurry(retries),
    });
    // The previous process may have left deferred changes.
    this.#deferredThrough = options.lastSequence;
    this.#demand.hurry(options.lastSequence);
    this.#follow();
  }

  /** All changes up to this sequence are projected. */
  get sequence(): ArrivalSequence {
    return this.#sequence;
  }

  /** Whether it lacks changes that were deferred on purpose, or that had to wait behind such changes. */
  get hasDeferred(): boolean {
    return this.#sequence < this.#delayedThrough || this.#isIdleOnPurpose();
  }

  /** Whether the thread has opened the file. Until then, the file may have erased words, and may be replaced. */
  get isFileChecked(): boolean {
    return this.#isFileChecked;
  }

  /** Identifies the projection's content: the same query on the same version gives the same rows. */
  get version(): string {
    return `${this.#builds}.${this.#revisions}.${this.#unfilled.size}.${Math.max(this.#sequence, this.#seen)}`;
  }

  /** Records that a query saw everything up to `sequence`, possibly before the thread has reported it. */
  seen(sequence: ArrivalSequence): void {
    this.#seen = Math.max(this.#seen, sequence);
  }

  get state(): ProjectionState {
    return this.stateFor([...this.#textIndexes]);
  }

  /** The state for a query that reads these full-text indexes. Filling one counts as building. */
  stateFor(textIndexes: readonly TextIndex[]): ProjectionState {
    const reached = textIndexes.flatMap((index) => this.#unfilled.get(index) ?? []);
    if (this.#state.state !== "ready" || reached.length === 0) return this.#state;
    return { state: "building", through: Math.min(...reached), last: this.#lastDocument };
  }

  /** Starts to fill these full-text indexes, unless they are filled. A thread that joins later gets them in its setup. */
  fill(textIndexes: readonly TextIndex[]): void {
    for (const index of textIndexes) {
      if (!this.#textIndexes.has(index)) this.#tenancy?.send({ kind: "fill", index });
      this.#textIndexes.add(index);
    }
  }

  /** The lag, `agoMs` ago, of a projection that contains everything up to `sequence`. */
  lagMs(sequence: ArrivalSequence = this.#sequence, agoMs: number = 0): number {
    return this.#marks.lagMs(sequence, this.#options.scheduler.now() - agoMs);
  }

  /** Records that everything up to `sequence` is committed. */
  committed(sequence: ArrivalSequence): void {
    if (this.#marks.committed(sequence, this.#options.scheduler.now()) && !this.#following) this.#arm();
  }

  /** Catches up with all commits so far, including deferred ones. A retry waits, except with `retries`. */
  hurry(retries = false): void {
    if (this.#demand.hurry(this.#marks.last) || !this.#following) this.#followSoon(retries);
  }

  /** Like {@link hurry}, for the documents under one prefix. The result can change with each report. */
  catchUp(prefix: string, through: ArrivalSequence): CatchUp {
    const catchUp = this.#demand.wait(prefix, through, this.#sequence);
    if (!catchUp.isDone()) this.#followSoon(false);
    return catchUp;
  }

  /** Schedules a document whose rows changed without a new log entry. */
  touch(name: string): void {
    this.#demand.touch(name);
    this.#arm();
  }

  /** Resolves when removed documents have been scrubbed from the file, or when the peer closes. */
  async wipe(): Promise<void> {
    if (this.#closed) return;
    const wiped = new Promise<void>((resolve) => this.#wiping.push(resolve));
    this.#send({ kind: "wipe" });
    await wiped;
  }

  /** Resolves when the file has shrunk, or else to the reason why it has not. */
  async shrink(): Promise<string | undefined> {
    if (this.#closed) return CLOSED;
    const shrunk = new Promise<string | undefined>((resolve) => this.#shrinking.push(resolve));
    this.#send({ kind: "shrink" });
    return shrunk;
  }

  /** Resolves when the thread has finished its current pass and released its memory. Call {@link resume} afterwards. */
  async pause(): Promise<void> {
    if (this.#tenancy === undefined) return;
    const paused = new Promise<void>((resolve) => this.#pausing.push(resolve));
    this.#tenancy.send({ kind: "pause" });
    await paused;
  }

  resume(): void {
    this.#tenancy?.send({ kind: "resume" });
  }

  /** Rebuilds the projection from the stored documents. */
  rebuild(): void {
    this.#builds++;
    this.#seen = 0;
    this.#unreadable.clear();
    this.#state = { state: "building", through: 0, last: 0 };
    this.#send(this.#rebuildCommand());
  }

  /** The number of rebuilds that have been requested. */
  get builds(): number {
    return this.#builds;
  }

  /** Rebuilds the projection in a new file. */
  replaceDamaged(detail: string): void {
    this.#options.log({ level: "warn", message: "the query projection is damaged; rebuilding it", fields: { detail } });
    this.#send({ kind: "discard" });
    this.rebuild();
  }

  /** Resolves at the next report, or when `signal` is aborted. */
  changed(signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        this.#waiting.delete(wake);
        signal.removeEventListener("abort", wake);
        resolve();
      };
      this.#waiting.add(wake);
      signal.addEventListener("abort", wake);
      if (signal.aborted) wake();
    });
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#nextPass.clear();
    this.#leave();
    this.#wake();
    this.#wiped();
    this.#shrunk(CLOSED);
    this.#paused();
    await this.#left;
  }

  #pending(): string | undefined {
    const { state } = this;
    if (state.state === "failing") return `retrying after a failure (${state.detail})`;
    if (state.state === "building") return "building the index for queries";
    if (!this.#isFileChecked) return "opening the index for queries";
    return this.#following || this.#isBehind() ? "indexing recent writes" : undefined;
  }

  #isBehind(): boolean {
    return this.#sequence < this.#marks.last || this.#demand.hasTouched;
  }

  /** Whether changes are waiting for a thread that has not been told of them. */
  #isIdleOnPurpose(): boolean {
    return !this.#following && this.lagMs() >= PROJECTION_INTERVAL_MS;
  }

  #awaitsRetry(): boolean {
    return this.#state.state === "failing" && this.#tenancy === undefined;
  }

  /** Schedules the next `follow` that nothing waits for. */
  #arm(): void {
    if (this.#closed || this.#awaitsRetry()) return;
    // Only the thread can tell an import from many edits of a few documents.
    const mayBeImport = this.#marks.last - this.#followed.through >= IMPORT_NEW_DOCUMENTS_MIN;
    const untilIntervalMs = this.#followed.atMs + PROJECTION_INTERVAL_MS - this.#options.scheduler.now();
    if (mayBeImport || this.#demand.hasTouched) this.#nextPass.within(untilIntervalMs);
    else if (!this.#nextPass.isSet)
      this.#nextPass.within(Math.max(untilIntervalMs, OVERDUE_SHARE * this.#deferralMs - this.lagMs()));
  }

  /** The queries of one turn of the event loop share a message. */
  #followSoon(retries: boolean): void {
    if (!this.#closed && (retries || !this.#awaitsRetry())) this.#nextPass.within(0);
  }

  #follow(): void {
    this.#followed = { through: this.#marks.last, atMs: this.#options.scheduler.now() };
    this.#send(this.#followCommand());
  }

  #followCommand(): ProjectionCommand {
    const overdueAtMs = this.#options.scheduler.now() - OVERDUE_SHARE * this.#deferralMs;
    const batchMs = Math.max(PROJECTION_INTERVAL_MS, OVERDUE_BATCH_SHARE * this.#deferralMs);
    const demand = { ...this.#demand.awaited, overdueThrough: this.#marks.committedBy(overdueAtMs + batchMs) };
    return { kind: "follow", touched: this.#demand.touched, demand };
  }

  #rebuildCommand(): ProjectionCommand {
    return { kind: "rebuild", build: this.#builds, scope: this.#options.names?.scope };
  }

  #send(command: ProjectionCommand): void {
    if (this.#closed) return;
    if (this.#isIdleOnPurpose()) {
      this.#deferredThrough = this.#marks.last;
      this.#delayedThrough = this.#marks.last;
    }
    this.#following = true;
    if (this.#tenancy !== undefined) return this.#tenancy.send(command);
    try {
      this.#tenancy = this.#join();
    } catch (error) {
      // The system may be out of threads for the moment, so retry later.
      return this.#failed(messageOf(error));
    }
    const unfinished = this.#unfinished();
    if (!unfinished.some(({ kind }) => kind === command.kind)) this.#tenancy.send(command);
    for (const each of unfinished) this.#tenancy.send(each);
  }

  /** The commands for a new thread, because the one that received them may have died. */
  #unfinished(): ProjectionCommand[] {
    const commands = this.#reportedBuild < this.#builds ? [this.#rebuildCommand()] : [];
    commands.push(this.#followCommand());
    if (this.#wiping.length > 0) commands.push({ kind: "wipe" });
    if (this.#shrinking.length > 0) commands.push({ kind: "shrink" });
    return commands;
  }

  #join(): Tenancy<ProjectionCommand> {
    Atomics.store(this.#working, 0, 0);
    const { folder, indexes = [] } = this.#options;
    const setup: ProjectionSetup = {
      folder,
      indexes,
      textIndexes: [...this.#textIndexes],
      scope: this.#options.names?.scope,
      working: this.#working,
      unreadable: [...this.#unreadable],
      build: this.#reportedBuild,
    };
    const thread = { key: this.#isIsolated ? "isolated projection" : "projection", start: startProjectionThread };
    const tenancy = joinThread<ProjectionCommand>(thread, setup, (report: ProjectionReport) => {
      if (tenancy === this.#tenancy) this.#take(report);
    });
    void tenancy.ended.then((end) => tenancy === this.#tenancy && this.#ended(end));
    this.#watch(tenancy);
    return tenancy;
  }

  /** Stops using the thread. Its other tenants are interrupted only if it does not respond. */
  #leave(): void {
    clearInterval(this.#stuck);
    const tenancy = this.#tenancy;
    this.#tenancy = undefined;
    if (tenancy === undefined) return;
    const terminate = (): void => tenancy.terminate("the thread did not respond to a closing peer");
    if (tenancy.hasOthers()) tenancy.leave();
    else terminate();
    const timer = setTimeout(terminate, PROJECTION_LEAVE_MS);
    this.#left = Promise.all([this.#left, tenancy.ended]).then(() => clearTimeout(timer));
  }

  /** Treats the thread as hung if two consecutive checks find it on the same document with no report in between. */
  #watch(tenancy: Tenancy<ProjectionCommand>): void {
    let seen: { readonly id: DocumentId; readonly reports: number } = { id: 0, reports: 0 };
    this.#stuck = setInterval(() => {
      const id = Atomics.load(this.#working, 0);
      if (id !== 0 && seen.id === id && seen.reports === this.#reports)
        tenancy.terminate("the thread is stuck on one document");
      seen = { id, reports: this.#reports };
    }, PROJECTION_STUCK_MS).unref();
  }

  #take(report: ProjectionReport): void {
    this.#reports++;
    if (report.kind === "wiped") return this.#wiped();
    if (report.kind === "shrunk") return this.#shrunk(report.failure);
    if (report.kind === "paused") return this.#paused();
    const { build, sequence, sweptThrough, unfilled, lastDocument, documents, done } = report;
    // This report was already on its way when the rebuild was requested.
    if (build < this.#builds) return this.#options.onProgress(report);
    this.#reportedBuild = build;
    this.#retryMs = PROJECTION_RETRY_MIN_MS;
    if (documents > 0 && sequence === this.#sequence) this.#revisions++;
    if (report.isDeferring) this.#deferredThrough = this.#marks.last;
    if (this.#sequence < this.#deferredThrough) this.#delayedThrough = this.#marks.last;
    this.#sequence = sequence;
    this.#demand.confirm(sequence, report.reached, report.lastTouch);
    this.#marks.projected(sequence, this.#options.scheduler.now());
    this.#unfilled = unfilled;
    this.#isFileChecked = true;
    this.#lastDocument = lastDocument;
    this.#state =
      sweptThrough === undefined
        ? { state: "ready" }
        : { state: "building", through: sweptThrough, last: lastDocument };
    this.#options.onProgress(report);
    this.#following = !done;
    if (this.#isBehind()) this.#arm();
    this.#wake();
  }

  /** Invariants 2 and 3. If the thread dies twice without a report in between, that is a failure for every peer. */
  #ended({ failure = "the projection stopped", others = 0 }: TenantEnd): void {
    clearInterval(this.#stuck);
    this.#tenancy = undefined;
    this.#paused();
    const isCause = Atomics.load(this.#working, 0) !== 0;
    if (others === 0) return this.#failed(failure);
    this.#isIsolated ||= isCause;
    if (isCause || this.#reportsAtDeath === this.#reports) return this.#failed(failure);
    this.#reportsAtDeath = this.#reports;
    this.#follow();
  }

  /** Retries with exponential backoff. */
  #failed(detail: string): void {
    const document = Atomics.load(this.#working, 0);
    if (document !== 0) this.#unreadable.add(document);
    this.#state = { state: "failing", detail };
    this.#shrunk(detail);
    this.#options.log({
      level: "error",
      message: "updating the query projection failed; retrying",
      fields: { detail, document: document === 0 ? undefined : document, inMs: this.#retryMs },
    });
    this.#following = false;
    this.#nextPass.clear();
    if (!this.#closed) this.#nextPass.within(this.#retryMs);
    this.#retryMs = Math.min(this.#retryMs * 2, PROJECTION_RETRY_MAX_MS);
    this.#wake();
  }

  #wiped(): void {
    for (const resolve of this.#wiping.splice(0)) resolve();
  }

  #shrunk(failure: string | undefined): void {
    for (const resolve of this.#shrinking.splice(0)) resolve(failure);
  }

  #paused(): void {
    for (const resolve of this.#pausing.splice(0)) resolve();
  }

  #wake(): void {
    for (const wake of this.#waiting) wake();
  }
}

function startProjectionThread(): Child {
  return startThread("projection", {
    resourceLimits: {
      maxYoungGenerationSizeMb: youngHeapMib(),
      maxOldGenerationSizeMb: threadHeapMib(PROJECTION_HEAP_MIB),
    },
  }).keepAlive(false);
}
