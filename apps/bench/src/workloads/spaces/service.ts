/** Measures a hosted service: three linked daemons with a space for each tenant, editors, and a backend. */
import { KEY_INTERVAL_MS, TABS_PER_TYPIST } from "../compare/arrivals.ts";
import type { TabsAnswer, TabsQuestion } from "../compare/tabs.ts";
import { STEP_TIMEOUT_MS } from "../compare/working-day.ts";
import { startCrowd } from "../../clients/crowd.ts";
import { withMemoryLimit } from "../../servers/memory-limit.ts";
import { PeerSet } from "../../servers/peer-set.ts";
import { backgroundSeconds, processorSeconds } from "../../measuring/processor-time.ts";
import { type Progress, silent } from "../../output/progress.ts";
import { peakResidentMB, residentMB } from "../../measuring/resident-memory.ts";
import type { Check, Result } from "../../output/results.ts";
import { quantile } from "../../measuring/statistics.ts";
import { type Cell, formatCell } from "../../output/table.ts";
import { spaceNames, startGroup, untilEqual } from "./host.ts";
import { Requests } from "./requests.ts";

export interface ServiceOptions {
  /** Each load is measured with each of these numbers of spaces. */
  readonly spaces: readonly number[];
  /** The loads. The rates of patches and reads grow with the tabs. */
  readonly tabs: readonly number[];
  readonly seconds: number;
  /** Seconds of the same load before the measurement. */
  readonly warmUp: number;
  /** The memory limit of each peer, in MiB. */
  readonly memory?: number;
  readonly progress?: Progress;
}

export const SERVICE_FIGURES = {
  keys: "keystrokes per second",
  patches: "patches per second",
  reads: "reads per second",
  keyMedian: "median keystroke, ms",
  keyTail: "99th percentile of keystrokes, ms",
  patchMedian: "median patch, ms",
  patchTail: "99th percentile of patches, ms",
  readMedian: "median read, ms",
  readTail: "99th percentile of reads, ms",
  cores: "cores used by each peer",
  mainCores: "of those, by its main thread",
  memory: "memory of the largest peer at the end, MB",
  peak: "peak memory of a peer, MB",
} as const;

type Figure = keyof typeof SERVICE_FIGURES;

interface Measured {
  readonly name: string;
  readonly figures: Readonly<Record<Figure, number>>;
  readonly checks: readonly Check[];
}

const PEERS = 3;
/** The backend sends one patch, and one read, per second for this many tabs. */
const TABS_PER_PATCH = 15;
const TABS_PER_READ = 30;

export async function runService(options: ServiceOptions): Promise<Result> {
  const { spaces, tabs, seconds, warmUp, memory, progress = silent } = options;
  const runs: Measured[] = [];
  for (const load of tabs) {
    for (const count of spaces) {
      progress.say(serviceColumn(count, load));
      runs.push(await measure(spaceNames(count), load, options));
    }
  }
  const rowOf = (figure: Figure): Cell[] => [SERVICE_FIGURES[figure], ...runs.map(({ figures }) => figures[figure])];
  return {
    workload: "service",
    summary: `${PEERS} peers with typists, patches and Markdown reads`,
    options: { spaces, tabs, seconds, warmUp, ...(memory !== undefined && { memory }) },
    tables: [
      {
        title: "A hosted service",
        head: ["measurement", ...runs.map(({ name }) => name)],
        rows: (Object.keys(SERVICE_FIGURES) as Figure[]).map(rowOf),
      },
    ],
    checks: runs.flatMap(({ checks }) => checks),
  };
}

export function serviceColumn(spaces: number, tabs: number): string {
  return `${spaces} spaces, ${tabs} tabs`;
}

async function measure(spaces: readonly string[], tabs: number, options: ServiceOptions): Promise<Measured> {
  const { seconds, warmUp, memory } = options;
  const rates = { patches: Math.ceil(tabs / TABS_PER_PATCH), reads: Math.ceil(tabs / TABS_PER_READ) };
  await using set = await PeerSet.make("service");
  const peers = await startGroup(set, PEERS, spaces, memory === undefined ? {} : withMemoryLimit(memory));
  const pids = peers.map(({ pid }) => pid);
  const requests = new Requests(peers, spaces, rates);
  await requests.createDocuments();

  const timeoutMs = STEP_TIMEOUT_MS + 1_000 * Math.max(seconds, warmUp);
  await using crowd = startCrowd<TabsQuestion, TabsAnswer>("workloads/compare/tabs", timeoutMs);
  await crowd.ask({ kind: "upload", tabs, urls: peers.map(({ url }) => url), folders: spaces, corrects: true });
  await crowd.ask({ kind: "renew" });
  await untilEqual(peers, spaces);
  await crowd.ask({ kind: "open" });
  await Promise.all([crowd.ask({ kind: "type", seconds: warmUp }), requests.send(warmUp)]);

  const before = { all: processorSeconds(...pids), background: backgroundSeconds(...pids), atMs: performance.now() };
  const [typed, times] = await Promise.all([crowd.ask({ kind: "type", seconds }), requests.send(seconds)]);
  const peerSeconds = (PEERS * (performance.now() - before.atMs)) / 1_000;
  const cores = (processorSeconds(...pids) - before.all) / peerSeconds;
  const keys = typed.keys!;
  const figures = {
    keys: (Math.ceil(tabs / TABS_PER_TYPIST) * 1_000) / KEY_INTERVAL_MS,
    ...rates,
    keyMedian: keys.p50Ms,
    keyTail: keys.p99Ms,
    patchMedian: quantile(times.patchesMs, 0.5),
    patchTail: quantile(times.patchesMs, 0.99),
    readMedian: quantile(times.readsMs, 0.5),
    readTail: quantile(times.readsMs, 0.99),
    cores,
    mainCores: cores - (backgroundSeconds(...pids) - before.background) / peerSeconds,
    memory: Math.max(...pids.map(residentMB)),
    peak: Math.max(...pids.map(peakResidentMB)),
  };
  await untilEqual(peers, spaces);

  const name = serviceColumn(spaces.length, tabs);
  const found = keys.isCutOff ? "some were still missing" : "all arrived";
  const checks: Check[] = [{ name: `${name}: the peers keep up with the keystrokes`, good: !keys.isCutOff, found }];
  if (memory !== undefined) {
    const peakMiB = (figures.peak * 1e6) / 2 ** 20;
    checks.push({ name: `${name}: at most ${memory} MiB`, good: peakMiB <= memory, found: formatCell(peakMiB) });
  }
  return { name, figures, checks };
}
