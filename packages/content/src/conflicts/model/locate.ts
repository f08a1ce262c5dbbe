/** Finds the place of a conflict in the present document, in which its containers may have moved or been replaced. */
import { jsonValue } from "@yarrow/replica/content";
import * as Y from "yjs";
import type { IdSet } from "../../model/id-sets.ts";
import { findItem, indexOf, itemsOf, offsetId, parentOf, typeIn } from "../../model/items.ts";
import type { SharedType } from "../../model/items.ts";
import { NO_ATTRS, canonicalJson } from "../../model/nodes.ts";
import type { HiddenContent } from "./assemble.ts";
import { shapeOf } from "./finding.ts";
import type { Path, Step } from "./finding.ts";
import { NO_IDENTITY, aliasOf, identityOf, isPlainObject } from "./identity.ts";

/** A value at its key or index. */
export interface Slot {
  readonly at: string | number;
  readonly value: unknown;
  /** Undefined inside a plain value. */
  readonly id?: Y.ID | undefined;
}

export interface Located {
  /** The innermost shared type that was found. */
  readonly parent: SharedType;
  /** The plain values that the route leads through from there. */
  readonly plain: readonly Slot[];
  /** The steps that were not found. */
  readonly gone: readonly Step[];
  readonly path: Path;
}

/** The elements of each array that has been read. It is valid until the document changes. */
export type ElementsById = Map<unknown, Map<string, Slot[]>>;

/** The steps to the container of a conflict's content, including those inside a plain value. */
export function stepsOf({ place: { route, field }, key }: HiddenContent): readonly Step[] {
  const inside = (field?.path ?? []).slice(0, -1).map((at, depth): Step => {
    const identity = depth === 0 && field!.identity !== NO_IDENTITY ? field!.identity : undefined;
    return { id: [0, Infinity], shape: { type: "map", name: "" }, at, attributes: NO_ATTRS, identity };
  });
  return [...(route ?? []), ...inside].map((step, depth, all) => {
    // A nested id does not identify the fields beside it: another comment of the same author would get them.
    const isInAliased = step.alias?.startsWith(`[${JSON.stringify(all[depth + 1]?.at ?? key)},`) === true;
    return isInAliased ? { ...step, identity: step.alias } : step;
  });
}

/** An object is the same if it is the same shared type or has the same key, and in a list if it has the same id. */
export function locate(root: SharedType, steps: readonly Step[], known: ElementsById = new Map()): Located {
  let [parent, value]: [SharedType, unknown] = [root, root];
  const [found, plain]: [Slot[], Slot[]] = [[], []];
  for (const step of steps) {
    const slot = follow(value, step, known);
    if (slot === undefined) break;
    found.push(slot);
    ({ value } = slot);
    if (value instanceof Y.AbstractType) parent = value as SharedType;
    else plain.push(slot);
  }
  const gone = steps.slice(found.length);
  return { parent, plain, gone, path: [...found, ...gone].map(({ at }) => at) };
}

/** The value of a key in a shared type or a plain object. */
export function entryOf(holder: unknown, at: string): Slot | undefined {
  if (isPlainObject(holder)) return Object.hasOwn(holder, at) ? { at, value: holder[at] } : undefined;
  const item = holder instanceof Y.AbstractType ? holder._map.get(at) : undefined;
  return item?.deleted === false ? { at, value: item.content.getContent().at(-1), id: item.lastId } : undefined;
}

/** With `only`, the indexes count just those elements of a shared type. */
export function elementsOf(holder: unknown, only?: IdSet): Slot[] {
  if (Array.isArray(holder)) return holder.map((value: unknown, at) => ({ at, value }));
  const slots: Slot[] = [];
  for (const { deleted, countable, content, id: first } of holder instanceof Y.AbstractType ? itemsOf(holder) : []) {
    if (deleted || !countable || only?.clients.has(first.client) === false) continue;
    for (const [offset, value] of (content.getContent() as unknown[]).entries()) {
      const id = offsetId(first, offset);
      if (only === undefined || Y.isDeleted(only, id)) slots.push({ at: slots.length, value, id });
    }
  }
  return slots;
}

function liveTypeOf(root: SharedType, { id }: Step): SharedType | undefined {
  const item = findItem(root.doc!, Y.createID(...id));
  return item?.deleted === false ? typeIn(item) : undefined;
}

/** The JSON of a stored value, in which equal values have equal text. */
export function jsonTextOf(value: unknown): string {
  return canonicalJson(jsonValue(value instanceof Y.AbstractType ? value.toJSON() : value));
}

function follow(holder: unknown, step: Step, known: ElementsById): Slot | undefined {
  const { at, identity, shape } = step;
  const fits = ({ value }: Slot): boolean => {
    if (identity !== undefined && elementName(value) !== identity) return false;
    if (value instanceof Y.AbstractType) return shapeOf(value as SharedType).type === shape.type;
    return shape.type === "map" ? isPlainObject(value) : shape.type === "array" && Array.isArray(value);
  };
  if (typeof at === "string") return [entryOf(holder, at) ?? []].flat().find(fits);
  const same = holder instanceof Y.AbstractType ? liveTypeOf(holder, step) : undefined;
  if (same !== undefined && parentOf(same) === holder && (step.alias !== undefined || fits({ at, value: same })))
    return { at: indexOf(same._item!), value: same };
  if (identity === undefined) return undefined;
  const found = elementsNamed(holder, identity, known).filter(fits);
  return found.length > 1 && aliasOf(found[0]!.value) !== undefined ? undefined : found[0];
}

/** The elements that have these id fields, or this alias. */
export function elementsNamed(holder: unknown, name: string, known: ElementsById = new Map()): Slot[] {
  if (!known.has(holder))
    known.set(
      holder,
      Map.groupBy(elementsOf(holder), ({ value }) => elementName(value)),
    );
  return known.get(holder)!.get(name) ?? [];
}

/** The id fields of an element, or else its alias, whether or not that is unique. */
export function elementName(element: unknown): string {
  return aliasOf(element) ?? identityOf(element);
}
