/** Merges a write's edit with what others have changed since its base, or refuses the write if that would do damage. */
import { YarrowError } from "@yarrow/protocol";
import { loadDoc } from "@yarrow/replica/content";
import * as Y from "yjs";
import { dropUnusedFormats } from "../model/unused-formats.ts";
import { isInRow, isRowElement } from "../diff/align-blocks.ts";
import { staleBase } from "../base.ts";
import { planCarry } from "./carry-edits.ts";
import type { CarryPlan } from "./carry-edits.ts";
import { ConcurrentEdits } from "./concurrent-edits.ts";
import type { Formats, States } from "./concurrent-edits.ts";
import { DerivedEdit } from "./derived-edit.ts";
import type { Draft } from "../model/draft.ts";
import { difference, idSetOf, rangesOf, union } from "../model/id-sets.ts";
import type { IdSet } from "../model/id-sets.ts";
import {
  copyEntry,
  counterpart,
  findItem,
  isTextual,
  itemsIn,
  itemsOf,
  offsetId,
  parentOf,
  typeIn,
} from "../model/items.ts";
import type { IdRange, SharedType } from "../model/items.ts";
import { PlainValues } from "./plain-values.ts";
import type { OverwrittenValue } from "./plain-values.ts";
import { descendantsOf } from "./removed-content.ts";
import { repairWords } from "./repair-words.ts";
import type { Origin } from "./repair-words.ts";
import { dropSameChanges } from "./same-changes.ts";
import { dropSameInsertions } from "./same-insertions.ts";
import type { Authors } from "./same-insertions.ts";
import { CARRIED_RUNS_MAX } from "../thresholds.ts";
import { countsOnce } from "./counts-once.ts";

/** What a write hides, although its author had not seen it. Both are empty for a repeated write. */
export interface HiddenByWrite {
  /** Concurrent edits that it does not carry, and its own content in blocks that others have deleted. */
  readonly hidden: IdSet;
  readonly overwritten: readonly OverwrittenValue[];
}

export interface Merged extends HiddenByWrite {
  /** Updates to submit together with the edit. */
  readonly additions: readonly Uint8Array[];
  /** Whether they have copies of other users' edits. */
  readonly carries: boolean;
  /** Whether the current document looks different afterwards. */
  readonly changed: boolean;
}

