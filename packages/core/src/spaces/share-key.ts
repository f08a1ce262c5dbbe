/**
 * One key serves the port, because peer TLS begins before a link names its space. Each space's folder gets a copy of
 * that key, so that it stays an ordinary data folder for commands and for other peers on this machine.
 */
import fs from "node:fs";
import path from "node:path";
import { renameSync } from "../base/files/held-files.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import { replaceFile } from "../base/files/private-file.ts";
import { KEY_FILE } from "../members/credentials.ts";

const REPLACED =
  "this space's folder had another key than the process and now uses the process's key; " +
  "if its peers check keys, invite it again or update their lists";

/** The caller must hold the lock of `folder`. A different key that was there is kept as `identity.key.replaced`. */
export function shareKey(hostFolder: string, folder: string, log: (line: LogLine) => void): void {
  const key = fs.readFileSync(path.join(hostFolder, KEY_FILE));
  const file = path.join(folder, KEY_FILE);
  if (fs.existsSync(file)) {
    if (fs.readFileSync(file).equals(key)) return;
    renameSync(file, `${file}.replaced`);
    log({ level: "warn", message: REPLACED, fields: { folder } });
  }
  replaceFile(file, key);
}
