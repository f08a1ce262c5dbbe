/**
 * Reads the input of `yarrow import`. This is either the JSON Lines of an export, possibly reformatted or gzipped, or
 * one update per file, with or without the list that an export writes.
 */
import { createReadStream, existsSync } from "node:fs";
import { readdir, readFile, stat } from "node:fs/promises";
import { basename, join, relative, sep } from "node:path";
import type { DocumentState } from "@yarrow/core";
import { shellQuote, YarrowError, messageOf } from "@yarrow/core/command";
import { FORM_HINT, readObjects } from "./read-objects.ts";
import type { ReadObject } from "./read-objects.ts";
import { DATABASE_FILE, hasHash, LIST_FILE, UPDATE_SUFFIX } from "./write-export.ts";

export interface ImportedDocument {
  readonly name: string;
  readonly update: Uint8Array;
  /** Set for a line of a full export. The peer validates its values. */
  readonly state?: DocumentState | undefined;
  /** Progress, in bytes for a file and in documents for a folder. */
  readonly done: number;
  readonly total: number;
}

const STATE_KEYS = ["name", "companion", "incarnation", "fence", "content"];

/** Metadata files that operating systems leave in folders. */
const STRAY = /^(?:\.DS_Store|\.localized|desktop\.ini|Thumbs\.db|\._.*|__MACOSX)$/i;
/**
 * The magic number of AppleDouble files, in which macOS stores the attributes of `x` as `._x` on other file systems.
 */
const APPLE_DOUBLE = Buffer.from([0, 5, 0x16, 7]);

/**
 * `place` is a file, a folder, or "-" for stdin. `passOver` is called for each file in a folder that is not an update.
 * Errors: YARROW_UPDATE_INVALID, with the line; YARROW_USAGE.
 */
export async function* readImport(
  place: string,
  passOver: (file: string) => void = () => {},
): AsyncGenerator<ImportedDocument, void> {
  if (place === "-") return yield* readLines(process.stdin, "stdin", 0);
  const found = await stat(place).catch(() => undefined);
  if (found === undefined) throw new YarrowError("YARROW_USAGE", `${place} does not exist`);
  if (found.isDirectory()) return yield* readFolder(place, passOver);
  if (!isUpdate(place)) return yield* readLines(createReadStream(place), place, found.size);
  yield { name: nameOf(basename(place)), update: await readUpdate(place), done: 0, total: 1 };
}

async function* readLines(
  bytes: AsyncIterable<Buffer>,
  place: string,
  total: number,
): AsyncGenerator<ImportedDocument, void> {
  for await (const object of readObjects(bytes, place)) {
    const { value, line, done } = object;
    // A line with `update` may have any other keys, so it is never read as a state.
    const state = "incarnation" in value && !("update" in value) ? stateIn(object, place) : undefined;
    const update = state?.update ?? bytesOf(value["update"]);
    if (update === undefined) throw invalid(place, line, "has no update in base64");
    yield { name: nameIn(object, place), update, state, done, total: Math.max(total, done) };
  }
}

function stateIn({ value, line }: ReadObject, place: string): DocumentState {
  // Tools that rewrite JSON may add nulls for missing keys.
  const update = bytesOf(value["content"] ?? "");
  if (update === undefined) throw invalid(place, line, "has content that is not base64");
  const { incarnation, fence, companion } = value;
  // A listing of documents also has names and incarnations, and must not be taken for their deletion.
  const unknown = Object.keys(value).find((key) => !STATE_KEYS.includes(key));
  if (unknown !== undefined)
    throw invalid(place, line, `has no update, and has the unknown key ${JSON.stringify(unknown)}`);
  if (typeof incarnation !== "number") throw invalid(place, line, "has an incarnation that is not a number");
  if (!Array.isArray(fence ?? [])) throw invalid(place, line, "has a fence that is not a list");
  return { incarnation, fence: fence ?? [], companion: companion ?? undefined, update } as DocumentState;
}

async function* readFolder(folder: string, passOver: (file: string) => void): AsyncGenerator<ImportedDocument, void> {
  const list = join(folder, LIST_FILE);
  const files = existsSync(list) ? await readList(list) : await listFiles(folder, passOver);
  if (files.length === 0 && (await readdir(folder)).some((file) => isUpdate(file) && !isStray(file)))
    throw incompleteFolder(`${list} is empty, but its folder has updates`);
  for (const [done, { name, file }] of files.entries()) {
    const update = await readUpdate(join(folder, file));
    const isStray = basename(file).startsWith("._") && APPLE_DOUBLE.equals(update.subarray(0, APPLE_DOUBLE.length));
    if (!isStray) yield { name, update, done, total: files.length };
  }
}

