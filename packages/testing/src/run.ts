/** Runs external commands in a given folder. */
import { execFile } from "node:child_process";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";

const execute = promisify(execFile);

/** It only catches a hang. An install from git builds the project, which can take ten minutes beside the tests. */
export const LIMIT_MS = 1_800_000;

/** Otherwise npm asks the registry about vulnerabilities and its own updates after each install. No test reads that. */
export const QUIET_NPM = { npm_config_audit: "false", npm_config_fund: "false", npm_config_update_notifier: "false" };

/** Returns the command's stdout. On failure, rejects with all of its output. */
export async function run([command = "", ...args]: readonly string[], cwd: string): Promise<string> {
  const options = { cwd, env: { ...withBinaries(cwd), ...QUIET_NPM }, timeout: LIMIT_MS, maxBuffer: 2 ** 26 };
  try {
    return (await execute(command, args, options)).stdout;
  } catch (error) {
    const { stdout = "", stderr = "" } = error as { stdout?: string; stderr?: string };
    throw new Error(`${command} ${args.join(" ")}: ${`${stdout}${stderr}`.trim() || String(error)}`, { cause: error });
  }
}

/** An environment with the folder's node_modules/.bin first on the PATH. */
export function withBinaries(folder: string): NodeJS.ProcessEnv {
  return { ...process.env, PATH: [join(folder, "node_modules/.bin"), process.env["PATH"]].join(delimiter) };
}
