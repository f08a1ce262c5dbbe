/**
 * Validates a query before SQLite sees it. Queries already run on a read-only connection in a process that can be
 * killed. This check also rejects statements that return no rows or could affect later queries, and gives a clear
 * message.
 */
import { YarrowError } from "@yarrow/protocol";
import { QUERY_PARAMS_BYTES_MAX, QUERY_SQL_BYTES_MAX } from "./query-limits.ts";
import type { QueryParams } from "../../api/query.ts";

const LEADING = /^(?:\s|;|--[^\n]*(?:\n|$)|\/\*[\s\S]*?(?:\*\/|$))*/;
const READS = /^(?:select|with|values|explain(?:\s+query\s+plan)?\s+(?:select|with|values))\b/i;

/** Returns the statement from its first keyword on. Throws YARROW_QUERY_INVALID. */
export function checkQuery(sql: unknown, params: unknown): { readonly sql: string; readonly params: QueryParams } {
  if (typeof sql !== "string") throw invalid("the query must be a string of SQL");
  const bytes = Buffer.byteLength(sql);
  if (bytes > QUERY_SQL_BYTES_MAX) throw invalid(`the query has ${bytes} bytes; the limit is ${QUERY_SQL_BYTES_MAX}`);
  if (sql.includes("\0")) throw invalid("the query must not contain a NUL character");
  const statement = sql.replace(LEADING, "");
  if (!READS.test(statement)) {
    throw invalid("a query can only read: use one SELECT, WITH … SELECT or VALUES statement, or EXPLAIN one");
  }
  if (/pragma_/i.test(statement)) {
    throw invalid(
      "PRAGMA functions are not available; if pragma_ is part of a string, pass that string as a parameter",
    );
  }
  return { sql: statement, params: checkParams(params) };
}

function checkParams(params: unknown): QueryParams {
  if (params === undefined) return [];
  if (typeof params !== "object" || params === null)
    throw invalid("parameters must be a list, or an object of named values");
  for (const [name, value] of Object.entries(params)) {
    const type = typeof value;
    if (value === null || type === "string" || type === "boolean") continue;
    if (type === "number" && Number.isFinite(value)) continue;
    throw invalid(`parameter ${name} must be a string, a number, true, false or null`);
  }
  const bytes = Buffer.byteLength(JSON.stringify(params));
  if (bytes > QUERY_PARAMS_BYTES_MAX) {
    throw invalid(`the parameters have ${bytes} bytes as JSON; the limit is ${QUERY_PARAMS_BYTES_MAX}`);
  }
  return params as QueryParams;
}

export function invalid(message: string): YarrowError {
  return new YarrowError("YARROW_QUERY_INVALID", message, {
    hint: "`yarrow query --help` lists the tables and their columns.",
  });
}
