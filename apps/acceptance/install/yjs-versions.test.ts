/** Runs the tests of the code that uses Yjs's internals on the oldest version that the package allows. */
import { execFile } from "node:child_process";
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";

const ROOT = join(import.meta.dirname, "../../..");
const require = createRequire(join(ROOT, "packages/core/package.json"));
const range: string = require("../../package.json").dependencies.yjs;
/** The newest is the version in the lock file, on which all other tests run. */
const PACKAGES = { oldest: `yjs-${range.slice(1)}`, newest: "yjs" };
const FILES = [
  "packages/replica/test/document/absorb.test.ts",
  "packages/replica/test/document/merge.test.ts",
  "packages/replica/test/document/readable-document.test.ts",
  "packages/replica/test/document/seed.test.ts",
  "packages/replica/test/document/withheld-update.test.ts",
  "packages/replica/test/document/revert/revert.test.ts",
  "packages/core/test/features/authors/authors.test.ts",
  "packages/content/test/concurrent-writes.test.ts",
  "packages/content/test/markdown.test.ts",
  "packages/content/test/random-writes.test.ts",
  "packages/core/test/features/content/text-formats.test.ts",
  "packages/core/test/documents/copy.test.ts",
  "packages/client/test/document/guard.test.ts",
];

const urlOf = (name: string): string => pathToFileURL(require.resolve(name).replace(/cjs$/, "mjs")).href;

test("[API39] the oldest Yjs has every export that the sources use", async () => {
  const [oldest, newest] = await Promise.all([import(urlOf(PACKAGES.oldest)), import(urlOf(PACKAGES.newest))]);
  const missing = globSync("{packages/*,apps/peer}/src/**/*.ts", { cwd: ROOT }).flatMap((file) =>
    [...readFileSync(join(ROOT, file), "utf8").matchAll(/\bY\.(\w+)/g)]
      .filter(([, name]) => name in newest && !(name in oldest))
      .map(([use]) => `${use} in ${file}`),
  );
  expect(missing).toEqual([]);
});

test("[API39] documents, history and content writes work on the oldest Yjs", LONG, async () => {
  const folder = mkdtempSync(join(tmpdir(), "yarrow-yjs-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [hook, importers] = [join(folder, "hook.mjs"), join(folder, "importers")];
  writeFileSync(
    hook,
    `import { appendFileSync } from "node:fs";
     import { registerHooks } from "node:module";
     registerHooks({
       resolve(specifier, context, next) {
         if (specifier !== "yjs") return next(specifier, context);
         appendFileSync(${JSON.stringify(importers)}, context.parentURL + "\\n");
         return { url: ${JSON.stringify(urlOf(PACKAGES.oldest))}, shortCircuit: true };
       },
     });`,
  );
  // Threads and child processes take the hook from the environment. Randomized tests run in their short form.
  const env = { ...process.env, NODE_OPTIONS: `--import=${pathToFileURL(hook).href}`, TEST_ALL: undefined };
  const vitest = join(dirname(require.resolve("vitest/package.json")), "vitest.mjs");
  const args = [vitest, "run", "--maxWorkers=1", "--tags-filter=!long", ...FILES];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: ROOT, env: { ...env, NO_COLOR: "1" } });
  expect(stdout).toContain(`Test Files  ${FILES.length} passed`);
  expect(readFileSync(importers, "utf8")).toContain("packages/replica/src/");
});
