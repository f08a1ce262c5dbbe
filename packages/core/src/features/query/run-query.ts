/**
 * Executes one SQL query, search or request for records. This must run only in the subprocess of `query-process.ts`,
 * because a query may never finish.
 *
 * The driver has neither an authorizer nor a memory limit. Instead, the connection is read-only, the statement must be
 * a read (`check-sql.ts`), and a second thread kills the process if it uses too much memory (`query-watch.ts`).
 */
import Database from "better-sqlite3";
import { messageOf } from "../../base/errors/error-message.ts";
import type { QueryParams } from "../../api/query.ts";
import { performance } from "../../base/time/performance.ts";
import { readsOnlyCurrentTables } from "./current-tables.ts";
import { openProjection, sharedProjection } from "./query-connection.ts";
import { runFind } from "./run-find.ts";
import type { Find } from "./run-find.ts";
import { runSearch } from "./run-search.ts";
import type { Search } from "./run-search.ts";
import { readUnfilled, textIndexesOf } from "./text-indexes.ts";

interface Statement {
  readonly sql: string;
  readonly params: QueryParams;
  readonly rowsMax: number;
  readonly bytesMax: number;
  /** False if the caller must not see deleted text. */
  readonly history: boolean;
}

export type QueryWork = Statement | { readonly search: Search } | { readonly find: Find };

export type QueryJob = QueryWork & {
  /** Path of the projection. */
  readonly file: string;
  /** The process exits by itself after this time, in case the peer is no longer there to kill it. */
  readonly timeoutMs: number;
};

export type QueryOutcome =
  | {
      readonly kind: "rows";
      readonly columns: readonly string[];
      readonly truncated: boolean;
      /** The snapshot that was read contains all changes up to this sequence, unless `building` is set. */
      readonly sequence: number;
      /** The projection or a full-text index was still being built, so documents may be missing from the result. */
      readonly building: boolean;
      /** Time since the snapshot was taken. */
      readonly ms: number;
    }
  | { readonly kind: "invalid" | "too large" | "failed" | "damaged"; readonly detail: string };

/** The outcome, and the rows as the text of a JSON array of arrays, or the JSON of other results. Never throws. */
export function runQuery(job: QueryJob): { readonly outcome: QueryOutcome; readonly rows: string } {
  let database: Database.Database | undefined;
  try {
    database = "find" in job ? sharedProjection(job.file) : openProjection(job.file);
    // A search runs only our own statements, and needs temporary tables.
    if ("sql" in job) database.pragma("query_only = ON");
    return readSnapshot(database, job);
  } catch (error) {
    return { outcome: failure(error), rows: "[]" };
  } finally {
    if (!("find" in job)) database?.close();
    else if (database?.inTransaction) database.exec("ROLLBACK");
  }
}

function readSnapshot(database: Database.Database, job: QueryJob): ReturnType<typeof runQuery> {
  database.exec("BEGIN");
  const place = database.prepare("SELECT sequence, swept_through FROM projection").raw(true).get() as
    | [sequence: number, sweptThrough: number | null]
    | undefined;
  const started = performance.now();
  const [sequence, sweptThrough] = place ?? [0, 0];
  const building = sweptThrough !== null || textIndexesOf(job).some((index) => readUnfilled(database).has(index));
  const found =
    "sql" in job
      ? readRows(database, job)
      : {
          columns: [],
          truncated: false,
          rows: "find" in job ? runFind(database, job.find) : JSON.stringify(runSearch(database, job.search)),
        };
  if ("outcome" in found) return found;
  const { rows, ...about } = found;
  const ms = performance.now() - started;
  return { outcome: { kind: "rows", ...about, sequence, building, ms }, rows };
}

