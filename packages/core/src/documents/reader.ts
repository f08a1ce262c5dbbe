/**
 * The one way to read a document. {@link readDocument} serves any store, including a snapshot in a worker thread, and
 * {@link DocumentReader} serves the main thread.
 *
 * 1. A document's record decides its state. Its content is read on demand, and tested against the record.
 * 2. Content that fails the test is never returned. The read throws, and the replica is asked to quarantine the document.
 *    From then on its state is `incomplete` or `lost`, and other peers supply what is missing.
 */
import { YarrowError, isAlive } from "@yarrow/protocol";
import { Inspector, awaitsRefill, isLost, loadDoc, mergeUpdates, readStored, readUpdates } from "@yarrow/replica";
import type { ArrivalSequence, DocumentRow, InspectedDocument, Replica, ReplicaDocument, Store } from "@yarrow/replica";
import type * as Y from "yjs";
import { reads } from "../base/memory/read-budget.ts";
import { noteDamaged } from "../store/damage/found-damage.ts";
import type { SqliteStore } from "../store/sqlite-store.ts";

export type Reading =
  /** The name was never written. */
  | { readonly state: "absent" }
  /** It has no content. */
  | StoredDocument<"deleted">
  /** All of its content is lost, and perhaps its record too. */
  | { readonly state: "lost" }
  | LivingDocument;

/** An `incomplete` document is in quarantine, and has the content that remains. */
export type LivingDocument = StoredDocument<"incomplete"> | StoredDocument<"whole">;

/** A name, or a record that the caller has just read from the same store. */
type Source = string | DocumentRow | undefined;

type Decoder<T> = (parts: readonly Uint8Array[], deleteSet: Uint8Array) => T;

export interface ReaderParts {
  readonly store: SqliteStore;
  readonly replica: Pick<Replica, "read">;
  readonly clock: () => number;
  /** After this, a read does not block on a disk sync. Errors: YARROW_PEER_CLOSED. */
  readonly synced: () => Promise<void>;
  readonly committed: () => Promise<void>;
  /** See `RepairWatch.hasLostName`. */
  readonly hasLostName: (name: string) => boolean;
}

/** The stores of this thread's running peers. Any other store is a snapshot. */
const readers = new WeakMap<Store, DocumentReader>();

/** Use the result before the store changes: in the same snapshot, or the same turn of the event loop. */
export function readDocument(store: Store, source: Source, loaded?: ReplicaDocument): Reading {
  const row = rowOf(store, source);
  if (row === undefined || row.incarnation === 0) return { state: "absent" };
  if (!isAlive(row.incarnation)) return new StoredDocument("deleted", store, row, loaded);
  if (isLost(row)) return { state: "lost" };
  if (row.quarantined) return new StoredDocument("incomplete", store, row, loaded);
  return new StoredDocument("whole", store, row, loaded);
}

/** Errors: YARROW_DOCUMENT_NOT_FOUND, YARROW_DOCUMENT_DELETED, YARROW_DOCUMENT_QUARANTINED. */
export function readExisting(store: Store, name: string): LivingDocument {
  const document = readDocument(store, name);
  switch (document.state) {
    case "absent":
      throw new YarrowError("YARROW_DOCUMENT_NOT_FOUND", `this peer has no document named ${name}`);
    case "deleted":
      throw new YarrowError("YARROW_DOCUMENT_DELETED", `${name} has been deleted`);
    case "lost":
      throw lostError(name);
    case "incomplete":
    case "whole":
      return document;
  }
}

/** For a caller to which a deleted document is missing too. Errors: YARROW_DOCUMENT_NOT_FOUND, YARROW_DOCUMENT_QUARANTINED. */
export function requireLiving(name: string, document: Reading): LivingDocument {
  if (document.state === "whole" || document.state === "incomplete") return document;
  throw document.state === "lost"
    ? lostError(name)
    : new YarrowError("YARROW_DOCUMENT_NOT_FOUND", `there is no document ${name}`);
}

