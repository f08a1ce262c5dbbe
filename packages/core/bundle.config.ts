/**
 * Bundles the published library. `scripts/assemble.mjs` runs one build for each mode:
 *
 * - `esm`: the entry points for Node.js. `require` loads these too, so a program that uses both `import` and `require`
 *   has one copy of each class.
 * - `cjs`: the same for loaders that cannot require an ES module, such as Jest's.
 * - `threads`: the files that worker threads and the query process start from. Each loads only the code that it uses.
 *
 * Modules that are imported on demand stay in separate files.
 */
import { readFileSync, readdirSync, realpathSync } from "node:fs";
import { normalize } from "node:path";
import { fileURLToPath } from "node:url";
import { defaultServerConditions, defineConfig } from "vite";
import type { Plugin, Rolldown } from "vite";
import { bundledLibraries } from "../../scripts/bundled-libraries.ts";

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));
const { dependencies, peerDependencies } = JSON.parse(readFileSync(pathOf("../../package.json"), "utf8")) as Record<
  string,
  object
>;

/** Installed only for their type declarations. */
const TYPES_ONLY = ["jose", "zod"];
/** Libraries that the published package does not depend on are bundled. */
const external = Object.keys({ ...dependencies, ...peerDependencies }).filter((name) => !TYPES_ONLY.includes(name));

/**
 * These must run before any library loads. A bundle loads its imports first, so they need a file of their own. The build
 * fails if one has moved.
 */
const FIRST = ["src/node-version.ts", "src/documents/yjs-copies.ts"].map((path) => realpathSync(pathOf(path)));
const LIBRARY = ["src/index.ts"];
const THREADS = readdirSync(pathOf("src/threads"));
const CONSOLE = "console/dist";
/** Each file adds to the time to start, so everything that an entry point always loads goes into few of them. */
const GROUPS: Rolldown.CodeSplittingGroup[] = [
  { name: "first", test: (id) => FIRST.includes(normalize(id)), priority: 1 },
  { name: "core", tags: ["$initial"] },
];

interface Mode {
  readonly input: readonly string[];
  readonly format: "es" | "cjs";
  readonly groups?: Rolldown.CodeSplittingGroup[];
}

const MODES: Record<string, Mode> = {
  esm: { input: LIBRARY, format: "es", groups: GROUPS },
  cjs: { input: LIBRARY, format: "cjs", groups: GROUPS },
  threads: {
    input: THREADS.map((name) => `src/threads/${name}`),
    format: "es",
  },
};

export default defineConfig(({ mode }) => {
  const { input, format, groups = [] } = MODES[mode] ?? MODES.esm;
  const extension = format === "es" ? "js" : "cjs";
  return {
    root: pathOf("."),
    // The CommonJS builds contain no other libraries.
    plugins: [keepFirst(), format === "es" && [requireHttp(), bundledLibraries(mode === "esm" ? "" : `-${mode}`)]],
    build: {
      ssr: true,
      target: "node26",
      outDir: pathOf("../../lib/core/dist"),
      emptyOutDir: false,
      minify: false,
      sourcemap: true,
      reportCompressedSize: false,
      rolldownOptions: {
        input: input.map(pathOf),
        external: (id) => external.some((name) => id === name || id.startsWith(`${name}/`)),
        // Some modules load on demand in a thread or in the command, but not here.
        // The packages' entry points re-export their modules, which keeps the bundler from joining some files.
        checks: { ineffectiveDynamicImport: false, ineffectiveChunkOptimization: false },
        output: {
          format,
          // One flat folder, so that threads and the console's files can be found from any module.
          entryFileNames: `[name].${extension}`,
          chunkFileNames: `[name]-[hash].${extension}`,
          codeSplitting: { groups },
          postFooter: ({ isEntry, name }) => (isEntry && name === "index" ? referencesForTracers(format) : ""),
          comments: false,
          dynamicImportInCjs: false,
          sourcemapExcludeSources: true,
        },
      },
    },
    ssr: { noExternal: true, resolve: { conditions: ["yarrow-src", ...defaultServerConditions] } },
  };
});

/**
 * Next.js, Nuxt and Vercel deploy only the files that a program's text refers to. This code never runs, and names the
 * files whose paths are computed: those of the threads and the console.
 */
function referencesForTracers(format: Mode["format"]): string {
  const assets = readdirSync(pathOf(`../../apps/${CONSOLE}/assets`)).map((name) => `assets/${name}`);
  const pages = ["index.html", ...assets].map((name) => `"../../${CONSOLE}/${name}"`);
  return [
    "if (globalThis.yarrowFileTracing) {",
    ...THREADS.map((name) => `import("./${name.replace(/\.ts$/, ".js")}");`),
    ...pages.map((path) =>
      format === "es" ? `new URL(${path}, import.meta.url);` : `require("node:path").join(__dirname, ${path});`,
    ),
    "}",
  ].join("\n");
}

/** The package declares that it has no side effects, so the bundler would drop these modules. */
function keepFirst(): Plugin {
  return {
    name: "keep-first",
    transform: (_code, id) => (FIRST.includes(normalize(id)) ? { moduleSideEffects: true } : undefined),
  };
}

/** Importing `node:http` also loads `fetch`, which takes a tenth of the time to start. Requiring it does not. */
function requireHttp(): Plugin {
  return {
    name: "require-http",
    enforce: "pre",
    resolveId: (id) => (id === "node:http" ? "\0http" : undefined),
    load: (id) => (id === "\0http" ? 'module.exports = process.getBuiltinModule("node:http");' : undefined),
  };
}
