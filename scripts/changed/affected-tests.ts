/**
 * Selects the test files that a change can affect. A test depends on everything that it imports. If it also opens files
 * of the repository or starts programs, its imports do not show what it uses, and it runs after almost any change.
 */
import { posix } from "node:path";
import type { Module, Workspace } from "../tidy/workspace.ts";

/** A module's direct use of a file. */
interface Use {
  readonly user: string;
  readonly file: string;
}

const TEST = /\.test\.ts$/;
const PAGE = /\.md$|^docs\/|^llms\.txt$/;
const LIBRARY_SOURCE = /^packages\/(?!(?:browsers|simulator|testing)\/)[^/]+\/src\//;
const CONFIGURATION = /^[^/]+$|\/(?:package|tsconfig)\.json$|\/bundle\.config\.ts$/;
/** The setup that runs before every test file. */
const SETUP = [
  "packages/core/test/warm-threads.ts",
  "packages/testing/src/run-folder.ts",
  "scripts/test/process-state.ts",
  "scripts/test/shared-process.ts",
];
const GOES_BEYOND_IMPORTS = /import\.meta|process\.cwd|child_process|worker_threads|createRequire|\/dist\//;
const NAMES_PAGES = /\.md["`$]|["`/]docs["`/]|llms\.txt/;
/** The library's modules that load files without importing them, each with the folders of those files. */
const LOADED_FOLDERS: Readonly<Record<string, readonly string[]>> = {
  // It loads only the installed `ws`.
  "packages/core/src/base/network/ws-library.ts": [],
  "packages/core/src/base/threads/thread-files.ts": ["packages/core/src/threads/"],
  "packages/core/src/http/console-page.ts": ["apps/console/", "packages/ui/"],
};

/** A test proves that these exist. An entry whose file has moved would select too few tests. */
export const LISTED_PATHS = [...SETUP, ...Object.entries(LOADED_FOLDERS).flat(2)];

/** `changed` may include files that have been deleted. */
export function affectedTests(workspace: Workspace, changed: readonly string[]): string[] {
  const tests = [...workspace.modules.keys()].filter((path) => TEST.test(path));
  const code = changed.filter((path) => !PAGE.test(path));
  if (usedByAllTests(changed).length > 0) return tests;

  const imports = importsOf(workspace);
  const users = withUsers([...imports, ...loadsOf([...workspace.modules.keys(), ...code])], code);
  const opaque = withUsers(imports, modulesMatching(workspace, GOES_BEYOND_IMPORTS));
  const pageReaders = withUsers(imports, modulesMatching(workspace, NAMES_PAGES));
  const hasSharedCode = code.some((path) => !TEST.test(path));
  const hasPages = code.length < changed.length;
  return tests.filter(
    (test) => users.has(test) || (opaque.has(test) && (hasSharedCode || (hasPages && pageReaders.has(test)))),
  );
}

/** The changed files that select every test. */
export function usedByAllTests(changed: readonly string[]): string[] {
  return changed.filter((path) => !PAGE.test(path) && (CONFIGURATION.test(path) || SETUP.includes(path)));
}

function modulesMatching({ modules }: Workspace, pattern: RegExp): string[] {
  const found = [...modules.values()].filter(({ path, text }) => !LIBRARY_SOURCE.test(path) && pattern.test(text));
  return found.map(({ path }) => path);
}

/** The files and all modules that use them, directly or not. */
function withUsers(uses: readonly Use[], files: readonly string[]): Set<string> {
  const byFile = Map.groupBy(uses, ({ file }) => file);
  const reached = new Set(files);
  // The set grows while it is walked.
  for (const file of reached) for (const { user } of byFile.get(file) ?? []) reached.add(user);
  return reached;
}

function importsOf(workspace: Workspace): Use[] {
  return [...workspace.modules.values()].flatMap((module) =>
    importedFiles(module, workspace).map((file) => ({ user: module.path, file })),
  );
}

function loadsOf(paths: readonly string[]): Use[] {
  return Object.entries(LOADED_FOLDERS).flatMap(([user, folders]) =>
    paths
      .filter((path) => folders.some((folder) => path.startsWith(folder)) && !path.includes("/test/"))
      .map((file) => ({ user, file })),
  );
}

function importedFiles({ path, imports }: Module, workspace: Workspace): string[] {
  return imports.flatMap(({ specifier }) =>
    specifier.startsWith(".") ? posix.join(posix.dirname(path), specifier) : (exportedFile(workspace, specifier) ?? []),
  );
}

/** The file behind a specifier of the workspace, such as `@yarrow/client/wire` or `@yarrow/core/test/peers.ts`. */
function exportedFile({ packages }: Workspace, specifier: string): string | undefined {
  const [, name, path = ""] = /^@yarrow\/(\w+)(.*)$/.exec(specifier) ?? [];
  if (name === "scripts") return name + path;
  const owner = packages.find((one) => one.name === name);
  const entry = owner?.manifest.exports?.[`.${path}`];
  const source = typeof entry === "object" ? entry["yarrow-src"] : entry;
  return owner && posix.join(owner.folder, source ?? path);
}
