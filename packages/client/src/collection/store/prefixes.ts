/** Finds the stored prefixes of some names, without reading all the others. */
import { PREFIX_PAGE_KEYS } from "../../wire/collection-limits.ts";
import type { Reader } from "./readable.ts";

/** Reads the prefixes of the first `count` keys in a range of prefixes, in their order. */
type ReadPrefixes = (low: string, high: string, count: number) => Promise<string[]>;

/**
 * Any string can be a prefix, and looking up each beginning of each name would cost too much. So it reads a few keys,
 * and then skips to the next beginning of a name.
 */
export async function findPrefixes(names: readonly string[], read: ReadPrefixes): Promise<string[]> {
  const found = new Set<string>();
  const sorted = [...names].sort();
  let low = "";
  while (sorted.length) {
    const page = await read(low, sorted.at(-1)!, PREFIX_PAGE_KEYS);
    for (const prefix of page) if (sorted.some((name) => name.startsWith(prefix))) found.add(prefix);
    const last = page[PREFIX_PAGE_KEYS - 1];
    const next = last === undefined ? undefined : sorted.find((name) => name > last);
    if (next === undefined) break;
    low = shortestAbove(next, last!);
  }
  return [...found];
}

/** The prefixes of the whole collections that have one of the names, and have finished a sync. */
export function findWholePrefixes(complete: Reader, names: readonly string[]): Promise<string[]> {
  return findPrefixes(names, (low, high, count) => complete.getAllKeys<string>([low, high], count));
}

/** The shortest beginning of `name` that sorts after `lower`. */
function shortestAbove(name: string, lower: string): string {
  let shared = 0;
  while (name[shared] === lower[shared]) shared++;
  return name.slice(0, shared + 1);
}
