/** Compares this build with another commit, to find performance regressions. */
import { COMPILATIONS_MAX, type Compiled, mostCompiled } from "../../measuring/compilations.ts";
import { BUILD } from "../../servers/processes.ts";
import type { Progress } from "../../output/progress.ts";
import type { Check, Result, Table } from "../../output/results.ts";
import { makeScratch } from "../../scratch.ts";
import { median } from "../../measuring/statistics.ts";
import { type Cell, formatCell } from "../../output/table.ts";
import { Build } from "./build.ts";
import { builtCheckout } from "./checkout.ts";
import { type Figure, LOADS, type Sizes } from "./loads.ts";

export interface AgainstOptions extends Partial<Sizes> {
  readonly only?: readonly string[];
  readonly runs?: number;
  readonly quick?: boolean;
}

interface Run {
  readonly figures: readonly Figure[];
  readonly compiled: Compiled;
}

const FULL = { runs: 6, peers: 3, tabs: 900, seconds: 15, documents: 100_000 };
const QUICK = { ...FULL, runs: 2, documents: 30_000 };

/** `other` is a commit, or the folder of a built checkout. */
export async function runAgainst(other: string, options: AgainstOptions, progress: Progress): Promise<Result> {
  const names = LOADS.map(({ name }) => name);
  const { only = names, quick = false, ...chosen } = options;
  const unknown = only.find((name) => !names.includes(name));
  if (unknown !== undefined) throw new Error(`There is no load "${unknown}". Choose from: ${names.join(", ")}.`);
  const sizes = { ...(quick ? QUICK : FULL), ...chosen };
  await using scratch = await makeScratch("against");
  const paths = [await builtCheckout(other, scratch.inside("checkout"), progress), BUILD];
  const judged: ReturnType<typeof judge>[] = [];
  for (const { name, measure } of LOADS.filter(({ name }) => only.includes(name))) {
    const runs: [theirs: Run[], ours: Run[]] = [[], []];
    for (let run = 0; run < sizes.runs; run++) {
      // The order alternates, so that a drift in the machine's speed favours neither build.
      for (const side of run % 2 === 0 ? [0, 1] : [1, 0]) {
        progress.say(`${name}, run ${run + 1} of ${sizes.runs}, ${side === 0 ? other : "this build"}`);
        const build = new Build(paths[side]!);
        runs[side]!.push({ figures: await measure(build, sizes), compiled: build.mostCompiled });
      }
    }
    judged.push(judge(name, ...runs));
  }
  return {
    workload: "against",
    summary: `this build and ${other}, medians of ${sizes.runs} alternating runs`,
    options: { other, ...sizes },
    tables: judged.map(({ table }) => table),
    checks: judged.flatMap(({ checks }) => checks),
  };
}

export function judge(load: string, theirs: readonly Run[], ours: readonly Run[]): { table: Table; checks: Check[] } {
  const rows: Cell[][] = [];
  const checks: Check[] = [];
  for (const [at, { what, ratioMax }] of ours[0]!.figures.entries()) {
    const valuesOf = (runs: readonly Run[]): number[] => runs.map(({ figures }) => figures[at]!.value);
    const [before, after] = [valuesOf(theirs), valuesOf(ours)];
    const ratio = median(after) / median(before);
    rows.push([what, median(before), rangeOf(before), median(after), rangeOf(after), ratio]);
    if (ratioMax === undefined) continue;
    const found = `${ratio.toFixed(2)} times the other build's, allowed ${ratioMax}`;
    checks.push({ name: `${load}, ${what}`, good: ratio > 0 && ratio <= ratioMax, found });
  }
  const mostOf = (runs: readonly Run[]): Compiled => mostCompiled(runs.map(({ compiled }) => compiled));
  const [before, after] = [mostOf(theirs), mostOf(ours)];
  rows.push(["most compilations of one function", before.times, before.name, after.times, after.name, undefined]);
  checks.push({
    name: `${load}, repeated compilations`,
    // A count of zero means that V8's output was not understood.
    good: after.times > 0 && after.times <= COMPILATIONS_MAX,
    found: `${after.name} was compiled ${after.times} times, allowed ${COMPILATIONS_MAX}`,
  });
  return { table: { title: load, head: ["", "other build", "", "this build", "", "ratio"], rows }, checks };
}

function rangeOf(values: readonly number[]): string {
  return `${formatCell(Math.min(...values))} to ${formatCell(Math.max(...values))}`;
}
