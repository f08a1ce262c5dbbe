/**
 * The event loop that drives the engine. Events are queued, and once per turn of Node's event loop the whole queue is
 * processed as one step. This gives group commit: the next batch accumulates during a commit, and an idle peer adds no
 * delay. On a peer near its limit, keystrokes wait a few milliseconds for a shared step (`relay/step-pacer.ts`).
 *
 * On a slow disk, a step's commit is synced in the thread pool (`store/durability/sync-schedule.ts`). The loop holds the step's
 * effects until then. Sockets are still accepted and read meanwhile, and their events form the next batch.
 *
 * Invariants
 * 1. `step` and `perform` never run inside each other, or inside a call to `submit`, so a document listener may submit.
 * 2. All effects of a step are performed in order before the next step.
 * 3. An exception from either means a bug or a failed disk. The loop stops and calls `onFailed` once.
 * 4. While the engine has a deadline and the disk is not busy, a timer is set for that time or earlier.
 * 5. No effect is performed before its step's commit is synced, and no step runs while the disk is busy. The only
 *    exception is awareness, which is never stored (`relay/sync-hold.ts`) and passes once the disk has been busy for
 *    AWARENESS_WAIT_MS. If the sync fails, the effects are dropped.
 * 6. The events that wait for a busy disk take at most BACKLOG_BYTES_MAX. Beyond that, the loop blocks until the disk
 *    answers, which stops all input at its source.
 * 7. A batch with more than STEP_UPDATE_BYTES of clients' updates is spread over several steps, in order. It counts as
 *    committed after the last of them.
 */
import type { Effect, Event } from "@yarrow/replica";
import { StepPacer, holdUntilSynced } from "@yarrow/relay";
import type { AwarenessStep, SessionEffect, SessionEvent } from "@yarrow/relay";
import { clearImmediate, clearTimeout, setImmediate, setTimeout, withoutContext } from "../base/time/background.ts";
import { BACKLOG_BYTES_MAX, STEP_UPDATE_BYTES } from "../base/limits.ts";
import { idleMs, performance } from "../base/time/performance.ts";
import type { SyncSchedule } from "../store/durability/sync-schedule.ts";

export type Input = Event | SessionEvent;
export type Output = Effect | SessionEffect;

/** The pure state machine that the loop drives. */
export interface Engine {
  /** `settles` means that a caller waits for this step, so the engine must not hold back any event. */
  step(events: Input[], now: number, settles: boolean): Output[];
  /** Handles the events that need no disk, and returns the others. */
  stepAwareness(events: Input[], now: number): AwarenessStep;
  /**
   * When the engine next needs a step, on the clock of `now`. 0 means the next turn, after any queued events. Infinity
   * means never.
   */
  nextDeadline(): number;
}

/** A completed step. */
export interface Batch {
  readonly events: readonly Input[];
  readonly effects: readonly Output[];
  /** Duration of the step including its commit (`stepMs`), and of its effects including `onBatch` (`performMs`). */
  readonly stepMs: number;
  readonly performMs: number;
}

export interface LoopOptions {
  readonly engine: Engine;
  readonly syncs: Pick<SyncSchedule, "attach" | "detach" | "isBusy" | "turn" | "maintain" | "finishNow">;
  readonly clock: () => number;
  /** Default: a new {@link StepPacer}. */
  readonly pacer?: Pick<StepPacer, "delayOf" | "stepped"> | undefined;
  readonly perform: (effect: Output) => void;
  /** Called with the effects of a step that must wait for the disk. It must reveal nothing of them. */
  readonly onHeld?: (effects: readonly Output[]) => void;
  /** Called after each group of effects, to write what they have queued. */
  readonly flush: () => void;
  /** Called after the effects of a batch; `ms` is how long its step took. */
  readonly onBatch: (events: number, ms: number) => void;
  /** Called last, with the batch's timings. */
  readonly watch?: (batch: Batch) => void;
  readonly onFailed: (error: unknown) => void;
}

/** Longest wait a Node timer can hold. */
export const TIMER_MS_MAX = 2 ** 31 - 1;

/** An estimate of the memory that a queued event takes besides its payload. */
const EVENT_BYTES = 256;

/**
 * How long awareness waits for a busy disk. If the sync returns in time, a keystroke and its cursor move share one socket
 * write per receiver. Sending them separately doubles the writes, which are the largest cost of a busy peer. Node rounds
 * a timer's start down, so the wait can be a millisecond shorter.
 */
const AWARENESS_WAIT_MS = 2;

/** A step whose effects have not been performed yet. */
interface Stepped extends Omit<Batch, "performMs"> {
  readonly committed: readonly (() => void)[];
  /** False once its awareness has been sent ahead. */
  readonly hasAwareness: boolean;
}

