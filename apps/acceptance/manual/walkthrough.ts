/** Extracts the files and commands of a page of the manual, and runs them in bash as its reader does. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import type { Visitor } from "@yarrow/notes/test/visitor.ts";
import { freePort } from "@yarrow/testing/free-port";
import { installedProject, readerEnvironment } from "./reader-project.ts";

export const read = (path: string) => readFileSync(join(import.meta.dirname, "../../..", path), "utf8");
export const soon = <T>(look: () => T) => expect.poll(look, { interval: 100 });

export function blocks(page: string) {
  const found = [...page.matchAll(/^```(\w+)(?: (\S+))?\n(.*?)^```$/gms)];
  return found.map(([, language, file, code = ""]) => ({ language, file, code }));
}

export async function withFreePorts(page: string, ports: readonly string[]) {
  const free = (await Promise.all(ports.map(freePort))).map(String);
  return page.replace(new RegExp(`\\b(${ports.join("|")})\\b`, "g"), (port) => free[ports.indexOf(port)]!);
}

/** Returns a new folder with only the packages that a page's `commands` install. */
export async function install(commands: string) {
  const installed = await installedProject(commands);
  const { packages } = JSON.parse(readFileSync(join(installed, "package-lock.json"), "utf8"));
  const shared = Object.keys(packages).flatMap(
    (path) => /(?<=node_modules\/)(?:yjs|prosemirror-[\w-]+)$/.exec(path) ?? [],
  );
  const secondCopies = shared.filter((name, at) => shared.indexOf(name) < at);
  expect(secondCopies, "libraries that are installed twice").toEqual([]);
  const folder = mkdtempSync(join(tmpdir(), "yarrow-walkthrough-"));
  for (const name of ["package.json", "node_modules"]) symlinkSync(join(installed, name), join(folder, name));
  return folder;
}

/** The page's uncaught errors, and the errors and warnings that its scripts have logged, as Yjs does for a second copy. */
export async function complaintsOf({ page, errors }: Visitor) {
  const messages = await page.consoleMessages({ filter: "all" });
  // The browser's own messages, such as those about an unreachable peer, have no arguments.
  const logged = messages.filter((message) => ["error", "warning"].includes(message.type()) && message.args().length);
  return [...errors, ...logged.map((message) => message.text())];
}

/** Pastes with the keyboard. `content` has a text for each media type. */
export async function paste({ page }: Visitor, content: Record<string, string>) {
  await page.context().grantPermissions(["clipboard-write"]);
  await page.evaluate((texts) => navigator.clipboard.write([new ClipboardItem(texts)]), content);
  await page.keyboard.press("ControlOrMeta+V");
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
