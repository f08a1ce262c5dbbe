/**
 * Makes a Y.Map or Y.Array equal to a JSON value with a small edit.
 *
 * 1. Nested shared types are edited in place, so they stay shared. One that moves in an array is copied.
 * 2. A new value is stored in the same way as the values around it, because applications expect one type in one place.
 *    A shared write stores the objects and arrays that it adds or changes as shared types.
 * 3. A value that the write does not change stays as it is stored, even if JSON can only approximate it.
 */
import { ID_FIELDS, NO_IDENTITY, areDistinct, identitiesOf } from "@yarrow/replica/content";
import * as Y from "yjs";
import { editText } from "./edit-text.ts";
import { align } from "./align.ts";
import type { Alignment, Features } from "./align.ts";
import { isContainer } from "../model/containers.ts";
import type { Draft } from "../model/draft.ts";
import { elementsOf, shapedLike, similarEntries } from "./edit-json-shape.ts";
import type { Examples } from "./edit-json-shape.ts";
import { copyContent, itemsOf, typeIn } from "../model/items.ts";
import type { SharedType } from "../model/items.ts";
import { canonicalJson, invalidContent, isObject } from "../model/nodes.ts";
import { ID_WEIGHT } from "../thresholds.ts";

export type JsonDraft = Pick<Draft, "transaction" | "containers" | "guarded" | "set" | "onCopy">;

/** Applies a JSON merge patch (RFC 7396). */
export function mergePatch(target: unknown, patch: unknown): unknown {
  if (!isObject(patch)) return patch;
  const merged = new Map(isObject(target) ? Object.entries(target) : []);
  for (const [key, value] of Object.entries(patch)) {
    if (value === null) merged.delete(key);
    else merged.set(key, mergePatch(merged.get(key), value));
  }
  return Object.fromEntries(merged);
}

/** A stored value, what a read returns for it, and what it must become. */
interface Change<Stored = unknown, Json = unknown> {
  readonly stored: Stored;
  readonly old: Json;
  readonly wanted: Json;
  readonly path: string;
  /** The stored values in the same place of neighbouring records. */
  readonly examples: Examples;
}

/**
 * `old` is the value of `shared` as a read returns it. Keys of a Y.Map that both values leave out stay as they are.
 * Errors: YARROW_CONTENT_INVALID.
 */
export function editJson(shared: unknown, old: unknown, wanted: unknown, path: string, draft: JsonDraft): void {
  editShared({ stored: shared, old, wanted, path, examples: () => [] }, draft);
}

/** Whether a stored value can be edited in place. Otherwise it must be replaced. */
function isEditable({ stored, wanted, path }: Change): boolean {
  if (stored instanceof Y.XmlFragment || stored instanceof Y.XmlText) {
    const hint = "Leave this value unchanged, or remove it.";
    throw invalidContent(path, "this value is nested XML or a Yjs 14 type, which cannot be edited as JSON", hint);
  }
  if (stored instanceof Y.Map) return isObject(wanted);
  return stored instanceof Y.Array ? Array.isArray(wanted) : stored instanceof Y.Text && typeof wanted === "string";
}

function editShared(change: Change, draft: JsonDraft): void {
  const { stored, wanted } = change;
  if (stored instanceof Y.Map) editMap(change as Change<Y.Map<unknown>, Record<string, unknown>>, draft);
  else if (stored instanceof Y.Array) editArray(change as Change<Y.Array<unknown>, unknown[]>, draft);
  else editText(stored as Y.Text, wanted as string);
}

function editMap(parent: Change<Y.Map<unknown>, Record<string, unknown>>, draft: JsonDraft): void {
  const { stored: map, old, wanted, path } = parent;
  const examplesOf = similarEntries(map, parent.examples, path, draft.containers !== undefined);
  for (const key of Object.keys(old)) if (!Object.hasOwn(wanted, key)) map.delete(key);
  // Sorted, so that the same content in another order gives the same edit.
  for (const key of Object.keys(wanted).sort()) {
    const isNew = !Object.hasOwn(old, key);
    if (!isNew && isEqual(old[key], wanted[key])) continue;
    let found: readonly unknown[] | undefined;
    const examples = (): readonly unknown[] => (found ??= examplesOf(key, wanted[key]));
    const change = { stored: map.get(key), old: old[key], wanted: wanted[key], path: `${path}.${key}`, examples };
    if (isEditable(change)) editShared(change, draft);
    else replaceEntry(map, key, change, draft);
  }
}

