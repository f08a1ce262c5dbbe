/** The runner of the published results, with workloads that fail, hang or miss a target. */
import { mkdir, readdir, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { expect, test } from "vitest";
import { describeMachine } from "../src/measuring/machine.ts";
import { digestSources } from "../src/measuring/sources.ts";
import { RESULTS, resultFile } from "../src/report/report.ts";
import { assertPrerequisites, runAll, runPlan } from "../src/report/run.ts";
import { readResult, saveResult } from "../src/output/results.ts";
import { makeScratch } from "../src/scratch.ts";

const WORKLOADS = `
  const [, , , file, workload, ...words] = process.argv;
  if (workload === "hangs") setInterval(() => {}, 1_000);
  if (workload === "misses") require("node:fs").writeFileSync(file, JSON.stringify({ workload, words }));
  process.exitCode = 1;`;

const step = (name, minutesMax = 5) => ({ name, command: `${name} --size 9`, small: "--size 1", minutesMax });

test("a workload that fails or hangs costs only its own result, and none starts after the run's time", async () => {
  await using scratch = await makeScratch("run");
  const [program, options] = [scratch.inside("workloads.cjs"), { minutes: 10, out: scratch.path, small: true }];
  await writeFile(program, WORKLOADS);
  const plan = [step("fails"), step("hangs", 0.005), step("misses")];
  expect(await runPlan(plan, options, program)).toEqual(["fails", "hangs"]);
  expect(await readdir(scratch.inside(RESULTS))).toEqual(["misses.json"]);
  const saved = await readResult(scratch.inside(`${RESULTS}/misses.json`));
  expect(saved).toEqual({ workload: "misses", words: ["--size", "9", "--size", "1"], small: true });
  expect(await runPlan([step("misses")], { ...options, minutes: 0 }, program)).toEqual(["misses"]);
});

test("a resumed run measures only the results that are missing", async () => {
  await using scratch = await makeScratch("run");
  const [program, options] = [scratch.inside("workloads.cjs"), { minutes: 10, out: scratch.path, resume: true }];
  await writeFile(program, WORKLOADS);
  await runPlan([step("misses")], options, program);
  const plan = ["misses", "other"].map((name) => ({ ...step(name), command: "misses again" }));
  expect(await runPlan(plan, options, program)).toEqual([]);
  const wordsOf = async (name) => (await readResult(scratch.inside(`${RESULTS}/${name}.json`))).words;
  expect([await wordsOf("misses"), await wordsOf("other")]).toEqual([["--size", "9"], ["again"]]);
});

test.each([
  [{ sources: "other" }, "till is from other sources of the product"],
  [{ sources: undefined }, "till is from other sources of the product"],
  [{ cpu: "Another processor" }, "till is from another processor (Another processor"],
  [{ cores: 999 }, "till is from another processor"],
])("a run is not resumed over a result with %o", async (difference, message) => {
  await using scratch = await makeScratch("run");
  const save = (name, more) =>
    saveResult({ machine: { ...describeMachine(), ...more } }, resultFile(scratch.path, name));
  await save("day", { commit: "an earlier commit of the same sources" });
  await save("till", difference);
  await expect(runAll({ resume: true, out: scratch.path, minutes: 0 })).rejects.toThrow(message);
});

test("the digest of the sources follows the product and its dependencies, and nothing else", async () => {
  await using scratch = await makeScratch("run");
  const changesDigest = async (path) => {
    const before = digestSources(scratch.path);
    await mkdir(dirname(scratch.inside(path)), { recursive: true });
    await writeFile(scratch.inside(path), before);
    return digestSources(scratch.path) !== before;
  };
  const product = ["packages/core/src/a/b.ts", "packages/core/src/a/b.ts", "apps/peer/bin/yarrow.js", "pnpm-lock.yaml"];
  const others = [
    "docs/BENCHMARKS.md",
    `${RESULTS}/day.json`,
    "packages/core/test/a.ts",
    "packages/core/src/README.md",
  ];
  for (const path of product) expect(await changesDigest(path), path).toBe(true);
  for (const path of others) expect(await changesDigest(path), path).toBe(false);
});

test("a run asks only for the programs that its own measurements need", () => {
  const plan = [
    { ...step("one"), needs: ["sh"] },
    { ...step("other"), needs: ["sh", "an-absent-program"] },
  ];
  expect(() => assertPrerequisites(plan)).toThrow("on the PATH: an-absent-program.");
  expect(() => assertPrerequisites(plan.slice(0, 1))).not.toThrow();
});

test("an unknown result, and a smoke test that would be published, are refused", async () => {
  await expect(runAll({ only: ["speed"], minutes: 0 })).rejects.toThrow("no result speed");
  await expect(runAll({ only: [], small: true, minutes: 0 })).rejects.toThrow("Add --out");
});
