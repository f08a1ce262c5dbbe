/** Public types: listing, finding and writing many JSON records at once. */
import type { YarrowErrorCode } from "@yarrow/protocol";
import type { WriteOptions } from "./documents.ts";

/** A document, seen as the JSON of its root `data`. */
export interface JsonRecord<Value = Record<string, unknown>> {
  readonly name: string;
  readonly value: Value;
}

export interface RecordsOptions {
  /** Returns only the records whose names start with this. */
  readonly prefix?: string | undefined;
  /** Dotted paths and the values that they must equal, with their type, such as `{ "supplier.country": "DE" }`. */
  readonly where?: Readonly<Record<string, string | number | boolean | null>> | undefined;
  /** With `where`: the timeout of each page of records, as for `query`. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface WrittenRecord {
  readonly name: string;
  /** False if the record already had these values, in which case nothing was written. */
  readonly changed: boolean;
  /** A consistency token. Pass it to `waitFor` on any peer to read this write there. */
  readonly token: string;
}

export interface FailedRecord {
  readonly name: string;
  readonly error: string;
  readonly code: YarrowErrorCode;
}

export interface RecordMethods {
  /**
   * Yields records in order of name, with every write that this peer has acknowledged. Errors: YARROW_CONFIG_INVALID;
   * YARROW_DOCUMENT_QUARANTINED after the last record, if some could not be read; with `where`, those of `query`.
   */
  records<Value = Record<string, unknown>>(options?: RecordsOptions): AsyncIterable<JsonRecord<Value>>;
  /**
   * Applies each value as a JSON merge patch, creating the record if needed. The records must lie in one space. Each
   * succeeds or fails by itself, and the results are in the same order. Errors: a `RecordsFailedError` with all results
   * if any has failed; YARROW_FOLLOWER.
   */
  writeRecords(
    records: readonly JsonRecord<object>[],
    options?: Omit<WriteOptions, "expects">,
  ): Promise<readonly WrittenRecord[]>;
}
