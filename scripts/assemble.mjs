/**
 * The `prepare` and `prepack` script: builds lib/, the published package, from the workspace packages and the
 * playground. With `--client` it builds only `@yarrow/client`, of which lib/ has a copy.
 *
 * To install from git, a package manager clones the repository, runs `prepare` and packs the result. `npm pack` runs
 * `prepack`. The code is bundled by `packages/core/bundle.config.ts`, and the type declarations import each other by
 * relative path, so node_modules needs only packages from the registry. Any failure here prints its cause and fails the install.
 *
 * This script starts in a fresh clone on the user's Node version, so it uses no dependencies and no recent syntax. With
 * YARROW_BUILT=1 it reuses the last build.
 */
import { existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
// On Windows, `cpSync` and `rmSync` of many Node.js versions crash or do nothing if a path has an accent.
import { cp, rm } from "node:fs/promises";
import { basename, dirname, isAbsolute, join, posix, relative, sep } from "node:path";
import { fail, installOnly, programs, readManifest, root, run } from "./checkout.mjs";

/** The importable packages, by their name after `@yarrow/`. */
const folders = {
  protocol: "packages/protocol",
  replica: "packages/replica",
  relay: "packages/relay",
  content: "packages/content",
  client: "packages/client",
  core: "packages/core",
};
const CLIENT_IN_LIB = "lib/core/dist/client";
const isClientOnly = process.argv.includes("--client");

// With `--global`, npm 10 and 11 install a symlink to their temporary clone, delete the clone, and report success.
if (process.env._PACOTE_NO_PREPARE_ !== undefined && process.env.npm_config_global === "true") {
  fail(
    "this npm version cannot install from git with --global. Clone the repository, run `npm pack` in it, and install the resulting file",
  );
}
// `prepare` also runs when a contributor installs the workspace. Contributors run the build themselves.
if (process.env.npm_lifecycle_event !== "prepare" || isDependency()) {
  if (!existsSync(join(root, "node_modules/.modules.yaml"))) await installWorkspace();
  if (process.env.YARROW_BUILT !== "1") build();
  await assembleClient();
  if (!isClientOnly) await assemble();
  endLinesWithLf(join(root, isClientOnly ? `${folders.client}/dist` : "lib"));
}

/** Whether the install was started outside this folder, which means that this folder is a package manager's clone. */
function isDependency() {
  const path = relative(root, process.env.INIT_CWD ?? root);
  // On Windows, the path to another drive is absolute.
  return path.startsWith("..") || isAbsolute(path);
}

/** Installs only the dependencies of the build. */
async function installWorkspace() {
  // npm installed only the root package's dependencies here, and pnpm would prompt before removing them.
  await rm(join(root, "node_modules"), { recursive: true, force: true });
  // The README packs a fresh clone, and then runs its examples on the clone's Node.js.
  installOnly(process.env.npm_lifecycle_event === "prepack" ? [...programs, "scripts/node"] : programs);
}

function build() {
  // Skip type checking: it takes a third of the build time and does not help a user who is installing.
  run("tsc", ["-b", isClientOnly ? folders.client : folders.core, "--noCheck", "--checkers", "1"]);
  if (isClientOnly) return;
  for (const program of programs) run("npm", ["--prefix", program, "run", "--silent", "build"]);
}

async function assembleClient() {
  const folder = join(root, folders.client);
  // The compiler leaves the output of deleted source files behind.
  for (const path of readdirSync(join(folder, "dist"), { recursive: true })) {
    const source = join(folder, "src", path.replace(/\.d\.ts$/, ".ts"));
    if (path.endsWith(".d.ts") && !existsSync(source))
      for (const file of [path, path.replace(/\.d\.ts$/, ".js")]) await rm(join(folder, "dist", file), { force: true });
  }
  // Tests may be reading the last build, so its bundles are written only if they are missing.
  const isUnbundled = (path) =>
    path.endsWith(".js") && readFileSync(join(folder, "dist", path), "utf8").includes('from "@yarrow/');
  if (process.env.YARROW_BUILT !== "1" || readdirSync(join(folder, "dist"), { recursive: true }).some(isUnbundled)) {
    await rm(join(folder, "dist/chunks"), { recursive: true, force: true });
    bundle(folders.client, ["esm"]);
  }
  bundle(folders.client, ["cjs"]);
  declareCommonJs(folders.client);
  mkdirSync(join(folder, "dist/require"), { recursive: true });
  for (const file of readdirSync(join(root, folders.core, "require"))) {
    const text = readFileSync(join(root, folders.core, "require", file), "utf8");
    writeFileSync(join(folder, "dist/require", file), text.replaceAll("../dist/client/", "../"));
  }
}

async function assemble() {
  await rm(join(root, "lib"), { recursive: true, force: true });
  const filter = (path) => basename(path) !== "require" && !path.endsWith(".d.ts");
  await cp(join(root, folders.client, "dist"), join(root, CLIENT_IN_LIB), { recursive: true, filter });
  await cp(join(root, folders.core, "require"), join(root, "lib/core/require"), { recursive: true });
  copyDeclarations();
  bundle(folders.core, ["esm", "cjs", "threads"]);
  declareCommonJs(".");
  for (const built of ["peer/bin", "peer/dist", "console/dist", "playground/dist"])
    await cp(join(root, "apps", built), join(root, "lib", built), { recursive: true });
  for (const file of ["alerts.yaml", "dashboard.json"])
    await cp(join(root, "apps/peer/deploy/chart/files", file), join(root, "lib/monitoring", file));
  mergeBillsOfMaterials(join(root, "lib"));
}

/** Writes one CycloneDX file with the libraries of all bundles. */
function mergeBillsOfMaterials(folder) {
  const paths = listFiles(folder)
    .filter((path) => path.endsWith(".cdx.json"))
    .sort((a, b) => a.localeCompare(b, "en"));
  const parts = paths.map((path) => JSON.parse(readFileSync(join(folder, path), "utf8")));
  const libraries = new Map(parts.flatMap((part) => part.components).map((library) => [library["bom-ref"], library]));
  const { name, version } = readManifest(".");
  const whole = {
    ...parts[0],
    metadata: { ...parts[0].metadata, component: { type: "library", name, version, "bom-ref": name } },
    components: [...libraries.values()],
    dependencies: [{ ref: name, dependsOn: [...libraries.keys()] }],
  };
  writeFileSync(join(folder, "sbom.cdx.json"), `${JSON.stringify(whole, undefined, 2)}\n`);
}

/** A checkout may have CRLF, with which the first line of the command would not start Node.js on Linux. */
function endLinesWithLf(folder) {
  for (const path of listFiles(folder).filter((name) => /\.([cm]?[jt]s|json|md|html|css|svg)$/.test(name))) {
    const text = readFileSync(join(folder, path), "utf8");
    if (text.includes("\r\n")) writeFileSync(join(folder, path), text.replace(/\r+\n/g, "\n"));
  }
}

/** All paths below a folder, with forward slashes on every system. */
function listFiles(folder) {
  return readdirSync(folder, { recursive: true }).map((path) => path.replaceAll(sep, "/"));
}

function bundle(folder, modes) {
  for (const mode of modes) run("npm", ["--prefix", folder, "run", "--silent", "bundle", "--", "--mode", mode]);
}

/** Writes declarations that refer to those of the ES module, so that each type exists once. */
function declareCommonJs(folder) {
  const ignore = "// @ts-ignore With `module: node16`, TypeScript does not allow CommonJS to import an ES module.";
  const paths = Object.values(readManifest(folder).exports).flatMap((entry) => entry.require?.types ?? []);
  for (const path of paths)
    writeFileSync(join(root, folder, path), `${ignore}\nexport * from "./${posix.basename(path, ".d.cts")}.js";\n`);
}

/** Copies the declarations that the entry points reach. */
function copyDeclarations() {
  const targets = new Set(
    Object.values(readManifest(".").exports).flatMap(({ types }) => (types ? posix.join(types) : [])),
  );
  // The set grows while it is walked.
  for (const target of targets) {
    const text = readDeclaration(target);
    mkdirSync(dirname(join(root, target)), { recursive: true });
    writeFileSync(join(root, target), text);
    for (const [, path] of text.matchAll(/\b(?:from|import) ?\(?"(\.[^"]*)\.[jt]s"/g))
      targets.add(posix.join(posix.dirname(target), `${path}.d.ts`));
  }
}

/** The built text for a path in lib/, with relative imports of our other packages and without its source map. */
function readDeclaration(target) {
  const [, name, ...path] = target.replace(CLIENT_IN_LIB, "lib/client/dist").split("/");
  return readFileSync(join(root, folders[name], ...path), "utf8")
    .replace(/(?<=\b(?:from|import) ?\(?)"@yarrow\/(\w+)(\/[\w-]+)?"/g, (_, other, part = "") => {
      const entry = readManifest(folders[other]).exports[`.${part}`].default;
      const published = posix.join("lib", other, entry).replace("lib/client/dist", CLIENT_IN_LIB);
      const found = posix.relative(posix.dirname(target), published);
      return JSON.stringify(found.startsWith(".") ? found : `./${found}`);
    })
    .replace(/^\/\/# sourceMappingURL=.*\n?/m, "");
}