/** What this peer has of a living document, for comparing it with a copy. It has nothing of a lost one. */
export function readAlive(store: Store, source: Source): LivingDocument | undefined {
  const row = rowOf(store, source);
  const document = readDocument(store, row);
  switch (document.state) {
    case "absent":
    case "deleted":
      return undefined;
    case "lost":
      return new StoredDocument("incomplete", store, row!);
    case "incomplete":
    case "whole":
      return document;
  }
}

/** Like {@link readAlive}, for computing an edit. Throws while other peers may still supply a lost document. */
export function readForEdit(store: Store, row: DocumentRow | undefined): LivingDocument | undefined {
  if (row !== undefined && awaitsRefill(row)) throw lostError(row.name);
  return readAlive(store, row);
}

/** Like {@link readAlive}, as a Y.Doc without deleted content. */
export function loadAlive(store: Store, source: Source): Y.Doc | undefined {
  const document = readAlive(store, source);
  if (document === undefined) return undefined;
  const isPlainLog = document.state === "whole" && document.row.headBytes === 0;
  return loadDoc(document.parts(), isPlainLog ? new Uint8Array() : document.deleteSet(), { gc: true });
}

/**
 * The fast path for many records: a whole document of at most `bytesMax`, as one update. Most are one log row, which is
 * returned as it is stored, with any deleted content. It needs no lattice, no place in the replica's cache, no budget and
 * no other thread. Undefined means that the caller must read the document in full.
 */
export function readSmall(store: Store, row: DocumentRow, bytesMax: number): Uint8Array | undefined {
  const document = storedBytes(row) <= bytesMax ? readDocument(store, row) : undefined;
  return document?.state === "whole" ? unlessDamaged(() => mergeUpdates(document.parts())) : undefined;
}

export function incarnationOf(store: Pick<Store, "readDocument">, name: string): number {
  return store.readDocument(name)?.incarnation ?? 0;
}

export function storedBytes(row: DocumentRow | undefined): number {
  return row === undefined ? 0 : row.headBytes + row.tailBytes;
}

/** The size of a document, without waiting for the disk. */
export function storedBytesOf(store: SqliteStore, name: string): number {
  return storedBytes(store.syncs.peek(() => store.readDocument(name)));
}

/** The size of a document's updates that wait for missing ones, without loading it or waiting for the disk. */
export function pendingBytesOf(store: SqliteStore, name: string): number {
  return store.syncs.peek(() => {
    const row = store.readDocument(name);
    const pending = row === undefined ? [] : store.readPending(row.id);
    return pending.reduce((sum, { segment }) => sum + (segment?.update.length ?? 0), 0);
  });
}

/** Each member that reads the store throws YARROW_DOCUMENT_QUARANTINED if it finds damage. */
class StoredDocument<State extends "deleted" | "incomplete" | "whole"> {
  readonly state: State;
  readonly row: DocumentRow;
  readonly #store: Store;
  readonly #loaded: ReplicaDocument | undefined;
  #inspected: InspectedDocument | undefined;

  constructor(state: State, store: Store, row: DocumentRow, loaded?: ReplicaDocument) {
    this.state = state;
    this.row = row;
    this.#store = store;
    this.#loaded = loaded;
  }