async function readList(list: string): Promise<{ name: string; file: string }[]> {
  const files: { name: string; file: string }[] = [];
  for await (const object of readObjects(createReadStream(list), list)) {
    const { file } = object.value;
    // The list is untrusted and must not point outside its folder.
    if (typeof file !== "string" || /[/\\]|^\.+$/.test(file))
      throw invalid(list, object.line, "does not name a file in the same folder");
    files.push({ name: nameIn(object, list), file });
  }
  return files;
}

/** Subfolders become part of the name: `notes/today.yupdate` is the document `notes/today`. */
async function listFiles(folder: string, passOver: (file: string) => void): Promise<{ name: string; file: string }[]> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const files = entries
    .filter((entry) => isUpdate(entry.name) || !entry.isDirectory())
    .map((entry) => relative(folder, join(entry.parentPath, entry.name)))
    .toSorted();
  const updates = files.filter(isUpdate);
  const others = files.filter((file) => !isUpdate(file) && !isStray(file));
  if (others.includes(DATABASE_FILE)) {
    throw new YarrowError("YARROW_USAGE", `${folder} is a data folder`, {
      hint: `Import its documents with: yarrow export - --data ${shellQuote(folder)} | yarrow import -`,
    });
  }
  if (updates.length === 0 && others.length > 0) {
    throw new YarrowError("YARROW_USAGE", `${folder} contains no updates: no file name ends with ${UPDATE_SUFFIX}`, {
      hint: others.some((file) => /\.md$/i.test(file))
        ? "To import its Markdown files, pass --format markdown."
        : `Name each file after its document, as in notes%2Ftoday${UPDATE_SUFFIX}.`,
    });
  }
  const hashed = updates.find((file) => hasHash(basename(file)));
  if (hashed !== undefined) throw incompleteFolder(`${folder} has no ${LIST_FILE} with the name for ${hashed}`);
  for (const file of others) passOver(file);
  return updates.map((file) => ({ name: nameOf(file), file }));
}

/** Whether the file, or a folder that contains it, is operating system metadata. */
export function isStray(file: string): boolean {
  return file.split(/[/\\]/).some((part) => STRAY.test(part));
}

function isUpdate(file: string): boolean {
  return file.toLowerCase().endsWith(UPDATE_SUFFIX);
}

/**
 * Normalizes to NFC, because macOS decomposes accents in file names and editors do not. Percent-encoded characters are
 * not normalized.
 */
function nameOf(file: string): string {
  const encoded = file.slice(0, -UPDATE_SUFFIX.length).normalize("NFC").replaceAll(sep, "/");
  try {
    return decodeURIComponent(encoded);
  } catch (cause) {
    throw new YarrowError("YARROW_NAME_INVALID", `the file name ${file} is not a valid percent-encoded document name`, {
      cause,
      hint: "Write a % as %25, or list names and files in documents.jsonl.",
    });
  }
}

async function readUpdate(file: string): Promise<Buffer> {
  try {
    return await readFile(file);
  } catch (cause) {
    const detail = messageOf(cause);
    throw new YarrowError("YARROW_UPDATE_INVALID", `${file} cannot be read: ${detail}`, { cause });
  }
}

function nameIn({ value, line }: ReadObject, place: string): string {
  const { name } = value;
  if (typeof name !== "string") throw invalid(place, line, "has no name");
  return name;
}

/** Accepts any base64 variant, or the numbers that `JSON.stringify` produces for a `Uint8Array` or `Buffer`. */
function bytesOf(update: unknown): Uint8Array | undefined {
  if (typeof update === "string") return /^[\w+/\s-]*=*\s*$/.test(update) ? Buffer.from(update, "base64") : undefined;
  if (typeof update !== "object" || update === null) return undefined;
  const numbers: unknown[] = "data" in update && Array.isArray(update.data) ? update.data : Object.values(update);
  const isBytes = numbers.every((byte) => Number.isInteger(byte) && (byte as number) >= 0 && (byte as number) < 256);
  return isBytes && numbers.length > 0 ? Uint8Array.from(numbers as number[]) : undefined;
}

function incompleteFolder(problem: string): YarrowError {
  return new YarrowError("YARROW_UPDATE_INVALID", `the export is incomplete: ${problem}`, {
    hint: `Copy or export the folder again. To import just these files, name each after its document, and leave out ${LIST_FILE}.`,
  });
}

function invalid(place: string, line: number, what: string): YarrowError {
  return new YarrowError("YARROW_UPDATE_INVALID", `line ${line} of ${place} ${what}`, { hint: FORM_HINT });
}
