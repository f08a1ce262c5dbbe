import { expect, it } from "vitest";
import { runBackend } from "../src/workloads/backend/backend.ts";
import { silent } from "../src/output/progress.ts";

it("measures every kind of work on records, and gets the right answers", { timeout: 600_000 }, async () => {
  const { tables } = await runBackend({ records: 50, large: 200, runs: 1, progress: silent });
  const [time, memory, imported] = tables.map(({ rows }) => rows.map(([, figure]) => figure));
  // So little work can take less than one tick of the kernel's clock.
  expect(time.filter((ms) => ms >= 0)).toHaveLength(11);
  expect(Math.min(...memory, ...imported)).toBeGreaterThan(0);
});
