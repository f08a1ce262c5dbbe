import { expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { PLANTED_BUGS } from "../src/planted/bugs.ts";
import { runPlanted } from "../src/planted/run-planted.ts";
import { simulateFleet } from "../src/simulate-fleet.ts";

test.each([1, 3, 4])("[EPH4] destroying a disk after its hand-over loses nothing (seed %i)", LONG, (seed) => {
  expect(simulateFleet({ seed }).handedOver).toBeGreaterThan(0);
});

test("[EPH10] instances that wait for a peer that is gone become ready without its address", LONG, () => {
  expect(simulateFleet({ seed: 8271954 }).failed).toBeGreaterThan(0);
});

test("[EPH10] instances that restart together behind one name become ready on a strained link", LONG, () => {
  expect(simulateFleet({ seed: 3732282 }).handedOver).toBeGreaterThan(0);
});

test("[EPH5] the simulation finds two instances that confirm each other while both leave", LONG, async () => {
  const bugs = PLANTED_BUGS.filter(({ name }) => name === "leaving-peer-confirms");
  expect(await runPlanted({ bugs, seed: 3, seeds: 8, workers: 1 })).toMatchObject([{ caughtBy: "hand-over" }]);
});

test.each(["kept-folder-is-ready", "shared-name-starts-a-cluster"])(
  "[EPH10, EPH12] the simulation finds an instance that is ready without the data (%s)",
  LONG,
  async (bug) => {
    const bugs = PLANTED_BUGS.filter(({ name }) => name === bug);
    expect(await runPlanted({ bugs, seed: 12, seeds: 24, workers: 1 })).toMatchObject([{ caughtBy: "fillings" }]);
  },
);
