/**
 * Locates the files that worker threads and the query process start from: in the sources, in the build and in our own
 * bundles. Other bundlers leave these files out.
 */
import { existsSync } from "node:fs";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";

/** CommonJS bundles have no `import.meta.url`. The fallback makes the thread files appear missing. */
const own = (import.meta.url as string | undefined) ?? "file:///bundle.cjs";
/**
 * `npm test` points this at the command's fresh bundle, from which a thread starts twice as fast. Built code never
 * reads the variable.
 */
const here = (own.endsWith(".ts") ? process.env["TEST_THREADS_URL"] : undefined) ?? own;
const fromSource = here.endsWith(".ts");
/** The command's bundle has all its files in one folder. */
const isBundled = !/\/base\/threads\/thread-files\.[jt]s$/.test(here);

export type ThreadName = "work" | "archive" | "backup" | "projection" | "queries" | "query-watch";

const FILES: Record<ThreadName, URL> = {
  work: new URL("../../threads/work-thread.js", here),
  archive: new URL("../../threads/archive-thread.js", here),
  backup: new URL("../../threads/backup-thread.js", here),
  projection: new URL("../../threads/projection-thread.js", here),
  queries: new URL("../../threads/query-process.js", here),
  "query-watch": new URL("../../threads/query-watch.js", here),
};

/** The sources run under type stripping with the workspace's own export condition; the built files need neither. */
export const THREAD_FLAGS: readonly string[] = fromSource ? ["--conditions=yarrow-src"] : [];

/** Returns the first thread file that is missing, if any. */
export function missingThreadFile(): string | undefined {
  return (Object.keys(FILES) as ThreadName[]).map(threadFile).find((path) => !existsSync(path));
}

export function threadFile(name: ThreadName): string {
  const path = fileURLToPath(isBundled ? new URL(basename(FILES[name].pathname), here) : FILES[name]);
  return fromSource ? path.replace(/\.js$/, ".ts") : path;
}
