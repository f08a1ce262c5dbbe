/** The smoke test of both packed files on Bun and Deno, which it installs from their makers' npm packages. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { run, withBinaries } from "@yarrow/testing/run";

export interface Runtime {
  /** The name of its npm package and of its command. */
  readonly name: string;
  /** docs/reference/platforms.md names this version. */
  readonly version: string;
  /** The arguments before the program's file. */
  readonly words: readonly string[];
}

export const RUNTIMES: readonly Runtime[] = [
  { name: "bun", version: "1.5.0", words: ["--no-install"] },
  { name: "deno", version: "2.9.10", words: ["run", "--allow-all"] },
];

const PROGRAMS = ["before-kill.mjs", "after-kill.mjs"];
/** No crash reports and no checks for updates. */
const QUIET = { DO_NOT_TRACK: "1", BUN_ENABLE_CRASH_REPORTING: "0", DENO_NO_UPDATE_CHECK: "1", NO_COLOR: "1" };
/** This only catches a hang. */
const LIMIT_MS = 300_000;

export async function installRuntimes(folder: string, tarballs: readonly string[]): Promise<string> {
  mkdirSync(folder);
  // Each runtime's install script puts its binary in place.
  const allowScripts = Object.fromEntries(RUNTIMES.map(({ name }) => [name, true]));
  writeFileSync(join(folder, "package.json"), JSON.stringify({ private: true, allowScripts }));
  for (const program of PROGRAMS) cpSync(join(import.meta.dirname, program), join(folder, program));
  const runtimes = RUNTIMES.map(({ name, version }) => `${name}@${version}`);
  await run(["npm", "install", ...tarballs, "yjs", "y-websocket", ...runtimes], folder);
  return folder;
}

/** Takes the folder of {@link installRuntimes}. Rejects with the output of the program that failed. */
export async function useOnRuntime(runtime: Runtime, folder: string): Promise<void> {
  await runUntil("SIGKILL", runtime, "before-kill.mjs", folder);
  await runUntil(0, runtime, "after-kill.mjs", folder);
}

async function runUntil(
  expected: number | NodeJS.Signals,
  { name, words }: Runtime,
  program: string,
  folder: string,
): Promise<void> {
  const cache = join(folder, `${name}-cache`);
  const env = { ...withBinaries(folder), ...QUIET, DENO_DIR: cache, BUN_RUNTIME_TRANSPILER_CACHE_PATH: cache };
  const child = spawn(name, [...words, program, `${name}-data`], { cwd: folder, env, timeout: LIMIT_MS });
  const [[code, signal], stdout, stderr] = await Promise.all([
    once(child, "exit"),
    text(child.stdout),
    text(child.stderr),
  ]);
  const describe = `${name} ${program} ended with ${signal ?? code}:\n${stdout}${stderr}`;
  assert.equal(signal ?? code, expected, describe);
  assert.match(stdout, /^passed$/m, describe);
}
