/** Reads the CPU time of a process, including all its threads, from `/proc/PID/stat`. */
import { readFileSync, readdirSync } from "node:fs";

/** Linux counts in hundredths of a second in this file, whatever the kernel's own tick. */
const TICKS_PER_SECOND = 100;
/** Fields `utime` and `stime`, counted from the one after the command in parentheses. */
const UTIME = 11;
const STIME = 12;

/** User plus system seconds, including finished threads. Throws outside Linux or if a process does not exist. */
export function processorSeconds(...pids: readonly number[]): number {
  return pids.reduce((sum, pid) => sum + secondsOf(`/proc/${pid}`), 0);
}

/** The part of that time outside the main threads: in workers, and in V8's compiler and garbage collector. */
export function backgroundSeconds(...pids: readonly number[]): number {
  const main = pids.reduce((sum, pid) => sum + secondsOf(`/proc/${pid}/task/${pid}`), 0);
  return processorSeconds(...pids) - main;
}

/** CPU ms to the nanosecond, for small amounts. It leaves out finished threads. */
export function preciseProcessorMs(pid: number): number {
  const read = (thread: string): string => readFileSync(`/proc/${pid}/task/${thread}/schedstat`, "utf8");
  return readdirSync(`/proc/${pid}/task`).reduce((sum, thread) => sum + Number.parseInt(read(thread), 10) / 1e6, 0);
}

/** Counts all threads of this process. */
export async function processorMs(work: () => Promise<unknown>): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}

function secondsOf(folder: string): number {
  const stat = readFileSync(`${folder}/stat`, "utf8");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return (Number(fields[UTIME]) + Number(fields[STIME])) / TICKS_PER_SECOND;
}
