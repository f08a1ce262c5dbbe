import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { GATE, PARTS } from "../test-parts.mjs";

const PASSED = { status: "passed", assertionResults: [{ status: "passed" }, { status: "passed" }] };
const FAILED = {
  name: "sum.test.ts",
  status: "failed",
  assertionResults: [
    { status: "passed" },
    { status: "failed", title: "adds", failureMessages: ["3 is not 2\n  at sum.ts"] },
  ],
};
/** A file that threw before its first test: the runner counts it among no tests. */
const BROKEN = { name: "broken.test.ts", message: "no such module", status: "failed", assertionResults: [] };

const good = reportOf(2, 0, [PASSED]);

test.for([
  { name: "all passed", script: writing(good, 0), line: "2 passed, 0 failed", exit: 0 },
  { name: "a check failed, the tests did not", script: writing(good, 1), line: "2 passed, 0 failed", exit: 1 },
  { name: "a test failed", script: writing(reportOf(1, 1, [FAILED]), 1), line: "1 passed, 1 failed", exit: 1 },
  {
    name: "a test failed, and nobody noticed",
    script: writing(reportOf(1, 1, [FAILED]), 0),
    line: "1 passed, 1 failed",
    exit: 1,
  },
  {
    name: "a file could not be loaded",
    script: writing(reportOf(2, 0, [PASSED, BROKEN]), 0),
    line: "2 passed, 1 failed",
    exit: 1,
  },
  { name: "no test ran", script: writing(reportOf(0, 0, []), 0), line: "0 passed, 0 failed", exit: 1 },
  { name: "it died before the tests", script: "exit 3", line: "0 passed, 1 failed", exit: 3 },
  { name: "it lied about having run", script: "exit 0", line: "0 passed, 1 failed", exit: 1 },
  { name: "the report is cut short", script: writing(good.slice(0, 20), 0), line: "0 passed, 1 failed", exit: 1 },
])("the CI run ends with the count and an honest exit code: $name", ({ script, line, exit }) => {
  const { status, stdout } = runCi(script);
  expect(stdout.trimEnd().split("\n").at(-1)).toBe(line);
  expect(status).toBe(exit);
});

test("the last lines name what failed, and why", () => {
  const { stdout } = runCi(writing(reportOf(1, 1, [FAILED, BROKEN]), 1));
  expect(stdout.trimEnd().split("\n").slice(-3)).toEqual([
    "failed: sum.test.ts: adds: 3 is not 2",
    "failed: broken.test.ts: no such module",
    "1 passed, 2 failed",
  ]);
});

test("a report of an earlier run is not counted", () => {
  const { stdout } = runCi("exit 3", good);
  expect(stdout.trimEnd().split("\n").at(-1)).toBe("0 passed, 1 failed");
});

test("the tests of a CI run know that it is one", () => {
  expect(runCi('echo "CI is $CI"').stdout).toContain("CI is true\n");
});

test("the gate counts the tests of both its runs", () => {
  const short = writing(good, 0).replace("vitest", "vitest-short").replace("exit 0", "");
  const { stdout } = runCi(short + writing(reportOf(1, 1, [FAILED]), 1).replace("vitest", "vitest-full"));
  expect(stdout.trimEnd().split("\n").at(-1)).toBe("3 passed, 1 failed");
});

test("a CI run without arguments prepares and runs the gate", () => {
  const { stdout } = runCi('echo "asked for $*"', undefined, 'echo "prepared $*"');
  expect(stdout).toContain(`prepared ${GATE.programs.join(" ")}\n`);
  expect(stdout).toContain("asked for --gate\n");
});

test("a CI run before a release leaves nothing out", () => {
  const { stdout } = runCi('echo "asked for $*"', undefined, 'printf "prepared %s\\n" "$@"', ["release"]);
  const programs = new Set(Object.values(PARTS).flatMap((part) => part.programs));
  expect(new Set(stdout.match(/(?<=^prepared ).*/gm))).toEqual(programs);
  expect(stdout).toContain("asked for --all\n");
});

test.for(Object.keys(PARTS))("the part %s prepares and runs only itself", (part) => {
  const { stdout } = runCi('echo "asked for $*"', undefined, 'echo "prepared $*"', ["release", part]);
  expect(stdout).toContain(`prepared ${PARTS[part].programs.join(" ")}\n`);
  expect(stdout).toContain(`asked for --part=${part}\n`);
});

test("several parts share one run", () => {
  const { stdout } = runCi('echo "asked for $*"', undefined, "true", ["release", "engine", "client"]);
  expect(stdout.match(/^asked for .*/gm)).toEqual(["asked for --part=engine,client"]);
});

test("the part checks counts its steps", () => {
  const steps = (ok) =>
    JSON.stringify([
      { name: "build", ok: true },
      { name: "lint", ok },
    ]);
  const run = (ok) => runCi(writing(steps(ok), 0).replace("vitest", "steps"), undefined, "true", ["release", "checks"]);
  expect(run(true)).toMatchObject({ status: 0, stdout: expect.stringMatching(/\n2 passed, 0 failed\n$/) });
  expect(run(false)).toMatchObject({ status: 1, stdout: expect.stringMatching(/failed: lint\n1 passed, 1 failed\n$/) });
});

test("an unknown part is refused", () => {
  expect(runCi("exit 0", undefined, "true", ["lint"]).status).toBe(2);
  const refused = runCi("exit 0", undefined, 'echo "prepared"', ["release", "engine", "lint"]);
  expect(refused).toMatchObject({ status: 2, stdout: "", stderr: expect.stringContaining('unknown part "lint"') });
});

test("a CI run fails if the S3 server does not start, and still runs the other tests", () => {
  const { status, stdout } = runCi(writing(good, 0), undefined, "false");
  expect(stdout).toMatch(/Cannot start the S3 server[^]*2 passed, 0 failed\n$/);
  expect(status).toBe(1);
});

/** Runs `.ci/run` in a temporary folder, with the given shell scripts in place of `npm test` and of the installs. */
function runCi(script: string, staleReport?: string, prepare = "true", args: string[] = []) {
  const root = mkdtempSync(join(tmpdir(), "yarrow-ci-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const path of [".ci/run", "scripts/count.mjs", "scripts/test-parts.mjs", "scripts/test-plan.mjs"]) {
    cpSync(fileURLToPath(new URL(`../../${path}`, import.meta.url)), join(root, path));
  }
  writeFileSync(join(root, "package.json"), JSON.stringify({ scripts: { test: "sh ./pretend.sh" } }));
  writeFileSync(join(root, "pretend.sh"), script);
  writeFileSync(join(root, ".ci/prepare.sh"), `prepare() { ${prepare}; }`);
  if (staleReport !== undefined) {
    mkdirSync(join(root, "test-results"));
    writeFileSync(join(root, "test-results/vitest.json"), staleReport);
  }
  const { CI: _ci, ...env } = process.env;
  return spawnSync("bash", [join(root, ".ci/run"), ...args], { cwd: tmpdir(), env, encoding: "utf8" });
}

function writing(report: string, exit: number): string {
  return `mkdir -p test-results\ncat > test-results/vitest.json <<'END'\n${report}\nEND\nexit ${exit}\n`;
}

function reportOf(passed: number, failed: number, testResults: unknown[]): string {
  return JSON.stringify({ numPassedTests: passed, numFailedTests: failed, testResults });
}
