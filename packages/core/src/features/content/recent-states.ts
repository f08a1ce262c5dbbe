/**
 * Remembers the merged state of small documents that change often, in the worker thread. Loading takes time for every
 * log row after the store's snapshot, and a patch per second leaves over a thousand between two compactions.
 */
import { readAfter } from "@yarrow/replica";
import { loadDoc } from "@yarrow/replica/content";
import * as Y from "yjs";
import { taskCaches } from "../../base/caches/space-caches.ts";
import type { LivingDocument } from "../../documents/reader.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";

/** More updates than this are merged and remembered. */
const PARTS_MAX = 16;
/** Larger documents are not remembered, because their log rows are a small part of the cost. */
const BYTES_MAX = 256 * 1024;

interface MergedState {
  readonly update: Uint8Array;
  readonly through: number;
}

/** The updates that make up a document. Errors: YARROW_DOCUMENT_QUARANTINED. */
export function readParts(store: SqliteStore, document: LivingDocument): readonly Uint8Array[] {
  const { row } = document;
  const states = taskCaches(store.folder).of<string, MergedState>("recent-states");
  if (document.state === "incomplete") states.delete(row.name);
  const known = states.get(row.name);
  const parts = (known && readAfter(store, row, known.update, known.through)) ?? document.parts();
  if (parts.length <= PARTS_MAX) return parts;
  states.delete(row.name);
  if (parts.reduce((sum, { length }) => sum + length, 0) > BYTES_MAX) return parts;
  const update = Y.encodeStateAsUpdate(loadDoc(parts, new Uint8Array(), { gc: true }));
  states.set(row.name, { update, through: store.lastSequence() });
  return parts;
}