/** `update` is the draft's edit under the client id `writer`. Errors: YARROW_BASE_UNKNOWN for a conflict. */
export function mergeEdit(draft: Draft, states: States, update: Uint8Array, writer: number): Merged {
  const edits = new ConcurrentEdits(states);
  if (!states.isRepeat && [...draft.guarded].some((type) => edits.changed.has(type)))
    throw staleBase("someone has changed a value that the write replaces, or the structure of a table that it changes");
  if (states.late !== undefined && !states.isRepeat) throw staleBase("the write no longer makes the same edit");
  const plan = planCarry(draft, edits, writer);
  if (plan.items.clients > CARRIED_RUNS_MAX)
    throw staleBase("too much has been typed in the text that the write moves");
  if (states.late !== undefined && copiesAgain(plan, states.late.added, states.current))
    throw staleBase("late edits would displace those that have been carried already");
  if (states.late !== undefined && !carriesFields(draft, plan, states.late.added, states.current))
    throw staleBase("some late fields have no place in the document");
  const shared = states.isRepeat ? [] : [...draft.transaction.changed.keys()].filter((type) => edits.changed.has(type));
  const isInDeletedBlock = shared.some(
    ({ _item: item }) => item !== null && Y.isDeleted(edits.currentDeletions, item.id),
  );
  const checks = validityChecks(draft, states.current, plan, shared);
  const plainValues = new PlainValues(draft, edits, plan, writer);
  // Merging deletes the nested types that the plan copies, so it then needs a document of its own.
  const copiesTypes = plan.entries.some(([entry]) => typeIn(entry) !== undefined);
  const merged = copiesTypes ? loadDoc(states.currentParts, new Uint8Array(), { gc: false }) : states.current;
  const hasChanged = watchChanges(merged);
  const additions: Uint8Array[] = [];
  // The emitted update also lists the originals of what is carried as deleted, so they are not carried again.
  merged.once("update", (emitted: Uint8Array) => additions.push(emitted));
  const carried = plan.items.isEmpty ? [] : [plan.items.encode()];
  const { deleteSet } = merged.transact((transaction) => {
    for (const part of [update, ...carried]) Y.applyUpdate(merged, part);
    // After a remote transaction, Yjs would make changes of its own.
    transaction.local = true;
    return transaction;
  });
  const named = [update, ...carried].flatMap((part) => rangesOf(Y.decodeUpdate(part).ds));
  const unnamed = union(difference(deleteSet, idSetOf(named)), idSetOf(plan.dropped));
  const { contested } = plainValues;
  const hidden = states.isRepeat
    ? idSetOf([])
    : difference(unnamed, idSetOf([...contested, ...duplicatesIn(draft, plan, writer)]));
  let overwritten: OverwrittenValue[] = [];
  const adjustment = new DerivedEdit(merged, (transaction) => {
    for (const [entry, id] of plan.entries) {
      const target = typeIn(findItem(merged, id));
      if (target !== undefined && !hasLaterEntry(target, entry, edits, writer)) copyEntry(transaction, entry, target);
    }
    overwritten = plainValues.mergeInto(merged);
    applyFormats(merged, plan.formats);
    for (const id of plan.emptied) removeIfEmpty(transaction, typeIn(findItem(merged, id)), writer);
    const authors = authorsOf(draft, edits, plan, writer);
    for (const type of shared.filter(isTextual)) {
      const plain = type instanceof Y.Text && !(type instanceof Y.XmlText) ? textIn(merged, type) : undefined;
      if (plain !== undefined) dropSameChanges(plain, edits, draft.transaction.deleteSet, authors);
      const target = counterpart(type, merged);
      if (target !== undefined) dropSameInsertions(transaction, target, authors);
    }
    const texts = shared.map((type) => counterpart(type, merged)).filter((type) => type instanceof Y.XmlText);
    for (const text of texts) repairWords(text, (id, item) => originOf(id, item, draft, edits, plan));
    dropUnusedFormats(transaction, [...transaction.changed.keys(), ...texts]);
  });
  if (adjustment.isChange) additions.push(adjustment.encode(adjustment.derive(`adjustment ${writer}`)));
  if (!checks.every((holdsIn) => holdsIn(merged)))
    throw staleBase("the write and an edit made since do not fit together in the editor schema");
  for (const [problem, holdsIn] of plan.checks) if (!holdsIn(merged)) throw staleBase(problem);
  if (states.late !== undefined && !carriesAll(plan, states.late.units, merged))
    throw staleBase("some late edits have no place in the document");
  // The emitted update lists what the write has put into deleted blocks, so that it is not rescued as a late edit.
  const isPlain = plan.items.isEmpty && !adjustment.isChange && !isInDeletedBlock && contested.length === 0;
  const carries = plan.items.clients >= plan.writers.size || plan.entries.length > 0;
  return { additions: isPlain ? [] : additions, carries, changed: hasChanged(), hidden, overwritten };
}

/** The counterpart of a text. A root has no type until it is asked for. */
function textIn(doc: Y.Doc, text: Y.Text): Y.Text | undefined {
  return text._item === null ? doc.getText(Y.findRootTypeKey(text)) : (counterpart(text, doc) as Y.Text | undefined);
}

