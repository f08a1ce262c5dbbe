/** `@yarrow/client/collection`: every document under a prefix, live, on the device and writable offline. */
import type { Client } from "./base/api.ts";
import type { Collection, CollectionOptions } from "./collection/api.ts";
import { openList } from "./collection/views/open-list.ts";
import { queryOf } from "./collection/views/options.ts";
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
