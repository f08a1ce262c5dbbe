/**
 * A loaded document and its JSON, as rules see it. The JSON is frozen, so successive states share every part that has
 * not changed, and an update costs only the types on the way from its items to their root.
 */
import * as Y from "yjs";
import { inferKind, nestedKind } from "../document/values/infer-kind.ts";
import type { RootKind } from "../document/values/infer-kind.ts";
import { memoryOfStructs } from "../document/encoding/memory-estimate.ts";
import { jsonValue, rootValue, xmlValue } from "../document/values/read-roots.ts";
import type { SharedType } from "../document/values/type-name.ts";
import { TYPE_DEPTH_MAX } from "../document/encoding/update-limits.ts";
import { changesPrototype, hasMisplacedItem, hasMixedContent, isMapAndSequence } from "./hidden-content.ts";

/** The JSON of each root. Empty sequences are left out, because their kind is unknown. */
export type Roots = Readonly<Record<string, unknown>>;

/** `same`: the update deletes only what a merge had already removed. For the last three, see `hidden-content.ts`. */
export type Proposed = "changed" | "same" | "mixed" | "misplaced" | "prototype";

/** Thrown when the XML of a view needs more than its `spareBytes`. */
export class MarkupTooLargeError extends Error {}

/** After Yjs has thrown or was interrupted, an instance must not be used again. */
export class JsonView {
  readonly #doc = new Y.Doc({ guid: "" });
  /** By shared type or plain object. */
  readonly #values = new WeakMap<object, unknown>();
  #roots: Roots = Object.freeze({});
  /** The memory of each XML value, which the size of an update does not bound, and their sum. */
  readonly #markup = new WeakMap<SharedType, number>();
  #markupBytes = 0;
  /** By how much that sum may grow. */
  spareBytes = Number.POSITIVE_INFINITY;

  /** The memory of its structs and its XML. */
  get memoryBytes(): number {
    return memoryOfStructs(this.#doc) + this.#markupBytes;
  }

  get roots(): Roots {
    return this.#roots;
  }

  /** Applies stored updates. Duplicates are harmless. */
  follow(updates: readonly Uint8Array[]): void {
    this.#apply(updates);
    this.#read();
  }

  /** Applies a user's update, which must not repeat stored structs. `inspect` runs before Yjs drops deleted content. */
  propose(update: Uint8Array, inspect?: (transaction: Y.Transaction) => void): Proposed {
    const { share, store } = this.#doc;
    const wereMixed = new Set([...share.values()].filter(isMapAndSequence));
    let isPrototype = false;
    const changed = this.#apply([update], (transaction, types) => {
      inspect?.(transaction);
      isPrototype = changesPrototype(transaction, types);
    });
    if (isPrototype) return "prototype";
    if (store.pendingStructs !== null || hasMisplacedItem(this.#doc, update)) return "misplaced";
    for (const [name, root] of share) {
      if (!changed.has(root)) continue;
      if (isMapAndSequence(root) && !wereMixed.has(root)) return "mixed";
      if (hasMixedContent(root, Array.isArray(this.#roots[name]))) return "mixed";
    }
    this.#read();
    const hasStructs = update[0] !== 0;
    return hasStructs || changed.size > 0 ? "changed" : "same";
  }

  /** Returns the changed types with their ancestors. */
  #apply(
    updates: readonly Uint8Array[],
    inspect?: (transaction: Y.Transaction, changed: ReadonlySet<SharedType>) => void,
  ): Set<SharedType> {
    const changed = new Set<SharedType>();
    this.#doc.transact((transaction) => {
      for (const update of updates) Y.applyUpdate(this.#doc, update);
      for (const type of transaction.changed.keys()) changed.add(type);
      // The loop also visits the parents that it adds.
      for (const type of changed) {
        this.#values.delete(type);
        if (type._item !== null) changed.add(type._item.parent as SharedType);
      }
      inspect?.(transaction, changed);
      // See `applyParts`.
      transaction.local = true;
    });
    return changed;
  }

  #read(): void {
    const roots = {};
    for (const [name, root] of this.#doc.share) {
      const value = this.#values.getOrInsertComputed(root, () => {
        const kind = kindOfRoot(root);
        return kind && this.#typeValue(root, kind, 1);
      });
      if (value !== undefined) setField(roots, name, value);
    }
    this.#roots = Object.freeze(roots);
  }

  #typeValue(type: SharedType, kind: RootKind, depth: number): unknown {
    if (depth > TYPE_DEPTH_MAX) return null;
    if (kind === "text") return rootValue(type, kind);
    if (kind === "xml") return this.#xmlValue(type);
    if (kind === "map") {
      const fields = {};
      for (const [key, item] of type._map)
        if (!item.deleted) setField(fields, key, this.#value(item.content.getContent().at(-1), depth + 1));
      return Object.freeze(fields);
    }
    const elements: unknown[] = [];
    for (let item = type._start; item !== null; item = item.right) {
      if (item.deleted || !item.countable) continue;
      for (const element of item.content.getContent()) elements.push(this.#value(element, depth + 1));
    }
    return Object.freeze(elements);
  }

  #xmlValue(type: SharedType): unknown {
    let bytes = 0;
    const earlier = this.#markup.get(type) ?? 0;
    const xml = xmlValue(type, (more) => {
      if ((bytes += more) > this.spareBytes + earlier) throw new MarkupTooLargeError();
    });
    this.#markup.set(type, bytes);
    this.#markupBytes += bytes - earlier;
    this.spareBytes -= bytes - earlier;
    return xml;
  }

  #value(content: unknown, depth: number): unknown {
    if (typeof content !== "object" || content === null) return jsonValue(content);
    let value = this.#values.get(content);
    if (value !== undefined) return value;
    if (content instanceof Y.AbstractType)
      value = this.#typeValue(content as SharedType, nestedKind(content as SharedType), depth);
    else value = content instanceof Y.Doc ? content.guid : frozenJson(content);
    this.#values.set(content, value);
    return value;
  }
}

/** A map stays a map here if a peer without the rule has let a deleted sequence into it. */
function kindOfRoot(root: SharedType): RootKind | undefined {
  for (let item = root._start; item !== null; item = item.right) if (!item.deleted) return inferKind(root);
  return (root._start === null ? root._map.size > 0 : isMapAndSequence(root)) ? "map" : undefined;
}

/**
 * Unlike those of `jsonValue`, its objects are ordinary ones, as schema libraries and comparisons expect. Nothing else
 * reads the document, so it changes them in place, unless Yjs has frozen them, as it does in development.
 */
function frozenJson(value: unknown): unknown {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return jsonValue(value);
  const own = (Object.isFrozen(value) ? copyOf(value) : value) as Record<string | number, unknown>;
  for (const key of Array.isArray(own) ? own.keys() : Object.keys(own)) {
    const json = frozenJson(own[key]);
    if (json !== own[key]) own[key] = json;
  }
  return Object.freeze(own);
}

function copyOf(value: object): object {
  return Array.isArray(value) ? [...(value as unknown[])] : { ...value };
}

/** An index beyond this makes V8 keep the numbered fields of an object in a dictionary. */
const SPARSE_INDEX = 2 ** 31;

function setField(fields: Record<string, unknown>, key: string, value: unknown): void {
  if (key === "__proto__") return void Object.defineProperty(fields, key, { value, enumerable: true });
  // Otherwise a map with only the key "1000" would take 12 KB.
  if (key.length <= 4 && key >= "1" && key < ":") {
    fields[SPARSE_INDEX] = undefined;
    delete fields[SPARSE_INDEX];
  }
  fields[key] = value;
}
