/**
 * Which test files the gate runs, and how the full run before a release is divided into parts.
 *
 * A path is a file, or a folder that ends with a slash. `programs` are what `.ci/prepare.sh` installs, and `steps` are
 * what `npm test` runs besides the test files. Tests that follow a guide need `pack`.
 */
import { globSync } from "node:fs";
import { basename, join, sep } from "node:path";

/** What users meet first. The gate runs these files in full, and the quick tests among the others in their short form. */
export const GATE = {
  paths: [
    "apps/acceptance/manual/readme.e2e.test.ts",
    "apps/acceptance/manual/shop-tutorial.e2e.test.ts",
    "apps/acceptance/manual/tutorial.e2e.test.ts",
    "apps/acceptance/releases/",
    "packages/client/test/browser.e2e.test.ts",
  ],
  steps: ["checks", "pack", "packages", "previous manual"],
  programs: ["chromium", "curl", "openssl"],
};

/** A file belongs to the part with the longest path that matches. Divide a part before it takes 30 minutes on two cores. */
export const PARTS = {
  checks: { paths: [], steps: ["checks", "site"], programs: [] },
  engine: {
    paths: ["packages/content/", "packages/protocol/", "packages/relay/", "packages/replica/", "packages/simulator/"],
    steps: [],
    programs: [],
  },
  core: { paths: ["packages/core/"], steps: [], programs: ["chromium", "openssl", "python", "s3"] },
  faults: {
    paths: ["packages/core/test/archive/faults/", "packages/core/test/faults/"],
    steps: [],
    programs: ["chromium"],
  },
  client: {
    paths: ["packages/browsers/", "packages/client/"],
    steps: [],
    programs: ["chromium", "firefox", "openssl", "webkit"],
  },
  command: {
    paths: ["apps/console/", "apps/peer/", "apps/playground/", "packages/ui/"],
    steps: ["pack"],
    programs: ["chromium", "curl", "openssl", "postgresql"],
  },
  manual: {
    paths: ["apps/acceptance/manual/", "apps/acceptance/native/", "apps/examples/"],
    steps: ["pack"],
    programs: ["apache", "chromium", "curl", "nginx", "openssl"],
  },
  packages: {
    paths: ["apps/acceptance/"],
    steps: ["pack", "packages", "environments", "previous manual"],
    programs: ["chromium", "curl", "firefox", "openssl", "windows"],
  },
  tools: { paths: ["apps/bench/", "scripts/"], steps: [], programs: ["openssl"] },
  deploy: { paths: ["apps/peer/deploy/"], steps: ["pack"], programs: ["deploy"] },
};

/** The paths of all test files, relative to the repository. */
export function testFiles() {
  const isGenerated = (path) => ["dist", "node_modules"].includes(basename(path));
  const options = { cwd: join(import.meta.dirname, ".."), exclude: isGenerated };
  const files = globSync("{apps,packages,scripts}/**/*.test.ts", options);
  return files.map((file) => file.replaceAll(sep, "/")).toSorted();
}

/** The name of the file's part, or undefined if it has none. */
export function partOf(file) {
  const owners = Object.entries(PARTS).flatMap(([name, { paths }]) => paths.map((path) => ({ name, path })));
  const matching = owners.filter(({ path }) => file.startsWith(path));
  return matching.toSorted((a, b) => b.path.length - a.path.length)[0]?.name;
}

export function isInGate(file) {
  return GATE.paths.some((path) => file.startsWith(path));
}

/** Whether a plain `npm test` runs the file. */
export function isQuick(file) {
  return !file.endsWith(".e2e.test.ts") && partOf(file) !== "deploy";
}
