/**
 * Compares the first day of a peer and a device with a day of their second year, on several releases of Node.js.
 *
 * The year consists of rounds. Each repeats one kind of event and then lets days pass, so the growth of the heap in a
 * round belongs to that kind. The years of all releases run together, because they measure no time.
 */
import { randomBytes } from "node:crypto";
import { atMost } from "../backend/backend.ts";
import { median } from "../../measuring/statistics.ts";
import type { Progress } from "../../output/progress.ts";
import type { Check, Result, Table } from "../../output/results.ts";
import { nodeRelease } from "../../servers/node-releases.ts";
import { EVENTS, type EventKind, isTimed, writeCatalogue } from "./events.ts";
import { DAY_SECONDS, Shop } from "./shop.ts";

export interface SecondYearOptions {
  /** Major versions of Node.js. */
  readonly nodes: readonly number[];
  readonly only?: readonly string[];
  readonly days: number;
  /** Rounds of each kind, and events in each round. */
  readonly rounds: number;
  readonly events: number;
  /** Timed events of each kind on each of the two days. */
  readonly samples: number;
  readonly progress: Progress;
}

interface Day {
  readonly costs: ReadonlyMap<EventKind, { readonly ms: number; readonly kB: number }>;
  readonly diskMB: Readonly<Record<string, number>>;
}

/** The bytes for each event, in each round of a kind. */
type Growth = ReadonlyMap<EventKind, readonly { readonly peer: number; readonly device: number }[]>;

interface Life {
  readonly node: number;
  readonly first: Day;
  readonly growth: Growth;
  readonly later: Day;
}

const DAYS = { first: "first day", later: "second year" } as const;
const EVENTS_AT_ONCE = 4;
const BYTES_RATIO_MAX = 2;

export function costColumn(node: number, day: keyof typeof DAYS, unit: "ms" | "kB" | "MB"): string {
  return `Node.js ${node}, ${DAYS[day]}, ${unit}`;
}

function heapColumn(node: number, owner: "peer" | "device"): string {
  return `Node.js ${node}, ${owner}`;
}

export async function runSecondYear({ only, progress, ...options }: SecondYearOptions): Promise<Result> {
  const kinds = (only ?? Object.keys(EVENTS)).map(kindOf);
  const releases = await Promise.all(options.nodes.map(nodeRelease));
  await using stack = new AsyncDisposableStack();
  const shops: Shop[] = [];
  for (const { path } of releases) shops.push(stack.use(await Shop.open(path)));
  const measureDays = async (day: string): Promise<Day[]> => {
    progress.say(`measuring the ${day}`);
    const days: Day[] = [];
    for (const shop of shops) days.push(await measureDay(shop, kinds, options.samples));
    return days;
  };
  await Promise.all(shops.map(writeCatalogue));
  const first = await measureDays(DAYS.first);
  const growth = await Promise.all(shops.map((shop) => liveYear(shop, kinds, { ...options, progress })));
  const later = await measureDays(DAYS.later);
  const lives = options.nodes.map((node, at) => ({ node, first: first[at]!, growth: growth[at]!, later: later[at]! }));
  return {
    workload: "second-year",
    summary: `a peer with every feature and a device, on their first day and after ${options.days} days`,
    options: { ...options, versions: releases.map(({ version }) => version).join(" and ") },
    tables: [costTable(lives, "ms"), costTable(lives, "kB"), diskTable(lives), heapTable(lives)],
    checks: lives.flatMap(checksOf),
  };
}

function kindOf(name: string): EventKind {
  if (Object.hasOwn(EVENTS, name)) return EVENTS[name as keyof typeof EVENTS];
  throw new Error(`There is no event ${name}. Use: ${Object.keys(EVENTS).join(", ")}.`);
}

