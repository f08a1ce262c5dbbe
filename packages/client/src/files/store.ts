/**
 * Keeps a user's files in IndexedDB: those that wait for a peer, and copies of those that a peer has.
 *
 * Invariants
 *
 * 1. A file's content has one row in `blobs`, and the same key is in either `unsent` or `kept`.
 * 2. Only copies are removed to make space.
 */
import { LazyDatabase, privateDatabase, resultOf } from "../storage/database.ts";
import { KEPT_BYTES_MAX, KEPT_FILES_MAX } from "./limits.ts";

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
  /** The name had no document when the file was added, so the file belongs to none that was deleted or renamed. */
  readonly awaitsDocument?: boolean;
  /** The writers of an earlier document of the name, which the device had deleted without a peer's confirmation. */
  readonly replaced?: readonly number[] | undefined;
  /** The file belongs to no earlier incarnation of the name, which a lagging peer may still have. */
  readonly incarnation?: number | undefined;
  /** A peer has had the file before. It must not return if it has been removed since. */
  readonly isResent?: boolean;
  readonly unfinished?: UnfinishedUpload | undefined;
}

export interface UnfinishedUpload {
  /** The peer's URL. */
  readonly peer: string;
  /** The document's name when the upload began. */
  readonly name: string;
  readonly id: string;
}

export interface Content {
  readonly blob: Blob;
  /** Undefined until a peer has the file. */
  readonly etag: string | undefined;
  /** As in {@link UnsentFile}. They find a copy after a rename. */
  readonly writers?: readonly number[] | undefined;
  /** For a file that this device has added: what it needs to give the file back to a cluster that has lost it. */
  readonly origin?: { readonly filename: string; readonly cluster: string } | undefined;
}

interface KeptFile extends Omit<Content, "blob"> {
  readonly key: string;
  readonly name: string;
  readonly bytes: number;
  readonly shownAt: number;
}

type Stores = Record<keyof typeof SCHEMA, IDBObjectStore>;

const SCHEMA = { blobs: {}, unsent: {}, kept: {} };

/** Every method rejects if storage fails, and then changes nothing. */
export class FileStore extends LazyDatabase<keyof Stores> {
  constructor(namespace: string) {
    super(privateDatabase(namespace, "files"), SCHEMA);
  }

  listUnsent(): Promise<UnsentFile[]> {
    return this.transact("readonly", ({ unsent }) => resultOf<UnsentFile[]>(unsent.getAll()));
  }

  /** The copies of the files with this id, in any document. */
  listKept(id: string): Promise<KeptFile[]> {
    return this.transact("readonly", ({ kept }) =>
      resultOf<KeptFile[]>(kept.getAll(IDBKeyRange.bound(`${id} `, `${id}!`))),
    );
  }

  async addUnsent(file: UnsentFile, blob: Blob): Promise<void> {
    const add = ({ blobs, unsent, kept }: Stores): void => {
      kept.delete(file.id);
      blobs.put(blob, file.id);
      unsent.put(file, file.id);
    };
    try {
      await this.transact("strict", add);
    } catch {
      await this.removeKept(({ key }) => key !== file.id);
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
      return blob && { blob, etag: file?.etag, writers: file?.writers, origin: file?.origin };
    });
  }

  /** Keeps a copy of a file that a peer has, as the most recently shown one. */
  keep(key: string, name: string, { blob, etag, writers, origin }: Content): Promise<void> {
    return this.transact("strict", async (stores) => {
      const { blobs, unsent, kept } = stores;
      const [wasUnsent, all] = (await Promise.all([resultOf(unsent.get(key)), resultOf(kept.getAll())])) as [
        unknown,
        KeptFile[],
      ];
      if (!wasUnsent && !all.some((file) => file.key === key && file.etag === etag)) blobs.put(blob, key);
      unsent.delete(key);
      kept.put({ key, name, etag, writers, origin, bytes: blob.size, shownAt: Date.now() } satisfies KeptFile, key);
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
      for (const file of await resultOf<KeptFile[]>(stores.kept.getAll())) if (matches(file)) remove(stores, file.key);
    });
  }
}

function remove(stores: Stores, key: string): void {
  for (const store of Object.values(stores)) store.delete(key);
}
