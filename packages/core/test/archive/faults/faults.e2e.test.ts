/** The seeded fault test of the archive. `TEST_SEEDS="$(seq 3 20)"` selects other seeds. */
import { it } from "vitest";
import { checkSeed } from "./run.ts";

const SEEDS = process.env["TEST_SEEDS"]?.match(/\d+/g)?.map(Number) ?? [1, 2];

it.for(SEEDS)(
  "[ARC44] seed %i: restores equal the cluster under faults, and erased words are gone",
  async (seed, test) => {
    const steps = [];
    test.onTestFailed(() => console.error(`Replay with TEST_SEEDS=${seed}. The steps were:\n${steps.join("\n")}`));
    await checkSeed(seed, (step) => steps.push(step));
  },
);
