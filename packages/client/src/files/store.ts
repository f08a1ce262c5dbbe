/**
 * Keeps a user's files in IndexedDB: those that wait for a peer, and copies of those that a peer has.
 *
 * Invariants
 *
 * 1. A file's content has one row in `blobs`, and the same key is in either `unsent` or `kept`.
 * 2. Only copies are removed to make space.
 */
import { KEPT_BYTES_MAX, KEPT_FILES_MAX } from "./limits.ts";
import { LazyDatabase, privateDatabase, resultOf } from "../storage/database.ts";

/** Its key is its id, which is random, and so identifies it under any name of its document. */
export interface UnsentFile {
  readonly name: string;
  readonly id: string;
  readonly filename: string;
  readonly bytes: number;
  readonly addedAt: number;
  /** Some Yjs client ids of the document, which tell it from other documents of that name. */
  readonly writers: readonly number[];
  /** The application had that document when it added the file. Otherwise the ids may be from an outdated offline copy. */
  readonly isCertain?: boolean;
  /** The writers of an earlier document of the name, which the device had deleted without a peer's confirmation. */
  readonly replaced?: readonly number[];
}

export interface Content {
  readonly blob: Blob;
  /** Undefined until a peer has the file. */
  readonly etag: string | undefined;
}

interface KeptFile {
  readonly key: string;
  readonly name: string;
  readonly etag: string | undefined;
  readonly bytes: number;
  readonly shownAt: number;
}

type Stores = Record<keyof typeof SCHEMA, IDBObjectStore>;

const SCHEMA = { blobs: {}, unsent: {}, kept: {} };

/** Every method rejects if storage fails, and then changes nothing. */
export class FileStore extends LazyDatabase<keyof Stores> {
  constructor(namespace: string, lost?: () => void) {
    super(privateDatabase(namespace, "files"), SCHEMA, lost);
  }

  listUnsent(): Promise<UnsentFile[]> {
    return this.transact("readonly", ({ unsent }) => resultOf(unsent.getAll()) as Promise<UnsentFile[]>);
  }

  async addUnsent(file: UnsentFile, blob: Blob): Promise<void> {
    const add = ({ blobs, unsent }: Stores): void => {
      blobs.put(blob, file.id);
      unsent.put(file, file.id);
    };
    try {
      await this.transact("strict", add);
    } catch {
      await this.removeKept(() => true);
      await this.transact("strict", add);
    }
  }

  /** Does nothing if another tab has sent or discarded the file. */
  updateUnsent(file: UnsentFile): Promise<void> {
    return this.transact("strict", async ({ unsent }) => {
      if (await resultOf(unsent.get(file.id))) unsent.put(file, file.id);
    });
  }

  read(key: string): Promise<Content | undefined> {
    return this.transact("readonly", async ({ blobs, kept }) => {
      const [blob, file] = (await Promise.all([resultOf(blobs.get(key)), resultOf(kept.get(key))])) as [
        Blob?,
        KeptFile?,
      ];
      return blob && { blob, etag: file?.etag };
    });
  }

  /** Keeps a copy of a file that a peer has, as the most recently shown one. */
  keep(key: string, name: string, { blob, etag }: Content): Promise<void> {
    return this.transact("strict", async (stores) => {
      const { blobs, unsent, kept } = stores;
      const [wasUnsent, all] = (await Promise.all([resultOf(unsent.get(key)), resultOf(kept.getAll())])) as [
        unknown,
        KeptFile[],
      ];
      if (!wasUnsent && !all.some((file) => file.key === key && file.etag === etag)) blobs.put(blob, key);
      unsent.delete(key);
      kept.put({ key, name, etag, bytes: blob.size, shownAt: Date.now() } satisfies KeptFile, key);
      let bytes = blob.size;
      const others = all.filter((file) => file.key !== key).sort((a, b) => b.shownAt - a.shownAt);
      for (const [index, file] of others.entries())
        if ((bytes += file.bytes) > KEPT_BYTES_MAX || index + 1 >= KEPT_FILES_MAX) remove(stores, file.key);
    });
  }

  remove(key: string): Promise<void> {
    return this.transact("strict", (stores) => remove(stores, key));
  }

  removeKept(matches: (file: KeptFile) => boolean): Promise<void> {
    return this.transact("strict", async (stores) => {
      for (const file of (await resultOf(stores.kept.getAll())) as KeptFile[])
        if (matches(file)) remove(stores, file.key);
    });
  }
}

function remove(stores: Stores, key: string): void {
  for (const store of Object.values(stores)) store.delete(key);
}
