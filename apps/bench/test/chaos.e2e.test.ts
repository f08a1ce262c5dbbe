/** A short chaos run with real peers. The long one is a command: `npm run bench -- chaos`. */
import { afterAll, expect, test } from "vitest";
import { rounds } from "@yarrow/testing/rounds";
import { chaosResult, runChaos } from "../src/faults/chaos/chaos.ts";
import { endAllProcesses } from "../src/servers/processes.ts";

const KILLS = rounds(12);

afterAll(endAllProcesses);

test("killing peers while eight clients write loses no edit that a client has seen", async () => {
  const report = await runChaos({ kills: KILLS, seed: 3 });
  expect(report.missing).toEqual([]);
  expect(report.invented).toEqual([]);
  const { checks } = chaosResult(report, { kills: KILLS });
  // How many kills meet a commit depends on what else the machine does; the first of this seed follows edits at once.
  const bad = checks.filter(({ good, name }) => !good && !name.includes("in flight"));
  expect(bad).toEqual([]);
  expect(report.killsInFlight).toBeGreaterThan(0);
});
