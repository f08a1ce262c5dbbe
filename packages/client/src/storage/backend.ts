/**
 * What the client needs of a store on the device: named databases, with named stores and transactions. It is a small
 * part of IndexedDB, and keeps its terms. Deadlines, recovery and logouts are no concern of a back end.
 */
import type { OfflineStorage } from "../base/api.ts";
import type { TabChannel } from "./tabs.ts";
import type { UserStorage } from "./user-storage.ts";

/** Numbers sort before strings, and those before arrays. Strings sort by UTF-16 code units, and arrays by element. */
export type Key = number | string | readonly Key[];
/** It includes both bounds. */
export type KeyRange = readonly [lowest: Key, highest: Key];
/** The stores of a database. They are created with it, and never change. */
export type Schema<Name extends string = string> = Readonly<Record<Name, StoreOptions>>;

interface StoreOptions {
  readonly autoIncrement?: boolean;
  /** Its values must not take the disk's last space. Each is the first write of a `strict` transaction. */
  readonly hasFiles?: boolean;
}

/**
 * Either `readonly`, or the durability of a write. A power cut may undo `relaxed`, and `default` in a browser. Adjacent
 * `default` transactions of one connection may share a commit, and then fail together. A `strict` one that writes also
 * makes the earlier writes of its database durable.
 */
export type Mode = "readonly" | "strict" | "default" | "relaxed";

/**
 * Calls take effect in their order, and a write that fails makes the transaction fail. A value is copied during the call.
 * It consists of JSON, `undefined`, `Map` and `Uint8Array`, and of Blobs if the back end {@link Backend.hasBlobs}.
 */
export interface ObjectStore {
  get<Value>(key: Key): Promise<Value | undefined>;
  /** In the order of their keys, and only the first `count`, unless that is 0. */
  getAll<Value>(range?: KeyRange, count?: number): Promise<Value[]>;
  getAllKeys<Found extends Key>(range?: KeyRange, count?: number): Promise<Found[]>;
  put(value: unknown, key: Key): void;
  /** For a store with `autoIncrement`. The key is a number above all that the store has ever had. */
  add(value: unknown): void;
  delete(key: Key): void;
}

export interface Transaction {
  /** Says that no call follows, so that the commit needs nothing more from the page. A back end may ignore it. */
  commit(): void;
  /**
   * Lets {@link Backend.list} leave the database out for as long as `key` is the highest that this store with
   * `autoIncrement` has had, or 0 for none. It has no effect once a transaction of the connection has failed. A
   * back end that cannot be sure of this has {@link Backend.seemsSettled} instead.
   */
  settle?(store: string, key: number): void;
  /** Says that {@link Backend.seemsSettled} would be wrong. */
  unsettle?(): void;
}

/** It may await only the calls of its stores. If it throws, the transaction changes nothing. */
export type Task<Name extends string, Result> = (
  stores: Record<Name, ObjectStore>,
  transaction: Transaction,
) => Result | Promise<Result>;

export interface Database {
  /**
   * Resolves after the commit, and has changed nothing if it rejects. Transactions that share a store run in the order
   * of the calls, also between connections. If there is no space, the error's name is `QuotaExceededError`, but a
   * `strict` transaction that only deletes needs almost none.
   */
  transact<Name extends string, Result>(names: readonly Name[], mode: Mode, task: Task<Name, Result>): Promise<Result>;
  /** Earlier transactions still finish. */
  close(): void;
}

/** A write that has failed after a close, with work that no state had shown to be at risk. */
export interface Loss {
  readonly storage: UserStorage;
  readonly cause: unknown;
  /** False once the work has been stored, saved or discarded, as far as its writer knows. */
  readonly isUnsent: () => boolean;
  /** Set if the write was for an offline copy. */
  readonly document: ClosedDocument | undefined;
}

/** What tells whether another write has stored a document's edits. */
export interface ClosedDocument {
  readonly name: string;
  readonly acknowledgements: { readonly ranges: Map<number, number[]> };
  readonly hidden: { encode(): Uint8Array };
}

export interface Backend extends OfflineStorage {
  /**
   * Even if it is true, storing a Blob can fail, as in a private window of WebKit. That transaction then blocks its stores
   * permanently, unless the Blob was put while no other call was pending. It must not call `commit` either.
   */
  readonly hasBlobs: boolean;
  /** Whether it verifies each whole value with a checksum when it reads. A damaged value then reads as null. */
  readonly verifiesValues: boolean;
  /**
   * Creates the database if it is missing, unless `mayCreate` then returns false, in which case it rejects. It calls
   * `lost` when the connection has closed by itself, or because the database is being deleted.
   */
  open(name: string, schema: Schema, lost: () => void, mayCreate: () => boolean): Promise<Database>;
  /**
   * The names of all databases. Empty if storage is missing or forbidden, but it rejects if storage has failed. Given a
   * store, it may leave out those in which that is settled.
   */
  list(unlessSettled?: string): Promise<string[]>;
  /** Whether the database was settled, and no row is known to have been added since. It can be wrong either way. */
  readonly seemsSettled?: (name: string) => boolean;
  /** Waits for earlier transactions. The database need not exist. If a frozen page has it open, it is only emptied. */
  delete(name: string): Promise<void>;
  /** A message reaches the other channels of that name, in all clients that share this store, in a later task. */
  openChannel<Message>(name: string, receive?: (message: Message) => void): TabChannel<Message>;
  /** For a store that pages share which can miss a message; see `logout-mark.ts`. */
  logoutMark?(namespace: string, time?: number): number;
  /** For a store that can tell the application after its clients have closed. */
  noteLoss?(loss: Loss): void;
}

/** Only this error justifies removing anything to make space. */
export function isFull(error: unknown): boolean {
  return (error as Error | undefined)?.name === "QuotaExceededError";
}
