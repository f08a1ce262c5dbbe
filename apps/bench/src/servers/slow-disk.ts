/** Simulates a network volume: a preloaded library delays every `fsync` and `fdatasync`. Needs Linux and `cc`. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const SOURCE = `
#include <sys/syscall.h>
#include <unistd.h>
int fsync(int file) { usleep(DELAY_US); return syscall(SYS_fsync, file); }
int fdatasync(int file) { usleep(DELAY_US); return syscall(SYS_fdatasync, file); }
`;

/** Returns the environment that adds `syncMs` to each sync of a child process. It is valid until this process exits. */
export function slowDiskEnvironment(syncMs: number): { readonly LD_PRELOAD: string } {
  const folder = mkdtempSync(join(tmpdir(), "yarrow-slow-disk-"));
  process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
  const library = join(folder, "slow-disk.so");
  const words = ["-shared", "-fPIC", `-DDELAY_US=${1_000 * syncMs}`, "-o", library, "-x", "c", "-"];
  try {
    execFileSync("cc", words, { input: SOURCE, stdio: "pipe" });
  } catch (cause) {
    throw new Error("The slow disk needs Linux and a C compiler. On Debian: apt-get install gcc", { cause });
  }
  return { LD_PRELOAD: library };
}
