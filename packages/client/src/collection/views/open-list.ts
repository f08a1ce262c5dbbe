/** Opens a list for `collection()` or a hook. */
import { clientError } from "../../base/store.ts";
import type { ClientInternals } from "../../document/internals.ts";
import { LiveCollection } from "./collection.ts";
import type { Query } from "./options.ts";
import { startRecords } from "./unsent.ts";

/** Errors: closed, config. */
export function openList(client: ClientInternals, query: Query): LiveCollection {
  const { prefix } = query;
  if (typeof prefix !== "string") throw clientError("config", `the prefix must be a string, got ${String(prefix)}`);
  return new LiveCollection(startRecords(client), query);
}