/** What is left of a batch, and the callers that wait for all of it. */
interface Rest {
  readonly events: Input[];
  readonly committed: (() => void)[];
  bytes: number;
}

export class Loop {
  readonly #options: LoopOptions;
  readonly #pacer: NonNullable<LoopOptions["pacer"]>;
  /** Runs while events wait for a paced step. Any step that comes earlier takes them too. */
  #paceTimer: NodeJS.Timeout | undefined;
  #queue: Input[] = [];
  #queuedBytes = 0;
  /** Events that arrived while the disk was busy and need a full step. They precede `#queue`. */
  #postponed: Input[] = [];
  #postponedBytes = 0;
  /** Invariant 7. It precedes `#postponed`. */
  #rest: Rest | undefined;
  /** A step was wanted while the disk was busy, or the last one has not taken all events. */
  #isStepDue = false;
  #held: Stepped | undefined;
  /** Runs from the time that the loop first waits for the busy disk. `#isDiskLate` is set when it has fired. */
  #diskTimer: NodeJS.Timeout | undefined;
  #isDiskLate = false;
  #immediate: NodeJS.Immediate | undefined;
  #timer: NodeJS.Timeout | undefined;
  #timerAt = Infinity;
  #running = false;
  #stopped = false;
  readonly #committed: (() => void)[] = [];

  constructor(options: LoopOptions) {
    this.#options = options;
    this.#pacer = options.pacer ?? new StepPacer(idleMs);
    options.syncs.attach({
      wake: () => this.#schedule(),
      resume: () => this.#guard(() => this.#resume()),
      onFailed: (error) => this.#fail(error),
    });
  }

