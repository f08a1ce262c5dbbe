/** Reads the files that a release has produced, and unpacks them below `folder`. */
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
    released: JSON.parse(read("interface.json")),
    held: JSON.parse(read("holds.json")),
    unpack,
    folderOf: (site, name) => dirname(unpack(`${site}.db`, `${name}/yarrow.db`)),
  };
}
