/**
 * Finds out whether this process has a file open, to protect SQLite's POSIX locks. These locks belong to the process,
 * not to a descriptor, so closing any descriptor of a file releases all of them. Another program would then consider
 * the database unused and delete its write-ahead log. A file that any thread or library copy has open must therefore
 * not be opened a second time.
 */
import fs from "node:fs";
import { RUNTIME } from "../../base/runtime.ts";

/** How many descriptors to probe where they cannot be listed. The system always assigns the lowest free number. */
const TRIED_MAX = 1_024;

/**
 * A descriptor that this process holds for the file under any name, or undefined. The caller does not own it and may
 * only read from it.
 */
export function descriptorOf(file: string): number | undefined {
  // On Windows, locks belong to the handle.
  if (process.platform === "win32") return undefined;
  const wanted = fs.statSync(file, { bigint: true, throwIfNoEntry: false });
  if (wanted === undefined) return undefined;
  return listDescriptors().find((descriptor) => {
    const found = statDescriptor(descriptor);
    return found !== undefined && found.ino === wanted.ino && found.dev === wanted.dev;
  });
}

function listDescriptors(): number[] {
  try {
    return fs.readdirSync("/dev/fd").map(Number);
  } catch {
    return Array.from({ length: TRIED_MAX }, (_, descriptor) => descriptor);
  }
}

/** Undefined if the descriptor has been closed. */
function statDescriptor(descriptor: number): fs.BigIntStats | undefined {
  try {
    // Deno's `fstat` knows only the descriptors that this thread's JavaScript has opened, and so none of SQLite's.
    if (RUNTIME === "deno") return fs.statSync(`/dev/fd/${descriptor}`, { bigint: true });
    return fs.fstatSync(descriptor, { bigint: true });
  } catch {
    return undefined;
  }
}
