/** Test runner configuration: projects, file order and timeouts. */
import { spawnSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { defaultExclude, defineConfig } from "vitest/config";
import type { TestProjectInlineConfiguration } from "vitest/config";
import { BaseSequencer } from "vitest/node";
import type { TestSpecification } from "vitest/node";

const named = (pattern: string): string[] => [
  `{packages,apps}/*/test/**/${pattern}`,
  `apps/acceptance/{install,manual,native/test,releases}/**/${pattern}`,
  `apps/examples/notes/test/**/${pattern}`,
  `scripts/test/**/${pattern}`,
];

/** Files that start browsers, applications, benchmarks or many processes. */
const END_TO_END = named("*.e2e.test.ts");
/** Each of these keeps several processes busy, whose timeouts would expire on a smaller share of a core. */
const END_TO_END_WORKERS = availableParallelism() + 1;
/** Files that run before or after the others of their tier, because they need a core of their own. */
const FIRST = named("*.first.*ts");
const LAST = named("*.last.*ts");
const OTHER_TIERS = [...FIRST, ...LAST, ...END_TO_END];

/**
 * Files that fake the clock, also through `startRow`. Each gets a process of its own, in which the clock cannot pick up
 * a timer from the late work of an earlier file.
 */
const FAKE_CLOCK = globSync("{packages,apps}/*/test/**/*.test.ts", { cwd: import.meta.dirname }).filter((file) =>
  /\b(useFakeTimers|startRow)\(/.test(readFileSync(join(import.meta.dirname, file), "utf8")),
);

/** The tests against a real S3 server, which run only if one is configured. */
const S3_SERVER =
  process.env["YARROW_TEST_S3"] === undefined ? ["packages/core/test/archive/object-store/s3-server.test.ts"] : [];

/** The tests with a real Python client, likewise. */
const PYTHON =
  process.env["YARROW_TEST_PYTHON"] === undefined ? ["packages/core/test/features/content/pycrdt.test.ts"] : [];

/** The tests with a real PostgreSQL server, likewise. */
const POSTGRES = process.env["YARROW_TEST_POSTGRES"] === undefined ? ["apps/peer/test/postgresql/*.e2e.test.ts"] : [];

/** The test behind a real nginx, likewise. */
const NGINX = process.env["YARROW_TEST_NGINX"] === undefined ? ["apps/acceptance/manual/nginx.e2e.test.ts"] : [];

/** The test behind a real Apache httpd, likewise. */
const APACHE = process.env["YARROW_TEST_APACHE"] === undefined ? ["apps/acceptance/manual/apache.e2e.test.ts"] : [];

/** The tests in WebKit, likewise. */
const WEBKIT = process.env["YARROW_TEST_WEBKIT"] === undefined ? ["packages/client/test/webkit.e2e.test.ts"] : [];

/** The tests on a full disk, which run where a process may mount a file system of its own. */
const FULL_DISK =
  spawnSync("unshare", ["--map-root-user", "--mount", "true"]).status === 0
    ? []
    : ["packages/client/test/sqlite/full-disk.e2e.test.ts"];

/** The tests of the image, chart and packages. They need root and the programs that .ci/prepare.sh installs. */
const DEPLOY: TestProjectInlineConfiguration = {
  extends: true,
  test: {
    name: "deploy",
    include: ["apps/peer/deploy/test/**/*.test.ts"],
    // Their hooks build images and start Kubernetes.
    hookTimeout: 1_200_000,
    // They share the workers of the end-to-end tier, which uses the time in which their builds wait for the network.
    maxWorkers: END_TO_END_WORKERS,
    sequence: { groupOrder: 2 },
  },
};

/** Files that compute for minutes in their full form. They start first, or they would end alone on one core. */
const LONGEST = [
  "packages/client/test/simulation/simulation.test.ts",
  "packages/core/test/faults/sweep.test.ts",
  "packages/core/test/faults/faults.test.ts",
  "packages/core/test/faults/beyond-limit.test.ts",
];

/**
 * The folders whose files start next, in this order. The other fault tests are long too. The archive, deployment and
 * process tests mostly wait, and other tests can use that time.
 */
const EARLY = [
  /\/test\/faults\//,
  /\/test\/archive\/|\/deploy\/test\/|\/acceptance\/|\/(bench|peer|simulator)\/test\//,
];

/** Without cached timings Vitest sorts files by size, and some of the smallest files run longest. */
class EarlyFoldersFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const longest = LONGEST.flatMap((path) => sorted.filter(({ moduleId }) => moduleId.endsWith(path)));
    const early = EARLY.flatMap((folders) => sorted.filter(({ moduleId }) => folders.test(moduleId)));
    return [...new Set([...longest, ...early, ...sorted])];
  }
}

