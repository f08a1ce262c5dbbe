/** A `query.db` that a test writes directly. */
import { join } from "node:path";
import Database from "better-sqlite3";
import { onTestFinished } from "vitest";
import { wipeProjection } from "../../../src/features/query/projection-cleanup.ts";
import { ProjectionTable } from "../../../src/features/query/projection-table.ts";
import { TEXT_INDEXES } from "../../../src/features/query/text-indexes.ts";

/** Both of its full-text indexes are kept filled. */
export function openTable(folder) {
  const table = new ProjectionTable(folder);
  onTestFinished(() => table.close());
  for (const index of TEXT_INDEXES) if (table.textIndexes.unfilled.has(index)) table.textIndexes.fill(index);
  return table;
}

export function put(table, id, text, content = {}) {
  const sizes = { headBytes: 0, tailBytes: 0, lastArrivalMs: 0, lastSequence: id };
  const row = { id, name: `${id}`, incarnation: 1, fingerprint: new Uint8Array(), ...sizes };
  table.transaction(() => table.write(row, { kinds: "{}", body: "{}", text, ...content }));
}

/** Takes all steps of an erasure, which closes the table. */
export function wipe(folder, table) {
  return Array.from(wipeProjection(folder, table, () => table.close()));
}

export function inFile(folder, use) {
  const database = new Database(join(folder, "query.db"));
  try {
    return use(database);
  } finally {
    database.close();
  }
}
