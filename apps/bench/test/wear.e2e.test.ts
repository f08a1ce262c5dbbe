import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { DiskWrites } from "../src/measuring/disk-writes.ts";
import { silent } from "../src/output/progress.ts";
import { makeScratch } from "../src/scratch.ts";
import { runWear } from "../src/workloads/wear.ts";

const PROGRAM = `
  const file = fs.openSync(process.argv[1], "w");
  fs.writeSync(file, Buffer.alloc(4_097));
  fs.writeSync(file, Buffer.alloc(10), 0, 10, 100);
  fs.fdatasyncSync(file);
  fs.writeSync(file, Buffer.alloc(2), 0, 2, 4_095);
  fs.fsyncSync(file);
  console.log("A pipe is no disk.");`;

it("counts each block once between two syncs of its file", async () => {
  await using scratch = await makeScratch("wear");
  const disk = new DiskWrites(scratch.inside("writes"));
  execFileSync(process.execPath, ["--eval", PROGRAM, scratch.inside("file")], { env: disk.environment });
  expect(disk.read()).toEqual({ bytes: 4 * 4_096, syncs: 2 });
});

it("finds at least a block and a sync for each write that is sent by itself", async () => {
  const { tables } = await runWear({ seconds: 0.2, pause: 0, records: 20, progress: silent });
  for (const [label, kilobytes, syncs] of tables[0].rows.slice(0, 3)) {
    expect(kilobytes, label).toBeGreaterThan(4);
    expect(syncs, label).toBeGreaterThanOrEqual(1);
  }
});
