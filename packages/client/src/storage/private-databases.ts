/** The databases of a user that hold no document, and how to look into them without the code that fills them. */
import type { Key } from "./backend.ts";
import { privateDatabase } from "./user-storage.ts";
import type { UserStorage } from "./user-storage.ts";

/** By the purpose in the database's name. */
export const SCHEMAS = {
  records: { rows: {}, edits: {}, complete: {} },
  calls: { calls: { autoIncrement: true } },
  queue: { entries: {} },
  files: { blobs: { hasFiles: true }, unsent: {}, kept: {} },
  unmerged: { unmerged: {} },
};

/** The key of a mark that `edits` may have, and that of the head in `entries`. Neither is work. */
export const CALLS_MARK = "calls";
export const QUEUE_HEAD = 0;

/** An object store, and a key in it that does not count. */
export type Place = readonly [purpose: keyof typeof SCHEMAS, store: string, ignored?: Key];

/** In the order in which a call moves, so that a reader cannot miss one that is on its way. */
export const UNSENT_RECORDS: readonly Place[] = [
  ["records", "edits", CALLS_MARK],
  ["calls", "calls"],
  ["queue", "entries", QUEUE_HEAD],
];
export const UNSENT_FILES: readonly Place[] = [["files", "unsent"]];

/** The names of those that exist. Rejects if storage fails. */
export function listPrivateDatabases(storage: UserStorage): Promise<string[]> {
  // A store that can leave out the saved documents is spared listing them.
  return storage.list(privateDatabase(storage.namespace, ""), "updates");
}

/** Whether any of the places has a value. It opens only the `existing` databases. Rejects if storage fails. */
export async function hasAny(
  storage: UserStorage,
  existing: readonly string[],
  places: readonly Place[],
): Promise<boolean> {
  for (const [purpose, store, ignored] of places) {
    const name = privateDatabase(storage.namespace, purpose);
    if (!existing.includes(name)) continue;
    const connection = storage.connect<string>(name, SCHEMAS[purpose]);
    const keys = connection.transact([store], "readonly", (stores) => stores[store]!.getAllKeys(undefined, 2));
    connection.close();
    if ((await keys).some((key) => key !== ignored)) return true;
  }
  return false;
}
