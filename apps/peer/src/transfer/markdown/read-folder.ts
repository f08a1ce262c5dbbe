/** Finds and reads the Markdown files of a folder. It holds only the listings of the folders that it is in. */
import { constants } from "node:fs";
import type { Dirent } from "node:fs";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { MARKDOWN_FILE_BYTES_MAX, decodeSavedText, messageOf, openFile } from "@yarrow/core/command";
import { formatBytes } from "../../terminal/quantity.ts";
import { isStray } from "../read-import.ts";
import { isMarkdown, partOf } from "./file-names.ts";

/** `file` is relative to the folder, with forward slashes. For a folder, it and `name` end with a slash. */
export type FolderEntry = { readonly file: string; readonly name: string } & (
  | { readonly kind: "markdown" }
  | { readonly kind: "ignored" | "failed"; readonly reason: string }
);

/** A file in UTF-16 has up to twice the size of its text. */
const SAVED_BYTES_MAX = 2 * MARKDOWN_FILE_BYTES_MAX + 2;

/** Yields the entries whose names can start with the prefix. Symbolic links are never followed. */
export function walkFolder(folder: string, prefix: string): AsyncGenerator<FolderEntry, void> {
  return walk(folder, prefix, { file: "", name: "" });
}

/** Returns the text with line feeds. The message of an error says why the file cannot be imported. */
export async function readMarkdown(path: string): Promise<string> {
  // The file may have been replaced since its folder was listed.
  await using file = await openFile(path, constants.O_RDONLY | constants.O_NOFOLLOW);
  if ((await file.stat()).size > SAVED_BYTES_MAX) throw tooLarge();
  const text = decodeSavedText(await file.readFile(), { name: "it" });
  if (Buffer.byteLength(text) > MARKDOWN_FILE_BYTES_MAX) throw tooLarge();
  return text;
}

async function* walk(
  top: string,
  prefix: string,
  parent: Pick<FolderEntry, "file" | "name">,
): AsyncGenerator<FolderEntry, void> {
  let entries: Dirent[];
  try {
    entries = await readdir(join(top, parent.file), { withFileTypes: true });
  } catch (error) {
    yield { ...parent, file: parent.file || ".", kind: "failed", reason: messageOf(error) };
    return;
  }
  const taken = new Map<string, string>();
  for (const entry of entries.sort((left, right) => (left.name < right.name ? -1 : 1))) {
    const isFolder = entry.isDirectory();
    const part = isFolder ? `${partOf(entry.name, "folder")}/` : partOf(entry.name, "file");
    const place = { file: parent.file + entry.name + (isFolder ? "/" : ""), name: parent.name + part };
    const isSelected = place.name.startsWith(prefix) || (isFolder && prefix.startsWith(place.name));
    if (!isSelected || isStray(entry.name)) continue;
    const reason = reasonToIgnore(entry);
    const twin = taken.get(part);
    if (reason !== undefined) yield { ...place, kind: "ignored", reason };
    else if (twin !== undefined) yield { ...place, kind: "failed", reason: `${twin} gives the same name; rename one` };
    else {
      taken.set(part, entry.name);
      if (isFolder) yield* walk(top, prefix, place);
      else yield { ...place, kind: "markdown" };
    }
  }
}

function reasonToIgnore(entry: Dirent): string | undefined {
  if (entry.name.startsWith(".")) return "it is hidden";
  if (entry.isSymbolicLink()) return "it is a symbolic link";
  return entry.isDirectory() || (entry.isFile() && isMarkdown(entry.name)) ? undefined : "it is not a Markdown file";
}

function tooLarge(): Error {
  return new Error(`it is larger than ${formatBytes(MARKDOWN_FILE_BYTES_MAX)}; split it into several files`);
}
