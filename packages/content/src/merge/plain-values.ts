/**
 * Merges plain JSON that both a write and another user have replaced since the base. Yjs treats such a value as opaque:
 * it would keep either one of a map's two values, and both versions of an array's element.
 *
 * Objects are merged three ways, field by field. Any other value, including an array, is one field. If both sides have
 * changed a field, the write wins. The result is a further item, so the write's own edit stays the same in every attempt.
 */
import { NO_IDENTITY, identitiesOf, jsonValue } from "@yarrow/replica/content";
import * as Y from "yjs";
import { counterpart, findItem, parentOf, typeIn } from "../model/items.ts";
import type { IdRange, SharedType } from "../model/items.ts";
import { canonicalJson, isObject } from "../model/nodes.ts";
import { keyOf, unitsOf } from "../model/units.ts";
import type { ConcurrentEdits } from "./concurrent-edits.ts";
import type { MergePlan } from "./merge-plan.ts";

/** A value that another user set after the base, and that the write has replaced or removed. */
export interface OverwrittenValue {
  readonly root: string;
  /** Keys and indexes from the root, in the document after the write. */
  readonly path: Path;
  /** As a read returns it. */
  readonly value: unknown;
  /** The Yjs id of the stored value that contained it. Its client is the author. */
  readonly id: Y.ID;
}

type Path = readonly (string | number)[];

/** The three versions of a value. One that is absent is undefined. */
interface Versions {
  readonly base: unknown;
  readonly ours: unknown;
  readonly theirs: unknown;
}

interface ContestedEntry extends Versions {
  /** The name of a root, or the id of a nested map after the write. */
  readonly map: string | Y.ID;
  readonly key: string;
  readonly ourId: Y.ID | undefined;
  readonly theirId: Y.ID;
}

interface ContestedElement extends Versions {
  readonly ourId: Y.ID;
  readonly theirId: Y.ID;
}

interface Element {
  readonly id: Y.ID;
  readonly value: unknown;
}

export class PlainValues {
  readonly #entries: ContestedEntry[] = [];
  readonly #elements = new Map<SharedType, ContestedElement[]>();
  readonly #edits: ConcurrentEdits;

  /** Call it before the write is applied to the current document. A repeated write has been merged already. */
  constructor(edits: ConcurrentEdits, plan: MergePlan) {
    this.#edits = edits;
    if (edits.states.isRepeat) return;
    this.#findEntries(plan);
    for (const type of edits.contested) if (type instanceof Y.Array) this.#findElements(type);
  }

  /** The values of keys that are merged here. Yjs drops one of each two. */
  get contested(): IdRange[] {
    return this.#entries.flatMap(({ ourId, theirId }) =>
      [ourId, theirId].flatMap((id) => (id ? { id, length: 1 } : [])),
    );
  }

  /** Stores the merged values in the document that has both the write and the concurrent edits. */
  mergeInto(doc: Y.Doc): OverwrittenValue[] {
    const lost: { readonly parent: SharedType; readonly path: Path; readonly value: unknown; readonly id: Y.ID }[] = [];
    const merge = (versions: ContestedEntry | ContestedElement, parent: SharedType, step: Path[number]): unknown =>
      mergeVersions(versions, [step], (path, value) => lost.push({ parent, path, value, id: versions.theirId }));
    for (const entry of this.#entries) {
      const map = typeof entry.map === "string" ? doc.getMap(entry.map) : typeIn(findItem(doc, entry.map));
      if (!(map instanceof Y.Map) || map._item?.deleted === true) continue;
      const value = merge(entry, map, entry.key);
      if (!isEqual(map.get(entry.key), value)) (map as Y.Map<unknown>).set(entry.key, value);
    }
    for (const [type, elements] of this.#elements) {
      const array = type._item === null ? doc.getArray(Y.findRootTypeKey(type)) : counterpart(type, doc);
      if (!(array instanceof Y.Array)) continue;
      const originals = indexesIn(array);
      const replaced = elements.map(({ theirId }) => originals.get(keyOf(theirId))!);
      for (const index of replaced.sort((left, right) => right - left)) array.delete(index);
      const indexes = indexesIn(array);
      for (const element of elements) {
        const index = indexes.get(keyOf(element.ourId))!;
        const value = merge(element, array, index);
        if (isEqual(value, element.ours)) continue;
        array.delete(index);
        array.insert(index, [value]);
      }
    }
    const locate = locator();
    return lost.map(({ parent, path, value, id }) => {
      const { root, path: above } = locate(parent);
      return { root, path: [...above, ...path], value: jsonValue(value), id };
    });
  }

  #findEntries(plan: MergePlan): void {
    const carried = new Map(plan.entries.map(([entry, target]) => [`${keyOf(target)} ${entry.parentSub}`, entry]));
    for (const { map, key, old } of this.#edits.states.draft.assignments) {
      const place = map._item === null ? Y.findRootTypeKey(map) : this.#edits.finalId(map._item.id);
      const moved = typeof place === "string" ? undefined : carried.get(`${keyOf(place)} ${key}`);
      const entry = moved ?? counterpart(map, this.#edits.states.current)?._map.get(key);
      if (entry === undefined || entry.deleted || !this.#edits.isNew(entry.lastId)) continue;
      const versions = { base: old, ours: map.get(key), theirs: entry.content.getContent().at(-1) as unknown };
      const ourId = map._map.get(key)?.lastId;
      if (Object.values(versions).every(isPlain))
        this.#entries.push({
          ...versions,
          map: place,
          key,
          ourId: ourId && this.#edits.finalId(ourId),
          theirId: entry.lastId,
        });
    }
  }

  /** Only an identity shows that two new elements stand for the same object. */
  #findElements(array: SharedType): void {
    const current = counterpart(array, this.#edits.states.current);
    if (current === undefined) return;
    const edits = this.#edits;
    const bases = identified(array, (id) => edits.isInBase(id));
    const theirs = identified(current, (_, item) => !item.deleted);
    const contested: ContestedElement[] = [];
    for (const [name, ours] of identified(array, (_, item) => !item.deleted)) {
      const [base, other] = [bases.get(name), theirs.get(name)];
      if (base === undefined || other === undefined || !edits.isNew(ours.id) || !edits.isNew(other.id)) continue;
      const isReplacedByBoth =
        findItem(edits.states.edited, base.id)!.deleted && Y.isDeleted(edits.currentDeletions, base.id);
      const ids = { ourId: this.#edits.finalId(ours.id), theirId: other.id };
      if (isReplacedByBoth) contested.push({ base: base.value, ours: ours.value, theirs: other.value, ...ids });
    }
    if (contested.length > 0) this.#elements.set(array, contested);
  }
}

