/** Public types: the files of a document. */
import type { Readable } from "node:stream";
import type { WriteOptions } from "./documents.ts";

/** The file methods of a peer. A file is immutable, replicates, and follows its document when that is renamed. */
export interface FileMethods {
  /**
   * Adds a file to a document. Resolves when it is committed here and on `durability.copies` other peers. Repeating the
   * call with the same `id` and the same bytes returns the same file.
   *
   * Errors: YARROW_DOCUMENT_NOT_FOUND, YARROW_DOCUMENT_DELETED, YARROW_FILE_EXISTS, YARROW_FILE_TOO_LARGE,
   * YARROW_FILE_LIMIT, YARROW_CONFIG_INVALID, YARROW_FOLLOWER, YARROW_STORE_FULL, YARROW_TIMEOUT, YARROW_COPIES_MISSING
   * (stored here, but not on enough other peers), and any error of the stream.
   */
  addFile(name: string, content: Uint8Array | AsyncIterable<Uint8Array>, options?: AddFileOptions): Promise<FileInfo>;
  /** Lists a document's files, oldest first. A deleted document keeps its files. */
  files(name: string, options?: FileOptions): Promise<FileInfo[]>;
  /** Reads a file. Errors: YARROW_FILE_NOT_FOUND, YARROW_FILE_INCOMPLETE. */
  readFile(name: string, id: string, options?: FileOptions): Promise<Readable>;
  /** Removes a file on all peers. Resolves to false if there was no such file. Errors: YARROW_FOLLOWER. */
  removeFile(name: string, id: string, options?: FileOptions): Promise<boolean>;
}

export interface FileOptions {
  /** Includes the files of deleted documents that had this name before. */
  readonly deleted?: boolean | undefined;
  /** Cancels a wait, such as that for the initial sync. */
  readonly signal?: AbortSignal | undefined;
}

export interface AddFileOptions extends Omit<WriteOptions, "expects"> {
  /** 1 to 128 letters, digits, dots, hyphens and underscores. Default: a random UUID. */
  readonly id?: string | undefined;
  /** A name for people, of 1 to 255 characters. It need not be unique. Default: the id. */
  readonly filename?: string | undefined;
  /** The media type. Default: `application/octet-stream`. */
  readonly type?: string | undefined;
  /** Accepts the file even if the document has been deleted. It is then kept with that document. */
  readonly deleted?: boolean | undefined;
}

export interface FileInfo {
  /** Unique within the document, and valid on every peer. */
  readonly id: string;
  readonly filename: string;
  readonly type: string;
  readonly bytes: number;
  /** The SHA-256 hash of the content, in hex. */
  readonly sha256: string;
  /** The user who added the file, if known. */
  readonly by: string | undefined;
  /** When it was added, on the clock of the peer that took it. */
  readonly at: Date;
  /** False while some of its pieces have not reached this peer. */
  readonly complete: boolean;
}
