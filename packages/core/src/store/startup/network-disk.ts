/** Detects network file systems. SQLite's locks and shared memory may not work across the machines that mount one. */
import fs from "node:fs";

/** File system types as Linux reports them in `statfs` (linux/magic.h). */
const KINDS: ReadonlyMap<number, string> = new Map([
  [0x6969, "NFS"],
  [0x517b, "SMB"],
  [0xff534d42, "SMB"],
  [0xfe534d42, "SMB"],
  [0x5346414f, "AFS"],
]);

/** Undefined for a local disk, and on macOS, whose numbers for file systems are not fixed. */
export function networkDiskUnder(
  folder: string,
  kindOf = (path: string): number => fs.statfsSync(path).type,
): string | undefined {
  if (process.platform === "win32") return isShare(folder) ? "SMB" : undefined;
  return KINDS.get(kindOf(folder));
}

/** The real path of a folder on a mapped drive is a UNC path too. */
function isShare(folder: string): boolean {
  try {
    return fs.realpathSync.native(folder).startsWith("\\\\");
  } catch {
    // Some RAM disks cannot report real paths.
    return false;
  }
}
