/**
 * Finds which process opened a loopback connection, using `/proc` (Linux only). All peers dial the same announced
 * address, so the port identifies only the target. The proxy also needs the caller to tell links apart.
 */
import { readFileSync, readdirSync, readlinkSync } from "node:fs";

/** Columns of `/proc/net/tcp`: number, local address, remote address, … */
const LOCAL = 1;
const REMOTE = 2;
const INODE = 9;

/** Which of `pids` owns the connection from `localPort` to `remotePort`, or undefined if it has closed. */
export function ownerOf(localPort: number, remotePort: number, pids: Iterable<number>): number | undefined {
  const inode = inodeOf(readFileSync("/proc/net/tcp", "utf8"), localPort, remotePort);
  if (inode === undefined) return undefined;
  const wanted = `socket:[${inode}]`;
  for (const pid of pids) if (holds(pid, wanted)) return pid;
  return undefined;
}

/** Finds a connection in `/proc/net/tcp`. Inode 0 means that no process owns the socket any more. */
function inodeOf(table: string, localPort: number, remotePort: number): string | undefined {
  const [local, remote] = [localPort, remotePort].map((port) => `:${port.toString(16).toUpperCase().padStart(4, "0")}`);
  for (const line of table.split("\n")) {
    const columns = line.trim().split(/\s+/u);
    if (!columns[LOCAL]?.endsWith(local!) || !columns[REMOTE]?.endsWith(remote!)) continue;
    const inode = columns[INODE];
    if (inode !== undefined && inode !== "0") return inode;
  }
  return undefined;
}

function holds(pid: number, wanted: string): boolean {
  try {
    const folder = `/proc/${pid}/fd`;
    return readdirSync(folder).some((name) => {
      try {
        return readlinkSync(`${folder}/${name}`) === wanted;
      } catch {
        return false;
      }
    });
  } catch {
    return false;
  }
}
