/** Dotted paths to the fields of records. `\.` is a dot in a key, and any other backslash is literal. */

export function keysOf(path: string): string[] {
  return path.split(/(?<!\\)\./).map((key) => key.replaceAll("\\.", "."));
}

/** Returns undefined if the record has no such field. A path never leads into an array. */
export function fieldOf(record: unknown, keys: readonly string[]): unknown {
  let value = record;
  for (const key of keys) {
    if (typeof value !== "object" || value === null || Array.isArray(value) || !Object.hasOwn(value, key))
      return undefined;
    value = (value as Record<string, unknown>)[key];
  }
  return value;
}

/** SQLite's JSON path to the field, within the body of a projected document. */
export function jsonPathOf(keys: readonly string[]): string {
  return `$.data.${keys.map((key) => JSON.stringify(key)).join(".")}`;
}
