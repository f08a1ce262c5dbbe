/** `yarrow compact`: merges each document's update log into a snapshot now, and shrinks the files. */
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
      "Merge each document's update log into a snapshot, and return free space in the data folder to the file system. " +
        "The peer keeps serving. History within the `serve --history` period is kept.",
    )
    .action(async (options: ControlOptions) => end(await compact(options)));
  peerOptions(command);
  addHelp(command, ...helpText);
}

const helpText: readonly Block[] = [
  "With --json: {documents, bytesBefore, bytesAfter, fileBytesBefore, fileBytesAfter, warnings}.",
  examples("yarrow compact --data ./a"),
];

async function compact(options: ControlOptions): Promise<ExitCode> {
  return reportOnPeer(options, async (peer) => {
    const json = await withSpinner("compacting", peer.compact());
    const lines = [
      `compacted ${count(json.documents, "document")}: ${sizes(json.bytesBefore, json.bytesAfter)}`,
      `database files: ${sizes(json.fileBytesBefore, json.fileBytesAfter)}`,
      ...json.warnings,
    ];
    return { json, text: lines.join("\n") };
  });
}

function sizes(before: number, after: number): string {
  return `${formatBytes(before)} before, ${formatBytes(after)} after`;
}