function replaceEntry(map: Y.Map<unknown>, key: string, change: Change, draft: JsonDraft): void {
  const { stored, old, wanted, path, examples } = change;
  if (draft.containers === undefined || !isContainer(wanted)) return draft.set(map, key, replacement(change));
  const empty = Array.isArray(wanted) ? [] : {};
  const isConverted = isContainer(stored) && Array.isArray(stored) === Array.isArray(wanted);
  const created = draft.containers.create(map, key, isConverted ? stored : empty);
  if (typeof created !== "string")
    return editShared({ ...change, stored: created, old: isConverted ? old : empty }, draft);
  const value = isConverted ? withUnchanged(stored, old, wanted) : wanted;
  draft.set(map, key, created === "own" ? shapedLike(examples(), value, path, true) : replacement(change));
}

function editArray(parent: Change<Y.Array<unknown>, unknown[]>, draft: JsonDraft): void {
  const { stored: array, old, wanted, path } = parent;
  const elements = array.toArray();
  let inherited: readonly unknown[] | undefined;
  const examples = (): readonly unknown[] =>
    elements.length > 0 ? elements : (inherited ??= elementsOf(parent.examples()));
  const changeAt = (from: number, to: number): Change => {
    return { stored: elements[from], old: old[from], wanted: wanted[to], path: `${path}[${to}]`, examples };
  };
  const { sources, inOrder } = alignElements(old, wanted);
  const kept = inOrder.filter(([from, to]) => isEqual(old[from], wanted[to]) || isEditable(changeAt(from, to)));
  const edits = kept.filter(([from, to]) => !isEqual(old[from], wanted[to])).map(([from, to]) => changeAt(from, to));
  const moves: (readonly [SharedType, SharedType])[] = [];
  const valueAt = (to: number): unknown => {
    const change = changeAt(sources[to] ?? -1, to);
    const { stored } = change;
    const isChanged = stored === undefined || !isEqual(change.old, change.wanted);
    if (!(stored instanceof Y.AbstractType) || (isChanged && !isEditable(change)))
      return replacement(change, draft.containers !== undefined);
    const copy: SharedType = stored._copy();
    moves.push([stored, copy]);
    if (isChanged) edits.push({ ...change, stored: copy });
    return copy;
  };
  const paired = new Set(Array.from(sources));
  const [insertions, deletions]: [Splice[], Splice[]] = [[], []];
  let [from, to, inserted] = [0, 0, 0];
  for (const [fromEnd, toEnd] of [...kept, [old.length, wanted.length] as const]) {
    const indexes = Array.from({ length: toEnd - to }, (_, offset) => to + offset);
    if (fromEnd > from) deletions.push({ at: from + inserted, removed: fromEnd - from, added: [] });
    if (toEnd > to) insertions.push({ at: fromEnd, removed: 0, added: indexes.map(valueAt) });
    inserted += indexes.length;
    // The new element may be the old one, changed beyond recognition, so concurrent edits to that have no safe place.
    if (indexes.some((index) => sources[index] === -1))
      for (let at = from; at < fromEnd; at++) if (!paired.has(at)) guard(elements[at], draft);
    [from, to] = [fromEnd + 1, toEnd + 1];
  }
  // Deleting an element also deletes its content, so the copies are inserted and filled first.
  applySplices(array, insertions, 0);
  for (const [source, copy] of moves) {
    draft.onCopy(source._item!, copy._item!);
    copyContent(draft.transaction, source, copy, draft.onCopy);
  }
  applySplices(array, deletions, 0);
  for (const change of edits) editShared(change, draft);
}

