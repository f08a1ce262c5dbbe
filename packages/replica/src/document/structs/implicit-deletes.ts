/**
 * Finds implicit deletions: structs that every Y.Doc deletes while integrating them, although no update lists them in
 * its delete set. They come from concurrent edits, and stay unlisted until a client that has seen both edits
 * reconnects.
 *
 * 1. An item is orphaned if its container is deleted. Items name their container only through a chain of origins.
 * 2. Of two map values with the same origin, Yjs orders the one with the lower client id first, followed by everything
 *    written on top of it. Only the last value of a key survives, so all of those are overwritten.
 *
 * Both are permanent. The search is conservative: a struct whose chain leaves the given updates counts as placed.
 */
import type { DeleteSet } from "../encoding/delete-set.ts";
import { anchorOf, findStruct, hasOrigins, infoOf } from "./stored-structs.ts";
import type { Fate, StoredStruct, StructId, StructsByClient } from "./stored-structs.ts";
import { GC, HAS_PARENT_KEY, HAS_RIGHT_ORIGIN } from "../encoding/update-reader.ts";

/** Sets `fate` on the structs. It stays undefined on all of them if the document cannot have implicit deletions. */
export function markImplicitDeletes(byClient: StructsByClient, deletes: DeleteSet): void {
  let hasMaps = false;
  let found = false;
  for (const structs of byClient.values()) {
    for (const struct of structs) {
      if (struct.span > 0 || hasOrigins(struct)) continue;
      if ((infoOf(struct) & HAS_PARENT_KEY) !== 0) hasMaps = true;
      if (infoOf(struct) !== GC && !isDeleted(deletes, anchorOf(struct))) continue;
      struct.fate = "orphaned";
      found = true;
    }
  }
  if (hasMaps && byClient.size > 1 && markOverwritten(byClient)) found = true;
  if (!found) return;
  for (const structs of byClient.values()) {
    for (const struct of structs) if (struct.fate === undefined && struct.span === 0) inheritFate(byClient, struct);
  }
}

function isDeleted(deletes: DeleteSet, id: StructId | undefined): boolean {
  return id !== undefined && deletes.get(id.client)?.contains(id.clock, id.clock + 1) === true;
}

/** Follows anchors up to a struct whose fate is known. Iterative, because a chain can be as long as the document. */
function inheritFate(byClient: StructsByClient, first: StoredStruct): void {
  const chain: StoredStruct[] = [];
  let next: StoredStruct | undefined = first;
  while (next !== undefined && next.fate === undefined) {
    next.fate = "placed";
    chain.push(next);
    next = anchorStruct(byClient, next);
  }
  let fate: Fate = next?.fate ?? "placed";
  if (fate === "placed") return;
  for (const struct of chain.reverse()) {
    if (!hasOrigins(struct)) fate = "orphaned";
    struct.fate = fate;
  }
}

function anchorStruct(byClient: StructsByClient, struct: StoredStruct): StoredStruct | undefined {
  const anchor = anchorOf(struct);
  return anchor === undefined ? undefined : findStruct(byClient, anchor);
}

/** Concurrent writes to one key have equal headers: the same origin, or the same parent and key. */
function markOverwritten(byClient: StructsByClient): boolean {
  // One struct per hash keeps the time linear. A collision can only hide a conflict, never invent one.
  const highest = new Map<number, StoredStruct>();
  const mapValues = new Map<StoredStruct, boolean>();
  let found = false;
  for (const [, structs] of [...byClient].sort(([left], [right]) => right - left)) {
    for (const struct of structs) {
      if (struct.span > 0 || (infoOf(struct) & HAS_RIGHT_ORIGIN) !== 0 || struct.fate !== undefined) continue;
      const hash = hashHeader(struct);
      const rival = highest.get(hash);
      if (rival === undefined) highest.set(hash, struct);
      else if (rival.client > struct.client && sameHeader(rival, struct) && isMapValue(byClient, struct, mapValues)) {
        struct.fate = "overwritten";
        found = true;
      }
    }
  }
  return found;
}

/** Only the first item of a chain reliably says so: `Y.mergeUpdates` drops the flag from items that have an origin. */
function isMapValue(byClient: StructsByClient, struct: StoredStruct, known: Map<StoredStruct, boolean>): boolean {
  const chain: StoredStruct[] = [];
  let next: StoredStruct | undefined = struct;
  while (next !== undefined && !known.has(next) && hasOrigins(next)) {
    known.set(next, false);
    chain.push(next);
    next = (infoOf(next) & HAS_RIGHT_ORIGIN) === 0 ? anchorStruct(byClient, next) : undefined;
  }
  const result = next !== undefined && (known.get(next) ?? (infoOf(next) & HAS_PARENT_KEY) !== 0);
  for (const link of chain) known.set(link, result);
  return result;
}

/** FNV-1a, cut to a small integer. */
export function hashHeader({ bytes, start, contentStart }: StoredStruct): number {
  let hash = 0x811c9dc5;
  for (let at = start + 1; at < contentStart; at++) hash = Math.imul(hash ^ (bytes[at] as number), 0x01000193);
  return hash >> 2;
}

function sameHeader(left: StoredStruct, right: StoredStruct): boolean {
  const length = left.contentStart - left.start;
  if (length !== right.contentStart - right.start || hasOrigins(left) !== hasOrigins(right)) return false;
  for (let at = 1; at < length; at++) if (left.bytes[left.start + at] !== right.bytes[right.start + at]) return false;
  return true;
}
