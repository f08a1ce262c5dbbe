/** The project's oxlint and knip settings catch what they are meant to catch. Each tool runs once, on a small tree. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";

const root = fileURLToPath(new URL("../..", import.meta.url));
const PURE = "packages/replica/src";
const GLOBALS = "no-restricted-globals";
const LENGTH = "max-lines-per-function";
const CLOCK = "export const now = async () => Date.now();";
const body = (lines) => "  // A line.\n".repeat(lines - 2);
const testWith = (modifier) =>
  `import { expect, test } from "vitest";\ntest.${modifier}("a", () => expect(1).toBe(1));`;

/** A folder, a source text, and the rule that must report it. Without a rule, the text must be accepted. */
const CASES = [
  ...[
    ...["Date.now()", "new Date()", "Date as never", "setTimeout(() => {}, 1)", "console.log(1)"],
    ...["crypto.randomUUID()", "performance.now()", "process.env", "globalThis", "Promise.resolve()"],
    "new TextEncoder()",
  ].map((expression) => [PURE, `export const a = ${expression};`, GLOBALS]),
  [PURE, "export const a = Math.random();", "no-restricted-properties"],
  [PURE, "export async function later() {}", "no-async-await"],
  [PURE, "export const later = async () => 1;", "no-async-await"],
  [PURE, "export const a = await 1;", "no-top-level-await"],
  [PURE, "export const f = (process: { Date: number }, of: { performance: Date }) => [process.Date, of.performance];"],
  ["packages/replica/test", CLOCK],
  ["packages/core/src", CLOCK],
  ["packages/core/src", `export function one() {\n${body(70)}}\nexport const two = () => {\n${body(70)}};`],
  ["packages/core/src", `export function one() {\n${body(71)}}`, LENGTH],
  ["packages/core/src", `export const two = () => {\n${body(71)}};`, LENGTH],
  [PURE, 'import "./index.ts";', "no-restricted-imports"],
  ["apps/peer/src/commands", 'import "../index.ts";', "no-restricted-imports"],
  ["packages/core/src/features/files", 'import "./index.ts";', "no-restricted-imports"],
  ["packages/core/src/features/files", 'import "../../index.ts";', "no-restricted-imports"],
  ["packages/core/src/features/files", 'import "../lineage/index.ts";'],
  [PURE, 'import "./index-of-runs.ts";'],
  ["packages/core/test", testWith("skip"), "no-disabled-tests"],
  ["packages/core/test", testWith("only"), "no-focused-tests"],
  ["packages/core/test", testWith("todo"), "warn-todo"],
  ...["skipIf(true)", "runIf(true)", "fails"].map((way) => [
    "packages/core/test",
    testWith(way),
    "no-restricted-properties",
  ]),
];

test("oxlint enforces purity, function length, direct imports and that every test runs", () => {
  const files = CASES.map(([folder, source], at) => [`${folder}/case-${at}.ts`, source]);
  const output = run(".oxlintrc.json", Object.fromEntries(files), "oxlint", "--format=json");
  const { diagnostics } = JSON.parse(output);
  for (const [at, [, source, rule]] of CASES.entries()) {
    const codes = diagnostics.filter(({ filename }) => filename === files[at][0]).map(({ code }) => code);
    if (rule === undefined) expect(codes, source).toEqual([]);
    else expect(codes.join(), source).toContain(`(${rule})`);
  }
});

test("knip finds source files that no entry point reaches, even if a test imports them", () => {
  const tree = {
    "package.json": '{ "name": "root", "workspaces": ["packages/*", "apps/*"] }',
    "packages/core/package.json": '{ "name": "core", "exports": "./src/index.ts" }',
    "packages/core/src/index.ts": 'new Worker(new URL("./worker.ts", import.meta.url));',
    "packages/core/src/worker.ts": "export {};",
    "packages/core/src/lost.ts": "export {};",
    "packages/core/test/a.test.ts": 'import "../src/lost.ts";',
    "packages/simulator/package.json": '{ "name": "simulator" }',
    "packages/simulator/src/main.ts": 'import "./run.ts";',
    "packages/simulator/src/run.ts": "export {};",
    "packages/simulator/src/idle-worker.ts": "export {};",
  };
  expect(run("knip.json", tree, "knip", "--production", "--include", "files").match(/\S+\.ts/g)).toEqual([
    "packages/core/src/lost.ts",
    "packages/simulator/src/idle-worker.ts",
  ]);
});

/** Runs a tool in a temporary folder that holds the given files and the project's own configuration file. */
function run(config, tree, tool, ...args) {
  const cwd = mkdtempSync(join(tmpdir(), "yarrow-linters-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const [path, text] of Object.entries<string>({ ...tree, [config]: readFileSync(join(root, config), "utf8") })) {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), text);
  }
  return spawnSync(join(root, "node_modules/.bin", tool), args, { cwd, encoding: "utf8" }).stdout;
}
