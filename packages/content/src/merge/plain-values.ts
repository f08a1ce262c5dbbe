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

/** A value that another user set or removed after the base, and that the write has replaced or removed. */
export interface OverwrittenValue {
  readonly root: string;
  /** Keys and indexes from the root, in the document after the write. */
  readonly path: Path;
  /** As a read returns it. Undefined for a removal. */
  readonly value: unknown;
  /** The Yjs id of the stored value that contained it. Its client is the author. */
  readonly id: Y.ID;
  /** That value itself was removed, so its client is not the author. */
  readonly isRemoved?: boolean;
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

/** A key that another user has removed, and that the write sets. */
type RemovedEntry = Pick<ContestedEntry, "map" | "key" | "theirId">;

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
  readonly #removed: RemovedEntry[] = [];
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
    const lost: (Omit<OverwrittenValue, "root"> & { readonly parent: SharedType })[] = [];
    const merge = (versions: ContestedEntry | ContestedElement, parent: SharedType, step: Path[number]): unknown => {
      const stored = { id: versions.theirId, isRemoved: versions.theirs === undefined };
      return mergeVersions(versions, [step], (path, value) => lost.push({ parent, path, value, ...stored }));
    };
    for (const entry of this.#entries) {
      const map = mapIn(doc, entry.map);
      if (map === undefined) continue;
      const value = merge(entry, map, entry.key);
      if (!isEqual(map.get(entry.key), value)) map.set(entry.key, value);
    }
    for (const { map, key, theirId: id } of this.#removed) {
      const parent = mapIn(doc, map);
      if (parent?.has(key) === true) lost.push({ parent, path: [key], value: undefined, id, isRemoved: true });
    }
    for (const [type, elements] of this.#elements) {
      const array = type._item === null ? doc.getArray(Y.findRootTypeKey(type)) : counterpart(type, doc);
      if (!(array instanceof Y.Array)) continue;
      const originals = indexesIn(array);
      const replaced = elements.flatMap(({ theirId }) => originals.get(keyOf(theirId)) ?? []);
      for (const index of replaced.sort((left, right) => right - left)) array.delete(index);
      const indexes = indexesIn(array);
      for (const element of elements) {
        const index = indexes.get(keyOf(element.ourId));
        if (index === undefined) continue;
        const value = merge(element, array, index);
        if (value === undefined || isEqual(value, element.ours)) continue;
        array.delete(index);
        array.insert(index, [value]);
      }
    }
    const locate = locator();
    return lost.map(({ parent, path, value, ...stored }) => {
      const { root, path: above } = locate(parent);
      return { root, path: [...above, ...path], value: value === undefined ? undefined : jsonValue(value), ...stored };
    });
  }

  #findEntries(plan: MergePlan): void {
    const carried = new Map(plan.entries.map(([entry, target]) => [`${keyOf(target)} ${entry.parentSub}`, entry]));
    for (const { map, key, old } of this.#edits.states.draft.assignments) {
      const place = map._item === null ? Y.findRootTypeKey(map) : this.#edits.finalId(map._item.id);
      const moved = typeof place === "string" ? undefined : carried.get(`${keyOf(place)} ${key}`);
      const entry = moved ?? counterpart(map, this.#edits.states.current)?._map.get(key);
      if (entry?.deleted === true && old !== undefined) this.#removed.push({ map: place, key, theirId: entry.lastId });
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
      if (!base || ours === null || other === null) continue;
      if (!edits.isNew(ours.id) || (other !== undefined && !edits.isNew(other.id))) continue;
      const isReplacedByBoth =
        findItem(edits.states.edited, base.id)!.deleted && Y.isDeleted(edits.currentDeletions, base.id);
      const ids = { ourId: this.#edits.finalId(ours.id), theirId: (other ?? base).id };
      if (isReplacedByBoth) contested.push({ base: base.value, ours: ours.value, theirs: other?.value, ...ids });
    }
    if (contested.length > 0) this.#elements.set(array, contested);
  }
}

function mergeVersions(versions: Versions, path: Path, onLost: (path: Path, value: unknown) => void): unknown {
  const { base, ours, theirs } = versions;
  if (isEqual(ours, base)) return theirs;
  if (isEqual(theirs, base) || isEqual(theirs, ours)) return ours;
  if (!isRecord(ours) || !isRecord(theirs)) {
    onLost(path, theirs);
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

/** `place` is the name of a root, or the id of a nested map. Undefined if that is deleted. */
function mapIn(doc: Y.Doc, place: string | Y.ID): Y.Map<unknown> | undefined {
  const map = typeof place === "string" ? doc.getMap(place) : typeIn(findItem(doc, place));
  return map instanceof Y.Map && map._item?.deleted !== true ? (map as Y.Map<unknown>) : undefined;
}

/** The selected plain objects of an array by their identities. Null stands for several with the same. */
function identified(array: SharedType, isSelected: (id: Y.ID, item: Y.Item) => boolean): Map<string, Element | null> {
  const elements: Element[] = [];
  for (const { id, item } of unitsOf(array, ({ content }) => content instanceof Y.ContentAny)) {
    const value: unknown = item.content.getContent()[id.clock - item.id.clock];
    if (isRecord(value) && isSelected(id, item)) elements.push({ id, value });
  }
  const names = identitiesOf(elements.map(({ value }) => value));
  const groups = [...Map.groupBy(elements, (_, at) => names[at]!)].filter(([name]) => name !== NO_IDENTITY);
  return new Map(groups.map(([name, group]) => [name, group.length === 1 ? group[0]! : null]));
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
