/** Installs the packed file into an empty folder, and uses it as a library, from clients and as a daemon. */
import { exec } from "node:child_process";
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { Day } from "./day.ts";
import { System } from "./system.ts";

const PROGRAMS = ["embedded.mjs", "typist.mjs"];
/** This only catches a hang. */
const INSTALL_LIMIT_MS = 600_000;

/** With the path of a `node.exe`, tests that one under Wine. Rejects with the output of the program that failed. */
export async function smokeTest(folder: string, tarball: string, windowsNode?: string): Promise<void> {
  await install(folder, tarball);
  const host = new System(folder);
  const target = windowsNode === undefined ? host : new System(folder, windowsNode);
  try {
    await target.open();
    await target.run(["embedded.mjs"]);
    await new Day(folder, host, target).run();
  } finally {
    await Promise.all([host.close(), target.close()]);
  }
}

async function install(folder: string, tarball: string): Promise<void> {
  mkdirSync(folder);
  writeFileSync(join(folder, "package.json"), JSON.stringify({ name: "consumer", private: true }));
  cpSync(tarball, join(folder, "yarrow.tgz"));
  for (const program of PROGRAMS) cpSync(join(import.meta.dirname, program), join(folder, program));
  // It needs a shell, because npm is a .cmd file on Windows.
  const command = "npm install --no-audit --no-fund ./yarrow.tgz yjs y-websocket";
  await promisify(exec)(command, { cwd: folder, timeout: INSTALL_LIMIT_MS });
}
