/** Searches the rows of a document that this peer has received as a follower, in the worker thread. */
import type { DocumentRow } from "@yarrow/replica";
import * as Y from "yjs";
import type { Inherited } from "../../store/metadata/followed-mark.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";
import type { Rules } from "./record.ts";
import { search } from "./search.ts";
import type { Searched } from "./search.ts";

export type Findings = Pick<Searched, "writes" | "removal" | "waitMs" | "through">;

export function searchInherited(store: SqliteStore, name: string, inherited: Inherited, rules: Rules): Findings {
  const row = store.readDocument(name);
  if (row === undefined || isSingleEdit(store, row)) return { writes: [], through: store.lastSequence() };
  const options = { ...rules, after: inherited.after, liveAfter: inherited.through, isInherited: true, bases: [] };
  const { writes, removal, waitMs, through } = search(store, name, options);
  return { writes, waitMs, through, ...(removal && { removal }) };
}

/** Whether the whole document is one update of one client, as most imported records are. */
function isSingleEdit(store: SqliteStore, { id, incarnation, lastSequence }: DocumentRow): boolean {
  if (incarnation !== 1) return false;
  const [first] = store.readLog(id, incarnation, 0, 1);
  if (first?.sequence !== lastSequence || first.segments?.length !== 1) return false;
  const isEarlier = (kind: "base" | "head"): boolean =>
    (store.readSnapshotHeader(id, incarnation, kind)?.sequence ?? lastSequence) < lastSequence;
  return !isEarlier("base") && !isEarlier("head") && Y.parseUpdateMeta(first.segments[0]!.update).from.size <= 1;
}
