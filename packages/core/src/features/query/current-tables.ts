/**
 * Restricts the queries of users with `history: false` to the tables that hold only current content. The full-text
 * indexes keep removed words in their shadow tables until they merge, so all other tables are denied.
 *
 * The driver has no authorizer, and SQL has too many ways to spell a name. This check therefore reads the program that
 * SQLite compiles, in which every table is opened by its root page or by the address of its virtual table.
 */
import type Database from "better-sqlite3";

interface Instruction {
  readonly opcode: string;
  readonly p2: number;
  readonly p4: string | null;
}

const TABLES = [
  "documents",
  "projection",
  "documents_fts_config",
  "documents_fts_docsize",
  "search_index_config",
  "search_index_docsize",
];
/** The full-text indexes skip removed words when they are read through these tables. The others store nothing. */
const VIRTUAL_TABLES = [
  "documents_fts",
  "search_index",
  "json_each",
  "json_tree",
  "jsonb_each",
  "jsonb_tree",
  "fts3tokenize",
];
/** The root page of `sqlite_schema`. */
const SCHEMA_PAGE = 1;

/** `sql` must start with its first keyword. `bound` are its parameters, which can change the program. */
export function readsOnlyCurrentTables(database: Database.Database, sql: string, bound: readonly unknown[]): boolean {
  // EXPLAIN does not run its statement.
  if (/^explain\b/i.test(sql)) return true;
  const compile = (text: string, values: readonly unknown[] = []): Instruction[] =>
    database.prepare<unknown[], Instruction>(`EXPLAIN ${text}`).all(...values);
  const pages = database
    .prepare<[string], number>("SELECT rootpage FROM sqlite_schema WHERE tbl_name IN (SELECT value FROM json_each(?))")
    .pluck()
    .all(JSON.stringify(TABLES));
  const addresses = compile(VIRTUAL_TABLES.map((table) => `SELECT 1 FROM ${table}`).join(" UNION ALL "))
    .filter(({ opcode }) => opcode === "VOpen")
    .map(({ p4 }) => p4);
  return compile(sql, bound).every(({ opcode, p2, p4 }) => {
    if (opcode === "VOpen") return addresses.includes(p4);
    return (opcode !== "OpenRead" && opcode !== "ReopenIdx") || p2 === SCHEMA_PAGE || pages.includes(p2);
  });
}
