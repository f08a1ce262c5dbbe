/**
 * Recognizes this user's data folders on Windows, where Node.js reports no file owners. Other users cannot write to
 * this user's profile, so each peer records its folder and public key there.
 */
import { createHash } from "node:crypto";
import fs from "node:fs";
import { homedir } from "node:os";
import path from "node:path";
import { replaceFile } from "../base/files/private-file.ts";
import { windowsPathProblem } from "../base/files/windows-path.ts";

export function recordOwnFolder(folder: string, publicKey: Uint8Array): void {
  const file = recordOf(folder);
  fs.mkdirSync(path.dirname(file), { recursive: true });
  replaceFile(file, publicKey);
}

/**
 * Returns the folder's public key if the folder is this user's. The path is untrusted: `readKey` is called only for a
 * path on a drive that is in the profile or was recorded, since even looking at a network path sends credentials.
 */
export async function keyOfOwnFolder(
  folder: string,
  readKey: () => Promise<Uint8Array | undefined>,
): Promise<Uint8Array | undefined> {
  if (!/^[a-z]:\\/i.test(folder) || windowsPathProblem(folder) !== undefined) return undefined;
  if (canonical(folder).startsWith(canonical(homedir()) + path.win32.sep)) return readKey();
  const recorded = await fs.promises.readFile(recordOf(folder)).catch(() => undefined);
  if (recorded === undefined) return undefined;
  // Another user may have recreated the folder since it was recorded.
  const key = await readKey();
  return key !== undefined && recorded.equals(key) ? key : undefined;
}

function recordOf(folder: string): string {
  const name = createHash("sha256").update(canonical(folder)).digest("hex");
  return path.join(homedir(), "AppData", "Local", "Yarrow", "folders", name);
}

/** Folds only ASCII letters, because Unicode's rules equate names that NTFS keeps apart. */
function canonical(folder: string): string {
  return path.win32.normalize(folder).replace(/[A-Z]/g, (letter) => letter.toLowerCase());
}
