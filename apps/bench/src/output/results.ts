/** The result format shared by the terminal output, `--json` and the committed results. */
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { type Machine, formatMachine } from "../measuring/machine.ts";
import { type Cell, formatCell, formatTable } from "./table.ts";

/** A pass-or-fail condition of a run. */
export interface Check {
  readonly name: string;
  readonly good: boolean;
  /** The observed value, for example `p50 1.12 ms, allowed 2.06 ms`. */
  readonly found: string;
}

export interface Table {
  readonly title: string;
  readonly head: readonly string[];
  readonly rows: readonly (readonly Cell[])[];
}

/** Data points, in ascending order of x. */
export interface Series {
  readonly name: string;
  /** Axis labels with units, such as `peers` or `bytes per document`. */
  readonly x: string;
  readonly y: string;
  readonly points: readonly (readonly [x: number, y: number])[];
}

/** A time interval, such as that of a fault. */
export interface Span {
  readonly lane: string;
  readonly fromSeconds: number;
  readonly toSeconds: number;
}

export interface Result {
  readonly workload: string;
  /** One sentence on what was run. */
  readonly summary: string;
  /** Anything that makes this run less reliable. */
  readonly notes?: readonly string[];
  readonly options: Readonly<Record<string, unknown>>;
  readonly tables: readonly Table[];
  readonly checks: readonly Check[];
  /** Raw data that is saved but not printed. */
  readonly series?: readonly Series[];
  readonly spans?: readonly Span[];
  /** The run used smoke-test sizes. */
  readonly small?: boolean;
}

export interface SavedResult extends Result {
  readonly machine: Machine;
}

/** The figures at one size, by their label. */
export type Point = Readonly<Record<string, number>>;

/** The title of a table with the runs behind other tables' medians, which the published pages leave out. */
export const RUNS_TABLE = "The figures of each run";

/** The label of a row in that table. Runs are counted from 0. */
export function runLabel(label: string, run: number): string {
  return `${label}, run ${run + 1}`;
}

/** A table with a column for each size. */
export function tableOfSizes(label: string, sizes: readonly number[], points: readonly Point[]): Table {
  const rows = Object.keys(points[0]!).map((what) => [what, ...points.map((point) => point[what])]);
  return { title: "One run each", head: [label, ...sizes.map(formatCell)], rows };
}

export function isGood(result: Result): boolean {
  return result.checks.every((check) => check.good);
}

/** Prints a result and, given a path, saves it as JSON. `machine` should be recorded before the run. */
export async function publish(result: Result, machine: Machine, jsonPath?: string): Promise<void> {
  const saved: SavedResult = { ...result, machine };
  const lines = [`${result.workload}: ${result.summary}`, formatMachine(saved.machine), ...(result.notes ?? []), ""];
  for (const table of result.tables) lines.push(table.title, formatTable(table.head, table.rows), "");
  for (const check of result.checks) lines.push(`${check.good ? "ok  " : "FAIL"}  ${check.name}: ${check.found}`);
  process.stdout.write(`${lines.join("\n")}\n`);
  if (jsonPath !== undefined) await saveResult(saved, jsonPath);
}

export async function saveResult(result: SavedResult, path: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, formatResult(result));
}

export async function readResult(path: string): Promise<SavedResult> {
  return JSON.parse(await readFile(path, "utf8")) as SavedResult;
}

/** JSON with one line for each table, check and series, which keeps files short and diffs readable. */
function formatResult(result: SavedResult): string {
  const fields = Object.entries(result).flatMap(([key, value]) => {
    if (value === undefined) return [];
    const isList = Array.isArray(value) && value.length > 0 && key !== "spans";
    const text = isList
      ? `[\n${value.map((item) => `    ${JSON.stringify(item)}`).join(",\n")}\n  ]`
      : JSON.stringify(value);
    return [`  ${JSON.stringify(key)}: ${text}`];
  });
  return `{\n${fields.join(",\n")}\n}\n`;
}
