/**
 * Completes the compiler's output in dist/, which is published as separate ES modules for the application's bundler.
 *
 * - By default, it replaces each module that imports another package of this repository with a bundle.
 * - With `--mode cjs`, it adds the entry points as CommonJS.
 */
import { readFileSync, readdirSync } from "node:fs";
import { join, sep } from "node:path";
import { defaultServerConditions, defineConfig } from "vite";
import { bundledLibraries } from "../../scripts/bundled-libraries.ts";
import manifest from "./package.json" with { type: "json" };

const sources = join(import.meta.dirname, "src");
const libraries = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies });
const entryPoints = ["index", ...Object.keys(manifest.typesVersions["*"])];
const textOf = (path: string): string => readFileSync(join(sources, path), "utf8");
const borrowers = readdirSync(sources, { recursive: true, encoding: "utf8" })
  .filter((path) => path.endsWith(".ts") && textOf(path).includes('from "@yarrow/'))
  .map((path) => path.slice(0, -".ts".length).replaceAll(sep, "/"));
// Tests run on the sources, and would not notice that a bundle has a second copy of a module and its state.
const entangled = borrowers.find((name) => textOf(`${name}.ts`).includes('from ".'));
if (entangled !== undefined)
  throw new Error(`src/${entangled}.ts imports another package, so it must import no other module of the client`);

export default defineConfig(({ mode }) => {
  const [names, extension] = mode === "cjs" ? [entryPoints, "cjs"] : [borrowers, "js"];
  return {
    root: import.meta.dirname,
    plugins: [mode !== "cjs" && bundledLibraries()],
    build: {
      ssr: true,
      target: "node22",
      emptyOutDir: false,
      minify: false,
      reportCompressedSize: false,
      rolldownOptions: {
        input: Object.fromEntries(names.map((name) => [name, join(sources, `${name}.ts`)])),
        external: (id) => libraries.includes(id.split("/")[0]),
        output: {
          format: mode === "cjs" ? "cjs" : "es",
          entryFileNames: `[name].${extension}`,
          chunkFileNames: `chunks/[name].${extension}`,
          comments: false,
          dynamicImportInCjs: false,
        },
      },
    },
    ssr: { noExternal: true, resolve: { conditions: ["yarrow-src", ...defaultServerConditions] } },
  };
});
