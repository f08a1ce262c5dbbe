/**
 * Erases a deleted document's content from every point in time of an archive. The name remains and reads as deleted.
 * Its writers' client ids remain too, so that a browser tab that still has the content cannot bring it back after a
 * restore.
 *
 * This is the only operation that overwrites an existing object. A concurrent reader sees a checksum mismatch and
 * continues in the new object.
 */
import { isAlive, lastErasure, YarrowError } from "@yarrow/protocol";
import type { DocumentKey, Incarnation } from "@yarrow/protocol";
import { documentKey } from "@yarrow/replica";
import { archivedFilesOf, concernsFiles } from "./archived-files.ts";
import { ArchiveReader } from "./archive-reader.ts";
import type { ArchiveRow } from "./archive-row.ts";
import { listLog } from "./contents.ts";
import type { Contents, Piece } from "./contents.ts";
import { documentKeyOf, ErasureGuard, NOTE_KEPT_MS } from "./erasure-guard.ts";
import type { Erased } from "./erasure-guard.ts";
import { lastOf } from "./fold.ts";
import { noteKey, readPieceKey } from "./keys.ts";
import { ObjectGoneError } from "./object-errors.ts";
import { openArchive } from "./open-archive.ts";
import type { ObjectStore } from "./object-store/object-store.ts";
import { eraOf, familyOf, parseCompanion } from "../companions/names.ts";
import { keyBefore, readDocuments } from "./read-archive.ts";
import { forEachConcurrently } from "../base/concurrency/concurrently.ts";

/** How often one search lists the archive, because maintenance keeps replacing objects that it has not read yet. */
const LISTINGS_MAX = 16;
/** An upload that arrives after a note began at most this long before the note's day, allowing for clock skew. */
const UPLOAD_MS_MAX = 24 * 3_600_000;
/** To look for more documents than this, an object is read whole. */
const LOOKUPS_MAX = 32;

export interface ErasureOptions {
  /** The guard of this peer's uploads. */
  readonly guard?: ErasureGuard;
  readonly signal?: AbortSignal;
}

/**
 * Erases a deleted document from an archive, and resolves to the number of objects that contained it. If peers are
 * writing to the archive, one may have been merging those objects; call again after a few minutes, until the result is
 * 0. Errors: YARROW_ARCHIVE_REFUSED if the document is not deleted, YARROW_RESTORE_REFUSED if there is no archive, and
 * those of the object store.
 */
export async function eraseArchived(url: string, name: string): Promise<number> {
  const { storage, contents } = await openArchive(url);
  let objects = await eraseFrom(storage, contents, name, "deletion");
  // Its versions, authors and files are documents of their own. Only a scan finds them, because objects are sorted by hash.
  const reader = new ArchiveReader(storage);
  const family = familyOf(name);
  const companions: string[] = [];
  const reserved: string[] = [];
  let last = 0;
  for await (const documents of readDocuments(reader, Infinity)) {
    for (const document of documents) {
      if (document.name === name) last = lastOf(document.rows, Infinity).incarnation;
      if (document.name.startsWith(family)) companions.push(document.name);
      if (concernsFiles(document.name)) reserved.push(document.name);
    }
  }
  for (const companion of [...companions, ...(await archivedFilesOf(reader, name, reserved))]) {
    if (isAlive(last) && parseCompanion(companion)?.era === eraOf(last)) continue;
    objects = Math.max(objects, await eraseFrom(storage, contents, companion, "end"));
  }
  return objects;
}

