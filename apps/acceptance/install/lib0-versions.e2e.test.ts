/** Runs the tests of fixed bytes and hashes on the oldest lib0 that the package allows, and on the registry's newest. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { run } from "@yarrow/testing/run";

const ROOT = join(import.meta.dirname, "../../..");
const range: string = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")).dependencies.lib0;
const FILES = [
  "apps/acceptance/install/lib0-bytes.test.ts",
  "packages/protocol/test/codec.test.ts",
  "packages/replica/test/document/fingerprint.test.ts",
  "packages/replica/test/document/names.test.ts",
];

test.for([
  ["oldest", range.slice(1)],
  ["newest", range],
])("[API89] messages and hashes have their fixed bytes with the %s lib0", async ([, version]) => {
  const folder = mkdtempSync(join(tmpdir(), "yarrow-lib0-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "package.json"), "{}");
  await run(["npm", "install", "--ignore-scripts", `lib0@${version}`], folder);
  writeFileSync(
    join(folder, "hook.mjs"),
    `import { appendFileSync } from "node:fs";
     import { registerHooks } from "node:module";
     registerHooks({
       resolve(specifier, context, next) {
         if (!specifier.startsWith("lib0/")) return next(specifier, context);
         const importer = context.parentURL;
         const found = next(specifier, { ...context, parentURL: import.meta.url });
         appendFileSync(new URL("imports", import.meta.url), importer + " " + found.url + "\\n");
         return found;
       },
     });`,
  );
  // Randomized tests run in their short form.
  const env = ["env", "-u", "TEST_ALL", "NO_COLOR=1", `NODE_OPTIONS=--import=${pathToFileURL(folder).href}/hook.mjs`];
  const output = await run([...env, "vitest", "run", "--maxWorkers=1", "--tags-filter=!long", ...FILES], ROOT);
  expect(output).toContain(`Test Files  ${FILES.length} passed`);
  expect(readFileSync(join(folder, "imports"), "utf8")).toMatch(/packages\/replica\/src\/\S+ \S+\/yarrow-lib0-/);
});
