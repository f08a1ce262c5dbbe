/** The rows of `meta` that say when a content write last moved or deleted blocks of a document. */
import { documentKey } from "@yarrow/replica";
import type { Connection } from "../connections/connection.ts";

const NOTES = "FROM meta WHERE key >= 'removal:' AND key < 'removal;'";

export function removalKeyOf(name: string): `removed_after ${string}` {
  return `removed_after ${documentKey(name)}`;
}

/** Release 0.3.0 kept a note in JSON for each such write. Call this in a transaction. */
export function convertRemovalNotes(connection: Connection): void {
  const newest = connection.query<[string, number]>(
    `SELECT value ->> 'name', max(value ->> 'after') ${NOTES} AND json_valid(value)
     GROUP BY 1 HAVING typeof(value ->> 'name') = 'text'`,
  );
  const write = connection.command("INSERT OR REPLACE INTO meta (key, value) VALUES (?, ?)");
  for (const [name, after] of newest.all()) write.run(removalKeyOf(name), String(after));
  connection.command(`DELETE ${NOTES}`).run();
}
