/** `yarrow copy` and `yarrow rename`, which take the same arguments. */
import { Option } from "commander";
import type { Command } from "commander";
import { withPeer } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { printJson, printLine } from "../stdout.ts";
import { printable } from "../terminal/paint.ts";
import { durationArgument, peerOptions, wholeArgument } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { examples, addHelp } from "./help.ts";

interface CopyCommandOptions extends ControlOptions {
  readonly copies?: number;
  readonly timeout: number;
}

const TIMEOUT_MS = 10_000;
const ACTIONS = {
  copied: "POST /copy/{name}",
  renamed: "POST /rename/{name}",
} as const;
const OUTPUT = "With --json: {from, to, token}. Exit code 1: the source does not exist, or the target already does.";

export function defineCopy(command: Command, end: (code: ExitCode) => void): void {
  command.description("Copy a document's current content to a new name. The copy has no deleted text and no history.");
  define(command, "copied", end);
  addHelp(command, OUTPUT, examples("yarrow copy templates/offer offers/acme --data ./a"));
}

export function defineRename(command: Command, end: (code: ExitCode) => void): void {
  command.description(
    "Rename a document on all peers: write it under the new name, then delete the old one. Editors that have the old name " +
      "open are disconnected, and edits that other peers accept in the meantime are forwarded to the new name.",
  );
  define(command, "renamed", end);
  addHelp(
    command,
    `If the command is interrupted, both names may exist. Run it again to finish. ${OUTPUT}`,
    examples("yarrow rename notes/untitled notes/results --data ./a"),
  );
}

function define(command: Command, action: keyof typeof ACTIONS, end: (code: ExitCode) => void): void {
  command
    .argument("<from>", "name of the existing document (not URL-encoded)")
    .argument("<to>", "the new name, which must not exist")
    .option("--copies <n>", "wait until this many other peers have the new document", wholeArgument(0, 1_000))
    .addOption(
      new Option("--timeout <duration>", "wait this long for the new document to be stored")
        .argParser(durationArgument)
        .default(TIMEOUT_MS, "10s"),
    )
    .action(async (from: string, to: string, options: CopyCommandOptions) => {
      await withPeer(options, async (peer) => {
        const query = { to, copies: options.copies, timeoutMs: options.timeout };
        const { token } = await peer.ask(ACTIONS[action], { name: from, query });
        if (options.json) await printJson({ from, to, token });
        else await printLine(`${action} ${printable(from)} to ${printable(to)}`);
      });
      end(EXIT_CODES.good);
    });
  peerOptions(command);
}
