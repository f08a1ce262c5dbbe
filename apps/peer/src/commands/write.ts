/** `yarrow write`: replaces the content of a root with Markdown, JSON or text from a file or standard input. */
import { readFile } from "node:fs/promises";
import { extname } from "node:path";
import { buffer } from "node:stream/consumers";
import { COPIES_MAX, YarrowError, decodeSavedText } from "@yarrow/core/command";
import { Option } from "commander";
import type { Command } from "commander";
import { withPeer } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { usageError } from "../failure.ts";
import { print, printJson, printLine } from "../stdout.ts";
import { printable, safeLines } from "../terminal/paint.ts";
import { choiceOption, durationArgument, peerOptions, wholeArgument } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

const FORMATS = ["markdown", "prosemirror", "json", "merge-patch", "text", "delta"] as const;

interface WriteOptions extends ControlOptions {
  readonly format?: (typeof FORMATS)[number];
  readonly root?: string;
  readonly base?: string;
  readonly overwrite?: boolean;
  readonly shared?: boolean;
  readonly check: boolean;
  readonly lossy?: boolean;
  readonly dryRun?: boolean;
  readonly copies?: number;
  readonly timeout: number;
}

/** For `.json`, the peer tells ProseMirror JSON from plain JSON. */
const MEDIA_TYPES: Readonly<Record<string, string>> = {
  ".md": "text/markdown",
  ".markdown": "text/markdown",
  ".json": "application/json",
  ".txt": "text/plain",
};

export function defineWrite(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Replace the content of a document's root with Markdown, ProseMirror JSON, a Quill Delta, JSON or text, creating the document " +
        "if needed. Only the differences are written, as an ordinary edit.",
    )
    .argument("<name>", "document name (not URL-encoded)")
    .argument("<file>", "file with the new content, or - for standard input")
    .addOption(
      choiceOption("--format <format>", "read the content in this format (default: by file extension)", FORMATS, {
        md: "markdown",
        tiptap: "prosemirror",
        patch: "merge-patch",
        txt: "text",
      }),
    )
    .option("--root <name>", "write this root (default: the only root that fits the format)")
    .option("--base <base>", "preserve edits made since this base (from `yarrow show --json`) or version")
    .option("--overwrite", "replace existing content without --base, including edits that you have not seen")
    .option("--shared", "store nested JSON as shared types, so that concurrent writes merge by field")
    .option("--no-check", "skip the check against the peer's editor schema")
    .option("--lossy", "store the closest match for Markdown that the editor cannot represent, with warnings")
    .option("--dry-run", "store nothing, and print the content that the write would leave")
    .addOption(
      new Option(
        "--copies <n>",
        "wait until this many other peers have stored the edit (default: the peer's --copies setting)",
      ).argParser(wholeArgument(0, COPIES_MAX)),
    )
    .addOption(
      new Option("--timeout <duration>", "stop waiting for other peers after this time")
        .argParser(durationArgument)
        .default(10_000, "10s"),
    )
    .action(async (name: string, file: string, options: WriteOptions) => end(await write(name, file, options)));
  peerOptions(command);
  addHelp(command, ...helpText);
}

const helpText: readonly Block[] = [
  "Replacing existing content needs --base, or else --overwrite. Files may be UTF-8, or UTF-16 with a byte order mark, and line endings are converted to line feeds.",
  "With --json: {name, root, changed, token, baseBefore, baseAfter}, warnings[{line, message}] if Markdown was stored differently, and content with --dry-run. If someone has changed the same words since --base: {name, code, words[{base, current, written, line, column}]}.",
  examples(
    "yarrow write handbook/rules rules.md --data ./a",
    ["yarrow show plan --data ./a --format markdown --json > read.json", "read the content and its base"],
    'jq -j .content read.json | sed s/draft/final/ | yarrow write plan - --format markdown --base "$(jq -r .base read.json)" --data ./a',
    `echo '{"status":"done"}' | yarrow write plan - --format merge-patch --shared --root meta --data ./a`,
  ),
];

async function write(name: string, file: string, options: WriteOptions): Promise<ExitCode> {
  const { format, root, base, overwrite, shared, check, lossy, dryRun, copies, timeout: timeoutMs } = options;
  const type = format === undefined ? MEDIA_TYPES[extname(file).toLowerCase()] : "text/plain";
  if (type === undefined)
    throw usageError(
      `cannot tell the format of ${printable(describeFile(file))}`,
      `Add --format with one of ${FORMATS.join(", ")}. To add a line of text, use \`yarrow append\`.`,
    );
  const body = await readContent(file);
  const query = { root, base, shared, dryRun, copies, timeoutMs };
  const listWords = async (error: unknown): Promise<never> => {
    if (options.json && error instanceof YarrowError && error.words !== undefined)
      await printJson({ name, code: error.code, words: error.words });
    throw error;
  };
  return withPeer(options, async (peer) => {
    const written = await (
      format === "merge-patch"
        ? peer.ask("PATCH /documents/{name}", { name, query, body, headers: { "content-type": "application/json" } })
        : peer.ask("PUT /documents/{name}", {
            name,
            query: {
              ...query,
              overwrite,
              check,
              lossy,
              format: format ?? (type === "text/plain" ? "text" : undefined),
            },
            body,
            headers: { "content-type": type },
          })
    ).catch(listWords);
    const { changed, token, others, warnings, content, baseBefore, baseAfter } = written;
    const target = `the root "${printable(written.root ?? "")}" of ${printable(name)}`;
    if (others.length > 0)
      process.stderr.write(`${target} is new; an editor bound to ${printable(others.join(" or "))} will not show it\n`);
    for (const { line, message } of options.json ? [] : (warnings ?? []))
      process.stderr.write(`line ${line}: ${printable(message)}\n`);
    if (options.json)
      await printJson({ name, root: written.root, changed, token, warnings, content, baseBefore, baseAfter });
    else if (dryRun === true) await printContent(content);
    else await printLine(changed === true ? `wrote ${target}` : `${target} is unchanged`);
    return EXIT_CODES.good;
  });
}

async function printContent(content: unknown): Promise<void> {
  if (typeof content !== "string") await printJson(content);
  else await print(process.stdout.isTTY ? safeLines(content) : content);
}

async function readContent(file: string): Promise<string> {
  const bytes = await (file === "-" ? buffer(process.stdin) : readFile(file)).catch((cause: Error) => {
    throw new YarrowError("YARROW_CONTENT_INVALID", `cannot read ${describeFile(file)}: ${cause.message}`, { cause });
  });
  return decodeSavedText(bytes, { name: describeFile(file) });
}

function describeFile(file: string): string {
  return file === "-" ? "standard input" : file;
}
