/**
 * Copies the built `yarrow` command, with the libraries that are not bundled into it, to a folder that needs only Node.
 * The image and the Debian package both contain this folder. The libraries come from the workspace, so their versions
 * are those of the lockfile.
 *
 * The Containerfile runs this file as `node program.ts FOLDER`, so it imports nothing but Node's own modules.
 */
import { cpSync, existsSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, relative } from "node:path";

export const ROOT = join(import.meta.dirname, "../../../..");

interface Manifest {
  readonly version: string;
  readonly dependencies?: Readonly<Record<string, string>>;
}

/** The command loads these at run time: two native modules, and a parser that it requires on demand. */
const LIBRARIES = ["better-sqlite3", "classic-level", "yaml"];
/** Parts of a library that only a compiler, a browser or an editor needs. */
const UNUSED = /^(?:node_modules|deps|browser|test|tools)$|\.(?:c|cc|cpp|h|hpp|gyp|gypi|ts|map)$/;

/** `platforms` selects native binaries by their path below `prebuilds/`, such as `linux-x64.node`. */
export function copyProgram(target: string, platforms = /^linux(?:musl)?-(?:x64|arm64)\b/): void {
  for (const built of ["peer/bin", "peer/dist", "console/dist", "playground/dist"])
    cpSync(join(ROOT, "apps", built), join(target, built), { recursive: true });
  cpSync(join(ROOT, "LICENSE"), join(target, "LICENSE"));
  const manifest = { name: "yarrow", version: readManifest(ROOT).version, private: true, type: "module" };
  writeFileSync(join(target, "package.json"), `${JSON.stringify(manifest)}\n`);
  const isWanted = (path: string): boolean =>
    path.startsWith("prebuilds/") ? platforms.test(path.slice("prebuilds/".length)) : !UNUSED.test(path);
  for (const [name, folder] of findLibraries()) {
    const filter = (path: string): boolean => isWanted(relative(folder, path));
    cpSync(folder, join(target, "node_modules", name), { recursive: true, filter });
  }
}

export function readManifest(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as Manifest;
}

/** Returns the folders of the libraries and of everything that they depend on, by name. */
function findLibraries(): Map<string, string> {
  const found = new Map(LIBRARIES.map((name) => [name, findPackage(name, join(ROOT, "apps/peer"))]));
  // The map grows while it is walked.
  for (const parent of found.values()) {
    for (const name of Object.keys(readManifest(parent).dependencies ?? {})) {
      const folder = findPackage(name, parent);
      if ((found.get(name) ?? folder) !== folder) throw new Error(`the command depends on two versions of ${name}`);
      found.set(name, folder);
    }
  }
  return found;
}

function findPackage(name: string, importer: string): string {
  // A trailing slash keeps a name such as `buffer` from meaning Node's own module.
  const folders = createRequire(join(importer, "package.json")).resolve.paths(`${name}/`) ?? [];
  const found = folders.map((folder) => join(folder, name)).find((folder) => existsSync(folder));
  if (found === undefined) throw new Error(`${name} is not installed; run \`npm run setup\``);
  return realpathSync(found);
}

if (process.argv[1] === import.meta.filename) copyProgram(process.argv[2] ?? "program");