/** `until` says how far to erase: up to the name's last erasure, up to a later ordinary deletion, or everything. `also` lists single incarnations to erase. */
export async function eraseFrom(
  storage: ObjectStore,
  contents: Pick<Contents, "log">,
  name: string,
  until: "erasure" | "deletion" | "end",
  also: readonly Incarnation[] = [],
  { guard = new ErasureGuard(storage), signal }: ErasureOptions = {},
): Promise<number> {
  const job = guard.begin();
  const reader = new ArchiveReader(storage, signal);
  const told: ArchiveRow[] = [];
  /** The objects that have been searched, and their rows of this name that may still have content. */
  const searched = new Map<string, { readonly object: Piece; readonly rows: readonly ArchiveRow[] }>();
  const search = async (object: Piece): Promise<void> => {
    const rows = (await readRowsOf(reader, object, documentKey(name))).filter((row) => row.name === name);
    for (const row of rows) told.push(row);
    searched.set(object.key, { object, rows });
  };
  let rewritten = 0;
  for (let listings = 1; ; listings++) {
    const log = listings === 1 ? contents.log : await listLog(storage, 0, signal);
    const objects = [...log, ...(await listPieces(storage, signal))];
    try {
      await forEachSurviving(
        objects.filter(({ key }) => !searched.has(key)),
        search,
      );
      const erased = { name, end: endOf(name, told, until), also };
      for (const { key } of objects) {
        const { object, rows } = searched.get(key)!;
        if (!rows.some((row) => isErasedBy(erased, row))) continue;
        // Before each object, so that the note stays recent however long this takes.
        await guard.announce(erased, signal);
        await job.put(key, await reader.readAll(object), signal);
        searched.set(key, { object, rows: [] });
        rewritten++;
      }
      await guard.announce(erased, signal);
      await storage.removeLeftovers?.(signal);
      return rewritten;
    } catch (error) {
      if (!(error instanceof ObjectGoneError) || listings >= LISTINGS_MAX) throw error;
    }
  }
}

/**
 * Applies the archive's notes of erasures to the objects that may have arrived after them, and removes the old notes.
 * Errors: those of the object store, and ObjectGoneError.
 */
export async function eraseNoted(
  storage: ObjectStore,
  guard: ErasureGuard,
  nowMs: number,
  signal: AbortSignal,
): Promise<void> {
  const job = guard.begin(storage);
  const notes = await guard.listNotes(storage, signal);
  const [oldest] = notes;
  if (oldest === undefined) return;
  const sinceMs = oldest.dayMs - UPLOAD_MS_MAX;
  const pieces = (await listPieces(storage, signal)).filter(
    ({ key }) => (readPieceKey(key)?.writtenMs ?? 0) >= sinceMs,
  );
  const objects: Piece[] = [...(await listLog(storage, sinceMs, signal)), ...pieces];
  const documents = [...new Set(notes.map(documentKeyOf))];
  const reader = new ArchiveReader(storage, signal);
  for (const object of objects) {
    if (await holdsErased(reader, object, documents, guard))
      await job.put(object.key, await reader.readAll(object), signal);
  }
  await storage.remove(notes.filter(({ dayMs }) => dayMs < nowMs - NOTE_KEPT_MS).map(noteKey), signal);
}

async function holdsErased(
  reader: ArchiveReader,
  object: Piece,
  documents: readonly DocumentKey[],
  guard: ErasureGuard,
): Promise<boolean> {
  const isErased = (row: ArchiveRow): boolean => guard.covers(row);
  if (documents.length > LOOKUPS_MAX) return (await reader.readAll(object)).some(isErased);
  for (const key of documents) if ((await readRowsOf(reader, object, key)).some(isErased)) return true;
  return false;
}

/** The first incarnation that stays. Errors: YARROW_ARCHIVE_REFUSED. */
function endOf(name: string, told: readonly ArchiveRow[], until: "erasure" | "deletion" | "end"): Incarnation {
  const { incarnation: last } = lastOf(told, Infinity);
  // A document that was created again after its erasure keeps its new content.
  const end = until === "end" ? last + (last % 2) : isAlive(last) || until === "erasure" ? lastErasure(last) : last;
  if (until === "deletion" && isAlive(last) && end === 0) {
    throw new YarrowError(
      "YARROW_ARCHIVE_REFUSED",
      `cannot erase ${name} from the archive, because it has not been deleted`,
      {
        hint: "Delete it with `yarrow delete NAME`, wait until the deletion is archived, and try again.",
      },
    );
  }
  return end;
}

function isErasedBy({ end, also }: Erased, { incarnation }: ArchiveRow): boolean {
  return isAlive(incarnation) && (incarnation < end || also.includes(incarnation));
}

/** It lists them instead of reading the bases, because an interrupted base leaves pieces too. */
async function listPieces(storage: ObjectStore, signal: AbortSignal | undefined): Promise<Piece[]> {
  const pieces: Piece[] = [];
  for await (const piece of storage.list("piece/", undefined, signal)) pieces.push({ ...piece, firstKey: "" });
  return pieces;
}

async function readRowsOf(reader: ArchiveReader, object: Piece, key: DocumentKey): Promise<ArchiveRow[]> {
  const found: ArchiveRow[] = [];
  for await (const rows of reader.read([object], { after: keyBefore(key), through: key }, Infinity)) {
    found.push(...rows.filter((row) => row.key === key));
  }
  return found;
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
