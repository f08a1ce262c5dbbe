/** Simulates whole hours with faults. This uses every core, so single-threaded tests are in other files. */
import { expect, test } from "vitest";
import { rounds } from "@yarrow/testing/rounds";
import { addCounters, createCounters, shortfallsOfRun } from "../src/counters.ts";
import { runHours } from "../src/run-hours.ts";

/** Every planted bug is found by one of these. */
const SEEDS = [1, 2, 6, 7];
/** A slow or busy machine gets through fewer hours, not later: after this none begins. */
const BUDGET_MS = 180_000;

test("all invariants hold for simulated hours with crashes, partitions, data loss, full disks and role changes", async ({
  annotate,
}) => {
  const outcomes = await runHours({ seeds: SEEDS.slice(0, rounds(SEEDS.length)), budgetMs: BUDGET_MS });
  await annotate(`${outcomes.length} of ${SEEDS.length} hours`);
  const failures = outcomes.flatMap(({ seed, failure }) =>
    failure === undefined ? [] : [`npm run simulate -- --hours 1 --seed ${seed}: ${failure}`],
  );
  expect(failures).toEqual([]);
  const total = createCounters();
  for (const { report } of outcomes) if (report !== undefined) addCounters(total, report.counters);
  const isWhole = outcomes.length === SEEDS.length;
  expect(shortfallsOfRun(total, outcomes.length, isWhole ? 1 : 0)).toEqual([]);
});
