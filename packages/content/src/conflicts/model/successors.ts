/**
 * Follows elements of an array to those that have replaced them. A shared write inserts new elements directly after those
 * that it deletes, so the origin of a replacement is the last element that it has replaced.
 */
import * as Y from "yjs";
import { idSetOf, rangesOf } from "../../model/id-sets.ts";
import type { IdSet } from "../../model/id-sets.ts";
import { itemsIn, itemsOf, offsetId } from "../../model/items.ts";
import type { IdRange, SharedType } from "../../model/items.ts";
import { NO_IDENTITY, identityOf } from "./identity.ts";
import { keyOf } from "../../model/units.ts";

export class Successors {
  readonly #doc: Y.Doc;
  /** The runs of elements that were written one after the other, by the origin of their first. */
  readonly #runs = new Map<string, IdRange[]>();
  /** Where the run ends that an item belongs to. */
  readonly #ends = new Map<Y.Item, { end: number }>();

  constructor(array: SharedType) {
    this.#doc = array.doc!;
    const byClock = [...itemsOf(array)].sort(({ id: one }, { id: other }) => one.clock - other.clock);
    const last = new Map<number, { readonly id: Y.ID; length: number; end: number }>();
    for (const item of byClock) {
      const { id, origin, length } = item;
      let run = last.get(id.client);
      if (run?.end !== id.clock || !Y.compareIDs(origin, offsetId(id, -1))) {
        last.set(id.client, (run = { id, length: 0, end: id.clock }));
        if (origin !== null) this.#runs.getOrInsert(keyOf(origin), []).push(run);
      }
      run.length += length;
      run.end += length;
      this.#ends.set(item, run);
    }
  }

  /** What is left of some elements, with what has replaced the others. Undefined if any was deleted without replacement. */
  of(ranges: readonly IdRange[]): IdSet | undefined {
    const parts = ranges.flatMap((range) => this.#partsOf(range));
    const replacements = rangesOf(idSetOf(parts.filter(({ deleted }) => deleted))).map((gone) => this.#heirsOf(gone));
    if (replacements.some(({ length }) => length === 0)) return undefined;
    return idSetOf([...parts.filter(({ deleted }) => !deleted), ...replacements.flat()]);
  }

  /** Elements with ids are compared one by one, and so replace nothing. */
  #heirsOf({ id, length }: IdRange): IdRange[] {
    const heirs: IdRange[] = [];
    const last = offsetId(id, length - 1);
    const { end } = this.#ends.get(Y.getItem(this.#doc.store, last))!;
    const rest = end > last.clock + 1 ? [{ id: offsetId(last, 1), length: end - last.clock - 1 }] : [];
    const pending = [...rest, ...(this.#runs.get(keyOf(last)) ?? [])];
    for (const run of pending) {
      for (const part of this.#partsOf(run)) {
        if (!part.deleted && !part.hasIds) heirs.push(part);
        for (let at = 0; part.deleted && at < part.length; at++)
          pending.push(...(this.#runs.get(keyOf(offsetId(part.id, at))) ?? []));
      }
    }
    return heirs;
  }

  #partsOf(range: IdRange): (IdRange & { readonly deleted: boolean; readonly hasIds: boolean })[] {
    return [...itemsIn(this.#doc, range)].map(({ id, length, deleted, content }) => {
      const [from, to] = [
        Math.max(id.clock, range.id.clock),
        Math.min(id.clock + length, range.id.clock + range.length),
      ];
      const hasIds = !deleted && identityOf(content.getContent()[0]) !== NO_IDENTITY;
      return { id: Y.createID(id.client, from), length: to - from, deleted, hasIds };
    });
  }
}
