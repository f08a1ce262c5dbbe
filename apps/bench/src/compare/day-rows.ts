/** The rows of the comparison that run the working day: on one server, on a slow disk, and on a secured cluster. */
import { hocuspocus, yWebsocketServer, yarrow } from "../contenders.ts";
import type { Series } from "../results.ts";
import { slowDiskEnvironment } from "../slow-disk.ts";
import { type Line, type Target, atMost, byName, cellOf } from "./lines.ts";
import type { Row, Surroundings } from "./rows.ts";
import { secureCluster } from "./secure-cluster.ts";
import { formatCell } from "../table.ts";
import { type Day, type DayOptions, measureAdmission, measureDay, unlessLate } from "./working-day.ts";

const SLOW_SYNC_MS = 5;
/** With a tenth of them typing, these tabs send 500 keystrokes per second. */
const ADMISSION_TABS_MAX = 1_000;
/** Five times Yarrow's goal. The other servers need a minute or more for 9,000 tabs. */
const OTHERS_RETURN_SECONDS_MAX = 15;
/** The full names do not fit into a chart's legend. */
const LEGEND = new Map([
  [yWebsocketServer.name, "y-websocket-server"],
  [hocuspocus.name, "Hocuspocus"],
]);

const FIGURES = {
  p50: ["keystroke to another tab, p50 ms", ({ keys }) => keys.p50Ms],
  p99: ["keystroke to another tab, p99 ms", ({ keys }) => keys.p99Ms],
  cursor: ["cursor to another tab, p50 ms", ({ cursors }) => cursors.p50Ms],
  memory: ["memory MB", ({ memoryMB }) => memoryMB],
  cores: ["cores used", ({ cores }) => cores],
  background: ["cores used outside the main thread", ({ backgroundCores }) => backgroundCores],
  back: ["seconds until all tabs are back", ({ returnSeconds }) => returnSeconds],
  backCpu: ["CPU ms per returning tab", ({ returnCpuMsEach }) => returnCpuMsEach],
  backWait: ["worst delay of a connected user while they return, ms", ({ returnBystanderMs }) => returnBystanderMs],
} as const satisfies Record<string, readonly [string, (day: Day) => number]>;

type Figure = keyof typeof FIGURES;

export const DAY_ROWS: readonly Row[] = [
  {
    name: "day",
    method: `**A working day.** Each rich-text document has 44 KB and is open in three tabs. One tab in ten types five
      keys per second and moves its cursor with each key. Every tab renews its awareness state every 15 s. Memory is the
      resident size when typing ends. Then all connections drop and return at once. The tabs run in one process on the
      same machine, and do not echo each other's awareness states as y-websocket's provider does. An overloaded server is
      cut off if keystrokes are still missing 5 s after typing ends, or if its tabs are not back within
      ${OTHERS_RETURN_SECONDS_MAX} s (75 s for Yarrow). Its figure is then a lower bound, marked "over" in the table and
      "cut off" in the chart. A column of dashes means that the server did not open all tabs within 75 s. Each point
      of the chart is one run, so a single stall of the machine can raise it.`,
    measure: measureDays,
  },
  {
    name: "day-cluster",
    method: `**A working day on three peers.** The same load, with each document's three tabs on three linked peers.
      Every tab has its own access token and uses TLS, and links use peer TLS. Memory and cores are totals of the three
      peers, which share one machine. Only Yarrow runs this row. It needs \`openssl\` on the PATH.`,
    measure: measureCluster,
  },
  {
    name: "slow-disk",
    method: `**Connecting on a slow disk.** A preloaded library adds ${SLOW_SYNC_MS} ms to each disk sync, as on a network
      volume. While 500 keys per second are typed, 1,000 more tabs connect at once. The figure is the time until the
      last has synced, divided by their number. This row needs Linux and a C compiler.`,
    measure: measureAdmissions,
  },
  {
    name: "day-slow-disk",
    method: `**A working day on a slow disk.** The working day with the same ${SLOW_SYNC_MS} ms added to each sync. Only
      Yarrow runs this row, because the other two servers show an edit without waiting for the disk. A cursor does not
      wait for the disk either, but it waits for the CPU when the load saturates the peer.`,
    measure: measureSlowDay,
  },
];

