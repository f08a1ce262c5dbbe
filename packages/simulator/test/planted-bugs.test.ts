/** Plants a few bugs to keep `npm run simulate -- --planted` working. That command plants all of them. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { PLANTED_BUGS } from "../src/planted/bugs.ts";
import { runPlanted } from "../src/planted/run-planted.ts";

const QUICK = ["fence-without-writers", "follower-takes-writes", "echo-before-sync"];

describe("a planted bug", () => {
  test("is found by the checker that is responsible for it", LONG, async () => {
    const bugs = PLANTED_BUGS.filter(({ name }) => QUICK.includes(name));
    const outcomes = await runPlanted({ bugs, seed: 1, seeds: 3, workers: 2 });
    expect(outcomes.map(({ bug, ok }) => [bug.name, ok])).toEqual(QUICK.map((name) => [name, true]));
  });

  test("that no longer matches the source is reported as a failure", LONG, async () => {
    const [first] = PLANTED_BUGS;
    const bug = { ...first!, from: "this line is nowhere" };
    const [outcome] = await runPlanted({ bugs: [bug], seed: 1, seeds: 1, workers: 1 });
    expect(outcome).toMatchObject({ ok: false, caughtBy: undefined });
    expect(outcome!.message).toContain("cannot be planted");
  });

  test.each(PLANTED_BUGS.map((bug) => [bug.name, bug] as const))("still matches the source: %s", (_, bug) => {
    const text = readFileSync(new URL(`../../${bug.file}`, import.meta.url), "utf8");
    expect(text.split(bug.from)).toHaveLength(2);
    expect(bug.to).not.toBe(bug.from);
  });
});
