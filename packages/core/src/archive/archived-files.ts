/** Finds the files of a deleted document in an archive, which may be stored under the document's former names. */
import { isAlive } from "@yarrow/protocol";
import { compareNames, documentKey, encodeFence } from "@yarrow/replica";
import type { DocumentRow } from "@yarrow/replica";
import { LINEAGE_PREFIX } from "../companions/records.ts";
import type { RecordStore } from "../companions/records.ts";
import { homeKeyOf } from "../companions/stored-file.ts";
import { erasedFilesOf } from "../features/lineage/index.ts";
import type { ArchiveReader } from "./archive-reader.ts";
import { fold } from "./fold.ts";
import { readDocuments } from "./read-archive.ts";

/** Whether {@link archivedFilesOf} needs this name. */
export function concernsFiles(storedName: string): boolean {
  return storedName.startsWith(LINEAGE_PREFIX) || homeKeyOf(storedName) !== undefined;
}

/** The stored names of the files' parts. `reserved` lists the archive's names that {@link concernsFiles} accepts. */
export async function archivedFilesOf(reader: ArchiveReader, name: string, reserved: string[]): Promise<string[]> {
  if (!reserved.some((one) => homeKeyOf(one) !== undefined)) return [];
  const records = reserved.filter((one) => one.startsWith(LINEAGE_PREFIX));
  const keys = new Set<string>([documentKey(name), ...records.flatMap((one) => one.match(/[0-9a-f]{16}/g) ?? [])]);
  const byKey = new Map<string, DocumentRow>();
  for await (const documents of readDocuments(reader, Infinity)) {
    for (const document of documents) {
      const folded = keys.has(document.key) ? fold(document, Infinity) : undefined;
      if (folded !== undefined) byKey.set(document.key, rowOf(folded.name, folded.incarnation, folded.fence));
    }
  }
  const rows = reserved.toSorted(compareNames).map((one) => rowOf(one, 1, new Set()));
  const store: RecordStore = {
    readDocument: (one) => byKey.get(documentKey(one)),
    readDocumentByKey: (key) => byKey.get(key),
    listDocuments: ({ prefix = "", after = "", limit }) =>
      rows.filter((row) => row.name.startsWith(prefix) && row.name > after).slice(0, limit),
  };
  const isDeleted = !isAlive(store.readDocument(name)?.incarnation ?? 0);
  return erasedFilesOf(store, name, isDeleted).map((row) => row.name);
}

/** Has the fields that are needed to follow a document's renames. */
function rowOf(name: string, incarnation: number, fence: ReadonlySet<number>): DocumentRow {
  return { name, incarnation, fence: encodeFence(fence), lastSequence: 0 } as DocumentRow;
}
