/**
 * The delivery loop of one consumer: it takes debounced documents from the backlog, reserves them in the group, and
 * calls the handler with bounded concurrency.
 *
 *     backlog ─▶ due ─▶ reserved in a round ─▶ granted ─▶ running ─▶ settled, or back to the backlog with a delay
 *
 * Invariants
 * 1. This peer holds a document's reservation exactly while the document is granted or running.
 * 2. A failure releases the reservation, so a peer that can reach the receiver takes over from one that cannot.
 */
import { setMaxListeners } from "node:events";
import { YarrowError, isAlive } from "@yarrow/protocol";
import type { DocumentKey } from "@yarrow/protocol";
import { checkName, lacksFirstEdit } from "@yarrow/replica";
import type { DocumentRow, Phase } from "@yarrow/replica";
import type { ConsumeHandler, ConsumerStatus, FlushOptions } from "../../api/consumers.ts";
import { HookErrors, hookErrorMessage } from "../../base/monitoring/hook-errors.ts";
import { unlessAborted } from "../../base/concurrency/unless-aborted.ts";
import { FakeTime } from "../../base/time/fake-time.ts";
import type { Deadline } from "../../base/time/scheduler.ts";
import { sleep, withoutContext } from "../../base/time/background.ts";
import { CONSUMER_DISCOVERY_MS } from "../../base/limits.ts";
import { checkTimeout } from "../../documents/fresh-reads.ts";
import type { AwarenessHost } from "../../documents/handle-awareness.ts";
import type { Kernel } from "../../documents/kernel.ts";
import { Backlog, stateOf } from "./backlog.ts";
import type { BacklogOptions, Queued } from "./backlog.ts";
import { Reservations } from "./reservations.ts";
import type { Reservation, Judgement } from "./reservations.ts";
import {
  CONSUMER_BEHIND_MS,
  CONSUMER_RESERVATIONS_MAX,
  CONSUMER_DRAIN_MS,
  CONSUMER_FLUSH_MS,
  CONSUMER_LAST_RECEIPTS_MS,
  CONSUMER_PAUSE_MS_MAX,
  STORE_PAUSE_MS_MAX,
  STORE_SPARE_SLOTS,
} from "./consumer-limits.ts";
import { STORE_GROUP, WEBHOOK_GROUP } from "./consumer-options.ts";
import type { ConsumeSettings } from "./consumer-options.ts";
import { DeliveryOrder } from "./delivery-order.ts";
import { Drain } from "./drain.ts";
import { findEditors } from "./editors.ts";
import { eventIdOf, eventOf, shortHash } from "./event.ts";
import { Flushes } from "./flushes.ts";
import { CircuitBreaker, retryDelayMs } from "./retry-policy.ts";
import { TakeOver } from "./take-over.ts";

/** The peer's services that a consumer uses. */
export interface DispatcherHost
  extends Pick<Kernel, "scheduler" | "store" | "names" | "committed" | "log">, Pick<BacklogOptions, "isOnlyLoaded"> {
  /** Called when the handler has accepted a deletion, before the event counts as delivered. Never rejects. */
  readonly deletionHandled: (name: string) => Promise<void> | undefined;
  /** Resolves when the store can be read without blocking on a disk sync. */
  readonly awaitSync: () => Promise<void>;
  readonly awareness: AwarenessHost;
  /** The number of a document's open conflicts, once its latest changes have been searched or `hurry` has aborted. */
  readonly conflicts: (name: string, hurry: AbortSignal) => Promise<number>;
  /** The stage of the initial sync, and whether this peer has or expects links. */
  readonly cluster: () => { readonly filling: string | undefined; readonly hasLinks: boolean };
  /** Whether users are waiting for this peer's sync. */
  readonly holdsUsers: () => boolean;
  /** A consistency token for a document's current state. */
  readonly token: (name: string) => string;
}

export interface DispatcherOptions extends ConsumeSettings, Pick<BacklogOptions, "inheritedThrough"> {
  /** See `take-over.ts`. */
  readonly takesOver?: boolean;
  readonly group: string;
  readonly origin?: string;
  /** Peers with the same scope share the work. */
  readonly scope: string;
  readonly file: string;
  readonly handler: ConsumeHandler;
  /** Whether the handler has work for this document that no other member knows of, so that no receipt replaces it. */
  readonly hasOwnWork?: (name: string) => boolean;
  readonly onProblemChanged: () => void;
}