/** The table shows the largest size, and the chart shows all of them. The smaller sizes type for a shorter time. */
async function measureDays({ sizes, contenders, progress }: Surroundings): Promise<Line[]> {
  const runs: Day[][] = [];
  for (const tabs of sizes.tabs) {
    const days: Day[] = [];
    for (const contender of contenders) {
      progress.say(`${contender.name}, ${tabs} tabs`);
      const isLargest = tabs === largest(sizes).tabs;
      const options = { tabs, seconds: isLargest ? sizes.daySeconds : sizes.seconds };
      const returnSecondsMax = isLargest ? OTHERS_RETURN_SECONDS_MAX : 0;
      const day = await (contender === yarrow
        ? measureDay(yarrow, options)
        : measureDay(contender, { ...options, returnSecondsMax }).catch(unlessLate));
      progress.say(day === undefined ? "could not open all tabs in time" : describeDay(day));
      if (day !== undefined) days.push(day);
    }
    runs.push(days);
  }
  const series = contenders.map(({ name }): Series => {
    const points = sizes.tabs.flatMap((tabs, size) =>
      runs[size]!.filter((day) => day.contender === name).map((day) => [tabs, day.keys.p99Ms] as const),
    );
    const isCutOff = runs.flat().some((day) => day.contender === name && day.keys.isCutOff);
    return { name: `${LEGEND.get(name) ?? name}${isCutOff ? " (cut off)" : ""}`, x: "open tabs", y: "p99 ms", points };
  });
  const line = linesOf(titleOf(largest(sizes)), runs.at(-1)!);
  return [
    line("p50", atMost(2)),
    { ...line("p99", atMost(50)), series },
    line("memory", atMost(450)),
    line("cores", atMost(0.6)),
    line("background"),
    line("back", atMost(3)),
    line("backCpu"),
    line("backWait", atMost(250)),
  ];
}

async function measureCluster({ sizes, contenders }: Surroundings): Promise<Line[]> {
  if (!contenders.includes(yarrow)) return [];
  // Three peers do three times the work, on the same cores.
  const options = { ...largest(sizes), tabs: Math.ceil(largest(sizes).tabs / 3) };
  const line = linesOf(`${titleOf(options)} on three peers`, [await measureDay(secureCluster, options)]);
  return [line("p50"), line("p99"), line("memory"), line("cores"), line("background"), line("back")];
}

async function measureSlowDay({ sizes, contenders }: Surroundings): Promise<Line[]> {
  if (!contenders.includes(yarrow)) return [];
  const options = { ...largest(sizes), environment: slowDiskEnvironment(SLOW_SYNC_MS) };
  const line = linesOf(`${titleOf(options)}, slow disk`, [await measureDay(yarrow, options)]);
  return [line("p50", atMost(3 * SLOW_SYNC_MS)), line("p99"), line("cursor", atMost(SLOW_SYNC_MS)), line("back")];
}

async function measureAdmissions({ sizes, contenders }: Surroundings): Promise<Line[]> {
  const environment = slowDiskEnvironment(SLOW_SYNC_MS);
  const options = { tabs: Math.min(ADMISSION_TABS_MAX, largest(sizes).tabs), seconds: sizes.seconds };
  const [local, slow] = [new Map<string, number>(), new Map<string, number>()];
  for (const contender of contenders) {
    local.set(contender.name, await measureAdmission(contender, options));
    slow.set(contender.name, await measureAdmission(contender, { ...options, environment }));
  }
  const target: Target = { words: "1.25 × the local disk", of: () => 1.25 * (local.get(yarrow.name) ?? Number.NaN) };
  return [
    { what: "connecting, local disk: ms per tab", found: local },
    { what: "connecting, slow disk: ms per tab", found: slow, target },
  ];
}

function describeDay(day: Day): string {
  const line = linesOf("", [day]);
  return (Object.keys(FIGURES) as Figure[])
    .map((figure) => `${FIGURES[figure][0]} ${formatCell(cellOf(line(figure), day.contender))}`)
    .join("; ");
}

function largest({ tabs, daySeconds }: Surroundings["sizes"]): DayOptions {
  return { tabs: tabs.at(-1)!, seconds: daySeconds };
}

function titleOf({ tabs }: DayOptions): string {
  return `${tabs.toLocaleString("en")} tabs`;
}

function linesOf(title: string, days: readonly Day[]): (figure: Figure, target?: Target) => Line {
  return (figure, target) => {
    const [what, valueOf] = FIGURES[figure];
    const cutOff = new Set(days.filter((day) => isLowerBound(day, figure)).map(({ contender }) => contender));
    return { what: `${title}: ${what}`, found: byName(days, valueOf), cutOff, target };
  };
}

function isLowerBound({ keys, isReturnCutOff }: Day, figure: Figure): boolean {
  return figure === "back" ? isReturnCutOff : (figure === "p50" || figure === "p99") && keys.isCutOff;
}
