/**
 * Generates docs/BENCHMARKS.md and its charts from the committed results, so that no measured figure is typed by hand.
 * The text of the page is in `report-sections.ts`.
 */
import { mkdir, readFile, readdir, writeFile } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { resultNameOf } from "./compare/compare.ts";
import { CONTENDERS } from "./compare/lines.ts";
import { ROWS } from "./compare/rows.ts";
import { type Machine, describeHardware } from "./machine.ts";
import { type Figure, drawFigure } from "./plots/figure.ts";
import { compareFigure, dayFigure } from "./plots/figures.ts";
import { COMPARISON, INTRODUCTION, SECTIONS, type Section } from "./report-sections.ts";
import type { SavedResult, Table } from "./results.ts";
import { formatMarkdown } from "./table.ts";

/** The folder of committed results. */
export const RESULTS = fileURLToPath(new URL("../results/", import.meta.url));
const REPORT = fileURLToPath(new URL("../../../docs/BENCHMARKS.md", import.meta.url));
const IMAGES = fileURLToPath(new URL("../../../docs/images/benchmarks/", import.meta.url));

const COLUMNS_MAX = 120;

export interface ReportPaths {
  readonly results?: string;
  readonly report?: string;
  readonly images?: string;
}

interface Page {
  /** The distinct machines, in order of first use. The page refers to them as A, B and so on. */
  readonly machines: string[];
  /** Writes a chart and returns the Markdown that shows it. */
  draw(name: string, figure: Figure | undefined): Promise<string[]>;
}

/** Puts the report and its charts next to the results in the given folder. Undefined means the repository's paths. */
export function placesIn(results: string | undefined): ReportPaths {
  if (results === undefined) return {};
  return { results, report: join(results, "BENCHMARKS.md"), images: join(results, "images") };
}

/** Returns the report's path. Throws if there are no results, or if a result lacks a column that the page shows. */
export async function writeReport(places: ReportPaths = {}): Promise<string> {
  const { results = RESULTS, report = REPORT, images = IMAGES } = places;
  const names = (await readdir(results)).filter((name) => name.endsWith(".json")).sort();
  if (names.length === 0) throw new Error(`There are no results in ${results}; run a workload with --json first.`);
  const saved = await Promise.all(
    names.map(async (name) => JSON.parse(await readFile(join(results, name), "utf8")) as SavedResult),
  );
  const page: Page = {
    machines: [],
    draw: async (name, figure) => {
      if (figure === undefined) return [];
      await mkdir(images, { recursive: true });
      const path = join(images, `${name}.svg`);
      await writeFile(path, drawFigure(figure));
      return [`![${figure.title}](${relative(dirname(report), path)})`];
    },
  };
  const isComparison = ({ workload }: SavedResult) => ROWS.some(({ name }) => resultNameOf(name) === workload);
  const parts = [INTRODUCTION, ...(await describeComparison(saved, page))];
  const others = saved.filter((result) => !isComparison(result)).sort((a, b) => positionOf(a) - positionOf(b));
  for (const result of others) parts.push(...(await describe(result, page)));
  const machines = page.machines.map((machine, at) => [letterOf(at), machine]);
  parts.push("## Hardware", formatMarkdown(["Machine", "Hardware and software"], machines));
  await writeFile(report, `${parts.join("\n\n")}\n`);
  return report;
}

/** Each row of the comparison has its own result file. This joins them into one table and one chart. */
async function describeComparison(saved: readonly SavedResult[], page: Page): Promise<string[]> {
  const runs = ROWS.flatMap((row) => {
    const result = saved.find(({ workload }) => workload === resultNameOf(row.name));
    return result === undefined ? [] : [{ row, result }];
  });
  if (runs.length === 0) return [];
  const head = ["measurement", ...CONTENDERS.map(({ name }) => name)];
  const table = { title: "", head, rows: runs.flatMap(({ result }) => select(result, head).rows) };
  const versions = new Set(runs.map(({ result }) => String(result.options["versions"])));
  return [
    COMPARISON,
    ...(await page.draw("working-day", dayFigure(runs.flatMap(({ result }) => result.series ?? [])))),
    ...(await page.draw("compare", compareFigure(table))),
    formatMarkdown(table.head, table.rows),
    "### Method",
    ...runs.flatMap(({ row, result }) => [
      wrap(row.method),
      ...describeFailedChecks(result),
      ...describeRun(result, `compare --only ${row.name}`, page),
    ]),
    wrap(`Versions: ${[...versions].join("; ")}.`),
  ];
}