export default defineConfig({
  test: {
    // These timeouts only catch hangs. They are long because the machine may be busy. A few long tests set their own.
    testTimeout: 600_000,
    hookTimeout: 300_000,
    // The teardown deletes the packages that the walkthroughs have installed.
    teardownTimeout: 60_000,
    expect: { poll: { timeout: 120_000, interval: 10 } },
    // Many tests wait for timers and processes. With one worker per core, the cores would idle a third of the time.
    maxWorkers: 2 * availableParallelism() + 1,
    // Node runs the sources directly. Vite's module runner would turn every use of an import into a getter call.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    execArgv: [
      // Tests run on the sources; only tests that start processes need a build.
      "--conditions=yarrow-src",
      // Most objects in tests are short-lived. A larger young generation saves a tenth of the CPU time.
      "--min-semi-space-size=16",
      "--max-semi-space-size=32",
    ],
    // Tests must never contact the EC2 instance metadata service.
    env: { AWS_EC2_METADATA_DISABLED: "true" },
    // `.only` and retries would silently hide failures.
    allowOnly: false,
    retry: 0,
    // Also restores the mocks of a test that failed before its own cleanup.
    restoreMocks: true,
    unstubEnvs: true,
    tags: [{ name: "long", description: "A test that `npm test` runs only with --all." }],
    globalSetup: ["packages/testing/src/run-folder.ts"],
    setupFiles: ["scripts/test/shared-process.ts"],
    // A sequencer would silently override the flag that shuffles the files.
    sequence: process.argv.includes("--sequence.shuffle.files") ? {} : { sequencer: EarlyFoldersFirst },
    projects: [
      project("tests-first", 0, FIRST, END_TO_END),
      project("e2e-first", 0, named("*.first.e2e.test.ts"), []),
      // These tests share modules, because reloading the engine for each file took a third of their CPU time.
      project("tests", 1, named("*.test.ts"), [...OTHER_TIERS, ...FAKE_CLOCK, ...S3_SERVER, ...PYTHON], {
        isolate: false,
      }),
      project("tests-fake-clock", 1, FAKE_CLOCK, OTHER_TIERS),
      project("e2e", 2, END_TO_END, [...FIRST, ...LAST, ...POSTGRES, ...NGINX, ...APACHE, ...WEBKIT, ...FULL_DISK], {
        isolate: false,
        maxWorkers: END_TO_END_WORKERS,
      }),
      project("tests-last", 3, LAST, END_TO_END),
      project("e2e-last", 3, named("*.last.e2e.test.ts"), []),
      ...(process.env["YARROW_TEST_DEPLOY"] === undefined ? [] : [DEPLOY]),
    ],
  },
});

function project(
  name: string,
  groupOrder: number,
  include: string[],
  exclude: string[],
  options: TestProjectInlineConfiguration["test"] = {},
): TestProjectInlineConfiguration {
  // A project's list replaces the default, without which every run would search all of `node_modules`.
  const excluded = [...defaultExclude, ...exclude];
  return { extends: true, test: { name, include, exclude: excluded, sequence: { groupOrder }, ...options } };
}
