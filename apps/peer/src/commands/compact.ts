/** `yarrow compact`: merges each document's update log into a snapshot now, instead of in the background. */
import type { Command } from "commander";
import type { ExitCode } from "../exit-code.ts";
import { count, formatBytes } from "../terminal/quantity.ts";
import { withSpinner } from "../terminal/spinner.ts";
import { reportOnPeer } from "./each-space.ts";
import { peerOptions } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

export function defineCompact(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Merge each document's update log into a snapshot. A peer does this automatically; run it before a backup or after a " +
        "large import. History within the `serve --history` period is kept.",
    )
    .action(async (options: ControlOptions) => end(await compact(options)));
  peerOptions(command);
  addHelp(command, ...helpText);
}

const helpText: readonly Block[] = [
  "With --json: {documents, bytesBefore, bytesAfter}.",
  examples("yarrow compact --data ./a"),
];

async function compact(options: ControlOptions): Promise<ExitCode> {
  return reportOnPeer(options, async (peer) => {
    const json = await withSpinner("compacting", peer.compact());
    const sizes = `${formatBytes(json.bytesBefore)} before, ${formatBytes(json.bytesAfter)} after`;
    return { json, text: `compacted ${count(json.documents, "document")}: ${sizes}` };
  });
}
