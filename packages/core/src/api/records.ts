/** Public types: listing, finding and writing many JSON records at once. */
import type { RecordSort, RecordWhere } from "@yarrow/client/wire";
import type { YarrowErrorCode } from "@yarrow/protocol";
import type { WriteOptions } from "./documents.ts";

/** A document, seen as the JSON of its root `data`. */
export interface JsonRecord<Value = Record<string, unknown>> {
  readonly name: string;
  readonly value: Value;
  /**
   * Identifies the state that was read. A write that passes it applies only its differences from that state, so the
   * edits made in the meantime are kept. Pass it whenever the new value is computed from the one that was read.
   */
  readonly base?: string | undefined;
  /** Set while it is quarantined, and may lack part of its content. */
  readonly incomplete?: true | undefined;
}

/** A record with its base, as `peer.record` returns it. */
export interface BasedRecord<Value = Record<string, unknown>> extends JsonRecord<Value> {
  readonly base: string;
}

/** Conditions on one field, which must all hold. Only `$exists: false` matches a missing field. */
export interface FieldOperators {
  readonly $eq?: string | number | boolean | null;
  readonly $ne?: string | number | boolean | null;
  /** The ranges match only fields of the value's type. Strings compare by code point. */
  readonly $gt?: string | number;
  readonly $gte?: string | number;
  readonly $lt?: string | number;
  readonly $lte?: string | number;
  /** The field equals one of up to 1,000 values, or is an array that contains one. */
  readonly $in?: readonly (string | number | boolean | null)[];
  /** The field is an array that contains each of the values. */
  readonly $all?: readonly (string | number | boolean | null)[];
  readonly $exists?: boolean;
}

export interface RecordsOptions<Value = Record<string, unknown>> {
  /** Returns only the records whose names start with this. */
  readonly prefix?: string | undefined;
  /**
   * Dotted paths, each with the value that it must equal or with operators, such as
   * `{ "supplier.country": "DE", price: { $lt: 20 } }`. `\.` is a dot in a key.
   */
  readonly where?: RecordWhere<Value> | undefined;
  /** Orders by this field and then by name, such as `price`, or `-price` for the reverse order. */
  readonly sort?: RecordSort<Value> | undefined;
  /** With `sort`: orders strings without regard to case and accents, by one fixed table. Default false. */
  readonly fold?: boolean | undefined;
  /** Gives each record its `base`. Default false, because a write with a base adds about 23 bytes to its record for ever. */
  readonly bases?: boolean | undefined;
  /** With `where` or `sort`: the timeout of each page of records, as for `query`. */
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

/** Any of the value's fields, also of nested objects. `null` removes a field, and an array is given whole. */
type MergePatch<Value> = { readonly [Key in keyof Value]?: FieldPatch<Value[Key]> | null };
type FieldPatch<Value> = Value extends readonly unknown[]
  ? Readonly<Value>
  : Value extends object
    ? MergePatch<Value>
    : Value;

/** A JSON merge patch for a record of the type `Value`. `writeRecords<RecordPatch<Order>>` checks the values. */
export interface RecordPatch<Value = object> extends JsonRecord<object & MergePatch<Value>> {
  /** If true, the patch fails instead of creating a record that this peer does not have. False is refused. */
  readonly exists?: boolean | undefined;
}

/** In place of a record, this deletes its document. */
export interface RecordDeletion {
  readonly name: string;
  readonly delete: true;
}

export interface DeletedRecord {
  readonly name: string;
  /** False if the document did not exist. */
  readonly changed: boolean;
}

export interface FailedRecord {
  readonly name: string;
  readonly error: string;
  readonly code: YarrowErrorCode;
  /** With YARROW_WRITE_REFUSED, the reason that the rule gave. */
  readonly reason?: string | undefined;
}

/** Only an entry that is typed as a deletion may lack a `token`. The second half decides for generic values and `any`. */
type ResultOf<Entry> = (Entry extends JsonRecord<object> ? WrittenRecord : DeletedRecord) &
  (unknown extends Entry ? Entry : unknown) &
  (Entry extends { readonly value: unknown } ? WrittenRecord : unknown);

export interface RecordMethods {
  /** Reads one record with its base, or resolves to undefined if it does not exist. Errors: YARROW_DOCUMENT_QUARANTINED. */
  record<Value = Record<string, unknown>>(name: string): Promise<BasedRecord<Value> | undefined>;
  /** `signal` cancels a wait, such as that for the initial sync. */
  record<Value = Record<string, unknown>>(
    name: string,
    // oxlint-disable-next-line typescript/unified-signatures -- only the first signature fits `names.map(peer.record)`
    options?: { readonly signal?: AbortSignal | undefined },
  ): Promise<BasedRecord<Value> | undefined>;
  /**
   * Yields records in order of name or of `sort`, with every write that this peer has acknowledged. Errors: YARROW_CONFIG_INVALID;
   * YARROW_DOCUMENT_QUARANTINED after the last record, if some could not be read; with `where` or `sort`, those of `query`.
   */
  records<Value = Record<string, unknown>>(options?: RecordsOptions<NoInfer<Value>>): AsyncIterable<JsonRecord<Value>>;
  /**
   * Applies each value as a JSON merge patch, creating the record if needed, or deletes it. The records must lie in one space. Each
   * succeeds or fails by itself, and the results are in the same order. Errors: a `RecordsFailedError` with all results
   * if any has failed; YARROW_FOLLOWER.
   */
  writeRecords<Entry extends JsonRecord<object> | RecordDeletion = JsonRecord<object>>(
    records: readonly Entry[],
    options?: Omit<WriteOptions, "expects">,
  ): Promise<readonly ResultOf<Entry>[]>;
  /** No call uses this signature. It lets wrappers and mocks type their results with or without deletions. */
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- a wrapper infers its parameters only if both match
  writeRecords<Entry extends JsonRecord<object> | RecordDeletion = JsonRecord<object>>(
    records: readonly Entry[],
    options?: Omit<WriteOptions, "expects">,
    // oxlint-disable-next-line typescript/no-explicit-any
  ): Promise<readonly any[]>;
}
