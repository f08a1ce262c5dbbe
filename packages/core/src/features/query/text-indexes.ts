/**
 * The two full-text indexes of `query.db`. A new file fills each only when a query needs it, because many applications
 * find records by their fields and never search.
 *
 * 1. An index with a row in `unfilled_indexes` contains exactly the documents up to the id in that row. Any other index
 *    contains all documents.
 * 2. That table exists only while it has rows, and the file's version is then raised by UNFILLED_VERSION_OFFSET.
 * 3. A query checks the table in its own snapshot, so an unfilled index never answers.
 */
import type { DocumentId } from "@yarrow/replica";
import type Database from "better-sqlite3";
import { FILL_BYTES_MAX, FILL_DOCUMENTS_MAX } from "./query-limits.ts";
import { SearchWriter } from "./search-writer.ts";
import type { SearchedText } from "./search-writer.ts";

export const TEXT_INDEXES = ["documents_fts", "search_index"] as const;
export type TextIndex = (typeof TEXT_INDEXES)[number];

/** The unfilled indexes, each with the last document id that it covers. */
export type Unfilled = ReadonlyMap<TextIndex, DocumentId>;

export interface DocumentText extends SearchedText {
  readonly name: string;
}

interface UnindexedDocument {
  readonly id: DocumentId;
  /** The larger of its stored and its projected size. */
  readonly bytes: number;
}

interface Writer {
  update(id: DocumentId, before: DocumentText | undefined, after: DocumentText | undefined): void;
}

const UNFILLED_VERSION_OFFSET = 1_000;

/** A statement cannot read an index or its shadow tables without containing its name, however that is quoted. */
export function textIndexesOf(work: { sql: string } | { search: unknown } | { find: unknown }): TextIndex[] {
  if ("sql" in work) return TEXT_INDEXES.filter((index) => work.sql.toLowerCase().includes(index));
  return "search" in work ? ["search_index"] : [];
}

/** The version of the file's schema, which is 0 for a new file and can be negative, and the mark of invariant 2. */
export function readVersion(database: Database.Database): { readonly version: number; readonly hasUnfilled: boolean } {
  const stored = database.pragma("user_version", { simple: true }) as number;
  const hasUnfilled = stored > UNFILLED_VERSION_OFFSET / 2;
  return { version: hasUnfilled ? stored - UNFILLED_VERSION_OFFSET : stored, hasUnfilled };
}

export function readUnfilled(database: Database.Database): Unfilled {
  if (!readVersion(database).hasUnfilled) return new Map();
  const rows = database.prepare<[], [TextIndex, DocumentId]>("SELECT name, filled_through FROM unfilled_indexes");
  return new Map(rows.raw(true).all());
}

/** Call it in the transaction that creates the schema. */
export function markUnfilled(database: Database.Database): void {
  database.exec("CREATE TABLE unfilled_indexes (name TEXT NOT NULL, filled_through INTEGER NOT NULL) STRICT");
  for (const index of TEXT_INDEXES) database.prepare("INSERT INTO unfilled_indexes VALUES (?, 0)").run(index);
  database.pragma(`user_version = ${readVersion(database).version + UNFILLED_VERSION_OFFSET}`);
}

export class TextIndexes {
  readonly #database: Database.Database;
  readonly #writers: Record<TextIndex, Writer>;
  readonly #read: Database.Statement<[DocumentId], DocumentText>;
  readonly #after: Database.Statement<[DocumentId], UnindexedDocument>;
  #unfilled: Unfilled;

  constructor(database: Database.Database) {
    this.#database = database;
    this.#writers = { documents_fts: sqlIndexWriter(database), search_index: new SearchWriter(database) };
    // With a join, SQLite would compile the statement again for each id.
    this.#read = database.prepare(
      `SELECT name, text, coalesce((SELECT attributes FROM shown_attributes WHERE id = documents.id), '') AS attributes
       FROM documents WHERE id = ?`,
    );
    this.#after = database.prepare(
      `SELECT id, max(bytes, coalesce(octet_length(body), 0)) AS bytes
       FROM documents WHERE id > ? ORDER BY id LIMIT ${FILL_DOCUMENTS_MAX}`,
    );
    this.#unfilled = readUnfilled(database);
  }

  get unfilled(): Unfilled {
    return this.#unfilled;
  }

  /** What the indexes have, or will have, of a document. */
  read(id: DocumentId): DocumentText | undefined {
    return this.#read.get(id);
  }

  /** Follows a change of a row in `documents`, in the same transaction. */
  update(id: DocumentId, before: DocumentText | undefined, after: DocumentText | undefined): void {
    for (const index of TEXT_INDEXES)
      if (id <= (this.#unfilled.get(index) ?? Infinity)) this.#writers[index].update(id, before, after);
  }

  /** The documents that the next step adds to an unfilled index. */
  #upcoming(index: TextIndex): UnindexedDocument[] {
    const documents: UnindexedDocument[] = [];
    let bytes = 0;
    for (const document of this.#after.iterate(this.#unfilled.get(index)!)) {
      documents.push(document);
      bytes += document.bytes;
      if (bytes >= FILL_BYTES_MAX) break;
    }
    return documents;
  }

  /**
   * Adds the next documents to an unfilled index, in a transaction of its own. `announce` is given the id of
   * each document before it is indexed, and 0 afterwards.
   */
  fill(index: TextIndex, announce?: (id: DocumentId) => void): void {
    const database = this.#database;
    const addNext = (): void => {
      let through = this.#unfilled.get(index)!;
      for (const { id } of this.#upcoming(index)) {
        announce?.(id);
        try {
          this.#writers[index].update(id, undefined, this.read(id));
        } finally {
          // A full disk is not the document's fault.
          announce?.(0);
        }
        through = id;
      }
      if (this.#after.get(through) === undefined) return this.#markFilled(index);
      database.prepare("UPDATE unfilled_indexes SET filled_through = ? WHERE name = ?").run(through, index);
    };
    database.transaction(addNext).immediate();
    this.#unfilled = readUnfilled(database);
  }

  #markFilled(index: TextIndex): void {
    const database = this.#database;
    if (this.#unfilled.size > 1) database.prepare("DELETE FROM unfilled_indexes WHERE name = ?").run(index);
    else database.exec(`DROP TABLE unfilled_indexes; PRAGMA user_version = ${readVersion(database).version}`);
  }
}

function sqlIndexWriter(database: Database.Database): Writer {
  const add = database.prepare("INSERT INTO documents_fts (rowid, name, text) VALUES (?, ?, ?)");
  const remove = database.prepare(
    "INSERT INTO documents_fts (documents_fts, rowid, name, text) VALUES ('delete', ?, ?, ?)",
  );
  return {
    update(id, before, after) {
      if (before?.text === after?.text) return;
      // An external-content FTS5 index must be given exactly the text that was indexed in order to remove it.
      if (before !== undefined) remove.run(id, before.name, before.text);
      if (after !== undefined) add.run(id, after.name, after.text);
    },
  };
}
