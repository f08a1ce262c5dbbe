/** Validates a search on the main thread, before it takes a place in the query queue. */
import { NAME_BYTES_MAX, YarrowError } from "@yarrow/protocol";
import { endOfPrefix } from "@yarrow/replica";
import type { SearchOptions } from "../../api/search.ts";
import { SEARCH_RESULTS, SEARCH_RESULTS_MAX, SEARCH_TEXT_LENGTH_MAX } from "./query-limits.ts";
import type { Search } from "./run-search.ts";

/** Throws YARROW_CONFIG_INVALID. */
export function checkSearch(text: string, options: SearchOptions): Search {
  const { typeahead = false, loose = false, prefix = "", limit = SEARCH_RESULTS, offset = 0 } = options;
  const start = checkText(prefix, NAME_BYTES_MAX, "prefix");
  return {
    text: checkText(text, SEARCH_TEXT_LENGTH_MAX, "the search text"),
    typeahead: checkFlag(typeahead, "typeahead"),
    loose: checkFlag(loose, "loose"),
    prefix: start,
    end: endOfPrefix(start),
    limit: within(limit, 1, SEARCH_RESULTS_MAX, "limit"),
    offset: within(offset, 0, Number.MAX_SAFE_INTEGER, "offset"),
  };
}

export function within(value: number, min: number, max: number, name: string): number {
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  throw new YarrowError("YARROW_CONFIG_INVALID", `${name} must be a whole number from ${min} to ${max}, not ${value}`);
}

export function checkText(text: string, lengthMax: number, name: string): string {
  if (typeof text === "string" && text.length <= lengthMax) return text.toWellFormed();
  throw new YarrowError("YARROW_CONFIG_INVALID", `${name} must be a string of at most ${lengthMax} characters`);
}

function checkFlag(value: boolean, name: string): boolean {
  if (typeof value === "boolean") return value;
  throw new YarrowError("YARROW_CONFIG_INVALID", `${name} must be true or false`);
}