  /** Queues an event. Safe to call from anywhere, even from inside an effect. */
  submit(event: Input): void {
    if (this.#stopped) return;
    this.#queue.push(event);
    const delayMs = this.#pacer.delayOf(event, performance.now());
    if (delayMs === 0) return this.#schedule();
    this.#paceTimer ??= setTimeout(() => {
      this.#paceTimer = undefined;
      this.#schedule();
    }, Math.ceil(delayMs));
  }

  /** Queues an event that holds bytes from a socket. Runs the queue early if it exceeds BACKLOG_BYTES_MAX. */
  receive(event: Input, bytes: number): void {
    this.submit(event);
    this.#queuedBytes += bytes;
    while (this.#isBacklogFull && !this.#running && !this.#stopped) this.runNow();
  }

  /** Resolves when everything submitted so far has been stepped and performed (or the loop has stopped). */
  committed(): Promise<void> {
    if (this.#stopped) return Promise.resolve();
    this.#schedule();
    return new Promise((resolve) => this.#committed.push(resolve));
  }

  /** Processes the queue immediately, as far as the disk allows. Does nothing when called from inside an effect. */
  runNow(): void {
    if (this.#running || this.#stopped) return;
    if (this.#immediate !== undefined) clearImmediate(this.#immediate);
    this.#immediate = undefined;
    const { syncs } = this.#options;
    if (syncs.isBusy) {
      this.#isStepDue = true;
      if (!this.#isDiskLate && !this.#isBacklogFull) return this.#waitForDisk();
      this.#guard(() => this.#passAwareness());
      if (!this.#isBacklogFull) return;
      syncs.finishNow();
    }
    this.#guard(() => this.#step());
  }

  /** Stops the loop permanently and drops queued events and held effects. */
  stop(): void {
    this.#stopped = true;
    this.#queue = [];
    this.#postponed = [];
    this.#options.syncs.detach();
    if (this.#immediate !== undefined) clearImmediate(this.#immediate);
    if (this.#timer !== undefined) clearTimeout(this.#timer);
    clearTimeout(this.#diskTimer);
    clearTimeout(this.#paceTimer);
    for (const resolve of [this.#held?.committed ?? [], this.#rest?.committed ?? [], this.#committed.splice(0)].flat())
      resolve();
    this.#rest = undefined;
    this.#held = undefined;
  }

  get #isBacklogFull(): boolean {
    return this.#queuedBytes + this.#postponedBytes + (this.#rest?.bytes ?? 0) > BACKLOG_BYTES_MAX;
  }

  #schedule(): void {
    if (this.#immediate !== undefined) return;
    this.#immediate = setImmediate(() => {
      this.#immediate = undefined;
      this.runNow();
    });
  }

  /** Invariants 1 and 3. */
  #guard(work: () => void): void {
    if (this.#stopped) return;
    this.#running = true;
    try {
      // A step serves many requests, and any of them can be the one that triggers it.
      withoutContext(work);
    } catch (error) {
      this.#fail(error);
    } finally {
      this.#running = false;
    }
  }

  #fail(error: unknown): void {
    if (this.#stopped) return;
    this.stop();
    this.#options.onFailed(error);
  }

  #step(): void {
    const { engine, syncs, clock } = this.#options;
    const batch = this.#rest ?? this.#takeBatch();
    const events = takeStep(batch);
    const isLast = batch.events.length === 0;
    this.#isStepDue = !isLast || this.#rest !== undefined;
    this.#rest = batch;
    clearTimeout(this.#paceTimer);
    this.#paceTimer = undefined;
    const started = performance.now();
    this.#pacer.stepped(started);
    const effects = syncs.turn(() => engine.step(events, clock(), batch.committed.length > 0));
    const stepMs = performance.now() - started;
    if (isLast) this.#rest = undefined;
    this.#held = { events, effects, stepMs, committed: isLast ? batch.committed : [], hasAwareness: true };
    if (!syncs.isBusy) return this.#resume();
    this.#options.onHeld?.(effects);
    this.#waitForDisk();
  }

  #takeBatch(): Rest {
    const events = this.#postponed.length === 0 ? this.#queue : this.#postponed.concat(this.#queue);
    const bytes = this.#queuedBytes + this.#postponedBytes;
    this.#queue = [];
    this.#postponed = [];
    this.#queuedBytes = this.#postponedBytes = 0;
    return { events, bytes, committed: this.#committed.splice(0) };
  }

  #waitForDisk(): void {
    this.#diskTimer ??= setTimeout(() => {
      this.#isDiskLate = true;
      // Node polls before it runs immediates, so an overloaded peer first notices a sync that has already returned.
      // This asks for no step, because each queued event has done so already, and a paced one must not come early.
      setImmediate(() => {
        if (this.#isDiskLate) this.#guard(() => this.#passAwareness());
      });
    }, AWARENESS_WAIT_MS);
  }

  /** Performs the last step's effects, if they are still held, and plans the next step. */
  #resume(): void {
    clearTimeout(this.#diskTimer);
    this.#diskTimer = undefined;
    this.#isDiskLate = false;
    const stepped = this.#held;
    if (stepped !== undefined) {
      const { events, effects, stepMs } = stepped;
      const started = performance.now();
      this.#perform(effects);
      this.#options.onBatch(events.length, stepMs);
      this.#options.watch?.({ events, effects, stepMs, performMs: performance.now() - started });
      this.#held = undefined;
      for (const resolve of stepped.committed) resolve();
      this.#options.syncs.maintain();
    }
    if (this.#isStepDue) this.#schedule();
    else this.#arm();
  }

  #passAwareness(): void {
    const { engine, clock } = this.#options;
    if (this.#held?.hasAwareness === true) {
      const { atOnce, held } = holdUntilSynced(this.#held.effects);
      this.#held = { ...this.#held, effects: held, hasAwareness: false };
      for (const effect of atOnce) this.#options.perform(effect);
    }
    const events = this.#queue;
    this.#queue = [];
    this.#queuedBytes = 0;
    const { effects, postponed } = engine.stepAwareness(events, clock());
    for (const event of postponed) {
      this.#postponed.push(event);
      this.#postponedBytes += EVENT_BYTES + payloadBytes(event);
    }
    this.#perform(effects);
  }

  #perform(effects: readonly Output[]): void {
    for (const effect of effects) this.#options.perform(effect);
    this.#options.flush();
  }

  /** Keeps an earlier timer in place, because a spurious wake-up costs less than a new timer for every batch. */
  #arm(): void {
    if (this.#stopped) return;
    const deadline = this.#options.engine.nextDeadline();
    if (deadline === Infinity) return;
    // A timer takes at least a millisecond, which a peer in initial sync would lose after every batch.
    if (deadline === 0) return this.#schedule();
    if (this.#timerAt <= deadline) return;
    if (this.#timer !== undefined) clearTimeout(this.#timer);
    const wait = Math.min(TIMER_MS_MAX, Math.max(0, Math.ceil(deadline - this.#options.clock())));
    this.#timerAt = deadline;
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.#timerAt = Infinity;
      this.runNow();
    }, wait);
  }
}

/** Removes the events of one step from a batch. */
function takeStep(batch: Rest): Input[] {
  const { events } = batch;
  if (batch.bytes <= STEP_UPDATE_BYTES) return events.splice(0);
  let count = 0;
  for (let updateBytes = 0; count < events.length && updateBytes < STEP_UPDATE_BYTES; count++) {
    const event = events[count]!;
    if (event.type !== "session-frame") continue;
    batch.bytes -= event.bytes.length;
    // The other sync message is SyncStep1, which the relay's admission queue spreads out.
    if (event.bytes[0] === 0 && event.bytes[1] !== 0) updateBytes += event.bytes.length;
  }
  return events.splice(0, count);
}

function payloadBytes(event: Input): number {
  if (event.type === "session-frame" || event.type === "link-frame") return event.bytes.length;
  if (event.type === "stateless-broadcast") return event.payload.length;
  return event.type === "edit" ? event.update.length : 0;
}
