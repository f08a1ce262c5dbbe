/**
 * The child process that runs SQL queries, one at a time. It exits with its parent and has no state, so it can be killed
 * at any time.
 */
import { createReadStream, createWriteStream } from "node:fs";
import { Socket } from "node:net";
import os from "node:os";
import type { Readable, Writable } from "node:stream";
import { ANSWERS_DESCRIPTOR, JOBS_DESCRIPTOR, pipeChannel, serveJobs } from "../base/threads/child-channel.ts";
import type { Send } from "../base/threads/child-channel.ts";
import { privateBytesOf } from "../base/memory/memory-limit.ts";
import { RUNTIME } from "../base/runtime.ts";
import { startThread } from "../base/threads/start-thread.ts";
import { QUERY_MEMORY_BYTES_MAX } from "../features/query/query-limits.ts";
import { runQuery } from "../features/query/run-query.ts";
import type { QueryJob } from "../features/query/run-query.ts";
import type { QueryAnswer } from "../features/query/index.ts";

export interface QueryWatch {
  /**
   * Element 0 is a counter that is odd while a query runs and differs for each query. Element 1 is the query's timeout
   * in ms.
   */
  readonly turn: Int32Array;
  readonly bytesMax: number;
}

/**
 * Added to the peer's nice value, so that serving clients takes priority over queries. On a core that is otherwise busy,
 * 5 leaves a quarter of the time for the finds and searches that users wait for, and 10 a tenth for SQL. A process cannot
 * raise its priority again, so it keeps that of SQL until it ends.
 */
const NICENESS = { start: 5, sql: 10 } as const;

/** Building a result takes several times its size in memory. */
const LARGE_ANSWER_BYTES = QUERY_MEMORY_BYTES_MAX / 16;

const turn = new Int32Array(new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT));

let isWatched = false;
let niceness = 0;
// A find ends by itself, so it needs no watchdog where the peer can measure this process. That saves a third of its memory.
if (privateBytesOf(process.pid) === 0) startWatchdog();
lowerPriority(NICENESS.start);

const { jobs, answers } = openPipes();
jobs.on("close", () => process.exit());
serveJobs(answer, pipeChannel(jobs, answers));

/**
 * Bun cannot write to a socket that is made from a descriptor. Elsewhere sockets are better, because the read of a file
 * stream blocks a thread of the pool, which can delay the exit.
 */
function openPipes(): { readonly jobs: Readable; readonly answers: Writable } {
  if (RUNTIME === "bun")
    return {
      jobs: createReadStream("", { fd: JOBS_DESCRIPTOR }),
      answers: createWriteStream("", { fd: ANSWERS_DESCRIPTOR }),
    };
  return {
    jobs: new Socket({ fd: JOBS_DESCRIPTOR, writable: false }),
    answers: new Socket({ fd: ANSWERS_DESCRIPTOR, readable: false }),
  };
}

/** Call it before lowering the priority. On Linux a thread keeps its initial one, and this must run on a busy machine. */
function startWatchdog(): void {
  if (isWatched) return;
  isWatched = true;
  const watch: QueryWatch = { turn, bytesMax: QUERY_MEMORY_BYTES_MAX };
  void startThread("query-watch", { data: watch }).ended.then(({ error }) => {
    process.stderr.write(`the watchdog thread ended: ${error?.message}`, () => process.exit(1));
  });
}

function lowerPriority(wanted: number): void {
  try {
    if (wanted > niceness) os.setPriority(Math.min(19, os.getPriority() + wanted - niceness));
  } catch {
    // Some systems forbid this, and it is only an optimization.
  }
  niceness = wanted;
}

function answer(job: QueryJob, send: Send<QueryAnswer>): void {
  if (!("find" in job)) startWatchdog();
  if ("sql" in job) lowerPriority(NICENESS.sql);
  Atomics.store(turn, 1, job.timeoutMs);
  Atomics.add(turn, 0, 1);
  Atomics.notify(turn, 0);
  const { outcome, rows } = runQuery(job);
  Atomics.add(turn, 0, 1);
  const body = Buffer.from(rows);
  // End after a large query, or its garbage would count against the memory limit of later queries. The result size is
  // checked too, because not all of that memory need be resident right now.
  const isSpent = body.length > LARGE_ANSWER_BYTES || process.memoryUsage.rss() > QUERY_MEMORY_BYTES_MAX / 2;
  send(body);
  send({ outcome, isSpent });
}
