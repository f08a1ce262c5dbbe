import { expect, it } from "vitest";
import { runConflicts } from "../src/workloads/conflicts.ts";
import { silent } from "../src/output/progress.ts";

it("causes one conflict in each record, and dismisses them all", async () => {
  const { tables } = await runConflicts({ conflicts: 20, progress: silent });
  expect(Math.min(...tables[0].rows.map(([, seconds]) => seconds))).toBeGreaterThan(0);
});
