/**
 * Reads the files of an early release, and unpacks them below `folder`. Each of these releases has its own scene, which
 * its test describes, and `holds.json` has what that release itself read from them.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";

export function fixturesOf(release, folder) {
  const read = (file) => readFileSync(join(import.meta.dirname, release, file));
  const unpack = (file, to) => {
    const path = join(folder, to);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, gunzipSync(read(`${file}.gz`)));
    return path;
  };
  return {
    held: JSON.parse(read("holds.json")),
    unpack,
    folderOf: (site, name) => dirname(unpack(`${site}.db`, `${name}/yarrow.db`)),
  };
}
