/** `yarrow delete`: deletes a document on all peers. It does not ask for confirmation, so that scripts can use it. */
import { COPIES_MAX } from "@yarrow/core/command";
import type { Command } from "commander";
import { withPeer } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { printJson, printLine } from "../stdout.ts";
import { printable } from "../terminal/paint.ts";
import { missingDocument } from "./missing-document.ts";
import { durationArgument, peerOptions, wholeArgument } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

interface DeleteOptions extends ControlOptions {
  readonly copies?: number;
  readonly timeout?: number;
}

const TIMEOUT_MS = 10_000;

export function defineDelete(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Delete a document on this peer, and on every other peer as soon as it is reachable. Editors that have it open are " +
        "disconnected. You can create a new document with the same name later; the old content does not reappear in it.",
    )
    .argument("<name>", "document name (not URL-encoded)")
    .option(
      "--copies <n>",
      "wait until this many other peers have the deletion (default: the peer's --copies setting)",
      wholeArgument(0, COPIES_MAX),
    )
    .option("--timeout <duration>", "stop waiting for other peers after this time (default: 10s)", durationArgument)
    .action(async (name: string, options: DeleteOptions) => end(await deleteDocument(name, options)));
  peerOptions(command);
  addHelp(command, ...helpText);
}

const helpText: readonly Block[] = [
  "A deletion wins over concurrent edits on other peers. With --json: {name, deleted}. Exit code 1: the document does not exist or is already deleted.",
  "If too few peers confirm in time, the command fails with YARROW_COPIES_MISSING. The document is still deleted on this peer.",
  examples("yarrow delete notes/today --data ./a"),
];

async function deleteDocument(name: string, options: DeleteOptions): Promise<ExitCode> {
  return withPeer(options, async (peer) => {
    const deleted = await peer.delete(name, { copies: options.copies, timeoutMs: options.timeout ?? TIMEOUT_MS });
    if (options.json) await printJson({ name, deleted });
    else if (deleted)
      await printLine(`deleted ${printable(name)}; linked peers delete it now, others when they reconnect`);
    else throw await missingDocument(peer, name, `document "${printable(name)}" does not exist or is already deleted`);
    return deleted ? EXIT_CODES.good : EXIT_CODES.failed;
  });
}
