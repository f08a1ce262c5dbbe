/**
 * Receives the whole content of a file before any of it is committed. An upload that is cut off or too large therefore
 * stores nothing, and the hash is known when the peer decides whether it has the file already.
 */
import { createHash, randomBytes } from "node:crypto";
import { ftruncateSync } from "node:fs";
import { open, unlink } from "node:fs/promises";
import type { FileHandle } from "node:fs/promises";
import { join } from "node:path";
import { isUint8Array } from "node:util/types";
import { YarrowError } from "@yarrow/protocol";
import { ChildController } from "../../base/concurrency/child-controller.ts";
import { unlessAborted } from "../../base/concurrency/unless-aborted.ts";
import { PIECE_BYTES } from "../../companions/stored-file.ts";
import { checkUploadFits, checkUploadMayGrow } from "../../store/disk-space/disk-space.ts";
import { expendables } from "../../store/disk-space/expendable-files.ts";
import type { Expendable } from "../../store/disk-space/expendable-files.ts";
import { fileTooLarge, rethrowDiskError } from "./errors.ts";
import { FILE_BYTES_MAX, FILE_MEMORY_BYTES } from "./limits.ts";

/** The content of a file that is about to be written. */
export interface FileSource {
  readonly bytes: number;
  readonly sha256: string;
  /** The result is valid until the next call. */
  piece(index: number): Promise<Uint8Array>;
}

const MEMORY_PIECES = FILE_MEMORY_BYTES / PIECE_BYTES;

export class Spool implements FileSource {
  bytes = 0;
  sha256 = "";
  readonly #folder: string;
  readonly #hash = createHash("sha256");
  readonly #first: Uint8Array[] = [];
  readonly #buffer = new Uint8Array(PIECE_BYTES);
  #file: FileHandle | undefined;
  readonly #onDisk: Expendable & { bytes: number; progressAtMs: number };
  readonly #evicted = new AbortController();

  constructor(folder: string) {
    this.#folder = folder;
    this.#onDisk = { folder, bytes: 0, progressAtMs: 0, evict: () => this.#evict() };
  }

  /** Errors: YARROW_FILE_TOO_LARGE, YARROW_CONFIG_INVALID, YARROW_STORE_FULL, the stream's, and a signal's reason. */
  async fill(content: unknown, ...signals: (AbortSignal | undefined)[]): Promise<void> {
    using ended = new ChildController(...signals, this.#evicted.signal);
    for await (const chunk of chunksOf(content, ended.signal)) await this.#take(chunk);
    if (this.bytes % PIECE_BYTES > 0) await this.#flush(this.bytes % PIECE_BYTES);
    if (this.#file !== undefined) await checkUploadFits(this.#folder, this.bytes);
    this.sha256 = this.#hash.digest("hex");
  }

  async piece(index: number): Promise<Uint8Array> {
    if (index < MEMORY_PIECES) return this.#first[index]!;
    const { bytesRead } = await this.#file!.read(this.#buffer, 0, PIECE_BYTES, (index - MEMORY_PIECES) * PIECE_BYTES);
    this.#evicted.signal.throwIfAborted();
    return this.#buffer.subarray(0, bytesRead);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    expendables.delete(this.#onDisk);
    await this.#file?.close();
  }

  async #take(chunk: Uint8Array): Promise<void> {
    if (this.bytes + chunk.length > FILE_BYTES_MAX) throw fileTooLarge();
    for (let at = 0; at < chunk.length;) {
      const offset = this.bytes % PIECE_BYTES;
      const part = chunk.subarray(at, at + PIECE_BYTES - offset);
      this.#buffer.set(part, offset);
      at += part.length;
      this.bytes += part.length;
      if (offset + part.length === PIECE_BYTES) await this.#flush(PIECE_BYTES);
    }
  }

  async #flush(length: number): Promise<void> {
    const piece = this.#buffer.subarray(0, length);
    this.#hash.update(piece);
    if (this.#first.length < MEMORY_PIECES) return void this.#first.push(piece.slice());
    await checkUploadMayGrow(this.#folder, length);
    this.#evicted.signal.throwIfAborted();
    this.#onDisk.progressAtMs = Date.now();
    try {
      await (this.#file ?? (await this.#open())).writeFile(piece);
    } catch (cause) {
      rethrowDiskError(cause);
    }
    this.#onDisk.bytes += length;
  }

  #evict(): void {
    const message = "the disk is full, and edits needed the space of this upload; nothing was stored";
    this.#evicted.abort(new YarrowError("YARROW_STORE_FULL", message));
    ftruncateSync(this.#file!.fd);
  }

  /** The file loses its name at once, so that not even a crash leaves it behind. */
  async #open(): Promise<FileHandle> {
    const path = join(this.#folder, `upload-${randomBytes(8).toString("hex")}.tmp`);
    this.#file = await open(path, "wx+", 0o600);
    await unlink(path);
    expendables.add(this.#onDisk);
    return this.#file;
  }
}

/** Reads bytes or a stream of bytes. The signal also ends the wait for a stream that has stalled. */
export async function* chunksOf(content: unknown, signal: AbortSignal): AsyncGenerator<Uint8Array, void> {
  const values = valuesOf(content);
  try {
    for (;;) {
      signal.throwIfAborted();
      const next = await unlessAborted(values.next(), signal);
      if (next.done === true) return;
      if (!isUint8Array(next.value)) throw notBytes();
      yield next.value;
    }
  } finally {
    // A stream that has stalled does not answer, so this is not awaited.
    values.return(undefined).catch(() => undefined);
  }
}

async function* valuesOf(content: unknown): AsyncGenerator<unknown, void> {
  if (isUint8Array(content)) yield content;
  else if (Symbol.asyncIterator in Object(content)) yield* content as AsyncIterable<unknown>;
  else throw notBytes();
}

function notBytes(): YarrowError {
  return new YarrowError("YARROW_CONFIG_INVALID", "the content of a file must be a Uint8Array or a stream of bytes");
}
