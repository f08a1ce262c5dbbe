/**
 * An object store backed by a folder, with one file per object. Several peers may share it, including over a network
 * file system.
 *
 * Invariants
 * 1. A file gets its final name only after its bytes are synced, and `put` resolves only after the name is synced too.
 * 2. No call blocks the process or waits forever, even if a file server disappears. An operation that timed out may
 *    still finish, and so undo an erasure's rewrite. The sweep of notes finds that (`../eraser.ts`).
 * 3. Memory use does not grow with the number of files.
 * 4. Any peer may delete a partial file at any time, because it cannot tell a leftover from another peer's upload. An
 *    upload that loses its file starts again.
 */
import { randomBytes } from "node:crypto";
import type { Stats } from "node:fs";
import { lstat, mkdir, opendir, stat } from "node:fs/promises";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { YarrowError } from "@yarrow/protocol";
import { ChildController } from "../../base/concurrency/child-controller.ts";
import { removeAsync, renameAsync } from "../../base/files/held-files.ts";
import { openFile } from "../../base/files/open-file.ts";
import { unlessAborted } from "../../base/concurrency/unless-aborted.ts";
import { syncFolderAsync } from "../../base/files/private-file.ts";
import { sideSync } from "../../store/durability/sync-pool.ts";
import { assertKey, folderOf, isListed, isWord } from "./keys.ts";
import type { ObjectStore } from "./object-store.ts";

/** The folder for files that are still being written. They have random names. */
const PARTIAL_FOLDER = ".partial";
/** Uploads delete the partial files of this age, and look for them this often. */
const PARTIAL_KEPT_MS = 10 * 60_000;
/** How often an upload may lose its partial file before it fails. */
const WRITE_ATTEMPTS_MAX = 5;
/** The timeout for each file system operation. */
const STEP_TIMEOUT_MS = 60_000;
/** A file system shows no progress, so reads and writes also get the time that their bytes need at 96 kbit/s. */
const SLOWEST_BYTES_PER_MS = 12;
/** The number of file names held in memory while listing. Lower: large folders are scanned more often. */
const NAMES_MAX = 50_000;
/** The number of concurrent `stat` calls. */
const STATS_MAX = 32;

/** Hints for the errors that persist until an operator acts. */
const HINTS: Readonly<Record<string, string>> = {
  ENOSPC: "Free space on that disk, or use another archive location.",
  EDQUOT: "Free space on that disk, or use another archive location.",
  EACCES: "Give the peer's user read and write permission for that folder.",
  EPERM: "Give the peer's user read and write permission for that folder.",
  EROFS: "Make that disk writable, or use another archive location.",
  ENOTDIR: "A file is in the way of a folder. Move it, or use another archive location.",
  EISDIR: "A folder is in the way of a file. Move it, or use another archive location.",
  ENAMETOOLONG: "Use an archive folder with a shorter path.",
};

/** A file system operation. It calls `willMove` before it reads or writes a file's content. */
type Work<T> = (willMove: (bytes: number) => void) => Promise<T>;

/** Errors: YARROW_CONFIG_INVALID. */
export function openFileStore(url: string): ObjectStore {
  return new FileStore(pathOf(url), url);
}