function readRows(
  database: Database.Database,
  job: Statement,
): { readonly columns: string[]; readonly truncated: boolean; readonly rows: string } | ReturnType<typeof runQuery> {
  const statement = database.prepare<unknown[], unknown[]>(job.sql);
  if (!statement.reader || !statement.readonly) return fail("invalid", "a query can only read");
  statement.raw(true).safeIntegers(true);
  const columns = statement.columns().map(({ name }) => name);
  const texts: string[] = [];
  let bytes = 2;
  let truncated = false;
  const { params } = job;
  const bound = bind(job.sql, params);
  if (!job.history && !readsOnlyCurrentTables(database, job.sql, bound)) {
    return fail("invalid", "the query reads an internal table, which needs the right to history");
  }
  for (const row of statement.iterate(...bound)) {
    if (texts.length === job.rowsMax) {
      truncated = true;
      break;
    }
    const text = `[${row.map(jsonOf).join(",")}]`;
    bytes += Buffer.byteLength(text) + 1;
    if (bytes > job.bytesMax) {
      if (texts.length === 0)
        return fail("too large", `one row has ${bytes} bytes; the limit for a result is ${job.bytesMax}`);
      truncated = true;
      break;
    }
    texts.push(text);
  }
  return { columns, truncated, rows: `[${texts.join(",")}]` };
}

function fail(kind: "invalid" | "too large", detail: string): ReturnType<typeof runQuery> {
  return { outcome: { kind, detail }, rows: "[]" };
}

function failure(error: unknown): QueryOutcome {
  const detail = messageOf(error);
  const code = error instanceof Database.SqliteError ? error.code : "";
  if (code === "SQLITE_NOMEM" || code === "SQLITE_TOOBIG") return { kind: "too large", detail };
  if (/^SQLITE_(CORRUPT|NOTADB|IOERR_READ)/.test(code)) return { kind: "damaged", detail };
  // Errors about the file are not the caller's fault. All others concern the statement or its parameters.
  const ofFile = /^SQLITE_(IOERR|CANTOPEN|BUSY|PROTOCOL|FULL)/.test(code);
  return { kind: ofFile ? "failed" : "invalid", detail };
}

/**
 * SQLite has no booleans, and the driver binds a number as a float unless it is a BigInt: `'a' || ?` would give "a5.0".
 */
function bindable(value: unknown): unknown {
  const plain = typeof value === "boolean" ? Number(value) : value;
  return Number.isSafeInteger(plain) ? BigInt(plain as number) : plain;
}

/** Matches string literals, quoted names and comments, in which `?1` is not a parameter. */
const QUOTED = /'(?:[^']|'')*'|"(?:[^"]|"")*"|`(?:[^`]|``)*`|\[[^\]]*\]|--[^\n]*|\/\*[\s\S]*?\*\//g;

/** The driver treats `?1` as a parameter named "1", whereas SQLite and its users mean the first value of a list. */
function bind(sql: string, params: QueryParams): unknown[] {
  if (!Array.isArray(params)) return [mapValues(params as Record<string, unknown>)];
  const values = params.map(bindable);
  const places = [...sql.replaceAll(QUOTED, " ").matchAll(/\?(\d+)/g)].map(([, place = ""]) => place);
  if (places.length === 0) return values;
  if (values.length > Math.max(...places.map(Number))) throw new RangeError("Too many parameter values were provided");
  const given = places.filter((place) => Number(place) >= 1 && Number(place) <= values.length);
  return [Object.fromEntries(given.map((place) => [place, values[Number(place) - 1]]))];
}

function mapValues(params: Readonly<Record<string, unknown>>): Record<string, unknown> {
  return Object.fromEntries(Object.entries(params).map(([name, value]) => [name, bindable(value)]));
}

/** Encodes integers beyond 2^53 as strings of digits, blobs as Base64, and values that JSON lacks as null. */
function jsonOf(value: unknown): string {
  if (typeof value === "bigint") {
    const exact = value >= -Number.MAX_SAFE_INTEGER && value <= Number.MAX_SAFE_INTEGER;
    return exact ? String(value) : `"${value}"`;
  }
  if (Buffer.isBuffer(value)) return `"${value.toString("base64")}"`;
  return JSON.stringify(value) ?? "null";
}
