import { expect, it } from "vitest";
import { judge, runAgainst } from "../src/workloads/against/against.ts";
import { BUILD } from "../src/servers/processes.ts";
import { silent } from "../src/output/progress.ts";

const run = (value, times) => ({ figures: [{ what: "cores", value, ratioMax: 1.1 }], compiled: { name: "f", times } });

it.each([
  ["an equal build", run(1.05, 8), []],
  ["a slower build", run(1.2, 8), ["day, cores"]],
  ["a figure that could not be measured", run(0, 8), ["day, cores"]],
  ["a function that is compiled endlessly", run(1, 700), ["day, repeated compilations"]],
])("judges %s", (_title, ours, failed) => {
  const { checks } = judge("day", [run(1, 8)], [ours]);
  expect(checks.filter(({ good }) => !good).map(({ name }) => name)).toEqual(failed);
});

it("refuses a name that is neither a checkout nor a commit", async () => {
  await expect(runAgainst("no-such-commit", {}, silent)).rejects.toThrow("neither a checkout");
});

it("measures every load on both builds, and counts their compilations", { timeout: 300_000 }, async () => {
  const { tables } = await runAgainst(BUILD, { runs: 1, peers: 2, tabs: 30, seconds: 1, documents: 200 }, silent);
  expect(tables.map(({ title }) => title)).toEqual(["day", "ingest", "catch-up", "bulk"]);
  for (const { rows } of tables) {
    const [, theirs, , ours] = rows.at(-1);
    expect(Math.min(theirs, ours)).toBeGreaterThan(0);
  }
});
