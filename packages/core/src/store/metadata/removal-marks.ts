/** Rows of `meta` about writes that moved or deleted blocks. A stored database may have them, and nothing reads them. */
import type { Connection } from "../connections/connection.ts";

/** The rows `removal:…` contain names and content, which an erasure would not reach. Call this in a transaction. */
export function deleteRemovalMarks(connection: Connection): void {
  connection.command("DELETE FROM meta WHERE key GLOB 'removal:*' OR key GLOB 'removed_after *'").run();
}
