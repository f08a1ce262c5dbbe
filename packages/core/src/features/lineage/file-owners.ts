/**
 * Works out which document a file belongs to now, by following the renames and restores of its home. Nothing is written
 * for that, so files change their name in the same commit as their document.
 *
 * 1. A file whose way is not fully known yet belongs to no document, so it is never shown to the wrong readers.
 * 2. Records and documents arrive in any order, so a missing record proves nothing. A peer erases files in the
 *    background only if it has the evidence that no other name can still have them.
 */
import { lastErasure } from "@yarrow/protocol";
import { endingOf, restoredIn } from "@yarrow/replica";
import type { DocumentRow, Origin } from "@yarrow/replica";
import type { NamedIncarnation, RecordStore } from "../../companions/records.ts";
import { hasFiles, listHomeRows, listHomes } from "../../companions/stored-file.ts";
import type { Home } from "../../companions/stored-file.ts";
import { incarnationOf } from "../../documents/reader.ts";
import { LineageReader, idOf } from "./destinations.ts";

export interface Ownership {
  /** The documents that have the files, alive or deleted. There are several after concurrent renames. */
  readonly owners: NamedIncarnation[];
  /** The names on the way. */
  readonly names: Set<string>;
  /** A document or record on the way has not reached this peer yet. */
  isIncomplete: boolean;
  /** A rename or restore that this peer has not heard of may have spared the files from an erasure. */
  mayBeSpared: boolean;
}

export interface OwnedHome {
  readonly home: Home;
  /** The latest incarnation of the name that has the home's files. */
  readonly incarnation: number;
}

export function ownershipOf(reader: LineageReader, start: Home): Ownership {
  const result: Ownership = { owners: [], names: new Set(), isIncomplete: false, mayBeSpared: false };
  const visited = new Map([[idOf(start), start]]);
  let isErased = false;
  for (const { origins, ...place } of visited.values()) {
    const { name, incarnation } = place;
    const { current, fence } = reader.stateOf(name);
    const { to, erased, isIncomplete } = reader.following({ origins }).lineageOf(place);
    const ending = endingOf(fence, incarnation);
    result.names.add(name);
    if (current === incarnation) result.owners.push(place);
    else if (to.length > 0) {
      for (const target of to) visited.set(idOf(target), { ...target, origins });
      result.isIncomplete ||= isIncomplete === true;
      result.mayBeSpared ||= erased !== "all";
    } else if (current < incarnation || isIncomplete || reader.lacksNewName(place)) result.isIncomplete = true;
    else {
      const restored = restoredIn(fence, incarnation, current).map((next) => ({ name, ...next }));
      for (const target of restored) visited.set(idOf(target), target);
      if (restored.length > 0) continue;
      if (lastErasure(current) > incarnation) isErased = true;
      else if (erased === undefined) result.owners.push(place);
      else {
        isErased = true;
        // The record may be ahead of an erasure of this very name, which also brings the marks of its restores.
        result.mayBeSpared ||= erased === "all" && ending === "deleted" && !hasLostToErasure(reader, place);
      }
    }
  }
  // Concurrent renames in a circle lead nowhere until a peer has given the document a name again.
  result.isIncomplete ||= result.owners.length === 0 && !isErased;
  return result;
}

/** Whether the incarnation is an earlier document of the name, and the latest one does not continue it. */
export function isOfFormer(
  store: RecordStore,
  name: string,
  incarnation: number,
  origins: readonly Origin[] = [],
): boolean {
  const current = incarnationOf(store, name);
  if (incarnation >= current - 1) return false;
  const { owners } = ownershipOf(new LineageReader(store), { name, incarnation, origins });
  return !owners.some((owner) => owner.name === name && owner.incarnation >= current - 1);
}

/** The homes whose files belong to a document under this name, alive or deleted. */
export function homesOf(store: RecordStore, name: string): OwnedHome[] {
  if (!hasFiles(store)) return [];
  const reader = new LineageReader(store);
  return homesBefore(store, reader, name).flatMap((home) => {
    const own = ownershipOf(reader, home).owners.filter((owner) => owner.name === name);
    return own.length === 0 ? [] : { home, incarnation: Math.max(...own.map(({ incarnation }) => incarnation)) };
  });
}

/**
 * The descriptions and pieces that an erasure of this name has left without a document. Only the erasing peer may use
 * this, because the erasure spares exactly the renames that this peer knows. `endsAll` treats the documents that
 * still have the name as erased too.
 */
export function erasedFilesOf(store: RecordStore, name: string, endsAll = false): DocumentRow[] {
  if (!hasFiles(store)) return [];
  const reader = new LineageReader(store);
  return homesBefore(store, reader, name).flatMap((home) => {
    const { owners, names, isIncomplete } = ownershipOf(reader, home);
    const isOwned = owners.some((owner) => !endsAll || owner.name !== name);
    return !isOwned && !isIncomplete && names.has(name) ? listHomeRows(store, home) : [];
  });
}

/** The homes under this name and under all names that were renamed to it, directly or in several steps. */
export function homesBefore(store: RecordStore, reader: LineageReader, name: string): Home[] {
  const names = new Set([name]);
  for (const one of names)
    for (const { from } of reader.lineagesOf(one).values()) for (const source of from) names.add(source.name);
  return [...names].flatMap((one) => listHomes(store, one));
}

/** Whether the place was reached by a rename that was concurrent with an erasure of its source. */
function hasLostToErasure(reader: LineageReader, place: NamedIncarnation): boolean {
  return reader
    .sourcesOf([place])
    .some(
      (source) =>
        reader.lineageOf(source).erased === "all" &&
        lastErasure(reader.stateOf(source.name).current) > source.incarnation,
    );
}
