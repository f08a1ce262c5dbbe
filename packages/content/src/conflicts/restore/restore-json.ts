/**
 * Restores content in maps, arrays and plain texts, whether they are shared types or plain values by now. It writes
 * field by field, so that the other side's fields stay.
 */
import * as Y from "yjs";
import { findItem, itemsOf, typeIn } from "../../model/items.ts";
import type { SharedType } from "../../model/items.ts";
import type { HiddenContent, Tree } from "../model/assemble.ts";
import { hashOfValue, isRemoval } from "../model/field-changes.ts";
import type { FieldChange, Id, Step } from "../model/finding.ts";
import { ID_FIELDS, NO_IDENTITY, identityOf, isPlainObject } from "../model/identity.ts";
import { elementsNamed, elementsOf, entryOf, jsonTextOf, locate, stepsOf } from "../model/locate.ts";
import type { Located } from "../model/locate.ts";
import { treeValue } from "../model/render.ts";
import { treeOfStep } from "./rich-text.ts";
import { forEndOf, joinRuns, positionOf } from "./runs.ts";
import { leaf } from "../model/trees.ts";
import { endOf } from "./writer.ts";
import type { Writer } from "./writer.ts";

/** Why a conflict cannot be restored. */
export const REFUSALS = {
  noPlace: "the document no longer has a place for it",
  removed: "it changes an object or list that has been removed or replaced",
  value: "its author may have replaced a value that the list still has",
  fragment: "it is only a part of a revert; repeat the revert instead",
} as const;

export type Refusal = (typeof REFUSALS)[keyof typeof REFUSALS];

export interface EntryOptions {
  /** Whether the present value of a key must not be overwritten. */
  readonly isProtected?: ((entry: Y.Item) => boolean) | undefined;
}

/** Undefined stands for all fields. */
type Changes = readonly FieldChange[] | undefined;

export function restoreEntry(
  writer: Writer,
  root: SharedType,
  conflict: HiddenContent,
  { isProtected }: EntryOptions,
): Refusal | undefined {
  const { place, key, runs } = conflict;
  const tree = runs[0]!.trees[0]!;
  const located = locate(root, stepsOf(conflict));
  const { plain, gone } = located;
  if (isRemoval(place)) return gone.length > 0 ? undefined : removeAgain(writer, located, conflict);
  // An attribute alone would bring back an empty block.
  if (gone.some(({ shape }) => ["element", "xml-text"].includes(shape.type))) return REFUSALS.noPlace;
  if (gone.some(needsContent)) return REFUSALS.removed;
  if (plain.length > 0 && gone.length === 0) {
    const holder = plain.at(-1)!.value as Record<string, unknown>;
    return replacePlain(writer, located, tree.id, {
      ...holder,
      [key!]: united(entryOf(holder, key!)?.value, tree, place.changes),
    });
  }
  // What was a plain value comes back as one.
  const inside = plain.length > 0 ? gone : gone.slice(Math.max(0, gone.length + 1 - (place.field?.path.length ?? 1)));
  const keys = [...inside.map(({ at }) => at), place.field?.path.at(-1) ?? key!];
  if (!keys.every((one) => typeof one === "string")) return REFUSALS.noPlace;
  const holder =
    plain.at(-1)?.value ?? recreate(writer, { ...located, gone: gone.slice(0, gone.length - inside.length) });
  if (holder === undefined || (inside.length > 0 && entryOf(holder, keys[0]!) !== undefined)) return REFUSALS.noPlace;
  const value = keys.slice(1).reduceRight((inner, name) => ({ [name]: inner }), plainOf(tree));
  if (plain.length > 0) return replacePlain(writer, located, tree.id, { ...holder, [keys[0]!]: value });
  const present = (holder as SharedType)._map.get(keys[0]!);
  if (present?.deleted === false && isProtected?.(present) === true) return REFUSALS.noPlace;
  setEntry(writer, holder as SharedType, keys[0]!, inside.length > 0 ? leaf(tree.id, { value }) : tree, place.changes);
  return undefined;
}

