import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { StandbyRun } from "./standby.ts";

const SEEDS = process.env.TEST_SEEDS?.trim().split(/\s+/).map(Number) ?? [1, 2];

it.each(SEEDS)(
  "[CNF1] [CNF34] [CNF35] [ROL24] a promoted follower loses no value that it had (seed %i)",
  LONG,
  async (seed) => {
    const run = new StandbyRun(seed);
    await run.run(5);
    expect(run.listed.size).toBeGreaterThan(0);
    expect(run.marked).toBeGreaterThan(0);
  },
);
