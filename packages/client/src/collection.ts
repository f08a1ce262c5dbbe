/** `@yarrow/client/collection`: every document under a prefix, live, on the device and writable offline. */
import type { Client } from "./base/api.ts";
import type { Collection, CollectionOptions } from "./collection/api.ts";
import { LiveCollection } from "./collection/live.ts";
import { selectionOf } from "./collection/selection.ts";
import type { ClientInternals } from "./document/internals.ts";

export type * from "./collection/api.ts";
export type { RecordWhere } from "./wire/record-types.ts";

/**
 * Follows the documents whose names start with `prefix`, or with `where` those that match. Each call needs its own
 * `close()`. It ignores a number as `options`, so it can be a callback of `map`. Errors: closed, config, invalid.
 */
export function collection<Value = Record<string, unknown>>(
  client: Client,
  prefix: string,
  options?: CollectionOptions | number,
): Collection<Value> {
  return new LiveCollection(
    client as ClientInternals,
    prefix,
    selectionOf(prefix, options),
  ) as Collection<unknown> as Collection<Value>;
}
