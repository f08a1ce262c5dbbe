/** Waits for the threads of processes to reach a state. Unlike CPU time, a state also shows work that gets no core. */
import { readFileSync, readdirSync } from "node:fs";
import { withDescendants } from "../workloads/backend/usage.ts";
import { pause } from "../waiting.ts";

/** Work that passes from one thread to another can miss a sample, but hardly several. */
const QUIET_SAMPLES = 3;
const SAMPLE_MS = 2;
const TIMEOUT_MS = 120_000;

/** Resolves when no thread of these processes or of their children runs, or waits for a core or the disk. */
export function untilAsleep(pids: readonly number[]): Promise<void> {
  const family = withDescendants(pids).map(({ pid }) => pid);
  return untilAll(family, "S", QUIET_SAMPLES);
}

/** Resolves when SIGSTOP has taken effect. */
export function untilStopped(pids: readonly number[]): Promise<void> {
  return untilAll(pids, "T", 1);
}

async function untilAll(pids: readonly number[], state: "S" | "T", samples: number): Promise<void> {
  const endMs = performance.now() + TIMEOUT_MS;
  for (let inARow = 0; inARow < samples;) {
    if (performance.now() > endMs) throw new Error(`Waited ${TIMEOUT_MS} ms for all threads to be in state ${state}.`);
    await pause(SAMPLE_MS);
    inARow = pids.flatMap(statesOf).every((one) => one === state) ? inARow + 1 : 0;
  }
}

/** As in proc_pid_stat(5). Empty if the process has ended, and `R` while one of its threads is ending. */
function statesOf(pid: number): string[] {
  let threads: string[] = [];
  try {
    threads = readdirSync(`/proc/${pid}/task`);
    const stats = threads.map((thread) => readFileSync(`/proc/${pid}/task/${thread}/stat`, "utf8"));
    return stats.map((stat) => stat[stat.lastIndexOf(")") + 2]!);
  } catch {
    return threads.length === 0 ? [] : ["R"];
  }
}
