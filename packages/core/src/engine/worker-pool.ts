/**
 * A peer's queue of long jobs, which run in worker threads so that they do not block the event loop. All peers of a
 * process share the threads (`shared-workers.ts`).
 *
 * Small and large jobs have separate lanes, each of which runs one job at a time. The jobs of one document keep their
 * order. The largest also take turns with those of all other queues (`memory-turns.ts`). A job that is stopped while
 * other threads hold memory is repeated once, alone.
 *
 * Small tasks that are waiting are sent as a batch. If the thread fails during one, they are repeated singly, so that only
 * the task at fault fails. Tasks write nothing, so repeating them is harmless.
 *
 * Buffers are copied to the worker, because the replica still reads the originals, and several may share one
 * ArrayBuffer.
 */
import { YarrowError } from "@yarrow/protocol";
import { isReservedName } from "@yarrow/replica";
import { LARGE_WORK_BYTES } from "@yarrow/replica/content";
import { messageOf } from "../base/errors/error-message.ts";
import {
  CONTENT_HEAP_MIB,
  WORK_BATCH_JOBS_MAX,
  WORK_BATCH_JOB_BYTES_MAX,
  WORK_EARLY_MS,
  WORK_IDLE_MS,
  WORK_SMALL_BYTES_MAX,
  WORK_STANDBY_MS,
  WORK_TIMEOUT_MS,
} from "../base/limits.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import { isMemorySmall } from "../base/memory/memory-budget.ts";
import type { Problems } from "../base/monitoring/problems.ts";
import { TOMBSTONE_HINT } from "../base/errors/tombstone-hint.ts";
import { inputBytesOf, packJobs } from "./job-bytes.ts";
import type { Batch, BatchResult, Job, JobResult } from "./jobs.ts";
import { MemoryTurns } from "./memory-turns.ts";
import type { Claim } from "./memory-turns.ts";
import { SharedWorkers } from "./shared-workers.ts";
import type { Task } from "./shared-workers.ts";

/** Each kind has its own threads, so that browsing history or converting content never delays the replica's jobs. */
const WORKERS = {
  replica: new SharedWorkers(),
  history: new SharedWorkers(),
  content: new SharedWorkers(CONTENT_HEAP_MIB),
};

const turns = new MemoryTurns();

export interface PoolOptions {
  /** The default is `replica`. */
  readonly kind?: keyof typeof WORKERS;
  /** How its large jobs take turns. The default is `replica`. */
  readonly turn?: Exclude<Claim["kind"], "alone">;
  readonly timeoutMs?: number;
  readonly idleMs?: number;
  readonly batchMs?: number | undefined;
  /** The thread starts after `earlyMs` even if there is nothing to do yet, except under a small memory limit. */
  readonly early?: boolean;
  readonly earlyMs?: number;
  readonly log?: ((line: LogLine) => void) | undefined;
  /** Told of each job that is stopped at the memory limit. */
  readonly problems?: Pick<Problems, "report"> | undefined;
}

/** Runs one job in the calling thread and never rejects. */
export type RunJob = (job: Job) => Promise<JobResult>;

interface Waiting {
  readonly job: Job;
  readonly timeoutMs: number | undefined;
  lane: Lane;
  mayShare: boolean;
  /** Undefined if it needs no turn. */
  claim: Claim | undefined;
  /** The jobs of its document that have not ended, oldest first, including itself. */
  readonly ofDocument: Waiting[];
  /** False while it waits for an earlier job of its document in the other lane. */
  isInLane: boolean;
  readonly done: (result: JobResult) => void;
}

interface Lane {
  /** The first job or batch is `task`, which waits for its turn or has been handed to the workers. */
  queue: Waiting[];
  task: Task | undefined;
}

/** A document of this size can take 100 MB as a Y.Doc. */
const LARGE_COMPACTION_BYTES = 2 * 1024 * 1024;
/** How long the problem `memory` lasts after a job was stopped. Background work is retried sooner. */
const MEMORY_PROBLEM_MS = 900_000;
const CLOSED: JobResult = { kind: "failed", detail: "the peer is closed" };

