/** The rows of the comparison. To add a workload, add an entry to `ROWS`. */
import type { Contender } from "../../servers/contenders.ts";
import { type IngestRun, measureIngest } from "../ingest.ts";
import type { Progress } from "../../output/progress.ts";
import { type Crash, measureCrash } from "./crash.ts";
import { DAY_ROWS } from "./day-rows.ts";
import { INTERFERENCE_ROWS } from "./interference-rows.ts";
import { CONTENDERS, type Line, byName } from "./lines.ts";

export interface Sizes {
  /** Measured time per server. */
  readonly seconds: number;
  /** The sizes of the working day, in ascending order, and its measured typing time. */
  readonly tabs: readonly number[];
  readonly daySeconds: number;
  /** The working day reports the median of this many runs. */
  readonly runs: number;
  /** Its warm-up at each size. The last value also applies to any further sizes. */
  readonly warmUpSeconds?: readonly number[];
  /** A server whose 99th percentile exceeds this is left out of the larger sizes. */
  readonly giveUpMs?: number;
  /** The share of their full size at which the rows of `interference-rows.ts` run. */
  readonly share: number;
}

export interface Surroundings {
  /** The servers to measure. */
  readonly contenders: readonly Contender[];
  readonly sizes: Sizes;
  readonly progress: Progress;
}

export interface Row {
  readonly name: string;
  readonly summary: string;
  /** The servers that can run it, in column order. */
  readonly servers: readonly Contender[];
  measure(surroundings: Surroundings): Promise<readonly Line[]>;
}

export const CRASH_RATE = 2_000;
export const WRITERS = { documents: 100, windowUpdates: 64 };

export const ROWS: readonly Row[] = [
  ...DAY_ROWS,
  ...INTERFERENCE_ROWS,
  {
    name: "crash",
    summary: "kill -9 while clients write at full speed",
    servers: CONTENDERS,
    measure: (surroundings) => measureLoss(surroundings, Infinity),
  },
  {
    name: "crash-steady",
    summary: `kill -9 while clients write ${CRASH_RATE} updates per second`,
    servers: CONTENDERS,
    measure: (surroundings) => measureLoss(surroundings, CRASH_RATE),
  },
  {
    name: "ingest",
    summary: "writers that send as fast as the server echoes",
    servers: CONTENDERS,
    measure: measureWriters,
  },
];

async function measureLoss({ sizes: { seconds }, contenders }: Surroundings, rate: number): Promise<Line[]> {
  const crashes: Crash[] = [];
  for (const contender of contenders)
    crashes.push(await measureCrash(contender, { ...WRITERS, rate, seconds: 2 * seconds }));
  return [
    { what: "% of seen edits lost", found: byName(crashes, ({ lost, seen }) => (100 * lost) / seen), limit: 0 },
    { what: "seconds of edits lost", found: byName(crashes, ({ lostSeconds }) => lostSeconds) },
  ];
}

/** All three figures come from one interval, so that they agree with each other. */
async function measureWriters({ sizes: { seconds }, contenders }: Surroundings): Promise<Line[]> {
  const runs: IngestRun[] = [];
  for (const contender of contenders)
    runs.push(await measureIngest(contender, { ...WRITERS, seconds, warmUpMs: 1_000 * seconds }));
  return [
    { what: "updates per second", found: byName(runs, ({ perSecond }) => perSecond) },
    { what: "CPU µs per update", found: byName(runs, ({ cpuPerMillion }) => cpuPerMillion) },
    { what: "cores used", found: byName(runs, ({ perSecond, cpuPerMillion }) => (perSecond * cpuPerMillion) / 1e6) },
  ];
}
