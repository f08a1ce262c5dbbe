/**
 * Keeps a stream and other users' edits together where one of them has moved text, which Yjs does by deleting and copying.
 *
 * - An editor that splits, joins or converts a block copies the stream's characters. The stream adopts the copies.
 * - A user may still be typing in a block that the stream has replaced. That typing is copied to the new block.
 */
import * as Y from "yjs";
import { idSetOf } from "../model/id-sets.ts";
import { itemsIn, parentOf } from "../model/items.ts";
import type { SharedType } from "../model/items.ts";
import { countWhile } from "../model/search.ts";
import { keyOf } from "../model/units.ts";
import { charactersOf, copyTo, deleteCharacters, isDeleted, placeAfter } from "./characters.ts";
import type { Character, Place } from "./characters.ts";
import type { StreamRequest } from "./root-stream.ts";
import { joinSpans, splitSpans } from "./shown.ts";
import type { Shown } from "./shown.ts";

/** A part of the deleted text counts as copied if it has this many characters, or half of them. */
const COPIED_CHARACTERS_MIN = 8;

export class EditFollower {
  readonly #doc: Y.Doc;
  readonly #onCarried: StreamRequest["onCarried"];
  readonly #shown = new Map<unknown, Shown>();
  /** The texts that the stream has removed, with their successors. */
  readonly #removed = new Map<unknown, Shown | undefined>();
  readonly #copies = new Map<string, Y.ID>();

  constructor(doc: Y.Doc, onCarried: StreamRequest["onCarried"]) {
    this.#onCarried = onCarried;
    this.#doc = doc;
    doc.on("afterTransaction", (transaction) => {
      if (!transaction.local) this.#follow(transaction);
    });
  }

  get hasRemovedText(): boolean {
    return this.#removed.size > 0;
  }

  watch(shown: Shown): void {
    if (shown.shared instanceof Y.XmlText) this.#shown.set(shown.shared, shown);
  }

  readonly onMoved = (from: Y.ID, to: Y.ID): void => void this.#copies.set(keyOf(from), to);

  readonly onRemoved = (text: Shown, successor: Shown | undefined): void => {
    this.#shown.delete(text.shared);
    this.#removed.set(text.shared, successor);
  };

  #follow(remote: Y.Transaction): void {
    const texts = new Set<Y.XmlText>();
    for (const [client, ranges] of remote.deleteSet.clients)
      for (const { clock, len } of ranges)
        for (const { parent } of itemsIn(this.#doc, { id: Y.createID(client, clock), length: len }))
          if (this.#shown.has(parent) || this.#removed.has(parent)) texts.add(parent as Y.XmlText);
    if (texts.size === 0) return;
    this.#doc.transact((transaction) => {
      for (const text of texts)
        if (this.#removed.has(text)) this.#carry(remote, text);
        else this.#adopt(remote, transaction, text);
    });
  }

  #carry(remote: Y.Transaction, text: Y.XmlText): void {
    const successor = this.#removed.get(text)?.shared as Y.XmlText | undefined;
    let place: Place | undefined = successor && { text: successor, after: undefined };
    let late: Character[] = [];
    const flush = (): void => {
      if (late.length > 0) {
        if (place === undefined || isDeleted(place.text)) place = { text: revived(text), after: undefined };
        const copies = copyTo(place, late);
        for (const [at, { id }] of late.entries()) this.onMoved(id, copies[at]!);
        this.#onCarried?.(idSetOf(late.map(({ id }) => ({ id, length: 1 }))));
      }
      late = [];
    };
    for (const character of charactersOf(text)) {
      const copy = this.#latestCopy(character.id);
      if (isNew(remote, character.id)) late.push(character);
      else if (copy !== undefined) {
        flush();
        place = placeAfter(this.#doc, copy);
      }
    }
    flush();
  }

  #latestCopy(id: Y.ID): Y.ID | undefined {
    const copy = this.#copies.get(keyOf(id));
    return copy && (this.#latestCopy(copy) ?? copy);
  }

  #adopt(remote: Y.Transaction, transaction: Y.Transaction, text: Y.XmlText): void {
    const targets = grownTexts(remote).filter(
      (other) => other !== text && (isDeleted(text) || isNew(remote, other._item!.id)),
    );
    if (targets.length === 0) return;
    const wasDeleted = ({ id }: { readonly id: Y.ID }): boolean => Y.isDeleted(remote.deleteSet, id);
    const characters = charactersOf(text, wasDeleted);
    const gone = characters.filter(wasDeleted);
    for (const target of targets) {
      const added = charactersOf(target).filter((one) => !one.isDeleted && isNew(remote, one.id));
      const copies = copiesAmong(gone, added);
      if (copies.length === 0) continue;
      const moved = gone.slice(0, copies.length);
      // The editor could not copy what the stream wrote while its edit was under way.
      const following = characters.slice(characters.indexOf(moved.at(-1)!) + 1);
      const isContinued = isDeleted(text) || comesAfter(target, text);
      const missed = following.filter((one) => !one.isDeleted || (isDeleted(text) && wasDeleted(one)));
      if (isContinued && (targets.length === 1 || !isDeleted(text))) {
        for (const copy of copyTo({ text: target, after: copies.at(-1) }, missed)) copies.push(copy);
        deleteCharacters(transaction, missed);
        for (const character of missed) moved.push(character);
      }
      return this.#rebind(
        this.#shown.get(text)!,
        target,
        new Map(moved.map(({ id }, at) => [keyOf(id), copies[at]!])),
        isContinued,
      );
    }
  }

  #rebind(shown: Shown, target: Y.XmlText, copies: ReadonlyMap<string, Y.ID>, isContinued: boolean): void {
    const adopted = splitSpans(shown.spans).map((span) => ({
      ...span,
      id: span.id && (copies.get(keyOf(span.id)) ?? span.id),
    }));
    shown.spans = joinSpans(adopted);
    this.#shown.set(target, shown);
    if (!isContinued) return;
    shown.shared = target;
    // The block around the text may have any type now. Further containers count only if they are of the same kind.
    let [node, shared] = [shown.parent, parentOf(target)];
    while (node?.parent !== undefined && shared instanceof Y.XmlElement) {
      if (node !== shown.parent && shared.nodeName !== node.node.type) break;
      node.shared = shared as Y.XmlElement;
      [node, shared] = [node.parent, parentOf(shared)];
    }
  }
}

