import { defineConfig } from "vite";
import { bundledLibraries } from "../../scripts/bundled-libraries.ts";

export default defineConfig({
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
});
