/**
 * `yarrow erase`: takes a document away with its past. It asks nothing: a script must be able to use it.
 */
import type { ResultOf } from "@yarrow/core/command";
import type { Command } from "commander";
import { YarrowError } from "@yarrow/core/command";
import { withPeer } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { printJson, printLine } from "../stdout.ts";
import { printable } from "../terminal/paint.ts";
import { count } from "../terminal/quantity.ts";
import { withSpinner } from "../terminal/spinner.ts";
import { missingDocument } from "./missing-document.ts";
import { peerOptions } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { examples, teach } from "./teach.ts";
import type { Block } from "./teach.ts";

type Report = ResultOf<"POST /erase/{name}">;
type OtherPeer = Report["peers"][number];

export function defineErase(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Deletes a document for good, with its past, here and on every peer; also one that was deleted before. Ends when nothing " +
        "of it is left in the files of this peer, and tells what it did not reach. The name stays.",
    )
    .argument("<name>", "name of the document, decoded")
    .action(async (name: string, options: ControlOptions) => end(await erase(name, options)));
  peerOptions(command);
  teach(command, ...lesson);
}

const lesson: readonly Block[] = [
  "It cannot be taken back, and wins against whatever others write under that name until they hear of it. Run it again whenever you like.",
  "With --json: {name, was, archive{url, objects}, peers[{peerId, url, state}], backups[]}. Exit code 1: nothing ever had that name, or a backup or another program has read the database for two minutes; then it is done as soon as that ends.",
  examples("yarrow erase notes/private --data ./a"),
];

async function erase(name: string, options: ControlOptions): Promise<ExitCode> {
  return withPeer(options, async (peer) => {
    const asked = peer.ask("POST /erase/{name}", { name }).catch(async (error: unknown) => {
      const isMissing = error instanceof YarrowError && error.code === "YARROW_DOCUMENT_NOT_FOUND";
      throw isMissing ? await missingDocument(peer, name, error.message) : error;
    });
    const report = await withSpinner("erasing", asked);
    if (options.json) await printJson({ name, ...report });
    else for (const line of describe(name, report)) await printLine(line);
    return EXIT_CODES.good;
  });
}

function describe(name: string, { was, archive, peers, backups }: Report): string[] {
  const having = (state: OtherPeer["state"]): string[] =>
    peers.filter((peer) => peer.state === state).map(({ peerId, url }) => printable(url ?? peerId ?? ""));
  const [told, older, away] = [having("told"), having("older"), having("away")];
  const again = was === "erased" ? "; it had been erased before" : "";
  return [
    `erased ${printable(name)}: nothing of it is left in the files of this peer${again}`,
    ...(archive === null ? [] : [describeArchive(archive)]),
    ...(told.length > 0
      ? [`${count(told.length, "linked peer")} ${told.length === 1 ? "erases" : "erase"} it, too`]
      : []),
    ...away.map((peer) => `not reached yet: ${peer} erases it when it is linked again`),
    ...older.map(
      (peer) => `not erased: ${peer}, whose release only deletes it; it is erased there once that is upgraded`,
    ),
    ...backups.map((file) => `not erased: backup ${printable(file)}, which may hold it`),
    ...(backups.length > 0 ? ["other backups and exports may hold it, too: this peer does not know them all"] : []),
  ];
}

function describeArchive({ url, objects }: NonNullable<Report["archive"]>): string {
  if (objects === null)
    return `not reached yet: the archive ${printable(url)}; that is away or slow, and the peer goes on until it is taken out`;
  const found = objects === 0 ? "holds nothing of it" : `held it in ${count(objects, "object")}, and does no more`;
  return `the archive ${printable(url)} ${found}; the peer looks again in ten minutes`;
}
