/** The folder inside the data folder in which both sides keep the files of a transfer. No peer ever runs on it. */
import path from "node:path";
import { removeSync } from "../base/files/held-files.ts";

export function stagingFolder(folder: string): string {
  return path.join(folder, "database-transfer");
}

/** The caller must hold the data folder's lock. */
export function clearStaging(folder: string): void {
  removeSync(stagingFolder(folder), { recursive: true, force: true });
}
