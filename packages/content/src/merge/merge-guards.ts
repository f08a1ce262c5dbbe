/** Reasons to refuse a merge. Each guard throws YARROW_BASE_UNKNOWN, or plans a check of the merged document. */
import { YarrowError } from "@yarrow/protocol";
import * as Y from "yjs";
import { staleBase } from "../base.ts";
import { isRowElement } from "../diff/align-blocks.ts";
import type { Draft } from "../model/draft.ts";
import { difference, idSetOf, intersection, rangesOf } from "../model/id-sets.ts";
import type { IdSet } from "../model/id-sets.ts";
import { counterpart, findItem, itemsIn, offsetId, parentOf, typeIn } from "../model/items.ts";
import type { SharedType } from "../model/items.ts";
import { CARRIED_RUNS_MAX } from "../thresholds.ts";
import type { ConcurrentEdits } from "./concurrent-edits.ts";
import type { MergePlan } from "./merge-plan.ts";

export function guardDraft({ states: { draft, isRepeat, late }, changed }: ConcurrentEdits): void {
  if (!isRepeat && !draft.guarded.isDisjointFrom(changed))
    throw staleBase("someone has changed a value that the write replaces, or the structure of a table that it changes");
  if (late !== undefined && !isRepeat) throw staleBase("the write no longer makes the same edit");
}

/** A write that the peer repeats for the sake of late edits must carry all of them, and nothing else. */
export function guardCarried({ states: { draft, current, late } }: ConcurrentEdits, plan: MergePlan): void {
  if (plan.items.clients > CARRIED_RUNS_MAX)
    throw staleBase("too much has been typed in the text that the write moves");
  if (late === undefined) return;
  if (copiesAgain(plan, late.added, current))
    throw staleBase("late edits would displace those that have been carried already");
  if (!carriesFields(draft, plan, late.added, current))
    throw staleBase("some late fields have no place in the document");
  const units = intersection(late.units, late.added);
  plan.checks.push(["some late edits have no place in the document", (merged) => carriesAll(plan, units, merged)]);
}

/** An editor deletes a node that violates its schema, so no merge may make a valid node invalid. */
export function guardSchema({ states: { draft, current }, contested }: ConcurrentEdits, plan: MergePlan): void {
  const wasValid = (source: SharedType): boolean => isValid(counterpart(source, current), draft);
  const [received, kept] = [plan.received.filter(([source]) => wasValid(source)), contested.filter(wasValid)];
  const holdsIn = (merged: Y.Doc): boolean =>
    received.every(([, id]) => isValid(typeIn(findItem(merged, id)), draft)) &&
    kept.every((type) => isValid(counterpart(type, merged), draft));
  plan.checks.unshift(["the write and an edit made since do not fit together in the editor schema", holdsIn]);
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

/** Whether the plan has a new copy of anything but `added`. The id of a copy depends on what precedes it. */
function copiesAgain({ copied }: MergePlan, added: IdSet, current: Y.Doc): boolean {
  const fresh = copied.flatMap(([{ id, length }, copy]) => {
    const existing = Math.max(0, Y.getState(current.store, copy.client) - copy.clock);
    return existing < length ? { id: offsetId(id, existing), length: length - existing } : [];
  });
  return difference(idSetOf(fresh), added).clients.size > 0;
}

/** Whether each of the units has a copy in a block that still exists. */
function carriesAll({ copied }: MergePlan, units: IdSet, merged: Y.Doc): boolean {
  const isPlaced = (copy: Y.ID): boolean => {
    const parent = findItem(merged, copy)?.parent as SharedType | undefined;
    return parent !== undefined && parent._item?.deleted !== true;
  };
  const placed = idSetOf(copied.flatMap(([source, copy]) => (isPlaced(copy) ? source : [])));
  return difference(units, placed).clients.size === 0;
}

/** Whether each new field of an older shared map is set in a living copy of that map, and replaces no newer value. */
function carriesFields(draft: Draft, { entries }: MergePlan, added: IdSet, current: Y.Doc): boolean {
  const { copies } = draft;
  const hasPlace = ([entry, id]: MergePlan["entries"][number]): boolean => {
    const target = findItem(current, id);
    const present = typeIn(target)?._map.get(entry.parentSub!);
    if (target?.deleted !== false || present === undefined) return target?.deleted === false;
    // The draft has the write's items at the same clocks, but under its placeholder id.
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