/** Repeats the removal of a key, or of an element with an id. */
function removeAgain(writer: Writer, located: Located, { place, key, runs }: HiddenContent): undefined {
  const { parent, plain } = located;
  if (plain.length > 0) {
    const others = Object.entries(plain.at(-1)!.value as object).filter(([name]) => name !== key);
    return replacePlain(writer, located, runs[0]!.trees[0]!.id, Object.fromEntries(others));
  }
  const isElement = typeof place.field!.path[0] === "number";
  const id = (isElement ? elementsNamed(parent, place.field!.identity)[0] : entryOf(parent, key!))?.id;
  if (id !== undefined) writer.isolate(id).delete(writer.transaction);
}

export function restoreInsertion(writer: Writer, root: SharedType, conflict: HiddenContent): Refusal | undefined {
  const { place, runs } = conflict;
  // The elements that it has replaced are still in any copy of its array.
  if (place.isChange === true) return REFUSALS.removed;
  const located = locate(root, stepsOf(conflict));
  const { parent, plain, gone } = located;
  const isWhole = place.isWhole === true && gone.length === 0;
  const mayReplace = place.isChange === undefined && !isWhole && place.kind !== "overwritten" && gone.length === 0;
  const isUnnamed = ({ content }: Tree): boolean => "value" in content && identityOf(content.value) === NO_IDENTITY;
  const hasValues = runs.some(({ trees }) => trees.some(isUnnamed));
  if (mayReplace && hasValues && elementsOf(plain.at(-1)?.value ?? parent).length > 0) return REFUSALS.value;
  if (plain.length > 0 && gone.length === 0) {
    const [trees, present] = [joinRuns(runs), isWhole ? [] : (plain.at(-1)!.value as unknown[])];
    return replacePlain(writer, located, trees[0]!.id, [...present, ...trees.map(plainOf)]);
  }
  if (isWhole) {
    const present = [...itemsOf(parent)];
    for (const item of present) item.delete(writer.transaction);
    writer.writeAsOne({ parent, left: present.at(-1) ?? null }, joinRuns(runs));
    return undefined;
  }
  const first = Y.createID(...runs[0]!.trees[0]!.id);
  if (place.kind === "overwritten" && findItem(parent.doc!, first)?.parent === parent) {
    // A removed copy goes directly after the elements that it repeats, which tells the search that both are meant.
    writer.writeAsOne({ parent, left: writer.isolate(first).left }, joinRuns(runs));
    return undefined;
  }
  // The same words in another field, or in an element with another id, are another text.
  const [next] = gone;
  const mayHaveMoved = next === undefined || (typeof next.at === "number" && next.identity === undefined);
  const rest = runs.filter((run) => {
    const position = mayHaveMoved ? positionOf(writer, parent, run, place.route?.at(-1)?.id) : undefined;
    if (position !== undefined) writer.write(position, run.trees);
    return position === undefined;
  });
  if (rest.length === 0) return undefined;
  const container = recreate(writer, located);
  if (container === undefined) return gone.some(needsContent) ? REFUSALS.removed : REFUSALS.noPlace;
  writer.write(endOf(container), forEndOf(writer, container, rest));
  return undefined;
}

/**
 * Creates the containers that are gone, and returns the innermost. `whole` is the content of a single one. Undefined if a
 * key has another value now, or if an object would lack fields.
 */
export function recreate(
  writer: Writer,
  { parent: start, plain, gone }: Located,
  whole?: Tree,
): SharedType | undefined {
  if (plain.length > 0 || (whole === undefined && gone.some(needsContent))) return undefined;
  let parent = start;
  for (const step of gone) {
    const key = typeof step.at === "string" ? step.at : undefined;
    if (key !== undefined && entryOf(parent, key) !== undefined) return undefined;
    const old = findItem(writer.transaction.doc, Y.createID(...step.id));
    const left = key !== undefined ? null : old?.parent === parent ? old : endOf(parent).left;
    parent = typeIn(writer.write({ parent, left, key }, [whole ?? emptyContainer(step)])!)!;
  }
  return parent;
}

function needsContent({ shape, isBare }: Step): boolean {
  return shape.type === "map" && isBare !== true;
}

/** An object keeps its id, by which its other conflicts find it. */
function emptyContainer(step: Step): Tree {
  if (step.identity === undefined || step.alias !== undefined) return treeOfStep(step);
  const values = JSON.parse(step.identity) as unknown[];
  const entries = [...ID_FIELDS].flatMap((name, at) =>
    values[at] === null ? [] : [[name, leaf(step.id, { value: values[at] })] as const],
  );
  return { ...treeOfStep(step), entries };
}

