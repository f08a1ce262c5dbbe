/** The workloads of spaces at a small size. Their speed is not judged here. */
import { expect, it } from "vitest";
import { sweep } from "@yarrow/testing/rounds";
import { runService } from "../src/workloads/spaces/service.ts";
import { SPACES_ROWS, runSpaces } from "../src/workloads/spaces/spaces.ts";

it.each(sweep(Object.keys(SPACES_ROWS)))("the %s row measures every figure that the report shows", async (row) => {
  const result = await runSpaces({ only: [row], spaces: 3, seconds: 0.3 });
  const figures = result.tables.flatMap(({ rows }) => rows.flatMap((row) => row.slice(1)));
  expect(figures.filter((figure) => !Number.isFinite(figure))).toEqual([]);
});

it("names the rows when one is unknown", async () => {
  await expect(runSpaces({ only: ["idel"] })).rejects.toThrow("idle, follower");
});

it("the hosted service measures every figure, also under a memory limit", async () => {
  const { tables, checks } = await runService({ spaces: [2], tabs: [12], seconds: 1, warmUp: 0.1, memory: 512 });
  expect(tables[0].rows.filter(([, figure]) => !Number.isFinite(figure))).toEqual([]);
  expect(checks.at(-1)).toMatchObject({ name: "2 spaces, 12 tabs: at most 512 MiB", good: true });
});
