/** A short failover run with real peers. The long one is a command: `npm run bench -- failover`. */
import { afterAll, expect, test } from "vitest";
import { rounds } from "@yarrow/testing/rounds";
import { failoverResult, runFailover } from "../src/faults/failover.ts";
import { endAllProcesses } from "../src/servers/processes.ts";

afterAll(endAllProcesses);

test("[COP11] with copies nothing acknowledged is lost with the primary's disk", async () => {
  const options = { kills: rounds(3), copies: 2, seed: 8 };
  const report = await runFailover(options);
  expect([report.lost, report.reachedNobody]).toEqual([[], []]);
  // Without a cut, edits reach the others in time whether or not anybody waits for that.
  expect(report.cuts).toBeGreaterThan(0);
  const bad = failoverResult(report, options).checks.filter((check) => !check.good);
  expect(bad).toEqual([]);
});
