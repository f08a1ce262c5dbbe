/** Checks that every path in the tables of the other rules exists. An entry whose file has moved checks nothing. */
import { BROWSER_SOURCES } from "./browser-level.ts";
import { PATHS_OF_ENTRY_FILES } from "./entry-files.ts";
import { PATHS_OF_FOLDERS } from "./folders.ts";
import { PATHS_OF_LAYERS } from "./layers.ts";
import { PATHS_OF_OWNERS } from "./owners.ts";
import { EXEMPT_FROM_WORDS } from "./words.ts";
import { ROOTS } from "./workspace.ts";
import type { Rule, Workspace } from "./workspace.ts";

/**
 * By the file that lists them. Each is the start of a path from the root, or from a package, as in `@yarrow/core/test/`.
 * Rules that read a fixed file report its absence themselves.
 */
const LISTS: Readonly<Record<string, readonly string[]>> = {
  "browser-level.ts": BROWSER_SOURCES,
  "entry-files.ts": PATHS_OF_ENTRY_FILES,
  "folders.ts": PATHS_OF_FOLDERS,
  "layers.ts": PATHS_OF_LAYERS,
  "owners.ts": PATHS_OF_OWNERS,
  "words.ts": EXEMPT_FROM_WORDS,
  "workspace.ts": ROOTS.map((folder) => `${folder}/`),
};

export const listedPaths: Rule = (workspace) =>
  Object.entries(LISTS).flatMap(([file, paths]) =>
    [...new Set(paths)]
      .filter((path) => !exists(workspace, path))
      .map((path) => ({
        rule: "listed paths",
        where: `scripts/tidy/${file}`,
        message: `lists ${path}, which does not exist`,
      })),
  );

function exists({ files, packages }: Workspace, listed: string): boolean {
  const start = listed.replace(/^@yarrow\/([^/]+)/, (_, name: string) => {
    // `scripts` is a package outside the folders of packages.
    return packages.find((each) => each.name === name)?.folder ?? name;
  });
  return files.keys().some((path) => path.startsWith(start));
}
