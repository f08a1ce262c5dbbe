/**
 * Prepares the edits that a deletion had not seen for a living document, which has other Yjs ids. Their insertions alone
 * are not enough there: an array whose elements they have replaced still has the old ones.
 */
import { containerMarker } from "@yarrow/replica/content";
import * as Y from "yjs";
import { idSetOf } from "../../model/id-sets.ts";
import type { IdSet } from "../../model/id-sets.ts";
import { counterpart, findItem, itemsOf, typeIn } from "../../model/items.ts";
import type { SharedType } from "../../model/items.ts";
import type { HiddenContent } from "../model/assemble.ts";
import { changesBetween } from "../model/field-changes.ts";
import type { FieldChange, Step } from "../model/finding.ts";
import { NO_IDENTITY, identityOf } from "../model/identity.ts";
import { elementName, elementsOf, jsonTextOf, locate } from "../model/locate.ts";
import { treesOf } from "../model/trees.ts";
import type { RemovedObjects } from "../model/trees.ts";

export interface KeptEdits {
  /** The state that has the edits. */
  readonly kept: Y.Doc;
  readonly unseen: IdSet;
  /** The state that was deleted, if it is known. */
  readonly deleted: Y.Doc | undefined;
}

/** A longer shared text is prose. Other users' changes to it must stay, even if two words then stand side by side. */
const VALUE_CHARACTERS_MAX = 200;

/** Replaces the parts inside each value that its author has rewritten by that whole value. */
export function withWholeValues(parts: readonly HiddenContent[], edits: KeptEdits, present: Y.Doc): HiddenContent[] {
  const rewritten = new Map<SharedType, boolean>();
  const wholes = new Set<Y.Item>();
  return parts.flatMap((part) => {
    const { place, key, runs } = part;
    const { root, route } = place;
    if (root === null || route === null) return part;
    const types = [edits.kept.get(root) as SharedType, ...route.map(({ id }) => typeIn(itemAt(edits.kept, id))!)];
    const depth = types.findIndex((type, at) => {
      return rewritten.getOrInsertComputed(type, () =>
        isRewritten(type, edits, valueAt(present, root, route.slice(0, at))),
      );
    });
    // An element of an array has no key, so the array around it is set.
    const keyed = route.slice(0, Math.max(depth, 0)).findLastIndex(({ at }) => typeof at === "string");
    if (depth >= 0 && keyed < 0) return { ...part, place: { ...place, isChange: true } };
    if (depth < 0 && key === null) return part;
    const entry = depth < 0 ? itemAt(edits.kept, runs[0]!.trees[0]!.id) : types[keyed + 1]!._item!;
    const changes = changesOf(entry, edits);
    if (depth < 0 && !isConverted(entry, edits)) return { ...part, place: { ...place, changes } };
    if (wholes.has(entry)) return [];
    wholes.add(entry);
    return {
      ...part,
      place: { ...place, route: depth < 0 ? route : route.slice(0, keyed), changes },
      key: entry.parentSub,
      runs: [{ trees: treesOf([entry]), clues: [] }],
    };
  });
}

/** The objects of a kept state, as the author of its edits had them. */
export function keptObjectsIn(kept: Y.Doc): RemovedObjects {
  return (id) => {
    const item = findItem(kept, Y.createID(...id));
    return item === undefined || item.deleted ? undefined : treesOf([item])[0];
  };
}

/**
 * The elements that other edits have put into arrays of `merged` which the kept edits have written as a whole. Both states
 * lack their history, without which not all rivals are found. Elements with ids are additions to a list.
 */
export function supersededIn(merged: Y.Doc, kept: Y.Doc, unseen: IdSet): IdSet {
  const types = [...kept.store.clients.values()]
    .flat()
    .map((item) => (item instanceof Y.Item ? typeIn(item) : undefined));
  const isWhole = (array: SharedType): boolean =>
    elementsOf(array).every(({ id, value }) => Y.isDeleted(unseen, id!) && elementName(value) === NO_IDENTITY);
  const others = types.flatMap((type) => {
    if (!(type instanceof Y.Array) || type.length === 0 || !isWhole(type)) return [];
    return elementsOf(counterpart(type, merged)).filter(({ id }) => findItem(kept, id!) === undefined);
  });
  return idSetOf(others.map(({ id }) => ({ id: id!, length: 1 })));
}

