import { once } from "node:events";
import { text } from "node:stream/consumers";
import { expect, it } from "vitest";
import { untilAsleep } from "../src/measuring/thread-states.ts";
import { silent } from "../src/output/progress.ts";
import { makeScratch } from "../src/scratch.ts";
import { launch } from "../src/servers/processes.ts";
import { ShiftedClock } from "../src/servers/shifted-clock.ts";
import { runSecondYear } from "../src/workloads/second-year/second-year.ts";

const DAY_MS = 86_400_000;

it("a shifted clock makes the timer of a sleeping thread due, and moves its date", async () => {
  await using scratch = await makeScratch("clock");
  const clock = new ShiftedClock(scratch.inside("clock"));
  const thread = `const before = Date.now();
    setTimeout(() => console.error(Math.floor((Date.now() - before) / ${DAY_MS})), ${DAY_MS});
    console.log("waiting");`;
  const program = `new worker_threads.Worker(${JSON.stringify(thread)}, { eval: true })`;
  const child = launch(process.execPath, ["--eval", program], clock.environment);
  await once(child.stdout, "data");
  await untilAsleep([child.pid]);
  await clock.advance((3 * DAY_MS) / 1_000, [child.pid]);
  expect(await text(child.stderr)).toBe("3\n");
});

it("measures an event of the peer and one of the device on both days, and the heap between them", async () => {
  const nodes = [Number.parseInt(process.versions.node, 10)];
  const sizes = { days: 6, rounds: 1, events: 2, samples: 1 };
  const { tables } = await runSecondYear({ nodes, only: ["page", "sale"], ...sizes, progress: silent });
  const [times, bytes, disk, heap] = tables.map(({ rows }) => rows.map(([, ...figures]) => figures));
  expect(Math.min(...[times, bytes, disk].flat(2))).toBeGreaterThan(0);
  expect(heap.map((row) => row.map(Number.isFinite))).toEqual([
    [true, false],
    [true, true],
  ]);
});
