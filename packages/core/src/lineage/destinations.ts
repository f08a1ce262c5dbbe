/** Follows the renames of an incarnation to the places where its content belongs now. */
import { lastErasure } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { endingOf } from "@yarrow/replica";
import { NO_LINEAGE, fenceOf, readLineage } from "../companions/records.ts";
import type { Lineage, NamedIncarnation, RecordStore } from "../companions/records.ts";

interface Destination extends NamedIncarnation {
  readonly isAlive: boolean;
}

export interface Destinations {
  /** There are several after concurrent renames to different names, and none after an erasure. */
  readonly found: Destination[];
  /** A document or record on the way has not reached this peer yet. */
  readonly isIncomplete: boolean;
  /** Set if concurrent renames lead only back to the start. These are the incarnations on the way. */
  readonly cycle: NamedIncarnation[] | undefined;
}

/** Reads each name once and follows each rename once, because a document may have been renamed thousands of times. */
export class LineageReader {
  readonly #store: RecordStore;
  readonly #names = new Map<string, Stored>();
  readonly #known = new Map<string, Destinations>();

  constructor(store: RecordStore) {
    this.#store = store;
  }

  lineagesOf(name: string): ReadonlyMap<Incarnation, Lineage> {
    return this.#read(name).lineages;
  }

  lineageOf({ name, incarnation }: NamedIncarnation): Readonly<Lineage> {
    return this.lineagesOf(name).get(incarnation) ?? NO_LINEAGE;
  }

  /** An incarnation that was not renamed is its own destination. Ask for later incarnations first. */
  destinationsOf(start: NamedIncarnation): Destinations {
    const destinations = this.#known.get(idOf(start)) ?? this.#follow(start);
    this.#known.set(idOf(start), destinations);
    return destinations;
  }

  /** These incarnations and all that were renamed to them, directly or in several steps. */
  sourcesOf(starts: readonly NamedIncarnation[]): NamedIncarnation[] {
    const visited = new Map(starts.map((start) => [idOf(start), start]));
    for (const place of visited.values())
      for (const source of this.lineageOf(place).from) visited.set(idOf(source), source);
    return [...visited.values()];
  }

  /** This incarnation and all that it was renamed to, directly or in several steps. */
  targetsOf(start: NamedIncarnation): NamedIncarnation[] {
    const visited = new Map([[idOf(start), start]]);
    for (const place of visited.values())
      for (const target of this.lineageOf(place).to) visited.set(idOf(target), target);
    return [...visited.values()];
  }

  #follow(start: NamedIncarnation): Destinations {
    const found = new Map<string, Destination>();
    const visited = new Map([[idOf(start), start]]);
    let [isIncomplete, isErased, returns] = [false, false, false];
    for (const [id, place] of visited) {
      const { incarnation } = place;
      const { current, fence } = this.#read(place.name);
      const { to, erased } = this.lineageOf(place);
      const known = this.#known.get(id);
      if (known !== undefined && known.found.length > 0 && !known.isIncomplete)
        for (const destination of known.found) found.set(idOf(destination), destination);
      else if (erased === "all" || (erased === "only" && to.length === 0)) isErased = true;
      else if (current < incarnation) isIncomplete = true;
      else if (current === incarnation) found.set(id, { ...place, isAlive: true });
      else if (to.length > 0) {
        for (const next of to) visited.set(idOf(next), next);
        returns ||= to.some((next) => idOf(next) === idOf(start));
      } else if (endingOf(fence, incarnation) === "renamed") isIncomplete = true;
      else if (lastErasure(current) > incarnation) isErased = true;
      else found.set(id, { ...place, isAlive: false });
    }
    const isCycle = returns && found.size === 0 && !isIncomplete && !isErased;
    // The start may also lead into a cycle that it is not part of. That cycle's own incarnations resolve it.
    isIncomplete ||= found.size === 0 && !isErased && !isCycle;
    return { found: [...found.values()], isIncomplete, cycle: isCycle ? [...visited.values()] : undefined };
  }

  #read(name: string): Stored {
    let stored = this.#names.get(name);
    if (stored === undefined) {
      const row = this.#store.readDocument(name);
      stored = { current: row?.incarnation ?? 0, fence: fenceOf(row), lineages: readLineage(this.#store, name) };
      this.#names.set(name, stored);
    }
    return stored;
  }
}

interface Stored {
  readonly current: Incarnation;
  readonly fence: ReadonlySet<number>;
  readonly lineages: ReadonlyMap<Incarnation, Lineage>;
}

export function idOf({ name, incarnation }: NamedIncarnation): string {
  return `${incarnation} ${name}`;
}
