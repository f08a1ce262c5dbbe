/**
 * `yarrow erase`: permanently removes a document and its history. It does not ask for confirmation, so that scripts can
 * use it.
 */
import type { ResultOf } from "@yarrow/core/command";
import type { Command } from "commander";
import { COPIES_MAX, YarrowError } from "@yarrow/core/command";
import { withPeer } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { printJson, printLine } from "../stdout.ts";
import { printable } from "../terminal/paint.ts";
import { count } from "../terminal/quantity.ts";
import { withSpinner } from "../terminal/spinner.ts";
import { missingDocument } from "./missing-document.ts";
import { peerOptions, wholeArgument } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

type Report = ResultOf<"POST /erase/{name}">;
type OtherPeer = Report["peers"][number];

interface EraseOptions extends ControlOptions {
  readonly copies?: number;
}

export function defineErase(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Permanently erase a document and its history on all peers, even if it is already deleted. The command returns when no " +
        "content is left in this peer's files, and lists the copies that it could not reach. The document's name is not erased.",
    )
    .argument("<name>", "document name (not URL-encoded)")
    .option(
      "--copies <n>",
      "wait until this many other peers have the erasure (default: the peer's --copies setting)",
      wholeArgument(0, COPIES_MAX),
    )
    .action(async (name: string, options: EraseOptions) => end(await erase(name, options)));
  peerOptions(command);
  addHelp(command, ...helpText);
}

const helpText: readonly Block[] = [
  "Erasure cannot be undone. It also removes anything that other peers write to the document before they learn of it. The command is safe to repeat.",
  "With --json: {name, was, archive{url, objects}, store, peers[{peerId, name, url, state}], backups[], removedFile, formerNames[], renamedTo[]}. Exit code 1: the document never existed, too few peers confirmed it within 10 s, or a backup or another program kept the database busy for two minutes. In the last case the erasure completes when the reader finishes.",
  examples("yarrow erase notes/private --data ./a"),
];

async function erase(name: string, options: EraseOptions): Promise<ExitCode> {
  return withPeer(options, async (peer) => {
    const query = { copies: options.copies };
    const asked = peer.ask("POST /erase/{name}", { name, query }).catch(async (error: unknown) => {
      const isMissing = error instanceof YarrowError && error.code === "YARROW_DOCUMENT_NOT_FOUND";
      throw isMissing ? await missingDocument(peer, name, error.message) : error;
    });
    const report = await withSpinner("erasing", asked);
    if (options.json) await printJson({ name, ...report });
    else for (const line of describe(name, report)) await printLine(line);
    return EXIT_CODES.good;
  });
}

function describe(
  name: string,
  { was, archive, store, peers, backups, removedFile, formerNames, renamedTo }: Report,
): string[] {
  const told = peers.filter(({ state }) => state === "told");
  const away = peers.filter(({ state }) => state !== "told").map(describePeer);
  const except = backups.some((file) => /\.damaged-[^/\\]*$/.test(file)) ? ", except those named below" : "";
  const again = was === "erased" ? "; it was already erased" : "";
  return [
    `erased ${printable(name)}: no content is left in this peer's files${except}${again}`,
    ...(removedFile ? [`removed ${printable(removedFile)}, the old file of a repair`] : []),
    ...formerNames.map((former) => `erased its history under its former name ${printable(former)}`),
    ...renamedTo.map((current) => `not erased: it was renamed, and still exists as ${printable(current)}`),
    ...(archive === null ? [] : [describeArchive(archive)]),
    ...(store ? ["pending: the application's database may contain it until this peer has its store hook again"] : []),
    ...(told.length > 0
      ? [`${count(told.length, "linked peer")} ${told.length === 1 ? "erases" : "erase"} it, too`]
      : []),
    ...away.map((peer) => `pending: ${peer} will erase it when it reconnects`),
    ...backups.map((file) => `not erased: backup ${printable(file)} may contain it`),
    ...(backups.length > 0 ? ["other backups and exports that this peer does not know about may also contain it"] : []),
  ];
}

function describePeer({ peerId, name, url }: OtherPeer): string {
  const place = printable(url ?? peerId ?? "");
  return name ? `${printable(name)} (${place})` : place;
}

function describeArchive({ url, objects }: NonNullable<Report["archive"]>): string {
  if (objects === null)
    return `pending: the archive ${printable(url)} is unreachable, slow or missing from the settings; the peer removes the document from it when it is back`;
  const found =
    objects === 0 ? "does not contain it" : `contained it in ${count(objects, "object")}, from which it was removed`;
  return `the archive ${printable(url)} ${found}; the peer checks again in ten minutes`;
}
