/**
 * Says what restoring a conflict would change. It compares the present content with the result of the code that
 * restores, so that the two cannot disagree.
 */
import { inferKind, narrowToKeys } from "@yarrow/replica/content";
import * as Y from "yjs";
import type { SharedType } from "../../model/items.ts";
import { canonicalJson, isObject } from "../../model/nodes.ts";
import { isElement } from "../model/assemble.ts";
import type { HiddenContent } from "../model/assemble.ts";
import { jsonOfStored } from "../model/current.ts";
import { isRemoval } from "../model/field-changes.ts";
import type { Path } from "../model/finding.ts";
import { elementName, entryOf, locate, stepsOf } from "../model/locate.ts";
import type { ElementsById } from "../model/locate.ts";
import { jsonOf } from "../model/render.ts";
import { united } from "./restore-json.ts";
import { restoreHidden } from "./restore.ts";
import type { RestoreOptions } from "./restore.ts";

/** Without `value`, it removes a key. Without `current`, it adds a key, or an element at the end of an array. */
export interface ValueChange {
  readonly root: string;
  readonly path: Path;
  readonly value?: unknown;
  readonly current?: unknown;
}

export class Preview {
  readonly #doc: Y.Doc;
  readonly #known: ElementsById = new Map();
  #state: Uint8Array | undefined;
  /** The size of the copies that have been made of the document. */
  copiedBytes = 0;

  constructor(doc: Y.Doc) {
    this.#doc = doc;
  }

  /** The common case, which needs no copy. Undefined unless it is the value of a key in an object that still exists. */
  ofField(conflict: HiddenContent): ValueChange[] | undefined {
    const { place, key, runs } = conflict;
    const root = place.root === null || place.route === null ? undefined : this.#doc.share.get(place.root);
    if (root === undefined || key === null || isRemoval(place)) return undefined;
    const { parent, plain, gone, path } = locate(root, stepsOf(conflict), this.#known);
    if (gone.length > 0) return undefined;
    const present = entryOf(plain.at(-1)?.value ?? parent, key)?.value;
    const current = present === undefined ? undefined : jsonOfStored(present);
    const value = jsonOf(united(present instanceof Y.Map ? current : present, runs[0]!.trees[0]!, place.changes));
    return compare(place.root!, [...path, place.field?.path.at(-1) ?? key], current, value);
  }

  /** Restores in a copy of the document. Undefined if the parts are only text, or cannot be restored. */
  ofParts(parts: readonly HiddenContent[], options: RestoreOptions): ValueChange[] | undefined {
    const roots = new Set(
      parts.flatMap((part) => (isValue(part) || this.#lacksObject(part) ? (part.place.root ?? []) : [])),
    );
    if (roots.size === 0) return undefined;
    const copy = new Y.Doc({ guid: "", gc: false });
    this.#state ??= Y.encodeStateAsUpdate(this.#doc);
    this.copiedBytes += this.#state.length;
    const keys = parts.map((part) => this.#outermostEntryOf(part)?.id);
    const narrowed = keys.every((id) => id !== undefined) ? narrowToKeys([this.#state], keys) : undefined;
    Y.applyUpdate(copy, narrowed?.[0] ?? this.#state);
    const before = new Map([...roots].map((name) => [name, rootJson(copy, name)]));
    if (restoreHidden(copy, parts, options).failed.length > 0) return undefined;
    return [...before].flatMap(([name, current]) => {
      const value = rootJson(copy, name);
      return value === undefined ? [] : compare(name, [], current ?? (Array.isArray(value) ? [] : {}), value);
    });
  }

  /** The latest value, which may be deleted, of the root's key under which the content belongs. */
  #outermostEntryOf(part: HiddenContent): Y.Item | undefined {
    const { place, key } = part;
    const at = place.route === null ? undefined : (stepsOf(part)[0]?.at ?? key);
    return typeof at === "string" ? this.#doc.share.get(place.root ?? "")?._map.get(at) : undefined;
  }

  #lacksObject(part: HiddenContent): boolean {
    const root = this.#doc.share.get(part.place.root ?? "");
    return (
      root !== undefined && locate(root, stepsOf(part), this.#known).gone.some(({ shape }) => shape.type === "map")
    );
  }
}

function isValue({ place, key, runs }: HiddenContent): boolean {
  if (place.route?.every(({ shape }) => ["map", "array"].includes(shape.type)) !== true) return false;
  return (
    key !== null || runs.every(({ trees }) => trees.every((tree) => !("text" in tree.content) && !isElement(tree)))
  );
}

/** Undefined unless it is a map or an array. */
function rootJson(doc: Y.Doc, name: string): unknown {
  const root = doc.share.get(name) as SharedType | undefined;
  return root && ["map", "array"].includes(inferKind(root) ?? "") ? jsonOfStored(root) : undefined;
}

function compare(root: string, path: Path, current: unknown, value: unknown): ValueChange[] {
  if (isObject(current) && isObject(value))
    return Object.keys({ ...current, ...value })
      .sort()
      .flatMap((key) => compare(root, [...path, key], entryOf(current, key)?.value, entryOf(value, key)?.value));
  if (Array.isArray(current) && Array.isArray(value) && keepsElements(current, value))
    return value.flatMap((element, index) => compare(root, [...path, index], current[index], element));
  if (current === undefined ? value === undefined : value !== undefined && isEqual(current, value)) return [];
  return [{ root, path, ...(value !== undefined && { value }), ...(current !== undefined && { current }) }];
}

/** Whether every element stays at its index, although an object among them may have other fields. */
function keepsElements(current: readonly unknown[], value: readonly unknown[]): boolean {
  const stays = (element: unknown, index: number): boolean =>
    isObject(element) && isObject(value[index])
      ? elementName(element) === elementName(value[index])
      : isEqual(element, value[index]);
  return value.length >= current.length && current.every(stays);
}

function isEqual(one: unknown, other: unknown): boolean {
  return canonicalJson(one) === canonicalJson(other);
}
