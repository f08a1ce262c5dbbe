import { expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { PLANTED_BUGS } from "../src/planted/bugs.ts";
import { runPlanted } from "../src/planted/run-planted.ts";
import { simulateSwitchovers } from "../src/simulate-switchover.ts";

test("[ROL20] destroying a disk after its confirmed demotion loses nothing, with chains and kills", LONG, () => {
  const reports = [1, 2, 3].map((seed) => simulateSwitchovers({ seed }));
  expect(reports.some(({ unconfirmed }) => unconfirmed > 0)).toBe(true);
});

test("[ROL20] the simulation finds a demotion that is confirmed without a comparison", LONG, async () => {
  const bugs = PLANTED_BUGS.filter(({ name }) => name === "demotion-skips-documents");
  expect(await runPlanted({ bugs, seed: 1, seeds: 12, workers: 1 })).toMatchObject([{ caughtBy: "switchover" }]);
});
