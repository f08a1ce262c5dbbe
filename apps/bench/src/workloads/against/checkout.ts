/** Provides the other side of a comparison: a checkout that is already built, or a commit that is built for it. */
import { execFile } from "node:child_process";
import { existsSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { BUILD } from "../../servers/processes.ts";
import type { Progress } from "../../output/progress.ts";

const run = promisify(execFile);

/** Returns the path of a built checkout. A commit is cloned into `folder`, which must not exist. */
export async function builtCheckout(other: string, folder: string, progress: Progress): Promise<string> {
  if (existsSync(join(other, "apps/peer"))) {
    if (existsSync(join(other, "apps/peer/dist"))) return realpathSync(other);
    throw new Error(`${other} is not built. Run "npm run setup" and "npm run build" there.`);
  }
  const words = ["rev-parse", "--verify", "--end-of-options", `${other}^{commit}`];
  const { stdout: commit } = await run("git", words, { cwd: BUILD }).catch(() => {
    throw new Error(`${other} is neither a checkout of Yarrow nor a commit of this repository.`);
  });
  progress.say(`building ${other}`);
  await run("git", ["clone", "--quiet", "--shared", "--no-checkout", BUILD, folder]);
  await run("git", ["checkout", "--quiet", commit.trim()], { cwd: folder });
  for (const script of ["setup", "build"]) await run("npm", ["run", "--silent", script], { cwd: folder });
  return realpathSync(folder);
}
