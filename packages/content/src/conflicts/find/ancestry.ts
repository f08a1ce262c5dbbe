/**
 * Tells whether two elements of a shared write's array stem from different replacements of one element. Each user may
 * have replaced their own value several times since, so that the two have no origin in common.
 */
import * as Y from "yjs";
import { findItem, offsetId } from "../../model/items.ts";
import { keyOf } from "../../model/units.ts";
import type { Arrival, Arrivals } from "./arrivals.ts";

/** The origins that are followed from one element. */
const ORIGINS_MAX = 1_000;

/** Whether the author of an update had deleted an id. Undefined if the log may have left that out. */
type Lists = (arrival: Arrival, id: Y.ID) => boolean | undefined;

/** What `hasSeen` has computed so far. */
export type SeenClocks = Map<Y.Item, Map<number, number>>;

export class Ancestry {
  readonly #doc: Y.Doc;
  readonly #arrivals: Arrivals;
  readonly #lists: Lists;

  constructor(doc: Y.Doc, arrivals: Arrivals, lists: Lists) {
    this.#doc = doc;
    this.#arrivals = arrivals;
    this.#lists = lists;
  }

  /** Returns a test for the elements that compete with this one. */
  competitorsOf(id: Y.ID): (other: Y.ID) => boolean {
    const own = new Map(this.#replacements(id));
    return (other) => {
      for (const [replaced, first] of this.#replacements(other))
        if (own.has(replaced)) return !Y.compareIDs(own.get(replaced)!, first);
      return false;
    };
  }

  /** Returns a test for the elements that the author of this one may have seen and left in place. */
  keptBy(id: Y.ID): (other: Y.ID) => boolean {
    const competes = this.competitorsOf(id);
    const earlier = [...this.#replacements(id)].flatMap(([, first]) => this.#arrivals.of(first) ?? []);
    return (other) => !earlier.some(({ listed }) => Y.isDeleted(listed, other)) && !competes(other);
  }

  /** The elements that were replaced on the way to this one, latest first, each with the start of its replacement. */
  *#replacements(start: Y.ID): Generator<readonly [string, Y.ID]> {
    for (let [id, count] = [start, 0]; count < ORIGINS_MAX; count++) {
      const [item, arrival] = [findItem(this.#doc, id)!, this.#arrivals.of(id)];
      if (arrival === undefined ? !item.deleted : this.#arrivals.of(item.id) === arrival) id = item.id;
      const origin = id.clock > item.id.clock ? offsetId(id, -1) : item.origin;
      const before = origin === null ? undefined : findItem(this.#doc, origin);
      if (origin === null || before === undefined) return;
      const isNext = Y.compareIDs(origin, offsetId(id, -1));
      const isTogether =
        arrival === undefined ? !before.deleted : this.#arrivals.of(origin) === arrival && (isNext || !before.deleted);
      if (!isTogether && !(before.deleted && this.#replaces(arrival, origin, before))) return;
      if (!isTogether) yield [keyOf(origin), id];
      id = origin;
    }
  }

  #replaces(arrival: Arrival | undefined, origin: Y.ID, item: Y.Item): boolean {
    if (arrival === undefined || arrival.isFirst || Y.isDeleted(arrival.listed, origin)) return true;
    // A restore writes after all deleted elements, including those that were deleted before.
    for (let left: Y.Item | null = item; left?.deleted === true; left = left.left)
      if (Y.isDeleted(arrival.deleted, left.lastId)) return true;
    // The log leaves out only deletions that had arrived before. After a mere deletion, an addition is as likely.
    const wasReplaced = ({ index, deleted, inserts }: Arrival): boolean =>
      inserts && index < arrival.index && Y.isDeleted(deleted, origin);
    return this.#lists(arrival, origin) !== false && this.#arrivals.all.some(wasReplaced);
  }
}

/** Whether the origins of an element prove that its author had seen another one. */
export function hasSeen(doc: Y.Doc, id: Y.ID, other: Y.ID, known: SeenClocks): boolean {
  return (
    (id.client === other.client ? id.clock : (clocksSeenBy(doc, id, known).get(other.client) ?? -1)) >= other.clock
  );
}

/** The latest clock of each client that an item's origins lead to. */
function clocksSeenBy(doc: Y.Doc, id: Y.ID, known: SeenClocks): Map<number, number> {
  const [start, clocks] = [findItem(doc, id)!, new Map<number, number>()];
  const add = (client: number, clock: number): unknown => clocks.set(client, Math.max(clock, clocks.get(client) ?? 0));
  const reached = new Set([start]);
  for (const item of reached) {
    for (const [client, clock] of known.get(item) ?? []) add(client, clock);
    for (const origin of known.has(item) ? [] : [item.origin, item.rightOrigin]) {
      if (origin === null) continue;
      add(origin.client, origin.clock);
      reached.add(findItem(doc, origin) ?? start);
    }
  }
  known.set(start, clocks);
  return clocks;
}
