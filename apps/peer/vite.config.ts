/**
 * Bundles the `yarrow` command with its libraries. Modules that are imported on demand stay in separate files.
 *
 * The first build divides the code finely, so that each command and thread loads only what it uses. A peer uses about 170
 * of those files, and loading them would be a third of its start. The mode `daemon` therefore bundles `yarrow serve` once
 * more.
 */
import { readdirSync, realpathSync } from "node:fs";
import { normalize } from "node:path";
import { fileURLToPath } from "node:url";
import { defaultServerConditions, defineConfig } from "vite";
import type { Plugin, Rolldown } from "vite";
import { bundledLibraries } from "../../scripts/bundled-libraries.ts";

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));
const threads = pathOf("../../packages/core/src/threads/");

/**
 * The modules that every start of a peer imports on demand. They share one file with all that they import. The build
 * fails if one has moved.
 */
const AT_START = [
  "src/main.ts",
  "src/commands/serve.ts",
  "src/serve/run-peer.ts",
  "../../packages/core/src/http/respond.ts",
].map((path) => realpathSync(pathOf(path)));

// One flat folder, so that threads can find their files.
const OUTPUT: Rolldown.OutputOptions = {
  entryFileNames: "[name].js",
  chunkFileNames: "[name].js",
  comments: false,
  // V8 can inline a `const`, but has to read a `var` at each use.
  topLevelVar: false,
  // V8 keeps the source in memory, and one character beyond Latin-1 doubles the size of a whole file.
  charset: "ascii",
};

const COMMANDS: Rolldown.RolldownOptions = {
  input: ["src/main.ts", ...readdirSync(threads).map((name) => threads + name)],
  // The packages' entry points re-export their modules, which keeps the bundler from joining some files.
  checks: { ineffectiveChunkOptimization: false },
  output: OUTPUT,
};

const DAEMON: Rolldown.RolldownOptions = {
  input: "src/daemon.ts",
  // This bundle never loads another command.
  external: (id, importer = "") => normalize(importer) === pathOf("src/commands/all.ts") && !id.endsWith("/serve.ts"),
  checks: { ineffectiveDynamicImport: false, ineffectiveChunkOptimization: false },
  output: {
    ...OUTPUT,
    chunkFileNames: "daemon-[name].js",
    codeSplitting: { groups: [{ name: "peer", test: (id) => AT_START.includes(normalize(id)) }] },
  },
};

export default defineConfig(({ mode }) => ({
  plugins: [requireHttp(), mode !== "daemon" && bundledLibraries()],
  build: {
    ssr: true,
    target: "node26",
    minify: false,
    reportCompressedSize: false,
    ...(mode === "daemon" ? { emptyOutDir: false, rolldownOptions: DAEMON } : { rolldownOptions: COMMANDS }),
  },
  ssr: {
    noExternal: true,
    // Native modules cannot be bundled.
    external: ["better-sqlite3", "classic-level"],
    resolve: { conditions: ["yarrow-src", ...defaultServerConditions] },
  },
}));

/** Importing `node:http` also loads `fetch`, a tenth of most commands' CPU time. Requiring it does not. */
function requireHttp(): Plugin {
  return {
    name: "require-http",
    enforce: "pre",
    resolveId: (id) => (id === "node:http" ? "\0http" : undefined),
    load: (id) => (id === "\0http" ? 'module.exports = process.getBuiltinModule("node:http");' : undefined),
  };
}
