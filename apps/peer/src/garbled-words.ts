/** Node reads a command line as UTF-8, and puts U+FFFD for whatever is none: a name or a line in an old code page would be stored garbled. */
import { isUtf8 } from "node:buffer";
import { existsSync, readFileSync } from "node:fs";
import { usageError } from "./failure.ts";

/** The bytes as they were given, on Linux. Only they tell such a word from one in which the character is meant. */
const COMMAND_LINE = "/proc/self/cmdline";

export function refuseIfGarbled(word: string): void {
  if (!existsSync(COMMAND_LINE) || isUtf8(readFileSync(COMMAND_LINE))) return;
  throw usageError(`${JSON.stringify(word)} is not UTF-8`, "Save the script as UTF-8, or set the terminal to it.");
}
