/** The generated blocks of pages that are otherwise written by hand. */
import { hocuspocusCluster } from "../compare/clusters.ts";
import { dayLabel } from "../compare/day-rows.ts";
import { formatCell, formatMarkdown } from "../table.ts";
import { diskUse, memoryUse, millionUsers, planningValues } from "./capacity.ts";
import type { Run } from "./figures.ts";
import { wrap } from "./markdown.ts";

interface Block {
  readonly path: string;
  /** The name in the block's opening marker. */
  readonly name: string;
  /** Returns its paragraphs and tables. */
  readonly write: (run: Run) => string[];
}

const CAPACITY = "docs/guides/capacity-planning.md";

export const BLOCKS: readonly Block[] = [
  { path: "README.md", name: "performance", write: headline },
  { path: CAPACITY, name: "planning values", write: planningValues },
  { path: CAPACITY, name: "memory", write: memoryUse },
  { path: CAPACITY, name: "disk", write: diskUse },
  { path: CAPACITY, name: "a million users", write: millionUsers },
  { path: "docs/guides/slow-networks.md", name: "data plan", write: dataPlan },
];

/** Shows the smaller load, because the delays of a saturated machine say little. */
function headline({ "day-cluster": day }: Run): string[] {
  const tabs = day.size("tabs");
  const figures = [
    ["Keystroke to a tab on another server, median", "p50", " ms"],
    ["The same, 99th percentile", "p99", " ms"],
    ["Cores used by all servers", "cores", ""],
    ["Memory of all servers", "memory", " MB"],
  ] as const;
  const rows = figures.map(([label, figure, unit]) => [
    label,
    ...["Yarrow", hocuspocusCluster.name].map((server) => `${day.text(dayLabel(tabs, figure), server)}${unit}`),
  ]);
  return [
    wrap(`In this benchmark, ${formatCell(tabs)} tabs have ${formatCell(tabs / 3)} documents open on three servers, and a
      tenth of the tabs type. The servers and the tabs share ${formatCell(day.result?.machine.cores)} cores. Only Yarrow
      syncs each keystroke to disk before showing it.`),
    formatMarkdown(["", "Yarrow, three linked peers", "Hocuspocus, three nodes with Redis"], rows),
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
    wrap(`For example, a metered shop with ${formatCell(changes)} changes and ${reconnections} reconnections a day uses
      ${dailyMB.map(formatCell).join(" + ")} MB a day, or ${formatCell(monthlyMB)} MB a month. Add the size of any files,
      and a margin for lost packets.`),
  ];
}
