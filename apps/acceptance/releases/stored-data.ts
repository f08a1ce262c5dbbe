/**
 * `node apps/acceptance/releases/stored-data.ts COMMIT` lets that release write a peer's database, a backup, an export,
 * an archive and its devices' stores. They go to `stored-data/VERSION/`, where the tests of every later release open them.
 */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { installRelease, packRelease } from "./releases.ts";
import { run } from "@yarrow/testing/run";

const [source, ...others] = process.argv.slice(2);
if (source === undefined || others.length > 0) {
  console.error("usage: node apps/acceptance/releases/stored-data.ts COMMIT");
  process.exit(2);
}
const folder = mkdtempSync(join(tmpdir(), "yarrow-stored-"));
try {
  const { project, version } = await installRelease(await packRelease(source, folder), folder);
  cpSync(join(import.meta.dirname, "stored-data"), join(project, "stored-data"), { recursive: true });
  await run([process.execPath, "stored-data/write/main.mjs"], project);
  const target = join(import.meta.dirname, "stored-data", version);
  mkdirSync(target, { recursive: true });
  for (const file of readdirSync(join(project, "out")))
    writeFileSync(join(target, `${file}.gz`), gzipSync(readFileSync(join(project, "out", file))));
  console.log(`Wrote ${target}`);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
