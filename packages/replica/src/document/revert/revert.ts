/**
 * Reverts a document to an earlier state with one ordinary edit.
 *
 * Yjs remembers the position of every item ever written, so changes are found by item identity instead of a text diff.
 * An item that exists now but did not then is deleted. An item that existed then but not now is reinserted at its
 * position. An item that exists in both is left alone, which preserves concurrent edits to it. Content is compared only
 * between two unchanged items, so that text which was already restored or retyped is not replaced with itself.
 *
 * 1. Everything is written as new items under unused client ids (see `insertions.ts`). Deleted items stay deleted.
 * 2. The resulting content equals the earlier content, including formatting and nested types. An assertion checks this.
 * 3. Nothing depends on the kind of a root, which Yjs does not record. Every type is treated as a sequence plus a set
 *    of entries.
 * 4. An object is never rewritten into one with another identity, because concurrent edits would land on that.
 *
 * A content diff would need to know the kind of every type, and cannot tell repeated text apart. Yjs's UndoManager
 * restores the same content repeatedly, and gives up on conflicting map keys. The cost of this approach is that it
 * needs the log between then and now, and both documents in a worker's memory. A document that was deleted and
 * recreated shares no items with its earlier state. It is compared as a single gap (see `align-gap.ts`).
 */
import * as Y from "yjs";
import { assert } from "@yarrow/protocol";
import { itemFrom, itemUpTo } from "./cut-items.ts";
import { applyParts, loadDoc } from "../values/load-doc.ts";
import { typeName, type SharedType } from "../values/type-name.ts";
import { alignMiddle, tokensOf } from "./align-gap.ts";
import type { MayPair } from "./align-gap.ts";
import { describeDoc, entryOf, isLive, unitTexts } from "./content-text.ts";
import type { View } from "./content-text.ts";
import type { Gap, Middle, Piece } from "./gap.ts";
import { contentOf, matchEnds } from "./gap.ts";
import { areDistinct, identitiesOf, identityOf } from "./identity.ts";
import { copyOf, itemsOf, typeOf, writeInsertions } from "./insertions.ts";
import type { Insertion, Writer } from "./insertions.ts";

export type Revert = Writer & {
  /** The earlier state as Yjs V1 updates, oldest first, including all content that was live at that time. */
  readonly past: readonly Uint8Array[];
  /**
   * With `same`, the parts are the updates that arrived later. With `other`, the document has since been deleted, and
   * the parts are its current incarnation (none while it is deleted).
   */
  readonly present: { readonly incarnation: "same" | "other"; readonly parts: readonly Uint8Array[] };
};

const NO_DELETES = new Uint8Array(0);
/** A passage of up to this many words or elements is restored one by one; see `Insertion.parts`. */
const PARTS_MAX = 16;

/**
 * Returns the edit to apply to the current document, and that document's encoded state vector. `update` is undefined if
 * the content is already equal. Errors from Yjs propagate.
 */
export function revertUpdate({ past, present, ...writer }: Revert): {
  readonly update: Uint8Array | undefined;
  readonly stateVector: Uint8Array;
} {
  const source = loadDoc(past, NO_DELETES, { gc: false });
  const instant = instantOf(source);
  const wanted = describeDoc(source, isLive);
  const same = present.incarnation === "same";
  if (same) applyParts(source, present.parts);
  const target = same ? source : loadDoc(present.parts, NO_DELETES, { gc: false });
  const stateVector = Y.encodeStateVector(target);
  let update: Uint8Array | undefined;
  target.on("update", (bytes: Uint8Array) => (update = bytes));
  target.transact((transaction) => {
    // After the split, each item was either wholly visible at that time or wholly invisible.
    if (same) splitAt(transaction, instant);
    if (describeDoc(target, isLive) === wanted) return;
    // Deleting half of a surrogate pair corrupts the other half in the same Y.Doc. In that case, load the past
    // separately.
    const told = same && describeDoc(source, instant.view) === wanted;
    const then = told || !same ? source : loadDoc(past, NO_DELETES, { gc: false });
    const view = told ? instant.view : isLive;
    const reverter = new Reverter(transaction, view, instant.clocks);
    for (const name of union(then.share, target.share)) {
      reverter.revert(target.get(name) as SharedType, then.get(name) as SharedType);
    }
    writeInsertions(transaction, reverter.insertions, view, writer);
    assert(describeDoc(target, isLive) === wanted, "a reverted document has its earlier content");
  });
  return { update, stateVector };
}

