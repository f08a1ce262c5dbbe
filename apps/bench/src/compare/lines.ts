/** One line of the comparison table: a figure for each server, and an optional target for Yarrow's figure. */
import { type Contender, baseline, hocuspocus, yWebsocketServer, yarrow } from "../contenders.ts";
import type { Check, Series } from "../results.ts";
import { type Cell, formatCell } from "../table.ts";

/** In column order. */
export const CONTENDERS: readonly Contender[] = [yarrow, yWebsocketServer, hocuspocus, baseline];

/** An upper limit for Yarrow's figure. Targets appear in the command's output, but not on the benchmarks page. */
export interface Target {
  readonly words: string;
  /** Computes the limit from the other servers' figures in the same run. */
  readonly of: (valueOf: (contender: Contender) => number) => number;
}

export interface Line {
  /** The measurement and its unit. */
  readonly what: string;
  /** Figures by server name. */
  readonly found: ReadonlyMap<string, number>;
  /** The servers whose measurement was cut off, so that their figure is only a lower bound. */
  readonly cutOff?: ReadonlySet<string>;
  readonly target?: Target | undefined;
  /** The same measurement at several sizes, for a chart. */
  readonly series?: readonly Series[];
}

export const noMoreThanHocuspocus: Target = { words: "Hocuspocus", of: (valueOf) => valueOf(hocuspocus) };

export function shareOfTheBest(words: string, share: number): Target {
  const others = [yWebsocketServer, hocuspocus];
  return { words: `${words} of the best`, of: (valueOf) => share * Math.min(...others.map(valueOf)) };
}

export const noMoreThanTheBest: Target = { ...shareOfTheBest("all", 1), words: "the best other server" };

export function atMost(value: number): Target {
  return { words: String(value), of: () => value };
}

export const HEAD = ["measurement", ...CONTENDERS.map(({ name }) => name)];

export function rowOf(line: Line): Cell[] {
  return [line.what, ...CONTENDERS.map(({ name }) => cellOf(line, name))];
}

export function cellOf({ found, cutOff }: Line, name: string): Cell {
  return cutOff?.has(name) === true ? `over ${formatCell(found.get(name))}` : found.get(name);
}

/** Returns no check if the line has no target, or lacks a figure that the target needs. */
export function judge(line: Line): Check[] {
  const { what, found, cutOff, target } = line;
  if (target === undefined) return [];
  const valueOf = ({ name }: Contender) => found.get(name) ?? Number.NaN;
  const [value, limit] = [valueOf(yarrow), target.of(valueOf)];
  if (Number.isNaN(value + limit)) return [];
  const name = `${what}: at most ${target.words}`;
  const good = value <= limit && cutOff?.has(yarrow.name) !== true;
  return [{ name, good, found: `${formatCell(cellOf(line, yarrow.name))}, limit ${formatCell(limit)}` }];
}

export function byName<T extends { readonly contender: Contender["name"] }>(
  runs: readonly T[],
  valueOf: (run: T) => number,
): ReadonlyMap<string, number> {
  return new Map(runs.filter((run) => !Number.isNaN(valueOf(run))).map((run) => [run.contender, valueOf(run)]));
}
