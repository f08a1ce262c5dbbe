/**
 * Writing to stdout: results only, whole, and at the pace of the reader.
 */
import { once } from "node:events";
import { EXIT_CODES } from "./exit-code.ts";

let isEnding = false;

/** Writes, and waits while the reader is behind. */
export async function print(chunk: string | Uint8Array): Promise<void> {
  if (!process.stdout.write(chunk)) await once(process.stdout, "drain");
}

export async function printLine(text: string): Promise<void> {
  await print(`${text}\n`);
}

/** One JSON value on one line. */
export async function printJson(value: unknown): Promise<void> {
  await printLine(JSON.stringify(value));
}

/** A reader that has seen enough (`yarrow documents | head`) is no failure. */
export function endQuietlyWithReader(): void {
  process.stdout.off("error", onStdoutError).on("error", onStdoutError);
}

/** For a process that serves whether or not anybody reads what it prints. `tell` hears why something could not be written. */
export function outliveReader(tell: (detail: string) => void): void {
  process.stdout.off("error", onStdoutError).on("error", (error: Error) => tell(error.message));
}

/** Then this module says why, and ends the process. */
export function hasStdoutFailed(): boolean {
  return isEnding;
}

function onStdoutError(error: NodeJS.ErrnoException): void {
  if (error.code === "EPIPE") process.exit(0);
  if (!isEnding) void endWithFailure(error);
  isEnding = true;
}

/** It came as an event, outside of whatever is awaited: nobody else could say it in words. */
async function endWithFailure(error: NodeJS.ErrnoException): Promise<void> {
  const { YarrowError } = await import("@yarrow/core/command");
  const { describeFailure } = await import("./failure.ts");
  const message = `stdout could not be written: ${error.message}`;
  const isFull = error.code === "ENOSPC" || error.code === "EDQUOT";
  const failure = isFull ? new YarrowError("YARROW_DISK_SPACE_LOW", message, { cause: error }) : new Error(message);
  process.stderr.write(describeFailure(failure, false));
  process.exit(EXIT_CODES.failed);
}
