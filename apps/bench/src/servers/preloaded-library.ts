/** Compiles a library that replaces system calls in child processes. Needs Linux and `cc`. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Returns the environment that loads the library. It is valid until this process exits. */
export function preloadedLibrary(purpose: string, source: string): { readonly LD_PRELOAD: string } {
  const folder = mkdtempSync(join(tmpdir(), "yarrow-library-"));
  process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
  const library = join(folder, "library.so");
  try {
    execFileSync("cc", ["-shared", "-fPIC", "-o", library, "-x", "c", "-"], { input: source, stdio: "pipe" });
  } catch (cause) {
    throw new Error(`The ${purpose} needs Linux and a C compiler. On Debian: apt-get install gcc`, { cause });
  }
  return { LD_PRELOAD: library };
}
