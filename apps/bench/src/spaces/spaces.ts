/** Measures what many spaces in one daemon cost, compared with one space, and what a second group of peers takes over. */
import { pathToFileURL } from "node:url";
import { PeerSet } from "../peer-set.ts";
import type { PeerProcess } from "../processes.ts";
import { processorSeconds } from "../processor-time.ts";
import { type Progress, silent } from "../progress.ts";
import { residentMB } from "../resident-memory.ts";
import type { Check, Result, Table } from "../results.ts";
import { median, quantile } from "../statistics.ts";
import { formatCell } from "../table.ts";
import { pause } from "../waiting.ts";
import { countOf, spaceNames, startHost, storedMB, untilArchived, untilEverySpace } from "./host.ts";
import { Writers } from "./writers.ts";

const WRITERS = 100;
/** Updates per second of all writers together, in the rows with a fixed rate. */
const RATE = 500;
const ROUNDS = 3;

export interface SpacesOptions {
  /** Names from {@link SPACES_ROWS}. Default: all. */
  readonly only?: readonly string[];
  /** Spaces in the idle and busy rows. The other rows use a quarter as many. */
  readonly spaces?: number;
  /** The measured time per daemon. The idle row takes three times as long, to include its periodic work. */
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
  steady: measureSteady,
  busy: measureBusy,
  groups: measureGroups,
};