/** Creates an empty text where a removed one was, inside new blocks of the kinds that were removed with it. */
function revived(text: Y.XmlText): Y.XmlText {
  const created = new Y.XmlText();
  let [old, copy]: (Y.XmlText | Y.XmlElement)[] = [text, created];
  for (let parent; isDeleted((parent = old!.parent as Y.XmlElement)); old = parent) {
    const element = new Y.XmlElement(parent.nodeName);
    // The attributes of a deleted element are deleted too, so they are read from their items.
    for (const [name, { content }] of parent._map) element.setAttribute(name, content.getContent().at(-1) as string);
    element.insert(0, [copy!]);
    copy = element;
  }
  (old!.parent as Y.XmlFragment).insertAfter(old!, [copy!]);
  return created;
}

function isNew({ beforeState, afterState }: Y.Transaction, { client, clock }: Y.ID): boolean {
  return clock >= (beforeState.get(client) ?? 0) && clock < (afterState.get(client) ?? 0);
}

function grownTexts({ doc, beforeState, afterState }: Y.Transaction): Y.XmlText[] {
  const texts = new Set<Y.XmlText>();
  for (const [client, end] of afterState) {
    const clock = beforeState.get(client) ?? 0;
    if (clock === end) continue;
    for (const { parent, deleted } of itemsIn(doc, { id: Y.createID(client, clock), length: end - clock }))
      if (!deleted && parent instanceof Y.XmlText) texts.add(parent);
  }
  return [...texts];
}

/** The ids of the copies of the first characters of `gone`. */
function copiesAmong(gone: readonly Character[], added: readonly Character[]): Y.ID[] {
  const [old, text] = [gone, added].map((characters) => characters.map((one) => one.text).join("")) as [string, string];
  const length = countWhile(old.length, (last) => text.includes(old.slice(0, last + 1)));
  if (length < Math.min(COPIED_CHARACTERS_MIN, old.length / 2)) return [];
  const start = text.lastIndexOf(old.slice(0, length));
  return added.slice(start, start + length).map(({ id }) => id);
}

function comesAfter(later: SharedType, earlier: SharedType): boolean {
  const ancestors = new Set<unknown>();
  for (let type: SharedType | undefined = later; type?._item; type = parentOf(type)) ancestors.add(type._item);
  for (let type: SharedType | undefined = earlier; type?._item; type = parentOf(type))
    for (let item = type._item.right; item !== null; item = item.right) if (ancestors.has(item)) return true;
  return false;
}
