/**
 * Operations on encoded Yjs updates.
 *
 * A Y.Doc drops the content that loses a merge, and then lists it as deleted. A peer would take that for a user's
 * deletion and find no conflict. So whatever the device may send is merged as bytes, or is checked with `addsDeletions`.
 */
import * as Y from "yjs";
import { concat } from "../wire/multiplexer.ts";
import { borrow, derivedFrom, isWhole, load, outlineOf } from "./loaded.ts";
import { readOutline } from "./patch.ts";

export { load };

export const EMPTY_UPDATE: Uint8Array = Uint8Array.of(0, 0);

/** Merges a whole state, which comes first, with further states and edits of its document. */
export function mergeStates(parts: Uint8Array[]): Uint8Array {
  return derivedFrom(parts[0]!, outlineOf(parts[0])?.join(parts.slice(1)) ?? Y.mergeUpdates(parts));
}

/** A state's vector, and an update with only the deletions that it lists. */
export function extentOf(state: Uint8Array): { vector: Uint8Array; deletes: Uint8Array } {
  const outline = outlineOf(state);
  const vector = outline ? Y.encodeStateVector(outline.clocks) : Y.encodeStateVectorFromUpdate(state);
  return { vector, deletes: outline?.after(outline.clocks) ?? Y.diffUpdate(state, vector) };
}

export function writersOf(state: Uint8Array): number[] {
  return [...Y.parseUpdateMeta(state).to.keys()];
}

/** Returns what `change` has done to the document, or undefined if it has done nothing. */
export function record(doc: Y.Doc, change: () => void): Uint8Array | undefined {
  const updates: Uint8Array[] = [];
  const collect = (update: Uint8Array): void => void updates.push(update);
  doc.on("update", collect);
  try {
    change();
  } finally {
    doc.off("update", collect);
  }
  return updates.length > 1 ? Y.mergeUpdates(updates) : updates[0];
}

/** Applies an update. Returns the part that was new, or undefined if there was none. */
export function absorb(doc: Y.Doc, update: Uint8Array): Uint8Array | undefined {
  return record(doc, () => Y.applyUpdate(doc, update));
}

export function covers(whole: Uint8Array, part: Uint8Array): boolean {
  const outline = outlineOf(part);
  return (outline && outlineOf(whole)?.includes(outline)) || !absorb(load(whole), part);
}

/** Merges edits of one base, without the values that they replace themselves. */
export function mergeEdits(base: Uint8Array, updates: Uint8Array[]): Uint8Array {
  const [doc, merged] = [load(base), Y.mergeUpdates(updates)];
  const compact = absorb(doc, merged);
  return compact && isWhole(doc) && !addsDeletions(compact, updates) ? compact : merged;
}

/** Whether merging these states hides content that each of them still has. */
export function hidesContent(states: Uint8Array[]): boolean {
  return addsDeletions(Y.encodeStateAsUpdate(load(Y.mergeUpdates(states))), states);
}

/** Rebuilds a peer's state: without deleted or hidden content, and with only the deletions that the peer has listed. */
export function applyDifference(state: Uint8Array, difference: Uint8Array): Uint8Array {
  const merged = mergeStates([state, difference]);
  const doc = borrow(merged);
  return isCompact(merged, doc) ? merged : derivedFrom(state, encodeWith(doc, extentOf(merged).deletes));
}

/** Whether a large state's Y.Doc has neither dropped any of its content nor joined any of its items. */
function isCompact(state: Uint8Array, doc: Y.Doc): boolean {
  const outline = outlineOf(state);
  const structs = [...doc.store.clients.values()].reduce((sum, { length }) => sum + length, 0);
  if (!outline || outline.structs > structs) return false;
  return outline.omits(readOutline(Y.encodeStateAsUpdate(doc, Y.encodeStateVector(doc)))!);
}

/** The structs of `doc`, with the delete set of an update that has no structs. */
function encodeWith(doc: Y.Doc, deletes: Uint8Array): Uint8Array {
  // An update without structs is a zero, followed by its delete set.
  const end = 1 - Y.encodeStateAsUpdate(doc, Y.encodeStateVector(doc)).length;
  return concat([Y.encodeStateAsUpdate(doc).subarray(0, end), deletes.subarray(1)]);
}

/** Whether `result` lists or leaves out any content that none of its sources does. */
function addsDeletions(result: Uint8Array, sources: readonly Uint8Array[]): boolean {
  return String(deletionsOf([result, ...sources])) !== String(deletionsOf(sources));
}

/** Sorted and joined. */
function deletionsOf(updates: readonly Uint8Array[]): [client: number, start: number, end: number][] {
  const ranges: ReturnType<typeof deletionsOf> = [];
  for (const { structs, ds } of updates.map((update) => Y.decodeUpdate(update))) {
    for (const [client, own] of ds.clients) for (const { clock, len } of own) ranges.push([client, clock, clock + len]);
    for (const struct of structs) {
      const isDeleted = struct instanceof Y.GC || (struct as Y.Item).content instanceof Y.ContentDeleted;
      if (isDeleted) ranges.push([struct.id.client, struct.id.clock, struct.id.clock + struct.length]);
    }
  }
  const joined: typeof ranges = [];
  for (const range of ranges.sort((left, right) => left[0] - right[0] || left[1] - right[1])) {
    const last = joined.at(-1);
    if (last?.[0] === range[0] && last[2] >= range[1]) last[2] = Math.max(last[2], range[2]);
    else joined.push(range);
  }
  return joined;
}
