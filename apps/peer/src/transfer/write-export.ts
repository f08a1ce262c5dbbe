/**
 * Writes an export, either as one JSON Lines file or as a folder with one file per document and a list of them. Both
 * are written under a temporary name and renamed when complete.
 */
import assert from "node:assert";
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import type { FileHandle } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { unescape } from "node:querystring";
import { gzipSync } from "node:zlib";
import { YarrowError } from "@yarrow/core";
import type { DocumentState } from "@yarrow/core";
import {
  assertNoFolder,
  doubtfulName,
  openFile,
  setAsideError,
  restrictAccess,
  windowsPathProblem,
  removeAsync,
  renameAsync,
  syncFolder,
} from "@yarrow/core/command";
import { JsonLines, stdoutLines } from "./json-lines.ts";

/** A line of a JSON Lines export, or of the list in a folder export. */
type ExportLine =
  | { readonly name: string; readonly update: string }
  | { readonly name: string; readonly file: string }
  | ({ readonly name: string } & StateFields);

/**
 * The fields of a line of a full export. It has no `update`, so that a script that knows nothing
 * about deletions rejects the first line instead of ignoring them.
 */
interface StateFields {
  readonly companion?: string | undefined;
  readonly incarnation: number;
  readonly fence?: number[] | undefined;
  readonly content?: string | undefined;
}

/** A document's content, or its state in a full export. */
export type Exported = Uint8Array | DocumentState;

export interface ExportTarget {
  write(name: string, exported: Exported): Promise<void>;
  /**
   * Renames the export to its final name. `doubt` says what it lacks, in which case it replaces no file. Errors:
   * YARROW_BACKUP_FAILED if it is kept beside that file.
   */
  finish(doubt?: string): Promise<void>;
  /** Removes what was written. */
  discard(): Promise<void>;
}

/** The final path of an export, and the one under which it is written. */
export interface ExportPaths {
  readonly whole: string;
  readonly partial: string;
}

export const LIST_FILE = "documents.jsonl";
export const UPDATE_SUFFIX = ".yupdate";

/** The file that identifies a data folder. */
export const DATABASE_FILE = "yarrow.db";

/** Leaves room for a suffix within the 255 bytes that file systems allow. */
const FILE_NAME_BYTES_MAX = 200;

/** Errors: YARROW_BACKUP_EXISTS, YARROW_BACKUP_FAILED, and those of the file system. */
export async function openExport(place: string, format: "update" | "jsonl", force: boolean): Promise<ExportTarget> {
  if (format === "update") {
    const { whole, partial } = await startFolder(place);
    return new FolderTarget(whole, partial, await openPrivate(join(partial, LIST_FILE)));
  }
  assertNoFolder(place, "notes.jsonl");
  if (existsSync(place) && !force) throw alreadyExists(place, "Choose another name, or pass --force to replace it.");
  if (existsSync(place) && existsSync(join(dirname(place), DATABASE_FILE))) {
    throw new YarrowError(
      "YARROW_BACKUP_FAILED",
      `${place} is in a data folder, where an export may not replace files`,
      {
        hint: "Choose a location outside the data folder.",
      },
    );
  }
  const { whole, partial } = pathsOf(place);
  return new LinesTarget(whole, partial, await openPrivate(partial));
}

/** Creates the private folder in which a folder export is written. Errors: as for {@link openExport}. */
export async function startFolder(place: string): Promise<ExportPaths> {
  if (existsSync(place)) throw alreadyExists(place, "Choose another folder.");
  const paths = pathsOf(place);
  await mkdir(paths.partial, { mode: 0o700 });
  restrictAccess(paths.partial, "folder");
  return paths;
}

function pathsOf(place: string): ExportPaths {
  // Removes a trailing slash.
  const whole = resolve(place);
  return { whole, partial: `${whole}.${process.pid}.partial` };
}

function alreadyExists(place: string, hint: string): YarrowError {
  return new YarrowError("YARROW_BACKUP_EXISTS", `${place} already exists`, { hint });
}

export function stdoutTarget(): ExportTarget {
  const lines = stdoutLines();
  return {
    write: (name, exported) => lines.add([jsonLine(name, exported)]),
    finish: () => lines.finish(),
    discard: () => Promise.resolve(),
  };
}

function jsonLine(name: string, exported: Exported): ExportLine {
  return exported instanceof Uint8Array ? { name, update: exported.toBase64() } : { name, ...stateFields(exported) };
}

export function stateFields({ companion, incarnation, fence, update }: DocumentState): StateFields {
  return {
    companion,
    incarnation,
    fence: fence.length === 0 ? undefined : [...fence],
    content: update.length === 0 ? undefined : update.toBase64(),
  };
}

/** Characters per gzip block when the export's name ends in .gz. Larger blocks would barely compress better. */
const BLOCK_LENGTH = 1_048_576;

