/** The rows of the comparison that run the working day: on one server, on three, and on a slow disk. */
import { yarrow } from "../contenders.ts";
import { slowDiskEnvironment } from "../slow-disk.ts";
import { formatCell } from "../table.ts";
import { hocuspocusCluster, yarrowCluster } from "./clusters.ts";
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
    servers: [yarrowCluster, hocuspocusCluster],
    measure: (surroundings) => measureDays(surroundings, ["p50", "p99", "memory", "cores"]),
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

/** A server that does not open all tabs in time gets no figures for that size. */
async function measureDays(
  { sizes, contenders, progress }: Surroundings,
  figures: readonly Figure[],
  options: Partial<DayOptions> = {},
): Promise<Line[]> {
  const lines: Line[] = [];
  const seconds = sizes.daySeconds;
  const returnSecondsMax = figures.includes("back") ? RETURN_SECONDS_MAX : 0;
  const load = { seconds, warmUpSeconds: (2 * seconds) / 3, corrects: true, returnSecondsMax, ...options };
  for (const tabs of sizes.tabs) {
    const days: Day[] = [];
    for (const contender of contenders) {
      const day = await measureDay(contender, { ...load, tabs }).catch(unlessLate);
      const found = day === undefined ? "did not open them in time" : `median ${formatCell(day.keys.p50Ms)} ms`;
      progress.say(`${contender.name}, ${tabs} tabs: ${found}`);
      if (day !== undefined) days.push(day);
    }
    for (const figure of figures) {
      const cutOff = new Set(days.filter((day) => isLowerBound(day, figure)).map(({ contender }) => contender));
      lines.push({ what: dayLabel(tabs, figure), found: byName(days, FIGURES[figure][1]), cutOff });
    }
  }
  return lines;
}

function isLowerBound({ keys, isReturnCutOff }: Day, figure: Figure): boolean {
  return figure === "back" ? isReturnCutOff : (figure === "p50" || figure === "p99") && keys.isCutOff;
}
