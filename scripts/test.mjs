/**
 * `npm test`: installs, builds, runs all checks and tests, and prints a summary table.
 *
 * It starts on the machine's Node before anything is installed, so it uses no dependencies. Each step then runs
 * on the Node version that the install provides. `--checks-only` skips the tests. `--all` adds the slowest
 * work: installing the package into empty folders, comparing it with the previous release, all rounds of the randomized
 * tests, the tests that are marked `LONG` (`@yarrow/testing`), and the end-to-end tier (`*.e2e.test.ts`).
 * `--part=NAME,NAME` runs some parts of `--all`, and `--gate` what CI runs on every push. `test-parts.mjs` declares both.
 * `--shuffle` runs the test files in random order and prints the seed, which `--shuffle=SEED` uses again.
 * `--changed` runs only the test files that the changes since `main`, or since `--changed=COMMIT`, can affect.
 */
import { spawn } from "node:child_process";
import {
  accessSync,
  chmodSync,
  constants,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statfsSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { stripVTControlCharacters } from "node:util";
import { planOf } from "./test-plan.mjs";
import { describeTimes } from "./test-times.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
const results = join(root, "test-results");
const binaries = join(root, "node_modules", ".bin");
const env = {
  ...process.env,
  PATH: [binaries, process.env.PATH].join(delimiter),
  // Without a cache, every process and thread that tests start recompiles the sources: a third of the CPU time.
  NODE_COMPILE_CACHE: join(results, "compile-cache"),
  ...(colour() ? { FORCE_COLOR: "1" } : { NO_COLOR: "1" }),
};
/** Free space required to keep test files in memory. This is many times their peak size. */
const memoryBytesMin = 2 ** 30;
/** Lines printed from a failed step's output. The full output is saved in test-results. */
const shownLinesMax = 300;
/** Catches a step that hangs. It is twice the time that a part may take, and a run gets it for each of its parts. */
const minutesPerPartMax = 60;

const install = { name: "install", command: "npm", args: ["run", "--silent", "setup"], counts: true };
// The compiler is a Go program, which by default spends a fifth of its time collecting garbage.
const build = { name: "build", command: "npm", args: ["run", "--silent", "build"], env: { GOGC: "400" } };
const checksOfSources = [
  { name: "format", command: "oxfmt", args: ["--check"] },
  { name: "unused code", command: "knip", args: [] },
  { name: "files that only tests use", command: "knip", args: ["--production", "--include", "files"] },
];
const checksAfterBuild = [
  // One thread, because each additional linter thread computes the same types again.
  { name: "lint", command: "npm", args: ["run", "--silent", "lint"], env: { GOMAXPROCS: "1", GOGC: "400" } },
  { name: "house rules", command: "node", args: ["scripts/tidy.ts"] },
];
const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const packedFolder = join(results, "packed");
const packed = join(packedFolder, `yarrow-core-${version}.tgz`);
const packedClient = join(packedFolder, `yarrow-client-${version}.tgz`);
/** Packing rewrites lib/, as a deployment test does later, so it happens once, before the tests. */
const pack = {
  name: "pack",
  command: "npm",
  args: ["pack", ".", "./packages/client", "--pack-destination", packedFolder],
  env: { YARROW_BUILT: "1" },
};
const stepsOfPackage = [
  { name: "packages", command: "node", args: ["apps/acceptance/install/packages.ts", packed, packedClient] },
  { name: "environments", command: "node", args: ["apps/acceptance/install/environments.ts", packed, packedClient] },
];
/** It runs before the tests. Otherwise it and each of their workers would build the previous release at the same time. */
const previousManual = {
  name: "previous manual",
  command: "node",
  args: ["apps/acceptance/releases/previous-manual.ts", packed],
};
const site = { name: "site", command: "npm", args: ["--prefix", "apps/site", "run", "--silent", "build"] };
/**
 * The two runs of Vitest, by the plan's list of their files. Only the gate has both. It ends with the quick tests,
 * because their many small files keep every core busy until the end.
 */
const forms = {
  full: { name: "tests", args: ["--reporter=default"], env: { TEST_ALL: "1" }, streams: true },
  short: { name: "quick tests", args: ["--reporter=dot", "--silent=passed-only", "--tags-filter=!long"], counts: true },
};
const reportOf = (form) => join(results, `vitest-${form}.json`);
const timesOf = (form) => join(results, `times-${form}.json`);

/** The test files that `--changed` has selected. Without it, this is undefined and all files run. */
let selectedFiles;
let stepMinutesMax = minutesPerPartMax;

process.exitCode = await main(process.argv.slice(2));

async function main(args) {
  let plan;
  try {
    plan = planOf(args);
  } catch (error) {
    console.error(error.message);
    return 2;
  }
  stepMinutesMax *= Math.max(1, plan.parts.length);
  const order = orderOfFiles(args);
  rmSync(results, { recursive: true, force: true });
  mkdirSync(packedFolder, { recursive: true });
  const startedAt = performance.now();
  const done = [await run(install)];
  // Nothing can run without the install. After the build, every step runs, so that one run reports all failures.
  if (done[0].ok) {
    const changed = args.find((arg) => arg.startsWith("--changed"));
    if (changed !== undefined) done.push(await run(selection(changed.slice("--changed=".length) || "main")));
    done.push(...(await runPlan(plan, order)));
  }
  for (const times of Object.keys(forms).map(timesOf).filter(existsSync))
    console.log(describeTimes(JSON.parse(readFileSync(times, "utf8")), root));
  // Often only the end of a long log is kept, so the test runner's long output must not come last.
  const failed = done.filter(({ output }) => output !== undefined);
  for (const { name, output } of failed.toSorted((a, b) => b.output.length - a.output.length)) show(name, output);
  report(done, performance.now() - startedAt);
  if (plan.kind === "quick") console.log("`npm test -- --all` also runs the long and the end-to-end tests.");
  if (plan.parts.includes("deploy") && env.YARROW_TEST_DEPLOY === undefined)
    console.log("`.ci/run release deploy` runs the deployment tests.");
  writeFileSync(join(results, "steps.json"), `${JSON.stringify(done, undefined, 2)}\n`);
  return done.every((step) => step.ok) ? 0 : 1;
}

/** Vitest's arguments for `--shuffle`. */
function orderOfFiles(args) {
  const shuffle = args.find((arg) => arg.startsWith("--shuffle"));
  if (shuffle === undefined) return [];
  const seed = shuffle.split("=")[1] ?? Date.now();
  console.log(`The test files are shuffled with the seed ${seed}.`);
  return ["--sequence.shuffle.files", `--sequence.seed=${seed}`];
}

/** The step that narrows the tests to the affected files. If it fails, they all run. */
function selection(commit) {
  const judge = (verdict, output) => {
    if (!verdict.ok) return verdict;
    selectedFiles = output.split("\n").filter((line) => line.endsWith(".test.ts"));
    const reasons = output.split("\n").filter((line) => line.startsWith("because "));
    const note = [`${selectedFiles.length} test files of all tiers are affected since ${commit}`, ...reasons];
    return { ok: true, note: note.join(", ") };
  };
  return { name: "selection", command: "node", args: ["scripts/changed.ts", commit], judge };
}

async function runPlan(plan, order) {
  const has = (name) => plan.steps.includes(name);
  const checked = runInOrder(has("checks") ? checksOfSources : []);
  const built = await run(build);
  // The remaining steps use the build, and would bury its error under their own.
  if (!built.ok) return [built, ...(await checked)];
  env.TEST_THREADS_URL = new URL("../apps/peer/dist/", import.meta.url).href;
  // The site comes after the checks, which would read its temporary files.
  const checkedAfterBuild = runInOrder([...(has("checks") ? checksAfterBuild : []), ...(has("site") ? [site] : [])]);
  const packing = await runInOrder(has("pack") ? [pack] : []);
  if (has("pack")) env.YARROW_TEST_PACKED = packedFolder;
  // These run concurrently: installs wait for the network, tests wait for timers, and most checks use one core.
  const tests = Object.keys(forms).flatMap((form) => stepOfTests(form, plan[form], order) ?? []);
  const lanes = [
    stepsOfPackage.filter(({ name }) => has(name)),
    has("previous manual") ? [previousManual, ...tests] : tests,
  ];
  return [built, ...packing, ...(await Promise.all([checked, checkedAfterBuild, ...lanes.map(runInOrder)])).flat()];
}

/** Returns undefined if no file is left to run. */
function stepOfTests(form, planned, order) {
  const files = planned.filter((file) => selectedFiles?.includes(file) ?? true);
  if (files.length === 0) return undefined;
  const reporters = [
    "--reporter=json",
    `--outputFile.json=${reportOf(form)}`,
    "--reporter=./scripts/test/times-reporter.ts",
  ];
  // The selected files may all need a program that this machine lacks.
  const mayBeEmpty = selectedFiles === undefined ? [] : ["--passWithNoTests"];
  return {
    ...forms[form],
    command: "vitest",
    args: ["run", ...reporters, ...forms[form].args, ...order, ...mayBeEmpty, ...files],
    env: { ...forms[form].env, TEST_TIMES_REPORT: timesOf(form), TMPDIR: folderInMemory() ?? tmpdir() },
    judge: (verdict) => judgeTests(verdict, form, files),
  };
}

/**
 * Returns a temporary folder in shared memory, if there is space. Peers that fsync every commit spend much of their
 * time waiting for the disk, and no test simulates a power failure.
 */
function folderInMemory() {
  try {
    const { bavail, bsize } = statfsSync("/dev/shm");
    if (bavail * bsize < memoryBytesMin) return undefined;
    const folder = mkdtempSync("/dev/shm/yarrow-tests-");
    process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
    // The same mode as /tmp, because some tests run as another user.
    chmodSync(folder, 0o1777);
    // Containers may mount it with noexec, and some tests write scripts.
    const script = join(folder, "script");
    writeFileSync(script, "", { mode: 0o755 });
    accessSync(script, constants.X_OK);
    return folder;
  } catch {
    return undefined;
  }
}

async function runInOrder(steps) {
  const done = [];
  for (const step of steps) done.push(await run(step));
  return done;
}

/** Runs one step. Its output is either streamed, or buffered and returned only on failure. */
async function run(step) {
  const startedAt = performance.now();
  const elapsedMs = () => performance.now() - startedAt;
  const stop = announce(step, elapsedMs);
  const { code, output } = await execute(step);
  let verdict = { ok: code === 0, note: code === 0 ? "" : `exit ${code}` };
  if (step.judge !== undefined) verdict = step.judge(verdict, output);
  stop();
  // Clear the elapsed-time counter from this line.
  if (process.stdout.isTTY) process.stdout.write("\r\x1b[K");
  console.log(`${mark(verdict.ok)} ${step.name} ${paint(2, `${seconds(elapsedMs())} ${verdict.note}`)}`);
  const result = { name: step.name, ok: verdict.ok, note: verdict.note, ms: Math.round(elapsedMs()) };
  if (verdict.ok || step.streams) return result;
  writeFileSync(join(root, logOf(step.name)), output);
  return { ...result, output };
}

function logOf(name) {
  return join("test-results", `${name.replaceAll(" ", "-")}.log`);
}

function show(name, output) {
  const path = logOf(name);
  console.log(`\n${mark(false)} ${name}`);
  // Some tools use colour whenever CI is set, regardless of NO_COLOR.
  const plain = colour() ? output : stripVTControlCharacters(output);
  const lines = plain.trimEnd().split("\n");
  if (lines.length > shownLinesMax) console.log(`    … ${lines.length - shownLinesMax} earlier lines are in ${path}`);
  console.log(
    lines
      .slice(-shownLinesMax)
      .map((line) => `    ${line}`)
      .join("\n"),
  );
}

function execute(step) {
  return new Promise((resolve) => {
    const stdio = ["ignore", step.streams ? "inherit" : "pipe", step.streams ? "inherit" : "pipe"];
    const child = spawn(step.command, step.args, { cwd: root, env: { ...env, ...step.env }, stdio, detached: true });
    const chunks = [];
    // Each step has its own process group, so its children can be killed if it hangs or this script is stopped.
    const end = () => killGroup(child.pid);
    const onSignal = () => process.exit(130);
    const limit = setTimeout(() => {
      chunks.push(Buffer.from(`\nstopped: exceeded the time limit of ${stepMinutesMax} minutes\n`));
      end();
    }, stepMinutesMax * 60_000);
    // The step must end first. Removing the tests' folder fails while they write to it, and no later listener would run.
    process.once("SIGINT", onSignal).once("SIGTERM", onSignal).prependOnceListener("exit", end);
    child.stdout?.on("data", (chunk) => chunks.push(chunk));
    child.stderr?.on("data", (chunk) => chunks.push(chunk));
    const finish = (code, text) => {
      clearTimeout(limit);
      process.off("SIGINT", onSignal).off("SIGTERM", onSignal).off("exit", end);
      resolve({ code, output: text });
    };
    child.once("error", (error) => finish(127, `${step.command}: ${error.message}`));
    child.once("close", (code, signal) => finish(code ?? signal, Buffer.concat(chunks).toString()));
  });
}

function killGroup(pid) {
  if (pid === undefined) return;
  try {
    process.kill(-pid, "SIGKILL");
  } catch {
    // The group has already exited.
  }
}

/**
 * Checks the vitest report. Running no tests fails, except after a selection. In CI, so does an unexpected skip, and a
 * file that should run in full but that `vitest.config.ts` has left out because a program is missing.
 */
function judgeTests(verdict, form, files) {
  if (!existsSync(reportOf(form))) return { ok: false, note: "the runner wrote no report" };
  const { numPassedTests, numFailedTests, numPendingTests, numTodoTests, numTotalTests, testResults } = JSON.parse(
    readFileSync(reportOf(form), "utf8"),
  );
  const isLeftForAll = ({ tags }) => form === "short" && tags.includes("long");
  const long = testResults.flatMap((file) => file.assertionResults).filter(isLeftForAll).length;
  const skipped = numPendingTests + numTodoTests - long;
  const reported = new Set(testResults.map(({ name }) => relative(root, name)));
  const missing = form === "full" && process.env.CI ? files.filter((file) => !reported.has(file)) : [];
  const note = [
    `${numPassedTests} passed, ${numFailedTests} failed`,
    ...(skipped > 0 ? [`${skipped} skipped`] : []),
    ...(long > 0 ? [`${long} left for --all`] : []),
    ...missing.map((file) => `${file} did not run`),
  ].join(", ");
  const isComplete = missing.length === 0 && (skipped === 0 || !process.env.CI);
  const hasRun = numTotalTests > 0 || selectedFiles !== undefined;
  return { ok: verdict.ok && hasRun && isComplete, note: verdict.note ? `${note}; ${verdict.note}` : note };
}

function report(done, totalMs) {
  const width = Math.max(...done.map((step) => step.name.length));
  console.log("");
  for (const step of done) {
    console.log(`  ${mark(step.ok)} ${step.name.padEnd(width)}  ${seconds(step.ms).padStart(7)}  ${step.note}`);
  }
  console.log(`    ${"total".padEnd(width)}  ${seconds(totalMs).padStart(7)}`);
  const failed = done.filter((step) => !step.ok).map((step) => step.name);
  console.log(failed.length === 0 ? paint(32, "\nAll steps passed.") : paint(31, `\nFailed: ${failed.join(", ")}.`));
}

/** Prints that a long step has started: a live seconds counter if it has the terminal to itself, otherwise one line. */
function announce(step, elapsedMs) {
  if (step.counts !== true || !process.stdout.isTTY) {
    if (step.counts || step.streams) console.log(`… ${step.name}`);
    return () => {};
  }
  const show = () => process.stdout.write(`\r… ${step.name} ${paint(2, seconds(elapsedMs()))}`);
  show();
  const ticker = setInterval(show, 200);
  return () => clearInterval(ticker);
}

function seconds(ms) {
  return `${(ms / 1000).toFixed(1)} s`;
}

function mark(ok) {
  return ok ? paint(32, "✓") : paint(31, "✗");
}

function paint(code, text) {
  return colour() ? `\x1b[${code}m${text}\x1b[0m` : text;
}

function colour() {
  return Boolean(process.stdout.isTTY) && !process.env.NO_COLOR;
}