  /** Yjs V1 updates, oldest first. With `after`, only the log rows after that sequence, which must not be pruned. */
  parts(after?: ArrivalSequence): readonly Uint8Array[] {
    if (after === undefined && this.#loaded !== undefined) return this.#loaded.parts;
    const { row } = this;
    return this.#sound(after === undefined ? readStored(this.#store, row) : readUpdates(this.#store, row, after)).parts;
  }

  /** As at the end of a Yjs update. */
  deleteSet(): Uint8Array {
    return this.#loaded?.deleteSet ?? this.#lattice.deleteSet();
  }

  get pendingBytes(): number {
    return (this.#loaded ?? this.#lattice).pendingBytes;
  }

  get clocks(): InspectedDocument["clocks"] {
    return this.#lattice.clocks;
  }

  get deletes(): InspectedDocument["deletes"] {
    return this.#lattice.deletes;
  }

  get fence(): ReadonlySet<number> {
    return this.#lattice.fence;
  }

  covers(contribution: Parameters<InspectedDocument["covers"]>[0]): boolean {
    return this.#lattice.covers(contribution);
  }

  /** Chooses the thread. `bytesMax` is the size up to which `inline` is too short to delay edits. */
  async decode<T>(bytesMax: number, inline: Decoder<T | Promise<T>>, inWorker: Decoder<Promise<T>>): Promise<T> {
    const [parts, deleteSet] = [this.parts(), this.deleteSet()];
    const bytes = parts.reduce((sum, part) => sum + part.length, deleteSet.length);
    return (bytes <= bytesMax ? inline : inWorker)(parts, deleteSet);
  }

  get #lattice(): InspectedDocument {
    const store = this.#store;
    return (this.#inspected ??= this.#sound(new Inspector(store, store.readClusterId()!).document(this.row.name)!));
  }

  #sound<T extends { readonly damage: string | undefined }>(read: T): T {
    if (read.damage === undefined) return read;
    const { name } = this.row;
    requestQuarantine(this.#store, name);
    const message = `${JSON.stringify(name)} cannot be read: ${read.damage} is damaged on this peer`;
    throw new DamageError("YARROW_DOCUMENT_QUARANTINED", message);
  }
}

/** Reads through the replica, which has the lattices of documents in use, and quarantines damage as it finds it. */
export class DocumentReader {
  readonly #parts: ReaderParts;

  constructor(parts: ReaderParts) {
    this.#parts = parts;
    readers.set(parts.store, this);
  }

  /** The result holds its `parts` and `deleteSet`, so they stay valid. Prefer {@link use}, which bounds that memory. */
  read(name: string): Reading {
    const { store, replica, clock } = this.#parts;
    const loaded = replica.read(name, clock());
    return loaded === undefined && this.lacksRecord(name)
      ? { state: "lost" }
      : readDocument(store, loaded?.row, loaded);
  }

  /** Whether a repair has lost even the document's record, so that a snapshot takes it for absent. */
  lacksRecord(name: string): boolean {
    return this.#parts.hasLostName(name) && incarnationOf(this.#parts.store, name) === 0;
  }

  /** Waits for the disk and the memory budget. `work` must not wait for another read. Errors: YARROW_PEER_CLOSED. */
  async use<T>(name: string, work: (document: Reading) => Promise<T>): Promise<T> {
    const { store, synced } = this.#parts;
    await synced();
    return reads.hold(storedBytesOf(store, name), async () => {
      await synced();
      return work(this.read(name));
    });
  }

  /** Has the replica read these documents, one in each step, because only it can start their repair. Never rejects. */
  async quarantine(names: readonly string[]): Promise<void> {
    const { synced, committed } = this.#parts;
    for (const name of names) {
      // A peer that is closing or failing finds the damage again after its start.
      await synced()
        .then(() => this.read(name))
        .catch(() => undefined);
      await committed();
    }
  }
}

/** The damage that a snapshot finds reaches the main thread with the result of its job. */
export function requestQuarantine(store: Store, ...names: readonly string[]): void {
  const reader = readers.get(store);
  if (reader === undefined) names.forEach(noteDamaged);
  else void reader.quarantine(names);
}

export class DamageError extends YarrowError {}

/** For a caller that can do without the content of a damaged document. */
export function unlessDamaged<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof DamageError) return undefined;
    throw error;
  }
}

export class LostError extends YarrowError {}

export function lostError(name: string): LostError {
  return new LostError("YARROW_DOCUMENT_QUARANTINED", `${name} cannot be read: its content was lost`, {
    hint: "Link a peer that has the document, or accept the loss with `yarrow quarantine release NAME`.",
  });
}

function rowOf(store: Store, source: Source): DocumentRow | undefined {
  return typeof source === "string" ? store.readDocument(source) : source;
}
