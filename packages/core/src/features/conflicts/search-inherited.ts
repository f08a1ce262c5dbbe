/** Searches the rows of a document that this peer has received as a follower, in the worker thread. */
import { isAlive } from "@yarrow/protocol";
import type { DocumentRow, LogRow } from "@yarrow/replica";
import type { Inherited } from "../../store/metadata/followed-mark.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";
import { recordCreation } from "./record-creation.ts";
import type { Rules } from "./record.ts";
import { search } from "./search.ts";
import type { Searched } from "./search.ts";

export type Findings = Pick<Searched, "writes" | "removal" | "waitMs" | "through">;

export function searchInherited(store: SqliteStore, name: string, inherited: Inherited, rules: Rules): Findings {
  const { after, through, recentMs } = inherited;
  const nothing: Findings = { writes: [], through: store.lastSequence() };
  const row = store.readDocument(name);
  if (row === undefined) return nothing;
  const first = firstRowOf(store, row);
  const isAlone = row.incarnation === 1 && first?.sequence === row.lastSequence && first.segments?.length === 1;
  const options = { ...rules, after, liveAfter: through, liveBeforeMs: recentMs, bases: [] };
  const { writes, removal, waitMs } = isAlone ? nothing : search(store, name, options);
  // A follower that catches up gets a new document in one piece, with the edits that have met in it at the writer.
  // It may pass that piece on as a broadcast, so the row's source says nothing.
  const isRecent = first !== undefined && first.sequence <= through && first.arrivedMs >= recentMs;
  const inFirst = isRecent ? recordCreation(store, name, { incarnation: row.incarnation }, rules) : [];
  return { ...nothing, writes: [...inFirst, ...writes], waitMs, ...(removal && { removal }) };
}

/** The row that has begun the living document, unless it has left the history. */
function firstRowOf(store: SqliteStore, { id, incarnation }: DocumentRow): LogRow | undefined {
  if (!isAlive(incarnation) || store.readSnapshotHeader(id, incarnation, "base") !== undefined) return undefined;
  const [first] = store.readLog(id, incarnation, 0, 1);
  const headEnd = store.readSnapshotHeader(id, incarnation, "head")?.sequence ?? Number.POSITIVE_INFINITY;
  return first !== undefined && first.sequence <= headEnd ? first : undefined;
}
