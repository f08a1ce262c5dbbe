/** Validates the `where` of a request for records, and the paths that have an index. */
import { YarrowError } from "@yarrow/protocol";
import { FIELD_PATH_LENGTH_MAX, INDEXES_MAX, WHERE_FIELDS_MAX, WHERE_VALUE_LENGTH_MAX } from "./query-limits.ts";
import type { Condition } from "./run-find.ts";

/** Errors: YARROW_CONFIG_INVALID. */
export function checkWhere(where: unknown): Condition[] {
  if (Object.prototype.toString.call(where) !== "[object Object]")
    throw invalid('where must be a JSON object of paths and values, such as {"supplier.country":"DE"}');
  const entries = Object.entries(where as Record<string, unknown>);
  if (entries.length > WHERE_FIELDS_MAX)
    throw invalid(`where can have at most ${WHERE_FIELDS_MAX} fields, not ${entries.length}`);
  return entries.map(([path, value]) => {
    checkPath("where", path);
    if (value !== null && typeof value !== "string" && typeof value !== "boolean" && !Number.isFinite(value)) {
      const message = `where: the value of ${JSON.stringify(path)} must be a string, a number, a boolean or null`;
      throw invalid(message, "Use a dotted path for a nested field, and SQL for any other comparison.");
    }
    if (typeof value === "string" && value.length > WHERE_VALUE_LENGTH_MAX)
      throw invalid(`where: the value of ${JSON.stringify(path)} has more than ${WHERE_VALUE_LENGTH_MAX} characters`);
    return { path, json: JSON.stringify(value) };
  });
}

/** Returns each path once. They become part of SQL statements. Errors: YARROW_CONFIG_INVALID. */
export function checkIndexes(given: readonly string[]): string[] {
  const paths = [...new Set(given)];
  if (paths.length > INDEXES_MAX) throw invalid(`there can be at most ${INDEXES_MAX} indexes, not ${paths.length}`);
  for (const path of paths) {
    checkPath("index", path);
    if (/^\$\.|['"[\\\p{Cc}\p{Cs}]/u.test(path)) {
      const message = `index: ${JSON.stringify(path)} must not start with $. or contain quotes, brackets, backslashes or control characters`;
      throw invalid(message, "Give the path inside the record, such as supplier.country.");
    }
  }
  return paths;
}

function checkPath(option: string, path: string): void {
  if (path.length <= FIELD_PATH_LENGTH_MAX && !path.split(".").includes("")) return;
  const wanted = `field names joined by dots, with at most ${FIELD_PATH_LENGTH_MAX} characters`;
  throw invalid(`${option}: a path must be ${wanted}, not ${JSON.stringify(path.slice(0, 80))}`);
}

function invalid(message: string, hint?: string): YarrowError {
  return new YarrowError("YARROW_CONFIG_INVALID", message, hint === undefined ? {} : { hint });
}
