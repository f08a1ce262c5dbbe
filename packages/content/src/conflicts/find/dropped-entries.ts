/**
 * Recognizes the entries that y-utility's YKeyValue drops after a merge. It stores a map as an array of `{ key, val }`. If two
 * users set one key, the first page that sees both entries deletes the left one, which looks like a user's deletion.
 */
import * as Y from "yjs";
import { rangesOf } from "../../model/id-sets.ts";
import { findItem, itemsIn, itemsOf, offsetId } from "../../model/items.ts";
import type { IdRange, SharedType } from "../../model/items.ts";
import { hasSeen } from "./ancestry.ts";
import type { SeenClocks } from "./ancestry.ts";
import { areSimultaneous } from "./arrivals.ts";
import type { Arrival, Arrivals } from "./arrivals.ts";
import { keyAt } from "./lazy-values.ts";

interface Entry {
  readonly id: Y.ID;
  readonly key: string;
  readonly array: SharedType;
}

export class DroppedEntries {
  readonly #doc: Y.Doc;
  readonly #arrivals: Arrivals;
  readonly #seen: SeenClocks = new Map();
  /** The entries by key, of the arrays that have lost one. Deleted ones are removed when their key is next examined. */
  readonly #arrays = new Map<SharedType, Map<string, Entry[]>>();
  readonly #winners = new Map<string, Entry>();

  constructor(doc: Y.Doc, arrivals: Arrivals) {
    this.#doc = doc;
    this.#arrivals = arrivals;
  }

  /** Call it for each update that has just been applied, with its structs. Returns the entries that it has dropped. */
  note(arrival: Arrival, structs: readonly IdRange[]): (IdRange & { readonly wasOnline: boolean })[] {
    for (const entry of this.#arrays.size === 0 ? [] : this.#entriesIn(structs)) {
      const keys = this.#arrivals.of(entry.id) === arrival ? this.#arrays.get(entry.array) : undefined;
      if (keys?.get(entry.key)?.push(entry) === undefined) keys?.set(entry.key, [entry]);
    }
    return this.#entriesIn(arrival.isFirst ? [] : rangesOf(arrival.deleted)).flatMap((entry) => {
      const [{ id }, own] = [entry, this.#arrivals.of(entry.id)];
      const winner = own === arrival ? undefined : this.#winnerOver(entry, arrival);
      if (winner === undefined) return [];
      this.#winners.set(JSON.stringify(id), winner);
      return { id, length: 1, wasOnline: own !== undefined && areSimultaneous(own, this.#arrivals.of(winner.id)) };
    });
  }

  has(id: Y.ID): boolean {
    return this.#winners.size > 0 && this.#winners.has(JSON.stringify(id));
  }

  /** The dropped entries of an item, each with the winning value, and with the one that both had replaced if it is known. */
  within(item: Y.Item): (Entry & Readonly<Record<"val" | "winner" | "base", unknown>>)[] {
    return this.#entriesIn([item]).flatMap((entry) => {
      const winner = this.#winners.get(JSON.stringify(entry.id));
      if (winner === undefined) return [];
      return { ...entry, val: this.#valueOf(entry), winner: this.#valueOf(winner), base: this.#baseOf(entry, winner) };
    });
  }

  #winnerOver(lost: Entry, arrival: Arrival): Entry | undefined {
    const { array, key, id } = lost;
    if (!this.#arrays.has(array))
      this.#arrays.set(
        array,
        Map.groupBy(this.#entriesIn([...itemsOf(array)]), (entry) => entry.key),
      );
    const keys = this.#arrays.get(array)!;
    const live = (keys.get(key) ?? []).filter((entry) => !findItem(this.#doc, entry.id)!.deleted);
    keys.set(key, live);
    const others = live.filter((entry) => this.#arrivals.of(entry.id) !== arrival);
    // A list in which a writer has repeated a key is no map.
    if (others.length === 0 || others.some((other) => this.#saw(other, lost))) return undefined;
    const byItem = new Map(others.map((other) => [findItem(this.#doc, other.id), other]));
    let winner: Entry | undefined;
    for (let item = findItem(this.#doc, id)!.right; item !== null; item = item.right)
      winner = byItem.get(item) ?? winner;
    // A user who sets the key before the winner arrives replaces an entry that they can still see.
    return winner && live.every((entry) => others.includes(entry) || this.#saw(entry, winner)) ? winner : undefined;
  }

  /** Origins do not show all that an author has seen, so an entry that neither is known to have seen may be the base too. */
  #baseOf(lost: Entry, winner: Entry): unknown {
    for (let item = findItem(this.#doc, lost.id) ?? null; item !== null; item = item.left) {
      const isCommon = (one: Entry): boolean => one.key === lost.key && this.#saw(lost, one) === this.#saw(winner, one);
      const base = this.#entriesIn([item]).findLast(isCommon);
      if (base !== undefined) return this.#saw(lost, base) ? this.#valueOf(base) : undefined;
    }
    return undefined;
  }

  #valueOf({ id }: Entry): unknown {
    const item = findItem(this.#doc, id)!;
    return (item.content.getContent()[id.clock - item.id.clock] as { readonly val: unknown }).val;
  }

  #saw(later: Entry, earlier: Entry): boolean {
    return hasSeen(this.#doc, later.id, earlier.id, this.#seen);
  }

  #entriesIn(ranges: readonly IdRange[]): Entry[] {
    const entries: Entry[] = [];
    for (const range of ranges.filter(({ id }) => id.clock < Y.getState(this.#doc.store, id.client)))
      for (const { id, length, content, parent, parentSub } of itemsIn(this.#doc, range)) {
        if (parentSub !== null || !(content instanceof Y.ContentAny)) continue;
        const start = range.id.clock - id.clock;
        for (let at = Math.max(0, start); at < Math.min(length, start + range.length); at++) {
          const key = keyAt(content, at);
          if (key !== undefined) entries.push({ key, id: offsetId(id, at), array: parent as SharedType });
        }
      }
    return entries;
  }
}
