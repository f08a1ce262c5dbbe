/** Runs the simulation in a process of its own, because it replaces the clock; see README.md. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";
import { IS_FULL_RUN, LONG, rounds } from "@yarrow/testing/rounds";
import { FAULT_SCENES } from "./fault-scenes.ts";

/** The title of each scene that meets a known fault, with that of the fault. */
const KNOWN = Object.entries(FAULT_SCENES).flatMap(([fault, scenes]) => Object.keys(scenes).map((one) => [one, fault]));
/** Some faults need the user's value to win a merge, which depends on the random ids of a seed. */
const FAULT_SEEDS_MAX = 12;
/** It only catches a hang. In the full run, these tests compute for minutes on a core that they share with others. */
const HANG = { timeout: 1_800_000 };

/** Resolves to one line for each run, with the hash of its transcript. */
function simulate(...flags): Promise<string[]> {
  const words = ["--conditions=yarrow-src", join(import.meta.dirname, "main.ts"), ...flags];
  return new Promise((resolve, reject) => {
    execFile(process.execPath, words, { maxBuffer: 2 ** 26 }, (error, output) => {
      if (error) reject(new Error(`${error.message}\n${output}`));
      else resolve(output.trim().split("\n"));
    });
  });
}

it(
  "[COL60] random runs lose no change and bring back nothing erased, and a seed repeats its transcript",
  HANG,
  async () => {
    const seeds = Array.from({ length: IS_FULL_RUN ? 25 : 1 }, (_, index) => index + 1);
    const runs = await simulate("--seed", [...seeds, 1].join());
    expect(runs).toHaveLength(seeds.length + 1);
    expect(runs.at(-1)).toBe(runs[0]);
  },
);

it("[COL60] [DEV1] so do runs in which the peers' queue of devices is always full", async () => {
  const count = IS_FULL_RUN ? 8 : 1;
  expect(await simulate("--full-queue", "--count", `${count}`)).toHaveLength(count);
});

it("[COL60] [COL361] [RULE14] the scenes pass the same checks", { ...LONG, ...HANG }, async () => {
  const runs = await simulate("--scene", "", "--count", `${rounds(2)}`);
  const plain = runs.filter((run) => !KNOWN.some(([scene]) => run.includes(`"${scene}"`)));
  expect(plain.length).toBeGreaterThan(1);
  expect(plain.filter((run) => run.includes("†"))).toEqual([]);
});

it.for(["a saved record", "a new name", "a used name"])(
  "[COL430] every order of two tabs' steps on %s passes the same checks",
  LONG,
  async (start) => {
    const runs = await simulate("--orders", "--scene", start);
    // Five pairs of calls, each in the 20 orders of twice three steps.
    expect(runs.filter((run) => run.endsWith("passed"))).toHaveLength(100);
  },
);

it("[COL362] the scene of each known fault meets that fault", LONG, async () => {
  const missing = new Map<string, string>(KNOWN);
  for (let seed = 1; seed <= FAULT_SEEDS_MAX && missing.size > 0; seed++) {
    const runs = await simulate("--seed", `${seed}`, ...[...missing.keys()].flatMap((scene) => ["--scene", scene]));
    for (const [scene, fault] of missing)
      if (runs.some((run) => run.includes(`"${scene}"`) && run.endsWith(`† ${fault}`))) missing.delete(scene);
  }
  expect(missing).toEqual(new Map());
});
