/**
 * A loaded document and its JSON, as rules see it. The JSON is frozen, so successive states share every part that has
 * not changed, and an update costs only the types on the way from its items to their root.
 */
import * as Y from "yjs";
import { inferKind, nestedKind } from "../document/infer-kind.ts";
import type { RootKind } from "../document/infer-kind.ts";
import { jsonValue, rootValue } from "../document/read-roots.ts";
import type { SharedType } from "../document/type-name.ts";
import { TYPE_DEPTH_MAX } from "../document/update-limits.ts";
import { hasMisplacedItem, hasMixedContent, isMapAndSequence } from "./hidden-content.ts";

/** The JSON of each root. Empty sequences are left out, because their kind is unknown. */
export type Roots = Readonly<Record<string, unknown>>;

/** `same`: the update deletes only what a merge had already removed. For the last two, see `hidden-content.ts`. */
export type Proposed = "changed" | "same" | "mixed" | "misplaced";

/** After Yjs has thrown or was interrupted, an instance must not be used again. */
export class JsonView {
  readonly #doc = new Y.Doc({ guid: "" });
  /** By shared type or plain object. */
  readonly #values = new WeakMap<object, unknown>();
  #roots: Roots = Object.freeze({});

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
    const changed = this.#apply([update], inspect);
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
  #apply(updates: readonly Uint8Array[], inspect?: (transaction: Y.Transaction) => void): Set<SharedType> {
    const changed = new Set<SharedType>();
    this.#doc.transact((transaction) => {
      for (const update of updates) Y.applyUpdate(this.#doc, update);
      inspect?.(transaction);
      for (const type of transaction.changed.keys()) changed.add(type);
      // The loop also visits the parents that it adds.
      for (const type of changed) {
        this.#values.delete(type);
        if (type._item !== null) changed.add(type._item.parent as SharedType);
      }
      // See `applyParts`.
      transaction.local = true;
    });
    return changed;
  }

  #read(): void {
    const roots = {};
    for (const [name, root] of this.#doc.share) {
      if (!this.#values.has(root)) {
        const kind = kindOfRoot(root);
        this.#values.set(root, kind && this.#typeValue(root, kind, 1));
      }
      const value = this.#values.get(root);
      if (value !== undefined) setField(roots, name, value);
    }
    this.#roots = Object.freeze(roots);
  }

  #typeValue(type: SharedType, kind: RootKind, depth: number): unknown {
    if (depth > TYPE_DEPTH_MAX) return null;
    if (kind === "text" || kind === "xml") return rootValue(type, kind);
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

/** Unlike those of `jsonValue`, its objects are ordinary ones, as schema libraries and comparisons expect. */
function frozenJson(value: unknown): unknown {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return jsonValue(value);
  if (Array.isArray(value)) return Object.freeze(value.map(frozenJson));
  const fields = {};
  for (const [key, field] of Object.entries(value)) setField(fields, key, frozenJson(field));
  return Object.freeze(fields);
}

function setField(fields: Record<string, unknown>, key: string, value: unknown): void {
  if (key === "__proto__") Object.defineProperty(fields, key, { value, enumerable: true });
  else fields[key] = value;
}
