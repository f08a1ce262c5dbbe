/**
 * Records the hidden content of the states that no search sees:
 *
 * - A document's first update, which is usually a whole document with settled conflicts. But a device joins the creations
 *   of two tabs if a rule refuses each by itself.
 * - A state that is handed over after a deletion. It never enters the log, and its kept version has only what it shows.
 */
import { difference, idSetOf, intersection, union } from "@yarrow/content/conflicts";
import type { IdSet } from "@yarrow/content/conflicts";
import type { Store } from "@yarrow/replica";
import * as Y from "yjs";
import type { StateWrite } from "../../documents/writer.ts";
import type { KeptHandOver } from "../lineage/index.ts";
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
  const hidden = hiddenIn(update);
  if (hidden.clients.size === 0) return [];
  return recordWrite(store, { name, incarnation }, [], { hidden, overwritten: [] }, rules);
}

/** It records nothing twice. Errors: those of `recordWrite`. */
export function recordHandOver(store: Store, name: string, handOver: KeptHandOver, rules: Rules): StateWrite[] {
  const { incarnation, update, user, unseen } = handOver;
  const ranges = unseen.map(([client, from, to]) => ({ id: Y.createID(client, from), length: to - from }));
  const hidden = intersection(hiddenIn(update), idSetOf(ranges));
  if (hidden.clients.size === 0) return [];
  const segment = { update, principal: user, source: "local" } as const;
  return recordWrite(store, { name, incarnation }, [segment], { hidden, overwritten: [] }, rules);
}

/** The content that the state does not show, although no user has deleted it. */
function hiddenIn(state: Uint8Array): IdSet {
  const doc = new Y.Doc({ guid: "", gc: false });
  Y.applyUpdate(doc, state);
  return difference(Y.snapshot(doc).ds, union(Y.decodeUpdate(state).ds));
}
