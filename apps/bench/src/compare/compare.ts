/**
 * Yarrow beside the servers that people would take instead, and beside the least that a server can do. All take turns in one run, so that a
 * machine that is faster for a while is faster for all; only the ratios within a run say something.
 */
import { availableParallelism, loadavg } from "node:os";
import { competitorVersions, installCompetitors } from "../contenders.ts";
import { type Progress, silent } from "../progress.ts";
import type { Result } from "../results.ts";
import { watchStolenTime } from "../stolen-time.ts";
import { CONTENDERS, HEAD, type Line, describeFigures, judge, ratioOf, rowOf } from "./lines.ts";
import { ROWS, type Sizes } from "./rows.ts";

export interface CompareOptions {
  /** Names of {@link ROWS}; all when not given. */
  readonly only?: readonly string[];
  /** `host:port` of a running Redis. */
  readonly redis?: string;
  /** Sizes that show that everything runs. */
  readonly small?: boolean;
  readonly progress?: Progress;
}

const SIZES: Sizes = { seconds: 6, rounds: 5, keystrokes: 100_000, documents: 10_000, afterSeconds: 25 };
const SMALL_SIZES: Sizes = { seconds: 0.5, rounds: 1, keystrokes: 1_000, documents: 100, afterSeconds: 0 };
/** A p99 is the slowest hundredth: a host that takes more than that decides it. */
const STOLEN_SHARE_MAX = 0.01;

/** Errors: a name in `only` that is none of a row. */
export async function runCompare(options: CompareOptions = {}): Promise<Result> {
  const { only = ROWS.map(({ name }) => name), redis, small = false, progress = silent } = options;
  const unknown = only.find((name) => !ROWS.some((row) => row.name === name));
  if (unknown !== undefined) throw new Error(`There is no row ${unknown} in the comparison.`);
  await installCompetitors((words) => progress.say(words));
  const otherWork = describeOtherWork();
  const lines: Line[] = [];
  for (const row of ROWS.filter(({ name }) => only.includes(name))) {
    progress.say(row.name);
    const stolenShare = watchStolenTime();
    const found = await row.measure({ sizes: small ? SMALL_SIZES : SIZES, redis, progress });
    for (const line of found) progress.say(`${line.what}: ${describeFigures(line)}`);
    lines.push(...found);
    otherWork.push(...describeStolenTime(row.name, stolenShare()));
  }
  for (const warning of otherWork) progress.say(warning);
  progress.end();
  return {
    workload: "compare",
    summary: `Yarrow, the servers that people would take instead, and the ceiling, in turns; ${await competitorVersions()}`,
    method: [
      "The ceiling is a relay that commits everything of one turn of the event loop to SQLite, synced, before it passes it on, and never looks into an update.",
      "Processor time is the servers' own, with that of Redis for two nodes of Hocuspocus. What counts is the ratio within a line: the figures are of one machine at one hour.",
      "An update is a message with an insert of 19 characters. At 200 a second each is committed and sent alone. A saturated writer keeps 64 unanswered and sends them in one write, so that up to 64 share a commit and a frame: the fewer do, the nearer its cost is to that of the first line.",
      ...otherWork,
    ],
    options: { only, small },
    tables: [{ title: "Less is better", head: HEAD, rows: lines.map(rowOf) }],
    checks: lines.flatMap(judge),
    series: CONTENDERS.map((contender) => ({
      name: contender.name,
      x: "line of the table",
      y: "times what is wanted of Yarrow",
      points: lines.flatMap((line, at) => {
        const ratio = ratioOf(line, contender);
        return Number.isFinite(ratio) ? [[at, ratio] as const] : [];
      }),
    })),
  };
}

/** Called before anything of ours runs. A busy machine gives rough figures, and whoever reads them has to know. */
function describeOtherWork(): string[] {
  const [load = 0] = loadavg();
  const processors = availableParallelism();
  if (load < processors / 2) return [];
  return [
    `The machine was busy with other work: a load of ${Math.round(load)} on ${processors} processors. So this run is rough.`,
  ];
}

function describeStolenTime(row: string, share: number): string[] {
  if (share <= STOLEN_SHARE_MAX) return [];
  return [
    `During \`${row}\` the machine's host took ${(100 * share).toFixed(1)} % of the processors' time, so that row is rough.`,
  ];
}
