/**
 * `node apps/acceptance/releases/previous-client.ts` bundles the client of the previous release into
 * `previous/client.js.gz`. Tests load that file, so they need neither the network nor the git history.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { PREVIOUS, installRelease, packRelease } from "./releases.ts";

/** The entry points, and the browser's store, into which the fault tests inject their faults. */
const MODULES = ["index", "collection", "extras", "files", "outbox", "sqlite", "storage/indexed-db"];

const { build } = createRequire(new URL("../../../packages/client/package.json", import.meta.url))("esbuild");
const folder = mkdtempSync(join(tmpdir(), "yarrow-client-"));
try {
  const { project } = await installRelease(await packRelease(PREVIOUS.commit, folder), folder);
  const contents = MODULES.map((name) => `export * from "./${name}.js";`).join("\n");
  const stdin = { contents, resolveDir: join(project, "node_modules/@yarrow/core/lib/core/dist/client") };
  const options = { bundle: true, minify: true, write: false, format: "cjs", external: ["yjs"] };
  const { outputFiles } = await build({ stdin, ...options });
  const target = join(import.meta.dirname, "previous/client.js.gz");
  writeFileSync(target, gzipSync(outputFiles[0].contents));
  console.log(`Wrote ${target}`);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
