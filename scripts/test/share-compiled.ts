/** Node writes what it has compiled when a process ends. Written at once, it serves the other workers and what tests start. */
import { flushCompileCache } from "node:module";
import { beforeAll } from "vitest";

beforeAll(() => flushCompileCache());
