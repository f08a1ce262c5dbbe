/** Many late corrections in one run. `TEST_SEEDS="$(seq 20)"` selects the seeds. */
import { expect, it } from "vitest";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { OPERATIONS } from "./operations.ts";
import { Run } from "./run.ts";

const PAGES = 20;
const SEEDS = process.env.TEST_SEEDS?.trim().split(/\s+/).map(Number) ?? seeds(2);
const operation = OPERATIONS.find(({ name }) => name === "correct words in a block that has changed");

it.each(SEEDS)(
  "[FLT1] [EDT300] [CNF300] late corrections and their restores make no word that nobody wrote (seed %i)",
  LONG,
  async (seed) => {
    const run = new Run(2 * seed - 1);
    const { sites, random } = run;
    const steps = async () => {
      await sites.cut(random.pick(sites.all));
      for (let page = 0; page < PAGES; page++)
        await run.perform(operation, random.pick(sites.all), { group: "plain", name: "a", other: "b" });
    };
    const replay = `TEST_SEEDS=${seed} vitest run packages/core/test/faults/corrections.test.ts`;
    await expect(run.verify(steps, replay)).resolves.toBeUndefined();
    // Whole new words are merged from any site, and an editor's corrections at the site of the write.
    const isMerged = ({ change, way, edits, isAtHome }) =>
      ["move", "restyle", "wrap"].includes(change) &&
      (edits.every(({ old }) => old === "") || (isAtHome && way !== "a write"));
    expect([...run.ledger.pages.values()].filter((page) => isMerged(page) && page.isRestored)).toEqual([]);
  },
);
