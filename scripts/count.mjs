/**
 * Prints the last line of a CI run, `N passed, N failed`, from the vitest report.
 *
 * A missing report counts as one failure, and so does a file that failed before its first test. Failures are listed
 * just above the count, because often only the end of a long log is kept. With `--steps`, for a run that has only
 * checks, it counts the steps of `npm test` instead.
 */
import { existsSync, readFileSync } from "node:fs";
import { relative } from "node:path";

const namedMax = 20;

const countsSteps = process.argv.includes("--steps");
const path = new URL(`../test-results/${countsSteps ? "steps" : "vitest"}.json`, import.meta.url);
if (existsSync(path)) {
  const report = JSON.parse(readFileSync(path, "utf8"));
  const failures = countsSteps
    ? report.filter(({ ok }) => !ok).map(({ name }) => name)
    : report.testResults.flatMap(describeFailures);
  const passed = countsSteps ? report.length - failures.length : report.numPassedTests;
  for (const failure of failures.slice(0, namedMax)) console.log(`failed: ${failure}`);
  console.log(`${passed} passed, ${failures.length} failed`);
} else console.log("0 passed, 1 failed");

function describeFailures(file) {
  const failures = file.assertionResults
    .filter(({ status }) => status === "failed")
    .map(({ title, failureMessages }) => `${title}: ${failureMessages[0]}`);
  if (failures.length === 0 && file.status === "failed") failures.push(file.message);
  return failures.map((failure) => `${relative(".", file.name)}: ${failure.split("\n")[0]}`);
}
