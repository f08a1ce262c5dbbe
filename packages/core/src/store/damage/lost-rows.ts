/**
 * Finds the wholly lost documents without a scan. Those in quarantine have an index, and each of the others gets a row
 * in `meta`. A row only says where to look, so it can stay when the loss has ended.
 */
import { hasOpenLoss, isLost } from "@yarrow/replica";
import type { DocumentRow } from "@yarrow/replica";
import type { Connection } from "../connections/connection.ts";
import type { DocumentTable } from "../tables/document-table.ts";

const CANDIDATES = `SELECT name FROM document NOT INDEXED WHERE id IN (
  SELECT CAST(value AS INTEGER) FROM meta WHERE key GLOB 'unreadable:*'
  UNION ALL SELECT id FROM document WHERE quarantined = 1) ORDER BY name`;

export class LostRows {
  /** Grows whenever a lost document is written outside the quarantine. */
  revision = 0;
  readonly #connection: Connection;
  readonly #documents: DocumentTable;
  /** A commit passes an unchanged fence on as the same object. It can be long, so it is decoded only once. */
  readonly #plainFences = new WeakSet<Uint8Array>();

  constructor(connection: Connection, documents: DocumentTable) {
    this.#connection = connection;
    this.#documents = documents;
  }

  /** Call it in the transaction that writes the document. */
  note(row: DocumentRow & { readonly fence: Uint8Array }): void {
    if (row.quarantined) return;
    if (!(this.#plainFences.has(row.fence) ? isLost(row) : hasOpenLoss(row)))
      return void this.#plainFences.add(row.fence);
    this.#connection.command("INSERT OR IGNORE INTO meta VALUES (?, ?)").run(`unreadable:${row.id}`, String(row.id));
    this.revision++;
  }

  /** The first names, in order. `isListed` may be {@link hasOpenLoss}. */
  list(limit: number, isListed: (row: DocumentRow) => boolean = isLost): string[] {
    const names: string[] = [];
    for (const [name] of this.#connection.query<[string]>(CANDIDATES).all()) {
      const row = this.#documents.read(name);
      if (row !== undefined && isListed(row) && names.push(name) === limit) break;
    }
    return names;
  }
}