interface Instant {
  readonly clocks: ReadonlyMap<number, number>;
  readonly deletes: ReturnType<typeof Y.createDeleteSetFromStructStore>;
  readonly view: View;
}

function instantOf(doc: Y.Doc): Instant {
  const clocks = new Map<number, number>();
  for (const client of doc.store.clients.keys()) clocks.set(client, Y.getState(doc.store, client));
  // Use the Y.Doc's deletions, not those listed in the updates. Integration deletes more, such as losing map values.
  const deletes = Y.createDeleteSetFromStructStore(doc.store);
  const view: View = ({ id }) => id.clock < (clocks.get(id.client) ?? 0) && !Y.isDeleted(deletes, id);
  return { clocks, deletes, view };
}

function splitAt(transaction: Y.Transaction, { clocks, deletes }: Instant): void {
  const { store } = transaction.doc;
  for (const [client, clock] of clocks) {
    if (clock < Y.getState(store, client)) itemFrom(transaction, Y.createID(client, clock));
  }
  Y.iterateDeletedStructs(transaction, deletes, () => {});
}

type Position = Pick<Insertion, "origin" | "rightOrigin">;

/** Deletes what the earlier state did not have, and collects what must be inserted. */
class Reverter {
  readonly insertions: Insertion[] = [];
  readonly #clocks: Instant["clocks"];
  readonly #transaction: Y.Transaction;
  /** Selects the source items that were visible at the earlier time. */
  readonly #then: View;

  constructor(transaction: Y.Transaction, then: View, clocks: Instant["clocks"]) {
    this.#transaction = transaction;
    this.#clocks = clocks;
    this.#then = then;
  }

