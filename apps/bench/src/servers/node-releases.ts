/** Finds another release of Node.js, from the npm package `node`. */
import { execFile } from "node:child_process";
import { tmpdir } from "node:os";
import { promisify } from "node:util";

export interface NodeRelease {
  readonly path: string;
  readonly version: string;
}

/** The running program if it has this major version, and otherwise the latest such release, which npm downloads once. */
export async function nodeRelease(major: number): Promise<NodeRelease> {
  if (process.versions.node.startsWith(`${major}.`)) return { path: process.execPath, version: process.versions.node };
  const describe = "JSON.stringify({ path: process.execPath, version: process.versions.node })";
  const words = ["--yes", `--package=node@${major}`, "--", "node", "--print", describe];
  const { stdout } = await promisify(execFile)("npx", words, { cwd: tmpdir() });
  return JSON.parse(stdout) as NodeRelease;
}
