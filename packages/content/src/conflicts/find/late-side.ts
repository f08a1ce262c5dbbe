/**
 * The side of a merge that a late update belongs to: all that its sender has sent since the first change that it lacked.
 * A line that hangs delivers single keystrokes, and so does a Hocuspocus provider after an outage.
 */
import * as Y from "yjs";
import { difference, idSetOf, overlaps, rangesOf, union } from "../../model/id-sets.ts";
import type { IdSet } from "../../model/id-sets.ts";
import type { IdRange } from "../../model/items.ts";
import type { Arrival, Arrivals } from "./arrivals.ts";

export class LateSide {
  readonly latest: Arrival;
  /** The sender's clocks where they were lower than this peer's, and the deletions that it lacked. */
  readonly lacked: Y.Snapshot;
  readonly inserted: readonly IdRange[];
  /** The ids that were visible until one of its updates arrived. */
  readonly deleted: IdSet;
  readonly #own: ReadonlySet<Arrival | undefined>;
  /** The updates that its sender lacked. Those before its first one may be missing. */
  readonly #others: readonly Arrival[];

  static of(arrivals: Arrivals, latest: Arrival): LateSide {
    const { unseen, behind, sender, source } = latest.segment;
    const stated = unseen && Y.decodeSnapshot(unseen);
    if (sender === undefined || !(stated ?? behind))
      return new LateSide(latest, [latest], [], stated ?? Y.emptySnapshot);
    const all = arrivals.all.slice(0, latest.index + 1);
    const first =
      stated === undefined
        ? all.findLastIndex(({ row }) => row.sequence! <= behind!.position) + 1
        : firstLacked(arrivals, latest, stated);
    const own = all.slice(first).filter((one) => isSameSender(one, latest));
    // Another peer says only which of this peer's own changes it had.
    const isLacked = (one: Arrival): boolean =>
      !isSameSender(one, latest) && (source === "local" || one.segment.source === "local");
    const others = all.slice(first).filter(isLacked);
    if (stated !== undefined) return new LateSide(latest, own, others, stated);
    // The other side had what the sender has made before the first change that it lacked.
    const side = own.filter(({ index }) => index >= (others[0] ?? latest).index);
    return new LateSide(latest, side, others, lackedOf(own, others));
  }

  private constructor(latest: Arrival, own: readonly Arrival[], others: readonly Arrival[], lacked: Y.Snapshot) {
    this.latest = latest;
    this.lacked = lacked;
    this.inserted = own.flatMap(({ inserted }) => inserted);
    this.deleted = own.length === 1 ? own[0]!.deleted : deletedBy(own);
    this.#own = new Set(own);
    this.#others = others;
  }

  has(arrival: Arrival | undefined): boolean {
    return this.#own.has(arrival);
  }

  /**
   * If only one direction hangs, the other users see this side's updates, and may edit them in turn. Returns the side
   * without those that they had when they last edited among these ids, or undefined if there are none.
   */
  withoutAnswered(ids: IdSet): LateSide | undefined {
    if (this.#own.size === 1) return undefined;
    const own = [...this.#own] as Arrival[];
    const first = own.find((one) => edits(one, ids));
    const answer = first && this.#others.findLast((other) => follows(other, first) && edits(other, ids));
    if (answer === undefined) return undefined;
    const rest = own.filter((one) => !follows(answer, one));
    return new LateSide(this.latest, rest, this.#others, this.lacked);
  }
}

export function isSameSender(
  { segment: one }: Pick<Arrival, "segment">,
  { segment: other }: Pick<Arrival, "segment">,
): boolean {
  return one.sender === other.sender && one.source === other.source;
}

/** The deletions that an update names, with those that the log has left out of it. */
export function namedBy({ listed, segment: { behind } }: Arrival): IdSet {
  return behind?.repeated === undefined ? listed : Y.decodeSnapshot(behind.repeated).ds;
}

/** The index of the first update that the sender of `latest` lacked. It is 0 if that is older than the replay. */
export function firstLacked(arrivals: Arrivals, latest: Arrival, { sv, ds }: Y.Snapshot): number {
  const { all } = arrivals;
  const starts = [...sv].map(([client, clock]) => arrivals.indexOf(Y.createID(client, clock)));
  let first = starts.reduce((least, index) => Math.min(least, index), latest.index);
  let rest = ds;
  for (let at = latest.index - 1; at >= 0 && rest.clients.size > 0; at--) {
    if (!overlaps(all[at]!.deleted, rest)) continue;
    rest = difference(rest, all[at]!.deleted);
    first = Math.min(first, at);
  }
  return Math.max(0, first);
}

export function deletedBy(arrivals: readonly Arrival[]): IdSet {
  return idSetOf(arrivals.flatMap(({ deleted }) => rangesOf(deleted)));
}

/** A sender has the changes that its own updates repeat, whether it has made them too or got them from another tab. */
function lackedOf(own: readonly Arrival[], others: readonly Arrival[]): Y.Snapshot {
  const repeated = own.flatMap(({ segment: { behind } }) =>
    behind?.repeated ? Y.decodeSnapshot(behind.repeated) : [],
  );
  const reached = new Map<number, number>();
  const reach = (client: number, clock: number): unknown =>
    reached.set(client, Math.max(clock, reached.get(client) ?? 0));
  for (const { sv } of repeated) for (const [client, clock] of sv) reach(client, clock);
  for (const { id, length } of own.flatMap(({ inserted }) => inserted)) reach(id.client, id.clock + length);
  const inserted = others.flatMap((one) => one.inserted);
  const had = idSetOf([...reached].map(([client, length]) => ({ id: Y.createID(client, 0), length })));
  const unknown = difference(idSetOf(inserted), had);
  const clocks = new Map([...unknown.clients].map(([client, [range]]) => [client, range!.clock]));
  const named = own.flatMap(({ listed }) => rangesOf(listed));
  const known = union(unknown, idSetOf(named), ...repeated.map(({ ds }) => ds));
  return Y.createSnapshot(difference(deletedBy(others), known), clocks);
}

function edits({ inserted, deleted }: Arrival, ids: IdSet): boolean {
  return overlaps(deleted, ids) || overlaps(idSetOf(inserted), ids);
}

/** In doubt, the sender of an update had every earlier one. */
function follows({ index, segment: { behind, unseen } }: Arrival, earlier: Arrival): boolean {
  if (index < earlier.index || unseen !== undefined) return false;
  return behind === undefined || earlier.row.sequence! <= behind.position;
}
