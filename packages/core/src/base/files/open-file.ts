/** Opens files with handles that can be synced and declared with `await using`, however the package was installed. */
import fs from "node:fs";
import type { FileHandle } from "node:fs/promises";
import { promisify } from "node:util";

/**
 * Works like `open` of `node:fs/promises`. Yarn's Plug'n'Play replaces that with a function whose handles are not
 * disposable, and throw in `sync` and `datasync`. Their descriptors are real, so they are synced directly.
 */
export async function openFile(path: string, flags: string | number, mode?: number): Promise<FileHandle> {
  const file = await fs.promises.open(path, flags, mode);
  if (process.versions["pnp"] === undefined) return file;
  return Object.assign(file, {
    sync: () => promisify(fs.fsync)(file.fd),
    datasync: () => promisify(fs.fdatasync)(file.fd),
    [Symbol.asyncDispose]: () => file.close(),
  });
}
