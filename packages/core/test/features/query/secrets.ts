/** Words that tests erase, and then look for in files. */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";

const hashOf = (text) => createHash("sha256").update(text).digest("hex");

export const secretOf = (key) => hashOf(`secret ${key}`).slice(0, 24);

/** Distinct words that spread over the whole index, as do the secrets. */
export const fillerOf = (key, words) =>
  createHash("shake128", { outputLength: 4 * words })
    .update(`${key}`)
    .digest("hex")
    .replaceAll(/.{8}/g, "$& ");

/**
 * Those of the keys whose secret is in a file. An index omits the letters that a word shares with the one before it. Another
 * process reads the files, because closing one would release SQLite's locks.
 */
export function secretsIn(folder, keys) {
  if (keys.length === 0) return [];
  const endOf = (key) => secretOf(key).slice(8);
  const patterns = keys.flatMap((key) => ["-e", endOf(key)]);
  const { stdout, stderr } = spawnSync("grep", ["-rhoaF", "-D", "skip", ...patterns, folder], { encoding: "utf8" });
  // A running peer removes its logs when it closes a database.
  const errors = stderr.split("\n").filter((line) => line !== "" && !/-(wal|shm): /.test(line));
  if (errors.length > 0) throw new Error(errors.join("\n"));
  return keys.filter((key) => stdout.includes(endOf(key)));
}
