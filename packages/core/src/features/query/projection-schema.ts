/**
 * The schema of `query.db`. Queries read `documents` and `documents_fts`, which docs/guides/sql.md describes.
 * `field_values` is described in `field-index.ts`. `projection` records how far the file has caught up.
 * `text-indexes.ts` decides when the full-text indexes are filled.
 *
 * A file of another version is rebuilt from the stored documents. So is one with a row in `upgrade_tasks`.
 * Nothing writes that table, but it is part of this version, and a database transfer compares the whole schema.
 */
import { keysOf } from "@yarrow/content/where";
import { INDEX_BUFFER_BYTES } from "./query-limits.ts";

export const PROJECTION_FILE = "query.db";

/** Increase this when the tables change, or when `ReadableDocument` or `words.ts` gives a different result. */
export const PROJECTION_VERSION = 5;

/**
 * - `search_index` has the terms of `words.ts` for each document's text and its row in `shown_attributes`, if it has one.
 * - `search_fields` has those of `search-fields.ts`, and `search_keys` indexes the name and the integers among them. It is
 *   an index of its own, so that changing a number does not index the text again. Both are filled with `search_index`.
 *
 * One index cannot serve both SQL and searches. SQL's `snippet` and `highlight` need an index of the original text, and
 * the driver cannot register a tokenizer.
 */
const TEXT_SCHEMA: string = `
CREATE VIRTUAL TABLE documents_fts USING fts5 (
  name UNINDEXED, text, content = 'documents', content_rowid = 'id', tokenize = 'unicode61 remove_diacritics 2'
);

CREATE TABLE shown_attributes (id INTEGER PRIMARY KEY, attributes TEXT NOT NULL) STRICT;

CREATE TABLE search_fields (
  id INTEGER PRIMARY KEY,
  name_terms TEXT NOT NULL,
  title_terms TEXT NOT NULL,
  integers TEXT NOT NULL
) STRICT;

CREATE VIRTUAL TABLE search_index USING fts5 (terms, content = '', contentless_delete = 1, tokenize = 'ascii');
CREATE VIRTUAL TABLE search_keys USING fts5 (terms, content = '', contentless_delete = 1, tokenize = 'ascii');

INSERT INTO documents_fts (documents_fts, rank) VALUES ('hashsize', ${INDEX_BUFFER_BYTES});
INSERT INTO search_index (search_index, rank) VALUES ('hashsize', ${INDEX_BUFFER_BYTES});

CREATE TABLE upgrade_tasks (name TEXT NOT NULL) STRICT;
`;

/**
 * The large columns come last, so that reading the small ones does not have to skip over them. The table rejects a body
 * that SQLite cannot parse as JSON, because one such row would fail every query that looks into bodies.
 */
export const PROJECTION_SCHEMA: string = `
CREATE TABLE documents (
  id INTEGER PRIMARY KEY,
  name TEXT NOT NULL UNIQUE,
  incarnation INTEGER NOT NULL,
  fingerprint TEXT NOT NULL,
  bytes INTEGER NOT NULL,
  changed_at INTEGER NOT NULL,
  sequence INTEGER NOT NULL,
  error TEXT,
  kinds TEXT,
  body TEXT CHECK (body IS NULL OR json_valid(body)),
  text TEXT NOT NULL
) STRICT;

CREATE INDEX without_body ON documents (name) WHERE error IS NOT NULL;

CREATE TABLE field_values (
  folder TEXT NOT NULL,
  path TEXT NOT NULL,
  key BLOB NOT NULL,
  name TEXT NOT NULL,
  id INTEGER NOT NULL,
  PRIMARY KEY (folder, path, key, name)
) STRICT, WITHOUT ROWID;
${TEXT_SCHEMA}
CREATE TABLE projection (
  id INTEGER PRIMARY KEY CHECK (id = 1),
  cursor TEXT NOT NULL,
  sequence INTEGER NOT NULL,
  swept_through INTEGER
) STRICT;
`;

/** Every string sorts before a blob, so this ends a range that has no upper bound. */
export const NO_END: Buffer = Buffer.alloc(0);

/** SQLite uses an index only for the very same expression, so this is the one that users write. See `checkIndexes`. */
export function fieldExpression(path: string): string {
  const keys = keysOf(path).map((key) => (key.includes(".") ? `"${key}"` : key));
  return `json_extract(body, '$.data.${keys.join(".")}')`;
}
