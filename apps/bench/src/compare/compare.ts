/**
 * Compares Yarrow with other Yjs servers and with a minimal baseline relay. Within a row the servers take turns, so a
 * change in the machine's speed affects them all. Each row has its own result and can be rerun alone.
 */
import { type Contender, competitorVersions, installCompetitors } from "../contenders.ts";
import { type Progress, silent } from "../progress.ts";
import type { Result } from "../results.ts";
import { watchStolenTime } from "../stolen-time.ts";
import { CONTENDERS, HEAD, judge, rowOf } from "./lines.ts";
import { ROWS, type Row, type Sizes } from "./rows.ts";

export interface CompareOptions {
  /** `host:port` of a running Redis. */
  readonly redis?: string;
  /** Measure only the servers whose names contain one of these words. */
  readonly servers?: readonly string[];
  /** Overrides the sizes of the working day. */
  readonly tabs?: readonly number[];
  /** Overrides the measured time per server. */
  readonly seconds?: number;
  /** Use smoke-test sizes. */
  readonly small?: boolean;
  readonly progress?: Progress;
}

const SIZES: Sizes = {
  seconds: 6,
  tabs: [900, 3_000, 9_000],
  daySeconds: 16,
  share: 1,
  rounds: 5,
  keystrokes: 100_000,
  documents: 10_000,
  afterSeconds: 25,
};
const SMALL_SIZES: Sizes = {
  seconds: 0.5,
  tabs: [30, 90],
  daySeconds: 1,
  share: 0.1,
  rounds: 1,
  keystrokes: 1_000,
  documents: 100,
  afterSeconds: 0,
};
/** If a virtual machine's host takes more than 1 % of the CPU time, that alone can determine a p99. */
const STOLEN_SHARE_MAX = 0.01;

/** The rows with the given names, or all rows. Throws on an unknown name. */
export function selectRows(only: readonly string[] | undefined): readonly Row[] {
  const unknown = only?.find((name) => !ROWS.some((row) => row.name === name));
  if (unknown !== undefined) throw new Error(`There is no row ${unknown} in the comparison.`);
  return ROWS.filter(({ name }) => only?.includes(name) ?? true);
}

/** The servers whose names contain one of the words, or all servers. Throws on a word that matches none. */
export function selectContenders(words: readonly string[] | undefined): readonly Contender[] {
  const matches = ({ name }: Contender, word: string) => name.toLowerCase().includes(word.toLowerCase());
  const unknown = words?.find((word) => !CONTENDERS.some((contender) => matches(contender, word)));
  if (unknown !== undefined) throw new Error(`There is no server ${unknown} in the comparison.`);
  return CONTENDERS.filter((contender) => words?.some((word) => matches(contender, word)) ?? true);
}

export function resultNameOf(row: string): string {
  return `compare-${row}`;
}

/** Returns undefined if the row cannot run on this machine. */
export async function runComparison(row: Row, options: CompareOptions = {}): Promise<Result | undefined> {
  const { redis, servers, tabs, seconds, small = false, progress = silent } = options;
  const contenders = selectContenders(servers);
  const sizes: Sizes = {
    ...(small ? SMALL_SIZES : SIZES),
    ...(tabs === undefined ? {} : { tabs: tabs.toSorted((a, b) => a - b) }),
    ...(seconds === undefined ? {} : { seconds, daySeconds: seconds }),
  };
  await installCompetitors((words) => progress.say(words));
  const stolenShare = watchStolenTime();
  const lines = await row.measure({ sizes, contenders, redis, progress });
  if (lines.length === 0) return undefined;
  const stolen = stolenShare();
  const warning = `The virtual machine's host took ${(100 * stolen).toFixed(1)} % of the CPU time, so this row is rough.`;
  return {
    workload: resultNameOf(row.name),
    summary: "Yarrow and other servers under the same load",
    notes: stolen > STOLEN_SHARE_MAX ? [warning] : [],
    options: { versions: await competitorVersions() },
    tables: [{ title: "Lower is better", head: HEAD, rows: lines.map(rowOf) }],
    checks: lines.flatMap(judge),
    series: lines.flatMap(({ series = [] }) => series),
  };
}
