/**
 * The resumable uploads in a data folder. Each has a record, `KEY.json`, and until it is finished its bytes, `KEY.part`.
 * A record counts only bytes that are synced. It is not synced itself, because an older or a missing record only makes
 * the client send some bytes again.
 */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, statSync, truncateSync } from "node:fs";
import { mkdir, readFile, readdir, stat, truncate, writeFile } from "node:fs/promises";
import type { FileHandle } from "node:fs/promises";
import { join } from "node:path";
import { removeAsync, removeSync, renameAsync } from "../../base/files/held-files.ts";
import { openFile } from "../../base/files/open-file.ts";
import { giveToOwner } from "../../base/files/private-file.ts";
import { PIECE_BYTES } from "../../companions/stored-file.ts";
import type { FileSource } from "./spool.ts";
import type { FileTarget } from "./write-file.ts";

export interface UploadRecord {
  readonly key: string;
  /** Undefined for operators, and on a peer without authentication. */
  readonly user: string | undefined;
  readonly target: FileTarget;
  /** The declared size, and how much of it the peer has. They are equal only once the file is committed. */
  readonly bytes: number;
  offset: number;
  /** The client's own description of the upload, which is only returned to it. */
  readonly metadata: string | undefined;
  expiresAtMs: number;
  /** Set once the file is committed. */
  sha256?: string;
}

const EXTENSIONS = ["json", "new", "part"] as const;

export class UploadFolder {
  readonly dataFolder: string;
  readonly #path: string;

  constructor(dataFolder: string) {
    this.dataFolder = dataFolder;
    this.#path = join(dataFolder, "resumable-uploads");
  }

  get exists(): boolean {
    return existsSync(this.#path);
  }

  /** Reads the records whose keys have this prefix. It removes all others, and those that a crash has damaged. */
  async load(prefix: string): Promise<UploadRecord[]> {
    const names = this.exists ? await readdir(this.#path) : [];
    const records: UploadRecord[] = [];
    for (const key of new Set(names.map((name) => name.split(".", 1)[0]!))) {
      const record = key.startsWith(prefix) ? await this.#read(key).catch(() => undefined) : undefined;
      if (record === undefined) await this.remove(key);
      else records.push(record);
    }
    return records.sort((a, b) => a.expiresAtMs - b.expiresAtMs);
  }

  async save(record: UploadRecord): Promise<void> {
    if ((await mkdir(this.#path, { recursive: true, mode: 0o700 })) !== undefined) giveToOwner(this.#path);
    await writeFile(this.#file(record.key, "new"), JSON.stringify(record), { mode: 0o600 });
    if (record.sha256 !== undefined) await removeAsync(this.#file(record.key, "part"), { force: true });
    await renameAsync(this.#file(record.key, "new"), this.#file(record.key, "json"));
  }

  /** Opens an upload's bytes for appending at its offset. Returns undefined if some of them have been deleted. */
  async open({ key, offset }: UploadRecord): Promise<FileHandle | undefined> {
    if (!this.exists || !(await this.#hasBytes(key, offset))) return undefined;
    const file = await openFile(this.#file(key, "part"), "a+", 0o600);
    try {
      // Windows cannot truncate through a handle that appends.
      await truncate(this.#file(key, "part"), offset);
      return file;
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  async remove(key: string): Promise<void> {
    for (const extension of EXTENSIONS) await removeAsync(this.#file(key, extension), { force: true });
  }

  /** Frees an upload's space at once. Only truncating does that while a request has the file open. */
  discard(key: string): void {
    removeSync(this.#file(key, "json"), { force: true });
    if (existsSync(this.#file(key, "part"))) truncateSync(this.#file(key, "part"));
  }

  /**
   * Frees `bytes` on the disk of `target`, beginning with the upload that has gone longest without progress. It removes
   * nothing if all uploads together are too small. No peer may be running on the folder.
   */
  makeSpace(target: string, bytes: number): void {
    if (!this.exists || statSync(this.#path).dev !== statSync(target).dev) return;
    const parts = readdirSync(this.#path)
      .filter((name) => name.endsWith(".part"))
      .map((name) => ({ key: name.slice(0, -".part".length), file: statSync(join(this.#path, name)) }));
    if (parts.reduce((sum, { file }) => sum + file.size, 0) < bytes) return;
    let missing = bytes;
    for (const { key, file } of parts.sort((a, b) => a.file.mtimeMs - b.file.mtimeMs)) {
      if (missing <= 0) return;
      this.discard(key);
      missing -= file.size;
    }
  }

  async #read(key: string): Promise<UploadRecord | undefined> {
    const record = JSON.parse(await readFile(this.#file(key, "json"), "utf8")) as UploadRecord;
    const isWhole = record.sha256 !== undefined || (await this.#hasBytes(key, record.offset));
    return record.key === key && isWhole ? record : undefined;
  }

  async #hasBytes(key: string, bytes: number): Promise<boolean> {
    const found = await stat(this.#file(key, "part")).catch(() => undefined);
    return (found?.size ?? 0) >= bytes;
  }

  #file(key: string, extension: (typeof EXTENSIONS)[number]): string {
    return join(this.#path, `${key}.${extension}`);
  }
}

/** Hashes the bytes of a complete upload. The result is valid while the file is open. */
export async function sourceOf(file: FileHandle, bytes: number): Promise<FileSource> {
  const buffer = new Uint8Array(PIECE_BYTES);
  const piece = async (index: number): Promise<Uint8Array> => {
    const length = Math.min(PIECE_BYTES, bytes - index * PIECE_BYTES);
    const { bytesRead } = await file.read(buffer, 0, length, index * PIECE_BYTES);
    if (bytesRead < length) throw new Error(`an upload of ${bytes} bytes has been truncated on disk`);
    return buffer.subarray(0, length);
  };
  const hash = createHash("sha256");
  for (let index = 0; index * PIECE_BYTES < bytes; index++) hash.update(await piece(index));
  return { bytes, sha256: hash.digest("hex"), piece };
}
