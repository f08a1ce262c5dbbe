/** `yarrow files`: adds, lists, downloads and removes the files of a document. */
import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import { basename, extname } from "node:path";
import { FILE_BYTES_MAX, YarrowError, fileTooLarge } from "@yarrow/core/command";
import { Option } from "commander";
import type { Command } from "commander";
import { withPeer } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { usageError } from "../failure.ts";
import { printCopy, printJson, printLine } from "../stdout.ts";
import { printable } from "../terminal/paint.ts";
import { formatBytes } from "../terminal/quantity.ts";
import { formatTable } from "../terminal/table.ts";
import type { Column } from "../terminal/table.ts";
import { addHelp, examples } from "./help.ts";
import { durationArgument, pathArgument, peerOptions } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { userName } from "./revert.ts";

interface FileOptions extends ControlOptions {
  readonly deleted?: boolean;
}

interface AddOptions extends ControlOptions {
  readonly id?: string;
  readonly filename?: string;
  readonly type?: string;
  readonly timeout: number;
}

const COLUMNS: readonly Column[] = [
  { title: "ID" },
  { title: "ADDED" },
  { title: "BY" },
  { title: "SIZE", align: "right" },
  { title: "TYPE" },
  { title: "FILENAME" },
];

/** The media types of common extensions. */
const TYPES: Readonly<Record<string, string>> = {
  ".avif": "image/avif",
  ".csv": "text/csv",
  ".gif": "image/gif",
  ".heic": "image/heic",
  ".jpeg": "image/jpeg",
  ".jpg": "image/jpeg",
  ".json": "application/json",
  ".m4a": "audio/mp4",
  ".mp3": "audio/mpeg",
  ".mp4": "video/mp4",
  ".pdf": "application/pdf",
  ".png": "image/png",
  ".svg": "image/svg+xml",
  ".txt": "text/plain",
  ".wav": "audio/wav",
  ".webm": "video/webm",
  ".webp": "image/webp",
  ".zip": "application/zip",
};

export function defineFiles(command: Command, end: (code: ExitCode) => void): void {
  command
    .description("Add, list, download and remove the files of a document. Files replicate to all peers.")
    // Options belong to the subcommands. An option here means that the subcommand is missing.
    .allowUnknownOption();
  const part = (name: string, description: string): Command =>
    command.command(name).description(description).argument("<name>", "document name (not URL-encoded)");
  const existing = (name: string, description: string): Command =>
    part(name, description).option("--deleted", "include the files of deleted documents that had this name before");
  part("add", "Add a file.")
    .argument("<file>", "the file to add, or - for stdin", (text) => (text === "-" ? text : pathArgument(text)))
    .option("--id <id>", "use this id, so that the command can be repeated safely (default: a random one)")
    .option("--filename <text>", "record this name (default: that of the file)")
    .option("--type <type>", "record this media type (default: by the extension)")
    .addOption(
      new Option("--timeout <duration>", "wait this long for each piece and the copies that `serve --copies` requires")
        .argParser(durationArgument)
        .default(60_000, "1m"),
    )
    .action(async (name: string, file: string, options: AddOptions) => end(await add(name, file, options)));
  existing("list", "List the files, oldest first.").action(async (name: string, options: FileOptions) =>
    end(await list(name, options)),
  );
  existing("get", "Write the content of a file to stdout.")
    .argument("<id>", "file id")
    .action(async (name: string, id: string, options: FileOptions) => end(await get(name, id, options)));
  existing("remove", "Remove a file on all peers.")
    .argument("<id>", "file id")
    .action(async (name: string, id: string, options: FileOptions) => end(await remove(name, id, options)));
  for (const each of command.commands) peerOptions(each);
  addHelp(
    command,
    "With --json: add prints {name, id, filename, type, bytes, sha256, by, at, complete}; list {name, files[]}; remove {name, id, removed}. Exit code 1: there is no such document or file, or a limit was reached.",
    examples(
      "yarrow files add pumps/7 seal.jpg --id seal --data ./a",
      "yarrow files list pumps/7 --data ./a",
      "yarrow files get pumps/7 seal --data ./a > copy.jpg",
    ),
  );
}

