/**
 * `prepare` and `prepack`: makes lib/, the one package that users install, of the workspace's five and the playground.
 *
 * A package manager that installs from a git address clones it, runs `prepare` there and packs the result; `npm pack` runs
 * `prepack`. Inside lib/ our packages import each other by relative paths, so that node_modules needs only what registries
 * have. Whatever fails here ends with its cause and a code, and fails the install with it.
 *
 * It starts in a clone with nothing installed, on the Node of whoever installs: no dependency, no newer syntax. With YARROW_BUILT=1
 * it takes what was built last.
 */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join, posix, relative } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("..", import.meta.url));
/** What can be imported from the package, by its name behind `@yarrow/`. */
const folders = {
  protocol: "packages/protocol",
  replica: "packages/replica",
  relay: "packages/relay",
  core: "packages/core",
};
/** The command and the playground, which have their libraries in them. */
const programs = ["apps/peer", "apps/playground"];
/** What only tests, simulations and benchmarks import: it is built with its package, and stays out of what users install. */
const leftOut = ["replica/memory"];

// For `--global`, npm 10 and 11 install their own clone as a link, which leads nowhere once they remove it, and report success.
if (process.env._PACOTE_NO_PREPARE_ !== undefined && process.env.npm_config_global === "true") {
  fail("this npm cannot install it from git with --global. Clone it, run `npm pack` there, and install the file");
}
// `prepare` also runs when people install the workspace to work on it: they build it themselves.
if (process.env.npm_lifecycle_event !== "prepare" || isDependency()) {
  if (!existsSync(join(root, "node_modules/.modules.yaml"))) installWorkspace();
  if (process.env.YARROW_BUILT !== "1") build();
  assemble();
}

/** Whether the command that led here was given outside this folder, which then is somebody else's clone of it. */
function isDependency() {
  const path = relative(root, process.env.INIT_CWD ?? root);
  return path.startsWith("..");
}

/** Installs what the build needs, and only that, at the versions of the lock file. */
function installWorkspace() {
  const { packageManager } = readManifest(".");
  // What npm has put there for the root package alone is of no use, and pnpm would ask before it removes it.
  rmSync(join(root, "node_modules"), { recursive: true, force: true });
  const wanted = programs.map((program) => `--filter={./${program}}...`);
  run("npx", ["--yes", packageManager, "install", "--frozen-lockfile", "--prod=false", ...wanted]);
}

function build() {
  // Whoever installs has no use for a check of our types, which takes a third of the time.
  run("tsc", ["-b", folders.core, "--noCheck", "--checkers", "1"]);
  for (const program of programs) run("npm", ["--prefix", program, "run", "--silent", "build"]);
}

function assemble() {
  rmSync(join(root, "lib"), { recursive: true, force: true });
  for (const [name, folder] of Object.entries(folders)) {
    // By the sources, because a folder of built files may still have some whose source is gone.
    for (const source of readdirSync(join(root, folder, "src"), { recursive: true })) {
      if (!source.endsWith(".ts") || leftOut.includes(posix.join(name, dirname(source)))) continue;
      for (const end of [".js", ".d.ts"]) copyModule(folder, name, posix.join("dist", source.replace(/\.ts$/, end)));
    }
  }
  cpSync(join(root, folders.core, "require.cjs"), join(root, "lib/core/require.cjs"));
  for (const built of ["peer/bin", "peer/dist", "playground/dist"])
    cpSync(join(root, "apps", built), join(root, "lib", built), { recursive: true });
}

/** Copies a built module; its imports of our other packages become relative, and it names no source map. */
function copyModule(folder, name, path) {
  const target = posix.join("lib", name, path);
  const text = readFileSync(join(root, folder, path), "utf8")
    .replace(/(?<=\b(?:from|import) ?\(?)"@yarrow\/(\w+)(\/\w+)?"/g, (_, other, part = "") => {
      const entry = readManifest(folders[other]).exports[`.${part}`].default;
      const found = posix.relative(posix.dirname(target), posix.join("lib", other, entry));
      return JSON.stringify(found.startsWith(".") ? found : `./${found}`);
    })
    .replace(/^\/\/# sourceMappingURL=.*\n?/m, "");
  mkdirSync(dirname(join(root, target)), { recursive: true });
  writeFileSync(join(root, target), text);
}

function readManifest(folder) {
  return JSON.parse(readFileSync(join(root, folder, "package.json"), "utf8"));
}

/** What it prints goes to stderr: `npm pack` tells the name of the file on stdout. */
function run(command, args) {
  const env = { ...process.env, PATH: [join(root, "node_modules/.bin"), process.env.PATH].join(delimiter) };
  const { status, error } = spawnSync(command, args, { cwd: root, env, stdio: ["ignore", 2, 2] });
  if (status !== 0) fail(`${[command, ...args].join(" ")}: ${error?.message ?? `exit ${status}`}`);
}

function fail(reason) {
  console.error(`yarrow: cannot be installed: ${reason}`);
  process.exit(1);
}
