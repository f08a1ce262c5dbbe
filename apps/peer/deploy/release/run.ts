/** Runs the programs that build the release files. */
import { execFile } from "node:child_process";
import type { ExecFileOptions } from "node:child_process";
import { promisify } from "node:util";

const OUTPUT_BYTES_MAX = 64 * 2 ** 20;

/** Returns the command's output. If it fails, the error's message has the command and its error output. */
export async function run([program = "", ...args]: readonly string[], options: ExecFileOptions = {}): Promise<string> {
  const running = promisify(execFile)(program, args, { ...options, encoding: "utf8", maxBuffer: OUTPUT_BYTES_MAX });
  running.child.stdin?.end();
  return (await running).stdout.trim();
}
