import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, it, vi } from "vitest";
import {
  heapGrowthPercent,
  loadOf,
  needsLargerYoungGeneration,
  youngGrowthFactorFor,
} from "../../src/serve/v8-flags.ts";

it.each([0, 256e6])("the flags for V8 are known to this Node, with a memory limit of %d", async (limit) => {
  const module = fileURLToPath(new URL("../../src/serve/v8-flags.ts", import.meta.url));
  const script = `process.constrainedMemory = () => ${limit};
    const { setV8Flags } = await import(process.argv[1]); setV8Flags(); console.log("set");`;
  const { stdout, stderr } = await promisify(execFile)(process.execPath, ["--input-type=module", "-e", script, module]);
  expect(stderr).toBe("");
  expect(stdout).toBe("set\n");
});

it("a start-up so slow that V8's memory reducer has begun does not crash", async () => {
  const module = fileURLToPath(new URL("../../src/serve/v8-flags.ts", import.meta.url));
  const script = `
    const { setV8Flags, exposedGc } = await import(process.argv[1]);
    globalThis.kept = Array.from({ length: 1e5 }, (_, at) => ({ at }));
    const alive = setInterval(() => {}, 100);
    await new Promise((resolve) => {
      const { NODE_PERFORMANCE_GC_MAJOR } = process.getBuiltinModule("node:perf_hooks").constants;
      const isFull = ({ detail, startTime }) => detail.kind === NODE_PERFORMANCE_GC_MAJOR && startTime > 8000;
      new PerformanceObserver((list) => list.getEntries().some(isFull) && resolve()).observe({ type: "gc" });
    });
    setV8Flags();
    exposedGc()();
    clearInterval(alive);
    console.log("running");`;
  // With this flag the reducer starts after its 8 s whatever the allocation rate is.
  const words = ["--optimize-for-size", "--input-type=module", "-e", script, module];
  const { stdout } = await promisify(execFile)(process.execPath, words);
  expect(stdout).toBe("running\n");
});

it.each([
  [0, "usual", 16, 150],
  [0, "usual", 64, 50],
  [0, "saturated", 16, 200],
  [0, "saturated", 64, 100],
  [0, "saturated", 1024, 50],
  [512, "saturated", 16, 100],
])(
  "with a memory limit of %d MiB and %s load, a heap of %d MiB may grow by %d percent",
  (limit, load, live, percent) => {
    const constrained = vi.spyOn(process, "constrainedMemory").mockReturnValue(limit * 2 ** 20);
    expect(heapGrowthPercent(live * 2 ** 20, load, 0)).toBe(percent);
    constrained.mockRestore();
  },
);

it.each([
  [8, false, 2],
  [15.5, false, 1],
  [64, false, 1],
  [16, true, 2],
])("a young generation of %d MiB that may outgrow its limit (%s) grows by a factor of %d", (size, mayGrow, factor) => {
  expect(youngGrowthFactorFor(size * 2 ** 20, mayGrow, 0)).toBe(factor);
});

it("a peer with many sessions gathers more garbage, and its young generation doubles once more", () => {
  const constrained = vi.spyOn(process, "constrainedMemory").mockReturnValue(0);
  expect(heapGrowthPercent(64 * 2 ** 20, "usual", 99)).toBe(50);
  expect(heapGrowthPercent(64 * 2 ** 20, "usual", 100)).toBe(100);
  constrained.mockRestore();
  expect(youngGrowthFactorFor(16 * 2 ** 20, false, 99)).toBe(1);
  expect(youngGrowthFactorFor(16 * 2 ** 20, false, 100)).toBe(2);
  expect(youngGrowthFactorFor(32 * 2 ** 20, false, 100)).toBe(1);
});

