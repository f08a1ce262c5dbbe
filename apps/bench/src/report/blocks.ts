/** The generated blocks of pages that are otherwise written by hand. */
import { hocuspocusCluster } from "../workloads/compare/clusters.ts";
import { dayLabel } from "../workloads/compare/day-rows.ts";
import type { Table } from "../output/results.ts";
import { formatFigure, formatMarkdown } from "../output/table.ts";
import {
  ageCosts,
  deviceValues,
  diskUse,
  featureCosts,
  idleFollowers,
  memoryUse,
  millionUsers,
  planningValues,
  scaling,
} from "./capacity.ts";
import { IMAGES } from "./chart.ts";
import type { Figures, Run } from "./figures.ts";
import { wrap } from "./markdown.ts";

interface Block {
  readonly path: string;
  /** The name in the block's opening marker. */
  readonly name: string;
  /** Returns its paragraphs and tables. */
  readonly write: (run: Run) => string[];
}

export const HEADLINE_CHART = `docs/${IMAGES}/headline.svg`;
const HEADLINE_SERVERS = ["Yarrow", hocuspocusCluster.name];
const HEADLINE_FIGURES = ["p50", "p99", "cores", "memory"] as const;
const CAPACITY = "docs/guides/capacity-planning.md";

export const BLOCKS: readonly Block[] = [
  { path: "README.md", name: "performance", write: headline },
  { path: CAPACITY, name: "planning values", write: planningValues },
  { path: CAPACITY, name: "features", write: featureCosts },
  { path: CAPACITY, name: "devices", write: deviceValues },
  { path: CAPACITY, name: "memory", write: memoryUse },
  { path: CAPACITY, name: "idle followers", write: idleFollowers },
  { path: CAPACITY, name: "disk", write: diskUse },

  { path: CAPACITY, name: "age", write: ageCosts },
  { path: CAPACITY, name: "a million users", write: millionUsers },
  { path: CAPACITY, name: "scaling", write: scaling },
  { path: "docs/guides/slow-networks.md", name: "data plan", write: dataPlan },
];

/** The figures of the README, arranged for its chart. */
export function headlineTable({ "day-cluster": day }: Run): Table {
  const labels = headlineSizes(day).flatMap((tabs) => HEADLINE_FIGURES.map((figure) => dayLabel(tabs, figure)));
  return {
    title: "Typing on three servers (lower is better)",
    head: ["measurement", ...HEADLINE_SERVERS],
    rows: labels.map((label) => [label, ...HEADLINE_SERVERS.map((server) => day.cell(label, server))]),
  };
}

/** Leaves out the largest load, because the delays of an overloaded machine say little. */
function headlineSizes(day: Figures): number[] {
  return [day.size("tabs", 0), day.size("tabs", 1)];
}

function headline({ "day-cluster": day }: Run): string[] {
  const rows = headlineSizes(day).flatMap((tabs) =>
    HEADLINE_SERVERS.map((server) => [
      tabs,
      server,
      ...HEADLINE_FIGURES.map((figure) => day.cell(dayLabel(tabs, figure), server)),
    ]),
  );
  return [
    wrap(`This benchmark compares three linked peers of release ${day.result?.machine.release ?? "–"} with three Hocuspocus nodes. Each document has a tab on every server,
      and a tenth of the tabs type. The delay runs from a keystroke to a tab on another server, and only Yarrow flushes the
      edit to disk on the way. All servers and tabs share ${formatFigure(day.result?.machine.cores)} cores. Each figure is the median of
      ${day.option("runs")} runs, without the [warm-up](docs/BENCHMARKS.md#typing-on-three-servers). TLS, tokens, search,
      \`store\` and the archive are off; see [what features cost](docs/guides/capacity-planning.md#with-features).`),
    formatMarkdown(["tabs", "servers", "median delay, ms", "99th percentile, ms", "cores used", "memory, MB"], rows),
    `![The same figures as bar charts](${HEADLINE_CHART})`,
  ];
}

function dataPlan({ traffic }: Run): string[] {
  const metered = (row: string): number => traffic.number(row, "Yarrow, metered");
  const [changes, reconnections] = [1_000, 20];
  const dailyMB = [
    metered("Idle writer: MB a day"),
    (changes * metered("Changing one field: bytes")) / 1e6,
    (reconnections * metered("Reconnecting with nothing changed: KB in the first minute")) / 1e3,
  ];
  const monthlyMB = Math.ceil(30 * dailyMB.reduce((sum, part) => sum + part));
  const rows = (traffic.tables[0]?.rows ?? []).map(([label]) => [label, metered(String(label)), traffic.cell(label)]);
  return [
    formatMarkdown(["activity", "with `--metered`", "without"], rows),
    wrap(`For example, a metered shop with ${formatFigure(changes)} changes and ${reconnections} reconnections a day uses
      ${dailyMB.map(formatFigure).join(" + ")} MB a day, or ${formatFigure(monthlyMB)} MB a month. Add the size of any files,
      and a margin for lost packets.`),
  ];
}
