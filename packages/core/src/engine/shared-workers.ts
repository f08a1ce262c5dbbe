/**
 * The worker threads that run one kind of long job for all peers of a process. See `worker-pool.ts` for a peer's view.
 *
 * A thread starts with the first job and is replaced if it dies or hangs. It exits after an idle period, because its
 * heap grows with the largest documents it handled and would dominate an idle peer's memory. The last thread for small
 * jobs stays on standby for longer, so that occasional requests do not each start one.
 *
 * Invariants
 * 1. The pools of the peers take turns, and each has at most one small and one large job running.
 * 2. A thread runs either small or large jobs, so a small job finds its thread ready while a large one runs. Another
 *    thread for a size starts only while all its jobs are long, so one peer's huge job does not hold up the others.
 * 3. A thread that dies, hangs or is cancelled fails only the job that it was running.
 * 4. If no thread can be started (the system's thread limit is reached, an upgrade removed its file, or the machine is
 *    too busy), the document is not at fault. The job then runs on the main thread and blocks the loop. A job's timeout
 *    starts when its thread is ready.
 * 5. A thread whose heap has grown large exits before its result is passed on, because the result often starts a large
 *    job in another thread.
 * 6. A thread keeps connections to the data folders of its jobs (`kept-folders.ts`), but a large job only its own. When a
 *    peer has left, no thread has its files open. If another peer's job delays that, the job starts again in another thread.
 */
import type { Send } from "../base/threads/child-channel.ts";
import type { Child } from "../base/threads/child.ts";
import { messageOf } from "../base/errors/error-message.ts";
import { WORK_LONG_MS, WORK_RELEASE_MS, WORK_THREADS_MAX } from "../base/limits.ts";
import { isMemorySmall } from "../base/memory/memory-budget.ts";
import { startThread } from "../base/threads/start-thread.ts";
import { memoryTest, threadHeapMib, youngHeapMib } from "../base/threads/thread-memory.ts";
import type { ThreadMemory } from "../base/threads/thread-memory.ts";
import type { Batch, BatchResult, CloseFolder, Job, JobResult, LimitExceeded } from "./jobs.ts";
import { KeptFolders } from "./kept-folders.ts";

export interface WorkAnswer {
  readonly result: JobResult | BatchResult;
  /** A thread whose heap is `spent` exits at once. Only one with a `small` heap may stay on standby. */
  readonly heap: "small" | "grown" | "spent";
}

/** A job that a peer has handed over. Exactly one of `done` and `runInline` is called, unless it is cancelled. */
export interface Task {
  readonly isLarge: boolean;
  readonly timeoutMs: number;
  /** How long the thread stays after this task if no other follows. */
  readonly idleMs: number;
  /** Replaces `idleMs` if the thread stays on standby. */
  readonly standbyMs?: number | undefined;
  /** The data folder that the job reads, if any. */
  readonly folder?: string | undefined;
  /** It is called again if the job moves to another thread. */
  readonly post: (send: Send<Job | Batch>) => void;
  readonly done: (result: JobResult | BatchResult) => void;
  readonly runInline: (cause: string) => void;
}

interface Thread {
  readonly worker: Child<Job | Batch | CloseFolder, WorkAnswer>;
  readonly folders: KeptFolders;
  readonly isTooMuch: (used: ThreadMemory) => boolean;
  readonly heapBytesMax: number;
  task: Task | undefined;
  /** Undefined until its first task. */
  isLarge?: boolean;
  /** When the task began to run, on the performance clock. */
  sinceMs: number;
  /** The task's timeout, or the end of the idle period. */
  timer: NodeJS.Timeout | undefined;
  heapTimer?: NodeJS.Timeout;
}

const HEAP_CHECK_MS = 25;
/** V8's heap limit as a multiple of the one that is enforced here. */
const BACKSTOP_FACTOR = 1.3;

/** The threads of all kinds, including those that are exiting. */
let threadCount = 0;

export class SharedWorkers {
  readonly #threads = new Set<Thread>();
  /** Also has the threads that are exiting, whose files are still open. */
  readonly #alive = new Set<Thread>();
  /** At most one task per lane of a pool, oldest first. */
  readonly #waiting = new Set<Task>();
  #peers = 0;
  #growing: NodeJS.Timeout | undefined;
  readonly #heapMib: number | undefined;
  readonly #connectionsMax: number | undefined;

