/**
 * Writes command results to stdout, with backpressure.
 *
 * A reader that closes the pipe changes no verdict: the command finishes silently, with its own exit code. There are two
 * exceptions. A long listing ends at once (`endWithReader`), and a copy of data fails (`printCopy`).
 */
import { setImmediate } from "node:timers/promises";
import { EXIT_CODES } from "./exit-code.ts";

let isEnding = false;
let isListing = false;

/** Writes, and waits if the reader is slow. */
export async function print(chunk: string | Uint8Array): Promise<void> {
  await write(chunk);
}

/** Prints data that the reader is to keep. Errors: YARROW_BACKUP_FAILED if the reader has gone. */
export async function printCopy(chunk: string | Uint8Array): Promise<void> {
  // A file or a fast reader takes each write at once. Without a turn of the event loop, Ctrl-C would go unnoticed.
  if (await write(chunk)) return setImmediate();
  const { YarrowError } = await import("@yarrow/core/command");
  throw new YarrowError("YARROW_BACKUP_FAILED", "stdout was closed by its reader, so the output is incomplete");
}

export async function printLine(text: string): Promise<void> {
  await print(`${text}\n`);
}

/** One JSON value on one line. */
export async function printJson(value: unknown): Promise<void> {
  await printLine(JSON.stringify(value));
}

/** Call it before a command runs. A failure of stderr cannot be reported anywhere. */
export function watchOutputs(): void {
  isListing = false;
  process.stdout.off("error", onStdoutError).on("error", onStdoutError);
  process.stderr.off("error", ignore).on("error", ignore);
}

/** Makes a listing exit successfully when the reader closes the pipe, as in `yarrow documents | head`. */
export function endWithReader(): void {
  isListing = true;
}

/** Keeps a server running when stdout fails. `onError` receives the reason for each failed write. */
export function outliveReader(onError: (detail: string) => void): void {
  process.stdout.off("error", onStdoutError).on("error", (error: Error) => onError(error.message));
}

/** If true, this module is about to report the error and exit. */
export function hasStdoutFailed(): boolean {
  return isEnding;
}

/** Resolves when the system has taken the chunk, or to false if the reader has gone. */
function write(chunk: string | Uint8Array): Promise<boolean> {
  return new Promise((resolve, reject) => {
    process.stdout.write(chunk, (error) => {
      if (error && !isClosedPipe(error)) reject(error);
      else resolve(!error);
    });
  });
}

/** A parent process may connect stdout to a socket, which is reset if it is closed with unread data. */
function isClosedPipe({ code }: NodeJS.ErrnoException): boolean {
  return code === "EPIPE" || code === "ECONNRESET";
}

function ignore(): void {}

function onStdoutError(error: NodeJS.ErrnoException): void {
  if (isClosedPipe(error)) return isListing ? process.exit(EXIT_CODES.good) : undefined;
  if (!isEnding) void endWithFailure(error);
  isEnding = true;
}

/** The error arrives as an event, outside any awaited call, so it has to be reported here. */
async function endWithFailure(error: NodeJS.ErrnoException): Promise<void> {
  const { YarrowError } = await import("@yarrow/core/command");
  const { describeFailure } = await import("./failure.ts");
  const message = `stdout could not be written: ${error.message}`;
  const isFull = error.code === "ENOSPC" || error.code === "EDQUOT";
  const failure = isFull ? new YarrowError("YARROW_DISK_SPACE_LOW", message, { cause: error }) : new Error(message);
  process.stderr.write(describeFailure(failure, false));
  process.exit(EXIT_CODES.failed);
}
