import { expect, it } from "vitest";
import { runAwkward } from "../src/workloads/awkward/awkward.ts";
import { silent } from "../src/output/progress.ts";

it("measures the chosen operations at both sizes", async () => {
  const operations = ["type", "records", "write"];
  const { tables, notes } = await runAwkward({
    documents: ["table"],
    operations,
    scale: 0.001,
    seed: 1,
    progress: silent,
  });
  expect(notes).toEqual([]);
  expect(tables[0].rows.map(([operation]) => operation)).toEqual(operations);
  expect(tables[0].rows[0][tables[0].head.indexOf("peak, MiB")]).toBeGreaterThan(0);
});
