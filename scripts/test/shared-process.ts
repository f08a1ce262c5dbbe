/** Setup that runs before every test file. Test files share a process, and processes share a compile cache. */
import { flushCompileCache } from "node:module";
import { configureGlobal } from "fast-check";
import { afterEach, aroundAll, beforeAll, vi } from "vitest";
import { keepThreads } from "@yarrow/core/test/warm-threads.ts";
import { watchProcessState } from "./process-state.ts";

// The watch starts before the test file is imported, so it includes the file's top-level code.
const restoreProcessState = watchProcessState();

// Node normally writes its compile cache at exit. Flushing it now lets other workers and child processes use it.
beforeAll(() => flushCompileCache());

keepThreads();

// Without a seed, a property test would try other values in each run, and CI could not be repeated.
configureGlobal({ seed: Number(process.env["TEST_SEED"] ?? 1) });

// Otherwise a test that fails with fake timers on would leave them on for all later files.
afterEach(() => void vi.useRealTimers());

// A leak fails the file that caused it, and is undone so that it cannot fail whichever file happens to run next.
aroundAll(async (runFile) => {
  await runFile();
  // Vitest undoes these before each test, which is too late for the imports and `beforeAll` hooks of the next file.
  vi.restoreAllMocks().unstubAllEnvs().unstubAllGlobals();
  const leaks = await restoreProcessState();
  if (leaks.length > 0) throw new Error(["This file left state behind in the shared process:", ...leaks].join("\n- "));
});