async function describe(result: SavedResult, page: Page): Promise<string[]> {
  const section = SECTIONS.find(({ workload }) => workload === result.workload);
  const tables = section?.tables.map((columns) => select(result, columns)) ?? result.tables;
  return [
    `## ${section?.title ?? result.workload}`,
    wrap(section?.method(result) ?? `${result.summary}.`),
    ...(await page.draw(result.workload, section?.figure?.(result))),
    ...tables.map(({ head, rows }) => formatMarkdown(head, keepRows(rows, section))),
    ...describeFailedChecks(result),
    ...describeRun(result, [result.workload, ...flagsOf(result, section)].join(" "), page),
  ];
}

function describeFailedChecks({ checks }: SavedResult): string[] {
  return checks.flatMap(({ name, good, found }) => (good ? [] : [wrap(`**Failed check:** ${name}: ${found}.`)]));
}

function keepRows(rows: Table["rows"], section: Section | undefined): Table["rows"] {
  return rows.filter(([name]) => section?.rows?.includes(String(name)) ?? true);
}

function flagsOf({ options }: SavedResult, section: Section | undefined): string[] {
  return Object.entries(section?.flags ?? {}).map(([key, flag]) => `${flag} ${String(options[key])}`.trim());
}

/** The command, machine, commit and date of a run, and anything that makes it less reliable. */
function describeRun({ machine, small, notes = [] }: SavedResult, command: string, page: Page): string[] {
  const hardware = describeHardware(machine);
  if (!page.machines.includes(hardware)) page.machines.push(hardware);
  const letter = letterOf(page.machines.indexOf(hardware));
  const where = `[Machine ${letter}](#hardware), commit ${machine.commit}, ${machine.measuredAt.slice(0, 10)}.`;
  const warnings = [...describeLoad(machine), ...notes];
  if (small === true) warnings.push("**This was a smoke test at a small size, not a measurement.**");
  return [`\`npm run bench -- ${command}\`\n${wrap([where, ...warnings].join(" "))}`];
}

function describeLoad({ load = 0, cores }: Machine): string[] {
  return load < cores / 2 ? [] : [`The machine was busy (load average ${load} on ${cores} cores).`];
}

/** The given columns of the first table that has them all. */
function select({ workload, tables }: SavedResult, columns: readonly string[]): Table {
  const table = tables.find(({ head }) => columns.every((column) => head.includes(column)));
  if (table === undefined) throw new Error(`The ${workload} result has no table with: ${columns.join(", ")}.`);
  const rows = table.rows.map((row) => columns.map((column) => row[table.head.indexOf(column)]));
  return { ...table, head: columns, rows };
}

/** Workloads without a section go last. */
function positionOf({ workload }: SavedResult): number {
  const position = SECTIONS.findIndex((section) => section.workload === workload);
  return position === -1 ? SECTIONS.length : position;
}

function letterOf(index: number): string {
  return String.fromCodePoint("A".codePointAt(0)! + index);
}

/** Rewraps each paragraph. */
function wrap(text: string): string {
  const line = new RegExp(`\\S.{0,${COLUMNS_MAX - 1}}(?= |$)|\\S+`, "g");
  const paragraphs = text.split(/\n\s*\n/).map((paragraph) => paragraph.replaceAll(/\s+/g, " ").trim());
  return paragraphs.map((paragraph) => paragraph.match(line)?.join("\n")).join("\n\n");
}
