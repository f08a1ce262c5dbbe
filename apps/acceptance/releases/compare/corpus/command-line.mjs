/** Runs the `yarrow` command, by default for the site `office`, and records the outcome. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { WAIT_MS, attempt, observe, outline, until } from "./observe.mjs";

const COMMAND = fileURLToPath(new URL("lib/peer/bin/yarrow.js", import.meta.resolve("@yarrow/core/package.json")));
const env = { ...process.env, YARROW_DATA: "office" };

/** Values that are random, or contain spaces, stand in a command as `$NAME`. */
export const variables = {};
const wordsOf = (line) => line.split(" ").map((word) => (word.startsWith("$") ? variables[word.slice(1)] : word));

/** Runs a command, and records the outcome. `part` selects from the output of a success. Returns the output. */
export async function yarrow(line, part = (output) => output) {
  const { code, stdout, stderr } = await new Promise((resolve) => {
    const done = (error, out, err) => resolve({ code: error?.code ?? error?.signal ?? 0, stdout: out, stderr: err });
    execFile(process.execPath, [COMMAND, ...wordsOf(line)], { env, timeout: WAIT_MS }, done).stdin.end();
  });
  const output = line.includes("--json") && stdout ? await attempt(() => JSON.parse(stdout)) : stdout;
  const error = /YARROW_[A-Z_]+/.exec(code === 0 ? "" : stderr)?.[0];
  observe(`yarrow ${line}`, { exit: code, code: error, output: code === 0 ? part(output) : output });
  return output;
}

/** Starts a command that keeps running. Resolves to the first line of JSON that shows it ready, and a way to stop it. */
export async function start(line, isReady = () => true) {
  const child = spawn(process.execPath, [COMMAND, ...wordsOf(line)], { env, stdio: ["ignore", "pipe", "ignore"] });
  const exited = once(child, "exit");
  const lines = [];
  createInterface(child.stdout).on("line", (text) => lines.push(JSON.parse(text)));
  await until(() => child.exitCode !== null || lines.some(isReady));
  const ready = lines.find(isReady);
  async function stop() {
    child.kill();
    observe(`yarrow ${line}`, { ready: outline(ready), exit: await attempt(() => exited) });
  }
  return { ...ready, stop };
}