/** Whether adding a type's new content to `present` could give a value that its author did not write. */
function isRewritten(type: SharedType, edits: KeptEdits, present: unknown): boolean {
  const { unseen, deleted } = edits;
  if (type._item !== null && isConverted(type._item, edits)) return true;
  const items = [...itemsOf(type)];
  const isSeen = ({ id }: Y.Item): boolean => !Y.isDeleted(unseen, id);
  const added = elementsOf(type, unseen).map(({ value }) => value);
  if (added.length === 0 || type instanceof Y.XmlFragment || type instanceof Y.XmlText) return false;
  const before = deleted && (type._item === null ? rootIn(deleted, type) : typeIn(findItem(deleted, type._item.id)));
  const old = elementsOf(type).filter(({ id }) => !Y.isDeleted(unseen, id!));
  // Deleted elements may be older than the edits. They are if the deleted state had exactly the others.
  const isUnchanged = before !== undefined && idsText(elementsOf(before)) === idsText(old);
  const hasRemoved = !isUnchanged && items.some((item) => item.deleted && isSeen(item));
  const isFirst = !isUnchanged && !items.some(isSeen);
  if (items.some(({ content }) => content instanceof Y.ContentString)) {
    const isAsDeleted = before !== undefined && present !== undefined && jsonTextOf(before) === jsonTextOf(present);
    return type._item !== null && hasRemoved && (type._length <= VALUE_CHARACTERS_MAX || isAsDeleted);
  }
  if (items.some((item) => typeIn(item) instanceof Y.XmlFragment || typeIn(item) instanceof Y.XmlText)) return false;
  const now = elementsOf(present).map(({ value }) => value);
  if (now.length === 0) return hasRemoved && type._item !== null;
  const [ids, taken] = [added.map((one) => identityOf(one)), new Set(now.map((one) => identityOf(one)))];
  if (hasRemoved || ids.some((id) => id !== NO_IDENTITY && taken.has(id))) return true;
  if (type._item === null) return false;
  // If nobody else has changed the array, the whole value also puts each element at its place.
  const isAsSeen = now.length === old.length && old.every(({ value }, at) => jsonTextOf(value) === jsonTextOf(now[at]));
  return isAsSeen || (isFirst && added.map(elementName).includes(NO_IDENTITY));
}

/** Whether the edits have copied a plain value into a shared type, whose content then has several clients. */
function isConverted(entry: Y.Item, { kept, unseen }: KeptEdits): boolean {
  const { id } = entry;
  const isDerived = Y.getState(kept.store, containerMarker(id.client)) === 1;
  return isDerived && id.clock === 0 && Y.getState(kept.store, id.client) > 1 && Y.isDeleted(unseen, id);
}

/** How an object differs from the one that its author replaced, if the deleted state still has that. */
function changesOf(entry: Y.Item, { kept, unseen, deleted }: KeptEdits): FieldChange[] | undefined {
  let { origin } = entry;
  while (origin !== null && Y.isDeleted(unseen, origin)) origin = findItem(kept, origin)?.origin ?? null;
  const base = origin === null || deleted === undefined ? undefined : findItem(deleted, origin);
  if (base?.deleted !== false) return undefined;
  return changesBetween(base.content.getContent().at(-1), typeIn(entry)?.toJSON() ?? entry.content.getContent().at(-1));
}

function valueAt(doc: Y.Doc, root: string, steps: readonly Step[]): unknown {
  if (!doc.share.has(root)) return undefined;
  const { parent, plain, gone } = locate(doc.share.get(root)!, steps);
  return gone.length > 0 ? undefined : (plain.at(-1)?.value ?? parent);
}

function rootIn(doc: Y.Doc, root: SharedType): SharedType | undefined {
  return doc.share.get(Y.findRootTypeKey(root));
}

function itemAt(doc: Y.Doc, [client, clock]: Step["id"]): Y.Item {
  return findItem(doc, Y.createID(client, clock))!;
}

function idsText(slots: readonly { readonly id?: Y.ID | undefined }[]): string {
  return JSON.stringify(slots.map(({ id }) => id));
}
