import { expect, it } from "vitest";
import { silent } from "../src/output/progress.ts";
import { runTill } from "../src/workloads/till.ts";
import { runWhiteboard } from "../src/workloads/whiteboard.ts";

it("[DOC92] a board and its copy have the shapes of the last frame", async () => {
  const { checks } = await runWhiteboard({ minutes: [1], progress: silent });
  expect(checks).toMatchObject([{ good: true }]);
});

it("a till's sales all reach the peer, and each size gets a column", async () => {
  const { tables } = await runTill({ movements: [1, 200], sales: 2, progress: silent });
  expect(tables[0].head).toEqual(["earlier movements", "1", "200"]);
});
