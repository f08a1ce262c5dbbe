/**
 * Decides whether another site may still send the state in which a document was deleted (`deleted-states.ts`). A deletion
 * does not say which peer made it, so every writer counts unless it cannot have that state.
 */
import { deletionOf } from "@yarrow/protocol";
import { readEnded } from "@yarrow/replica";
import type { Store } from "@yarrow/replica";
import * as Y from "yjs";
import { DELETED_STATE_WAIT_MS } from "../../base/limits.ts";
import { lacksSeenContent, readDeletedState } from "./deleted-states.ts";
import type { KeptVersion } from "./kept-versions.ts";
import type { Writer } from "./neighbouring-writers.ts";

/** The deleting site sends its state soon after it has seen the kept edits, and only within the history window. */
export function mayStillArrive(store: Store, name: string, version: KeptVersion, writers: readonly Writer[]): boolean {
  const late = writers.filter(({ lateMs }) => Math.abs(Date.now() - version.atMs) < lateMs);
  if (late.length === 0 || readEnded(store, store.readDocument(name)!, version.incarnation).length === 0) return false;
  const sentMs = earliestSending(store, name, version);
  if (late.some(({ seenAtMs }) => seenAtMs >= sentMs)) return true;
  // A site that had left before can have passed its deletion on through another site or a device.
  const known = readDeletedState(store, name, version) ?? { doc: new Y.Doc(), files: [] };
  return lacksSeenContent(store, name, version, known);
}

/** A link that brought the deletion was still open at this time: shortly before its commit, and after the one before. */
function earliestSending(store: Store, name: string, { incarnation }: KeptVersion): number {
  const { id } = store.readDocument(name)!;
  const [deletion] = store.readLog(id, deletionOf(incarnation), 0, 1);
  if (deletion === undefined) return -Infinity;
  const earlier = store.readLogBefore(id, deletion.sequence, 1)[0]?.arrivedMs ?? deletion.arrivedMs;
  return Math.max(deletion.arrivedMs - DELETED_STATE_WAIT_MS, earlier < deletion.arrivedMs ? earlier : -Infinity);
}
