/**
 * Checks that the rest of core imports a feature only through its entry files. An `import()` may name any file, because
 * it exists to load that file alone.
 */
import { posix } from "node:path";
import type { Module, Rule, Violation } from "./workspace.ts";

const SOURCES = "packages/core/src/";
/** The features that lie outside `features/`. */
const FEATURE_FOLDERS = ["backup", "database-transfer", "repair", "archive"];
/** For the main thread, for code that loads with the HTTP API, for worker threads, and for constants. */
const ENTRY_FILE = /^(?:index|routes|thread|(?:\w+-)?limits)\.ts$/;
/** The package's own entry points name each declaring file, so that their users get no other code or declarations. */
const PACKAGE_ENTRIES = ["index.ts", "command.ts"];
/** Small files for importers that must not load the rest of their feature. Add none. */
const EXCEPTIONS = [
  "backup/assert-new.ts",
  "backup/hand-over.ts",
  "backup/restore-target.ts",
  "features/loading/load-by-url.ts",
  "features/query/out-of-memory.ts",
  "features/query/run-query.ts",
];

export const PATHS_OF_ENTRY_FILES = [
  ...FEATURE_FOLDERS.map((folder) => `${folder}/`),
  ...PACKAGE_ENTRIES,
  ...EXCEPTIONS,
].map((path) => SOURCES + path);

interface InnerImport {
  readonly where: string;
  readonly target: string;
}

export const entryFiles: Rule = ({ modules }) => {
  const inner = [...modules.values()].filter(({ path }) => path.startsWith(SOURCES)).flatMap(innerImportsOf);
  const forbidden = inner.filter(({ target }) => !EXCEPTIONS.includes(target));
  const needless = EXCEPTIONS.filter(
    (path) => modules.has(SOURCES + path) && !inner.some(({ target }) => target === path),
  );
  return [
    ...forbidden.map(({ where, target }) =>
      violation(where, `${target} is private: use ${featureOf(target)}/index.ts`),
    ),
    ...needless.map((path) =>
      violation(SOURCES + path, "needs no exception: remove it from scripts/tidy/entry-files.ts"),
    ),
  ];
};

/** The module's static imports that reach past the entry files of another feature. */
function innerImportsOf({ path, imports }: Module): InnerImport[] {
  const importer = path.slice(SOURCES.length);
  if (PACKAGE_ENTRIES.includes(importer)) return [];
  return imports.flatMap(({ specifier, line, isDynamic }) => {
    if (isDynamic || !specifier.startsWith(".")) return [];
    const target = posix.join(posix.dirname(importer), specifier);
    const feature = featureOf(target);
    if (feature === undefined || feature === featureOf(importer)) return [];
    return ENTRY_FILE.test(posix.relative(feature, target)) ? [] : { where: `${path}:${line}`, target };
  });
}

function featureOf(path: string): string | undefined {
  const [first = "", second] = path.split("/");
  if (first === "features") return `${first}/${second}`;
  return FEATURE_FOLDERS.includes(first) ? first : undefined;
}

function violation(where: string, message: string): Violation {
  return { rule: "entry files", where, message };
}
