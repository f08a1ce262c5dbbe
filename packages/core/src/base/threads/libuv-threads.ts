/**
 * The size of libuv's thread pool. libuv reads UV_THREADPOOL_SIZE once, at its first job, and Node.js does not report the
 * result. The variable alone proves nothing, because a preload or the module loader may have used the pool before a
 * program set it.
 */
import fs from "node:fs";
import { readOrEmpty } from "../files/read-or-empty.ts";

const DEFAULT_THREADS = 4;
const THREADS_MAX = 1_024;

let threads: number | undefined;

/** How many threads the pool has at least. Only Linux can confirm more than the default. */
export function libuvThreads(): number {
  threads ??= verifiedSize();
  return threads;
}

function verifiedSize(): number {
  // The first job starts all threads before it returns.
  fs.access(process.execPath, () => {});
  const wanted = sizeFor(process.env["UV_THREADPOOL_SIZE"]);
  const named = countNamedThreads();
  if (named >= wanted) return wanted;
  // The count is only an upper bound, because a thread that an addon starts from the pool inherits the name.
  const atStart = /(?:^|\0)UV_THREADPOOL_SIZE=([^\0]*)/.exec(readOrEmpty("/proc/self/environ"))?.[1];
  return Math.min(sizeFor(atStart), named > 0 ? named : wanted);
}

/** libuv starts one thread for zero, and for anything that is not a number. */
function sizeFor(variable: string | undefined): number {
  if (variable === undefined) return DEFAULT_THREADS;
  const size = Number.parseInt(variable, 10);
  return size > 0 ? Math.min(size, THREADS_MAX) : 1;
}

/** Zero without `/proc`, and with an older libuv, which does not name its threads. */
function countNamedThreads(): number {
  try {
    const names = fs.readdirSync("/proc/self/task").map((id) => readOrEmpty(`/proc/self/task/${id}/comm`));
    return names.filter((name) => name === "libuv-worker\n").length;
  } catch {
    return 0;
  }
}