interface Candidate {
  readonly queued: Queued;
  readonly row: DocumentRow;
  readonly id: string;
}

const TICK_MS = 100;
/** The shortest interval between saves. A crash repeats the deliveries since the last one. */
const SAVE_MS = 200;
/** How far ahead the cursor file announces deliveries, so that a peer knows after a crash when its last one was. */
const ANNOUNCED_MS = 1_000;
const STOP_GRACE_MS = 1_000;
/** A problem's text is updated at most this often, because every update is logged. */
const PROBLEM_UPDATE_MS = 60_000;
const REASON_LENGTH_MAX = 300;
const ISOLATED = "events are not delivered from an isolated copy; start it with --peer or --cluster to resume";

export class Dispatcher {
  readonly #host: DispatcherHost;
  readonly #options: DispatcherOptions;
  readonly #backlog: Backlog;
  readonly #reservations: Reservations;
  readonly #flushes: Flushes;
  readonly #errors: HookErrors;
  readonly #isStore: boolean;
  readonly #breaker: CircuitBreaker;
  readonly #order: DeliveryOrder;
  readonly #running = new Map<DocumentKey, { readonly abort: AbortController; readonly ended: Promise<void> }>();
  /** A closing peer has little time, which must not be spent on waiting for a search. */
  readonly #draining = new AbortController();
  /** The rows that had failed before the close began, and how often. */
  readonly #failuresAtClose = new WeakMap<Queued, number>();
  #takeOver: TakeOver | undefined;
  #phase: Phase | undefined;
  #heldBy: ConsumerStatus["heldBy"];
  #deliversFrom: number;
  #delivered = 0;
  #failures = 0;
  #lastFailure: string | undefined;
  #readFailure: string | undefined;
  #saveFailure: string | undefined;
  #problem: { readonly text: string; readonly at: number } | undefined;
  #saveAt = 0;
  #announcedMs = 0;
  readonly #nextTick: Deadline;
  readonly #fakeTime = new FakeTime();
  readonly #unregister: () => void;
  #state: "running" | "stopping" | "stopped" = "running";
  #stopping: Promise<void> | undefined;