function pathOf(url: string): string {
  try {
    const { search, hash } = new URL(url);
    if (/^file:\/\/\//i.test(url) && search === "" && hash === "") return fileURLToPath(url);
  } catch {
    // Reported below.
  }
  throw new YarrowError("YARROW_CONFIG_INVALID", `${url} is not a valid file URL`, {
    hint: "Use file:// followed by an absolute path, as in file:///srv/archive (%23 for # and %3F for ?).",
  });
}

class FileStore implements ObjectStore {
  readonly url: string;
  readonly #folder: string;
  readonly #partials: string;
  /** The partial files of this store's own uploads. */
  readonly #writing = new Set<string>();
  #cleanedAtMs = -Infinity;
  /** The size of the reads and writes in progress, which may share a line to a file server. */
  #movingBytes = 0;

  constructor(folder: string, url: string) {
    this.url = url;
    this.#folder = folder;
    this.#partials = path.join(folder, PARTIAL_FOLDER);
  }

  async put(key: string, bytes: Uint8Array, signal?: AbortSignal): Promise<void> {
    assertKey(key);
    const file = path.join(this.#folder, key);
    const step = (work: Work<void>): Promise<void> => this.#step(`${key} could not be written`, work, signal);
    await step(() => makeFolder(this.#partials));
    await step(() => this.#cleanUpIfDue());
    for (let attempt = 1; ; attempt++) {
      try {
        await this.#write(file, bytes, step);
        break;
      } catch (error) {
        if (!hasLostFile(error) || attempt >= WRITE_ATTEMPTS_MAX) throw error;
      }
    }
    // Sync every parent folder, because the process that created one may have been killed before syncing it.
    for (let folder = file; folder !== this.#folder;) {
      folder = path.dirname(folder);
      await step(() => sideSync(() => syncFolderAsync(folder)));
    }
  }

  async get(
    key: string,
    range: { readonly from: number; readonly to?: number } = { from: 0 },
    signal?: AbortSignal,
  ): Promise<Uint8Array | undefined> {
    assertKey(key);
    const file = path.join(this.#folder, key);
    return this.#step(`${key} could not be read`, (willMove) => readRange(file, range, willMove), signal);
  }

  async *list(
    prefix: string,
    after = "",
    signal?: AbortSignal,
  ): AsyncGenerator<{ readonly key: string; readonly bytes: number }> {
    await this.#step("the folder could not be listed", () => assertUsable(this.#folder), signal);
    yield* this.#listFolder(folderOf(prefix), prefix, after, signal);
  }

  async remove(keys: readonly string[], signal?: AbortSignal): Promise<void> {
    for (const key of keys) {
      assertKey(key);
      const remove = (): Promise<unknown> => unlessMissing(removeAsync(path.join(this.#folder, key)));
      await this.#step(`${key} could not be removed`, remove, signal);
    }
  }

  async removeLeftovers(signal?: AbortSignal): Promise<void> {
    await this.#step(`${PARTIAL_FOLDER} could not be emptied`, () => this.#removePartials(Infinity), signal);
  }

  async #write(file: string, bytes: Uint8Array, step: (work: Work<void>) => Promise<void>): Promise<void> {
    const partial = path.join(this.#partials, randomBytes(8).toString("hex"));
    this.#writing.add(partial);
    try {
      await step((willMove) => {
        willMove(bytes.length);
        return writeSynced(partial, bytes);
      });
      await step(() => makeFolder(path.dirname(file)));
      await step(() => renameAsync(partial, file));
    } finally {
      this.#writing.delete(partial);
      // Clean up even if the signal has aborted, with the usual timeout.
      await this.#step("", () => removeAsync(partial, { force: true })).catch(() => undefined);
    }
  }

  /**
   * `folder` is empty or ends with `/`. A subfolder sorts as its name plus `/`, which keeps its contents in key order.
   */
  async *#listFolder(
    folder: string,
    prefix: string,
    after: string,
    signal: AbortSignal | undefined,
  ): AsyncGenerator<{ readonly key: string; readonly bytes: number }> {
    const step = <T>(work: () => Promise<T>): Promise<T> =>
      this.#step(`${folder || "the folder"} could not be listed`, work, signal);
    let last = "";
    for (let isWhole = false; !isWhole;) {
      const names = await step(() =>
        readNames(path.join(this.#folder, folder), (name) => name > last && isListed(folder + name, prefix, after)),
      );
      isWhole = names.length < NAMES_MAX;
      last = names.at(-1) ?? last;
      for (let at = 0; at < names.length; at += STATS_MAX) {
        const some = names.slice(at, at + STATS_MAX);
        const found = await step(() => Promise.all(some.map((name) => this.#statFile(folder + name))));
        for (const [index, name] of some.entries()) {
          if (name.endsWith("/")) yield* this.#listFolder(folder + name, prefix, after, signal);
          else if (found[index] !== undefined) yield { key: folder + name, bytes: found[index].size };
        }
      }
    }
  }

  async #statFile(key: string): Promise<Stats | undefined> {
    return key.endsWith("/") ? undefined : unlessMissing(stat(path.join(this.#folder, key)));
  }

  async #cleanUpIfDue(): Promise<void> {
    const nowMs = Date.now();
    if (Math.abs(nowMs - this.#cleanedAtMs) < PARTIAL_KEPT_MS) return;
    this.#cleanedAtMs = nowMs;
    await this.#removePartials(nowMs - PARTIAL_KEPT_MS);
  }

  async #removePartials(writtenBeforeMs: number): Promise<void> {
    let hasRemoved = false;
    for await (const { name } of (await unlessMissing(opendir(this.#partials))) ?? []) {
      const file = path.join(this.#partials, name);
      const found = this.#writing.has(file) ? undefined : await unlessMissing(stat(file));
      if (found?.isFile() !== true || found.mtimeMs >= writtenBeforeMs) continue;
      await removeAsync(file, { force: true });
      hasRemoved = true;
    }
    // A power cut must not bring back what an erasure has removed.
    if (hasRemoved) await sideSync(() => syncFolderAsync(this.#partials));
  }

  /** Errors: YARROW_ARCHIVE_REFUSED, YARROW_ARCHIVE_UNREACHABLE, and the reason of the signal. */
  async #step<T>(failure: string, work: Work<T>, signal?: AbortSignal): Promise<T> {
    signal?.throwIfAborted();
    using ended = new ChildController(signal);
    const endAfter = (ms: number): NodeJS.Timeout =>
      setTimeout(() => ended.abort(new Error(`timed out after ${Math.round(ms / 1_000)} s`)), ms).unref();
    let timer = endAfter(STEP_TIMEOUT_MS);
    let ownBytes = 0;
    const willMove = (bytes: number): void => {
      // The work goes on after its step has ended.
      if (ended.signal.aborted) return;
      ownBytes += bytes;
      this.#movingBytes += bytes;
      clearTimeout(timer);
      timer = endAfter(STEP_TIMEOUT_MS + this.#movingBytes / SLOWEST_BYTES_PER_MS);
    };
    try {
      return await unlessAborted(work(willMove), ended.signal);
    } catch (error) {
      if (signal?.aborted === true) throw error;
      const hint = HINTS[(error as NodeJS.ErrnoException).code ?? ""];
      throw new YarrowError(
        hint === undefined ? "YARROW_ARCHIVE_UNREACHABLE" : "YARROW_ARCHIVE_REFUSED",
        `${this.url}: ${failure}: ${(error as Error).message}`,
        { cause: error, hint: hint ?? "Check that disk, or the connection to its file server." },
      );
    } finally {
      clearTimeout(timer);
      this.#movingBytes -= ownBytes;
    }
  }
}

/**
 * A folder that does not exist is an empty store. A file in its place, or a symbolic link to an unmounted disk, is an error:
 * it must not be mistaken for "no archive yet".
 */
async function assertUsable(folder: string): Promise<void> {
  if ((await unlessMissing(lstat(path.resolve(folder)))) !== undefined) await (await opendir(folder)).close();
}

/** NFS reports a file that another machine has deleted as stale. */
function hasLostFile(error: unknown): boolean {
  const cause = error instanceof YarrowError ? (error.cause as NodeJS.ErrnoException | undefined) : undefined;
  return cause?.code === "ENOENT" || cause?.code === "ESTALE";
}

async function writeSynced(file: string, bytes: Uint8Array): Promise<void> {
  await using target = await openFile(file, "wx", 0o600);
  await target.writeFile(bytes);
  await sideSync(() => target.sync());
}

async function readRange(
  file: string,
  range: { readonly from: number; readonly to?: number },
  willMove: (bytes: number) => void,
): Promise<Uint8Array | undefined> {
  await using source = await unlessMissing(openFile(file, "r"));
  if (source === undefined) return undefined;
  const found = await source.stat();
  if (!found.isFile()) return undefined;
  const { size } = found;
  const from = range.from < 0 ? Math.max(0, size + range.from) : Math.min(range.from, size);
  const bytes = new Uint8Array(Math.max(0, Math.min(range.to ?? size, size) - from));
  willMove(bytes.length);
  for (let at = 0; at < bytes.length;) {
    const { bytesRead } = await source.read(bytes, at, bytes.length - at, from + at);
    if (bytesRead === 0) throw new Error("the file became shorter while it was read");
    at += bytesRead;
  }
  return bytes;
}

/** Returns the first `NAMES_MAX` wanted names of a folder, sorted. Names of subfolders end with `/`. */
async function readNames(folder: string, isWanted: (name: string) => boolean): Promise<string[]> {
  let names: string[] = [];
  for await (const entry of (await unlessMissing(opendir(folder, { bufferSize: 1_024 }))) ?? []) {
    if (!isWord(entry.name)) continue;
    const name = entry.isDirectory() ? `${entry.name}/` : entry.name;
    if (isWanted(name)) names.push(name);
    if (names.length === 2 * NAMES_MAX) names = names.sort().slice(0, NAMES_MAX);
  }
  return names.sort().slice(0, NAMES_MAX);
}

/** Tolerates other peers creating the same folders concurrently. */
async function makeFolder(folder: string): Promise<void> {
  try {
    await mkdir(folder, { mode: 0o700 });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "EEXIST") return;
    if (code !== "ENOENT" || path.dirname(folder) === folder) throw error;
    await makeFolder(path.dirname(folder));
    return makeFolder(folder);
  }
  await sideSync(() => syncFolderAsync(path.dirname(folder)));
}

/** Resolves to undefined if the file does not exist, including when a parent is a file instead of a folder. */
async function unlessMissing<T>(found: Promise<T>): Promise<T | undefined> {
  try {
    return await found;
  } catch (error) {
    if (["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "")) return undefined;
    throw error;
  }
}
