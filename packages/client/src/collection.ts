/** `@yarrow/client/collection`: every document under a prefix, live, on the device and writable offline. */
import type { Client } from "./base/api.ts";
import type { CheckedRecordState, CheckedState, Collection, CollectionOptions } from "./collection/api.ts";
import type { LiveRecord, SchemaOption } from "./collection/api.ts";
import { openList } from "./collection/views/open-list.ts";
import { queryOf, recordQueryOf } from "./collection/views/options.ts";
import { recordOf } from "./collection/views/record.ts";
import type { ClientInternals } from "./document/internals.ts";

export type * from "./collection/api.ts";
export type { RecordSort, RecordWhere } from "./wire/record-types.ts";

/**
 * Follows the documents whose names start with `prefix`, or with `where` those that match. Each call needs its own
 * `close()`. Errors: closed, config, invalid.
 */
export function collection<Value = Record<string, unknown>>(
  client: Client,
  prefix: string,
  options?: CollectionOptions<NoInfer<Value>> & { readonly schema?: undefined },
): Collection<Value>;
/** With a `schema`, `records` has its results, and `invalid` has the records that do not fit it. */
export function collection<Stored, Value>(
  client: Client,
  prefix: string,
  options: SchemaOption<Stored, Value> & CollectionOptions<NoInfer<Stored>>,
): Collection<Stored, CheckedState<Stored, Value>>;
/** No call uses this signature. `ReturnType` reads the last one, and the compiler explains errors by the last with options. */
export function collection<Value = Record<string, unknown>>(client: Client, prefix: string): Collection<Value>;
export function collection(client: Client, prefix: string, options?: unknown): Collection<unknown> {
  return openList(client as ClientInternals, queryOf(prefix, options));
}

/** With a `schema`, `value` is its result, and a record that does not fit it has `issues`. */
export function record<Stored, Value>(
  client: Client,
  name: string,
  options: SchemaOption<Stored, Value>,
): LiveRecord<Stored, CheckedRecordState<Stored, Value>>;
/**
 * Follows one record, as a collection does. Offline, it has the record if any collection has stored it on the device. It
 * needs the right to read `name` as a prefix. Each call needs its own `close()`. Errors: closed, invalid.
 */
export function record<Value = Record<string, unknown>>(client: Client, name: string): LiveRecord<Value>;
export function record(client: Client, name: string, options?: unknown): LiveRecord<unknown> {
  return recordOf(openList(client as ClientInternals, recordQueryOf(name, options)), name);
}
