/** Reads and edits a Y.XmlText by the ids of its characters, which stay valid while other users type. */
import * as Y from "yjs";
import { idSetOf, rangesOf, splitAt } from "../model/id-sets.ts";
import { findItem, itemsIn, offsetId } from "../model/items.ts";
import type { IdRange } from "../model/items.ts";
import { formatsAfter, unitsOf } from "../model/units.ts";
import type { Formats, Unit } from "../model/units.ts";

/** A character as it was when its text was read. */
export interface Character extends Unit {
  readonly formats: Formats;
  readonly isDeleted: boolean;
}

/** A place in a text: after a character, which may be deleted, or at the start. */
export interface Place {
  readonly text: Y.XmlText;
  readonly after: Y.ID | undefined;
}

export function isDeleted({ _item: item }: Y.XmlText | Y.XmlFragment): boolean {
  return item?.deleted === true;
}

export function placeAfter(doc: Y.Doc, id: Y.ID): Place {
  return { text: findItem(doc, id)!.parent as Y.XmlText, after: id };
}

/** `counts` selects the deleted formatting items that still apply. */
export function charactersOf(text: Y.XmlText, counts: (item: Y.Item) => boolean = () => false): Character[] {
  const characters: Character[] = [];
  let formats: Formats = {};
  for (const { id, item, text: character } of unitsOf(text, ({ content }) => !(content instanceof Y.ContentDeleted))) {
    if (character !== "") characters.push({ id, item, text: character, formats, isDeleted: item.deleted });
    else if (!item.deleted || counts(item)) formats = formatsAfter(formats, item);
  }
  return characters;
}

/**
 * Returns the id of the first character of each run. The others follow it. Yjs walks the whole text to find the place,
 * so adjacent runs should be inserted together.
 */
export function insertAt({ text, after }: Place, runs: readonly { insert: string; attributes: Formats }[]): Y.ID[] {
  const doc = text.doc!;
  const ids: Y.ID[] = [];
  // At the end of the transaction, Yjs joins runs of the same format.
  doc.transact(() => {
    const id = Y.createID(doc.clientID, Y.getState(doc.store, doc.clientID));
    const retained = after === undefined ? 0 : indexAfter(text, after);
    const inserts = runs.map(({ insert, attributes }) => ({ insert, attributes: { ...attributes } }));
    text.applyDelta(retained === 0 ? inserts : [{ retain: retained }, ...inserts]);
    for (const item of itemsIn(doc, { id, length: Infinity }))
      if (item.content instanceof Y.ContentString) ids.push(item.id);
  });
  if (ids.length !== runs.length) throw new Error("each run must add text");
  return ids;
}

/** Inserts copies, with their formats changed by `change`, and returns their ids. */
export function copyTo(place: Place, characters: readonly Character[], change: Formats = {}): Y.ID[] {
  const copies: Y.ID[] = [];
  for (let from = 0, to = 0; from < characters.length; from = to) {
    const { formats } = characters[from]!;
    while (characters[to]?.formats === formats) to++;
    const added = characters.slice(from, to).map(({ text }) => text);
    const after = copies.at(-1) ?? place.after;
    const run = { insert: added.join(""), attributes: { ...formats, ...change } };
    const first = insertAt({ text: place.text, after }, [run])[0]!;
    for (let at = 0; at < added.length; at++) copies.push(offsetId(first, at));
  }
  return copies;
}

export function deleteRange(transaction: Y.Transaction, range: IdRange): void {
  for (const item of exactItems(transaction, range)) item.delete(transaction);
}

/** Deletes whole ranges, because Yjs replaces a surrogate pair that is divided. */
export function deleteCharacters(transaction: Y.Transaction, characters: readonly Character[]): void {
  for (const range of rangesOf(idSetOf(characters.map(({ id }) => ({ id, length: 1 })))))
    deleteRange(transaction, range);
}

export function formatRange(transaction: Y.Transaction, range: IdRange, change: Formats): void {
  for (const item of exactItems(transaction, range)) {
    const text = item.parent as Y.XmlText;
    if (!item.deleted) text.format(indexAfter(text, item.lastId) - item.length, item.length, { ...change });
  }
}

/** The item that ends with a character. It is split there if necessary. */
export function itemEndingAt(transaction: Y.Transaction, last: Y.ID): Y.Item {
  const { id } = findItem(transaction.doc, last)!;
  return exactItems(transaction, { id, length: last.clock - id.clock + 1 })[0]!;
}

function exactItems(transaction: Y.Transaction, range: IdRange): Y.Item[] {
  // This splits the items at both ends. Yjs 13.6.0 exports no other function that does.
  splitAt(transaction, idSetOf([range]));
  return [...itemsIn(transaction.doc, range)];
}

function indexAfter(text: Y.XmlText, id: Y.ID): number {
  const item = findItem(text.doc!, id)!;
  // A stream writes near the end, so the characters after the place are fewer.
  let following = item.deleted ? 0 : item.lastId.clock - id.clock;
  for (let next = item.right; next !== null; next = next.right)
    if (!next.deleted && next.countable) following += next.length;
  return text.length - following;
}
