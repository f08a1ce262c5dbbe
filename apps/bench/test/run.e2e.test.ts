/** The runner of the published results, with workloads that fail, hang or miss a target. */
import { readdir, writeFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { RESULTS } from "../src/report/report.ts";
import { assertPrerequisites, runAll, runPlan } from "../src/report/run.ts";
import { readResult } from "../src/output/results.ts";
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
