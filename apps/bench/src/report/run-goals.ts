/** Measures only the workloads behind the table of goals, at any size, and saves nothing. */
import { installCompetitors } from "../servers/contenders.ts";
import { makeScratch } from "../scratch.ts";
import { formatTable } from "../output/table.ts";
import { goalsTable } from "./goals.ts";
import { GOAL_PLAN } from "./plan.ts";
import { readFigures } from "./report.ts";
import { assertPrerequisites, runPlan, selectMeasurements } from "./run.ts";

export interface GoalsOptions {
  readonly only?: readonly string[];
  readonly tabs: readonly number[];
  readonly warmUp: readonly number[];
  readonly seconds: number;
  readonly records: number;
  readonly spaces: number;
  readonly conflicts: number;
}

/** The sizes can be far above those of the published run, whose time limits therefore do not apply. */
const MINUTES_MAX = 120;

/** Prints the table, and returns the names of the results that could not be measured. */
export async function runGoals(options: GoalsOptions): Promise<string[]> {
  const { only, tabs, warmUp, seconds, records, spaces, conflicts } = options;
  // A later option overrides an earlier one.
  const sizes = {
    "day-cluster": `--tabs ${tabs.join(",")} --warm-up ${warmUp.join(",")} --seconds ${seconds}`,
    backend: `--records ${records} --large 100`,
    start: "",
    spaces: `--only idle --spaces ${spaces}`,
    conflicts: `--conflicts ${conflicts}`,
  };
  const plan = selectMeasurements(GOAL_PLAN, only).map((one) => ({
    ...one,
    command: `${one.command} ${sizes[one.name]}`,
    minutesMax: MINUTES_MAX,
  }));
  // Without CouchDB, the table only lacks some ratios.
  assertPrerequisites(plan.filter(({ name }) => name === "day-cluster"));
  await installCompetitors((words) => process.stderr.write(`goals: ${words}\n`));
  await using scratch = await makeScratch("goals");
  const missing = await runPlan(plan, { minutes: MINUTES_MAX, out: scratch.path });
  const { title, head, rows } = goalsTable(await readFigures(GOAL_PLAN, scratch.path));
  const measured = rows.filter(([, ours]) => ours !== undefined);
  process.stdout.write(`\n${title}\n${formatTable(head, measured)}\n`);
  return missing;
}