function mergeVersions(versions: Versions, path: Path, onLost: (path: Path, value: unknown) => void): unknown {
  const { base, ours, theirs } = versions;
  if (isEqual(ours, base)) return theirs;
  if (isEqual(theirs, base) || isEqual(theirs, ours)) return ours;
  if (!isRecord(ours) || !isRecord(theirs)) {
    if (theirs !== undefined) onLost(path, theirs);
    return ours;
  }
  const fields = Object.keys({ ...ours, ...theirs }).flatMap((key) => {
    const field = (value: unknown): unknown => (isRecord(value) && Object.hasOwn(value, key) ? value[key] : undefined);
    const value = mergeVersions(
      { base: field(base), ours: field(ours), theirs: field(theirs) },
      [...path, key],
      onLost,
    );
    return value === undefined ? [] : [[key, value] as const];
  });
  return Object.fromEntries(fields);
}

/** The selected plain objects of an array by their identities, without those whose identity is not unique. */
function identified(array: SharedType, isSelected: (id: Y.ID, item: Y.Item) => boolean): Map<string, Element> {
  const elements: Element[] = [];
  for (const { id, item } of unitsOf(array, ({ content }) => content instanceof Y.ContentAny)) {
    const value: unknown = item.content.getContent()[id.clock - item.id.clock];
    if (isRecord(value) && isSelected(id, item)) elements.push({ id, value });
  }
  const names = identitiesOf(elements.map(({ value }) => value));
  const groups = [...Map.groupBy(elements, (_, at) => names[at]!)].filter(([name]) => name !== NO_IDENTITY);
  return new Map(groups.flatMap(([name, group]) => (group.length === 1 ? [[name, group[0]!]] : [])));
}

/** Finds the root and the path of shared types. It reads each array once. */
function locator(): (type: SharedType) => Pick<OverwrittenValue, "root" | "path"> {
  const arrays = new Map<SharedType, Map<string, number>>();
  return function locate(type): Pick<OverwrittenValue, "root" | "path"> {
    const [item, parent] = [type._item, parentOf(type)];
    if (item === null || parent === undefined) return { root: Y.findRootTypeKey(type), path: [] };
    if (item.parentSub === null && !arrays.has(parent)) arrays.set(parent, indexesIn(parent));
    const { root, path } = locate(parent);
    return { root, path: [...path, item.parentSub ?? arrays.get(parent)!.get(keyOf(item.id))!] };
  };
}

function indexesIn(array: SharedType): Map<string, number> {
  return new Map(Array.from(unitsOf(array), ({ id }, index) => [keyOf(id), index]));
}

function isPlain(value: unknown): boolean {
  return !(value instanceof Y.AbstractType || value instanceof Y.Doc);
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return isObject(value) && !(value instanceof Uint8Array);
}

function isEqual(left: unknown, right: unknown): boolean {
  if (left === undefined || right === undefined) return left === right;
  return left === right || canonicalJson(jsonValue(left)) === canonicalJson(jsonValue(right));
}
