/**
 * The entry point of `yarrow serve`. It is the same program as `main.ts`, but is bundled separately, so that all code
 * which a peer needs to start is in one cached file. See `vite.config.ts`.
 */
import type { ExitCode } from "./exit-code.ts";
import { useCompileCache } from "./serve/compile-cache.ts";

/** See `main.ts`. The first word must be `serve`. */
export async function runCommandLine(words: readonly string[]): Promise<ExitCode> {
  useCompileCache();
  return (await import("./main.ts")).runCommandLine(words);
}
