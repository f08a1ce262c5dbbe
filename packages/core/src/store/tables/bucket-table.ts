/**
 * The SQLite table of buckets: the leaves of the set tree, which peers compare to find documents that differ. A commit
 * rewrites the leaf of every document that it touches.
 */
import type { NodePath } from "@yarrow/protocol";
import type { BucketRow } from "@yarrow/replica";
import type { Cache } from "../../base/caches/cache.ts";
import type { SpaceCaches } from "../../base/caches/space-caches.ts";
import { checked, checksumOf, textSeed } from "../damage/checksum.ts";
import type { Command, Connection, Query } from "../connections/connection.ts";

type StoredBucket = [path: string, checksum: number, items: Buffer];

/** Selects the leaves at and under a path, given that path and {@link endOf} it. */
const UNDER = "FROM bucket WHERE path >= ? AND path < ?";

export function leafChecksum(path: NodePath, items: Uint8Array): number {
  return checksumOf(items, textSeed(path));
}

export class BucketTable {
  /** The number of leaves written since the store was opened. */
  writes = 0;
  readonly #connection: Connection;
  readonly #read: Query<StoredBucket>;
  readonly #list: Query<StoredBucket>;
  readonly #listUnder: Query<StoredBucket>;
  readonly #sumUnder: Query<[sum: number]>;
  readonly #update: Command;
  readonly #insert: Command;
  readonly #delete: Command;
  /** The leaves that were used last, because typing in a document rewrites the same leaf repeatedly. */
  readonly #written: Cache<NodePath, BucketRow>;

  constructor(connection: Connection, caches: SpaceCaches) {
    this.#written = caches.of("written-leaves");
    this.#connection = connection;
    this.#read = connection.query("SELECT path, checksum, items FROM bucket WHERE path = ?");
    this.#list = connection.query(
      "SELECT path, checksum, items FROM bucket WHERE path >= ? AND path <> ? ORDER BY path LIMIT ?",
    );
    this.#listUnder = connection.query(`SELECT path, checksum, items ${UNDER}`);
    this.#sumUnder = connection.query(`SELECT total(checksum) ${UNDER}`);
    this.#update = connection.command("UPDATE bucket SET checksum = ?, items = ? WHERE path = ?");
    this.#insert = connection.command("INSERT INTO bucket (checksum, items, path) VALUES (?, ?, ?)");
    this.#delete = connection.command("DELETE FROM bucket WHERE path = ?");
    const nothing = (): void => {};
    connection.join({ begun: nothing, beforeCommit: nothing, rolledBack: () => this.#written.clear() });
  }

  /** The returned bytes may be shared with the writer and must not be modified. */
  read(path: NodePath): BucketRow | undefined {
    // Only a commit, which overwrites the leaf, uses the cache. Other readers must notice damage on the disk.
    const written = this.#connection.open ? this.#written.peek(path) : undefined;
    if (written !== undefined) return written;
    const stored = this.#read.get(path);
    const row = stored && toRow(stored);
    // Loading a document reads its leaf, and the commit that follows needs the same one.
    if (row?.items !== undefined) this.#written.set(path, row);
    return row;
  }

  write(row: BucketRow & { readonly items: Uint8Array }): void {
    const { path, items } = row;
    const checksum = leafChecksum(path, items);
    this.writes++;
    if (this.#update.run(checksum, items, path) === 0) this.#insert.run(checksum, items, path);
    this.#written.set(path, row);
  }

  delete(path: NodePath): void {
    this.#delete.run(path);
    this.#written.delete(path);
  }

  list(after: NodePath | undefined, limit: number): BucketRow[] {
    // The root's path is the empty string, so "from the beginning" needs a sentinel that is not a valid path.
    return this.#list.all(after ?? "", after ?? "none", limit).map(toRow);
  }

  listUnder(path: NodePath): BucketRow[] {
    return this.#listUnder.all(path, endOf(path)).map(toRow);
  }

  sumChecksums(path: NodePath): number {
    return this.#sumUnder.get(path, endOf(path))?.[0] ?? 0;
  }
}

/** Sorts after every path that starts with this one, because paths are hexadecimal. */
function endOf(path: NodePath): string {
  return `${path}g`;
}

function toRow(stored: StoredBucket): BucketRow {
  const [path, checksum, items] = stored;
  return { path, items: checked(items, checksum, textSeed(path)) };
}