function setEntry(writer: Writer, parent: SharedType, key: string, tree: Tree, changes: Changes): void {
  const present = entryOf(parent, key)?.value;
  const write = (value: Tree): unknown => writer.write({ parent, left: null, key }, [value]);
  if (!isSameObject(present, tree)) write(tree);
  else if (present instanceof Y.Map) {
    for (const [name, field, inner] of fieldsToWrite(present, tree, changes))
      if (field === undefined) present._map.get(name)!.delete(writer.transaction);
      else setEntry(writer, present, name, field, inner);
  } else write(unitedTree(present, tree, changes));
}

/** A shared map stays one, because its author's application expects that. */
function unitedTree(present: unknown, tree: Tree, changes: Changes): Tree {
  if (!isSameObject(present, tree)) return tree;
  const entries = new Map(entriesOf(leaf(tree.id, { value: present })));
  for (const [name, field, inner] of fieldsToWrite(present, tree, changes))
    if (field === undefined) entries.delete(name);
    else entries.set(name, unitedTree(entryOf(present, name)?.value, field, inner));
  if ("shape" in tree.content) return { ...tree, entries: [...entries] };
  return leaf(tree.id, { value: Object.fromEntries([...entries].map(([name, field]) => [name, plainOf(field)])) });
}

/** The value that a key has after restoring. */
export function united(present: unknown, tree: Tree, changes: Changes): unknown {
  return plainOf(unitedTree(present, tree, changes));
}

/** A field without a tree is removed, because its author removed it and it still has the same value. */
function fieldsToWrite(
  present: unknown,
  tree: Tree,
  changes: Changes,
): (readonly [string, Tree | undefined, Changes])[] {
  const fields = new Map(entriesOf(tree));
  const isThere = (name: string, { content }: Tree): boolean => {
    const slot = entryOf(present, name);
    return slot !== undefined && "value" in content && jsonTextOf(slot.value) === jsonTextOf(content.value);
  };
  if (changes === undefined)
    return [...fields].filter((field) => !isThere(...field)).map((field) => [...field, undefined]);
  return [...Map.groupBy(changes, ([path]) => path[0]!)].flatMap(([name, own]) => {
    const [[path, removed], slot] = [own[0]!, entryOf(present, name)];
    if (!fields.has(name) && (slot === undefined || hashOfValue(slot.value) !== removed)) return [];
    const inner = path.length === 1 ? undefined : own.map(([whole, ...rest]): FieldChange => [whole.slice(1), ...rest]);
    return [[name, fields.get(name), inner] as const];
  });
}

function isSameObject(present: unknown, tree: Tree): boolean {
  if (!(present instanceof Y.Map || isPlainObject(present)) || entriesOf(tree) === undefined) return false;
  const ids = [identityOf(present), identityOf(plainOf(tree))];
  return ids[0] === ids[1] || ids.includes(NO_IDENTITY);
}

/** Undefined unless it is an object. */
function entriesOf({ id, content, entries }: Tree): Tree["entries"] | undefined {
  if ("shape" in content) return content.shape.type === "map" ? entries : undefined;
  if (!("value" in content) || !isPlainObject(content.value)) return undefined;
  return Object.entries(content.value).map(([name, value]) => [name, leaf(id, { value })]);
}

function plainOf(tree: Tree): unknown {
  if ("value" in tree.content) return tree.content.value;
  const entries = entriesOf(tree);
  return entries === undefined
    ? treeValue(tree)
    : Object.fromEntries(entries.map(([name, field]) => [name, plainOf(field)]));
}

/** Replaces the outermost plain value of a place by a copy in which the innermost is `changed`. */
function replacePlain(writer: Writer, { parent, plain }: Located, id: Id, changed: unknown): undefined {
  const value = plain.slice(0, -1).reduceRight((inner, { value: outer }, depth) => {
    const { at } = plain[depth + 1]!;
    return Array.isArray(outer)
      ? (outer as unknown[]).with(at as number, inner)
      : { ...(outer as object), [at]: inner };
  }, changed);
  const { at, id: stored } = plain[0]!;
  const left = typeof at === "string" ? null : writer.isolate(stored!);
  left?.delete(writer.transaction);
  writer.write({ parent, left, key: typeof at === "string" ? at : undefined }, [leaf(id, { value })]);
}
