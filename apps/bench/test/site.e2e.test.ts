import { expect, it } from "vitest";
import { silent } from "../src/output/progress.ts";
import { runSite } from "../src/workloads/site.ts";

it("measures a site as it grows, and gets the right answers", async () => {
  const [{ head, rows }] = (await runSite({ records: [60, 20], progress: silent })).tables;
  expect(head).toEqual(["records", "20", "60"]);
  expect(Math.min(...rows.flatMap((row) => row.slice(1)))).toBeGreaterThan(0);
});