async function add(name: string, path: string, options: AddOptions): Promise<ExitCode> {
  const body = path === "-" ? await readWithinLimit(process.stdin) : await readInput(path);
  const { id, filename = path === "-" ? undefined : basename(path) } = options;
  const type = options.type ?? TYPES[extname(filename ?? "").toLowerCase()] ?? "application/octet-stream";
  if (/[^ -~]/.test(type)) throw usageError(`--type must be a media type such as image/png, not "${printable(type)}"`);
  return withPeer(options, async (peer) => {
    const query = { file: id, filename, principal: userName(), timeoutMs: options.timeout };
    const file = await peer.ask("POST /files/{name}", { name, query, body, headers: { "content-type": type } });
    if (options.json) await printJson({ name, ...file });
    else await printLine(`added file ${file.id} to ${printable(name)}`);
    return EXIT_CODES.good;
  });
}

async function readInput(path: string): Promise<Uint8Array> {
  try {
    const found = await stat(path);
    if (found.isDirectory()) throw new Error("it is a folder");
    if (found.size > FILE_BYTES_MAX) throw fileTooLarge();
    return await readWithinLimit(createReadStream(path));
  } catch (error) {
    if (error instanceof YarrowError) throw error;
    throw usageError(`${printable(path)} cannot be read: ${(error as Error).message}`);
  }
}

/** A pipe or a device has no size to check beforehand. */
async function readWithinLimit(input: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of input) {
    bytes += chunk.length;
    if (bytes > FILE_BYTES_MAX) throw fileTooLarge();
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

async function list(name: string, options: FileOptions): Promise<ExitCode> {
  return withPeer(options, async (peer) => {
    const { files } = await peer.ask("GET /files/{name}", { name, query: { deleted: options.deleted } });
    const rows = files.map(({ id, at, by, bytes, type, filename, complete }) =>
      [id, at, by ?? "-", formatBytes(bytes) + (complete ? "" : " (incomplete)"), type, filename].map(printable),
    );
    if (options.json) await printJson({ name, files });
    else await printLine(rows.length === 0 ? `${printable(name)} has no files` : formatTable(COLUMNS, rows));
    return EXIT_CODES.good;
  });
}

async function get(name: string, id: string, options: FileOptions): Promise<ExitCode> {
  if (options.json) throw usageError("get writes the bytes of a file, so it has no --json");
  if (process.stdout.isTTY)
    throw usageError("a file may contain control characters, so it is not written to a terminal", "Add `> FILE`.");
  return withPeer(options, async (peer) => {
    const content = await peer.open("GET /files/{name}", { name, query: { file: id, deleted: options.deleted } });
    try {
      for await (const chunk of content) await printCopy(chunk as Uint8Array);
    } catch (cause) {
      if (cause instanceof YarrowError && cause.code === "YARROW_BACKUP_FAILED") throw cause;
      throw new YarrowError("YARROW_PEER_UNREACHABLE", "the download was cut off, so the output is incomplete", {
        cause,
      });
    }
    return EXIT_CODES.good;
  });
}

async function remove(name: string, id: string, options: FileOptions): Promise<ExitCode> {
  return withPeer(options, async (peer) => {
    const { removed } = await peer.ask("DELETE /files/{name}", { name, query: { file: id, deleted: options.deleted } });
    if (!removed) {
      throw new YarrowError("YARROW_FILE_NOT_FOUND", `${printable(name)} has no file "${printable(id)}"`, {
        hint: "`yarrow files list NAME` shows the ids.",
      });
    }
    if (options.json) await printJson({ name, id, removed });
    else await printLine(`removed file ${printable(id)} of ${printable(name)}`);
    return EXIT_CODES.good;
  });
}