/** Uses a file handle instead of a stream, so that a disk error is thrown by the write that caused it. */
class LinesTarget implements ExportTarget {
  readonly #place: string;
  readonly #partial: string;
  readonly #file: FileHandle;
  readonly #lines = new JsonLines((text) => this.#append(text));
  readonly #packs: boolean;
  #waiting: string[] = [];
  #waitingLength = 0;

  constructor(place: string, partial: string, file: FileHandle) {
    this.#place = place;
    this.#partial = partial;
    this.#file = file;
    this.#packs = /\.gz$/i.test(place);
  }

  write(name: string, exported: Exported): Promise<void> {
    return this.#lines.add([jsonLine(name, exported)]);
  }

  async #append(text: string): Promise<void> {
    if (!this.#packs) return this.#file.appendFile(text);
    this.#waiting.push(text);
    this.#waitingLength += text.length;
    if (this.#waitingLength >= BLOCK_LENGTH) await this.#writeBlock();
  }

  /** A gzip file may consist of several concatenated members. */
  async #writeBlock(): Promise<void> {
    await this.#file.appendFile(gzipSync(this.#waiting.join("")));
    this.#waiting = [];
    this.#waitingLength = 0;
  }

  async finish(doubt?: string): Promise<void> {
    await this.#lines.finish();
    if (this.#packs) await this.#writeBlock();
    await this.#file.sync();
    await this.#file.close();
    if (doubt === undefined || !existsSync(this.#place)) return takeName(this.#partial, this.#place);
    await takeName(this.#partial, doubtfulName(this.#place));
    throw setAsideError(this.#place, doubt);
  }

  async discard(): Promise<void> {
    await this.#file.close();
    await removeAsync(this.#partial, { force: true });
  }
}

class FolderTarget implements ExportTarget {
  readonly #place: string;
  readonly #partial: string;
  readonly #list: FileHandle;
  readonly #lines = new JsonLines((text) => this.#list.appendFile(text));

  constructor(place: string, partial: string, list: FileHandle) {
    this.#place = place;
    this.#partial = partial;
    this.#list = list;
  }

  async write(name: string, update: Exported): Promise<void> {
    assert(update instanceof Uint8Array, "a full export is written as lines");
    const file = fileNameOf(name);
    await writeFile(join(this.#partial, file), update, { mode: 0o600, flush: true });
    await this.#lines.add([{ name, file } satisfies ExportLine]);
  }

  async finish(): Promise<void> {
    await this.#lines.finish();
    await this.#list.sync();
    await this.#list.close();
    syncFolder(this.#partial);
    await takeName(this.#partial, this.#place);
  }

  async discard(): Promise<void> {
    await this.#list.close();
    await removeAsync(this.#partial, { recursive: true, force: true });
  }
}

/** Renames durably, so that a power failure cannot undo it. */
export async function takeName(partial: string, place: string): Promise<void> {
  await renameAsync(partial, place);
  syncFolder(dirname(place));
}

/**
 * Percent-encodes the name so that it stays recognizable. A name that is too long or consists only of dots also gets a
 * hash.
 */
export function fileNameOf(name: string): string {
  let encoded = encodeURIComponent(name.toWellFormed()).replaceAll("*", "%2A");
  // Names with capitals get a hash too, so that they cannot collide on a case-insensitive file system.
  const plain = name === name.toLowerCase() && !/^\.+$/.test(encoded);
  // Windows takes `con.x` for a device. Decoding the name also undoes the escape of its first letter.
  if (process.platform === "win32" && windowsPathProblem(encoded + UPDATE_SUFFIX) !== undefined)
    encoded = `%${encoded.charCodeAt(0).toString(16).toUpperCase()}${encoded.slice(1)}`;
  if (plain && encoded.length <= FILE_NAME_BYTES_MAX) return encoded + UPDATE_SUFFIX;
  const hash = hashOf(name);
  return `${encoded.slice(0, FILE_NAME_BYTES_MAX - hash.length - 1).replace(/%.?$/, "")}-${hash}${UPDATE_SUFFIX}`;
}

/** Whether {@link fileNameOf} has added a hash to this file name. */
export function hasHash(file: string): boolean {
  const [, start, hash] = /^(.*)-([0-9a-f]{16})\.yupdate$/s.exec(file) ?? [];
  // The hash of a shortened name cannot be checked. Up to two more characters go with an escape that was cut.
  const cut = FILE_NAME_BYTES_MAX + UPDATE_SUFFIX.length - file.length;
  return start !== undefined && (hashOf(unescape(start)) === hash || (cut >= 0 && cut <= 2));
}

function hashOf(name: string): string {
  return createHash("sha256").update(name).digest("hex").slice(0, 16);
}

function openPrivate(file: string): Promise<FileHandle> {
  return openFile(file, "w", 0o600);
}
