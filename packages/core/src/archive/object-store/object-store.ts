/**
 * The object store interface behind an archive: objects by key, written once and read whole or by range. Every call is
 * idempotent.
 */
import { YarrowError } from "@yarrow/protocol";

export interface UploadHints {
  /** A backfill, an erasure or maintenance. New changes do not wait for such uploads. */
  readonly isBulk?: boolean;
  /** The caller can write smaller objects instead, and so wants an {@link UploadTooLongError} rather than retries. */
  readonly isDivisible?: boolean;
}

export interface ObjectStore {
  /** The store's URL, without credentials. */
  readonly url: string;
  /** Writes an object atomically. */
  put(key: string, bytes: Uint8Array, signal?: AbortSignal, hints?: UploadHints): Promise<void>;
  /**
   * Resolves to undefined if the object does not exist. `range` is a half-open byte range; a negative `from` counts
   * from the end.
   */
  get(
    key: string,
    range?: { readonly from: number; readonly to?: number },
    signal?: AbortSignal,
  ): Promise<Uint8Array | undefined>;
  /** Lists objects in the byte order of their keys. */
  list(
    prefix: string,
    after?: string,
    signal?: AbortSignal,
  ): AsyncIterable<{ readonly key: string; readonly bytes: number }>;
  /** Deletes objects, ignoring those that do not exist. */
  remove(keys: readonly string[], signal?: AbortSignal): Promise<void>;
  /** Deletes what interrupted uploads have left outside any object. Absent if they leave nothing. */
  removeLeftovers?(signal?: AbortSignal): Promise<void>;
  /** Describes an outage that pending calls are still waiting out. Absent if every call fails promptly. */
  silence?(): string | undefined;
  /** Whether the store has answered a listing out of order, so that any listing may have left objects out. */
  isUnordered?(): boolean;
  /** The size that objects should have at most for now, because larger uploads have failed. */
  uploadBytesMax?(): number;
}

/** Why no erasure can be confirmed in a store that {@link ObjectStore.isUnordered}, and what to do. */
export const UNORDERED_STORE =
  "the archive's store lists objects out of order, which can hide them from erasures and restores; archive to another store, and then delete this archive";

/** For an erasure that has removed what it could find in such a store. */
export function unconfirmedErasure(name: string): YarrowError {
  return new YarrowError("YARROW_ARCHIVE_REFUSED", `the archive may still hold ${name}, because ${UNORDERED_STORE}`, {
    hint: "Only the archive is affected. Peers erase the document as usual.",
  });
}

/** A divisible upload ran long and failed. The store's `uploadBytesMax` is now smaller. */
export class UploadTooLongError extends YarrowError {}

/** The cause of a failed read if the store delivered an object that does not match its checksum. */
export class ChecksumError extends Error {}
