/** Makes an application key in a folder, and a token that may write the matching documents. */
import { execFileSync } from "node:child_process";
import { YARROW } from "./processes.ts";

export function newCredentials(folder: string, pattern: string): { publicKey: string; token: string } {
  const run = (...words: string[]): string =>
    execFileSync(process.execPath, [YARROW, ...words], { cwd: folder, encoding: "utf8", stdio: "pipe" }).trim();
  const { publicKey } = JSON.parse(run("auth", "new", "--json")) as { publicKey: string };
  return { publicKey, token: run("token", pattern, "--write") };
}
