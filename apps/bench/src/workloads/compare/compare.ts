/** Compares Yarrow with other Yjs servers. Each row of the comparison is a workload with a result of its own. */
import { type Contender, competitorVersions, installCompetitors } from "../../servers/contenders.ts";
import { type Progress, silent } from "../../output/progress.ts";
import type { Result } from "../../output/results.ts";
import { judge, rowOf } from "./lines.ts";
import { ROWS, type Row, type Sizes } from "./rows.ts";

export interface CompareOptions {
  /** Measure only the servers whose names contain one of these words. */
  readonly servers?: readonly string[];
  /** Overrides the sizes of the working day. */
  readonly tabs?: readonly number[];
  /** Overrides the measured time per server. */
  readonly seconds?: number;
  /** See `runs`, `warmUpSeconds` and `giveUpMs` of {@link Sizes}. */
  readonly runs?: number;
  readonly warmUp?: readonly number[];
  readonly giveUp?: number;
  /** Use smoke-test sizes. */
  readonly small?: boolean;
  readonly progress?: Progress;
}

const SIZES: Sizes = { seconds: 6, tabs: [900, 3_000], daySeconds: 15, runs: 1, share: 1 };
const SMALL_SIZES: Sizes = { seconds: 0.5, tabs: [30, 90], daySeconds: 1, runs: 1, share: 0.1 };

/** The rows with the given names, or all rows. Throws on an unknown name. */
export function selectRows(only: readonly string[] | undefined): readonly Row[] {
  const unknown = only?.find((name) => !ROWS.some((row) => row.name === name));
  if (unknown !== undefined) throw new Error(`There is no row ${unknown} in the comparison.`);
  return ROWS.filter(({ name }) => only?.includes(name) ?? true);
}

/** The servers whose names contain one of the words, or all servers. Throws on a word that matches none. */
export function selectContenders({ name, servers }: Row, words: readonly string[] | undefined): readonly Contender[] {
  const matches = ({ name }: Contender, word: string) => name.toLowerCase().includes(word.toLowerCase());
  const unknown = words?.find((word) => !servers.some((contender) => matches(contender, word)));
  if (unknown !== undefined) throw new Error(`There is no server ${unknown} in the row ${name}.`);
  return servers.filter((contender) => words?.some((word) => matches(contender, word)) ?? true);
}

export async function runComparison(row: Row, options: CompareOptions = {}): Promise<Result> {
  const { servers, tabs, seconds, runs = 1, warmUp, giveUp, small = false, progress = silent } = options;
  const contenders = selectContenders(row, servers);
  const sizes: Sizes = {
    ...(small ? SMALL_SIZES : SIZES),
    ...(tabs === undefined ? {} : { tabs: tabs.toSorted((a, b) => a - b) }),
    ...(seconds === undefined ? {} : { seconds, daySeconds: seconds }),
    ...(warmUp === undefined ? {} : { warmUpSeconds: warmUp }),
    ...(giveUp === undefined ? {} : { giveUpMs: giveUp }),
    runs,
  };
  await installCompetitors((words) => progress.say(words));
  const lines = await row.measure({ sizes, contenders, progress });
  const head = ["measurement", ...contenders.map(({ name }) => name)];
  const main = runs === 1 ? "One run each" : `Medians of ${runs} runs after the warm-up`;
  const tables = [...new Set(lines.map(({ table = main }) => table))].map((title) => {
    const rows = lines.filter(({ table = main }) => table === title).map((line) => rowOf(line, contenders));
    return { title, head, rows };
  });
  return {
    workload: row.name,
    summary: row.summary,
    options: { ...sizes, versions: await competitorVersions() },
    tables,
    checks: lines.flatMap(judge),
  };
}