/** Never pairs elements with different identities. Identities count only where similarity alone would do so. */
function alignElements(old: readonly unknown[], wanted: readonly unknown[]): Alignment {
  const similar = align(old, wanted, canonicalJson, featuresOf);
  const [was, is] = [identitiesOf(old), identitiesOf(wanted)];
  const isWrong = is.some((identity, to) => areDistinct(was[similar.sources[to]!] ?? NO_IDENTITY, identity));
  if (!isWrong) return similar;
  const identities = new Map(
    [...was, ...is].map((one, at) => [at < old.length ? old[at] : wanted[at - old.length], one]),
  );
  return align(old, wanted, canonicalJson, (value) => {
    const features = featuresOf(value);
    return { ...features, kind: features.kind + identities.get(value) };
  });
}

function guard(value: unknown, draft: JsonDraft): void {
  if (!(value instanceof Y.AbstractType)) return;
  draft.guarded.add(value);
  for (const item of [...itemsOf(value), ...value._map.values()]) if (!item.deleted) guard(typeIn(item), draft);
}

/** The value to store in place of one that cannot be edited. */
function replacement(change: Change, isShared = false): unknown {
  const { stored, old, wanted, path, examples } = change;
  const wasPlain = stored !== undefined && stored !== null && !(stored instanceof Y.AbstractType);
  return wasPlain ? withUnchanged(stored, old, wanted) : shapedLike(examples(), wanted, path, isShared);
}

/** `wanted`, with the stored form of every part that has not changed, such as bytes that are read as Base64. */
function withUnchanged(stored: unknown, old: unknown, wanted: unknown): unknown {
  if (stored === undefined || stored instanceof Y.Doc) return wanted;
  if (isEqual(old, wanted)) return stored;
  if (Array.isArray(stored) && Array.isArray(old) && Array.isArray(wanted)) {
    const { sources } = align(old, wanted, canonicalJson, (value) => ({ ...featuresOf(value), isRecord: false }));
    return wanted.map((value, to) => withUnchanged(stored[sources[to] ?? -1], old[sources[to] ?? -1], value));
  }
  if (!isObject(stored) || !isObject(old) || !isObject(wanted)) return wanted;
  const field = (key: string, value: unknown): unknown => {
    if (!Object.hasOwn(old, key)) return value;
    return stored[key] === undefined && value === null ? undefined : withUnchanged(stored[key], old[key], value);
  };
  return Object.fromEntries(Object.entries(wanted).map(([key, value]) => [key, field(key, value)]));
}

function isEqual(left: unknown, right: unknown): boolean {
  return left === right || canonicalJson(left) === canonicalJson(right);
}

interface Splice {
  /** An index into the old array. */
  readonly at: number;
  readonly removed: number;
  readonly added: unknown[];
}

/**
 * Works from the middle outwards. Yjs copies a run of elements when it splits it, and searches through the pieces to
 * the left of an index, so working from either end would take quadratic time.
 */
function applySplices(array: Y.Array<unknown>, splices: readonly Splice[], shift: number): void {
  const middle = splices.length >>> 1;
  const splice = splices[middle];
  if (splice === undefined) return;
  const { at, removed, added } = splice;
  if (removed > 0) array.delete(at + shift, removed);
  if (added.length > 0) array.insert(at + shift, added);
  applySplices(array, splices.slice(middle + 1), shift + added.length - removed);
  applySplices(array, splices.slice(0, middle), shift);
}

function featuresOf(value: unknown): Features {
  const words = new Map<string, number>();
  const collect = (part: unknown, field: string): void => {
    if (typeof part === "string") for (const word of part.split(/\s+/)) words.set(`${field}=${word}`, 1);
    else if (Array.isArray(part)) for (const element of part) collect(element, field);
    else if (isObject(part)) for (const key in part) collect(part[key], key);
    else words.set(`${field}=${String(part)}`, 1);
  };
  collect(value, "");
  if (!isObject(value)) return { kind: Array.isArray(value) ? "array" : typeof value, words, isRecord: false };
  for (const key of ID_FIELDS)
    if (value[key] !== undefined) words.set(`${key} ${canonicalJson(value[key])}`, ID_WEIGHT);
  return { kind: "object", words, isRecord: true };
}
