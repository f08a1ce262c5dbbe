/** Searches every object of an archive for the rows of some documents, while maintenance may be replacing objects. */
import type { DocumentKey } from "@yarrow/protocol";
import { forEachConcurrently } from "../base/concurrency/concurrently.ts";
import type { ArchiveReader } from "./archive-reader.ts";
import type { ArchiveRow } from "./archive-row.ts";
import { listLog } from "./contents.ts";
import type { Piece } from "./contents.ts";
import { ObjectGoneError } from "./object-errors.ts";
import type { ObjectStore } from "./object-store/object-store.ts";

/** How often one search lists the archive, because maintenance keeps replacing objects that it has not read yet. */
const LISTINGS_MAX = 16;

export type FoundRow = Pick<ArchiveRow, "name" | "incarnation">;

export interface Search {
  /** The documents to look for in an object, in order. */
  keysIn(object: Piece): readonly DocumentKey[];
  matches(row: ArchiveRow): boolean;
  /** Called for one object at a time, if it has matching rows. */
  onFound(object: Piece, rows: readonly FoundRow[]): Promise<void> | void;
}

/** Resolves to the objects that it has listed. Errors: those of the object store, and ObjectGoneError. */
export async function searchObjects(reader: ArchiveReader, search: Search, signal?: AbortSignal): Promise<Piece[]> {
  /** The objects that have been searched, with the rows that `onFound` has not had yet. */
  const searched = new Map<string, readonly FoundRow[]>();
  const searchOne = async (object: Piece): Promise<void> => {
    const found: FoundRow[] = [];
    for await (const rows of reader.readKeys(object, search.keysIn(object))) {
      for (const row of rows) if (search.matches(row)) found.push({ name: row.name, incarnation: row.incarnation });
    }
    searched.set(object.key, found);
  };
  for (let listings = 1; ; listings++) {
    const objects = [...(await listLog(reader.storage, 0, signal)), ...(await listPieces(reader.storage, signal))];
    try {
      await forEachSurviving(
        objects.filter(({ key }) => !searched.has(key)),
        searchOne,
      );
      for (const object of objects) {
        const rows = searched.get(object.key)!;
        if (rows.length > 0) await search.onFound(object, rows);
        searched.set(object.key, []);
      }
      return objects;
    } catch (error) {
      if (!(error instanceof ObjectGoneError) || listings >= LISTINGS_MAX) throw error;
    }
  }
}

/** It lists them instead of reading the bases, because an interrupted base leaves pieces too. */
async function listPieces(storage: ObjectStore, signal: AbortSignal | undefined): Promise<Piece[]> {
  return Array.fromAsync(storage.list("piece/", undefined, signal), (piece) => ({ ...piece, firstKey: "" }));
}

/** Throws ObjectGoneError only after the other objects are done, so that a long search keeps its progress. */
async function forEachSurviving(objects: readonly Piece[], work: (object: Piece) => Promise<void>): Promise<void> {
  let gone: ObjectGoneError | undefined;
  await forEachConcurrently(objects, async (object) => {
    try {
      await work(object);
    } catch (error) {
      if (!(error instanceof ObjectGoneError)) throw error;
      gone = error;
    }
  });
  if (gone !== undefined) throw gone;
}
