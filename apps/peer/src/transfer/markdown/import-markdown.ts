/** `yarrow import --format markdown` or `text`: sends a folder's Markdown files to the peer, which decides what to store. */
import { statSync } from "node:fs";
import { join } from "node:path";
import { YarrowError, messageOf } from "@yarrow/core/command";
import type { ResultOf } from "@yarrow/core/command";
import { withPeer } from "../../control.ts";
import type { ControlClient, PeerTarget } from "../../control.ts";
import type { ExitCode } from "../../exit-code.ts";
import { usageError } from "../../failure.ts";
import { createProgressBar } from "../../terminal/progress-bar.ts";
import { count } from "../../terminal/quantity.ts";
import { AT_ONCE, importConcurrently } from "../import-concurrently.ts";
import { Findings } from "./findings.ts";
import { readMarkdown, walkFolder } from "./read-folder.ts";
import { keepHeapSmall } from "./small-heap.ts";

export interface MarkdownImportOptions extends PeerTarget {
  readonly format?: "markdown" | "text";
  readonly prefix?: string;
  readonly into?: string;
  readonly root?: string;
  readonly replace?: true;
  readonly lossy?: true;
  readonly lineBreaks?: true;
  readonly dryRun?: true;
  readonly json?: boolean | undefined;
  readonly timeout: number;
}

interface MarkdownFile {
  readonly file: string;
  readonly name: string;
  readonly text: string;
}

interface Totals {
  created: number;
  replaced: number;
  equal: number;
  /** The stored files in which a line end became a space. */
  joined: number;
}

type Answer = ResultOf<"PUT /import/{name}">;

const REASONS = {
  differs: "the document exists with other content; --replace overwrites it",
  deleted: "the document was deleted or renamed; --into imports it under another name",
  erased: "the document was erased",
  lossy: "it cannot be stored exactly; --lossy stores the closest match",
} as const;

/** Errors that concern one file, after which the import continues. */
const OF_ONE_FILE: readonly string[] = [
  "YARROW_NAME_INVALID",
  "YARROW_CONTENT_INVALID",
  "YARROW_CONFIG_INVALID",
  "YARROW_UPDATE_TOO_LARGE",
  "YARROW_DOCUMENT_TOO_LARGE",
  "YARROW_DOCUMENT_CHANGED",
  "YARROW_DOCUMENT_DELETED",
  "YARROW_DOCUMENT_QUARANTINED",
  "YARROW_WRITE_REFUSED",
  "YARROW_LOAD_REFUSED",
  "YARROW_SPACE_UNKNOWN",
  "YARROW_SPACE_MISMATCH",
  "YARROW_SPACE_AWAY",
] satisfies YarrowError["code"][];

export async function importMarkdown(folder: string, options: MarkdownImportOptions): Promise<ExitCode> {
  const { prefix = "", into = "", dryRun = false, json = false } = options;
  keepHeapSmall();
  const total = await countFiles(folder, options);
  const bar = createProgressBar(json);
  const findings = new Findings(json, bar);
  const totals: Totals = { created: 0, replaced: 0, equal: 0, joined: 0 };
  let inexactFiles = 0;

  async function* readFiles(): AsyncGenerator<MarkdownFile, void> {
    let done = 0;
    for await (const entry of walkFolder(folder, prefix)) {
      const { file } = entry;
      const name = into + entry.name;
      if (entry.kind === "ignored") findings.add("ignored", { file, reason: entry.reason });
      else if (entry.kind === "failed") findings.add("leftOut", { name, file, reason: entry.reason });
      else {
        bar.at(dryRun ? "checking files" : "importing files", done++, total);
        const text = await readMarkdown(join(folder, file)).catch((error: unknown) =>
          findings.add("leftOut", { name, file, reason: messageOf(error) }),
        );
        if (text !== undefined) yield { file, name, text };
      }
    }
  }

  const importFile = async (peer: ControlClient, markdown: MarkdownFile): Promise<void> => {
    const { name, file } = markdown;
    try {
      const answer = await send(peer, markdown, options);
      if (answer.outcome === "lossy") inexactFiles += 1;
      record(answer, markdown, totals, findings);
    } catch (error) {
      if (!(error instanceof YarrowError && OF_ONE_FILE.includes(error.code))) throw error;
      findings.add("leftOut", { name, file, reason: error.message });
    }
  };

  try {
    await withPeer({ ...options, atOnce: AT_ONCE }, (peer) =>
      importConcurrently(
        readFiles(),
        (file) => importFile(peer, file),
        ({ text }) => text.length,
      ),
    ).finally(() => bar.end());
  } catch (error) {
    const stored = totals.created + totals.replaced;
    if (stored > 0 && !dryRun)
      process.stderr.write(
        `imported ${count(stored, "file")} before the failure; run the command again for the rest\n`,
      );
    throw error;
  }
  if (totals.joined > 0 && !json) process.stderr.write(joinedNote(totals.joined));
  if (inexactFiles > 0 && !json) process.stderr.write(skippedNote(inexactFiles));
  const summary = `${totals.created} created, ${totals.replaced} replaced, ${totals.equal} equal`;
  return findings.report(totals, dryRun ? `dry run: ${summary}` : summary);
}

