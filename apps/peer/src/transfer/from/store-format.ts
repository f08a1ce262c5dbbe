/**
 * The interface for readers of other servers' stores. A reader opens the store without modifying it, lists its
 * documents, and returns the updates of one document at a time. `read-store.ts` does the rest.
 */
import { YarrowError } from "@yarrow/core/command";

/**
 * The most bytes that are read from another server's store for one document. This is far above the document size limit,
 * because each keystroke may be stored as a separate update.
 */
export const STORED_BYTES_MAX = 256 * 1_048_576;

/** The file or folder to import from. */
export interface StoreLocation {
  readonly path: string;
  /**
   * The first bytes of the file (for a folder, of its first file), followed by those of its write-ahead log, if any.
   */
  readonly head: Buffer;
  /** For a folder, the sorted relative paths of all files in it, with forward slashes. Undefined for a file. */
  readonly files: readonly string[] | undefined;
}

export interface StoredDocument {
  /** The name on the old server. */
  readonly storedName: string;
  /** The name in Yarrow, chosen so that clients can keep using the same URL. */
  readonly name: string;
  /** Returns all stored updates, oldest first. If it throws, only this document is skipped. */
  readonly read: () => Promise<readonly Uint8Array[]>;
}

export interface OpenStore {
  readonly documents: readonly StoredDocument[];
  /** What the store lacks as a whole, so that it is unknown which documents are affected. */
  readonly missing?: readonly string[];
  readonly close: () => Promise<void>;
}

export interface StoreFormat {
  /** The value for `--from`. Two formats of the same server may share it. */
  readonly kind: string;
  /** A description for `--help`. */
  readonly description: string;
  /** Whether the file names and first bytes match this format. */
  recognizes(place: StoreLocation): boolean;
  /**
   * `say` receives notes for the user about how the store is read. Errors: YARROW_USAGE if the store has another
   * format.
   */
  open(place: StoreLocation, say: (text: string) => void): Promise<OpenStore>;
}

/** Collects the updates of one document. Throws if they exceed {@link STORED_BYTES_MAX}. */
export function gather(updates: Iterable<Uint8Array>): readonly Uint8Array[] {
  const gathered: Uint8Array[] = [];
  let bytes = 0;
  for (const update of updates) {
    bytes += update.length;
    checkSize(bytes);
    gathered.push(update);
  }
  return gathered;
}

export function checkSize(bytes: number): void {
  if (bytes <= STORED_BYTES_MAX) return;
  const limit = `${STORED_BYTES_MAX / 1_048_576} MiB`;
  throw new YarrowError("YARROW_UPDATE_TOO_LARGE", `its stored updates exceed ${limit}`);
}
