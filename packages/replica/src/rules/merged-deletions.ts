/**
 * A refused tab goes on receiving other users' edits, and merges them with its own. Its whole state then names what that
 * merge has hidden, as if its user had deleted it, and the search for conflicts would believe that. Such a state is
 * therefore logged in two parts: first without those deletions, which Yjs makes by itself, and then with them.
 */
import * as Y from "yjs";
import { contributionOf } from "../document/lattice/absorb.ts";
import { cutFromClocks } from "../document/updates/cut-from-clocks.ts";
import { addRanges, encodeDeleteSet } from "../document/encoding/delete-set.ts";
import type { DeleteSet } from "../document/encoding/delete-set.ts";
import { updateOfDeletes } from "../document/updates/merge.ts";
import { Ranges } from "../document/encoding/ranges.ts";
import type { ScannedUpdate } from "../document/encoding/scan-update.ts";
import type { SharedType } from "../document/values/type-name.ts";

export type Clocks = ReadonlyMap<number, number>;
/** What a transaction that has ended has deleted. */
export type Deleted = Y.Transaction["deleteSet"]["clients"];

/**
 * The stored content that a running transaction has deleted, and that its user may never have seen: values that lost
 * against a concurrent one, and what was added to a removed container after `seen`.
 */
export function mergedDeletions({ doc, deleteSet, beforeState }: Y.Transaction, seen: Clocks): DeleteSet {
  const merged = new Map<number, Ranges>();
  for (const [client, ranges] of deleteSet.clients) {
    // Until the transaction ends, each range is one item.
    for (const { clock, len } of ranges) {
      if (clock >= (beforeState.get(client) ?? 0)) continue;
      const item = Y.getItem(doc.store, Y.createID(client, clock));
      const isLoser = isInLosingValue(item);
      if (!isLoser && containerOf(item)?.deleted !== true) continue;
      const start = isLoser ? clock : Math.max(clock, seen.get(client) ?? 0);
      if (start < clock + len) addRanges(merged, client, Ranges.from([start, clock + len]));
    }
  }
  return merged;
}

/** The `stored` clocks, up to the first content that an update has `deleted` without naming it, and so had not seen. */
export function clocksSeenBy(update: ScannedUpdate, stored: Clocks, deleted: Deleted | undefined): Clocks {
  const [seen, named] = [new Map(stored), contributionOf(update).deletes];
  for (const [client, items] of deleted ?? []) {
    const ranges = Ranges.from(items.flatMap(({ clock, len }) => [clock, clock + len]));
    const [unseen = Infinity] = ranges.minus(named.get(client) ?? Ranges.empty());
    if (unseen < (seen.get(client) ?? 0)) seen.set(client, unseen);
  }
  return seen;
}

/** The update without the structs below `stored` and without the `merged` deletions, and one with all its deletions. */
export function splitMerged(update: ScannedUpdate, stored: Clocks, merged: DeleteSet): [Uint8Array, Uint8Array] {
  const { deletes } = contributionOf(update);
  const own = new Map(deletes);
  for (const [client, ranges] of merged) own.set(client, Ranges.from(own.get(client)?.minus(ranges) ?? []));
  return [cutFromClocks(update, stored, encodeDeleteSet(own)), updateOfDeletes(encodeDeleteSet(deletes))];
}

/** A value that replaces another has it as its origin. */
function isInLosingValue(start: Y.Item): boolean {
  for (let item: Y.Item | null = start; item?.deleted === true; item = containerOf(item))
    if (item.parentSub !== null && item.right !== null && !Y.compareIDs(item.right.origin, item.lastId)) return true;
  return false;
}

function containerOf(item: Y.Item): Y.Item | null {
  return (item.parent as SharedType)._item;
}
