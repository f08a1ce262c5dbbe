/**
 * `node scripts/provide.mjs GOAL` installs and builds what an npm script needs.
 *
 * The demo needs less than half of the dependencies, and no compiler. It leaves a mark, so that the next script that
 * needs the whole build makes it. Checking for its files is not enough, because they may be from an older commit.
 */
import { existsSync, unlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { installOnly, programs, root, run } from "./checkout.mjs";

const TOOLS = join(root, "scripts/node_modules");
const PARTLY_BUILT = join(root, "node_modules/.partly-built");
const COMPILED = join(root, "packages/core/dist");
const GOALS = { demo, tools, build, "any-build": anyBuild };

GOALS[process.argv[2]]();

function demo() {
  // An install of some packages would remove the dependencies of the others.
  if (existsSync(TOOLS)) runScript(".", "setup");
  else installOnly([...programs, "scripts/node"]);
  writeFileSync(PARTLY_BUILT, "");
  for (const program of programs) runScript(program, "build");
}

function tools() {
  if (!existsSync(TOOLS)) runScript(".", "setup");
}

function build() {
  tools();
  run("tsc", ["-b", "tsconfig.build.json", "--checkers", "1"]);
  runScript("packages/client", "bundle");
  for (const program of programs) runScript(program, "build");
  if (existsSync(PARTLY_BUILT)) unlinkSync(PARTLY_BUILT);
}

function anyBuild() {
  if (existsSync(PARTLY_BUILT) || !existsSync(COMPILED)) build();
}

function runScript(folder, script) {
  run("npm", ["--prefix", folder, "run", "--silent", script]);
}
