/** Derives the table of performance goals from the results of several workloads. It measures nothing itself. */
import { floorCluster, hocuspocusCluster } from "../workloads/compare/clusters.ts";
import { dayLabel, openingLabels } from "../workloads/compare/day-rows.ts";
import { DISMISSAL_MS_MAX } from "../workloads/conflicts.ts";
import type { Table } from "../output/results.ts";
import { IDLE_PERCENT_PER_SPACE_MAX } from "../workloads/spaces/spaces.ts";
import { type Cell, formatCell, formatFigure } from "../output/table.ts";
import { type Figures, numberOf } from "./figures.ts";
import type { GOAL_PLAN } from "./plan.ts";

export type GoalRun = Readonly<Record<(typeof GOAL_PLAN)[number]["name"], Figures>>;

export function goalsTable({ "day-cluster": day, backend, start, spaces, conflicts }: GoalRun): Table {
  const many = day.size("tabs", -1);
  const some = day.size("tabs", -2) || many;
  const ofDay = (label: string, other: string, goal?: number): Cell[] => compared(label, day, label, other, goal);
  const { upload, open } = openingLabels(many);
  const [idle, dismissed] = [spaces.size("spaces"), conflicts.size("conflicts")];
  const rows = [
    ofDay(upload, floorCluster.name, 3.5),
    ofDay(open, floorCluster.name, 3),
    ofDay(dayLabel(some, "cores"), floorCluster.name, 1.8),
    ofDay(dayLabel(some, "p99"), floorCluster.name),
    ofDay(dayLabel(many, "p99"), hocuspocusCluster.name, 0.03),
    ofDay(dayLabel(many, "memory"), floorCluster.name, 1.5),
    compared("create a record in bulk, CPU ms", backend, "create in bulk", "CouchDB", 2.5),
    compared("peak memory of that server, MB", backend, "without an index", "CouchDB", 2.3),
    compared("start the daemon, CPU ms", start, "CPU ms", "Hocuspocus", 1.8),
    alone(
      `${formatCell(idle)} idle spaces`,
      spaces.number(idle, "% of a core"),
      idle * IDLE_PERCENT_PER_SPACE_MAX,
      "% of a core",
    ),
    alone(
      `dismiss ${formatCell(dismissed)} conflicts`,
      conflicts.number("dismiss, CPU seconds"),
      (dismissed * DISMISSAL_MS_MAX) / 1_000,
      "CPU seconds",
    ),
  ];
  return { title: "Goals", head: ["work", "Yarrow", "other", "ratio", "goal", "met"], rows };
}

/** A row whose goal is the highest ratio to another system. */
function compared(work: string, figures: Figures, row: string, other: string, goal?: number): Cell[] {
  const [ours, theirs] = [figures.cell(row), figures.cell(row, other)];
  const ratio = numberOf(ours) / numberOf(theirs);
  // A cell that is a text is a lower bound, so the ratio is a bound too, or says nothing if both are.
  const [isOver, isUnder] = [typeof ours === "string", typeof theirs === "string"];
  const cells = [work, ours, Number.isNaN(numberOf(theirs)) ? undefined : `${formatFigure(theirs)} (${other})`];
  const goalText = goal?.toString();
  if (!Number.isFinite(ratio) || (isOver && isUnder)) return [...cells, undefined, goalText, undefined];
  const bound = isOver ? "over " : isUnder ? "under " : "";
  const isKnown = goal !== undefined && (ratio <= goal ? !isOver : !isUnder);
  return [...cells, bound + formatFigure(ratio), goalText, isKnown ? verdict(ratio, goal) : undefined];
}

/** A row whose goal is the highest figure. */
function alone(work: string, found: number, goal: number, unit: string): Cell[] {
  if (Number.isNaN(found)) return [`${work}, ${unit}`, ...Array<Cell>(5)];
  return [
    `${work}, ${unit}`,
    found,
    undefined,
    undefined,
    `${Number(goal.toPrecision(3))} ${unit}`,
    verdict(found, goal),
  ];
}

function verdict(found: number, goal: number): string {
  return found <= goal ? "yes" : "no";
}
