/** Runs before every test file. Files share their process, and processes what they have compiled. */
import { flushCompileCache } from "node:module";
import { afterEach, beforeAll, vi } from "vitest";

// Node writes what it has compiled when a process ends. Written at once, it serves the other workers and what tests start.
beforeAll(() => flushCompileCache());

// A test that fails while it holds the time would else hold it for all files after it.
afterEach(() => void vi.useRealTimers());