export async function runSpaces(options: SpacesOptions): Promise<Result> {
  const names = Object.keys(SPACES_ROWS);
  const { only = names, spaces = 100, seconds = 8, progress = silent } = options;
  const unknown = only.find((name) => !names.includes(name));
  if (unknown !== undefined) throw new Error(`There is no row ${unknown}. The rows are: ${names.join(", ")}.`);
  if (spaces < 8) throw new Error(`The workload needs at least 8 spaces, not ${spaces}.`);
  const rows: Row[] = [];
  for (const name of only) {
    progress.say(name);
    await using set = await PeerSet.make("spaces");
    rows.push(await SPACES_ROWS[name]!(set, { spaces, seconds }));
  }
  return {
    workload: "spaces",
    summary: `up to ${spaces} spaces in one daemon, with ${WRITERS} writers`,
    options: { spaces, seconds, writers: WRITERS, rate: RATE },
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
    using writers = await Writers.open(spaces, names, () => host.url);
    await writers.typeSteadily(RATE, spaces / RATE);
  }
  await untilArchived(host, names);
  await host.stop();
  const startedMs = performance.now();
  await host.restart();
  await untilEverySpace(host, "ready", ({ state }) => state === "ready");
  const restartSeconds = (performance.now() - startedMs) / 1_000;
  await untilEverySpace(host, "linked", ({ equalLinks }) => equalLinks === 1);
  await untilArchived(host, names);
  // The daemon starts its worker thread a few seconds after it listens.
  await pause(seconds * 1_000);
  const before = processorSeconds(host.pid);
  await pause(3 * seconds * 1_000);
  const percent = (100 * (processorSeconds(host.pid) - before)) / (3 * seconds);
  const figures = [
    ["memory MB", residentMB(host.pid), 450],
    ["threads", countOf("task", host), 16],
    ["descriptors", countOf("fd", host), 1_200],
    ["% of a core", percent, 5],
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

async function measureSteady(set: PeerSet, { spaces, seconds }: Sizes): Promise<Row> {
  using one = await startLoad(set, "one", [spaceNames(1)]);
  using many = await startLoad(set, "many", [spaceNames(Math.ceil(spaces / 4))]);
  const used = (await typeInTurns([one, many], seconds)).flat();
  const [first, second] = [one, many].map(({ spaces: count, writers: { echoMs } }, at) => {
    const sorted = echoMs.toSorted((a, b) => a - b);
    return [count, (1e6 * used[at]!) / echoMs.length, quantile(sorted, 0.5), quantile(sorted, 0.99)] as const;
  });
  return {
    table: {
      title: `${RATE} updates per second`,
      head: ["spaces", "CPU µs per update", "echo p50 ms", "echo p99 ms"],
      rows: [first!, second!],
    },
    checks: [
      atMost("steady load: CPU time relative to one space", second![1] / first![1], 2),
      atMost("steady load: echo p99 ms", second![3], 25),
    ],
  };
}

async function measureBusy(set: PeerSet, { spaces, seconds }: Sizes): Promise<Row> {
  using one = await startLoad(set, "one", [spaceNames(1)]);
  using some = await startLoad(set, "some", [spaceNames(Math.ceil(spaces / 4))]);
  using many = await startLoad(set, "many", [spaceNames(spaces)]);
  const loads = [one, some, many];
  const rates = loads.map((): number[] => []);
  // The first round is the warm-up.
  for (let round = 0; round <= ROUNDS; round++) {
    for (const [at, { writers }] of loads.entries()) rates[at]!.push(await writers.saturate(seconds / ROUNDS));
  }
  const medians = rates.map((each) => median(each.slice(1)));
  const ratio = medians.at(-1)! / medians[0]!;
  return {
    table: {
      title: "Writers that each wait for their acknowledgement",
      head: ["busy spaces", "updates/s"],
      rows: loads.map((load, at) => [load.spaces, medians[at]]),
    },
    checks: [
      {
        name: "busy spaces: throughput relative to one space",
        good: ratio >= 0.5,
        found: `${formatCell(ratio)}, wanted at least 0.5`,
      },
    ],
  };
}

/** One daemon stands for each group, because every peer of a group stores and applies the same updates. */
async function measureGroups(set: PeerSet, { spaces, seconds }: Sizes): Promise<Row> {
  const half = Math.floor(spaces / 8);
  const names = spaceNames(2 * half);
  using whole = await startLoad(set, "whole", [names]);
  using split = await startLoad(set, "split", [names.slice(0, half), names.slice(half)]);
  const used = (await typeInTurns([whole, split], seconds)).flat();
  // A writer treats a daemon that stops as an error.
  for (const { writers } of [whole, split]) writers[Symbol.dispose]();
  const stored = await Promise.all([...whole.hosts, ...split.hosts].map(storedMB));
  const largestShare = (values: readonly number[]): number => (100 * Math.max(...values.slice(1))) / values[0]!;
  return {
    table: {
      title: "One group and two groups under the same load",
      head: ["group", "hosted spaces", "disk MB", "CPU s"],
      rows: ["the only one", "first of two", "second of two"].map((name, at) => [
        name,
        at === 0 ? names.length : half,
        stored[at],
        used[at],
      ]),
    },
    checks: [
      atMost("two groups: % of one group's bytes", largestShare(stored), 60),
      atMost("two groups: % of one group's CPU time", largestShare(used), 70),
    ],
  };
}

interface Load extends Disposable {
  readonly spaces: number;
  readonly hosts: readonly PeerProcess[];
  readonly writers: Writers;
}

/** Starts a daemon for each list of spaces, and connects the writers. */
async function startLoad(set: PeerSet, name: string, groups: readonly (readonly string[])[]): Promise<Load> {
  const hosts: PeerProcess[] = [];
  for (const [at, spaces] of groups.entries()) hosts.push(await startHost(set, `${name}-${at}`, spaces));
  const urlOf = (space: string): string => hosts[groups.findIndex((spaces) => spaces.includes(space))]!.url;
  const writers = await Writers.open(WRITERS, groups.flat(), urlOf);
  return { spaces: groups.flat().length, hosts, writers, [Symbol.dispose]: () => writers[Symbol.dispose]() };
}

/** Returns the CPU seconds of each load's daemons after a warm-up, including the time between their turns. */
async function typeInTurns(loads: readonly Load[], seconds: number): Promise<number[][]> {
  const used = (): number[][] => loads.map(({ hosts }) => hosts.map(({ pid }) => processorSeconds(pid)));
  await Promise.all(loads.map(({ writers }) => writers.typeSteadily(RATE, seconds)));
  for (const { writers } of loads) writers.reset();
  const before = used();
  for (let round = 0; round < ROUNDS; round++) {
    for (const { writers } of loads) await writers.typeSteadily(RATE, seconds / ROUNDS);
  }
  return used().map((hosts, load) => hosts.map((total, host) => total - before[load]![host]!));
}

function atMost(name: string, value: number, limit: number): Check {
  return { name, good: value <= limit, found: `${formatCell(value)}, allowed ${formatCell(limit)}` };
}
