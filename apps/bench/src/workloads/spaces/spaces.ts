/** Measures what many idle spaces cost. See `service.ts` for busy ones. */
import { pathToFileURL } from "node:url";
import { startSlowProxy } from "../compare/slow-proxy.ts";
import { PeerSet } from "../../servers/peer-set.ts";
import type { PeerProcess } from "../../servers/processes.ts";
import { processorSeconds } from "../../measuring/processor-time.ts";
import { type Progress, silent } from "../../output/progress.ts";
import { residentMB } from "../../measuring/resident-memory.ts";
import type { Check, Result, Table } from "../../output/results.ts";
import { type Cell, formatCell } from "../../output/table.ts";
import { pause } from "../../waiting.ts";
import { countOf, spaceNames, startHost, untilArchived, untilEverySpace } from "./host.ts";
import { Writers } from "./writers.ts";

/** The goal for the share of a core that each idle space uses. */
export const IDLE_PERCENT_PER_SPACE_MAX = 0.03;
/** The pool of a daemon with spaces. */
const LIBUV_THREADS = 24;

export interface SpacesOptions {
  /** Names from {@link SPACES_ROWS}. Default: all. */
  readonly only?: readonly string[];
  readonly spaces?: number;
  /** The time that the daemons get to settle. They are measured for three times as long, to include periodic work. */
  readonly seconds?: number;
  readonly progress?: Progress;
}

interface Sizes {
  readonly spaces: number;
  readonly seconds: number;
}

interface Row {
  readonly table: Table;
  readonly checks: readonly Check[];
}

export const SPACES_ROWS: Readonly<Record<string, (set: PeerSet, sizes: Sizes) => Promise<Row>>> = {
  idle: measureIdle,
  follower: measureFollower,
};

export async function runSpaces(options: SpacesOptions): Promise<Result> {
  const names = Object.keys(SPACES_ROWS);
  const { only = names, spaces = 100, seconds = 8, progress = silent } = options;
  const unknown = only.find((name) => !names.includes(name));
  if (unknown !== undefined) throw new Error(`There is no row ${unknown}. The rows are: ${names.join(", ")}.`);
  const rows: Row[] = [];
  for (const name of only) {
    progress.say(name);
    await using set = await PeerSet.make("spaces");
    rows.push(await SPACES_ROWS[name]!(set, { spaces, seconds }));
  }
  return {
    workload: "spaces",
    summary: `${spaces} idle spaces in one daemon`,
    options: { spaces, seconds },
    tables: rows.map(({ table }) => table),
    checks: rows.flatMap(({ checks }) => checks),
  };
}

/** Each space has documents, an archive and a link to a second daemon. The figures are taken after a restart. */
async function measureIdle(set: PeerSet, { spaces, seconds }: Sizes): Promise<Row> {
  const names = spaceNames(spaces);
  const archive = pathToFileURL(set.scratch.inside("archive")).href;
  const other = await startHost(set, "other", names);
  const host = await startHost(set, "host", names, { peers: [other.url], words: ["--archive", archive] });
  {
    using writers = await Writers.open(names, host.url);
    await writers.saturate(0);
  }
  await untilArchived(host, names);
  await host.stop();
  const startedMs = performance.now();
  await host.restart();
  await untilEverySpace(host, "ready", ({ state }) => state === "ready");
  const restartSeconds = (performance.now() - startedMs) / 1_000;
  await untilEverySpace(host, "linked", ({ equalLinks }) => equalLinks === 1);
  await untilArchived(host, names);
  const percent = await idlePercent(host, seconds);
  const figures = [
    ["memory MB", residentMB(host.pid), 450],
    ["threads", countOf("task", host), 12 + LIBUV_THREADS],
    ["descriptors", countOf("fd", host), 1_200],
    ["% of a core", percent, spaces * IDLE_PERCENT_PER_SPACE_MAX],
    ["restart s", restartSeconds, 5],
  ] as const;
  return {
    table: {
      title: "Idle spaces, each with an archive and a link",
      head: ["idle spaces", ...figures.map(([name]) => name)],
      rows: [[spaces, ...figures.map(([, value]) => value)]],
    },
    checks: figures.map(([name, value, limit]) => atMost(`idle spaces: ${name}`, value, limit)),
  };
}

/** A follower has a link of its own in every space. */
async function measureFollower(set: PeerSet, { spaces, seconds }: Sizes): Promise<Row> {
  const names = spaceNames(spaces);
  const rows: Cell[][] = [];
  for (const [kind, words] of Object.entries({ default: [], metered: ["--metered"] })) {
    await using writer = await startHost(set, `${kind}-writer`, names, { discovery: false });
    // A direct link within one machine is never metered.
    await using line = await startSlowProxy(new URL(writer.url), Infinity);
    const url = kind === "metered" ? line.url : writer.url;
    await using follower = await startHost(set, kind, names, {
      peers: [url],
      discovery: false,
      role: "follower",
      words,
    });
    await untilEverySpace(follower, "linked", ({ equalLinks }) => equalLinks === 1);
    rows.push([kind, ...(await Promise.all([idlePercent(follower, seconds), idlePercent(writer, seconds)]))]);
  }
  const head = ["link", "follower, % of a core", "its writer, % of a core"];
  return { table: { title: "An idle follower of all spaces", head, rows }, checks: [] };
}

async function idlePercent({ pid }: PeerProcess, seconds: number): Promise<number> {
  // The daemon starts its worker thread a few seconds after it listens.
  await pause(seconds * 1_000);
  const before = processorSeconds(pid);
  await pause(3 * seconds * 1_000);
  return (100 * (processorSeconds(pid) - before)) / (3 * seconds);
}

function atMost(name: string, value: number, limit: number): Check {
  return { name, good: value <= limit, found: `${formatCell(value)}, allowed ${formatCell(limit)}` };
}
