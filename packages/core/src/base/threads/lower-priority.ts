/** Lowers a worker thread's CPU priority, so that the peer's main thread goes first on a busy machine. */
import os from "node:os";

const NICENESS_MAX = 19;

/**
 * Adds `niceness` to the calling thread's nice value. It works only on Linux; elsewhere the call would affect the whole
 * process.
 */
export function lowerThreadPriority(niceness: number): void {
  if (process.platform === "linux") os.setPriority(Math.min(NICENESS_MAX, os.getPriority() + niceness));
}
