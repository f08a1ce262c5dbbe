/** Turns hidden Yjs items into findings. A finding has the hidden content and its place, and no text around it. */
import { containerMarker } from "@yarrow/replica/content";
import * as Y from "yjs";
import type { Formats } from "../../model/units.ts";
import { isShape } from "../../merge/deleted-context.ts";
import { idSetOf, intersection, splitAt } from "../../model/id-sets.ts";
import type { IdSet } from "../../model/id-sets.ts";
import { findItem, itemsOf, parentOf, typeIn } from "../../model/items.ts";
import type { IdRange, SharedType } from "../../model/items.ts";
import { canonicalJson, isObject } from "../../model/nodes.ts";
import { assemble } from "../model/assemble.ts";
import type { HiddenContent, Tree } from "../model/assemble.ts";
import { CLUE_CHARACTERS, cluesFor, textAround } from "../model/clues.ts";
import { lostChanges } from "../model/field-changes.ts";
import { shapeOf, withFormat } from "../model/finding.ts";
import type { Clue, Finding, Piece, Place, Step } from "../model/finding.ts";
import { isLost, isLostName } from "./graft.ts";
import { ID_FIELDS, NO_IDENTITY, aliasOf, identityOf, isPlainObject } from "../model/identity.ts";
import { isLexicalElement, isStructural } from "../model/lexical.ts";
import { elementsNamed, jsonTextOf } from "../model/locate.ts";
import type { ElementsById } from "../model/locate.ts";
import { jsonOf, valueOf } from "../model/render.ts";
import type { Replay } from "./replay.ts";
import { revertFragments } from "./split-reverts.ts";
import { contentsOf, formatChangesIn, treesOf } from "../model/trees.ts";

export interface Subject {
  /** A document that has not collected its garbage. */
  readonly doc: Y.Doc;
  /** The content to describe. */
  readonly wanted: IdSet;
  /** All hidden content, including what earlier findings have. */
  readonly hidden: IdSet;
  /** The content that was deleted together with its container. */
  readonly removed: IdSet;
  /** The content that any update has named as deleted. */
  readonly named: IdSet;
  /** The replay that has built the document. A kept version has none. */
  readonly replay?: Replay;
  readonly atMs: number;
}

export interface Described {
  readonly findings: Finding[];
  /** Hidden plain values that were overwritten by an author who had seen them. */
  readonly replaced: IdSet;
}

export function describeHidden(subject: Subject): Described {
  return subject.doc.transact((transaction) => {
    splitAt(transaction, subject.hidden, subject.removed, subject.wanted, intersection(subject.wanted, subject.named));
    const items: Y.Item[] = [];
    Y.iterateDeletedStructs(transaction, subject.wanted, (item) => void (item instanceof Y.Item && items.push(item)));
    return new Describer(subject).describe(items);
  });
}

/** How an item of a sequence is related to its neighbours. */
type Position = Pick<Piece, "after" | "before" | "clues"> & { readonly formats: Formats };

/** Longer attributes of the blocks around hidden content are not recorded. */
const ATTRIBUTE_CHARACTERS_MAX = 256;

const ENTRY: Position = { after: null, before: null, clues: [], formats: {} };

class Describer {
  readonly #subject: Subject;
  readonly #positions = new Map<Y.Item, Position>();
  readonly #ancestors = new Map<Y.Item, Set<Y.Item>>();
  readonly #indexes = new Map<Y.Item, number>();
  readonly #elements: ElementsById = new Map();
  /** The text around the blocks that one update has removed, as their author had it. */
  #others = { key: "", text: "" };

  constructor(subject: Subject) {
    this.#subject = subject;
  }