async function measureDay(shop: Shop, kinds: readonly EventKind[], samples: number): Promise<Day> {
  await shop.restart();
  const diskMB = shop.diskMB();
  const costs = new Map<EventKind, { ms: number; kB: number }>();
  for (const kind of kinds.filter(isTimed)) {
    const bytesSoFar = (): number => (kind.at === "peer" ? shop.peerBytes : shop.device.movedBytes);
    const timesMs: number[] = [];
    const sizes: number[] = [];
    for (let sample = 0; sample < samples; sample++) {
      const before = bytesSoFar();
      const startedMs = performance.now();
      await kind.run(shop, newId());
      timesMs.push(performance.now() - startedMs);
      sizes.push(bytesSoFar() - before);
    }
    costs.set(kind, { ms: median(timesMs), kB: median(sizes) / 1_000 });
    await shop.settle();
  }
  return { costs, diskMB };
}

async function liveYear(
  shop: Shop,
  kinds: readonly EventKind[],
  { days, rounds, events, progress }: SecondYearOptions,
): Promise<Growth> {
  const turns = Array.from({ length: rounds }, () => kinds).flat();
  const pauseSeconds = Math.ceil((days * DAY_SECONDS) / (turns.length + 1));
  const growth = new Map(kinds.map((kind) => [kind, [] as { peer: number; device: number }[]]));
  await shop.pass(pauseSeconds);
  let before = await shop.retainedBytes();
  for (const [turn, kind] of turns.entries()) {
    progress.at(turn, turns.length, kind.label);
    const ids = Array.from({ length: events }, newId).values();
    const work = async (): Promise<void> => {
      for (const id of ids) await kind.run(shop, id);
    };
    await Promise.all(Array.from({ length: kind.isSerial ? 1 : EVENTS_AT_ONCE }, work));
    await shop.pass(pauseSeconds);
    const after = await shop.retainedBytes();
    growth
      .get(kind)!
      .push({ peer: (after.peer - before.peer) / events, device: (after.device - before.device) / events });
    before = after;
  }
  return growth;
}

function newId(): string {
  return `id${randomBytes(8).toString("hex")}`;
}

function costTable(lives: readonly Life[], unit: "ms" | "kB"): Table {
  return {
    title: unit === "ms" ? "The median time of an event" : "The median bytes of an event",
    head: ["event", ...lives.flatMap(({ node }) => [costColumn(node, "first", unit), costColumn(node, "later", unit)])],
    rows: [...lives[0]!.first.costs.keys()].map((kind) => [
      kind.label,
      ...lives.flatMap(({ first, later }) => [first, later].map(({ costs }) => costs.get(kind)![unit])),
    ]),
  };
}

function diskTable(lives: readonly Life[]): Table {
  return {
    title: "Disk",
    head: ["store", ...lives.flatMap(({ node }) => [costColumn(node, "first", "MB"), costColumn(node, "later", "MB")])],
    rows: Object.keys(lives[0]!.first.diskMB).map((store) => [
      store,
      ...lives.flatMap(({ first, later }) => [first.diskMB[store], later.diskMB[store]]),
    ]),
  };
}

function heapTable(lives: readonly Life[]): Table {
  return {
    title: "Retained heap, bytes for each event",
    head: ["event", ...lives.flatMap(({ node }) => [heapColumn(node, "peer"), heapColumn(node, "device")])],
    rows: [...lives[0]!.growth.keys()].map((kind) => [
      kind.label,
      ...lives.flatMap(({ growth }) => [
        retained(growth, kind, "peer"),
        kind.at === "device" ? retained(growth, kind, "device") : undefined,
      ]),
    ]),
  };
}

function retained(growth: Growth, kind: EventKind, owner: "peer" | "device"): number {
  return Math.round(median(growth.get(kind)!.map((round) => round[owner])));
}

/** A page that every user edits keeps their text and their client ids, so its bytes have no goal. Nor has the heap, whose caches are filling. */
function checksOf({ node, first, later }: Life): Check[] {
  return [...first.costs]
    .filter(([kind]) => kind !== EVENTS.handbook)
    .map(([kind, { kB }]) =>
      atMost(`Node.js ${node}, ${kind.label}: bytes`, later.costs.get(kind)!.kB / kB, BYTES_RATIO_MAX, "times"),
    );
}
