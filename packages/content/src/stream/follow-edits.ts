/**
 * Keeps a stream and other users' edits together where one of them has moved text, which Yjs does by deleting and copying.
 *
 * - An editor that splits, joins or converts a block copies the stream's characters. The stream adopts the copies.
 * - A user may still be typing in a block that the stream has replaced. That typing is copied to the new block, under
 *   the rule of `../merge/late-words.ts`.
 */
import type { SentEdit } from "@yarrow/replica";
import * as Y from "yjs";
import { AuthorDeletions } from "../merge/author-deletions.ts";
import { judgeWords } from "../merge/late-words.ts";
import type { Role } from "../merge/late-words.ts";
import { difference, idSetOf, rangesOf, union } from "../model/id-sets.ts";
import type { IdSet } from "../model/id-sets.ts";
import { itemsIn, itemsOf, parentOf } from "../model/items.ts";
import type { IdRange, SharedType } from "../model/items.ts";
import { countWhile } from "../model/search.ts";
import { keyOf } from "../model/units.ts";
import { charactersOf, copyTo, deleteCharacters, deleteRange, isDeleted, placeAfter } from "./characters.ts";
import type { Character, Place } from "./characters.ts";
import type { EditListener, StreamRequest } from "./root-stream.ts";
import { joinSpans, splitSpans } from "./shown.ts";
import type { Shown } from "./shown.ts";

/** A part of the deleted text counts as copied if it has this many characters, or half of them. */
const COPIED_CHARACTERS_MIN = 8;

/** A text that the stream has removed. */
interface Removed {
  readonly successor: Shown | undefined;
  readonly deletions: AuthorDeletions;
  /** The keys of the characters that have arrived in it since. One that joins an older word waits for more typing. */
  readonly waiting: Set<string>;
}

export class EditFollower implements EditListener {
  readonly #doc: Y.Doc;
  readonly #onCarried: StreamRequest["onCarried"];
  readonly #shown = new Map<unknown, Shown>();
  readonly #removed = new Map<unknown, Removed>();
  readonly #copies = new Map<string, Y.ID>();
  /** What the peer's own clients have inserted while the stream ran. */
  #sent = idSetOf([]);
  /** What other users' updates have named as deleted since the stream first removed a text. */
  #listed = idSetOf([]);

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
    const deletions = new AuthorDeletions(idSetOf([text.shared._item!]), idSetOf([...itemsOf(text.shared)]));
    this.#removed.set(text.shared, { successor, deletions, waiting: new Set() });
  };

  noteSent(edit: SentEdit): void {
    if (edit.inserted.some(({ id }) => id.client === this.#doc.clientID)) return;
    this.#sent = union(this.#sent, idSetOf(edit.inserted));
    for (const { deletions } of this.#removed.values()) deletions.note(edit);
  }

  noteUpdate(update: Uint8Array): void {
    if (!this.hasRemovedText) return;
    const { ds } = Y.decodeUpdate(update);
    if (ds.clients.size === 0) return;
    // The stream's own edits come back, and a text's removal says nothing about its older characters.
    const echoed = [...this.#removed.values()].filter(({ deletions }) => deletions.isAware(ds));
    this.#listed = union(this.#listed, difference(ds, union(...echoed.map(({ deletions }) => deletions.shown))));
  }

  #follow(remote: Y.Transaction): void {
    const texts = new Set<Y.XmlText>();
    for (const [client, ranges] of remote.deleteSet.clients)
      for (const { clock, len } of ranges)
        for (const { parent } of itemsIn(this.#doc, { id: Y.createID(client, clock), length: len }))
          if (this.#shown.has(parent) || this.#removed.has(parent)) texts.add(parent as Y.XmlText);
    if (texts.size === 0) return;
    this.#doc.transact((transaction) => {
      for (const text of texts)
        if (this.#removed.has(text)) this.#carry(remote, transaction, text);
        else this.#adopt(remote, transaction, text);
    });
  }

  #carry(remote: Y.Transaction, transaction: Y.Transaction, text: Y.XmlText): void {
    const removed = this.#removed.get(text)!;
    const characters = charactersOf(text);
    for (const { id } of characters)
      if (isNew(remote, id) && !Y.isDeleted(this.#listed, id)) removed.waiting.add(keyOf(id));
    const { safe } = judgeWords([characters], ({ id }) => this.#roleOf(removed, id));
    const successor = removed.successor?.shared as Y.XmlText | undefined;
    const replaced: IdRange[] = [];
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
    for (const character of characters) {
      const copy = this.#latestCopy(character.id);
      const role = Y.isDeleted(safe, character.id) ? this.#roleOf(removed, character.id) : undefined;
      if (copy !== undefined) {
        flush();
        place = placeAfter(this.#doc, copy);
        if (role === "removed") replaced.push({ id: copy, length: 1 });
      } else if (role === "complete" || role === "bare") late.push(character);
    }
    flush();
    for (const range of rangesOf(idSetOf(replaced))) deleteRange(transaction, range);
  }

  #roleOf({ deletions: { known, shown }, waiting }: Removed, id: Y.ID): Role | undefined {
    const isIn = (...sets: IdSet[]): boolean => sets.some((set) => Y.isDeleted(set, id));
    if (!this.#copies.has(keyOf(id)) && !waiting.has(keyOf(id))) return undefined;
    if (known !== undefined && isIn(known.deleted)) return "removed";
    if (isIn(this.#listed)) return "doubtful";
    if (isIn(shown)) return "kept";
    return known !== undefined && isIn(this.#sent) && !isIn(known.lacking) ? "complete" : "bare";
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
