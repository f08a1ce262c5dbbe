/**
 * Plans how concurrent edits follow the content that a write moves.
 *
 * The write's own edit depends only on the base and the request, so it is the same on every peer and in every attempt.
 * It deletes what it moves, together with whatever others have put there. The plan makes up for that:
 *
 * 1. Typing goes with the nearest word that survives, and a new element with its previous sibling.
 * 2. Deletions, formatting and attributes are repeated on the copy.
 * 3. Rich text whose block has no copy stays at the old position, in an otherwise empty block of the same type.
 */
import * as Y from "yjs";
import { staleBase } from "../base.ts";
import { isRowElement } from "../diff/align-blocks.ts";
import type { Draft } from "../model/draft.ts";
import { difference, idSetOf, rangesOf } from "../model/id-sets.ts";
import { counterpart, findItem, itemsOf, offsetId, parentOf, sortedEntries, typeIn } from "../model/items.ts";
import type { SharedType } from "../model/items.ts";
import { idBeside, unitAt, unitIn } from "../model/units.ts";
import type { Formats, Unit } from "../model/units.ts";
import { isWord } from "../words/split-words.ts";
import { placeIn, rank } from "./carried-items.ts";
import type { ClientRange, Place } from "./carried-items.ts";
import { asTyped, beganWithSpace, findMisplaced } from "./carry-order.ts";
import type { Misplaced } from "./carry-order.ts";
import { changedFormats } from "./concurrent-edits.ts";
import type { ConcurrentEdits, CurrentUnit } from "./concurrent-edits.ts";
import { isMovedElsewhere, remnantOf } from "./deleted-sources.ts";
import { FlatText } from "./flat-text.ts";
import { topOf } from "./follow-moves.ts";
import type { Followed } from "./follow-moves.ts";
import type { MergePlan } from "./merge-plan.ts";
import { movedMeanwhile, partsInBase } from "./move-context.ts";
import { removesUnseen, replacesUnseen } from "./unseen-content.ts";

/** Adds to `plan`. Errors: YARROW_BASE_UNKNOWN. */
export function carryEdits(edits: ConcurrentEdits, plan: MergePlan, followed: Followed): void {
  new Planner(edits, plan).carry(followed);
}

/** New units that lie between the same two units of the base. */
interface Insertion {
  readonly units: readonly CurrentUnit[];
  readonly ids: ClientRange;
}

class Planner {
  readonly #draft: Draft;
  readonly #edits: ConcurrentEdits;
  readonly #edited: Y.Doc;
  readonly #plan: MergePlan;
  /** New content of removed types that has no word or sibling to follow. */
  readonly #stranded = new Map<SharedType, Insertion[]>();
  /** The write's items that are inserted again, each with its new id. */
  readonly #reinserted = new Map<Y.Item, Y.ID>();
  /** The edited root with its deleted content. */
  #wholeText: FlatText | undefined;

  constructor(edits: ConcurrentEdits, plan: MergePlan) {
    this.#draft = edits.states.draft;
    this.#edits = edits;
    this.#edited = edits.states.edited;
    this.#plan = plan;
  }

