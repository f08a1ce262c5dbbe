import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { runDepartures } from "./run.ts";

const SEEDS = process.env.TEST_SEEDS?.trim().split(/\s+/).map(Number) ?? [1, 3];

it.each(SEEDS)("[EPH4] [DBT1] no word, version, author or file is lost with a departed disk (seed %i)", LONG, (seed) =>
  expect(runDepartures(seed, 3)).resolves.toBeUndefined(),
);
