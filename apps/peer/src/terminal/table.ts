/** Formats tables with aligned columns. They have no borders, which would get in the way of copying and `grep`. */
import stringWidth from "string-width";
import { ink } from "./paint.ts";

export interface Column {
  readonly title: string;
  /** Numbers read best on the right. Default: left. */
  readonly align?: "left" | "right";
}

const GAP = "  ";

/** Returns a dimmed header and one line per row, without a final newline. Cells may contain colour codes. */
export function formatTable(columns: readonly Column[], rows: readonly (readonly string[])[]): string {
  const widths = columns.map((column, index) =>
    Math.max(stringWidth(column.title), ...rows.map((row) => stringWidth(row[index] ?? ""))),
  );
  const formatRow = (cells: readonly string[]): string =>
    cells
      .map((cell, index) => pad(cell, widths[index] ?? 0, columns[index]?.align ?? "left"))
      .join(GAP)
      .trimEnd();
  const titles = formatRow(columns.map((column) => ink(column.title, "dim")));
  return [titles, ...rows.map(formatRow)].join("\n");
}

/** Returns `label value` lines with aligned values, without a final newline. */
export function formatFacts(facts: readonly (readonly [label: string, value: string])[]): string {
  const width = Math.max(0, ...facts.map(([label]) => stringWidth(label)));
  return facts.map(([label, value]) => `${ink(pad(label, width, "left"), "dim")}${GAP}${value}`).join("\n");
}

function pad(cell: string, width: number, align: "left" | "right"): string {
  const space = " ".repeat(Math.max(0, width - stringWidth(cell)));
  return align === "left" ? cell + space : space + cell;
}