function authorsOf(draft: Draft, edits: ConcurrentEdits, plan: CarryPlan, writer: number): Authors {
  let copies: IdSet | undefined;
  return {
    writer,
    isNew: (id) => edits.isNew(id),
    countsOnce: (surplus) => countsOnce(edits, draft.transaction.deleteSet, surplus),
    isWriter: (client) => plan.writers.has(client),
    isCopy: (item) => {
      copies ??= idSetOf(duplicatesIn(draft, plan, writer));
      return Y.isDeleted(copies, item.id) || Y.isDeleted(copies, item.lastId);
    },
  };
}

/** Content that also exists under another id: the write's copies, and the originals of what it carries. */
function duplicatesIn(draft: Draft, { copied, entries }: CarryPlan, writer: number): IdRange[] {
  const values = entries.map(([entry]) => entry);
  return [
    ...rangesOf(draft.copies).map(({ id, length }) => ({ id: Y.createID(writer, id.clock), length })),
    ...copied.map(([source]) => source),
    ...values,
    ...descendantsOf(values),
  ];
}

/** Whether the plan has a new copy of anything but `added`. The id of a copy depends on what precedes it. */
function copiesAgain({ copied }: CarryPlan, added: IdSet, current: Y.Doc): boolean {
  const fresh = copied.flatMap(([{ id, length }, copy]) => {
    const existing = Math.max(0, Y.getState(current.store, copy.client) - copy.clock);
    return existing < length ? { id: offsetId(id, existing), length: length - existing } : [];
  });
  return difference(idSetOf(fresh), added).clients.size > 0;
}

/** Whether each of the units has a copy in a block that still exists. */
function carriesAll({ copied }: CarryPlan, units: IdSet, merged: Y.Doc): boolean {
  const isPlaced = (copy: Y.ID): boolean => {
    const parent = findItem(merged, copy)?.parent as SharedType | undefined;
    return parent !== undefined && parent._item?.deleted !== true;
  };
  const placed = idSetOf(copied.flatMap(([source, copy]) => (isPlaced(copy) ? source : [])));
  return difference(units, placed).clients.size === 0;
}

/** Whether each new field of an older shared map is set in a living copy of that map, and replaces no newer value. */
function carriesFields(draft: Draft, { entries }: CarryPlan, added: IdSet, current: Y.Doc): boolean {
  const { copies } = draft;
  const hasPlace = ([entry, id]: CarryPlan["entries"][number]): boolean => {
    const target = findItem(current, id);
    const present = typeIn(target)?._map.get(entry.parentSub!);
    if (target?.deleted !== false || present === undefined) return target?.deleted === false;
    const isCopy = Y.isDeleted(copies, Y.createID(draft.transaction.doc.clientID, present.lastId.clock));
    return present.id.client === id.client && isCopy && typeIn(present) === undefined;
  };
  if (!entries.filter(([entry]) => Y.isDeleted(added, entry.lastId)).every(hasPlace)) return false;
  const carried = new Set(entries.map(([entry]) => entry));
  const isLeftBehind = (item: Y.Item): boolean =>
    item.parent instanceof Y.Map &&
    item.right === null &&
    !carried.has(item) &&
    !Y.isDeleted(added, item.parent._item?.id ?? item.id);
  return !rangesOf(added).some((range) => [...itemsIn(current, range)].some(isLeftBehind));
}

/** Returns a function that tells whether anything visible has been inserted or deleted since. */
function watchChanges(doc: Y.Doc): () => boolean {
  const before = Y.decodeStateVector(Y.encodeStateVector(doc));
  let hasDeleted = false;
  doc.on("afterTransaction", ({ deleteSet }) => {
    for (const [client, ranges] of deleteSet.clients)
      hasDeleted ||= ranges.some(({ clock }) => clock < (before.get(client) ?? 0));
  });
  const hasInserted = ([client, structs]: [number, readonly (Y.Item | Y.GC)[]]): boolean =>
    structs.some(({ id, length, deleted }) => !deleted && id.clock + length > (before.get(client) ?? 0));
  return () => hasDeleted || [...doc.store.clients].some(hasInserted);
}

