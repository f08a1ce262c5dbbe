/**
 * Projects as a reader of the manual has them: outside the checkout, with the packed files and only those packages that
 * a page says to install.
 */
import { execFile } from "node:child_process";
import { hash } from "node:crypto";
import { cpSync } from "node:fs";
import { delimiter, dirname } from "node:path";
import { promisify } from "node:util";
import { pack } from "../install/packages/install.ts";
import { LIMIT_MS, QUIET_NPM } from "@yarrow/testing/run";
import { oncePerRun } from "@yarrow/testing/run-folder";

/** Settings of the test run, and ways back into the checkout. pnpm lists all its packages in NODE_PATH. */
const HIDDEN_VARIABLE = /^(YARROW_|TEST_|NO_COLOR|FORCE_COLOR|BASH_ENV|NODE_PATH|OLDPWD)/;

/** Of the checkout's programs and packages, this environment reaches only Node.js. */
export function readerEnvironment(): NodeJS.ProcessEnv {
  const variables = Object.entries(process.env).filter(([name]) => !HIDDEN_VARIABLE.test(name));
  const folders = (process.env["PATH"] ?? "").split(delimiter).filter((path) => !path.endsWith("node_modules/.bin"));
  const PATH = [dirname(process.execPath), ...folders].join(delimiter);
  return { ...Object.fromEntries(variables), ...QUIET_NPM, PATH };
}

/** Returns a folder in which `commands` have run beside the packed files. Tests share it, and must not change it. */
export function installedProject(commands: string): Promise<string> {
  return oncePerRun(`project-${hash("sha1", commands.trim())}`, async (folder) => {
    cpSync(await packedFiles(), folder, { recursive: true });
    await promisify(execFile)("bash", ["-ec", commands], { cwd: folder, env: readerEnvironment(), timeout: LIMIT_MS });
  });
}

/** `npm test` packs before the tests start. A plain `vitest run` packs the last build. */
async function packedFiles(): Promise<string> {
  return process.env["YARROW_TEST_PACKED"] ?? oncePerRun("packed", packBoth);
}

async function packBoth(folder: string): Promise<void> {
  await pack(folder);
  await pack(folder, "packages/client");
}
