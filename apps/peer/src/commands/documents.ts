/** `yarrow documents`: lists documents, sorted by name. */
import type { DocumentInfo } from "@yarrow/core";
import type { Command } from "commander";
import { withPeer } from "../control.ts";
import type { ControlClient } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { endWithReader, print, printLine } from "../stdout.ts";
import { ink, printable } from "../terminal/paint.ts";
import { count, formatBytes, formatInstant } from "../terminal/quantity.ts";
import { formatTable } from "../terminal/table.ts";
import type { Column } from "../terminal/table.ts";
import { peerOptions } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

interface DocumentsOptions extends ControlOptions {
  readonly prefix?: string;
  readonly deleted?: true;
}

const PAGE_DOCUMENTS = 500;

const COLUMNS: readonly Column[] = [
  { title: "NAME" },
  { title: "STATE" },
  { title: "INCARNATION", align: "right" },
  { title: "SIZE", align: "right" },
  { title: "CHANGED" },
  { title: "FINGERPRINT" },
];

export function defineDocuments(command: Command, end: (code: ExitCode) => void): void {
  command
    .description("List the documents of a running peer, sorted by name.")
    .option("--prefix <text>", "list only names that start with this prefix")
    .option("--deleted", "include deleted documents")
    .action(async (options: DocumentsOptions) => end(await listDocuments(options)));
  peerOptions(command);
  addHelp(command, ...helpText);
}

const helpText: readonly Block[] = [
  "With --json: {documents[{name, state, incarnation, fingerprint, bytes, changedAt}]}.",
  examples("yarrow documents --data ./a", "yarrow documents --data ./a --prefix notes/ --json"),
];

async function listDocuments(options: DocumentsOptions): Promise<ExitCode> {
  endWithReader();
  return withPeer(options, async (peer) => {
    if (options.json) await printAsJson(pages(peer, options));
    else await printAsTables(pages(peer, options), options.prefix);
    return EXIT_CODES.good;
  });
}

async function* pages(peer: ControlClient, options: DocumentsOptions): AsyncIterable<readonly DocumentInfo[]> {
  const wanted = { prefix: options.prefix ?? "", deleted: options.deleted ?? false, limit: PAGE_DOCUMENTS };
  let after: string | undefined;
  for (;;) {
    const page = await peer.documents(after === undefined ? wanted : { ...wanted, after });
    if (page.length > 0) yield page;
    after = page.at(-1)?.name;
    if (page.length < PAGE_DOCUMENTS) return;
  }
}

/** Streams `{"documents":[…]}` page by page, because the list may not fit in memory. */
async function printAsJson(documents: AsyncIterable<readonly DocumentInfo[]>): Promise<void> {
  let separator = "";
  await print('{"documents":[');
  for await (const page of documents) {
    await print(separator + page.map((document) => JSON.stringify(document)).join(","));
    separator = ",";
  }
  await printLine("]}");
}

/** Prints one table per page, with columns sized for that page. */
async function printAsTables(
  documents: AsyncIterable<readonly DocumentInfo[]>,
  prefix: string | undefined,
): Promise<void> {
  let total = 0;
  for await (const page of documents) {
    const table = formatTable(COLUMNS, page.map(rowOf));
    await printLine(total === 0 ? table : table.slice(table.indexOf("\n") + 1));
    total += page.length;
  }
  if (total === 0)
    await printLine(prefix === undefined ? "no documents yet" : `no document name starts with "${printable(prefix)}"`);
  else await printLine(ink(count(total, "document"), "dim"));
}

function rowOf(document: DocumentInfo): string[] {
  return [
    printable(document.name),
    stateOf(document),
    String(document.incarnation),
    formatBytes(document.bytes),
    formatInstant(document.changedAt),
    document.fingerprint.slice(0, 12),
  ];
}

function stateOf({ state, unreadable, incomplete }: DocumentInfo): string {
  if (unreadable || incomplete) return ink(unreadable ? "unreadable" : "incomplete", "red");
  return state === "alive" ? state : ink(state, "yellow");
}
