/**
 * Chooses between plain JSON and shared types for a new value, by the stored values in the same place. A notebook's
 * cells are Y.Maps with a Y.Text as their source, for example, and a plain cell among them would break the notebook.
 */
import * as Y from "yjs";
import { isContainer } from "../model/containers.ts";
import { invalidContent, isObject } from "../model/nodes.ts";
import { COMMON_KEYS_SHARE, EXAMPLES_MAX } from "../thresholds.ts";

/** Computed on demand, because most edits add no value. */
export type Examples = () => readonly unknown[];

/**
 * With `isShared`, the examples decide only about strings. Errors: YARROW_CONTENT_INVALID if they are XML, which cannot
 * be built from JSON.
 */
export function shapedLike(all: readonly unknown[], value: unknown, path: string, isShared: boolean): unknown {
  const examples = all.slice(0, EXAMPLES_MAX).filter((example) => kindOf(example) === kindOf(value));
  // A plain example shows that the application accepts plain values here.
  const isPlain = examples.length === 0 || !examples.every((example) => example instanceof Y.AbstractType);
  if (isPlain && !(isShared && isContainer(value))) return value;
  if (examples.some((example) => example instanceof Y.XmlFragment || example instanceof Y.XmlText)) {
    const problem = "the values in this place are nested XML or Yjs 14 types, which cannot be created from JSON";
    throw invalidContent(path, problem, "Add this value with a Yjs client.");
  }
  if (typeof value === "string") return new Y.Text(value);
  if (Array.isArray(value)) {
    const elements = elementsOf(examples);
    const shaped = value.map((element, index) => shapedLike(elements, element ?? null, `${path}[${index}]`, isShared));
    return Y.Array.from(shaped as never[]);
  }
  const maps = examples.filter((example) => example instanceof Y.Map) as Y.Map<unknown>[];
  const fields = value as Record<string, unknown>;
  const forUnknownField = unknownFieldExamples(maps);
  const entries = Object.keys(fields)
    .sort()
    .map((key) => {
      const known = valuesAt(maps, key);
      if (!isShared && "id" in fields) checkKind(known, fields[key], `${path}.${key}`);
      const similar = known.length > 0 ? known : forUnknownField(fields[key]);
      return [key, shapedLike(similar, fields[key], `${path}.${key}`, isShared)] as const;
    });
  return new Y.Map(entries);
}

/** The examples for the elements of an array, given those for the array itself. */
export function elementsOf(examples: readonly unknown[]): unknown[] {
  const arrays = examples.slice(0, EXAMPLES_MAX).filter((example) => example instanceof Y.Array) as Y.Array<unknown>[];
  return arrays.flatMap((array) => array.slice(0, Math.min(array.length, EXAMPLES_MAX)));
}

/**
 * Finds the examples for a key of a map: the same key in neighbouring records, or else the map's other values if it is
 * a collection of like things. Call it before the map is changed.
 */
export function similarEntries(
  map: Y.Map<unknown>,
  neighbours: Examples,
  path: string,
  isShared: boolean,
): (key: string, value: unknown) => unknown[] {
  const values = firstValues(map);
  const records = values.filter((value) => value instanceof Y.Map) as Y.Map<unknown>[];
  const isTexts = values.length > 1 && values.every((value) => value?.constructor === Y.Text);
  const isLists = values.length > 1 && values.every((value) => value instanceof Y.Array);
  return (key, value) => {
    const known = valuesAt(neighbours().slice(0, EXAMPLES_MAX), key);
    if (!isShared && map.has("id")) checkKind(known, value, `${path}.${key}`);
    if (known.length > 0) return known;
    if (!isObject(value)) return isTexts || isLists ? values : [];
    const stored = map.get(key);
    let keys: ReadonlySet<string> | undefined;
    // A merge patch names only the keys that it changes.
    const allKeys = (): string[] => [...Object.keys(value), ...(stored instanceof Y.Map ? stored.keys() : [])];
    return records.filter((record) => record === stored || isAlike(record, (keys ??= new Set(allKeys()))));
  };
}

/** Whether most keys of the smaller one are also in the other. It takes time only for the smaller one. */
function isAlike(record: Y.Map<unknown>, keys: ReadonlySet<string>): boolean {
  const own: string[] = [];
  for (const key of record.keys()) if (own.push(key) > keys.size) break;
  const fewer = own.length > keys.size ? [...keys] : own;
  return fewer.filter((key) => record.has(key) && keys.has(key)).length > COMMON_KEYS_SHARE * fewer.length;
}

/** Notebook files spell a cell's text as a list of lines, which would break an editor that expects a Y.Text there. */
function checkKind(known: readonly unknown[], value: unknown, path: string): void {
  const isLines =
    Array.isArray(value) &&
    value.every((line) => typeof line === "string") &&
    value.slice(0, -1).every((line) => line.endsWith("\n"));
  if (!isLines || known.length === 0 || !known.every((example) => example instanceof Y.Text)) return;
  const problem = "this field holds a shared string in every similar object, so it cannot be a list of lines";
  throw invalidContent(path, problem, "Join the lines, or remove the field.");
}

/** In the order of their keys, which is the same on every peer. */
function firstValues(map: Y.Map<unknown>): unknown[] {
  let keys: string[] = [];
  let bound: string | undefined;
  // Sorting all keys would be most of the cost of a small patch to a large map.
  map.forEach((_value, key) => {
    if ((bound !== undefined && key > bound) || keys.push(key) < 2 * EXAMPLES_MAX) return;
    keys = keys.sort().slice(0, EXAMPLES_MAX);
    bound = keys.at(-1);
  });
  return keys
    .sort()
    .slice(0, EXAMPLES_MAX)
    .map((key) => map.get(key));
}

function valuesAt(records: readonly unknown[], key: string): unknown[] {
  const values = records.map((record) => (record instanceof Y.Map ? (record.get(key) as unknown) : undefined));
  return values.filter((value) => value !== undefined && value !== null);
}

/** An object or array in a field that no example has is shared if the examples' other objects and arrays all are. */
function unknownFieldExamples(maps: readonly Y.Map<unknown>[]): (value: unknown) => unknown[] {
  let areShared: boolean | undefined;
  return (value) => {
    if (typeof value !== "object" || value === null) return [];
    areShared ??= sharesContainers(maps);
    return areShared ? [emptyLike(value)] : [];
  };
}

function sharesContainers(maps: readonly Y.Map<unknown>[]): boolean {
  const containers = maps.flatMap(firstValues).filter((other) => ["object", "array"].includes(kindOf(other)));
  return containers.length > 0 && containers.every((other) => other instanceof Y.AbstractType);
}

/** It belongs to a document, because Yjs warns when a detached type is read. */
function emptyLike(value: object): unknown {
  const doc = new Y.Doc({ guid: "" });
  return Array.isArray(value) ? doc.getArray() : doc.getMap();
}

/** The JSON type that a read returns for a value. */
function kindOf(value: unknown): string {
  if (value instanceof Y.Text || value instanceof Y.XmlFragment) return "string";
  if (value instanceof Y.Array || Array.isArray(value)) return "array";
  return value === null ? "null" : value instanceof Uint8Array ? "bytes" : typeof value;
}
