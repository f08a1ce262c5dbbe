import { readFileSync } from "node:fs";
import { defineConfig } from "vite";
import type { Plugin } from "vite";

/** Emits the service worker with the list of built files. Their names have hashes, so each build gets a new worker. */
const serviceWorker: Plugin = {
  name: "service-worker",
  generateBundle(_, bundle) {
    const files = ["/", "/icon.svg", ...Object.keys(bundle).map((file) => `/${file}`)];
    const code = readFileSync(new URL("src/service-worker.js", import.meta.url), "utf8");
    this.emitFile({ type: "asset", fileName: "sw.js", source: `const FILES = ${JSON.stringify(files)};\n${code}` });
  },
};

export default defineConfig({
  plugins: [serviceWorker],
  build: {
    // React, Tiptap and Yjs are all needed at once.
    chunkSizeWarningLimit: 1000,
    // "use client" in React libraries matters only to server-side rendering.
    rolldownOptions: { checks: { moduleLevelDirective: false } },
  },
  // `npx vite` serves the page with hot reloading while the backend is running.
  server: { proxy: { "/api": "http://127.0.0.1:4330" } },
});
