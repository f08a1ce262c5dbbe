/**
 * Tests the published package outside a plain process of the project's Node.js: in other tools, on the oldest and the
 * newest Node.js, and on Bun and Deno.
 *
 * With the paths of the packed core and client, it tests those instead of packing.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { run } from "@yarrow/testing/run";
import { HOSTS, installHosts } from "./packages/hosts.ts";
import { pack } from "./packages/install.ts";
import { report } from "./packages/report.ts";
import { RUNTIMES, installRuntimes, useOnRuntime } from "./runtimes/runtimes.ts";

/** The oldest supported release and the newest, as versions of the npm package `node`. */
const OTHER_NODES = ["26.0.0", "latest"];

const [givenCore, givenClient] = process.argv.slice(2);
const folder = mkdtempSync(join(tmpdir(), "yarrow-environments-"));
try {
  const core = givenCore === undefined ? await pack(folder) : resolve(givenCore);
  const client = givenClient === undefined ? await pack(folder, "packages/client") : resolve(givenClient);
  await Promise.all([useInHosts(core), useOnOtherNodes(core), useOnRuntimes([core, client])]);
} finally {
  rmSync(folder, { recursive: true, force: true });
}

/** These need the processor more than the registry, so they run one at a time. */
async function useInHosts(tarball: string): Promise<void> {
  const installed = installHosts(join(folder, "hosts"), tarball);
  for (const [name, use] of Object.entries(HOSTS)) await report(name, installed.then(use));
}

async function useOnOtherNodes(tarball: string): Promise<void> {
  for (const version of OTHER_NODES) {
    const node = ["npx", "-y", `--package=node@${version}`, "--", "node"];
    const command = ["env", "-u", "YARROW_TEST_WINDOWS_NODE", ...node, join(import.meta.dirname, "smoke.ts"), tarball];
    await report(`the smoke test on Node.js ${version}`, run(command, folder));
  }
}

async function useOnRuntimes(tarballs: readonly string[]): Promise<void> {
  const installed = installRuntimes(join(folder, "runtimes"), tarballs);
  for (const runtime of RUNTIMES) {
    const tested = installed.then((consumer) => useOnRuntime(runtime, consumer));
    await report(`the smoke test on ${runtime.name} ${runtime.version}`, tested);
  }
}
