/** Peers whose disks are really full: small file systems, in a mount namespace of the test's own. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { temporaryFolder } from "../peers.ts";

const CHILD = join(import.meta.dirname, "full-disks-child.ts");

/** Resolves to what the scenario has printed as errors. */
async function play(scenario) {
  const node = [process.execPath, "--no-warnings", "--conditions=yarrow-src", CHILD, temporaryFolder(), scenario];
  return (await promisify(execFile)("unshare", ["--map-root-user", "--mount", ...node])).stderr;
}

it("[STO36] a peer whose logs do not fit into its databases restarts, reads, and writes once there is space", async () => {
  expect(await play("restart")).toBe("");
});

it.for([
  ["users leave a full peer, read when all are full, and follow the first that has space", "oneThenAll"],
  ["a full space makes its process unready, and only with the option", "spaces"],
  ["by default, users leave only for a writer with the same key, on a link that is not metered", "siblings"],
])("[STO113] %s", { timeout: 600_000 }, async ([, scenario]) => {
  expect(await play(scenario)).toBe("");
});
