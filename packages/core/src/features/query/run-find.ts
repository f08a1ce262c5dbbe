/**
 * Finds records by their fields, in the query subprocess. The index of names and that of a field both end in the name,
 * so the statement visits only rows within the prefix, and needs no sorting.
 */
import type Database from "better-sqlite3";
import { NO_END, fieldExpression } from "./projection-schema.ts";

export interface Condition {
  readonly path: string;
  /** The value that the field must have, as JSON. */
  readonly json: string;
}

export interface Find {
  readonly conditions: readonly Condition[];
  /** The configured paths. No other path becomes part of the statement's text. */
  readonly indexes: readonly string[];
  readonly prefix: string;
  /** The first name after those with the prefix, if there is one. */
  readonly end: string | undefined;
  readonly after: string;
  readonly limit: number;
  readonly bytesMax: number;
}

/**
 * Returns the JSON of `{ records, next }`. If the search reaches a document without a body, it stops there, and the JSON
 * begins with that name as `unexamined`.
 */
export function runFind(database: Database.Database, find: Find): string {
  const range = rangeOf(find);
  const unexamined = database
    .prepare<unknown[], string>(`SELECT name FROM documents WHERE error IS NOT NULL AND ${range.sql} ORDER BY name`)
    .pluck()
    .get(range.params);
  const { sql, params } = statementOf({ ...find, end: unexamined ?? find.end });
  const statement = database.prepare<unknown[], [name: string, value: string]>(sql).raw(true);
  const records: string[] = [];
  let bytes = 0;
  let next: string | null = null;
  for (const [name, value] of statement.iterate(params)) {
    records.push(`{"name":${JSON.stringify(name)},"value":${value}}`);
    bytes += Buffer.byteLength(value);
    if (records.length < find.limit && bytes < find.bytesMax) continue;
    next = name;
    break;
  }
  const stop = next === null && unexamined !== undefined ? `"unexamined":${JSON.stringify(unexamined)},` : "";
  return `{${stop}"records":[${records.join(",")}],"next":${JSON.stringify(next)}}\n`;
}

export function statementOf(find: Find): { sql: string; params: unknown[] } {
  const { conditions, indexes } = find;
  const { sql: range, params } = rangeOf(find);
  const terms = [range];
  for (const { path, json } of conditions) {
    // Bodies are canonical JSON, so equal values have equal text. The index alone cannot tell true from 1.
    terms.push("body -> ? = ?");
    params.push(
      `$.data.${path
        .split(".")
        .map((key) => JSON.stringify(key))
        .join(".")}`,
      json,
    );
    if (!indexes.includes(path)) continue;
    terms.push(`${fieldExpression(path)} IS json_extract(?, '$')`);
    params.push(json);
  }
  return { sql: `SELECT name, body -> '$.data' FROM documents WHERE ${terms.join(" AND ")} ORDER BY name`, params };
}

/** It has one lower bound, because SQLite would use only one of two to position the index. */
function rangeOf({ prefix, end, after }: Find): { sql: string; params: unknown[] } {
  const [operator, start] = Buffer.from(after).compare(Buffer.from(prefix)) >= 0 ? [">", after] : [">=", prefix];
  return { sql: `name ${operator} ? AND name < ?`, params: [start, end ?? NO_END] };
}
