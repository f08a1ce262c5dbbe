/** Runs the working day against one server: many open editor tabs, a tenth of them typing. See `tabs.ts`. */
import type { Contender, Environment, Server } from "../../servers/contenders.ts";
import { type Crowd, startCrowd } from "../../clients/crowd.ts";
import { backgroundSeconds, processorSeconds } from "../../measuring/processor-time.ts";
import { residentMB } from "../../measuring/resident-memory.ts";
import { atRest } from "../../measuring/rest.ts";
import { makeScratch } from "../../scratch.ts";
import { median } from "../../measuring/statistics.ts";
import { DeadlineError, within } from "../../waiting.ts";
import type { WorkCounts } from "../../measuring/work-counts.ts";
import { KEY_INTERVAL_MS, type Latency, TABS_PER_TYPIST } from "./arrivals.ts";
import type { TabsAnswer, TabsQuestion } from "./tabs.ts";

export interface DayOptions {
  readonly tabs: number;
  /** Measured typing time of each run. */
  readonly seconds: number;
  /** The number of runs, which follow each other on the same servers. The default is 1. */
  readonly runs?: number;
  /** Whether to wait for idle servers around uploading and opening, so that the CPU time of each is exact. */
  readonly timesOpening?: boolean;
  /** The typing time before that. The default is a quarter of it. */
  readonly warmUpSeconds?: number;
  /** Whether the typists also use the backspace key. */
  readonly corrects?: boolean;
  /** How long to wait for the tabs to return. With 0, they are not dropped at all. */
  readonly returnSecondsMax?: number;
  readonly environment?: Environment;
}

export interface Typing {
  readonly keys: Latency;
  readonly cursors: Latency;
  /** Resident memory when typing ends. */
  readonly memoryMB: number;
  /** The average number of cores in use, from the first keystroke until the last has arrived. */
  readonly cores: number;
  /** The part of them that is outside the main threads. */
  readonly backgroundCores: number;
  /** Per keystroke. It is empty if the server counts nothing. */
  readonly work: WorkCounts;
}

/** CPU seconds of all servers. */
interface Opening {
  readonly uploadSeconds: number;
  readonly openSeconds: number;
}

/** The figures of typing are the medians of the runs. */
export interface Day extends Typing, Opening {
  readonly contender: string;
  readonly warmUp: Typing;
  readonly runs: readonly Typing[];
  /** The time from dropping all connections until every tab has synced again, or until the wait ended. */
  readonly returnSeconds: number;
  readonly isReturnCutOff: boolean;
}

/** An overloaded server may never finish opening or readmitting its tabs. */
export const STEP_TIMEOUT_MS = 120_000;

/** Servers with thousands of open tabs are never quite idle. */
const REST = { shareMax: 0.1, waitMsMax: 20_000 };

type Tabs = Crowd<TabsQuestion, TabsAnswer>;

export async function measureDay(contender: Contender, options: DayOptions): Promise<Day> {
  const { tabs, seconds, warmUpSeconds = seconds / 4, returnSecondsMax = STEP_TIMEOUT_MS / 1_000 } = options;
  await using scratch = await makeScratch("day");
  const server = await contender.start(scratch.inside("data"), options.environment);
  try {
    const timeoutMs = STEP_TIMEOUT_MS + 1_000 * Math.max(seconds, warmUpSeconds);
    await using crowd: Tabs = startCrowd("workloads/compare/tabs", timeoutMs);
    const opening = await within(open(crowd, server, options), STEP_TIMEOUT_MS, "the tabs to open");
    const warmUp = await type(crowd, server, tabs, warmUpSeconds);
    const runs: Typing[] = [];
    while (runs.length < (options.runs ?? 1)) runs.push(await type(crowd, server, tabs, seconds));
    const typed = { contender: contender.name, ...opening, ...medianOf(runs), warmUp, runs };
    if (returnSecondsMax === 0) return { ...typed, returnSeconds: Number.NaN, isReturnCutOff: false };
    const back = await within(crowd.ask({ kind: "return" }), 1_000 * returnSecondsMax, "the tabs").catch(unlessLate);
    return { ...typed, returnSeconds: back?.seconds ?? returnSecondsMax, isReturnCutOff: back === undefined };
  } finally {
    await server.close();
  }
}

/** Turns a timeout into a missing result, and rethrows any other error. */
export function unlessLate(error: unknown): undefined {
  if (error instanceof DeadlineError) return undefined;
  throw error;
}

async function open(crowd: Tabs, server: Server, options: DayOptions): Promise<Opening> {
  const { tabs, corrects = false, timesOpening = false } = options;
  const { url, urls = [url], tokenOf, pids } = server;
  const tokens = tokenOf === undefined ? [] : Array.from({ length: tabs }, (_, at) => tokenOf(`user-${at}`));
  const usedSeconds = async (): Promise<number> => {
    if (timesOpening) await atRest(server, REST);
    return processorSeconds(...pids);
  };
  if (!timesOpening) await crowd.ask({ kind: "renew" });
  const started = await usedSeconds();
  await crowd.ask({ kind: "upload", tabs, urls, tokens, corrects });
  const uploaded = await usedSeconds();
  await crowd.ask({ kind: "open" });
  const opened = await usedSeconds();
  // Any earlier, the renewals would count towards those times and keep the servers busy.
  if (timesOpening) await crowd.ask({ kind: "renew" });
  return { uploadSeconds: uploaded - started, openSeconds: opened - uploaded };
}

async function type(crowd: Tabs, { pids, countWork }: Server, tabs: number, seconds: number): Promise<Typing> {
  const counted = await countWork?.();
  const before = { cpu: processorSeconds(...pids), background: backgroundSeconds(...pids), atMs: performance.now() };
  const { keys, cursors } = await crowd.ask({ kind: "type", seconds });
  const cpu = processorSeconds(...pids);
  const elapsedSeconds = (performance.now() - before.atMs) / 1_000;
  const cores = (cpu - before.cpu) / elapsedSeconds;
  const backgroundCores = (backgroundSeconds(...pids) - before.background) / elapsedSeconds;
  const memoryMB = pids.reduce((sum, pid) => sum + residentMB(pid), 0);
  const keystrokes = (Math.ceil(tabs / TABS_PER_TYPIST) * 1_000 * seconds) / KEY_INTERVAL_MS;
  const totals = [...((await countWork?.()) ?? [])];
  const work = new Map(totals.map(([what, total]) => [what, (total - counted!.get(what)!) / keystrokes]));
  return { keys: keys!, cursors: cursors!, memoryMB, cores, backgroundCores, work };
}

/** The median of each figure by itself. If one run's delays are lower bounds, so are their medians. */
export function medianOf(runs: readonly Typing[]): Typing {
  const of = (figure: (run: Typing) => number): number => median(runs.map(figure));
  const latencyOf = (kind: "keys" | "cursors"): Latency => ({
    p50Ms: of((run) => run[kind].p50Ms),
    p99Ms: of((run) => run[kind].p99Ms),
    isCutOff: runs.some((run) => run[kind].isCutOff),
  });
  return {
    keys: latencyOf("keys"),
    cursors: latencyOf("cursors"),
    memoryMB: of(({ memoryMB }) => memoryMB),
    cores: of(({ cores }) => cores),
    backgroundCores: of(({ backgroundCores }) => backgroundCores),
    work: new Map([...runs[0]!.work.keys()].map((what) => [what, of(({ work }) => work.get(what)!)])),
  };
}
