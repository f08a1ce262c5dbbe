/** Sets of Yjs ids, in the form that Yjs uses for deletions: sorted ranges of clocks for each client. */
import { fromBase64, toBase64 } from "lib0/buffer";
import * as Y from "yjs";
import type { IdRange } from "./items.ts";
import { countWhile } from "./search.ts";

export type IdSet = Y.Snapshot["ds"];

/** Sorts and joins the ranges. Yjs has such a function, but its oldest supported version does not export it. */
export function idSetOf(ranges: Iterable<IdRange>): IdSet {
  const set = Y.createDeleteSet();
  // A replay keeps a set for each update, and most have one range.
  if (Array.isArray(ranges) && ranges.length === 1) {
    const { id, length } = ranges[0] as IdRange;
    set.clients.set(id.client, [{ clock: id.clock, len: length }]);
    return set;
  }
  for (const [client, own] of groupByClient(ranges)) {
    const joined: { clock: number; len: number }[] = [];
    for (const { id, length } of own.sort((one, other) => one.id.clock - other.id.clock)) {
      const last = joined.at(-1);
      if (last === undefined || last.clock + last.len < id.clock) joined.push({ clock: id.clock, len: length });
      else last.len = Math.max(last.len, id.clock + length - last.clock);
    }
    set.clients.set(client, joined);
  }
  return set;
}

/** Devices run this too, and Safari has `Map.groupBy` only from 17.4. */
export function groupByClient<Range extends IdRange>(ranges: Iterable<Range>): Map<number, Range[]> {
  const groups = new Map<number, Range[]>();
  for (const range of ranges) {
    const group = groups.get(range.id.client);
    if (group === undefined) groups.set(range.id.client, [range]);
    else group.push(range);
  }
  return groups;
}

export function rangesOf({ clients }: IdSet): IdRange[] {
  const all: IdRange[] = [];
  for (const [client, ranges] of clients)
    for (const { clock, len } of ranges) all.push({ id: Y.createID(client, clock), length: len });
  return all;
}

export function union(...sets: readonly IdSet[]): IdSet {
  return idSetOf(sets.flatMap(rangesOf));
}

export function difference(set: IdSet, without: IdSet): IdSet {
  const kept: IdRange[] = [];
  for (const [client, ranges] of set.clients) {
    const holes = without.clients.get(client) ?? [];
    let next = 0;
    for (const range of ranges) {
      const end = range.clock + range.len;
      for (let { clock } = range; clock < end;) {
        const hole = holes[next];
        const stop = Math.min(end, hole?.clock ?? end);
        if (stop > clock) kept.push({ id: Y.createID(client, clock), length: stop - clock });
        if (hole === undefined || hole.clock >= end) break;
        clock = Math.max(clock, hole.clock + hole.len);
        if (clock <= end) next++;
      }
    }
  }
  return idSetOf(kept);
}

export function intersection(left: IdSet, right: IdSet): IdSet {
  return difference(left, difference(left, right));
}

/** It takes time for each range of `small`, and hardly any for those of `large`. */
export function overlaps(small: IdSet, large: IdSet): boolean {
  for (const [client, ranges] of small.clients) {
    const others = large.clients.get(client);
    if (others === undefined) continue;
    for (const { clock, len } of ranges) {
      const next = others[countWhile(others.length, (at) => others[at]!.clock + others[at]!.len <= clock)];
      if (next !== undefined && next.clock < clock + len) return true;
    }
  }
  return false;
}

/** The number of ids from this one on that are all inside the set, or all outside it. */
export function lengthToBoundary(set: IdSet, { client, clock }: Y.ID): number {
  const ranges = set.clients.get(client) ?? [];
  const next = ranges[countWhile(ranges.length, (at) => ranges[at]!.clock + ranges[at]!.len <= clock)];
  if (next === undefined) return Infinity;
  return (next.clock > clock ? next.clock : next.clock + next.len) - clock;
}

/** Splits the items at the boundaries of each set, until the transaction ends. */
export function splitAt(transaction: Y.Transaction, ...sets: readonly IdSet[]): void {
  for (const set of sets) Y.iterateDeletedStructs(transaction, set, () => {});
}

export function encodeIdSet(set: IdSet): string {
  return toBase64(Y.encodeSnapshot(Y.createSnapshot(set, new Map())));
}

export function decodeIdSet(text: string): IdSet {
  return Y.decodeSnapshot(fromBase64(text)).ds;
}

/** An update that deletes these ids. */
export function deletionOf(set: IdSet): Uint8Array {
  // A snapshot is a delete set and a state vector. An empty state vector, like an empty list of structs, is one zero.
  const snapshot = Y.encodeSnapshot(Y.createSnapshot(set, new Map()));
  const update = new Uint8Array(snapshot.length);
  update.set(snapshot.subarray(0, -1), 1);
  return update;
}
