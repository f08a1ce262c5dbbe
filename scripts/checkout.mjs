/** Runs commands in the checkout, for scripts that start on the user's Node.js before anything is installed. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";

export const root = fileURLToPath(new URL("..", import.meta.url));
/** The command and its pages. They bundle their libraries. */
export const programs = ["apps/peer", "apps/console", "apps/playground"];

/** Installs only the dependencies of these packages, at the versions in the lock file. */
export function installOnly(folders) {
  const filters = folders.map((folder) => `--filter={./${folder}}...`);
  const install = ["--yes", readManifest(".").packageManager, "install", "--frozen-lockfile"];
  // pnpm checks the lock file against the registry, and remembers the result. A filtered install that makes this check
  // itself can then stall for 90 s before its first download.
  run("npx", [...install, "--lockfile-only", "--ignore-scripts"]);
  run("npx", [...install, "--prod=false", ...filters]);
}

export function readManifest(folder) {
  return JSON.parse(readFileSync(join(root, folder, "package.json"), "utf8"));
}

/** Sends the command's output to stderr, because `npm pack` prints the tarball's name on stdout. */
export function run(command, args) {
  // Windows usually spells it Path, and a second variable would hide the first.
  const name = Object.keys(process.env).find((key) => key.toUpperCase() === "PATH") ?? "PATH";
  const env = { ...process.env, [name]: [join(root, "node_modules/.bin"), process.env[name]].join(delimiter) };
  const options = { cwd: root, env, stdio: ["ignore", 2, 2] };
  // On Windows these commands are .cmd files, which only a shell starts. No argument has a space or a quote.
  const { status, error } =
    process.platform === "win32"
      ? spawnSync([command, ...args].join(" "), { ...options, shell: true })
      : spawnSync(command, args, options);
  if (status !== 0) fail(`${[command, ...args].join(" ")}: ${error?.message ?? `exit ${status}`}`);
}

export function fail(reason) {
  console.error(`yarrow: cannot install or build: ${reason}`);
  process.exit(1);
}
