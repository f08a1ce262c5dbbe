/** `@yarrow/client/collection`: every document under a prefix, live, on the device and writable offline. */
import type { Client } from "./base/api.ts";
import type { Collection } from "./collection/api.ts";
import { LiveCollection } from "./collection/live.ts";
import type { ClientInternals } from "./document/internals.ts";

export type * from "./collection/api.ts";

/** Follows the documents whose names start with `prefix`. Each call needs its own `close()`. Errors: closed. */
export function collection<Value = Record<string, unknown>>(client: Client, prefix: string): Collection<Value> {
  return new LiveCollection(client as ClientInternals, prefix) as Collection<unknown> as Collection<Value>;
}