/** Whether a key of the copy has been set since an earlier attempt of the write. */
function hasLaterEntry(target: SharedType, entry: Y.Item, edits: ConcurrentEdits, writer: number): boolean {
  const present = target._map.get(entry.parentSub ?? "");
  return edits.states.isRepeat && present !== undefined && present.id.client !== writer;
}

function applyFormats(doc: Y.Doc, formats: CarryPlan["formats"]): void {
  const texts = new Map<Y.Text, Map<string, Formats>>();
  for (const [id, change] of formats) {
    const parent = findItem(doc, id)?.parent as SharedType | undefined;
    // A root has no type until it is asked for.
    const text = parent?._item === null ? doc.getText(Y.findRootTypeKey(parent)) : parent;
    if (!(text instanceof Y.Text)) continue;
    texts.set(text, (texts.get(text) ?? new Map<string, Formats>()).set(`${id.client} ${id.clock}`, change));
  }
  for (const [text, changes] of texts) {
    const delta: { retain: number; readonly attributes: Formats; readonly key: string }[] = [];
    for (const { id, length, deleted, countable } of itemsOf(text)) {
      if (deleted || !countable) continue;
      for (let offset = 0; offset < length; offset++) {
        const attributes = changes.get(`${id.client} ${id.clock + offset}`) ?? {};
        const [key, last] = [JSON.stringify(attributes), delta.at(-1)];
        if (last?.key === key) last.retain++;
        else delta.push({ retain: 1, attributes, key });
      }
    }
    text.applyDelta(delta);
  }
}

/** Removes an empty text or element that the write has created, and then its parents if that leaves them empty. */
function removeIfEmpty(transaction: Y.Transaction, type: SharedType | undefined, writer: number): void {
  const item = type?._item;
  const isRichText = type instanceof Y.XmlText || type instanceof Y.XmlElement;
  if (!isRichText || item?.id.client !== writer || item.deleted || type.length > 0 || isInRow(type)) return;
  item.delete(transaction);
  removeIfEmpty(transaction, parentOf(type), writer);
}

function originOf(id: Y.ID, item: Y.Item, draft: Draft, edits: ConcurrentEdits, plan: CarryPlan): Origin | undefined {
  if (!item.deleted) return plan.writers.has(id.client) ? "written" : edits.isNew(id) ? "typed" : "kept";
  const isReplaced = edits.isInBase(id) && !Y.isDeleted(edits.currentDeletions, id);
  return isReplaced && draft.copyOf(id) === undefined ? "replaced" : undefined;
}

/** An editor deletes a node that violates its schema, so no merge may make a valid node invalid. */
function validityChecks(
  draft: Draft,
  current: Y.Doc,
  plan: CarryPlan,
  shared: readonly SharedType[],
): ((merged: Y.Doc) => boolean)[] {
  const wasValid = (source: SharedType): boolean => isValid(counterpart(source, current), draft);
  return [
    ...plan.received.flatMap(([source, id]) =>
      wasValid(source) ? (merged: Y.Doc) => isValid(typeIn(findItem(merged, id)), draft) : [],
    ),
    ...shared.filter(wasValid).map((type) => (merged: Y.Doc) => isValid(counterpart(type, merged), draft)),
  ];
}

/** A text is judged by its element. */
function isValid(type: SharedType | undefined, draft: Draft): boolean {
  const element = type instanceof Y.XmlText ? parentOf(type) : type;
  if (!(element instanceof Y.XmlElement) || element._item?.deleted === true) return true;
  // Merged cells also make rows differ in length, but then they did so before the write.
  const neighbour = isRowElement(element) ? (element.prevSibling ?? element.nextSibling) : null;
  if (neighbour !== null && neighbour.length !== element.length) return false;
  try {
    draft.validate(element as Y.XmlElement);
    return true;
  } catch (error) {
    if (error instanceof YarrowError) return false;
    throw error;
  }
}
