/** Validates the `where` and `sort` of a request for records, and the paths that have an index. */
import { checkPath, parseSort, parseWhere } from "@yarrow/content/where";
import type { Condition } from "@yarrow/content/where";
import { invalidConfig } from "../../base/errors/invalid-config.ts";
import { foldedIndexOf } from "./field-index.ts";
import { INDEXES_MAX } from "./query-limits.ts";
import type { Order } from "./ranking.ts";

/** Errors: YARROW_CONFIG_INVALID. */
export function checkWhere(where: unknown): Condition[] {
  return parseWhere(where, invalidConfig);
}

/** Errors: YARROW_CONFIG_INVALID. */
export function checkSort(sort: unknown, fold: unknown = false): Order | undefined {
  if (typeof fold !== "boolean") throw invalidConfig("fold must be true or false");
  if (sort !== undefined) return { ...parseSort(sort, invalidConfig), ...(fold && { isFolded: true }) };
  if (fold) throw invalidConfig("fold needs sort", "Name the field to order by, as in sort=name.");
  return undefined;
}

/** Returns each index once. The paths become part of SQL statements. Errors: YARROW_CONFIG_INVALID. */
export function checkIndexes(plain: readonly string[], folded: readonly string[] = []): string[] {
  const indexes = [...new Set([...plain, ...folded.map(foldedIndexOf)])];
  if (indexes.length > INDEXES_MAX)
    throw invalidConfig(`there can be at most ${INDEXES_MAX} indexes, not ${indexes.length}`);
  for (const path of [...plain, ...folded]) {
    checkPath("index", path, invalidConfig);
    if (/^\$\.|['"[\p{Cc}\p{Cs}]|\\(?!\.)/u.test(path)) {
      const message = `index: ${JSON.stringify(path)} must not start with $. or contain quotes, brackets, control characters, or backslashes other than in \\.`;
      throw invalidConfig(message, "Give the path inside the record, such as supplier.country.");
    }
  }
  return indexes;
}
