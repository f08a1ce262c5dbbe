/**
 * Formats errors for stderr, with their code, message and hint, and maps them to exit codes. Stack traces are printed
 * only with `YARROW_DEBUG=1`.
 */
import { YarrowError, messageOf } from "@yarrow/core/command";
import { EXIT_CODES } from "./exit-code.ts";
import type { ExitCode } from "./exit-code.ts";
import { paint, printable, safeLines } from "./terminal/paint.ts";

/** An error whose message has several lines. In any other message, a line feed is part of a quoted value. */
export class MultilineError extends YarrowError {
  constructor(code: YarrowError["code"], lines: readonly string[]) {
    super(code, lines.map(printable).join("\n"));
  }
}

/**
 * Returns the text for an error, ending in a newline. `debug` adds the stack and the causes. A message may quote names
 * that users chose, so its control characters are escaped here.
 */
export function describeFailure(error: unknown, debug: boolean): string {
  const lines: string[] = [];
  if (error instanceof YarrowError) {
    // That advice is for programs that embed a peer.
    const message = error.message.replace(/; with hot reloading .*/, "");
    const escaped = error instanceof MultilineError ? message : printable(message);
    lines.push(`${paint("yarrow:", "bold")} ${paint(error.code, "red")} ${escaped}`);
    for (const { base, current, written, line } of error.words ?? []) {
      const [was, now, yours, where] = [base, current, written, line].map((text) => printable(JSON.stringify(text)));
      lines.push(`  ${was} is now ${now}, and you wrote ${yours}${line === "" ? "" : ` in ${where}`}`);
    }
    if (error.hint !== undefined) lines.push(`  ${paint("hint:", "cyan")} ${printable(error.hint)}`);
  } else {
    const message = printable(messageOf(error));
    lines.push(`${paint("yarrow:", "bold")} ${paint("unexpected error:", "red")} ${message}`);
    if (!debug)
      lines.push(`  ${paint("hint:", "cyan")} Run the command again with YARROW_DEBUG=1 to see the stack trace.`);
  }
  if (debug) {
    for (let cause: unknown = error; cause instanceof Error; cause = cause.cause) {
      const { message, stack = message } = cause;
      lines.push(safeLines(stack.replace(message, () => printable(message))));
    }
  }
  return `${withoutSecrets(lines.join("\n"))}\n`;
}

/**
 * Redacts invitations, tokens and private keys. A message may quote a secret that was passed to the wrong option, and
 * service managers log it.
 */
function withoutSecrets(text: string): string {
  return text
    .replaceAll(/yarrow-[\w-]{64,}/g, "yarrow-…")
    .replaceAll(/eyJ[\w-]+\.[\w-]+\.[\w-]+/g, "eyJ…")
    .replaceAll(/(-----BEGIN [A-Z ]*PRIVATE KEY-----)[\s\S]+/g, "$1 …");
}

/** Creates the error for an invalid command line (exit code 2). */
export function usageError(message: string, hint?: string): YarrowError {
  return new YarrowError("YARROW_USAGE", message, hint === undefined ? {} : { hint });
}

/** Whether the peer did not answer, so that it is unknown how far a request has got. */
export function isPeerLost(error: unknown): boolean {
  return error instanceof YarrowError && error.code === "YARROW_PEER_UNREACHABLE";
}

/** Maps an error to its exit code. */
export function exitCodeOf(error: unknown): ExitCode {
  if (!(error instanceof YarrowError)) return EXIT_CODES.failed;
  switch (error.code) {
    case "YARROW_USAGE":
    case "YARROW_CONFIG_INVALID":
    case "YARROW_QUERY_INVALID":
    case "YARROW_SPACE_REQUIRED":
      return EXIT_CODES.usage;
    case "YARROW_PEER_NOT_RUNNING":
      return EXIT_CODES.notRunning;
    default:
      return EXIT_CODES.failed;
  }
}
