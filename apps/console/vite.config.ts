import { defaultClientConditions, defineConfig } from "vite";
import { bundledLibraries } from "../../scripts/bundled-libraries.ts";

export default defineConfig({
  base: "./",
  resolve: { conditions: ["yarrow-src", ...defaultClientConditions] },
  plugins: [bundledLibraries()],
  // The console's Content-Security-Policy does not allow data URLs, so nothing is inlined.
  build: { target: "es2023", assetsInlineLimit: 0 },
});
