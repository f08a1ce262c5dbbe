/**
 * Finds hidden content by replaying a document's log.
 *
 * An author's deletion names every item that the author could see, including the children of a removed block and the
 * previous value of a key. So content that Yjs deletes, although the update does not name it, was hidden by a
 * concurrent edit. Updates are examined one by one, because a client that has seen both edits later names it too.
 */
import type { LogSegment } from "@yarrow/replica";
import { readAppendedValues } from "@yarrow/replica/content";
import * as Y from "yjs";
import { difference, idSetOf, rangesOf, union } from "../../model/id-sets.ts";
import type { IdSet } from "../../model/id-sets.ts";
import { itemsIn, itemsOf, typeIn } from "../../model/items.ts";
import type { IdRange, SharedType } from "../../model/items.ts";
import { Arrivals, areSimultaneous } from "./arrivals.ts";
import type { Arrival, Row } from "./arrivals.ts";
import { DroppedEntries } from "./dropped-entries.ts";
import { RivalFinder } from "./find-rivals.ts";
import { graft, isLost } from "./graft.ts";
import { LazyValues } from "./lazy-values.ts";
import { applyReplacement } from "./plain-replacements.ts";
import { Repairs } from "./repairs.ts";

export interface Hidden extends IdRange {
  /** Both edits came from connected editors at the same moment, so their users saw the result at once. */
  readonly wasOnline: boolean;
}

const NO_IDS: IdSet = idSetOf([]);
/** The updates that may share a transaction. At its end, Yjs joins the values of a key in quadratic time. */
const TRANSACTION_UPDATES = 256;

export class Replay {
  readonly doc: Y.Doc = new Y.Doc({ guid: "", gc: false });
  readonly arrivals: Arrivals = new Arrivals();
  readonly rivals: RivalFinder;
  readonly dropped: DroppedEntries;
  readonly #values = new LazyValues();
  readonly #repairs: Repairs;
  readonly #removals = new Map<SharedType, Arrival>();
  readonly #removed: IdRange[] = [];
  /** The results of `waitingDeletions` for the latest row that needed them. */
  #waiting: { readonly row: Row; local?: IdSet; remote?: IdSet } | undefined;

