/** One line of the comparison table: a figure for each server, and an optional limit for Yarrow's figure. */
import { type Contender, hocuspocus, yWebsocketServer, yarrow } from "../../servers/contenders.ts";
import type { Check } from "../../output/results.ts";
import { type Cell, formatCell } from "../../output/table.ts";

/** The single servers, in column order. */
export const CONTENDERS: readonly Contender[] = [yarrow, yWebsocketServer, hocuspocus];

export interface Line {
  /** The measurement and its unit. */
  readonly what: string;
  /** The title of the line's table, if that is not the main one. */
  readonly table?: string;
  /** Figures by server name. */
  readonly found: ReadonlyMap<string, number>;
  /** The servers whose measurement was cut off, so that their figure is only a lower bound. */
  readonly cutOff?: ReadonlySet<string>;
  /** The command fails if Yarrow's figure is higher. */
  readonly limit?: number;
}

export function rowOf(line: Line, contenders: readonly Contender[]): Cell[] {
  return [line.what, ...contenders.map(({ name }) => cellOf(line, name))];
}

function cellOf({ found, cutOff }: Line, name: string): Cell {
  return cutOff?.has(name) === true ? `over ${formatCell(found.get(name))}` : found.get(name);
}

/** Returns no check if the line has no limit, or no figure for Yarrow. */
export function judge(line: Line): Check[] {
  const { what, found, cutOff, limit } = line;
  const value = found.get(yarrow.name);
  if (limit === undefined || value === undefined) return [];
  const good = value <= limit && cutOff?.has(yarrow.name) !== true;
  return [{ name: `${what}: at most ${limit}`, good, found: formatCell(cellOf(line, yarrow.name)) }];
}

export function byName<T extends { readonly contender: Contender["name"] }>(
  runs: readonly T[],
  valueOf: (run: T) => number,
): ReadonlyMap<string, number> {
  return new Map(runs.filter((run) => !Number.isNaN(valueOf(run))).map((run) => [run.contender, valueOf(run)]));
}
