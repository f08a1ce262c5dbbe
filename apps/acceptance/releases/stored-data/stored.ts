/** The files that `apps/acceptance/releases/stored-data.ts` has had each release write. */
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";

/** The latest first. */
export function releasesWith(file) {
  return globSync(`*/${file}.gz`, { cwd: import.meta.dirname })
    .map((path) => dirname(path))
    .sort((left, right) => right.localeCompare(left, "en", { numeric: true }));
}

export function isSince(first, release) {
  return release.localeCompare(first, "en", { numeric: true }) >= 0;
}

export function readStored(release, file) {
  return gunzipSync(readFileSync(join(import.meta.dirname, release, `${file}.gz`)));
}

export function unpackStored(release, file, path) {
  writeFileSync(path, readStored(release, file));
  return path;
}
