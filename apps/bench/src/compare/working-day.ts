/** Runs the working day against one server: many open editor tabs, a tenth of them typing. See `tabs.ts`. */
import type { Contender, Environment, Server } from "../contenders.ts";
import { type Crowd, startCrowd } from "../crowd.ts";
import { backgroundSeconds, processorSeconds } from "../processor-time.ts";
import { residentMB } from "../resident-memory.ts";
import { makeScratch } from "../scratch.ts";
import { DeadlineError, within } from "../waiting.ts";
import type { WorkCounts } from "../work-counts.ts";
import { KEY_INTERVAL_MS, type Latency, TABS_PER_TYPIST } from "./arrivals.ts";
import type { TabsAnswer, TabsQuestion } from "./tabs.ts";

export interface DayOptions {
  readonly tabs: number;
  /** Measured typing time. */
  readonly seconds: number;
  /** The typing time before that. The default is a quarter of it. */
  readonly warmUpSeconds?: number;
  /** Whether the typists also use the backspace key. */
  readonly corrects?: boolean;
  /** How long to wait for the tabs to return. With 0, they are not dropped at all. */
  readonly returnSecondsMax?: number;
  readonly environment?: Environment;
}

export interface Day {
  readonly contender: string;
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
  /** The time from dropping all connections until every tab has synced again, or until the wait ended. */
  readonly returnSeconds: number;
  readonly isReturnCutOff: boolean;
}

/** An overloaded server may never finish opening or readmitting its tabs. */
export const STEP_TIMEOUT_MS = 120_000;

export function measureDay(contender: Contender, options: DayOptions): Promise<Day> {
  return withTabs(contender, options, async (crowd, { pids, countWork }) => {
    const counted = await countWork?.();
    const before = { cpu: processorSeconds(...pids), background: backgroundSeconds(...pids), atMs: performance.now() };
    const { keys, cursors } = await crowd.ask({ kind: "type", seconds: options.seconds });
    const cpu = processorSeconds(...pids);
    const seconds = (performance.now() - before.atMs) / 1_000;
    const cores = (cpu - before.cpu) / seconds;
    const backgroundCores = (backgroundSeconds(...pids) - before.background) / seconds;
    const memoryMB = pids.reduce((sum, pid) => sum + residentMB(pid), 0);
    const keystrokes = (Math.ceil(options.tabs / TABS_PER_TYPIST) * 1_000 * options.seconds) / KEY_INTERVAL_MS;
    const totals = [...((await countWork?.()) ?? [])];
    const work = new Map(totals.map(([what, total]) => [what, (total - counted!.get(what)!) / keystrokes]));
    const { returnSecondsMax = STEP_TIMEOUT_MS / 1_000 } = options;
    const typed = { contender: contender.name, keys: keys!, cursors: cursors!, memoryMB, cores, backgroundCores, work };
    if (returnSecondsMax === 0) return { ...typed, returnSeconds: Number.NaN, isReturnCutOff: false };
    const back = await within(crowd.ask({ kind: "return" }), 1_000 * returnSecondsMax, "the tabs").catch(unlessLate);
    return { ...typed, returnSeconds: back?.seconds ?? returnSecondsMax, isReturnCutOff: back === undefined };
  });
}

/** Turns a timeout into a missing result, and rethrows any other error. */
export function unlessLate(error: unknown): undefined {
  if (error instanceof DeadlineError) return undefined;
  throw error;
}

async function withTabs<T>(
  contender: Contender,
  { tabs, seconds, warmUpSeconds = seconds / 4, corrects = false, environment }: DayOptions,
  measure: (crowd: Crowd<TabsQuestion, TabsAnswer>, server: Server) => Promise<T>,
): Promise<T> {
  await using scratch = await makeScratch("day");
  const server = await contender.start(scratch.inside("data"), environment);
  try {
    await using crowd = startCrowd<TabsQuestion, TabsAnswer>("compare/tabs", STEP_TIMEOUT_MS);
    const { url, urls = [url], tokenOf } = server;
    const tokens = tokenOf === undefined ? [] : Array.from({ length: tabs }, (_, at) => tokenOf(`user-${at}`));
    await crowd.ask({ kind: "open", tabs, urls, tokens, corrects });
    await crowd.ask({ kind: "type", seconds: warmUpSeconds });
    return await measure(crowd, server);
  } finally {
    await server.close();
  }
}
