import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { GATE, PARTS, testFiles } from "../test-parts.mjs";
import { planOf } from "../test-plan.mjs";

const ROOT = join(import.meta.dirname, "../..");
const FILES = testFiles();
const NAMES = Object.keys(PARTS);
const PLANS = Object.fromEntries(NAMES.map((name) => [name, planOf([`--part=${name}`])]));

const read = (path) => readFileSync(join(ROOT, path), "utf8");
const workflow = (name) => parse(read(`.github/workflows/${name}.yml`));
const commandsOf = (job) => job.steps.map(({ run }) => run);

test("every test file is in exactly one part", () => {
  const inParts = NAMES.flatMap((name) => PLANS[name].full);
  expect(inParts).toHaveLength(FILES.length);
  expect(new Set(inParts)).toEqual(new Set(FILES));
  expect(planOf(["--all"]).full).toEqual(FILES);
});

test("with all programs, Vitest finds every test file once, and no other", async () => {
  const variables = read("vitest.config.ts").match(/YARROW_TEST_\w+/g);
  const env = { ...process.env, ...Object.fromEntries(variables.map((name) => [name, "1"])) };
  const args = [join(ROOT, "node_modules/vitest/vitest.mjs"), "list", "--filesOnly", "--json"];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: ROOT, env });
  // No variable turns this file on: it needs the right to mount a file system.
  const fullDisk = "packages/client/test/sqlite/full-disk.e2e.test.ts";
  const found = JSON.parse(stdout).map(({ file }) => relative(ROOT, file));
  expect((found.includes(fullDisk) ? found : [...found, fullDisk]).toSorted()).toEqual(FILES);
});

test("every path of the gate and the parts exists and has tests", () => {
  const paths = [GATE, ...Object.values(PARTS)].flatMap((one) => one.paths);
  const hasTests = (path) => existsSync(join(ROOT, path)) && FILES.some((file) => file.startsWith(path));
  expect(paths.filter((path) => !hasTests(path))).toEqual([]);
  expect(paths.filter((path) => !path.endsWith("/") && !FILES.includes(path))).toEqual([]);
});

test("every test file that vitest.config.ts names exists", () => {
  const named = read("vitest.config.ts").match(/(?<=")[\w/.-]+\.test\.ts(?=")/g);
  expect(named.filter((file) => !FILES.includes(file))).toEqual([]);
});

test("the gate runs every file of a plain run, and none twice", () => {
  const { short, full } = planOf(["--gate"]);
  expect(planOf([]).short.filter((file) => !short.includes(file) && !full.includes(file))).toEqual([]);
  expect(short.filter((file) => full.includes(file))).toEqual([]);
});

test("the parts have every step that the gate has, and npm test knows each", () => {
  const { steps } = planOf(["--all"]);
  expect(steps).toEqual(expect.arrayContaining(GATE.steps));
  expect(steps.filter((step) => !read("scripts/test.mjs").includes(`"${step}"`))).toEqual([]);
});

test("CI can install every program that the gate and the parts name", () => {
  const programs = new Set([...GATE.programs, ...planOf(["--all"]).programs]);
  expect(programs).toEqual(new Set(read(".ci/prepare.sh").match(/(?<=^prepare_)\w+/gm)));
});

// Without these browsers a file still passes, with fewer tests.
test.for(["firefox", "webkit"])("a part installs %s if one of its files can use it", (browser) => {
  const usesIt = (file) => read(file).includes(`from "@yarrow/browsers/${browser}"`);
  const users = NAMES.filter((name) => PLANS[name].full.some(usesIt));
  expect(users).not.toEqual([]);
  expect(users.filter((name) => !PARTS[name].programs.includes(browser))).toEqual([]);
});

test("the workflows run the gate on pushes and pull requests, and every part at night and before a release", () => {
  const [gate, all, release] = ["ci", "all-tests", "release"].map(workflow);
  expect(Object.keys(gate.on)).toEqual(expect.arrayContaining(["push", "pull_request"]));
  expect(commandsOf(gate.jobs.gate)).toContain(".ci/run");
  expect(all.on.schedule).toHaveLength(1);
  expect(all.jobs.test.strategy.matrix.part).toEqual(NAMES);
  expect(commandsOf(all.jobs.test)).toContain(".ci/run release ${{ matrix.part }}");
  expect(release.jobs.build.needs.map((job) => release.jobs[job].uses)).toContain("./.github/workflows/all-tests.yml");
});

test("CONTRIBUTING describes every part", () => {
  const table = /^\| part \|.*?\n\n/ms.exec(read("CONTRIBUTING.md"))[0];
  expect(table.match(/(?<=^\| `)[\w-]+/gm)).toEqual(NAMES);
});
