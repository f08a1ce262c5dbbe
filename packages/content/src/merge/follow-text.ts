/** Repeats a write's deletions, new words and formatting at the place to which a user has moved their text. */
import * as Y from "yjs";
import { staleBase } from "../base.ts";
import { isInRow } from "../diff/align-blocks.ts";
import { idSetOf, intersection } from "../model/id-sets.ts";
import { counterpart, descendantsOf, itemsOf, offsetId, parentOf, typeIn } from "../model/items.ts";
import type { SharedType } from "../model/items.ts";
import { offsetsBetween } from "../model/sequences.ts";
import { idBeside, unitIn } from "../model/units.ts";
import type { Formats } from "../model/units.ts";
import { REPLACED_CHARACTERS_MAX } from "../thresholds.ts";
import { isLetter } from "../words/split-words.ts";
import { placeIn } from "./carried-items.ts";
import { changedFormats } from "./concurrent-edits.ts";
import { DOUBTFUL, NOWHERE } from "./find-moves.ts";
import type { Moves } from "./find-moves.ts";
import type { FlatText, Span } from "./flat-text.ts";
import { checkRemains, hasMoves, isOwn, movedMeanwhile, withdraw } from "./move-context.ts";
import type { MoveContext } from "./move-context.ts";

/** The write deletes the old offsets from `start` to `end` of one text, and inserts `added` there. */
interface Change {
  readonly parent: SharedType;
  readonly start: number;
  readonly end: number;
  readonly added: readonly Span[];
}

/** A side of an old character. */
type Anchor = readonly [from: number, side: "before" | "after"];

/** `written` is the base with the write. */
export function followText(context: MoveContext, written: FlatText): void {
  new TextFollower(context, written).follow();
}

class TextFollower {
  readonly #context: MoveContext;
  readonly #moves: Moves;
  readonly #written: FlatText;
  /** The current offsets that the write deletes in texts with moves. */
  readonly #deleted = new Set<number>();
  /** The current texts that have new words of the write. */
  readonly #filled = new Set<SharedType | undefined>();
  readonly #checked = new Set<SharedType>();
  readonly #formats = new Map<SharedType, Formats>();

  constructor(context: MoveContext, written: FlatText) {
    this.#context = context;
    this.#moves = context.moves;
    this.#written = written;
  }

