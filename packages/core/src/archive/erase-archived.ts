/**
 * Erases a deleted document's content from every point in time of an archive. The name remains and reads as deleted.
 * Its writers' client ids remain too, so that a browser tab that still has the content cannot bring it back after a
 * restore.
 *
 * This is the only operation that overwrites an existing object. A concurrent reader sees a checksum mismatch and
 * starts again.
 */
import { isAlive, lastErasure, YarrowError } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { decodeFence, documentKey, encodeFence, MERGED_LIMITS, scanUpdate } from "@yarrow/replica";
import { encodeObject } from "./archive-object.ts";
import { archivedFilesOf, concernsFiles } from "./archived-files.ts";
import { ArchiveReader } from "./archive-reader.ts";
import { createRow } from "./archive-row.ts";
import type { ArchiveRow } from "./archive-row.ts";
import type { Contents, Piece } from "./contents.ts";
import { lastOf } from "./fold.ts";
import { openArchive } from "./open-archive.ts";
import type { ObjectStore } from "./object-store/object-store.ts";
import { eraOf, familyOf, parseCompanion } from "../companions/names.ts";
import { keyBefore, readDocuments } from "./read-archive.ts";
import { forEachConcurrently } from "../base/concurrency/concurrently.ts";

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
  contents: Contents,
  name: string,
  until: "erasure" | "deletion" | "end",
  also: readonly Incarnation[] = [],
): Promise<number> {
  const reader = new ArchiveReader(storage);
  const objects: Piece[] = [...contents.log];
  // List the pieces instead of reading the bases, because an interrupted base leaves pieces too.
  for await (const piece of storage.list("piece/")) objects.push({ ...piece, firstKey: "" });
  const key = documentKey(name);
  const holding = new Map<Piece, Incarnation[]>();
  const told: ArchiveRow[] = [];
  await forEachConcurrently(objects, async (object) => {
    for await (const rows of reader.read([object], { after: keyBefore(key), through: key }, Infinity)) {
      const own = rows.filter((row) => row.name === name);
      told.push(...own);
      const alive = own.map(({ incarnation }) => incarnation).filter(isAlive);
      holding.set(object, [...(holding.get(object) ?? []), ...alive]);
    }
  });
  const { incarnation: last } = lastOf(told, Infinity);
  // A document that was created again after its erasure keeps its new content.
  const end = until === "end" ? Infinity : isAlive(last) || until === "erasure" ? lastErasure(last) : last;
  if (until === "deletion" && isAlive(last) && end === 0) {
    throw new YarrowError(
      "YARROW_ARCHIVE_REFUSED",
      `cannot erase ${name} from the archive, because it has not been deleted`,
      {
        hint: "Delete it with `yarrow delete NAME`, wait until the deletion is archived, and try again.",
      },
    );
  }
  const isCovered = (incarnation: Incarnation): boolean => incarnation < end || also.includes(incarnation);
  const held = [...holding].filter(([, incarnations]) => incarnations.some(isCovered)).map(([object]) => object);
  for (const object of held) {
    const rows = await reader.readAll(object);
    const isErased = (row: ArchiveRow): boolean => row.name === name && isCovered(row.incarnation);
    await storage.put(object.key, encodeObject(rows.map((row) => (isErased(row) ? withoutContent(row) : row))));
  }
  return held.length;
}

function withoutContent(row: ArchiveRow): ArchiveRow {
  const { key, name, incarnation, arrivedMs, update, fence } = row;
  if (!isAlive(incarnation)) return row;
  const header = { key, name, incarnation: incarnation + 1, arrivedMs };
  if (update.length === 0) return createRow({ ...header, fence });
  const writers = scanUpdate(update, MERGED_LIMITS).sections.map(({ client }) => client);
  return createRow({ ...header, fence: encodeFence(new Set([...decodeFence(fence), ...writers])) });
}
