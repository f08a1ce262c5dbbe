/** Simulates a network volume: a preloaded library delays every `fsync` and `fdatasync`. Needs Linux and `cc`. */
import { preloadedLibrary } from "./preloaded-library.ts";

const SOURCE = `
#include <sys/syscall.h>
#include <unistd.h>
int fsync(int file) { usleep(DELAY_US); return syscall(SYS_fsync, file); }
int fdatasync(int file) { usleep(DELAY_US); return syscall(SYS_fdatasync, file); }
`;

/** Returns the environment that adds `syncMs` to each sync of a child process. It is valid until this process exits. */
export function slowDiskEnvironment(syncMs: number): { readonly LD_PRELOAD: string } {
  return preloadedLibrary("slow disk", `#define DELAY_US ${1_000 * syncMs}\n${SOURCE}`);
}
