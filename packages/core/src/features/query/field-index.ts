/**
 * The indexes on the fields of records. Each indexed path has an index on `json_extract`, which SQL queries use, and rows
 * in `field_values`, which `where` and `sort` use.
 *
 * That table has a row for each value or element and each folder above the document's name, so a tenant's records lie
 * together in the order of their values. A missing field has a row too, because such records come first in an order.
 *
 * A folded index has only the rows of the values, without case and accents. It goes by a name that is no valid path, and
 * an empty SQL index records that it exists.
 */
import { foldField, jsonPathOf, keysOf } from "@yarrow/content/where";
import type Database from "better-sqlite3";
import { fieldExpression } from "./projection-schema.ts";
import { INDEXED_ELEMENTS_MAX, INDEXED_FOLDERS_MAX, PASS_DOCUMENTS_MAX } from "./query-limits.ts";
import { headOf, sortKeyOf } from "./sort-key.ts";

/** Added to the first byte of a key, so that only the values of fields lie in the range that an order reads. */
const KINDS = { value: 0x00, element: 0x10 } as const;

/** The keys from here to `MANY_ELEMENTS` are never written or searched, but a stored index on a path with `\.` may have some. */
const FIRST_UNUSED_KEY = Buffer.of(0x20);

/** Replaces the rows of an array that has too many elements. Every search for an element also looks it up. */
export const MANY_ELEMENTS: Buffer = Buffer.of(0x30);

/** No path begins with a dot. */
const FOLDED = ".folded.";

/** The name of a document, and the JSON of its field at each path. */
type Fields = readonly [name: string, ...fields: (string | null)[]];

/** What stands for a path's folded index wherever indexed paths are listed or stored. */
export function foldedIndexOf(path: string): string {
  return FOLDED + path;
}

export function indexKeyOf(value: unknown, kind: keyof typeof KINDS): Buffer {
  const key = headOf(sortKeyOf(value));
  key[0]! += KINDS[kind];
  return key;
}

/** The indexed folders above a name or prefix, from the top: `a/` and `a/b/` for `a/b/c`. */
export function foldersOf(name: string): string[] {
  const folders: string[] = [];
  for (let at = name.indexOf("/"); at >= 0 && folders.length < INDEXED_FOLDERS_MAX; at = name.indexOf("/", at + 1))
    folders.push(name.slice(0, at + 1));
  return folders;
}

/** The paths whose indexes the file has. Their names are hexadecimal, because SQLite ignores their case. */
export function indexedPaths(database: Database.Database): string[] {
  return database
    .prepare<[], string>("SELECT substr(name, 7) FROM sqlite_schema WHERE type = 'index' AND name GLOB 'field_*'")
    .pluck()
    .all()
    .map((hex) => Buffer.from(hex, "hex").toString());
}

/** Creates the indexes for these paths, and drops those for others. Call it in a transaction. */
export function replaceIndexes(database: Database.Database, paths: readonly string[]): void {
  const nameOf = (path: string): string => `field_${Buffer.from(path).toString("hex")}`;
  const existing = indexedPaths(database);
  for (const path of existing.filter((one) => !paths.includes(one))) {
    database.exec(`DROP INDEX ${nameOf(path)}`);
    database.prepare("DELETE FROM field_values WHERE path = ?").run(path);
  }
  // No change of a document removes these rows, so they would keep its values after an erasure.
  const removeUnused = database.prepare("DELETE FROM field_values WHERE path = ? AND key >= ? AND key < ?");
  for (const path of existing.filter((one) => one.includes("\\.")))
    removeUnused.run(path, FIRST_UNUSED_KEY, MANY_ELEMENTS);
  const added = paths.filter((path) => !existing.includes(path));
  if (added.length === 0) return;
  for (const path of added) {
    const columns = path.startsWith(FOLDED) ? "(id) WHERE 0" : `(${fieldExpression(path)}, name)`;
    database.exec(`CREATE INDEX ${nameOf(path)} ON documents ${columns}`);
  }
  const values = new FieldValues(database, added);
  const idsAfter = database
    .prepare<[number, number], number>("SELECT id FROM documents WHERE id > ? ORDER BY id LIMIT ?")
    .pluck();
  for (
    let ids = idsAfter.all(0, PASS_DOCUMENTS_MAX);
    ids.length > 0;
    ids = idsAfter.all(ids.at(-1)!, PASS_DOCUMENTS_MAX)
  )
    for (const id of ids) values.update(id, undefined, values.read(id));
}

/** Keeps the rows of `field_values` for some paths equal to the bodies in `documents`. */
export class FieldValues {
  readonly #paths: readonly string[];
  readonly #read: Database.Statement<unknown[], Fields>;
  readonly #jsonPaths: readonly string[];
  readonly #insert: Database.Statement;
  readonly #delete: Database.Statement;

  constructor(database: Database.Database, paths: readonly string[]) {
    this.#paths = paths;
    this.#jsonPaths = paths.map((path) =>
      jsonPathOf(keysOf(path.startsWith(FOLDED) ? path.slice(FOLDED.length) : path)),
    );
    const columns = this.#jsonPaths.map(() => ", body -> ?").join("");
    this.#read = database
      .prepare<unknown[], Fields>(`SELECT name${columns} FROM documents WHERE id = ? AND error IS NULL`)
      .raw(true);
    // Long values can have the same head.
    this.#insert = database.prepare("INSERT OR IGNORE INTO field_values VALUES (?, ?, ?, ?, ?)");
    this.#delete = database.prepare("DELETE FROM field_values WHERE folder = ? AND path = ? AND key = ? AND name = ?");
  }

  /** Returns undefined if the document has no body, or no path has an index. */
  read(id: number): Fields | undefined {
    return this.#paths.length === 0 ? undefined : this.#read.get(this.#jsonPaths, id);
  }

  /** `before` and `after` are the results of {@link read} around a change of the document. */
  update(id: number, before: Fields | undefined, after: Fields | undefined): void {
    const name = (before ?? after)?.[0] ?? "";
    const folders = foldersOf(name);
    if (folders.length === 0) return;
    for (const [at, path] of this.#paths.entries()) {
      const old = before?.[1 + at];
      const fresh = after?.[1 + at];
      if (old === fresh) continue;
      for (const key of keysOfField(path, old)) for (const folder of folders) this.#delete.run(folder, path, key, name);
      for (const key of keysOfField(path, fresh))
        for (const folder of folders) this.#insert.run(folder, path, key, name, id);
    }
  }
}

/** `json` is null if the record lacks the field, and undefined if there is no record. */
function keysOfField(path: string, json: string | null | undefined): Buffer[] {
  if (json === undefined) return [];
  const value: unknown = json === null ? undefined : JSON.parse(json);
  if (path.startsWith(FOLDED)) return [indexKeyOf(foldField(value), "value")];
  const keys = [indexKeyOf(value, "value")];
  if (!Array.isArray(value)) return keys;
  const elements = [...new Set(value.filter((element) => element === null || typeof element !== "object"))];
  if (elements.length > INDEXED_ELEMENTS_MAX) return [...keys, MANY_ELEMENTS];
  return [...keys, ...elements.map((element) => indexKeyOf(element, "element"))];
}
