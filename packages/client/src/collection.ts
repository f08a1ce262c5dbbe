/** `@yarrow/client/collection`: every document under a prefix, live, on the device and writable offline. */
import type { Client } from "./base/api.ts";
import type { Collection, CollectionOptions, LiveRecord } from "./collection/api.ts";
import { openList } from "./collection/views/open-list.ts";
import { queryOf } from "./collection/views/options.ts";
import { recordOf, recordQueryOf } from "./collection/views/record.ts";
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
  options?: CollectionOptions,
): Collection<Value> {
  return openList(client as ClientInternals, queryOf(prefix, options)) as Collection<unknown> as Collection<Value>;
}

/**
 * Follows one record, as a collection does. Offline, it has the record if any collection has stored it on the device. It
 * needs the right to read `name` as a prefix. Each call needs its own `close()`. Errors: closed, invalid.
 */
export function record<Value = Record<string, unknown>>(client: Client, name: string): LiveRecord<Value> {
  return recordOf(openList(client as ClientInternals, recordQueryOf(name)), name) as LiveRecord<Value>;
}
