/**
 * The memory limit at which the system kills the peer. `process.constrainedMemory()` is the lower of a cgroup's soft and
 * hard limits. That suits caches, but exceeding a soft limit is no reason to stop a job or to refuse a write. It also
 * misses the limit of a parent group, such as a systemd slice.
 */
import os from "node:os";
import path from "node:path";
import { readOrEmpty } from "../files/read-or-empty.ts";

/** A machine that is sold with 2 GB reports less, because the kernel keeps a part. From this size on, it sets no limit. */
const LARGE_MACHINE_BYTES = 1.625 * 1024 ** 3;

const CGROUPS = "/sys/fs/cgroup";
const VERSION_1 = { line: /^\d+:(?:\w+,)*memory(?:,\w+)*:(.*)$/m, mount: `${CGROUPS}/memory` } as const;
const FILES = [
  { ...VERSION_1, soft: "memory.soft_limit_in_bytes", hard: "memory.limit_in_bytes" },
  { line: /^0::(.*)$/m, mount: CGROUPS, soft: "memory.high", hard: "memory.max" },
] as const;

/** In bytes. Infinity, or a number beyond any machine's memory, if there is none. */
export function hardMemoryLimit(): number {
  const reported = process.constrainedMemory() || Infinity;
  const cgroups = readOrEmpty("/proc/self/cgroup");
  for (const { line, mount, soft, hard } of FILES) {
    const own = line.exec(cgroups)?.[1];
    if (own === undefined) continue;
    // A container may have its own group mounted as the root.
    const parts = own.split("/");
    const folders = parts.map((_, index) => path.posix.join(mount, ...parts.slice(0, index + 1)));
    const limits = (file: string): number[] =>
      folders.map((folder) => Number(readOrEmpty(`${folder}/${file}`)) || Infinity);
    return Math.min(...limits(hard), limits(soft).includes(reported) ? Infinity : reported);
  }
  return reported;
}

/** The limit for sizing caches, which may be a soft one, or the memory of a small machine. */
export function lowestMemoryLimit(): number {
  const totalBytes = os.totalmem() || Infinity;
  const machineLimit = totalBytes < LARGE_MACHINE_BYTES ? totalBytes : Infinity;
  return Math.min(process.constrainedMemory() || Infinity, hardMemoryLimit(), machineLimit);
}

/** The memory of another process that it shares with no other, or 0 if the system does not tell. */
export function privateBytesOf(pid: number): number {
  return 1024 * Number(/^RssAnon:\s*(\d+) kB$/m.exec(readOrEmpty(`/proc/${pid}/status`))?.[1] ?? 0);
}