  follow(): void {
    const { edits, draft } = this.#context;
    for (const [parent, changes] of Map.groupBy(this.#changes(), ({ parent }) => parent)) {
      if (!(parent instanceof Y.XmlText)) for (const change of changes) this.#checkTyping(change);
      if (!hasMoves(this.#context, parent)) {
        if (changes.some(({ added }) => added.length > 0)) this.#filled.add(counterpart(parent, edits.states.current));
        continue;
      }
      for (const change of changes) {
        if (edits.states.isRepeat && this.#isDone(change)) continue;
        for (const from of offsetsBetween(change.start, change.end)) this.#delete(from);
        if (change.added.length > 0) this.#insert(change);
      }
    }
    for (const type of draft.transaction.changed.keys())
      if (type instanceof Y.Text && this.#moves.old.ranges.has(type)) this.#format(type);
    this.#removeEmptied();
  }

  #changes(): Change[] {
    const { old } = this.#moves;
    const changes: Change[] = [];
    const kept = Map.groupBy(this.#written.spans, ({ parent }) => parent);
    for (const [parent, [first, last]] of old.ranges) {
      if (!(parent instanceof Y.Text)) {
        const isRemovedLeaf = parent._start === null && parent._item?.deleted === true && first < last;
        if (isRemovedLeaf) changes.push({ parent, start: first, end: last, added: [] });
        continue;
      }
      let [start, added]: [number, Span[]] = [first, []];
      for (const span of [...(kept.get(parent) ?? []), undefined]) {
        if (span !== undefined && isOwn(this.#context, span.item)) {
          added.push(span);
          continue;
        }
        const end = span === undefined ? last : old.offsetOf(span.id);
        if (start < end || added.length > 0) changes.push({ parent, start, end, added });
        [start, added] = [end + (span?.length ?? 0), []];
      }
    }
    return changes;
  }

  #checkTyping({ start, end, added }: Change): void {
    if (added.length === 0 || end - start <= REPLACED_CHARACTERS_MAX) return;
    const left = this.#moves.survivors.subarray(start, end).filter((to) => to !== NOWHERE);
    if (left.length > 0 && left.at(-1)! - left[0]! >= left.length)
      throw staleBase("someone has typed in a long passage that the write replaces as a whole");
  }

  /**
   * For a write that only deletes, and whose text is already gone. If that text exists again, a user has either moved it
   * or undone the write. It is a move if text that the write keeps has gone with it. Otherwise the two look the same.
   */
  #isDone({ start, end }: Change): boolean {
    const { old, now, targets } = this.#moves;
    const { edits } = this.#context;
    const isRetyped = (from: number): boolean => targets[from]! >= 0 && edits.isNew(now.idAt(targets[from]!));
    const from = offsetsBetween(start, end).find((offset) => isRetyped(offset) && !old.isSpace(offset));
    if (targets.subarray(start, end).includes(DOUBTFUL)) throw movedMeanwhile();
    if (from === undefined) return true;
    if ([start - 1, end].some((beside) => old.isSameText(from, beside) && isRetyped(beside))) return false;
    throw movedMeanwhile();
  }

  #delete(from: number): void {
    const { old, now, targets, sources, survivors } = this.#moves;
    const { draft, plan } = this.#context;
    const to = targets[from]!;
    const user = this.#moves.isReused(from) ? sources[survivors[from]!]! : from;
    if (draft.copyOf(old.idAt(from)) !== undefined) {
      // The copy takes along what the user has done to a part of a word.
      if (!old.isSpace(from) && (!old.isSameText(from, user) || this.#hasLeft(from))) throw movedMeanwhile();
      return;
    }
    if (to === DOUBTFUL || !old.spanAt(user).item.deleted) throw movedMeanwhile();
    if (to >= 0) this.#deleted.add(to);
    if (this.#isTorn(from, -1) || this.#isTorn(from, 1)) throw movedMeanwhile();
    if (!this.#moves.isMoved(from)) return;
    this.#willChange(old.spanAt(from).parent, to);
    plan.items.delete({ id: now.idAt(to), length: 1 });
  }

  /** Whether a character is in another text now, or its whole word at another place. */
  #hasLeft(from: number): boolean {
    const { old, now, targets } = this.#moves;
    if (!this.#moves.isMoved(from)) return false;
    const own = counterpart(old.spanAt(from).parent, this.#context.edits.states.current);
    if (targets[from] === DOUBTFUL || now.spanAt(targets[from]!).parent !== own) return true;
    const isInWord = (offset: number): boolean => isLetter(old.text[offset]) && old.isSameText(from, offset);
    return [-1, 1].every((step) => {
      let offset = from;
      while (isInWord(offset) && this.#moves.isMoved(offset)) offset += step;
      return !isInWord(offset);
    });
  }

  /** Whether a letter and its neighbour have been parted by a move, or a moved word has been continued. */
  #isTorn(from: number, step: 1 | -1): boolean {
    const { old, now, targets, sources } = this.#moves;
    const [beside, to] = [from + step, targets[from]!];
    if (!isLetter(old.text[from])) return false;
    const isNext = to >= 0 && now.isSameText(to, to + step);
    if (!isLetter(old.text[beside]) || !old.isSameText(from, beside))
      return this.#moves.isMoved(from) && isNext && isLetter(now.text[to + step]) && sources[to + step] === NOWHERE;
    return (this.#moves.isMoved(from) || this.#moves.isMoved(beside)) && !(isNext && targets[beside] === to + step);
  }

  #insert(change: Change): void {
    const { old, now, targets } = this.#moves;
    const { copies, edits, plan } = this.#context;
    const anchor = this.#anchor(change);
    if (anchor === undefined) return void this.#filled.add(counterpart(change.parent, edits.states.current));
    const [from, side] = anchor;
    const to = targets[from]!;
    const hasCopies = intersection(copies, idSetOf(change.added)).clients.size > 0;
    if (to === DOUBTFUL || hasCopies || change.added.some(({ item }) => typeIn(item))) throw movedMeanwhile();
    this.#willChange(change.parent, to);
    const { item, parent, formats } = now.spanAt(to);
    const id = now.idAt(to);
    const beside = idBeside(unitIn(item, id), side);
    const place = side === "after" ? placeIn(parent, id, beside) : placeIn(parent, beside, id);
    const client = plan.items.open(["follow", change.added[0]!.id.clock], place);
    plan.writers.add(client);
    this.#filled.add(parent);
    const [around, byUser] = [this.#formatsIn(parent, formats), changedFormats(old.spanAt(from).formats, formats)];
    for (const span of change.added) {
      withdraw(this.#context, span.item);
      const copy = plan.items.add(client, place, span.item.content.copy());
      const wanted = { ...around, ...span.formats, ...byUser };
      if (Object.keys(wanted).length === 0) continue;
      for (let at = 0; at < span.length; at++) plan.formats.push([offsetId(copy, at), wanted]);
    }
  }

  /** Undefined if the new words are in the right place as they are. */
  #anchor({ parent, start, end, added }: Change): Anchor | undefined {
    const { old, now, targets, sources, survivors } = this.#moves;
    const isMoved = (from: number): boolean => this.#moves.isMoved(from);
    const [first, last] = old.ranges.get(parent)!;
    const replaced = offsetsBetween(start, end).filter((from) => !old.isSpace(from));
    if (replaced.some(isMoved)) {
      const to = targets[replaced[0]!]!;
      const isWhole = (from: number): boolean =>
        targets[from] === to + from - replaced[0]! && now.isSameText(to, targets[from]);
      if (!replaced.every(isWhole)) throw movedMeanwhile();
      return [replaced[0]!, "after"];
    }
    if (replaced.some((from) => targets[from] !== NOWHERE)) return undefined;
    const text = this.#written.text.slice(added[0]!.start, added.at(-1)!.start + added.at(-1)!.length);
    // New lines make sense without the line before them, unless they belong in the middle of a doubtful move.
    const isLines = start === end && old.startsLine(start) && text.endsWith("\n");
    const [previous, next] = [old.beyond(start, -1), old.beyond(end - 1, 1)];
    if (isLines && (targets[previous] ?? NOWHERE) < 0 && !(isMoved(previous) && isMoved(next))) return undefined;
    let [left, right] = [start - 1, end];
    while (left >= first && targets[left] === NOWHERE) left--;
    while (right < last && targets[right] === NOWHERE) right++;
    const [hasLeft, hasRight] = [left >= first, right < last];
    const [low, high] = now.ranges.get(counterpart(parent, this.#context.edits.states.current)!) ?? [0, 0];
    const between = (): number[] =>
      offsetsBetween(hasLeft ? survivors[left]! + 1 : low, hasRight ? survivors[right]! : high);
    const isShifted = (hasLeft && isMoved(left)) || (hasRight && isMoved(right));
    if (!isShifted && !between().some((to) => isMoved(sources[to]!))) return undefined;
    const [touchesLeft, touchesRight] = [hasLeft && left === start - 1, hasRight && right === end];
    if (replaced.length > 0 || (!touchesLeft && !touchesRight)) throw movedMeanwhile();
    if (!touchesLeft || !touchesRight) return touchesLeft ? [left, "after"] : [right, "before"];
    if (start === end && this.#isTorn(left, 1)) throw movedMeanwhile();
    // Words after a space begin what follows, unless they end a sentence or a line themselves.
    return old.isSpace(left) && !/[.!?\n]\s*$/.test(text) ? [right, "before"] : [left, "after"];
  }

  /** Formatting items enclose whatever lies between them now, so moved text gets its formats character by character. */
  #format(text: SharedType): void {
    const { old, now, targets, sources } = this.#moves;
    const { edits } = this.#context;
    if (Object.keys(this.#formatsOf(text)).length === 0 || !hasMoves(this.#context, text)) return;
    const theirs = counterpart(text, edits.states.current);
    const arrivals = now.offsetsIn(theirs).map((to) => sources[to]!);
    for (const from of new Set([...old.offsetsIn(text), ...arrivals])) {
      const byWrite = this.#moves.isMoved(from) ? this.#changedByWrite(from) : undefined;
      if (byWrite === undefined) continue;
      const to = targets[from]!;
      if (Object.keys(byWrite).length > 0) this.#willChange(text, to);
      if (to === DOUBTFUL) continue;
      this.#setFormats(to, byWrite);
      for (const step of [-1, 1] as const) this.#formatTyped(to, step, byWrite);
    }
    if (theirs !== undefined && theirs._item?.deleted !== true) return;
    for (const item of itemsOf(text)) if (isOwn(this.#context, item) && !item.countable) withdraw(this.#context, item);
  }

  /** New text beside a moved character gets only the changes that the old characters on both of its sides get. */
  #formatTyped(to: number, step: 1 | -1, byWrite: Formats): void {
    const { now, sources } = this.#moves;
    let end = to + step;
    while (now.isSameText(to, end) && sources[end] === NOWHERE) end += step;
    if (end === to + step) return;
    const beyond = (now.isSameText(to, end) && this.#changedByWrite(sources[end]!)) || {};
    const differing = changedFormats(beyond, byWrite);
    const shared = Object.fromEntries(Object.entries(byWrite).filter(([key]) => key in beyond && !(key in differing)));
    for (let typed = to + step; typed !== end; typed += step) this.#setFormats(typed, shared);
  }

  /** Undefined if the write deletes the old character. */
  #changedByWrite(from: number): Formats | undefined {
    const { old } = this.#moves;
    const at = this.#written.offsetOf(old.idAt(from));
    return at === NOWHERE ? undefined : changedFormats(old.spanAt(from).formats, this.#written.spanAt(at).formats);
  }

  /** Gives a current character the formats that it has now, with a change. */
  #setFormats(to: number, change: Formats): void {
    const { now } = this.#moves;
    const { parent, formats } = now.spanAt(to);
    this.#context.plan.formats.push([now.idAt(to), { ...this.#formatsIn(parent, {}), ...formats, ...change }]);
  }

  /** Removes each format in `formats`, and each that the write sets or removes somewhere in a current text. */
  #formatsIn(text: SharedType, formats: Formats): Formats {
    const ours = counterpart(text, this.#context.edits.states.edited);
    return {
      ...Object.fromEntries(Object.keys(formats).map((key) => [key, null])),
      ...(ours && this.#formatsOf(ours)),
    };
  }

  #formatsOf(text: SharedType): Formats {
    return this.#formats.getOrInsertComputed(text, () => {
      const isChanged = (item: Y.Item): boolean =>
        item.deleted ? this.#context.edits.isInBase(item.id) : isOwn(this.#context, item);
      const contents = [...itemsOf(text)].filter(isChanged).map(({ content }) => content);
      const keys = contents.flatMap((content) => (content instanceof Y.ContentFormat ? content.key : []));
      return Object.fromEntries(keys.map((key) => [key, null]));
    });
  }

  /** Refuses a place that is uncertain or that the write removes, and has the result checked against the schema. */
  #willChange(source: SharedType, to: number): void {
    if (to === DOUBTFUL) throw movedMeanwhile();
    const { parent } = this.#moves.now.spanAt(to);
    if (this.#checked.has(parent)) return;
    this.#checked.add(parent);
    checkRemains(this.#context, parent);
    if (parent._item !== null) this.#context.plan.received.push([source, parent._item.id]);
  }

  /** Removes the blocks that have nothing but text which the write deletes. */
  #removeEmptied(): void {
    const { now } = this.#moves;
    const { edits, plan } = this.#context;
    const removed = new Set<Y.Item>();
    const remove = (block: SharedType | undefined): void => {
      if (!(block instanceof Y.XmlElement) || isInRow(block) || removed.has(block._item!)) return;
      const ours = counterpart(block, edits.states.edited);
      const isGone = (item: Y.Item): boolean => {
        const type = typeIn(item);
        if (item.deleted || removed.has(item)) return true;
        const offsets = now.offsetsIn(type);
        const isText = type instanceof Y.XmlText || (type?._start === null && offsets.length > 0);
        return isText && !this.#filled.has(type) && offsets.every((to) => this.#deleted.has(to) || now.isSpace(to));
      };
      const isFilled = ours !== undefined && [...itemsOf(ours)].some((item) => isOwn(this.#context, item));
      if (isFilled || ![...itemsOf(block)].every(isGone)) return;
      removed.add(block._item!);
      remove(parentOf(block));
    };
    for (const parent of new Set([...this.#deleted].map((to) => now.spanAt(to).parent)))
      remove(parent instanceof Y.XmlText ? parentOf(parent) : parent);
    for (const item of [...removed, ...descendantsOf(removed)]) plan.items.delete(item);
    for (const parent of new Set([...removed].map((item) => item.parent as SharedType)))
      if (parent._item !== null) plan.received.push([parent, parent._item.id]);
  }
}
