/** Sites delete, recreate and empty the same records during outages. Every run checks the kept versions at its end. */
import { expect, it } from "vitest";
import { LONG, seedsOr } from "@yarrow/testing/rounds";
import { Run } from "./run.ts";

const NAMES = 12;
const OUTAGES = 3;
const STEPS = 40;

it.each(seedsOr([1]))("[FLT1] [CNF1700] every kept version is listed (seed %i)", LONG, async (seed) => {
  const run = new Run(2 * seed - 1);
  const { sites, random } = run;
  const step = async (count) => {
    const { peer, label } = random.pick(sites.all);
    const name = `${sites.prefix}emptied/${random.between(1, NAMES)}`;
    const value = random.pick([{ status: count }, { status: null }, { status: null }, undefined]);
    run.note(`${label}: ${value === undefined ? "delete" : JSON.stringify(value)} ${name}`);
    await (value === undefined ? peer.delete(name) : peer.writeRecords([{ name, value }]));
  };
  const steps = async () => {
    for (let outage = 0; outage < OUTAGES; outage++) {
      const [linked, ...others] = random.shuffled(sites.all);
      run.note(`cut off all but ${linked.label}`);
      for (const site of others) await sites.cut(site);
      for (let count = 0; count < STEPS; count++) await step(outage * STEPS + count);
      await sites.connect(others[0]);
      await sites.connect(linked);
      await sites.settle();
    }
    await run.heal();
    expect((await sites.all[0].peer.conflicts({ prefix: sites.prefix })).length).toBeGreaterThan(0);
  };
  const replay = `TEST_SEEDS=${seed} vitest run packages/core/test/faults/kept-versions.test.ts`;
  await expect(run.verify(steps, replay)).resolves.toBeUndefined();
});