  /** `earlier` is the state before the first row, and `schema` the configured editor schema. */
  constructor(earlier: readonly Uint8Array[], schema?: string) {
    for (let at = 0; at < earlier.length; at += TRANSACTION_UPDATES)
      this.doc.transact((transaction) => {
        for (const update of earlier.slice(at, at + TRANSACTION_UPDATES))
          if (applyReplacement(transaction, update) === undefined)
            Y.applyUpdate(this.doc, this.#values.extract(update));
        this.#finish(transaction);
      });
    this.rivals = new RivalFinder(this.doc, this.arrivals);
    this.dropped = new DroppedEntries(this.doc, this.arrivals);
    this.#repairs = new Repairs(this.doc, schema);
  }

  /** The content that was deleted together with its container. */
  get removed(): IdSet {
    return idSetOf(this.#removed);
  }

  /** The content that any update has named as deleted. */
  get named(): IdSet {
    return idSetOf(this.arrivals.all.flatMap(({ listed }) => rangesOf(listed)));
  }

  apply(row: Row): Hidden[] {
    return row.segments.flatMap((segment) => this.#examine(row, segment));
  }

  /** Gives the same result as applying each row, and is faster for a long log. */
  applyAll(rows: readonly Row[]): Hidden[] {
    const updates = rows.flatMap((row) => row.segments.map((segment) => ({ row, segment })));
    const hidden: Hidden[] = [];
    for (let at = 0; at < updates.length;) {
      const { row, segment } = updates[at++]!;
      for (const one of this.#examine(row, segment)) hidden.push(one);
      // Even an empty transaction takes time for each client of the document.
      if (at === updates.length || readAppendedValues(updates[at]!.segment.update) === undefined) continue;
      this.doc.transact((transaction) => {
        for (const end = Math.min(updates.length, at + TRANSACTION_UPDATES); at < end; at++) {
          const dropped = this.#replace(transaction, updates[at]!);
          if (dropped === undefined) return;
          for (const one of dropped) hidden.push(one);
        }
      });
    }
    return hidden;
  }

  /** The arrival that removed the outermost deleted container of an item. */
  removalOf(item: Y.Item): Arrival | undefined {
    const outermost = outermostOf(item);
    return outermost === item ? undefined : this.#removals.get(typeIn(outermost)!);
  }

  /** The shared types around these ids. */
  containersOf(ids: IdSet): IdSet {
    const found = new Set<Y.Item>();
    for (const [, item] of this.#clip(ids))
      for (let above = (item.parent as SharedType)._item; above !== null; above = (above.parent as SharedType)._item)
        found.add(above);
    return idSetOf(found);
  }

  #examine(row: Row, segment: LogSegment): Hidden[] {
    const { arrival, repaired, before } = this.#integrate(row, segment);
    const { deleted, listed, isFirst } = arrival;
    if (deleted.clients.size === 0) return [];
    this.#noteRemovals(deleted, arrival);
    const unnamed = difference(deleted, listed);
    if (isFirst || unnamed.clients.size === 0) return repaired;
    const isLocal = segment.source === "local";
    if (this.#waiting?.row !== row) this.#waiting = { row };
    const named = (this.#waiting[isLocal ? "local" : "remote"] ??= waitingDeletions(row, isLocal));
    const hidden = this.#clip(difference(unnamed, named)).map(([range, item]) => {
      const isNew = range.id.clock >= (before.get(range.id.client) ?? 0);
      return {
        ...range,
        wasOnline: areSimultaneous(arrival, isNew ? this.#hiderOf(item) : this.arrivals.of(range.id)),
      };
    });
    return [...repaired, ...hidden];
  }

  /** Undefined unless the update is a plain replacement. Such an update can hide only entries of YKeyValue. */
  #replace(transaction: Y.Transaction, { row, segment }: Pick<Arrival, "row" | "segment">): Hidden[] | undefined {
    const replacement = applyReplacement(transaction, segment.update);
    if (replacement === undefined) return undefined;
    const { items, deleted, changesArray } = replacement;
    const index = this.arrivals.all.length;
    const arrival = { row, segment, index, isFirst: false, inserts: true, listed: deleted, deleted };
    const { client, clock } = items[0]!.id;
    this.arrivals.all.push(arrival);
    this.arrivals.noteClocks(arrival, client, clock, clock + items.length);
    if (!changesArray) return [];
    for (const item of items) this.rivals.note(item, arrival);
    return this.dropped.note(arrival, items);
  }

  #integrate(
    row: Row,
    segment: LogSegment,
  ): { arrival: Arrival; repaired: Hidden[]; before: ReadonlyMap<number, number> } {
    const update = this.#values.extract(segment.update);
    const { structs, ds } = Y.decodeUpdate(update);
    const isFirst = this.doc.store.clients.size === 0;
    const listed = ds.clients.size === 0 ? NO_IDS : union(ds);
    const unseen = listed === NO_IDS || isFirst ? NO_IDS : this.#repairs.unseenIn(listed);
    const { deleteSet, beforeState: before } = this.doc.transact((transaction) => {
      Y.applyUpdate(this.doc, graft(this.doc, structs, ds) ?? update);
      this.#finish(transaction);
      for (const type of [...transaction.changed.keys()].filter(isLost))
        for (const item of [...itemsOf(type), ...type._map.values()]) item.delete(transaction);
      return transaction;
    });
    const deleted = deleteSet.clients.size === 0 ? NO_IDS : deleteSet;
    const arrival = {
      row,
      segment,
      index: this.arrivals.all.length,
      isFirst,
      inserts: structs.length > 0,
      listed,
      deleted,
    };
    this.arrivals.all.push(arrival);
    for (const [index, { id, length }] of structs.entries())
      if (structs[index + 1]?.id.client !== id.client)
        this.arrivals.noteClocks(arrival, id.client, before.get(id.client) ?? 0, id.clock + length);
    for (const struct of isFirst ? [] : structs) if (struct instanceof Y.Item) this.rivals.note(struct, arrival);
    // A repair takes old text too, so it counts even between connected editors.
    const repaired = rangesOf(unseen).map((range) => ({ ...range, wasOnline: false }));
    return { arrival, repaired: [...repaired, ...this.dropped.note(arrival, structs)], before };
  }

  #finish(transaction: Y.Transaction): void {
    this.#values.resolve(transaction);
    // After a remote transaction, Yjs would make changes of its own.
    transaction.local = true;
  }

  #noteRemovals(deleted: IdSet, arrival: Arrival): void {
    for (const [range, item] of this.#clip(deleted)) {
      const [type, container] = [typeIn(item), (item.parent as SharedType)._item];
      if (type !== undefined) this.#removals.set(type, arrival);
      if (container !== null && Y.isDeleted(deleted, container.id)) this.#removed.push(range);
    }
  }

  /** The arrival that made a new item invisible beforehand. */
  #hiderOf(item: Y.Item): Arrival | undefined {
    const outermost = outermostOf(item);
    if (isLost(outermost.parent as SharedType)) return undefined;
    const winner = outermost.parentSub === null ? null : outermost.right;
    return winner === null ? this.removalOf(item) : this.arrivals.of(winner.id);
  }

  /** Cuts a set at the boundaries of items, and leaves out those without content. */
  #clip(set: IdSet): (readonly [IdRange, Y.Item])[] {
    return rangesOf(set).flatMap(({ id, length }) =>
      [...itemsIn(this.doc, { id, length })].flatMap((item) => {
        if (item.content instanceof Y.ContentDeleted) return [];
        const from = Math.max(id.clock, item.id.clock);
        const to = Math.min(id.clock + length, item.id.clock + item.length);
        return [[{ id: Y.createID(id.client, from), length: to - from }, item] as const];
      }),
    );
  }
}

/** The item itself, unless its container is deleted. */
export function outermostOf(start: Y.Item): Y.Item {
  for (let item = start; ;) {
    const above = (item.parent as SharedType)._item;
    if (above?.deleted !== true) return item;
    item = above;
  }
}

/**
 * A deletion that overtakes content which its author had seen waits for it, and then follows it in the same row. Such a
 * deletion is never logged as local. A local one after a local edit comes from a client that has merged both sides.
 */
function waitingDeletions({ segments }: Row, isAfterLocal: boolean): IdSet {
  const waiting = segments.filter(({ source }) => !isAfterLocal || source !== "local");
  return idSetOf(waiting.flatMap(({ update }) => rangesOf(Y.decodeUpdate(update).ds)));
}
