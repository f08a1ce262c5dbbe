/** Builds the playground into `dist`, or with `--mode console`, the console into `dist/console`. */
import { fileURLToPath } from "node:url";
import { defineConfig } from "vite";
import type { UserConfig } from "vite";
import { bundledLibraries } from "../../scripts/bundled-libraries.ts";

const playground: UserConfig = {
  // Relative URLs, so that the built page can be served from any path.
  base: "./",
  plugins: [bundledLibraries()],
  build: {
    outDir: "dist",
    emptyOutDir: true,
    target: "es2023",
    // CodeMirror, Yjs and the provider in one bundle are about 500 kB before compression, and are all needed at once.
    chunkSizeWarningLimit: 800,
  },
};

const adminConsole: UserConfig = {
  root: fileURLToPath(new URL("console", import.meta.url)),
  base: "./",
  plugins: [bundledLibraries()],
  // The console's Content-Security-Policy does not allow data URLs, so nothing is inlined.
  build: { outDir: "../dist/console", emptyOutDir: true, target: "es2023", assetsInlineLimit: 0 },
};

export default defineConfig(({ mode }) => (mode === "console" ? adminConsole : playground));
