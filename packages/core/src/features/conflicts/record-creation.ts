/**
 * Records what the edits in a document's first update hide of each other. A search skips that update, which is usually a
 * whole document with settled conflicts. But a device joins the creations of two tabs if a rule refuses each by itself.
 */
import { difference, union } from "@yarrow/content/conflicts";
import type { DocumentRow, Store } from "@yarrow/replica";
import * as Y from "yjs";
import type { StateWrite } from "../../documents/writer.ts";
import type { Rules } from "./record.ts";
import { recordWrite } from "./record-write.ts";

/** Edits that overtake their document leave rows without an update. This many are skipped. */
const EMPTY_ROWS_MAX = 256;

export interface JoinedCreation {
  readonly incarnation: number;
  /** The Yjs client ids of the joined edits. By default, all that the update has. */
  readonly clients?: readonly number[];
}

/** It records nothing if other content has begun the document, and nothing twice. Errors: those of `recordWrite`. */
export function recordCreation(
  store: Store,
  name: string,
  { incarnation, clients }: JoinedCreation,
  rules: Rules,
): StateWrite[] {
  const row = store.readDocument(name);
  const update = row && firstUpdateOf(store, row.id, incarnation);
  if (update === undefined) return [];
  const { from } = Y.parseUpdateMeta(update);
  if ((clients ?? [...from.keys()]).filter((client) => from.get(client) === 0).length < 2) return [];
  const doc = new Y.Doc({ guid: "", gc: false });
  Y.applyUpdate(doc, update);
  const hidden = difference(Y.snapshot(doc).ds, union(Y.decodeUpdate(update).ds));
  if (hidden.clients.size === 0) return [];
  return recordWrite(store, { name, incarnation }, [], { hidden, overwritten: [] }, rules);
}

function firstUpdateOf(store: Store, id: DocumentRow["id"], incarnation: number): Uint8Array | undefined {
  let position = 0;
  for (let skipped = 0; skipped <= EMPTY_ROWS_MAX; skipped++) {
    const [row] = store.readLog(id, incarnation, position, 1);
    if (row?.segments?.length !== 0) return row?.segments?.[0]?.update;
    position = row.sequence;
  }
  return undefined;
}