/** Errors: YARROW_USAGE if there is nothing to import. */
async function countFiles(folder: string, { format, prefix = "" }: MarkdownImportOptions): Promise<number> {
  const found = statSync(folder, { throwIfNoEntry: false });
  if (found === undefined && folder !== "-") throw usageError(`${folder} does not exist`);
  if (found?.isDirectory() !== true) {
    const hint = "Unpack an archive first. To store a single file, use `yarrow write`.";
    throw usageError(`--format ${format} needs a folder, and ${folder} is not one`, hint);
  }
  let total = 0;
  for await (const { kind } of walkFolder(folder, prefix)) if (kind !== "ignored") total += 1;
  if (total > 0) return total;
  const selection = prefix === "" ? "" : ` whose names start with ${prefix}`;
  const hint = "Only files that end with .md or .markdown are read, and no hidden files or symbolic links.";
  throw usageError(`${folder} contains no Markdown files${selection}`, hint);
}

function send(peer: ControlClient, { name, text }: MarkdownFile, options: MarkdownImportOptions): Promise<Answer> {
  const { format, root, replace, lossy, lineBreaks, dryRun, timeout: timeoutMs } = options;
  const query = { format, root, replace, lossy, lineBreaks, dryRun, timeoutMs };
  return peer.ask("PUT /import/{name}", { name, query, body: text, headers: { "content-type": "text/markdown" } });
}

function record(answer: Answer, { name, file }: MarkdownFile, totals: Totals, findings: Findings): void {
  const { outcome, warnings, notes = [], joinsLines } = answer;
  const differences = warnings.map(describe);
  switch (outcome) {
    case "created":
    case "replaced":
    case "equal":
      totals[outcome] += 1;
      if (joinsLines && outcome !== "equal") totals.joined += 1;
      if (notes.length > 0)
        findings.add("notes", {
          name,
          file,
          reason: "the document has parts of it in another form",
          differences: notes.map(describe),
        });
      if (differences.length === 0) return;
      return findings.add("lossy", { name, file, reason: "the document has the closest match", differences });
    case "lossy":
      return findings.add("leftOut", { name, file, reason: REASONS.lossy, differences });
    case "differs":
    case "deleted":
    case "erased":
      return findings.add("leftOut", { name, file, reason: REASONS[outcome] });
  }
}

function describe({ line, message }: Answer["warnings"][number]): string {
  return `line ${line}: ${message}`;
}

function skippedNote(files: number): string {
  return `skipped ${count(files, "file")} that rich text cannot hold; --format text imports files unchanged, as plain text\n`;
}

function joinedNote(files: number): string {
  return (
    `in ${count(files, "file")}, the lines of a paragraph are joined with spaces, as in CommonMark; ` +
    "--line-breaks keeps them apart, as Obsidian shows them\n"
  );
}
