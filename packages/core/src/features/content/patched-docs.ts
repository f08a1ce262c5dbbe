/**
 * Keeps the Y.Doc of a document from one merge patch to the next, in the worker thread. Loading takes time for every
 * client that has ever written, while a patch touches only a few keys.
 *
 * A Y.Doc already has its last patch, which may never have been committed. It is therefore used again only if that patch
 * is the one and only change in the log since the document was read.
 */
import { equalBytes } from "@yarrow/protocol";
import type { ArrivalSequence, DocumentRow } from "@yarrow/replica";
import type * as Y from "yjs";
import type { Cache } from "../../base/caches/cache.ts";
import { taskCaches } from "../../base/caches/space-caches.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";

export interface LoadedDoc {
  readonly doc: Y.Doc;
  /** The size of the updates in it. */
  readonly bytes: number;
}

interface PatchedDoc extends LoadedDoc {
  /** The end of the log before the patch. */
  readonly after: ArrivalSequence;
  readonly patch: Uint8Array;
}

/** Returns the document's current state if it is kept, and forgets it, because a failed edit leaves it unusable. */
export function takePatched(store: SqliteStore, row: DocumentRow): LoadedDoc | undefined {
  const patched = patchedIn(store.folder);
  const kept = patched.peek(row.name);
  patched.delete(row.name);
  if (kept === undefined || row.quarantined || store.prunedThrough() > kept.after) return undefined;
  const [next] = store.readLog(row.id, row.incarnation, kept.after, 1);
  const isOnly = next?.sequence === row.lastSequence && next.segments?.length === 1;
  return isOnly && equalBytes(next.segments[0]!.update, kept.patch) ? kept : undefined;
}

export function keepPatched(folder: string, name: string, kept: PatchedDoc): void {
  patchedIn(folder).set(name, kept, kept.bytes);
}

function patchedIn(folder: string): Cache<string, PatchedDoc> {
  return taskCaches(folder).of("patched-docs");
}