  constructor(host: DispatcherHost, options: DispatcherOptions) {
    const now = host.scheduler.now();
    this.#host = host;
    this.#nextTick = host.scheduler.deadline("consumers", () => void host.awaitSync().then(() => this.#tick()));
    this.#options = options;
    this.#errors = new HookErrors(host.log);
    this.#backlog = new Backlog(
      { ...options, store: host.store, names: host.names, isOnlyLoaded: host.isOnlyLoaded },
      now,
    );
    this.#flushes = new Flushes(this.#backlog);
    this.#isStore = options.group === STORE_GROUP;
    this.#breaker = new CircuitBreaker(this.#isStore ? STORE_PAUSE_MS_MAX : CONSUMER_PAUSE_MS_MAX);
    this.#order = new DeliveryOrder({
      concurrency: options.concurrency,
      spareSlots: this.#isStore ? STORE_SPARE_SLOTS : 0,
      hasFlushSlot: this.#isStore,
      isFlushed: (name) => this.#flushes.hasName(name),
    });
    if (options.takesOver) this.#takeOver = new TakeOver(this.#backlog);
    if (this.#backlog.wasLost) {
      const message = "a consumer's cursor is damaged or belongs to another database; checking all documents";
      host.log({ level: "warn", message, fields: { group: options.group, file: options.file } });
    }
    const { hasLinks } = host.cluster();
    this.#deliversFrom = now + (hasLinks ? CONSUMER_DISCOVERY_MS : 0);
    this.#phase = host.store.readPhase();
    setMaxListeners(0, this.#draining.signal);
    // An interrupted initial sync has left documents that only the other peers can account for.
    if (this.#phase === "filling" && host.store.lastSequence() > 0) this.#heldBy = "filling";
    this.#reservations = new Reservations({
      host: host.awareness,
      scope: options.scope,
      hasLinks,
      isOnlyAsking: () => this.#takeOver !== undefined,
      judge: ([key, id]) =>
        this.#order.holds(key)
          ? { verdict: "reserved" }
          : (this.#backlog.outcomeOf(key, id) ?? { verdict: "free", isLoaded: this.#backlog.isLoaded(key, id) }),
      onReceipt: (id, beganMs) => this.#backlog.receipts.add(id, beganMs),
      onStuck: ([key, id]) => {
        const queued = this.#backlog.reopen(key, id, this.#now());
        // The member is about to fail again, and accepts only a delivery that clearly begins after that attempt.
        if (queued !== undefined) queued.retryAt = this.#now() + retryDelayMs(1);
        this.#schedule(0);
      },
    });
    this.#save(now);
    this.#schedule(0);
    this.#unregister = host.scheduler.register("consumers", {
      pending: (withNames) => this.#pending(withNames),
      hurry: (retries) => this.#hurry(retries),
    });
  }

  /** Why this consumer is not doing its job, or undefined. */
  get problem(): string | undefined {
    return this.#problem?.text;
  }

  /** A consumer that cannot read its changes reports that as a problem, and does not keep the peer unready. */
  get isTakingOver(): boolean {
    return this.#takeOver !== undefined && this.#state === "running" && this.#readFailure === undefined;
  }

  get status(): ConsumerStatus {
    let failing = 0;
    let oldestMs = Infinity;
    for (const { failures, sinceMs } of this.#backlog.queue.values()) {
      if (failures > 0) failing += 1;
      oldestMs = Math.min(oldestMs, sinceMs);
    }
    return {
      group: this.#options.group,
      origin: this.#options.origin,
      heldBy: this.#heldBy,
      peers: this.#reservations.size,
      waiting: this.#backlog.queue.size,
      failing,
      behindMs: Math.max(0, Date.now() - oldestMs),
      delivered: this.#delivered,
      failures: this.#failures,
      failure: failing > 0 ? this.#lastFailure : undefined,
    };
  }

  /** Call this after every batch of the engine. */
  wake(): void {
    if (!this.#nextTick.isSet && this.#backlog.canRead) this.#schedule(0);
  }

  /** Stops looking for its group if it has met as many members as there are among these, which include itself. */
  endDiscoveryAmong(all: readonly Dispatcher[]): void {
    const members = all.filter((other) => other.#options.scope === this.#options.scope);
    if (this.#reservations.size >= members.length) this.#deliversFrom = Math.min(this.#deliversFrom, this.#now());
  }

  /** See `Consumer.flush`. */
  async flush(name: string | undefined, { timeoutMs = CONSUMER_FLUSH_MS, signal }: FlushOptions = {}): Promise<void> {
    const { group, prefix } = this.#options;
    checkTimeout(timeoutMs);
    if (name !== undefined) {
      checkName(name);
      if (!name.startsWith(prefix) || !this.#host.names.has(name))
        throw new YarrowError("YARROW_CONFIG_INVALID", `consumer group ${group} gets no events for ${name}`);
    }
    if (this.#state === "running") await this.#host.committed().then(this.#host.awaitSync);
    signal?.throwIfAborted();
    if (this.#state !== "running") throw stopped();
    const late = (): Error => {
      const { failure: latest, heldBy } = this.status;
      const own = [...this.#backlog.queue.values()].find((queued) => queued.name === name)?.failure;
      const failure = own ?? (name === undefined || this.#breaker.isOpen ? latest : undefined);
      const reason = failure ?? (heldBy === undefined ? "the handler is too slow" : `the peer is ${heldBy}`);
      return new YarrowError(
        "YARROW_TIMEOUT",
        `consumer group ${group} was not flushed within ${timeoutMs} ms: ${reason}`,
      );
    };
    const selects = (queued: Queued): boolean => name === undefined || queued.name === name;
    if (name !== undefined) this.#backlog.readAhead(name, this.#now());
    if (name !== undefined && this.#isStore) this.#retryAtOnce(name);
    this.#schedule(0);
    await this.#flushes.wait({ through: this.#host.store.lastSequence(), name, selects }, timeoutMs, late, signal);
  }

  /** Delivers for a closing peer. Each document gets one attempt, because the cursor keeps the rest. Never rejects. */
  async drain(): Promise<void> {
    if (this.#state !== "running") return;
    if (!this.#draining.signal.aborted && this.#isStore) this.#grantLastTries();
    this.#draining.abort();
    const drain = new Drain(this.#host.store);
    // Rows that always fail must not keep the last edits of other documents from being stored.
    const isDown = (queued: Queued): boolean => this.#breaker.isOpen && !(this.#isStore && queued.isLive);
    const hasTry = (queued: Queued): boolean =>
      queued.failures === 0 ? !isDown(queued) : queued.failures === this.#failuresAtClose.get(queued);
    const selects = (queued: Queued): boolean => hasTry(queued) && this.#heldBy === undefined && drain.owes(queued);
    this.#schedule(0);
    await this.#flushes.wait({ through: Infinity, selects }, CONSUMER_DRAIN_MS, stopped).catch(() => undefined);
  }

  /** See {@link Backlog.repeat}. */
  repeat(name: string): void {
    if (this.#state !== "running") return;
    this.#backlog.repeat(name, this.#now());
    this.#schedule(0);
  }

  stop(): Promise<void> {
    return (this.#stopping ??= this.#stop());
  }

  async #stop(): Promise<void> {
    this.#state = "stopping";
    this.#nextTick.clear();
    this.#fakeTime.clear();
    this.#unregister();
    this.#order.release();
    await within(STOP_GRACE_MS, Promise.all(Array.from(this.#running.values(), ({ ended }) => ended)));
    await within(CONSUMER_LAST_RECEIPTS_MS, this.#reservations.repeatReceipts());
    this.#state = "stopped";
    this.#flushes.close(stopped());
    for (const { abort } of this.#running.values()) abort.abort(new Error("the consumer was stopped"));
    this.#reservations.close();
    this.#announcedMs = this.#running.size > 0 ? Date.now() : 0;
    this.#save(this.#now());
    if (this.#isStore) this.#warnOfUnstored();
  }

  /** The database may be back long before a row's delay has passed. */
  #retryAtOnce(name: string): void {
    const row = this.#host.store.readDocument(name);
    const queued = row && this.#backlog.queue.get(row.key);
    if (queued !== undefined && queued.failures > 0) queued.retryAt = 0;
  }

  /** The same at a close. These rows keep their failures, so that the last edits of other documents go first. */
  #grantLastTries(): void {
    for (const queued of this.#backlog.queue.values()) {
      if (queued.failures === 0) continue;
      this.#failuresAtClose.set(queued, queued.failures);
      queued.retryAt = 0;
    }
  }

  #warnOfUnstored(): void {
    const { queue, hasMore } = this.#backlog;
    if (queue.size === 0 || this.#heldBy === "apart") return;
    const message = "some documents are not stored yet; keep this data folder unless another writer has them";
    this.#host.log({ level: "warn", message, fields: { documents: queue.size, hasMore } });
  }

  /** An application's test may advance its fake timers past a debounce, or wait for it in real time. */
  #now(): number {
    return this.#host.scheduler.now() + this.#fakeTime.skippedMs();
  }

  /** A tick reads the whole queue, so the deliveries that end within a millisecond share one. */
  #schedule(afterMs: number): void {
    if (this.#state !== "running") return;
    this.#nextTick.within(Math.max(1, afterMs));
    this.#fakeTime.after(Math.max(1, afterMs), () => this.#nextTick.within(0));
  }

  /** An isolated copy delivers nothing, however long the caller waits. */
  #pending(withNames: boolean): string | undefined {
    const { queue, canRead, isDirty } = this.#backlog;
    if ((queue.size === 0 && !canRead && !isDirty) || this.#host.store.readPhase() === "apart") return undefined;
    if (!withNames) return `group ${this.#options.group}, ${queue.size} waiting`;
    const failure = this.#readFailure ?? this.#saveFailure ?? this.status.failure;
    const [first] = queue.values();
    const more = queue.size > 1 ? ` and ${queue.size - 1} more` : "";
    const what = first === undefined ? "updating its cursor" : `delivering ${JSON.stringify(first.name)}${more}`;
    return `group ${this.#options.group} is ${what}${failure === undefined ? "" : ` (${failure})`}`;
  }

  /** The circuit breaker still applies, and with it a receiver's `Retry-After`. */
  #hurry(retries: boolean): void {
    const { queue } = this.#backlog;
    for (const queued of queue.values()) {
      queued.firstAt = -Infinity;
      if (retries && queued.failures > 0) queued.retryAt = 0;
    }
    if (queue.size === 0) this.#saveAt = 0;
    this.#schedule(0);
  }

  #tick(): void {
    if (this.#state !== "running") return;
    const now = this.#now();
    const backlog = this.#backlog;
    try {
      this.#updateHold(now);
      backlog.read(now);
      if (this.#takeOver !== undefined) this.#continueTakeOver(this.#takeOver, now);
      else if (this.#heldBy === undefined && now >= this.#deliversFrom) this.#reserveDue(now);
      if (backlog.isDirty && now >= this.#saveAt) this.#save(now);
      if (backlog.canRead) this.#schedule(0);
      this.#flushes.check();
      this.#readFailure = undefined;
    } catch (error) {
      this.#readFailure = `cannot read the changes: ${reasonOf(error)}`;
    }
    this.#updateProblem(now);
    const isIdle = backlog.queue.size === 0 && !backlog.isDirty && this.#flushes.isEmpty && this.#phase === undefined;
    if (!isIdle || this.#takeOver !== undefined || this.#readFailure !== undefined) this.#schedule(TICK_MS);
  }

  /** A new peer that has not found its cluster holds only its own edits, so it delivers them like any cut-off peer. */
  #updateHold(now: number): void {
    const phase = this.#host.store.readPhase();
    if (phase !== this.#phase) this.#deliversFrom = now + CONSUMER_DISCOVERY_MS;
    this.#phase = phase;
    if (phase !== "filling") {
      this.#heldBy = phase === "apart" ? phase : undefined;
      this.#backlog.closeBaseline();
    } else if (this.#takeOver !== undefined || this.#host.cluster().filling === "receiving") this.#heldBy = "filling";
  }

  #isDue(queued: Queued, now: number): boolean {
    const { firstAt, lastAt, retryAt, tried } = queued;
    const { debounceMs, maxWaitMs } = this.#options;
    const dueAt = Math.max(
      retryAt,
      this.#flushes.awaits(queued) ? 0 : Math.min(lastAt + debounceMs, firstAt + maxWaitMs),
    );
    return now >= dueAt || this.#isDelivered(queued, tried?.id);
  }

  #isDelivered({ key, name }: Queued, id: string | undefined): boolean {
    return this.#backlog.receipts.isLatest(key, id) && this.#options.hasOwnWork?.(name) !== true;
  }

  #continueTakeOver(takeOver: TakeOver, now: number): void {
    const { queue, canRead } = this.#backlog;
    const isEmpty = queue.size === 0 && !canRead;
    // A kept folder knows neither its group nor what it has missed before its sync. A flush or a close cannot wait for that.
    if (this.#host.holdsUsers() && (isEmpty || this.#flushes.isEmpty)) {
      this.#deliversFrom = now + CONSUMER_DISCOVERY_MS;
      return;
    }
    if (this.#heldBy !== undefined || this.#reservations.isAsking || (now < this.#deliversFrom && !isEmpty)) return;
    const next = this.#reservations.size > 1 ? takeOver.next(this.#host.store.lastSequence(), now) : "done";
    this.#schedule(0);
    if (typeof next !== "string") return this.#ask(next, now);
    this.#takeOver = undefined;
    if (next === "done") return;
    const message = "a consumer could not ask its group about all documents; old events may be delivered again";
    this.#host.log({ level: "warn", message, fields: { group: this.#options.group } });
  }

  #reserveDue(now: number): void {
    if (this.#reservations.isAsking || this.#breaker.isPaused(now)) return;
    const isDue = (queued: Queued): boolean => this.#isDue(queued, now);
    const due = this.#order.toReserve(this.#backlog.queue.values(), isDue, this.#breaker.isOpen);
    this.#ask(due.slice(0, CONSUMER_RESERVATIONS_MAX), now);
  }

  #ask(due: readonly Queued[], now: number): void {
    const candidates: Candidate[] = [];
    for (const queued of due) {
      const row = this.#host.store.readDocument(queued.name);
      const id = row && eventIdOf(row);
      if (row === undefined || id === undefined || lacksFirstEdit(row) || this.#isDelivered(queued, id))
        this.#backlog.settle(queued, row && stateOf(row), now);
      else if (this.#isDelivered(queued, queued.tried?.id)) this.#backlog.settle(queued, queued.tried, now);
      else candidates.push({ queued, row, id });
    }
    if (candidates.length === 0) return due.length > 0 ? this.#schedule(0) : undefined;
    const reservations = candidates.map(({ row, id }): Reservation => [row.key, id]);
    const stuck = candidates.flatMap(({ queued }, index) => (queued.repeat && queued.failures > 0 ? index : []));
    this.#reservations.ask(reservations, stuck, (judgements) => {
      if (this.#state !== "running") return;
      for (const [index, candidate] of candidates.entries()) this.#apply(candidate, judgements[index]!);
      this.#startGranted();
      this.#schedule(0);
    });
  }

  #apply({ queued, row, id }: Candidate, { verdict, beganMs, isLoaded }: Judgement): void {
    const { receipts } = this.#backlog;
    const now = this.#now();
    queued.tried = { id, sequence: row.lastSequence };
    if (isLoaded) queued.loadedId = id;
    if (beganMs !== undefined) receipts.add(id, beganMs);
    const isOld = verdict === "old" && queued.repeat === undefined && this.#backlog.isInherited(row);
    if (this.#isDelivered(queued, id) || isOld) {
      this.#backlog.settle(queued, queued.tried, now);
    } else if (verdict === "reserved" || this.#takeOver !== undefined) {
      queued.retryAt = now + retryDelayMs(1);
    } else {
      this.#order.grant(queued);
    }
  }

  #startGranted(): void {
    const now = this.#now();
    if (this.#breaker.isPaused(now)) this.#order.release();
    for (let next = this.#order.startNext(); next !== undefined; next = this.#order.startNext()) this.#start(next);
    // While the receiver is down for this peer, it takes only its probes and leaves the rest to the others.
    if (this.#breaker.isOpen) for (const queued of this.#order.release()) queued.retryAt = now + retryDelayMs(1);
  }

  #start(queued: Queued): void {
    const abort = new AbortController();
    // The handler starts in a later microtask, so that it finds the document running if it calls `stop`.
    const ended = withoutContext(() => this.#host.awaitSync().then(() => this.#deliver(queued, abort)));
    this.#running.set(queued.key, { abort, ended });
  }

  /** Never rejects. It reports the state at this moment, which may be newer than the one that was reserved. */
  async #deliver(queued: Queued, abort: AbortController): Promise<void> {
    const { handler, timeoutMs } = this.#options;
    const { signal } = abort;
    const timer = setTimeout(() => abort.abort(new Error(`no response within ${timeoutMs} ms`)), timeoutMs);
    try {
      const row = this.#host.store.readDocument(queued.name);
      if (row === undefined || lacksFirstEdit(row)) return;
      const id = eventIdOf(row);
      if (!this.#isDelivered(queued, id)) {
        const beganMs = Date.now();
        const sentId = this.#sentId(queued, row, id);
        this.#announce(beganMs);
        const token = this.#host.token(row.name);
        const isLoaded = this.#backlog.isLoaded(row.key, id);
        queued.editors = await findEditors(this.#host, row, queued.editors, signal);
        const conflicts = await this.#countConflicts(row.name, signal);
        const event = { ...eventOf(row, token, queued.editors.users, conflicts, isLoaded), id: sentId };
        await unlessAborted(Promise.resolve(handler(event, { signal })), signal);
        if (event.type !== "document.updated") await this.#host.deletionHandled(event.name);
        this.#succeeded(row.key, id, beganMs);
        // Settling reads the document, which may have been written while the handler ran.
        await this.#host.awaitSync();
      }
      this.#backlog.settle(queued, { id, sequence: row.lastSequence }, this.#now());
    } catch (error) {
      this.#failed(queued, error);
    } finally {
      clearTimeout(timer);
      this.#running.delete(queued.key);
      this.#order.end(queued.key);
      this.#startGranted();
      if (!this.#order.hasGrantedLike(queued)) this.#schedule(0);
    }
  }

  /** The `store` hook is not told of conflicts, so it neither starts a search nor waits for one. */
  async #countConflicts(name: string, signal: AbortSignal): Promise<number> {
    return this.#isStore ? 0 : unlessAborted(this.#host.conflicts(name, this.#draining.signal), signal);
  }

  /** A receiver may drop duplicates by their id, so an event that may have been delivered before another gets a new one. */
  #sentId(queued: Queued, row: DocumentRow, id: string): string {
    const { receipts } = this.#backlog;
    if (receipts.beganMs(id) !== undefined) queued.repeat ??= String(Date.now());
    if (queued.repeat !== undefined) return shortHash(id, queued.repeat);
    if (isAlive(row.incarnation)) return id;
    // A deletion at a site that is cut off has the same id, and this peer cannot know when it was delivered.
    queued.followsApart ??= receipts.lastMs(row.key) >= this.#reservations.apartSinceMs;
    return queued.followsApart ? shortHash(id, this.#host.store.readPeerId()) : id;
  }

  #announce(beganMs: number): void {
    if (beganMs <= this.#announcedMs) return;
    this.#announcedMs = beganMs + ANNOUNCED_MS;
    this.#save(this.#now());
  }

  #succeeded(key: DocumentKey, id: string, beganMs: number): void {
    this.#delivered += 1;
    this.#breaker.succeeded();
    this.#backlog.receipts.add(id, beganMs);
    this.#backlog.receipts.delivered(key, id, Date.now());
    this.#reservations.announceReceipt(id);
  }

  #failed(queued: Queued, error: unknown): void {
    if (this.#state === "stopped") return;
    const now = this.#now();
    const fields = { group: this.#options.group, name: queued.name, detail: reasonOf(error) };
    this.#failures += 1;
    this.#lastFailure = `${fields.name}: ${fields.detail}`;
    this.#breaker.failed(error, now);
    this.#backlog.receipts.delivered(queued.key, "", Date.now());
    this.#backlog.isDirty = true;
    queued.failures += 1;
    queued.failure = this.#lastFailure;
    const isRowAwaited = this.#isStore && this.#flushes.hasName(queued.name);
    queued.retryAt = now + retryDelayMs(isRowAwaited ? 1 : queued.failures);
    this.#host.log({ level: "debug", message: "an event was not delivered; retrying later", fields });
    // These handlers are the peer's own code. A webhook's problem says all that there is to say, and `store` logs itself.
    if (fields.group === WEBHOOK_GROUP || this.#isStore) return;
    const message = "a consumer's handler failed; the event is retried";
    this.#errors.log({ level: "warn", message, fields: { group: fields.group, name: fields.name } }, error);
  }

  #save(now: number): void {
    // A long queue makes a large file, so it is saved less often.
    this.#saveAt = now + SAVE_MS + this.#backlog.queue.size / 10;
    try {
      this.#backlog.save(this.#announcedMs);
      this.#saveFailure = undefined;
    } catch (error) {
      this.#saveFailure = `cannot save the cursor: ${reasonOf(error)}`;
    }
  }

  #updateProblem(now: number): void {
    const text = this.#findProblem(now);
    const known = this.#problem;
    if (text === known?.text || (text !== undefined && now < (known?.at ?? -Infinity) + PROBLEM_UPDATE_MS)) return;
    this.#problem = text === undefined ? undefined : { text, at: now };
    this.#options.onProblemChanged();
  }

  #findProblem(now: number): string | undefined {
    if (this.#heldBy === "apart") return ISOLATED;
    const storageFailure = this.#readFailure ?? this.#saveFailure;
    if (storageFailure !== undefined) return storageFailure;
    const { failure, behindMs } = this.status;
    // A single failed attempt is routine, and its retry follows within a second.
    const keepsFailing = this.#breaker.isOpen || [...this.#backlog.queue.values()].some(({ failures }) => failures > 1);
    if (failure !== undefined && keepsFailing) return `cannot deliver ${failure}`;
    if (this.#heldBy !== undefined) return undefined;
    const lateMs = Math.min(behindMs, now - this.#deliversFrom) - this.#options.maxWaitMs;
    return lateMs > CONSUMER_BEHIND_MS
      ? "deliveries are more than a minute behind; the receiver is too slow"
      : undefined;
  }
}

function stopped(): YarrowError {
  return new YarrowError("YARROW_PEER_CLOSED", "the consumer was stopped");
}

function reasonOf(error: unknown): string {
  return hookErrorMessage(error).slice(0, REASON_LENGTH_MAX);
}

/** Waits for `work`, but no longer than `ms`. An application's fake timers must not make a stop hang. */
async function within(ms: number, work: Promise<unknown>): Promise<void> {
  const timer = new AbortController();
  await Promise.race([work, sleep(ms, undefined, timer).catch(() => undefined)]);
  timer.abort();
}
