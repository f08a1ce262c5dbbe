/** Looks up figures in the saved results. A result that was not measured gives dashes, but a wrong label throws. */
import type { SavedResult, Table } from "../output/results.ts";
import { type Cell, formatFigure } from "../output/table.ts";
import { EVENTS } from "../workloads/second-year/events.ts";
import { RUNS_TABLE } from "../output/results.ts";
import type { ResultName } from "./plan.ts";

/** The figures of every published result. */
export type Run = Readonly<Record<ResultName, Figures>>;

export class Figures {
  readonly result: SavedResult | undefined;

  constructor(result: SavedResult | undefined) {
    this.result = result;
  }

  /** Without the columns of targets and the single runs, which are meant for contributors. */
  get tables(): Table[] {
    const shown = (this.result?.tables ?? []).filter(({ title }) => title !== RUNS_TABLE);
    return shown.map(({ title, head, rows }) => {
      const isShown = (_: Cell, at: number): boolean => head[at] !== "goal";
      return { title, head: head.filter(isShown), rows: rows.map((row) => withoutNegatives(row.filter(isShown))) };
    });
  }

  /** The runs of which a figure is the median. It is empty for a single measurement. */
  runs(row: string, column: string): Cell[] {
    const table = this.result?.tables.find(({ title }) => title === RUNS_TABLE);
    if (table === undefined) return [];
    const found = table.rows.filter(([label]) => String(label).replace(/, run \d+$/u, "") === row);
    return found.map((cells) => cells[table.head.indexOf(column)]);
  }

  /** `row` is the row's first cell, or undefined for the first row of the table that has the column. */
  cell(row: Cell, column = "Yarrow"): Cell {
    if (this.result === undefined) return undefined;
    for (const { head, rows } of this.tables) {
      const found = rows.find(([label]) => row === undefined || label === row);
      if (found !== undefined && head.includes(column)) return found[head.indexOf(column)];
    }
    throw new Error(`The ${this.result.workload} result has no row "${row}" with a column "${column}".`);
  }

  text(row: Cell, column?: string): string {
    return formatFigure(this.cell(row, column));
  }

  number(row: Cell, column?: string): number {
    return numberOf(this.cell(row, column));
  }

  /** An option of the run, or the element `at` of an option that is a list. */
  size(name: string, at = 0): number {
    return numberOf(this.#option(name, at));
  }

  option(name: string, at = 0): string {
    return formatFigure(this.#option(name, at));
  }

  #option(name: string, at: number): Cell {
    if (this.result === undefined) return undefined;
    if (!(name in this.result.options)) throw new Error(`The ${this.result.workload} result has no option "${name}".`);
    return [this.result.options[name] as Cell | Cell[]].flat().at(at);
  }
}

export function isOurs(column: string): boolean {
  return column.startsWith("Yarrow");
}

/** A lower bound such as "over 5,000" gives its number, "unfinished" gives infinity, and an empty cell gives NaN. */
export function numberOf(cell: Cell): number {
  if (cell === "unfinished") return Infinity;
  return typeof cell === "string" ? Number(cell.replaceAll(/over |,/gu, "")) : (cell ?? Number.NaN);
}

/** No figure can be negative except through noise. The row that shows the size of the noise keeps its magnitudes. */
function withoutNegatives(row: readonly Cell[]): Cell[] {
  const showsNoise = row[0] === EVENTS.nothing.label;
  return row.map((cell) => {
    if (typeof cell !== "number" || cell >= 0) return cell;
    return showsNoise ? -cell : 0;
  });
}