  describe(items: readonly Y.Item[]): Described {
    const { named, replay, atMs } = this.#subject;
    const replaced: IdRange[] = [];
    const entries: Finding[] = [];
    const tops = new Map<Y.Item | undefined, Y.Item>();
    const overwritten = new Set<Y.Item | undefined>();
    const groups = new Map<string, { readonly top: Y.Item; readonly pieces: Piece[] }>();
    // The items of a client are in the order of their clocks, so a container comes before its content.
    for (const item of items) {
      if (item.content instanceof Y.ContentFormat || item.content instanceof Y.ContentDeleted) continue;
      if (replay?.dropped.has(item.id) === true) {
        for (const finding of this.#describeDropped(item, replay)) entries.push(finding);
        continue;
      }
      const container = this.#containerOf(item);
      if (item.parentSub !== null) replaced.push(...this.#predecessors(item));
      if (isReplaced(item) || overwritten.has(container)) overwritten.add(item);
      // Another edit may have hidden a part of a shared type before its author overwrote the rest.
      if (isReplaced(item) || (overwritten.has(item) && Y.isDeleted(named, item.id))) continue;
      const top = tops.get(container) ?? item;
      tops.set(item, top);
      const key = `${item.id.client} ${placeIdOf(top)}`;
      const { pieces } = groups.getOrInsert(key, { top, pieces: [] });
      for (const piece of this.#piecesOf(item)) pieces.push(piece);
    }
    const editOf = ({ id, parent }: Y.Item): string => JSON.stringify([id.client, (parent as SharedType)._item?.id]);
    const changed = [...new Set(tops.values())].filter((top) => this.#isChange(top));
    const changing = new Set(changed.map(editOf));
    const surelyChanging = new Set(changed.filter((top) => !this.#mayRepeatDeletion(top)).map(editOf));
    const isFragment = revertFragments(this.#subject.doc, (item) => this.#isHidden(item));
    const findings = [...groups.values()].flatMap(({ top, pieces }) => {
      if (isStructural(top) || isBlockId(top) || this.#isConvertedCopy(top)) return [];
      const users = [...new Set(pieces.flatMap(({ id }) => replay?.arrivals.userOf(Y.createID(...id)) ?? []))];
      const finding = { place: this.#placeOf(top), pieces, users, atMs };
      const [conflict] = assemble([finding], idSetOf([]));
      if (conflict === undefined || this.#isEqualToWinner(top, conflict)) return [];
      const changes =
        top.content instanceof Y.ContentAny
          ? lostChanges([this.#baseOf(top)?.value], top.content.arr.at(-1), this.#winningValue(top))
          : undefined;
      if (changes === null) return [];
      const whole = replay?.rivals.isFirstValue(top) === true && { isWhole: true as const };
      // The parts of a kept version, which has no replay, are restored together.
      const fragment = replay && isFragment(top) && { isFragment: true as const };
      // A finding in doubt says less, and so yields to that of the author's peer. A fragment must not yield.
      const mayChange =
        changing.has(editOf(top)) || pieces.some(({ id }) => this.#mayReplaceValue(Y.createID(...id), top));
      const isInDoubt = mayChange && !surelyChanging.has(editOf(top)) && !fragment;
      const isChange = isInDoubt ? undefined : changing.has(editOf(top));
      return { ...finding, place: { ...finding.place, isChange, changes, ...whole, ...fragment } };
    });
    return { findings: [...findings, ...entries], replaced: idSetOf(replaced) };
  }

  /** An entry that YKeyValue has dropped is an overwritten field of the entry that has its key now. */
  #describeDropped(item: Y.Item, { dropped, arrivals }: Replay): Finding[] {
    return dropped.within(item).flatMap(({ id, key, val, bases, winner }) => {
      const [changes, source] = [lostChanges(bases, val, winner), [id.client, id.clock] as const];
      if (changes === null || jsonTextOf(val) === jsonTextOf(winner)) return [];
      const field = { path: [this.#indexOf(item), "val"], identity: aliasOf({ key, val })!, source };
      return {
        place: { ...this.#placeOf(item), id: String(id.clock), kind: "overwritten", field, isChange: true, changes },
        pieces: [
          { id: source, content: { value: val }, key: "val", parent: null, after: null, before: null, clues: [] },
        ],
        users: [arrivals.userOf(id) ?? []].flat(),
        atMs: this.#subject.atMs,
      };
    });
  }

  /** The value of a key before the hidden edits. Undefined if they have added the key. */
  #baseOf(entry: Y.Item): { readonly value: unknown } | undefined {
    for (let origin = entry.parentSub === null ? null : entry.origin; origin !== null;) {
      const item = findItem(this.#subject.doc, origin);
      if (item === undefined) return { value: undefined };
      if (!this.#isOnlyBelow(entry, item)) return { value: item.content.getContent()[origin.clock - item.id.clock] };
      ({ origin } = item);
    }
    return undefined;
  }

  /** Whether an earlier value of a key belongs to the same side of the merge as `entry`. */
  #isOnlyBelow(entry: Y.Item, earlier: Y.Item): boolean {
    if (entry.right !== null) return !this.#ancestorsOfWinner(entry).has(earlier);
    const { replay } = this.#subject;
    const removal = replay?.removalOf(entry);
    return removal === undefined ? this.#isHidden(earlier) : !Y.isDeleted(removal.listed, earlier.lastId);
  }

  /** The values on top of which the present one of a key was written. */
  #ancestorsOfWinner(entry: Y.Item): Set<Y.Item> {
    const winner = winnerOf(entry);
    return this.#ancestors.getOrInsertComputed(winner, () => {
      const found = new Set([winner]);
      for (const { origin } of found) if (origin !== null) found.add(findItem(this.#subject.doc, origin) ?? winner);
      return found;
    });
  }

  /** Whether an item has replaced the value of a key, or elements of an array. */
  #isChange(item: Y.Item): boolean {
    const { replay } = this.#subject;
    if (replay === undefined) return false;
    if (item.parentSub !== null) return this.#baseOf(item) !== undefined;
    const arrival = item.parent instanceof Y.Array ? replay.arrivals.of(item.id) : undefined;
    const { origin } = item;
    return (
      arrival !== undefined &&
      origin !== null &&
      Y.isDeleted(arrival.listed, origin) &&
      replay.arrivals.of(origin) !== arrival
    );
  }

  /** Whether a plain value of `top`'s array stands beside an older one, whose deletion the log has or may have left out. */
  #mayReplaceValue(id: Y.ID, top: Y.Item): boolean {
    const { doc, replay } = this.#subject;
    const item = findItem(doc, id)!;
    if (replay === undefined || item.parent !== top.parent || !(item.parent instanceof Y.Array) || typeIn(item))
      return false;
    const isLate = replay.arrivals.indexOf(id) >= (replay.removalOf(item)?.index ?? Infinity);
    return [item.origin, item.rightOrigin].some((beside) => {
      const other = beside === null ? undefined : findItem(doc, beside);
      if (other === undefined || typeIn(other) !== undefined || this.#isHidden(other)) return false;
      return isLate || !Y.isDeleted(this.#subject.removed, beside!);
    });
  }

  /** A repair also names old deletions, so it does not show whether an element has replaced one that was already gone. */
  #mayRepeatDeletion({ id, origin, parentSub }: Y.Item): boolean {
    const { replay, removed, hidden } = this.#subject;
    const arrival = parentSub === null ? replay?.arrivals.of(id) : undefined;
    if (arrival?.segment.source !== "repair" || origin === null) return false;
    return ![arrival.deleted, removed, hidden].some((ids) => Y.isDeleted(ids, origin));
  }

  /**
   * A shared write begins by copying a plain object or array into a shared type, under an id of its own. If the winner
   * is a later version of that plain value, the copy has nothing that its author had not seen.
   */
  #isConvertedCopy(top: Y.Item): boolean {
    const { doc } = this.#subject;
    if (top.parentSub === null || top.origin === null || Y.getState(doc.store, containerMarker(top.id.client)) !== 1)
      return false;
    const winner: unknown = winnerOf(top).content.getContent().at(-1);
    const isSameKind = typeIn(top) instanceof Y.Map ? isPlainObject(winner) : Array.isArray(winner);
    return isSameKind && this.#ancestorsOfWinner(top).has(findItem(doc, top.origin)!);
  }

  /** The value that has overwritten an entry, if it can be read. */
  #winningValue(entry: Y.Item): unknown {
    const winner = entry.parentSub === null ? entry : winnerOf(entry);
    if (winner === entry || !this.#isShown(winner) || (winner.deleted && typeIn(winner) !== undefined))
      return undefined;
    return winner.content.getContent().at(-1) ?? null;
  }

  /** A shared map also counts as equal if the winner has all of its fields. Formatted text needs the same formats. */
  #isEqualToWinner(entry: Y.Item, hidden: HiddenContent): boolean {
    const stored = this.#winningValue(entry);
    if (stored === undefined) return false;
    const formatsOf = (trees: readonly Tree[]): string => [...formatChangesIn(trees)].sort().join();
    const formats = formatsOf(hidden.runs.flatMap(({ trees }) => trees));
    if (formats !== "" && formats !== formatsOf(treesOf([winnerOf(entry)]))) return false;
    const value = valueOf(hidden);
    const whole = jsonOf(stored instanceof Y.AbstractType ? stored.toJSON() : stored);
    return typeIn(entry) instanceof Y.Map && isObject(whole) && isObject(value)
      ? Object.entries(value).every(
          ([key, field]) => canonicalJson(whole[key]) === canonicalJson(field) && key in whole,
        )
      : canonicalJson(whole) === canonicalJson(value);
  }

  #isHidden({ id }: Y.Item): boolean {
    return Y.isDeleted(this.#subject.hidden, id);
  }

  /** Whether an item would be visible if nothing had been hidden, and its container had not been removed. */
  #isShown(item: Y.Item): boolean {
    if (item.content instanceof Y.ContentDeleted) return false;
    return !item.deleted || this.#isHidden(item) || Y.isDeleted(this.#subject.removed, item.id);
  }

  /** The hidden container of the same author that an item is listed with. It can show only one value for a key. */
  #containerOf(item: Y.Item): Y.Item | undefined {
    const container = (item.parent as SharedType)._item;
    if (container?.id.client !== item.id.client || !this.#isHidden(container)) return undefined;
    for (let entry = item.parentSub === null ? null : item.left; entry !== null; entry = entry.left)
      if (entry.id.client === item.id.client && this.#isHidden(entry) && !isReplaced(entry)) return undefined;
    return container;
  }

  /**
   * The hidden plain values that an entry has overwritten. They are resolved on all peers, which is not safe for a
   * shared type: another peer may have found a part of it hidden before it was overwritten.
   */
  #predecessors(entry: Y.Item): Y.Item[] {
    const found: Y.Item[] = [];
    for (let item = entry; item.left !== null && isReplaced(item.left); item = item.left) {
      if (this.#isHidden(item.left) && typeIn(item.left) === undefined) found.push(item.left);
      if (Y.isDeleted(this.#subject.wanted, item.left.id)) break;
    }
    return found;
  }

  #piecesOf(item: Y.Item): Piece[] {
    const { id, parentSub: key } = item;
    const parent = this.#containerOf(item)?.id.clock ?? null;
    if (key === null && !this.#positions.has(item)) this.#survey(item.parent as SharedType);
    const { formats, ...position } = key === null ? this.#positions.get(item)! : ENTRY;
    const pieces = contentsOf(item, formats).map((content, offset): Piece => {
      const links = offset === 0 || key !== null ? position : { after: id.clock + offset - 1, before: null, clues: [] };
      return { id: [id.client, id.clock + offset], content, key, parent, ...links };
    });
    return key === null ? pieces : pieces.slice(-1);
  }

  /** Finds the positions of all hidden items in a sequence. */
  #survey(type: SharedType): void {
    const shown = [...itemsOf(type)].filter((item) => this.#isShown(item));
    const isHiddenType = type._item !== null && this.#isHidden(type._item);
    const runs = new Map<string, { readonly item: Y.Item; readonly at: number; readonly formats: Formats }[]>();
    let [formats, gap]: [Formats, number] = [{}, 0];
    for (const [at, item] of shown.entries()) {
      const { content, id } = item;
      // The URL of a link around the hidden text is deleted content, like the link's words.
      const isKept = this.#isHidden(item) || !item.deleted || isShape(item);
      if (content instanceof Y.ContentFormat) formats = withFormat(formats, content.key, isKept ? content.value : null);
      else if (!this.#isHidden(item)) gap++;
      else {
        // In another author's hidden block, that author's text separates the runs.
        const isGuest = isHiddenType && id.client !== type._item!.id.client;
        if (isHiddenType && !isGuest) gap++;
        const key = `${id.client} ${isHiddenType && !isGuest ? "" : gap}`;
        runs.getOrInsert(key, []).push({ item, at, formats });
      }
    }
    for (const run of runs.values()) {
      const items = run.map(({ item }) => item);
      const [lefts, rights] = [earlierNeighbours(items), earlierNeighbours(items.toReversed()).reverse()];
      const clues = this.#cluesAround(shown, run[0]!.at, run.at(-1)!.at);
      for (const [index, { item, formats: own }] of run.entries()) {
        const [after, before] = [lefts[index]?.lastId.clock ?? null, rights[index]?.id.clock ?? null];
        const isLinked = [lefts[index], rights[index]].some(
          (near) => near && Y.isDeleted(this.#subject.wanted, near.id),
        );
        this.#positions.set(item, { after, before, clues: isLinked ? [] : clues, formats: own });
      }
    }
  }

  /** Other hidden text beside the run may or may not have been restored, so there are clues for both cases. */
  #cluesAround(shown: readonly Y.Item[], first: number, last: number): Clue[] {
    const { client } = shown[first]!.id;
    const read = (start: number, step: number, withHidden: boolean): string => {
      let [text, isBeside] = ["", withHidden];
      for (let at = start + step; shown[at] !== undefined && text.length < CLUE_CHARACTERS; at += step) {
        const item = shown[at]!;
        if (!(item.content instanceof Y.ContentString)) continue;
        isBeside &&= this.#isHidden(item);
        if (this.#isHidden(item) && (!isBeside || item.id.client === client)) continue;
        text = step < 0 ? item.content.str + text : text + item.content.str;
      }
      return text;
    };
    const clues = [true, false].flatMap((withHidden) =>
      cluesFor(read(first, -1, withHidden), read(last, 1, withHidden), this.#textBeside(shown[first]!)),
    );
    return [...new Map(clues.map((clue) => [clue.join(), clue])).values()];
  }

  /** A moved block is written again when it is removed. Older text, and the author's own, is in other blocks. */
  #textBeside(item: Y.Item): string {
    const { replay } = this.#subject;
    // A text that keys and ids lead to is not searched for among others.
    const isNamed = ({ at, identity }: Step): boolean => typeof at === "string" || identity !== undefined;
    if (replay === undefined || this.#placeOf(item).route?.every(isNamed) === true) return "";
    let root = item.parent as SharedType;
    while (root._item !== null) root = parentOf(root)!;
    const removal = replay.removalOf(item);
    if (removal === undefined) return "";
    const key = `${removal.index} ${item.id.client} ${Y.findRootTypeKey(root)}`;
    const wasSeen = ({ id }: Y.Item): boolean =>
      id.client === item.id.client ||
      (replay.arrivals.indexOf(id) < removal.index && replay.arrivals.of(id)?.row !== removal.row);
    if (this.#others.key !== key) this.#others = { key, text: textAround(root, wasSeen) };
    return this.#others.text;
  }

  #placeOf(top: Y.Item): Place {
    const route: Step[] = [];
    let type = top.parent as SharedType;
    for (let inner = top; type._item !== null; [inner, type] = [type._item, parentOf(type)!])
      route.unshift(this.#stepTo(type, type._item, inner));
    const kind = top.parentSub !== null && top.right !== null ? "overwritten" : "orphaned";
    if (!isLost(type)) return { id: placeIdOf(top), kind, root: Y.findRootTypeKey(type), route };
    const roots = [...this.#subject.doc.share.keys()].filter((root) => !isLostName(root));
    return { id: placeIdOf(top), kind, root: roots.length === 1 ? roots[0]! : null, route: null };
  }

  #stepTo(type: SharedType, item: Y.Item, inner: Y.Item): Step {
    const entries = type instanceof Y.XmlElement || isLexicalElement(type) ? [...type._map] : [];
    const attributes = entries
      .filter(
        ([, entry]) =>
          entry.content instanceof Y.ContentAny && this.#isShown(entry) && (isShape(entry) || isStructural(entry)),
      )
      .map(([key, entry]) => [key, entry.content.getContent().at(-1) as unknown] as const)
      .filter((attribute) => JSON.stringify(jsonOf(attribute)).length <= ATTRIBUTE_CHARACTERS_MAX);
    const [identity, alias] = [identityOf(type, (one) => this.#isShown(one)), this.#aliasOf(item)];
    const at = item.parentSub ?? this.#indexOf(item);
    return {
      id: [item.id.client, item.id.clock],
      shape: shapeOf(type),
      at,
      attributes: Object.fromEntries(attributes),
      ...(identity !== NO_IDENTITY && identity.length <= ATTRIBUTE_CHARACTERS_MAX && { identity }),
      ...(alias !== undefined && alias.length <= ATTRIBUTE_CHARACTERS_MAX && { alias }),
      ...(type instanceof Y.Map &&
        identity.length <= ATTRIBUTE_CHARACTERS_MAX &&
        this.#isBare(type, inner) && { isBare: true }),
    };
  }

  #isBare(map: SharedType, inner: Y.Item): boolean {
    for (const [key, entry] of map._map)
      if (key !== inner.parentSub && this.#isShown(entry) && (!ID_FIELDS.has(key) || typeIn(entry))) return false;
    return true;
  }

  /** Undefined if another element has had it at the same time. A move writes its copy as it removes the element. */
  #aliasOf(element: Y.Item): string | undefined {
    const { replay } = this.#subject;
    const [type, view] = [typeIn(element)!, (item: Y.Item): boolean => this.#isShown(item)];
    const alias = element.parentSub === null ? aliasOf(type, view) : undefined;
    if (alias === undefined) return undefined;
    const removal = replay?.removalOf([...type._map.values()][0]!);
    const isUnique = elementsNamed(element.parent, alias, this.#elements).every(
      ({ id, value }) => value === type || (removal !== undefined && replay!.arrivals.indexOf(id!) >= removal.index),
    );
    return isUnique ? alias : undefined;
  }

  #indexOf(wanted: Y.Item): number {
    const parent = wanted.parent as SharedType;
    let index = 0;
    for (const item of this.#indexes.has(wanted) ? [] : itemsOf(parent)) {
      this.#indexes.set(item, index);
      if (item.countable && (parent._item?.deleted === true ? this.#isShown(item) : !item.deleted))
        index += item.length;
    }
    return this.#indexes.get(wanted)!;
  }
}

/** A client can lose the same key twice, so each value is a place of its own. */
function placeIdOf({ parent, parentSub, lastId }: Y.Item): string {
  if (parentSub !== null) return String(lastId.clock);
  const container = (parent as SharedType)._item?.id;
  const name = container === undefined ? Y.findRootTypeKey(parent as SharedType) : [container.client, container.clock];
  return JSON.stringify(name);
}

/**
 * Whether the next value of a key was written on top of this one. Another client that replaces a shared type need not
 * have seen all that the type's author has put into it.
 */
function isReplaced(item: Y.Item): boolean {
  const { parentSub, right, id, lastId } = item;
  if (parentSub === null || right === null || !Y.compareIDs(right.origin, lastId)) return false;
  return typeIn(item) === undefined || right.id.client === id.client;
}

/** The binding of BlockNote reuses elements for other blocks, and so overwrites their ids. */
function isBlockId(item: Y.Item): boolean {
  return item.parentSub === "id" && isShape(item);
}

function winnerOf({ parent, parentSub }: Y.Item): Y.Item {
  return (parent as SharedType)._map.get(parentSub!)!;
}

/** For each item, the nearest one before it that has a lower clock. */
function earlierNeighbours(items: readonly Y.Item[]): (Y.Item | undefined)[] {
  const stack: Y.Item[] = [];
  return items.map((item) => {
    while (stack.length > 0 && stack.at(-1)!.id.clock > item.id.clock) stack.pop();
    const neighbour = stack.at(-1);
    stack.push(item);
    return neighbour;
  });
}
