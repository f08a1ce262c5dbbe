/**
 * Records what the edits in a document's first update hide of each other. A search skips that update, which is usually a
 * whole document with settled conflicts. But a device joins the creations of two tabs if a rule refuses each by itself.
 */
import { difference, union } from "@yarrow/content/conflicts";
import type { Store } from "@yarrow/replica";
import * as Y from "yjs";
import type { StateWrite } from "../../documents/writer.ts";
import type { Rules } from "./record.ts";
import { recordWrite } from "./record-write.ts";

export interface JoinedCreation {
  readonly incarnation: number;
  /** The Yjs client ids of the joined edits. */
  readonly clients: readonly number[];
}

/** It records nothing if other content has begun the document, and nothing twice. Errors: those of `recordWrite`. */
export function recordCreation(
  store: Store,
  name: string,
  { incarnation, clients }: JoinedCreation,
  rules: Rules,
): StateWrite[] {
  const row = store.readDocument(name);
  const update = row && store.readLog(row.id, incarnation, 0, 1)[0]?.segments?.[0]?.update;
  if (update === undefined) return [];
  const { from } = Y.parseUpdateMeta(update);
  if (clients.filter((client) => from.get(client) === 0).length < 2) return [];
  const doc = new Y.Doc({ guid: "", gc: false });
  Y.applyUpdate(doc, update);
  const hidden = difference(Y.snapshot(doc).ds, union(Y.decodeUpdate(update).ds));
  if (hidden.clients.size === 0) return [];
  return recordWrite(store, { name, incarnation }, [], { hidden, overwritten: [] }, rules);
}
