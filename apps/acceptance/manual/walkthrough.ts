/** Extracts the files and commands of a page of the manual, and runs them in bash as its reader does. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { freePort } from "@yarrow/testing/free-port";
import { installedProject, readerEnvironment } from "./reader-project.ts";

export const read = (path: string) => readFileSync(join(import.meta.dirname, "../../..", path), "utf8");
export const soon = <T>(look: () => T) => expect.poll(look, { interval: 100 });

export function blocks(page: string) {
  return [...page.matchAll(/^```\w+(?: (\S+))?\n(.*?)^```$/gms)].map(([, file, code = ""]) => ({ file, code }));
}

export async function withFreePorts(page: string, ports: readonly string[]) {
  const free = (await Promise.all(ports.map(freePort))).map(String);
  return page.replace(new RegExp(`\\b(${ports.join("|")})\\b`, "g"), (port) => free[ports.indexOf(port)]!);
}

/** Returns a new folder with only the packages that a page's `commands` install. */
export async function install(commands: string) {
  const installed = await installedProject(commands);
  const folder = mkdtempSync(join(tmpdir(), "yarrow-walkthrough-"));
  for (const name of ["package.json", "node_modules"]) symlinkSync(join(installed, name), join(folder, name));
  return folder;
}

export function startShell(folder: string) {
  const shell = spawn("bash", { cwd: folder, detached: true, env: readerEnvironment() });
  let output = "";
  let steps = 0;
  for (const stream of [shell.stdout, shell.stderr]) stream.on("data", (chunk) => (output += chunk));
  onTestFinished(async () => {
    process.kill(-shell.pid!, "SIGKILL");
    await once(shell, "close");
    rmSync(folder, { recursive: true, force: true });
  });
  return {
    output: () => output,
    async run(commands: string) {
      shell.stdin.write(`${commands}echo "step ${++steps} is done"\n`);
      await soon(() => output).toContain(`step ${steps} is done`);
    },
  };
}
