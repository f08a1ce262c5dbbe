/** What thousands of devices and live lists cost one peer, also when it takes over those of a neighbour. */
import { atMost } from "../backend/backend.ts";
import { below } from "../../measuring/statistics.ts";
import type { Progress } from "../../output/progress.ts";
import type { Check, Result, Table } from "../../output/results.ts";
import type { Cell } from "../../output/table.ts";
import { SETUPS, type Setup } from "./deployment.ts";
import { measureEditors } from "./editors.ts";
import type { FleetSize } from "./fleet.ts";
import { type Durations, type Steady, measureSteady } from "./steady.ts";
import { type Takeover, measureTakeover } from "./takeover.ts";

export interface DevicesOptions extends Durations {
  /** Runs these loads in each setup. Without it, the first setup runs all, and the others those of `REPEATED`. */
  readonly only?: readonly string[];
  readonly setups: readonly string[];
  /** Multiplies the devices, and the records of a takeover's list. */
  readonly scale: number;
  readonly progress: Progress;
}

type Load = { readonly label: string } & (
  | ({ readonly kind: "steady"; readonly writesPerSecond: number } & FleetSize)
  | ({ readonly kind: "takeover" } & FleetSize)
  | { readonly kind: "editors"; readonly devices: number }
);

export const LOADS = {
  idle: { label: "idle devices", kind: "steady", follows: "prefix", devices: 3_000, records: 2, writesPerSecond: 0 },
  selections: {
    label: "a selection each",
    kind: "steady",
    follows: "selection",
    devices: 3_000,
    records: 10,
    writesPerSecond: 100,
  },
  list: { label: "one list", kind: "steady", follows: "list", devices: 1_000, records: 200, writesPerSecond: 5 },
  editors: { label: "editors with lists", kind: "editors", devices: 600 },
  "list-failover": { label: "failover, one list", kind: "takeover", follows: "list", devices: 500, records: 5_000 },
  "selections-failover": {
    label: "failover, selections",
    kind: "takeover",
    follows: "selection",
    devices: 1_000,
    records: 10,
  },
} as const satisfies Readonly<Record<string, Load>>;

export type LoadName = keyof typeof LOADS;

/** The loads with the most requests and the most handshakes, in which the setups differ most. */
const REPEATED: readonly LoadName[] = ["list", "list-failover"];

export const DEVICE_FIGURES = {
  devices: "devices",
  cores: "cores",
  median: "median delay, ms",
  p99: "99th percentile, ms",
  write: "median write, ms",
  back: "all back, s",
  save: "slowest save, ms",
  health: "slowest health check, ms",
  memory: "peak MB",
  faults: "faults",
} as const;

type Row = Partial<Record<keyof typeof DEVICE_FIGURES, Cell>> & { readonly label: string; readonly faults: number };

const HEALTH_CHECK_MS_MAX = 1_000;

export function deviceRow(load: LoadName, setup: Setup = "tokens"): string {
  return setup === "tokens" ? LOADS[load].label : `${LOADS[load].label} (${SETUPS[setup]})`;
}

export async function runDevices({ only, progress, ...options }: DevicesOptions): Promise<Result> {
  const setups = keysOf(SETUPS, options.setups, "setup");
  const chosen = only && keysOf(LOADS, only, "load");
  const steady: Row[] = [];
  const takeovers: Row[] = [];
  for (const name of chosen ?? (Object.keys(LOADS) as LoadName[])) {
    const load: Load = scaled(LOADS[name], options.scale);
    for (const setup of chosen !== undefined || REPEATED.includes(name) ? setups : setups.slice(0, 1)) {
      const common = { label: deviceRow(name, setup), devices: load.devices };
      progress.say(common.label);
      if (load.kind === "takeover")
        takeovers.push({ ...common, ...takeoverFigures(await measureTakeover(setup, load)) });
      else {
        const measuring =
          load.kind === "steady" ? measureSteady(setup, load, options) : measureEditors(setup, load.devices, options);
        steady.push({ ...common, ...steadyFigures(await measuring) });
      }
    }
  }
  return {
    workload: "devices",
    summary: "devices follow collections and lists at one peer, and move to another",
    options,
    tables: [
      tableOf("Steady loads", steady, ["devices", "cores", "median", "p99", "write", "health", "memory", "faults"]),
      tableOf("Failover", takeovers, ["devices", "back", "save", "health", "memory", "faults"]),
    ].filter(({ rows }) => rows.length > 0),
    checks: [...steady, ...takeovers].flatMap(checksOf),
  };
}

/** The records of a failover's list, and the writes to selections, keep their proportion to the devices. */
export function scaled<One extends Load>(load: One, scale: number): One {
  const times = (count: number): number => Math.ceil(count * scale);
  const devices = Math.max(2, times(load.devices));
  if (load.kind === "takeover" && load.follows === "list") return { ...load, devices, records: times(load.records) };
  if (load.kind === "steady" && load.follows === "selection")
    return { ...load, devices, writesPerSecond: times(load.writesPerSecond) };
  return { ...load, devices };
}

function keysOf<Key extends string>(
  known: Readonly<Record<Key, unknown>>,
  names: readonly string[],
  what: string,
): Key[] {
  const unknown = names.find((name) => !Object.hasOwn(known, name));
  if (unknown !== undefined) throw new Error(`There is no ${what} ${unknown}. Use: ${Object.keys(known).join(", ")}.`);
  return names as Key[];
}

function steadyFigures({ cores, delaysMs, writesMs, healthChecksMs, peakMB, faults }: Steady): Omit<Row, "label"> {
  return {
    cores,
    median: below(delaysMs, 0.5),
    p99: below(delaysMs, 0.99),
    write: below(writesMs, 0.5),
    health: below(healthChecksMs, 1),
    memory: peakMB,
    faults,
  };
}

function takeoverFigures({ backMs, savesMs, healthChecksMs, peakMB, faults }: Takeover): Omit<Row, "label"> {
  return {
    back: faults === 0 ? below(backMs, 1)! / 1_000 : "unfinished",
    save: below(savesMs, 1),
    health: below(healthChecksMs, 1),
    memory: peakMB,
    faults,
  };
}

function tableOf(title: string, rows: readonly Row[], figures: readonly (keyof typeof DEVICE_FIGURES)[]): Table {
  return {
    title,
    head: ["load", ...figures.map((figure) => DEVICE_FIGURES[figure])],
    rows: rows.map((row) => [row.label, ...figures.map((figure) => row[figure])]),
  };
}

function checksOf({ label, faults, health }: Row): Check[] {
  return [
    atMost(`${label}: failed writes and missed changes`, faults, 0, "faults"),
    atMost(`${label}: the slowest health check`, Number(health), HEALTH_CHECK_MS_MAX, "ms"),
  ];
}
