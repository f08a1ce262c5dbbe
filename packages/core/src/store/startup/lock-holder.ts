/** Finds out whether a data folder is in use without trying its lock, which could keep a peer from starting. */
import fs from "node:fs";
import path from "node:path";
import { OPEN_UNSHARED } from "../../base/files/windows-access.ts";
import { LOCK_FILE } from "../database-file.ts";

const LSOF_TIMEOUT_MS = 5_000;

/** Whether a process holds the folder's lock. Returns false for processes that are not visible from here. */
export function isHeld(folder: string): boolean {
  const file = path.resolve(folder, LOCK_FILE);
  try {
    const { ino } = fs.statSync(file);
    if (process.platform === "win32") {
      // This fails with EBUSY if the file is open. SQLite retries if it tries to open the file at this moment.
      fs.closeSync(fs.openSync(file, fs.constants.O_RDONLY | OPEN_UNSHARED));
      return false;
    }
    if (process.platform === "darwin") {
      const { spawnSync } = process.getBuiltinModule("node:child_process");
      return spawnSync("/usr/sbin/lsof", ["-t", "--", file], { timeout: LSOF_TIMEOUT_MS }).stdout.length > 0;
    }
    // SQLite's exclusive lock covers the bytes starting at offset 1 GiB.
    const held = new RegExp(`^\\d+: \\S+ +ADVISORY +WRITE \\d+ \\w+:\\w+:${ino} 1073741824 `, "m");
    return held.test(fs.readFileSync("/proc/locks", "utf8"));
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EBUSY";
  }
}