it("the young generation stops growing, however much long-lived data passes through it", async () => {
  const module = fileURLToPath(new URL("../../src/serve/v8-flags.ts", import.meta.url));
  const script = `
    (await import(process.argv[1])).setV8Flags();
    const kept = [];
    const sizes = [];
    for (let at = 0; at < 2e6; at++) {
      kept.push({ at, text: [at] });
      if (at % 1e4 !== 0) continue;
      await new Promise(setImmediate);
      const spaces = process.getBuiltinModule("node:v8").getHeapSpaceStatistics();
      const young = spaces.find((space) => space.space_name === "new_space");
      sizes.push(Math.round((young.space_used_size + young.space_available_size) / 2 ** 20));
    }
    console.log(JSON.stringify(sizes));`;
  // Otherwise V8's background threads decide whether the limit is set in time, and new objects exceed it during marking.
  const words = ["--predictable", "--no-incremental-marking", "--input-type=module", "-e", script, module];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, words);
  expect(stderr).toBe("");
  // Each half stops at 8 MiB, unless loading the sources has already made it larger. V8 would go on to 32.
  const [first, ...later] = JSON.parse(stdout);
  expect(first).toBeLessThan(32);
  expect(Math.max(...later)).toBeLessThanOrEqual(Math.max(first, 8));
});

it.each([
  [0, 8],
  [768, 3],
  [256, 1],
])("with a memory limit of %d MiB, a thread starts with %d MiB for new objects", async (limit, expected) => {
  const module = fileURLToPath(new URL("../../src/serve/v8-flags.ts", import.meta.url));
  const thread = `
    const young = require("node:v8").getHeapSpaceStatistics().find((space) => space.space_name === "new_space");
    console.log(young.space_used_size + young.space_available_size);`;
  const script = `process.constrainedMemory = () => ${limit} * 2 ** 20;
    (await import(process.argv[1])).setV8Flags();
    // As on a busy peer, whose main thread has reached its limit.
    (await import("node:v8")).setFlagsFromString("--semi-space-growth-factor=1");
    const { Worker } = await import("node:worker_threads");
    new Worker(process.argv[2], { eval: true, execArgv: [] });`;
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "-e", script, module, thread]);
  expect(Math.round(Number(stdout) / 2 ** 20)).toBe(expected);
});

it("the young generation grows past that limit when short-lived data keeps outliving it", async () => {
  const module = fileURLToPath(new URL("../../src/serve/v8-flags.ts", import.meta.url));
  const script = `
    (await import(process.argv[1])).setV8Flags();
    const kept = [];
    let size = 0;
    for (let at = 0; at < 5e7 && size <= 16 * 2 ** 20; at++) {
      kept[at % 3e5] = { at, text: [at] };
      if (at % 1e4 !== 0) continue;
      await new Promise(setImmediate);
      const spaces = process.getBuiltinModule("node:v8").getHeapSpaceStatistics();
      size = spaces.find((space) => space.space_name === "new_space").space_available_size;
    }
    console.log(size);`;
  // V8 would otherwise allocate these objects directly in the old generation.
  const words = ["--no-allocation-site-pretenuring", "--input-type=module", "-e", script, module];
  const { stdout } = await promisify(execFile)(process.execPath, words);
  expect(Number(stdout)).toBeGreaterThan(16 * 2 ** 20);
});

it.each([
  [64, 30, true],
  [15, 10, false],
  [90, 180, false],
])("after a collection that frees %d MiB and keeps %d MiB, the young generation may grow: %s", (freed, live, may) => {
  expect(needsLargerYoungGeneration(freed * 2 ** 20, live * 2 ** 20, loadOf(1_000, 0))).toBe(may);
});

it("the young generation does not grow for an import", () => {
  expect(needsLargerYoungGeneration(64 * 2 ** 20, 30 * 2 ** 20, loadOf(1_000, 600))).toBe(false);
});

it("the young generation does not grow for garbage that gathers slowly", () => {
  expect(needsLargerYoungGeneration(64 * 2 ** 20, 30 * 2 ** 20, loadOf(20_000, 0))).toBe(false);
});