export class WorkerPool {
  /** For jobs too small to be worth a thread, and for when no thread can be started. */
  readonly runInline: RunJob;
  readonly #options: PoolOptions;
  readonly #workers: SharedWorkers;
  readonly #small: Lane = { queue: [], task: undefined };
  readonly #large: Lane = { queue: [], task: undefined };
  /** A job without a document is its own key. */
  readonly #byDocument = new Map<string | Job, Waiting[]>();
  #folder: string | undefined;
  readonly #starting: NodeJS.Timeout | undefined;
  #closing: Promise<void> | undefined;
  #largeCompaction = Promise.resolve();

  constructor(runInline: RunJob, options: PoolOptions = {}) {
    this.runInline = runInline;
    this.#options = options;
    this.#workers = WORKERS[options.kind ?? "replica"];
    this.#workers.join();
    if (options.early !== true || isMemorySmall()) return;
    this.#starting = setTimeout(() => {
      try {
        this.#workers.warmUp();
      } catch (error) {
        this.#warn(messageOf(error));
      }
    }, options.earlyMs ?? WORK_EARLY_MS).unref();
  }

  /**
   * Runs a job and never rejects. A job that throws, times out or is interrupted by `close` gives a `failed` result.
   * `name` is the document that it works on, and `storedBytes` the size of what it reads from the store. `timeoutMs`
   * replaces the queue's time limit.
   */
  run(job: Job, name?: string, storedBytes: number = 0, timeoutMs?: number): Promise<JobResult> {
    if (this.#closing !== undefined) return Promise.resolve(CLOSED);
    const { turn = "replica" } = this.#options;
    const inputBytes = inputBytesOf(job);
    const bytes = inputBytes + storedBytes;
    // Most of the replica's jobs build no Y.Doc, so they are much faster for their size.
    const isLarge = bytes > (turn === "replica" ? LARGE_WORK_BYTES : WORK_SMALL_BYTES_MAX);
    const key = name ?? job;
    const ofDocument = this.#byDocument.get(key) ?? [];
    const { promise, resolve } = Promise.withResolvers<JobResult>();
    const waiting: Waiting = {
      job,
      timeoutMs,
      lane: isLarge ? this.#large : this.#small,
      mayShare: job.kind === "task" && bytes <= LARGE_WORK_BYTES && inputBytes <= WORK_BATCH_JOB_BYTES_MAX,
      claim: bytes > LARGE_WORK_BYTES ? { kind: turn, bytes } : undefined,
      ofDocument,
      isInLane: false,
      done: (result) => {
        ofDocument.shift();
        if (ofDocument.length === 0) this.#byDocument.delete(key);
        if ("exceeded" in result && result.exceeded === "memory") this.#reportMemory(name);
        resolve(result);
      },
    };
    const previous = ofDocument.at(-1);
    ofDocument.push(waiting);
    this.#byDocument.set(key, ofDocument);
    if (previous === undefined || (previous.isInLane && previous.lane === waiting.lane)) enterLane(waiting);
    this.#advance();
    if (job.kind === "compact" && bytes > LARGE_COMPACTION_BYTES) this.#largeCompaction = promise.then(() => undefined);
    return promise;
  }

  /** Like `run`, for a caller that would blame a failure on its input. Errors: YARROW_PEER_CLOSED. */
  async runWhileOpen(job: Job, name: string): Promise<JobResult> {
    const result = await this.run(job, name);
    if (result === CLOSED) throw new YarrowError("YARROW_PEER_CLOSED", "the peer is closed");
    return result;
  }

  /** Another queue of the same peer, which has to be closed too. */
  sibling(options: Pick<PoolOptions, "kind" | "turn" | "batchMs">): WorkerPool {
    const { problems, log } = this.#options;
    return new WorkerPool(this.runInline, { turn: "request", problems, log, ...options });
  }

  /** Resolves when the compactions of large documents that are now queued have ended and released their memory. */
  largeCompactionsEnded(): Promise<void> {
    return this.#largeCompaction;
  }

  close(): Promise<void> {
    clearTimeout(this.#starting);
    const claim = this.#large.queue[0]?.claim;
    const tasks = [this.#small, this.#large].flatMap(({ task }) => task ?? []);
    for (const { done } of [...this.#byDocument.values()].flat()) done(CLOSED);
    this.#small.queue = [];
    this.#large.queue = [];
    this.#closing ??= this.#workers.leave(tasks, this.#folder).then(() => claim && turns.leave(claim));
    return this.#closing;
  }

  #advance(): void {
    for (const lane of [this.#small, this.#large]) {
      const [first] = lane.queue;
      if (lane.task !== undefined || first === undefined) continue;
      const { claim } = first;
      const task = this.#taskOf(first);
      lane.task = task;
      if (claim === undefined) this.#workers.submit(task);
      else turns.enter(claim, () => void this.#submitInTurn(task, claim));
    }
  }

  /** An idle thread keeps the heap of its last job, which only a job in the same thread can use. */
  async #submitInTurn(task: Task, claim: Claim): Promise<void> {
    const all = Object.values(WORKERS);
    if (claim.kind === "alone") await Promise.all(all.map((workers) => workers.endIdle("all")));
    else if (claim.kind !== "replica" && turns.isTight(claim))
      await Promise.all(all.filter((workers) => workers !== this.#workers).map((workers) => workers.endIdle("large")));
    if (this.#closing === undefined) this.#workers.submit(task);
  }

  #taskOf(first: Waiting): Task {
    const { job, lane } = first;
    const { timeoutMs = WORK_TIMEOUT_MS, idleMs = WORK_IDLE_MS, batchMs } = this.#options;
    let batch = [first];
    if (job.kind === "task") this.#folder = job.folder;
    return {
      folder: job.kind === "task" ? job.folder : undefined,
      isLarge: lane === this.#large,
      timeoutMs: first.timeoutMs ?? timeoutMs,
      idleMs,
      standbyMs: lane === this.#small ? (this.#options.idleMs ?? WORK_STANDBY_MS) : undefined,
      done: (result) => this.#ended(batch, result),
      post: (send) => {
        batch = nextBatch(lane);
        const { packed, buffers } = packJobs(batch.map((waiting) => waiting.job));
        send(packed.length === 1 ? packed[0]! : ({ kind: "batch", jobs: packed, batchMs } satisfies Batch), buffers);
      },
      runInline: (cause) => {
        this.#warn(cause);
        void this.runInline(job).then((result) => this.#ended([first], result));
      },
    };
  }

  #ended(batch: readonly Waiting[], result: JobResult | BatchResult): void {
    if (this.#closing !== undefined) return;
    const first = batch[0]!;
    const { lane, claim } = first;
    if (result.kind === "batch") for (const one of result.results) finishFirst(lane, one);
    else if (batch.length > 1) for (const waiting of batch) waiting.mayShare = false;
    else if ("wasCrowded" in result && claim?.kind !== "alone") this.#repeatAlone(first);
    else finishFirst(lane, result);
    lane.task = undefined;
    if (claim !== undefined) turns.leave(claim);
    this.#advance();
  }

  #repeatAlone(waiting: Waiting): void {
    waiting.claim = { kind: "alone" };
    waiting.mayShare = false;
    if (waiting.lane === this.#large) return;
    // The job has turned out to be large, and the small ones must not wait for its turn.
    this.#small.queue = this.#small.queue.filter(({ ofDocument }) => ofDocument !== waiting.ofDocument);
    for (const one of waiting.ofDocument) one.isInLane = false;
    waiting.lane = this.#large;
    enterLane(waiting);
  }

  #reportMemory(name: string | undefined): void {
    const job =
      name === undefined ? "a job" : `a job on ${isReservedName(name) ? "an internal record" : JSON.stringify(name)}`;
    this.#options.problems?.report(
      "memory",
      `${job} needs more memory than a worker thread may use. ${TOMBSTONE_HINT}`,
      MEMORY_PROBLEM_MS,
    );
  }

  #warn(detail: string): void {
    const message = "cannot start a worker thread; long jobs run on the main thread and delay all clients";
    this.#options.log?.({ level: "warn", message, fields: { detail } });
  }
}

function enterLane(waiting: Waiting): void {
  waiting.isInLane = true;
  waiting.lane.queue.push(waiting);
}

function finishFirst({ queue }: Lane, result: JobResult): void {
  const { done, ofDocument } = queue.shift()!;
  done(result);
  for (const next of ofDocument) {
    if (next.isInLane || next.lane !== ofDocument[0]!.lane) return;
    enterLane(next);
  }
}

function nextBatch({ queue }: Lane): Waiting[] {
  const first = queue.slice(0, WORK_BATCH_JOBS_MAX);
  const end = first.findIndex(({ mayShare }) => !mayShare);
  return end === -1 ? first : first.slice(0, Math.max(1, end));
}
