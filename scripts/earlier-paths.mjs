/**
 * Releases up to 0.11.0 packed two files of the Notes example under apps/notes, and users may name those paths. npm packs
 * only what is on disk, so copies exist there while it packs. The `postpack` script runs this file to remove them.
 */
import { existsSync, mkdirSync, readFileSync, readdirSync, rmdirSync, unlinkSync, writeFileSync } from "node:fs";

const CURRENT = new URL("../apps/examples/notes/", import.meta.url);
const EARLIER = new URL("../apps/notes/", import.meta.url);
const FILES = ["README.md", "server/proofreader.ts"];

export function copyToEarlierPaths() {
  mkdirSync(new URL("server/", EARLIER), { recursive: true });
  for (const file of FILES) {
    const text = readFileSync(new URL(file, CURRENT), "utf8");
    writeFileSync(new URL(file, EARLIER), text.replaceAll("](../../../", "](../../"));
  }
}

/** An earlier checkout may have left the example's data in that folder. */
function removeCopies() {
  for (const file of FILES.map((path) => new URL(path, EARLIER))) if (existsSync(file)) unlinkSync(file);
  for (const folder of [new URL("server/", EARLIER), EARLIER])
    if (existsSync(folder) && readdirSync(folder).length === 0) rmdirSync(folder);
}

if (process.argv.includes("--remove")) removeCopies();
