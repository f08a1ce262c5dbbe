/** The entry point of the command line. `bin/yarrow.js` imports it after checking the Node version. */
import { CommanderError } from "commander";
import { unfinishedBy } from "./commands/all.ts";
import { EXIT_CODES } from "./exit-code.ts";
import type { ExitCode } from "./exit-code.ts";
import { createProgram } from "./program.ts";
import { endWithTerminal, sayIfStopped } from "./signals.ts";
import { hasStdoutFailed, watchOutputs } from "./stdout.ts";

/** Runs a command, prints its output and errors, and returns the exit code. `words` excludes the program name. */
export async function runCommandLine(words: readonly string[]): Promise<ExitCode> {
  watchOutputs();
  endWithTerminal();
  let exitCode: ExitCode = EXIT_CODES.good;
  const program = await createProgram(words, (code) => {
    exitCode = code;
  });
  const unfinished = unfinishedBy(words);
  const release = unfinished === undefined ? undefined : sayIfStopped(unfinished);
  // Error handling is imported on demand, so that a successful command starts faster.
  try {
    if (words.some((word, index) => word.startsWith("--") && words[index + 1]?.startsWith("--")))
      (await import("./usage.ts")).refuseMissingValue(program, words);
    const odd = words.find((word) => word.includes("\uFFFD"));
    if (odd !== undefined) (await import("./garbled-words.ts")).refuseIfGarbled(odd);
    if (words.length === 0) {
      const { MultilineError } = await import("./failure.ts");
      throw new MultilineError("YARROW_USAGE", ["missing command", "", ...program.helpInformation().split("\n")]);
    }
    await program.parseAsync([...words], { from: "user" });
    return exitCode;
  } catch (error) {
    if (hasStdoutFailed()) return EXIT_CODES.failed;
    // Commander throws for `--help` and `--version` too, once they are printed.
    if (error instanceof CommanderError && error.exitCode === 0) return EXIT_CODES.good;
    const failure =
      error instanceof CommanderError ? (await import("./usage.ts")).failureOf(error, program, words) : error;
    if (failure === undefined) return EXIT_CODES.good;
    const { describeFailure, exitCodeOf, isPeerLost } = await import("./failure.ts");
    process.stderr.write(describeFailure(failure, isDebugging()));
    if (unfinished !== undefined && isPeerLost(failure)) process.stderr.write(`yarrow: ${unfinished}\n`);
    return exitCodeOf(failure);
  } finally {
    release?.();
  }
}

function isDebugging(): boolean {
  const value = process.env["YARROW_DEBUG"];
  return value !== undefined && value !== "" && value !== "0";
}
