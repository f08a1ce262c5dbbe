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

interface DroppedEntry extends Entry {
  readonly val: unknown;
  readonly winner: unknown;
  /** The values that both may have replaced, latest first. It is empty if they are unknown. */
  readonly bases: readonly unknown[];
}

export class DroppedEntries {
  readonly #doc: Y.Doc;
  readonly #arrivals: Arrivals;
  readonly #seen: SeenClocks = new Map();
  /** The entries by key, of the arrays that have lost one. Deleted ones are removed when their key is next examined. */
  readonly #arrays = new Map<SharedType, Map<string, Entry[]>>();
  /** The same with the deleted entries, in their order. It is valid until the next update. */
  readonly #histories = new Map<SharedType, Map<string, Entry[]>>();
  readonly #winners = new Map<string, Entry>();

  constructor(doc: Y.Doc, arrivals: Arrivals) {
    this.#doc = doc;
    this.#arrivals = arrivals;
  }

  /** Call it for each update that has just been applied, with its structs. Returns the entries that it has dropped. */
  note(arrival: Arrival, structs: readonly IdRange[]): (IdRange & { readonly wasOnline: boolean })[] {
    this.#histories.clear();
    for (const entry of this.#arrays.size === 0 ? [] : this.#entriesIn(structs)) {
      const keys = this.#arrivals.of(entry.id) === arrival ? this.#arrays.get(entry.array) : undefined;
      keys?.getOrInsert(entry.key, []).push(entry);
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

  /** The dropped entries of an item. */
  within(item: Y.Item): DroppedEntry[] {
    return this.#entriesIn([item]).flatMap((entry) => {
      const winner = this.#winners.get(JSON.stringify(entry.id));
      if (winner === undefined) return [];
      const bases = this.#basesOf(entry, winner).map((base) => this.#valueOf(base));
      return { ...entry, val: this.#valueOf(entry), winner: this.#valueOf(winner), bases };
    });
  }

  #winnerOver(lost: Entry, arrival: Arrival): Entry | undefined {
    const { array, key, id } = lost;
    const keys = this.#arrays.getOrInsertComputed(array, () => this.#entriesByKey(array));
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

  /**
   * Origins do not show all that an author has seen, such as an entry that a revert has put before the deleted ones. So
   * each entry since the last one that both are known to have seen may be the base, unless one of them lacked it.
   */
  #basesOf(lost: Entry, winner: Entry): Entry[] {
    const { array, key } = lost;
    const history = this.#histories.getOrInsertComputed(array, () => this.#entriesByKey(array)).get(key)!;
    // The author of an appended entry had nothing to its right.
    const isAppended = findItem(this.#doc, lost.id)!.rightOrigin === null;
    const end = isAppended ? history.findIndex(({ id }) => Y.compareIDs(id, lost.id)) : history.length;
    const possible = history.slice(0, end).filter(this.#mayPrecede(lost)).filter(this.#mayPrecede(winner));
    const common = possible.findLast((one) => this.#saw(lost, one) && this.#saw(winner, one));
    if (common === undefined) return [];
    const arrivalOf = ({ id }: Entry): number => this.#arrivals.indexOf(id);
    const later = possible.filter((one) => arrivalOf(one) >= arrivalOf(common) && !this.#saw(common, one));
    return [common, ...later].sort((left, right) => arrivalOf(left) - arrivalOf(right)).reverse();
  }

  /** Returns a test for the other entries that had arrived with this one at the latest, and that its sender did not lack. */
  #mayPrecede({ id: own }: Entry): (other: Entry) => boolean {
    const unseen = this.#arrivals.of(own)?.segment.unseen;
    const { sv } = unseen === undefined ? Y.emptySnapshot : Y.decodeSnapshot(unseen);
    const index = this.#arrivals.indexOf(own);
    return ({ id }) =>
      !Y.compareIDs(id, own) && this.#arrivals.indexOf(id) <= index && id.clock < (sv.get(id.client) ?? Infinity);
  }

  #entriesByKey(array: SharedType): Map<string, Entry[]> {
    return Map.groupBy(this.#entriesIn([...itemsOf(array)]), (entry) => entry.key);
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
