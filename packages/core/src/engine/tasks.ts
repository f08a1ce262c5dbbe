/**
 * Runs the long work of the document features in worker threads, as typed function calls.
 *
 * A feature exports its functions as `TASKS` from one module, which `threads/do-job.ts` loads on demand. A task gets the
 * data folder, then the name of the document that it is about, then any arguments that can be sent to a thread.
 */
import { YarrowError } from "@yarrow/protocol";
import { WORK_SMALL_BYTES_MAX } from "../base/limits.ts";
import { TOMBSTONE_HINT } from "../base/errors/tombstone-hint.ts";
import { lostError, storedBytesOf } from "../documents/reader.ts";
import type { DocumentReader } from "../documents/reader.ts";
import type { SqliteStore } from "../store/sqlite-store.ts";
import { inputBytesOf } from "./job-bytes.ts";
import type { LimitExceeded, TaskModule } from "./jobs.ts";
import type { WorkerPool } from "./worker-pool.ts";

export type Tasks = Readonly<Record<string, (folder: string, name: string, ...args: never[]) => unknown>>;

/** Calls a task after all queued edits are committed. A `YarrowError` that the task throws is thrown again here. */
export type RunTask<Module extends Tasks> = <Task extends keyof Module & string>(
  task: Task,
  name: string,
  ...args: Parameters<Module[Task]> extends [unknown, unknown, ...infer Rest] ? Rest : never
) => Promise<ReturnType<Module[Task]>>;

export interface TaskRunnerParts {
  readonly folder: string;
  readonly store: SqliteStore;
  /** The pool of the replica's own jobs. */
  readonly pool: WorkerPool;
  readonly committed: () => Promise<void>;
  readonly assertOpen: () => void;
  readonly reader: DocumentReader;
}

interface TaskOptions {
  readonly carriesDocument?: boolean;
  readonly timeoutMs?: number;
}

/** Like `WORK_BATCH_MS`, for the thousands of searches after an outage. Each batch costs a snapshot and a commit. */
const CONFLICTS_BATCH_MS = 100;

export class TaskRunner {
  /** The queue of jobs that carry their document. It shares only the threads with the replica's queue. */
  readonly reads: WorkerPool;
  readonly #parts: TaskRunnerParts;
  readonly #pools: Readonly<Record<TaskModule, WorkerPool>>;
  /** The queue of tasks that have more than the usual time, so that no other task waits behind them. */
  readonly #long: WorkerPool;

  constructor(parts: TaskRunnerParts) {
    this.#parts = parts;
    const { pool } = parts;
    const history = pool.sibling({ kind: "history" });
    this.reads = pool.sibling({ kind: "replica" });
    this.#long = pool.sibling({ kind: "history", turn: "background" });
    this.#pools = {
      copy: this.reads,
      records: this.reads,
      streams: this.reads,
      history,
      versions: history,
      lineage: history,
      rows: history,
      collections: history,
      // With a queue of its own, a long replay makes the tasks above start another thread instead of waiting.
      conflicts: pool.sibling({ kind: "history", turn: "background", batchMs: CONFLICTS_BATCH_MS }),
      content: pool.sibling({ kind: "content" }),
    };
  }

  /**
   * `failed` builds the error for any other failure, such as unreadable content or a thread that died. With
   * `carriesDocument`, the arguments have the content, so the stored document does not count towards the task's size.
   * With `timeoutMs`, the tasks get that time instead of the usual one.
   */
  of<Module extends Tasks>(module: TaskModule, failed = unreadable, options: TaskOptions = {}): RunTask<Module> {
    const { carriesDocument = false, timeoutMs } = options;
    const { folder, store, committed, assertOpen, reader } = this.#parts;
    const pool = timeoutMs === undefined ? this.#pools[module] : this.#long;
    return async (task, name, ...args) => {
      assertOpen();
      // A worker sees only what is committed, which must include the caller's earlier edits.
      await committed();
      assertOpen();
      const job = { kind: "task", module, task, folder, name, args } as const;
      const storedBytes = carriesDocument || pool === this.reads ? 0 : storedBytesOf(store, name);
      // A large write is compacted at once. Converting the document at the same time would double the memory in use.
      if (module === "content" && storedBytes + inputBytesOf(job) > WORK_SMALL_BYTES_MAX)
        await this.#parts.pool.largeCompactionsEnded();
      const result = await pool.run(job, name, storedBytes, timeoutMs);
      assertOpen();
      if ("exceeded" in result) throw stopped(name, result);
      if (result.kind !== "task")
        throw failed(name, result.kind === "failed" ? result.detail : `unexpected ${result.kind} result`);
      if (result.damaged !== undefined) await reader.quarantine(result.damaged);
      if (result.error === undefined) return result.value as never;
      const { code, message, ...details } = result.error;
      if (code === "YARROW_DOCUMENT_NOT_FOUND" && reader.lacksRecord(name)) throw lostError(name);
      throw new YarrowError(code, message, details);
    };
  }

  async close(): Promise<void> {
    await Promise.all([...Object.values(this.#pools), this.#long].map((pool) => pool.close()));
  }
}

/** The error for a job that has exceeded a limit. */
export function stopped(name: string, { exceeded, detail }: LimitExceeded): YarrowError {
  if (exceeded === "time") {
    const hint = "Try again when the peer is less busy, or split the content across several documents.";
    return new YarrowError("YARROW_TIMEOUT", `processing ${name} took too long (${detail}); nothing was written`, {
      hint,
    });
  }
  const message = `processing ${name} needs more memory than a worker thread may use; nothing was written`;
  const hint = `Split the content across several documents. ${TOMBSTONE_HINT}`;
  return new YarrowError("YARROW_DOCUMENT_TOO_LARGE", message, { hint });
}

function unreadable(name: string, detail: string): YarrowError {
  return new YarrowError("YARROW_DOCUMENT_QUARANTINED", `${name} cannot be read: ${detail}`);
}