  /** Gives `target` the content that `source` had. They may be the same type. */
  revert(target: SharedType, source: SharedType): void {
    const gaps = this.#gaps(target, source);
    const isReplaced = gaps.some(({ old, fresh }) => old.some(typeOf) && fresh.some(typeOf));
    const mayPair = isReplaced ? pairing(source, this.#then, target) : isSameKind;
    for (const gap of gaps) this.#close(target, gap, mayPair);
    for (const key of union(source._map, target._map)) this.#revertEntry(target, source, key);
  }

  /** Finds the gaps between unchanged items, and recursively reverts the content of unchanged nested types. */
  #gaps(target: SharedType, source: SharedType): Gap[] {
    if (target !== source) return [{ old: itemsOf(source, this.#then), fresh: itemsOf(target, isLive) }];
    const gaps: Gap[] = [];
    const stays: SharedType[] = [];
    let gap: { old: Y.Item[]; fresh: Y.Item[] } = { old: [], fresh: [] };
    for (let item = target._start; item !== null; item = item.right) {
      const was = this.#then(item);
      if (was && !item.deleted) {
        if (item.content instanceof Y.ContentType) stays.push(item.content.type as SharedType);
        gaps.push(gap);
        gap = { old: [], fresh: [] };
      } else if (was) gap.old.push(item);
      else if (!item.deleted) gap.fresh.push(item);
    }
    for (const type of stays) this.revert(type, type);
    return [...gaps, gap].filter(({ old, fresh }) => old.length > 0 || fresh.length > 0);
  }

  #close(target: SharedType, gap: Gap, mayPair: MayPair): void {
    const { rest, similar } = alignMiddle(matchEnds(gap, this.#then), this.#then, mayPair);
    for (const middle of rest) if (!this.#morph(middle, mayPair)) this.#replace(target, middle);
    for (const [was, is] of similar) this.revert(typeOf(is)!, typeOf(was)!);
  }

  #replace(target: SharedType, { old, fresh, before, after }: Middle): void {
    const insertionOf = (pieces: readonly Piece[]): Insertion => ({
      parent: target,
      key: null,
      contents: pieces.map((piece) => ({ content: contentOf(piece), source: piece.item })),
      ...this.#placeOf(target, pieces[0]!, before, after),
    });
    for (const piece of fresh) this.#delete(piece);
    if (old.length === 0) return;
    const isInPlace = before === undefined && after === undefined && old[0]!.item.parent === target;
    const tokens = isInPlace ? tokensOf(old, this.#then) : [];
    const parts =
      tokens.length > 1 && tokens.length <= PARTS_MAX ? tokens.map(({ pieces }) => insertionOf(pieces)) : [];
    this.insertions.push({ ...insertionOf(old), parts });
  }

  /** If both sides are shared types that can be paired, reverts their content instead of replacing them. */
  #morph({ old, fresh }: Middle, mayPair: MayPair): boolean {
    if (old.length !== fresh.length || !old.every(({ item }, at) => mayPair(item, fresh[at]!.item))) return false;
    for (const [at, { item }] of old.entries()) this.revert(typeOf(fresh[at]!.item)!, typeOf(item)!);
    return true;
  }

  #revertEntry(target: SharedType, source: SharedType, key: string): void {
    const old = entryOf(source, key, this.#then);
    const fresh = entryOf(target, key, isLive);
    const [was, is] = [typeOf(old), typeOf(fresh)];
    if (old === undefined) return fresh?.delete(this.#transaction);
    const isOther = was !== is && areDistinct(identityOf(was, this.#then), identityOf(is));
    if (isSameKind(old, fresh) && !isOther) return this.revert(is!, was!);
    if (old === fresh) return;
    const text = unitTexts(old.content, this.#then).join("");
    if (fresh !== undefined && unitTexts(fresh.content, isLive).join("") === text) return;
    const origin = target._map.get(key)?.lastId ?? null;
    this.insertions.push({ parent: target, key, origin, rightOrigin: null, contents: [copyOf(old)] });
  }

  /**
   * Where to reinsert content: after the unchanged content before it, else before that after it, else at its old position.
   * The old position is given by items of the earlier state only, so that it is the same on every peer.
   */
  #placeOf(
    target: SharedType,
    { item: first, from }: Piece,
    before: Y.ID | undefined,
    after: Y.ID | undefined,
  ): Position {
    if (before !== undefined)
      return { origin: before, rightOrigin: itemUpTo(this.#transaction, before).right?.id ?? null };
    if (after !== undefined)
      return { origin: itemFrom(this.#transaction, after).left?.lastId ?? null, rightOrigin: after };
    if (first.parent !== target) return { origin: null, rightOrigin: null };
    const { client, clock } = first.id;
    if (from > 0)
      return { origin: Y.createID(client, clock + from - 1), rightOrigin: Y.createID(client, clock + from) };
    let { left } = first;
    while (left !== null && left.id.clock >= (this.#clocks.get(left.id.client) ?? 0)) left = left.left;
    return { origin: left?.lastId ?? null, rightOrigin: first.id };
  }

  #delete({ item, from, to }: Piece): void {
    const { client, clock } = item.id;
    itemUpTo(this.#transaction, Y.createID(client, clock + to - 1));
    const piece = itemFrom(this.#transaction, Y.createID(client, clock + from));
    piece.delete(this.#transaction);
  }
}

function pairing(source: SharedType, then: View, target: SharedType): MayPair {
  const identify = (type: SharedType, view: View): Map<unknown, string> => {
    const elements = itemsOf(type, view).flatMap(({ content }): unknown[] => content.getContent());
    return new Map(identitiesOf(elements, view).map((identity, at) => [elements[at], identity]));
  };
  const [was, is] = [identify(source, then), identify(target, isLive)];
  return (old, fresh) => isSameKind(old, fresh) && !areDistinct(was.get(typeOf(old))!, is.get(typeOf(fresh))!);
}

function isSameKind(old: Y.Item, fresh: Y.Item | undefined): boolean {
  const [was, is] = [typeOf(old), typeOf(fresh)];
  return was !== undefined && is !== undefined && typeName(was) === typeName(is);
}

/** The keys of both maps, sorted, so that the same content always produces the same update. */
function union(left: ReadonlyMap<string, unknown>, right: ReadonlyMap<string, unknown>): string[] {
  return [...new Set([...left.keys(), ...right.keys()])].sort();
}
