/** The processor time and memory of servers, including their child processes. */
import { readFileSync, readdirSync } from "node:fs";
import { peakResidentMB } from "../../measuring/resident-memory.ts";
import { pause, waitUntil } from "../../waiting.ts";
import { WAIT_MS } from "./server.ts";

/** Fields of `/proc/PID/stat` after the command. The times are those of the process and of its finished children. */
const FIELDS = { parent: 1, times: [11, 12, 13, 14] } as const;
const TICK_MS = 10;
/** A server is idle when it uses at most one tick in this time. */
const IDLE_MS = 500;

/** Processor time in ms from the start of `work` until the servers are idle again. */
export async function processorMsOf(pids: readonly number[], work: () => Promise<unknown>): Promise<number> {
  const before = usedMs(pids);
  await work();
  return (await untilIdle(pids)) - before;
}

/** Resolves to the processor time that the servers had used when they became idle. */
export async function untilIdle(pids: readonly number[]): Promise<number> {
  let used = 0;
  const isIdle = async (): Promise<boolean> => {
    used = usedMs(pids);
    await pause(IDLE_MS);
    return usedMs(pids) - used <= TICK_MS;
  };
  await waitUntil(isIdle, { timeoutMs: WAIT_MS, describe: () => "the server to become idle" });
  return used;
}

/** The sum of each process's peak. The mapped files of children are left out, because they share them with the server. */
export function peakMB(pid: number): number {
  const [, ...children] = withDescendants([pid]);
  return children.reduce((sum, child) => sum + peakResidentMB(child.pid) - mappedMB(child.pid), peakResidentMB(pid));
}

function mappedMB(pid: number): number {
  return (Number(/^RssFile:\s+(\d+) kB$/mu.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]) * 1024) / 1e6;
}

export function usedMs(pids: readonly number[]): number {
  return withDescendants(pids).reduce((sum, { ticks }) => sum + ticks * TICK_MS, 0);
}

export function withDescendants(pids: readonly number[]): ReturnType<typeof readProcess> {
  const all = readdirSync("/proc").map(Number).filter(Number.isInteger).flatMap(readProcess);
  const found = all.filter(({ pid }) => pids.includes(pid));
  for (const { pid } of found) found.push(...all.filter(({ parent }) => parent === pid));
  return found;
}

/** Empty if the process has exited. */
function readProcess(pid: number): { readonly pid: number; readonly parent: number; readonly ticks: number }[] {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    const ticks = FIELDS.times.reduce((sum: number, at) => sum + Number(fields[at]), 0);
    return [{ pid, parent: Number(fields[FIELDS.parent]), ticks }];
  } catch {
    return [];
  }
}
