/** The rows of the comparison that run the working day: on one server, on three, and on a slow disk. */
import { yarrow } from "../../servers/contenders.ts";
import { slowDiskEnvironment } from "../../servers/slow-disk.ts";
import { RUNS_TABLE, runLabel } from "../../output/results.ts";
import { formatCell } from "../../output/table.ts";
import { TABS_PER_DOCUMENT } from "./arrivals.ts";
import { floorCluster, hocuspocusCluster, yarrowCluster } from "./clusters.ts";
import { CONTENDERS, type Line, byName } from "./lines.ts";
import type { Row, Surroundings } from "./rows.ts";
import { secureCluster } from "./secure-cluster.ts";
import { type Day, type DayOptions, measureDay, unlessLate } from "./working-day.ts";

export const SLOW_SYNC_MS = 5;
export const RETURN_SECONDS_MAX = 15;

const FIGURES = {
  p50: ["keystroke to another tab, median ms", ({ keys }) => keys.p50Ms],
  p99: ["keystroke to another tab, 99th percentile ms", ({ keys }) => keys.p99Ms],
  cursor: ["cursor to another tab, median ms", ({ cursors }) => cursors.p50Ms],
  memory: ["memory MB", ({ memoryMB }) => memoryMB],
  cores: ["cores used", ({ cores }) => cores],
  back: ["seconds until all tabs are back", ({ returnSeconds }) => returnSeconds],
} as const satisfies Record<string, readonly [string, (day: Day) => number]>;

type Figure = keyof typeof FIGURES;

export const DAY_ROWS: readonly Row[] = [
  {
    name: "day",
    summary: "a working day on one server",
    servers: CONTENDERS,
    measure: (surroundings) => measureDays(surroundings, ["p50", "p99", "memory", "cores", "back"]),
  },
  {
    name: "day-cluster",
    summary: "a working day on three servers",
    servers: [yarrowCluster, hocuspocusCluster, floorCluster],
    measure: (surroundings) => measureDays(surroundings, ["p50", "p99", "memory", "cores"], { timesOpening: true }),
  },
  {
    name: "day-secure",
    summary: "a working day on three peers, without and with TLS and access tokens",
    servers: [yarrowCluster, secureCluster],
    measure: (surroundings) => measureDays(surroundings, ["p50", "p99", "memory", "cores", "back"]),
  },
  {
    name: "day-slow-disk",
    summary: `a working day with ${SLOW_SYNC_MS} ms added to each disk sync`,
    servers: [yarrow],
    measure: (surroundings) =>
      measureDays(surroundings, ["p50", "p99", "cursor"], { environment: slowDiskEnvironment(SLOW_SYNC_MS) }),
  },
];

/** The label of a line in the result. */
export function dayLabel(tabs: number, figure: Figure): string {
  return `${formatCell(tabs)} tabs: ${FIGURES[figure][0]}`;
}

/** The labels of the lines with the CPU time before typing starts. */
export function openingLabels(tabs: number): Record<"upload" | "open" | "both", string> {
  const documents = Math.ceil(tabs / TABS_PER_DOCUMENT);
  return {
    upload: `upload ${formatCell(documents)} documents, CPU seconds`,
    open: `open them in ${formatCell(tabs - documents)} more tabs, CPU seconds`,
    both: `upload and open ${formatCell(documents)} documents together, CPU seconds`,
  };
}

/** A server that does not open all tabs in time gets no figures for that size. */
async function measureDays(
  { sizes, contenders, progress }: Surroundings,
  figures: readonly Figure[],
  options: Partial<DayOptions> = {},
): Promise<Line[]> {
  const lines: Line[] = [];
  const { daySeconds: seconds, runs, warmUpSeconds: warmUps, giveUpMs = Infinity } = sizes;
  const returnSecondsMax = figures.includes("back") ? RETURN_SECONDS_MAX : 0;
  const typingFigures = figures.filter((figure) => figure !== "back");
  const overloaded = new Set<string>();
  for (const [at, tabs] of sizes.tabs.entries()) {
    const warmUpSeconds = warmUps?.[at] ?? warmUps?.at(-1) ?? (2 * seconds) / 3;
    const load = { tabs, seconds, runs, warmUpSeconds, corrects: true, returnSecondsMax, ...options };
    const days: Day[] = [];
    for (const contender of contenders.filter(({ name }) => !overloaded.has(name))) {
      const day = await measureDay(contender, load).catch(unlessLate);
      const found = day === undefined ? "did not open them in time" : `median ${formatCell(day.keys.p50Ms)} ms`;
      progress.say(`${contender.name}, ${tabs} tabs: ${found}`);
      if (day !== undefined) days.push(day);
      if (day !== undefined && day.keys.p99Ms > giveUpMs) overloaded.add(contender.name);
    }
    lines.push(...figures.map((figure) => lineOf(days, figure, dayLabel(tabs, figure))));
    if (warmUps !== undefined) lines.push(...warmUpLines(days, tabs, warmUpSeconds));
    if (runs > 1) lines.push(...typingFigures.flatMap((figure) => runLines(days, figure, tabs, runs)));
    if (options.timesOpening) lines.push(...openingLines(days, tabs));
  }
  return lines;
}

function lineOf(days: readonly Day[], figure: Figure, what: string): Line {
  const cutOff = new Set(days.filter((day) => isLowerBound(day, figure)).map(({ contender }) => contender));
  return { what, found: byName(days, FIGURES[figure][1]), cutOff };
}

function warmUpLines(days: readonly Day[], tabs: number, seconds: number): Line[] {
  const cold = days.map((day) => ({ ...day, ...day.warmUp }));
  return (["p50", "p99", "cores"] as const).map((figure) => ({
    ...lineOf(cold, figure, `${formatCell(tabs)} tabs, first ${Math.round(seconds)} s: ${FIGURES[figure][0]}`),
    table: "Cold servers",
  }));
}

function runLines(days: readonly Day[], figure: Figure, tabs: number, runs: number): Line[] {
  return Array.from({ length: runs }, (_, at) => {
    const one = days.map((day) => ({ ...day, ...day.runs[at] }));
    return { ...lineOf(one, figure, runLabel(dayLabel(tabs, figure), at)), table: RUNS_TABLE };
  });
}

/** Only the sum compares like with like, because servers copy a document to their other nodes in different phases. */
function openingLines(days: readonly Day[], tabs: number): Line[] {
  const table = "Uploading and opening";
  const { upload, open, both } = openingLabels(tabs);
  return [
    { table, what: upload, found: byName(days, ({ uploadSeconds }) => uploadSeconds) },
    { table, what: open, found: byName(days, ({ openSeconds }) => openSeconds) },
    { table, what: both, found: byName(days, ({ uploadSeconds, openSeconds }) => uploadSeconds + openSeconds) },
  ];
}

function isLowerBound({ keys, isReturnCutOff }: Day, figure: Figure): boolean {
  return figure === "back" ? isReturnCutOff : (figure === "p50" || figure === "p99") && keys.isCutOff;
}