  /** A job that needs a larger heap than `heapMib` fails. See `thread-memory.ts` for the default. */
  constructor(heapMib?: number, connectionsMax?: number) {
    this.#heapMib = heapMib;
    this.#connectionsMax = connectionsMax;
  }

  join(): void {
    this.#peers++;
  }

  /** Cancels the peer's tasks, and ends the threads if it was the last peer. Resolves when its folder is released. */
  async leave(tasks: readonly Task[], folder?: string): Promise<void> {
    this.#peers--;
    for (const task of tasks) this.#waiting.delete(task);
    const ending = [...this.#threads].filter((each) => this.#peers === 0 || tasks.some((task) => each.task === task));
    const exits = ending.map((thread) => this.#end(thread));
    const releases = folder === undefined ? [] : [...this.#alive].map((thread) => this.#release(thread, folder));
    this.#dispatch();
    await Promise.all([...exits, ...releases]);
  }

  submit(task: Task): void {
    this.#waiting.add(task);
    this.#dispatch();
  }

  /** Starts a thread ahead of the first job, unless there is one. It stays until that job. Throws if it cannot start. */
  warmUp(): void {
    if (this.#threads.size === 0) this.#start().worker.keepAlive(false);
  }

  /** Resolves when the idle threads have released their memory. */
  async endIdle(which: "large" | "all"): Promise<void> {
    const idle = [...this.#threads].filter(({ task, isLarge }) => task === undefined && (which === "all" || isLarge));
    await Promise.all(idle.map((thread) => this.#end(thread)));
  }

  #dispatch(): void {
    clearTimeout(this.#growing);
    this.#growing = undefined;
    const busySizes = new Set<boolean>();
    for (const task of this.#waiting) {
      if (busySizes.has(task.isLarge)) continue;
      const suitable = [...this.#threads].filter(({ isLarge = task.isLarge }) => isLarge === task.isLarge);
      const free = suitable.find((thread) => thread.task === undefined);
      if (free === undefined && !this.#mayGrow(suitable)) {
        busySizes.add(task.isLarge);
        continue;
      }
      this.#waiting.delete(task);
      let thread: Thread;
      try {
        thread = free ?? this.#start();
      } catch (error) {
        task.runInline(messageOf(error));
        continue;
      }
      this.#assign(thread, task);
    }
  }

  #assign(thread: Thread, task: Task): void {
    thread.task = task;
    thread.isLarge ??= task.isLarge;
    if (task.isLarge) thread.folders.closeAllBut(task.folder);
    if (task.folder !== undefined) thread.folders.use(task.folder);
    thread.worker.keepAlive(true);
    this.#watch(thread, task);
    const job = thread.worker.open((answer) => {
      job.close();
      this.#finish(thread, task, answer);
    });
    task.post(job.send);
  }

  /** Invariant 6. The timer also keeps the process alive, which an idle thread does not. */
  async #release(thread: Thread, folder: string): Promise<void> {
    if (!thread.folders.has(folder)) return;
    const timer = setTimeout(() => this.#replace(thread), WORK_RELEASE_MS);
    await thread.folders.release(folder);
    clearTimeout(timer);
  }

  /** Jobs write nothing, so repeating one is harmless. */
  #replace(thread: Thread): void {
    if (!this.#threads.has(thread)) return;
    void this.#end(thread);
    if (thread.task !== undefined) this.submit(thread.task);
  }

  /** Invariant 2. Call it when all these threads are busy. If it is too early, it checks again later. */
  #mayGrow(threads: readonly Thread[]): boolean {
    if (threads.length >= WORK_THREADS_MAX) return false;
    const now = performance.now();
    const runningMs = Math.min(...threads.map(({ worker, sinceMs }) => (worker.isReady ? now - sinceMs : 0)));
    if (runningMs >= WORK_LONG_MS) return true;
    this.#growing ??= setTimeout(() => this.#dispatch(), Math.ceil(WORK_LONG_MS - runningMs)).unref();
    return false;
  }

  #start(): Thread {
    const heapMib = threadHeapMib(this.#heapMib);
    const worker: Thread["worker"] = startThread("work", {
      resourceLimits: {
        maxYoungGenerationSizeMb: youngHeapMib(),
        maxOldGenerationSizeMb: BACKSTOP_FACTOR * heapMib,
      },
    });
    const thread: Thread = {
      worker,
      folders: new KeptFolders(worker, this.#connectionsMax),
      isTooMuch: memoryTest(heapMib),
      heapBytesMax: heapMib * 2 ** 20,
      task: undefined,
      sinceMs: 0,
      timer: undefined,
    };
    this.#threads.add(thread);
    this.#alive.add(thread);
    threadCount++;
    void worker.ready.then(() => {
      if (this.#threads.has(thread) && thread.task !== undefined) this.#watch(thread, thread.task);
    });
    void worker.ended.then(({ code, error }) => {
      this.#alive.delete(thread);
      threadCount--;
      if (error === undefined) return this.#fail(thread, `the worker ended with code ${code}`, false);
      const exceeded = error.code === "ERR_WORKER_OUT_OF_MEMORY" ? "memory" : undefined;
      this.#fail(thread, messageOf(error), !worker.isReady, exceeded);
    });
    return thread;
  }

  #watch(thread: Thread, { timeoutMs }: Task): void {
    clearTimeout(thread.timer);
    if (thread.worker.isReady) this.#watchHeap(thread);
    thread.sinceMs = performance.now();
    thread.timer = setTimeout(() => {
      const what = thread.worker.isReady ? "no result" : "the worker was not ready";
      this.#fail(thread, `${what} after ${timeoutMs} ms`, !thread.worker.isReady, "time");
    }, timeoutMs);
  }

  /** While idle, the thread does not keep the process alive. */
  #finish(thread: Thread, task: Task, { result, heap }: WorkAnswer): void {
    if (heap === "spent") return void this.#retire(thread, task, result);
    thread.task = undefined;
    thread.worker.keepAlive(false);
    clearTimeout(thread.timer);
    clearInterval(thread.heapTimer);
    thread.timer = setTimeout(() => this.#idled(thread, task, heap), task.idleMs).unref();
    task.done(result);
    this.#dispatch();
  }

  #idled(thread: Thread, { idleMs, standbyMs }: Task, heap: WorkAnswer["heap"]): void {
    const hasOther = [...this.#threads].some((other) => other !== thread && !other.isLarge);
    if (standbyMs === undefined || heap !== "small" || hasOther || isMemorySmall()) void this.#end(thread);
    else thread.timer = setTimeout(() => void this.#end(thread), standbyMs - idleMs).unref();
  }

  async #retire(thread: Thread, task: Task, result: JobResult | BatchResult): Promise<void> {
    await this.#end(thread);
    task.done(result);
    this.#dispatch();
  }

  /**
   * Stops a job at the heap limit. V8's own limit is only a backstop, because it aborts the whole process if one large
   * allocation crosses it. It lies close enough that V8 collects garbage before the heap reaches this limit.
   */
  #watchHeap(thread: Thread): void {
    const { task, isTooMuch } = thread;
    const check = async (): Promise<void> => {
      const used = await thread.worker.memory();
      if (task === undefined || thread.task !== task || !this.#threads.has(thread) || !isTooMuch(used)) return;
      const wasCrowded = used.heap <= thread.heapBytesMax && threadCount > 1;
      const failed = { kind: "failed", detail: "out of memory", exceeded: "memory" } as const;
      await this.#retire(thread, task, wasCrowded ? { ...failed, wasCrowded } : failed);
    };
    clearInterval(thread.heapTimer);
    thread.heapTimer = setInterval(() => void check(), HEAP_CHECK_MS).unref();
  }

  #fail(thread: Thread, detail: string, couldNotStart: boolean, exceeded?: LimitExceeded["exceeded"]): void {
    if (!this.#threads.has(thread)) return;
    const failed = { kind: "failed", detail, ...(exceeded && { exceeded }) } as const;
    if (exceeded === "memory" && thread.task !== undefined) return void this.#retire(thread, thread.task, failed);
    void this.#end(thread);
    if (couldNotStart) thread.task?.runInline(detail);
    else thread.task?.done(failed);
    this.#dispatch();
  }

  async #end(thread: Thread): Promise<void> {
    this.#threads.delete(thread);
    clearTimeout(thread.timer);
    clearInterval(thread.heapTimer);
    thread.worker.kill();
    await thread.worker.ended;
  }
}
