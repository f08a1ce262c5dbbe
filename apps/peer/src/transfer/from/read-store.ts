/** Reads another server's store one document at a time, for `yarrow import`. */
import { YarrowError, joinUpdates, messageOf } from "@yarrow/core/command";
import type { ImportedDocument } from "../read-import.ts";
import type { FoundStore } from "./formats.ts";
import type { OpenStore, StoredDocument } from "./store-format.ts";

export interface ReadOptions {
  /** Read only names that start with this prefix. */
  readonly prefix?: string | undefined;
  /** Called for each document that cannot be read. */
  readonly leaveOut: (name: string, reason: string) => void;
  /** Called for each part that the store lacks as a whole. */
  readonly lacks: (what: string) => void;
  /** Receives notes for the user about how the store is read. */
  readonly say: (text: string) => void;
}

/**
 * Errors: YARROW_NAME_INVALID, before anything is read, if two documents would get the same name; those of the format.
 */
export async function* readStore(
  { place, format }: FoundStore,
  { prefix = "", leaveOut, lacks, say }: ReadOptions,
): AsyncGenerator<ImportedDocument, void> {
  const store = await format.open(place, say);
  try {
    for (const what of store.missing ?? []) lacks(what);
    const documents = store.documents.filter(({ name }) => name.startsWith(prefix));
    refuseNameCollisions(documents);
    for (const [done, { name, read }] of documents.entries()) {
      let update: Uint8Array;
      try {
        const updates = await read();
        if (updates.length === 0) throw new YarrowError("YARROW_UPDATE_INVALID", "the store has no content for it");
        update = await joinUpdates(updates);
      } catch (error) {
        leaveOut(name, messageOf(error));
        continue;
      }
      yield { name, update, done, total: documents.length };
    }
  } finally {
    await store.close();
  }
}

/** Lists the documents with their names in the store and in Yarrow. Errors: those of the format. */
export async function listStore(
  { place, format }: FoundStore,
  say: (text: string) => void,
): Promise<Omit<OpenStore, "close">> {
  const store = await format.open(place, say);
  await store.close();
  return store;
}

function refuseNameCollisions(documents: readonly StoredDocument[]): void {
  const storedNames = new Map<string, string>();
  for (const { name, storedName } of documents) {
    const other = storedNames.get(name);
    if (other !== undefined) {
      const both = [other, storedName].map((each) => JSON.stringify(each)).join(" and ");
      throw new YarrowError("YARROW_NAME_INVALID", `${both} would both be imported as ${JSON.stringify(name)}`, {
        hint: "Nothing was imported. Rename one of them on the old server, or import a subset with --prefix.",
      });
    }
    storedNames.set(name, storedName);
  }
}
