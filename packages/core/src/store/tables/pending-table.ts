/** The table of pending updates, which wait for the updates that they depend on. */
import type { DocumentId, LogSegment, PendingRow } from "@yarrow/replica";
import { checked, checksumOf } from "../damage/checksum.ts";
import type { Command, Connection, Query } from "../connections/connection.ts";
import { decodeSegments, encodeSegments } from "./segment-codec.ts";

export class PendingTable {
  readonly #connection: Connection;
  readonly #read: Query<[id: number, checksum: number, segment: Buffer]>;
  readonly #insert: Command;
  readonly #delete: Command;
  readonly #clear: Command;

  constructor(connection: Connection) {
    this.#connection = connection;
    this.#read = connection.query("SELECT id, checksum, segment FROM pending WHERE document = ? ORDER BY id");
    this.#insert = connection.command("INSERT INTO pending (document, checksum, segment) VALUES (?, ?, ?)");
    this.#delete = connection.command("DELETE FROM pending WHERE document = ? AND id = ?");
    this.#clear = connection.command("DELETE FROM pending WHERE document = ?");
  }

  listNames(): string[] {
    const sql = "SELECT name FROM document WHERE id IN (SELECT document FROM pending) ORDER BY id";
    return this.#connection.query<[name: string]>(sql).all().flat();
  }

  read(document: DocumentId): PendingRow[] {
    return this.#read.all(document).map(([id, checksum, bytes]) => {
      const sound = checked(bytes, checksum, document);
      return { id, segment: sound && decodeSegments(sound)?.[0] };
    });
  }

  add(document: DocumentId, segment: LogSegment): void {
    const bytes = encodeSegments([segment]);
    this.#insert.run(document, checksumOf(bytes, document), bytes);
    this.#connection.totals.add("pending", 1);
  }

  delete(document: DocumentId, id: number): void {
    this.#connection.totals.add("pending", -this.#delete.run(document, id));
  }

  clear(document: DocumentId): void {
    this.#connection.totals.add("pending", -this.#clear.run(document));
  }
}
