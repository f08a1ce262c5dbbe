/** `yarrow revoke`: ends sessions and tokens on all peers. */
import type { Command } from "commander";
import { withPeer } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { printJson, printLine } from "../stdout.ts";
import { note } from "../terminal/note.ts";
import { addHelp, examples } from "./help.ts";
import type { Block } from "./help.ts";
import { instantOption, peerOptions } from "./options.ts";
import type { ControlOptions } from "./options.ts";

interface RevokeOptions extends ControlOptions {
  readonly user?: string;
  readonly name?: string;
  readonly prefix?: string;
  readonly before?: number;
}

export function defineRevoke(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Revoke access on all peers. Matching sessions are authorized again, and matching tokens (JWT) that were issued " +
        "earlier expire. Without options, this applies to all users and documents.",
    )
    .option("--user <name>", "revoke only for this user")
    .option("--name <name>", "revoke only for this document")
    .option("--prefix <prefix>", "revoke only for documents whose names start with this")
    .addOption(instantOption(command, "--before <time>", "expire tokens issued before this time (default: now)"))
    .action(async (options: RevokeOptions) => end(await revoke(options)));
  peerOptions(command);
  addHelp(command, ...helpText);
}

const helpText: readonly Block[] = [
  "Withdraw the right in your application first, or the user returns with a new token. Prints a consistency token. With --json: {token}.",
  examples("yarrow revoke --user ann --data ./a", "yarrow revoke --prefix team/7/ --data ./a"),
];

function revoke(options: RevokeOptions): Promise<ExitCode> {
  const { user, name, prefix, before, json } = options;
  return withPeer(options, async (peer) => {
    const { token } = await peer.ask("POST /revoke", { body: { user, name, prefix, before } });
    await (json ? printJson({ token }) : printLine(token));
    if (!json) note("revoked; linked peers apply it now, others when they reconnect");
    return EXIT_CODES.good;
  });
}