  carry(followed: Followed): void {
    const { current, isRepeat, late } = this.#edits.states;
    const { hasMoves, transaction } = this.#draft;
    for (const type of this.#edits.contested) {
      const theirs = counterpart(type, current);
      if (theirs === undefined || !(type instanceof Y.Text)) continue;
      for (const misplaced of findMisplaced(type, theirs, this.#edits))
        if (!misplaced.items.some((item) => followed.items.has(item))) this.#reinsert(type, misplaced);
    }
    if (!isRepeat && this.#edits.deleted.length > 0) this.#refuseLosses(followed);
    const reworded = hasMoves ? [...this.#edits.changed].filter((type) => this.#isMovedAndReworded(type)) : [];
    if (reworded.length > 0 && (!isRepeat || late !== undefined))
      throw staleBase("someone has changed or deleted text that the write both moves and rewords");
    if (hasMoves) this.#carryDeletions(followed);
    const isCarried = ({ id, isNew }: CurrentUnit): boolean => !isNew || !Y.isDeleted(followed.settled, id);
    const order = (type: SharedType): string => JSON.stringify(type._item?.id ?? "");
    for (const type of [...this.#edits.changed].sort((left, right) => (order(left) < order(right) ? -1 : 1))) {
      const theirs = counterpart(type, current);
      // In a type that remains, new content may have been typed after the write, and then it is in the right place.
      const isSplit = !isRepeat && hasMoves && transaction.changed.has(type) && type instanceof Y.Text;
      if (theirs === undefined || reworded.includes(type) || (type._item?.deleted !== true && !isSplit)) continue;
      const copy = this.#copyOf(type);
      if (copy !== undefined && copy !== type) this.#carryEntries(theirs, this.#final(copy._item!.id));
      if (type instanceof Y.Text) this.#carryText(type, copy, this.#edits.unitsOf(theirs).filter(isCarried));
      else this.#carryChildren(type, copy, this.#edits.unitsOf(theirs));
    }
    this.#keepStranded();
    if (late?.added.clients.size === 0 && this.#edits.deleted.length === 0)
      throw staleBase("all late edits must stay conflicts");
  }

  /** Where a unit of the base is after the write, unless the write has dropped it. */
  #follow(start: Y.ID): Unit | undefined {
    for (let id: Y.ID | undefined = start; id !== undefined; id = this.#draft.copyOf(id)) {
      const item = findItem(this.#edited, id);
      if (item?.deleted === false) return unitIn(item, id);
    }
    return undefined;
  }

  /** The type itself if it remains. */
  #copyOf(type: SharedType): SharedType | undefined {
    return type._item === null ? type : typeIn(this.#follow(type._item.id)?.item);
  }

  #final(id: Y.ID): Y.ID {
    if (id.client !== this.#edited.clientID) return id;
    const item = findItem(this.#edited, id)!;
    const start = this.#reinserted.get(item);
    return start === undefined ? this.#edits.finalId(id) : offsetId(start, id.clock - item.id.clock);
  }

  #reinsert(text: SharedType, { items: run, ids }: Misplaced): void {
    const { items, writers } = this.#plan;
    const place = { ...this.#place(text, run[0]?.left?.lastId, run.at(-1)?.right?.id), ids };
    const client = items.open("again", place);
    writers.add(client);
    for (const item of run) {
      const { id, length, deleted, content } = item;
      items.delete({ id: this.#final(id), length });
      this.#reinserted.set(item, items.add(client, place, deleted ? new Y.ContentDeleted(length) : content.copy()));
    }
  }

  #place(parent: SharedType, left: Y.ID | undefined, right: Y.ID | undefined): Place {
    return placeIn(parent, left, right, (id) => this.#final(id));
  }

  #after(unit: Unit): Place {
    return this.#place(unit.item.parent as SharedType, unit.id, idBeside(unit, "after"));
  }

  #before(unit: Unit): Place {
    return this.#place(unit.item.parent as SharedType, idBeside(unit, "before"), unit.id);
  }

  /** Refuses a write whose copies or changes would vanish although no user has deleted them. */
  #refuseLosses(followed: Followed): void {
    const { currentDeletions } = this.#edits;
    const isGone = (type: SharedType): boolean => type._item !== null && Y.isDeleted(currentDeletions, type._item.id);
    const changedAndGone = new Set([...this.#draft.transaction.changed.keys()].filter(isGone));
    const isInChangedAndGone = (type: SharedType | undefined): boolean =>
      type !== undefined && (changedAndGone.has(type) || isInChangedAndGone(parentOf(type)));
    const isAffected = (id: Y.ID): boolean =>
      Y.isDeleted(currentDeletions, id) &&
      !followed.isMoved(id) &&
      ((this.#follow(id)?.id ?? id) !== id || isInChangedAndGone(findItem(this.#edited, id)?.parent as SharedType));
    if ((this.#draft.hasMoves || changedAndGone.size > 0) && isMovedElsewhere(this.#edits, isAffected))
      throw movedMeanwhile();
    if (changedAndGone.size === 0) return;
    for (const { id: first, length } of this.#draft.sources) {
      for (let offset = 0; offset < length; offset++) {
        const id = offsetId(first, offset);
        const isLive = this.#edits.isInBase(id) && !Y.isDeleted(currentDeletions, id);
        if (isLive && isInChangedAndGone(this.#follow(id)?.item.parent as SharedType | undefined))
          throw staleBase("someone has moved or deleted a block that the write moves content into");
      }
    }
  }

  /** The write may as well have removed such a text, and added one about something else, such as the next invoice. */
  #isMovedAndReworded(type: SharedType): boolean {
    if (!(type instanceof Y.XmlText) || type._item?.deleted !== true) return false;
    const old = new FlatText(type, (item) => partsInBase(this.#edits, item));
    const letters = old.offsetsIn(type).filter((at) => isWord(old.text[at]!));
    const copies = letters.flatMap((at) => this.#follow(old.idAt(at)) ?? []);
    if (copies.length === 0 || copies.length === letters.length) return false;
    const all = (this.#wholeText ??= new FlatText(topOf(type), (item) => [item]));
    const ends = [old.idAt(0), copies[0]!.id].map((id) => all.offsetOf(id));
    const [start, end] = [Math.min(...ends), Math.max(...ends)];
    return all.spans.some(
      (span) =>
        start < span.start &&
        span.start < end &&
        !span.item.deleted &&
        this.#edits.isInBase(span.id) &&
        span.parent !== copies[0]!.item.parent,
    );
  }

  #carryDeletions({ settled }: Followed): void {
    const { current, isRepeat } = this.#edits.states;
    const emptied = new Set<SharedType>();
    /** The clocks of the copies whose whole block has been deleted. */
    const orphans = new Set<number>();
    const deletedLate: Y.ID[] = [];
    for (const { id: first, length } of rangesOf(difference(idSetOf(this.#edits.deleted), settled))) {
      for (let offset = 0; offset < length; offset++) {
        const id = offsetId(first, offset);
        const copy = this.#follow(id);
        if (copy === undefined || copy.id === id || !copy.item.countable) continue;
        this.#plan.items.delete({ id: this.#final(copy.id), length: 1 });
        if (isRepeat) {
          deletedLate.push(this.#final(copy.id));
          continue;
        }
        const [from, to] = [findItem(this.#edited, id)?.parent as SharedType, copy.item.parent as SharedType];
        const isBlockGone = typeIn(copy.item) !== undefined || counterpart(from, current)?._item?.deleted !== false;
        if (isBlockGone) orphans.add(copy.id.clock);
        if (isBlockGone && to._item?.id.client === this.#edited.clientID) emptied.add(to);
      }
    }
    if (removesUnseen(current, deletedLate))
      throw staleBase("a late edit removes content that its author has not seen");
    for (const type of emptied) this.#plan.emptied.push(this.#final(type._item!.id));
    this.#dropRemnants([...emptied], orphans);
  }

  #dropRemnants(emptied: readonly SharedType[], orphans: ReadonlySet<number>): void {
    const isNew = (id: Y.ID): boolean => id.client === this.#edited.clientID;
    const blocks = new Set(emptied.flatMap((type) => (type instanceof Y.XmlText ? parentOf(type)! : [])));
    if (blocks.size === 0) return;
    const { copies } = this.#draft;
    const isCopy = (id: Y.ID): boolean => Y.isDeleted(copies, id);
    for (const block of blocks) {
      if (block._item === null || !isNew(block._item.id) || orphans.has(block._item.id.clock)) continue;
      const remnant = remnantOf(block, isCopy, ({ clock }) => orphans.has(clock));
      if (remnant === undefined) continue;
      if (remnant.isMostlyNew) throw staleBase("someone has deleted a block whose text the write uses in a new one");
      for (const id of remnant.units) this.#plan.items.delete({ id: this.#final(id), length: 1 });
      for (const id of remnant.units) this.#plan.dropped.push({ id: this.#final(id), length: 1 });
      for (const item of itemsOf(block)) this.#plan.emptied.push(this.#final(item.id));
    }
  }

  #carryEntries(theirs: SharedType, target: Y.ID): void {
    const { isRepeat, late } = this.#edits.states;
    for (const [, entry] of sortedEntries(theirs)) {
      // The content of a nested type that is deleted by implication cannot be copied.
      const isReadable = !entry.deleted || typeIn(entry) === undefined;
      if (!this.#edits.isNew(entry.lastId) || !this.#edits.isLive(entry) || !isReadable) continue;
      // A rival that has arrived before the write has already put the base's value into a conflict.
      if (!isRepeat || !replacesUnseen(this.#edits, entry)) this.#plan.entries.push([entry, target]);
      else if (late !== undefined) late.added = difference(late.added, idSetOf([entry]));
    }
  }

  #carryText(type: SharedType, copy: SharedType | undefined, units: readonly CurrentUnit[]): void {
    const { old, gaps } = divide(units);
    const positions = old.map(({ id }) => this.#follow(id));
    const isSpace = (at: number): boolean => old[at] !== undefined && /\s/.test(unitAt(this.#edited, old[at].id).text);
    const targets = new Set<SharedType>();
    for (const [at, { id, isLive, formats, baseFormats }] of old.entries()) {
      const position = positions[at];
      if (position === undefined || position.id === id || !isLive) continue;
      if (this.#format(this.#final(position.id), baseFormats, formats)) targets.add(position.item.parent as SharedType);
    }
    const words = [...old.keys()].filter((at) => positions[at] !== undefined && !isSpace(at));
    let next = 0;
    for (const [index, stored] of gaps) {
      const live = stored.filter(({ isLive }) => isLive);
      const isTurned = isSpace(index - 1) && beganWithSpace(live);
      const [gap, typed] = isTurned ? [index - 1, asTyped(stored)] : [index, stored];
      while ((words[next] ?? Infinity) < gap) next++;
      const [left, right] = [words[next - 1] ?? -Infinity, words[next] ?? Infinity];
      let at = left === gap - 1 || gap - 1 - left < right - gap ? left : right;
      const [word, ids] = [positions[at], rank(index, old.length + 1)];
      if (word === undefined) {
        if (copy !== type) this.#carryAtStart(type, copy, { units: typed, ids });
        continue;
      }
      const stays = (unit: number): boolean => positions[unit]?.id === old[unit]?.id;
      if (stays(at) && (!isTurned || stays(gap))) continue;
      // The typing keeps its side of a space that moves with the word.
      const beside = at < gap ? gap - 1 : gap;
      if (positions[beside]?.item.parent === word.item.parent) at = beside;
      const place = { ...(at < gap ? this.#after(positions[at]!) : this.#before(positions[at]!)), ids };
      const edge = at < gap ? typed.find(({ isLive }) => isLive) : typed.findLast(({ isLive }) => isLive);
      const lacksSpace = at !== beside && !/\s/.test(edge!.text);
      if (lacksSpace && at < gap) this.#addSpace(typed, place);
      this.#copyUnits(typed, place, old[at]!.baseFormats);
      if (lacksSpace && at >= gap) this.#addSpace(typed, place);
      for (const { id } of live) this.#plan.items.delete({ id, length: 1 });
      targets.add(word.item.parent as SharedType);
    }
    for (const target of targets) this.#plan.received.push([type, this.#final(target._item!.id)]);
  }

  #carryChildren(type: SharedType, copy: SharedType | undefined, units: readonly CurrentUnit[]): void {
    const { old, gaps } = divide(units);
    for (const [gap, added] of gaps) {
      const sibling = copy && this.#lastIn(copy, old, gap);
      const ids = rank(gap, old.length + 1);
      if (sibling === undefined) this.#carryAtStart(type, copy, { units: added, ids });
      else this.#copyUnits(added, { ...this.#after(sibling), ids }, {});
    }
    if (copy !== undefined) this.#plan.received.push([type, this.#final(copy._item!.id)]);
  }

  /** The last of the units before `end` that is in `parent` after the write. */
  #lastIn(parent: SharedType, units: readonly { readonly id: Y.ID }[], end: number): Unit | undefined {
    for (let at = end - 1; at >= 0; at--) {
      const position = this.#follow(units[at]!.id);
      if (position?.item.parent === parent) return position;
    }
    return undefined;
  }

  #carryAtStart(type: SharedType, copy: SharedType | undefined, { units, ids }: Insertion): void {
    if (copy !== undefined) this.#copyUnits(units, { ...this.#place(copy, undefined, copy._start?.id), ids }, {});
    else if (isRichText(type)) this.#stranded.getOrInsert(type, []).push({ units, ids });
  }

  /** Returns the id of the first copy. `inherited` is the formatting that the place has. */
  #copyUnits(units: readonly CurrentUnit[], place: Place, inherited: Formats): Y.ID | null {
    const { items } = this.#plan;
    let start: Y.ID | null = null;
    let client = 0;
    for (let first = 0, end = 1; first < units.length; first = end++) {
      const { id, item, isLive } = units[first]!;
      const continues = (unit: CurrentUnit | undefined): boolean =>
        unit?.item === item && unit.isLive === isLive && unit.id.clock === id.clock + end - first;
      while (continues(units[end])) end++;
      if (!Y.compareIDs(units[first - 1]?.id ?? null, offsetId(id, -1))) client = items.open(id, place);
      const content = isLive ? slice(item, id.clock - item.id.clock, end - first) : new Y.ContentDeleted(end - first);
      const copy = items.add(client, place, content);
      start ??= copy;
      if (!isLive) continue;
      this.#plan.copied.push([{ id, length: end - first }, copy]);
      for (let at = first; at < end; at++) this.#format(offsetId(copy, at - first), inherited, units[at]!.formats);
      const nested = typeIn(item);
      if (nested === undefined) continue;
      this.#carryEntries(nested, copy);
      this.#copyUnits(this.#edits.unitsOf(nested), { parent: copy, left: null, right: null }, {});
    }
    return start;
  }

  #addSpace(typed: readonly CurrentUnit[], place: Place): void {
    const { items, spaces } = this.#plan;
    const space = items.add(items.open(["space", typed[0]?.id], place), place, new Y.ContentString(" "));
    for (const { id } of typed) spaces.push([id, space]);
  }

  /** Returns whether the formats differ. */
  #format(id: Y.ID, before: Formats, after: Formats): boolean {
    const changed = changedFormats(before, after);
    if (Object.keys(changed).length === 0) return false;
    this.#plan.formats.push([id, changed]);
    return true;
  }

  #keepStranded(): void {
    const needed = new Set<SharedType>();
    const tops = new Set<SharedType>();
    for (const start of this.#stranded.keys()) {
      let type = start;
      for (; this.#copyOf(parentOf(type)!) === undefined; type = parentOf(type)!) needed.add(type);
      needed.add(type);
      // A value that is removed from JSON stays removed, even if it holds rich text.
      const parent = parentOf(type)!;
      if (type._item?.parentSub === null && parent instanceof Y.XmlFragment) tops.add(type);
    }
    for (const top of tops) this.#recreate(top, this.#formerPlace(top), needed);
  }

  /**
   * Writes an empty copy of a removed type, with its needed children and those that a schema is likely to require. Peers
   * may need different children, so these refer only to their parent, and their ids put them in order.
   */
  #recreate(type: SharedType, place: Place, needed: ReadonlySet<SharedType>): Y.ID {
    const { items, received } = this.#plan;
    const client = items.open(type._item?.id, place);
    const parent = items.add(client, place, new Y.ContentType(type._copy()));
    const inside: Place = { parent, left: null, right: null };
    for (const [key, entry] of sortedEntries(type))
      if (this.#edits.isInBase(entry.lastId)) items.add(client, inside, slice(entry, entry.length - 1, 1), key);
    received.push([type, parent]);
    const stranded = this.#stranded.get(type) ?? [];
    const children = [...itemsOf(type)].flatMap((item) => (this.#edits.isInBase(item.id) ? (typeIn(item) ?? []) : []));
    const first =
      children.find((child) => needed.has(child)) ?? typeIn(stranded[0]?.units.find(({ isLive }) => isLive)?.item);
    const isInline = children.some((child) => child instanceof Y.XmlText);
    for (const [at, child] of children.entries()) {
      const isRequired = isRowElement(type) || (at === 0 && !isInline && nameOf(child) !== nameOf(first));
      if (!needed.has(child) && !isRequired) continue;
      inside.left = this.#recreate(child, { parent, left: null, right: null, ids: rank(at, children.length) }, needed);
    }
    this.#copyStranded(stranded, inside);
    return parent;
  }

  /** No copy refers to another insertion, so each keeps its id if the insertion before it arrives later. */
  #copyStranded(stranded: readonly Insertion[], inside: Place): void {
    const { late } = this.#edits.states;
    // Late typing can land inside the opening mark of an earlier copy, so it switches each such mark on or off.
    const marks = stranded.flatMap(({ units }) => Object.keys(units[0]!.formats));
    const unknown = Object.fromEntries(marks.map((mark) => [mark, "unknown"]));
    let last = "";
    for (const { units, ids } of stranded) {
      const live = units.filter(({ isLive }) => isLive);
      const isLate = late !== undefined && live.some(({ id }) => Y.isDeleted(late.added, id));
      const start = this.#copyUnits(units, { ...inside, ids }, isLate ? unknown : {});
      // The older words between two insertions are gone.
      if (/\S{2}/.test(last + live[0]!.text)) this.#addSpace(units, { ...inside, right: start, ids });
      last = live.at(-1)!.text;
    }
  }

  #formerPlace(type: SharedType): Place {
    const [item, parent] = [type._item!, parentOf(type)!];
    const copy = this.#copyOf(parent)!;
    if (copy._item !== null) this.#plan.received.push([parent, this.#final(copy._item.id)]);
    if (copy === parent) return this.#after(unitIn(item, item.id));
    const siblings = [...itemsOf(parent)];
    const sibling = this.#lastIn(copy, siblings, siblings.indexOf(item));
    return sibling === undefined ? this.#place(copy, undefined, copy._start?.id) : this.#after(sibling);
  }
}

/** The units of the base, and the new ones by the index of the unit that they precede. A gap has something live. */
function divide(units: readonly CurrentUnit[]): {
  readonly old: CurrentUnit[];
  readonly gaps: (readonly [number, CurrentUnit[]])[];
} {
  const old: CurrentUnit[] = [];
  const gaps = new Map<number, CurrentUnit[]>();
  for (const unit of units) {
    if (!unit.isNew) old.push(unit);
    else gaps.getOrInsert(old.length, []).push(unit);
  }
  return { old, gaps: [...gaps].filter(([, added]) => added.some(({ isLive }) => isLive)) };
}

function nameOf(type: SharedType | undefined): string | undefined {
  return type instanceof Y.XmlElement ? type.nodeName : undefined;
}

function isRichText(type: SharedType): boolean {
  return type instanceof Y.XmlText || type instanceof Y.XmlElement;
}

function slice(item: Y.Item, offset: number, length: number): Y.Item["content"] {
  const whole = item.content.copy();
  const rest = offset > 0 ? whole.splice(offset) : whole;
  if (length < rest.getLength()) rest.splice(length);
  return rest;
}
