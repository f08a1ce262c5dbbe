/**
 * Prints the last line of a CI run, `N passed, N failed`, from the vitest reports.
 *
 * A missing report counts as one failure, and so does a file that failed before its first test. Failures are listed
 * just above the count, because often only the end of a long log is kept. With `--steps`, for a run that has only
 * checks, it counts the steps of `npm test` instead.
 */
import { globSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";

const namedMax = 20;

const countsSteps = process.argv.includes("--steps");
const folder = join(import.meta.dirname, "../test-results");
const names = globSync(countsSteps ? "steps.json" : "vitest*.json", { cwd: folder });
if (names.length > 0) {
  const reports = names.map((name) => JSON.parse(readFileSync(join(folder, name), "utf8")));
  const counts = reports.map(countsSteps ? countSteps : countTests);
  const failures = counts.flatMap((count) => count.failures);
  const passed = counts.reduce((sum, count) => sum + count.passed, 0);
  for (const failure of failures.slice(0, namedMax)) console.log(`failed: ${failure}`);
  console.log(`${passed} passed, ${failures.length} failed`);
} else console.log("0 passed, 1 failed");

function countSteps(steps) {
  const failures = steps.filter(({ ok }) => !ok).map(({ name }) => name);
  return { passed: steps.length - failures.length, failures };
}

function countTests(report) {
  return { passed: report.numPassedTests, failures: report.testResults.flatMap(describeFailures) };
}

function describeFailures(file) {
  const failures = file.assertionResults
    .filter(({ status }) => status === "failed")
    .map(({ title, failureMessages }) => `${title}: ${failureMessages[0]}`);
  if (failures.length === 0 && file.status === "failed") failures.push(file.message);
  return failures.map((failure) => `${relative(".", file.name)}: ${failure.split("\n")[0]}`);
}
