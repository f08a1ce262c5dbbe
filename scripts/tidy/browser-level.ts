/**
 * The engine's packages compile for Node.js 26, but the client and the pages bundle some of their files for browsers
 * and React Native. This rule asks the bundler which files those are, and compiles them with the client's settings.
 *
 * The compiler's own list of files would not do. It follows type imports and every line of an entry point, and so
 * reaches much of the engine.
 */
import { spawnSync } from "node:child_process";
import { globSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { isAbsolute, join, relative, sep } from "node:path";
import { build, defaultServerConditions } from "vite";
import type { Rolldown } from "vite";
import type { Outcome } from "./rules.ts";
import { parseModule, visit } from "./workspace.ts";
import type { Violation } from "./workspace.ts";

const RULE = "browser level";
/** The sources that run in browsers. Their own projects check them. */
export const BROWSER_SOURCES = [
  "packages/client/src/",
  "packages/ui/src/",
  "apps/console/src/",
  "apps/playground/src/",
];
const CLIENT_SETTINGS = join(import.meta.dirname, "../../packages/client/tsconfig.json");
const COMPILER = join(import.meta.dirname, "../../node_modules/typescript/bin/tsc");
const DIAGNOSTIC = /^(.+)\((\d+),\d+\): error TS\d+: (.*)$/gm;

export async function judgeBrowserLevel(root: string): Promise<Outcome> {
  const paths = await bundledForBrowsers(root);
  const violations = [...compile(root, paths), ...paths.flatMap((path) => findUsing(root, path))];
  return { name: RULE, demand: "files that browsers load use nothing newer than the client does", violations };
}

/** The files of other packages of which some code reaches a browser, as paths from the root. */
async function bundledForBrowsers(root: string): Promise<string[]> {
  const importers = BROWSER_SOURCES.flatMap((folder) => globSync(`${folder}**/*.ts`, { cwd: root }))
    .map((path) => join(root, path))
    .filter((path) => readFileSync(path, "utf8").includes('"@yarrow/'));
  const isOwn = (id: string): boolean => id.startsWith(".") || id.startsWith("@yarrow/") || isAbsolute(id);
  const { output } = (await build({
    root,
    configFile: false,
    logLevel: "error",
    build: {
      ssr: true,
      write: false,
      rolldownOptions: { input: importers, external: (id) => !isOwn(id) || id.endsWith(".css") },
    },
    ssr: { noExternal: true, resolve: { conditions: ["yarrow-src", ...defaultServerConditions] } },
  })) as Rolldown.RolldownOutput;
  return output
    .flatMap((file) => (file.type === "chunk" ? Object.entries(file.modules) : []))
    .filter(([id, { renderedLength }]) => isAbsolute(id) && renderedLength > 0)
    .map(([id]) => relative(root, id).replaceAll(sep, "/"))
    .filter((path) => !BROWSER_SOURCES.some((folder) => path.startsWith(folder)))
    .toSorted();
}

/** Errors in the other files that the compiler reaches do not count, because no browser loads those. */
function compile(root: string, paths: readonly string[]): Violation[] {
  using folder = mkdtempDisposableSync(join(tmpdir(), "yarrow-browser-level-"));
  const project = join(folder.path, "tsconfig.json");
  const compilerOptions = { rootDir: root, composite: false, declaration: false, noEmit: true };
  const files = paths.map((path) => join(root, path));
  writeFileSync(project, JSON.stringify({ extends: CLIENT_SETTINGS, compilerOptions, include: [], files }));
  const words = [COMPILER, "--project", project, "--checkers", "1", "--pretty", "false"];
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { cwd: root, encoding: "utf8" });
  const errors = [...stdout.matchAll(DIAGNOSTIC)];
  if (status !== 0 && !stdout.includes("error TS")) throw new Error(`The compiler failed:\n${stdout}${stderr}`);
  return errors
    .filter(([, path]) => paths.includes(path!) || path!.endsWith(".json"))
    .map(([, path, line, message]) => ({ rule: RULE, where: `${path}:${line}`, message: message! }));
}

/** The compiler accepts this syntax for any target, and misses the type `Disposable` without naming a file. */
function findUsing(root: string, path: string): Violation[] {
  const module = parseModule(path, readFileSync(join(root, path), "utf8"));
  const violations: Violation[] = [];
  visit(module.program, (node) => {
    if (node.type !== "VariableDeclaration" || !node.kind.endsWith("using")) return;
    const message = "Safari and React Native lack `using`: release it in a `finally` block";
    violations.push({ rule: RULE, where: `${path}:${module.lineOf(node.start)}`, message });
  });
  return violations;
}
