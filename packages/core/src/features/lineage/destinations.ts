/** Follows the renames of an incarnation to the places where its content belongs now. */
import { ERASURE_STEP, lastErasure } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { broughtMark, endingOf, erasedCreators, originsOf, readSeen, withoutContainers } from "@yarrow/replica";
import type { Origin } from "@yarrow/replica";
import {
  NO_LINEAGE,
  begunRecord,
  fenceOf,
  readLineage,
  renamedRecords,
  widestReach,
} from "../../companions/records.ts";
import type { Lineage, NamedIncarnation, RecordStore } from "../../companions/records.ts";
import { overlap, sharesHistory } from "./identity.ts";
import type { Identity } from "./identity.ts";

/** The search for marks of renames ends after this many incarnations that have ended without any mark. */
const UNMARKED_MAX = 100;

export interface Destination extends NamedIncarnation {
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
  readonly #known = new Map<string, Destinations>();
  readonly #followers = new Map<string, LineageReader>();
  readonly #selected = new Map<Lineage, Lineage>();
  #names = new Map<string, Stored>();
  #identity: Identity | undefined;

  /** This reader sees the records of all documents that have used a name. Move content only with {@link following}. */
  constructor(store: RecordStore) {
    this.#store = store;
  }

  /** A reader that sees only the renames and erasures of one document. */
  following(identity: Identity): LineageReader {
    const key = JSON.stringify([identity.origins, identity.clocks && [...identity.clocks]]);
    return this.#followers.getOrInsertComputed(key, () => {
      const reader = new LineageReader(this.#store);
      reader.#names = this.#names;
      reader.#identity = identity;
      return reader;
    });
  }

  /** The records of all documents that have used the name. */
  lineagesOf(name: string): ReadonlyMap<Incarnation, Lineage> {
    return this.#read(name).lineages;
  }

  lineageOf(place: NamedIncarnation): Readonly<Lineage> {
    const all = this.lineagesOf(place.name).get(place.incarnation);
    if (all === undefined) return NO_LINEAGE;
    if (this.#identity === undefined) return all;
    if (!this.#selected.has(all)) this.#selected.set(all, this.#select(place, all, this.#identity));
    return this.#selected.get(all)!;
  }

  stateOf(name: string): Pick<Stored, "current" | "fence"> {
    return this.#read(name);
  }

  /** Whether any document was renamed away from this place. */
  isRenamed({ name, incarnation }: NamedIncarnation): boolean {
    return (this.lineagesOf(name).get(incarnation)?.to.length ?? 0) > 0;
  }

  /** Whether the fence says that the place was renamed, although the new name has not reached this peer yet. */
  lacksNewName(place: NamedIncarnation): boolean {
    return endingOf(this.#read(place.name).fence, place.incarnation) === "renamed" && !this.isRenamed(place);
  }

  /** In ascending order. It includes those that lack their new name, back to the last erasure but one. */
  renamedIncarnations(name: string): Incarnation[] {
    const { current, fence, lineages } = this.#read(name);
    const renamed = new Set([...lineages.keys()].filter((incarnation) => this.isRenamed({ name, incarnation })));
    for (const erasure of [lastErasure(current) - ERASURE_STEP, lastErasure(current)]) {
      for (let one = erasure + 1, unmarked = 0; one > 0 && one < current && unmarked < UNMARKED_MAX; one += 2) {
        const ending = endingOf(fence, one);
        if (ending === "renamed") renamed.add(one);
        else if (ending === undefined) unmarked++;
      }
    }
    return [...renamed].sort((left, right) => left - right);
  }

  /** The origins of all documents that are known to have been in this place. */
  originsOf({ name, incarnation }: NamedIncarnation): readonly Origin[] {
    const { fence, origins } = this.#read(name);
    return origins.getOrInsertComputed(incarnation, () => originsOf(fence, incarnation));
  }

  /**
   * Whether a rename took along an erased document with these origins. Undefined while the evidence has not reached this
   * peer. A stock provider that fails over gives its document a second origin, but both states keep a creator's edits.
   */
  carriesErased(source: NamedIncarnation, target: NamedIncarnation, origins: readonly Origin[]): boolean | undefined {
    const renamed = this.originsOf(target);
    if (overlap(origins, renamed)) return true;
    const creators = erasedCreators(this.#read(source.name).fence, source.incarnation, [...origins, ...renamed]);
    if (creators.length === 0) return false;
    const begun = this.#store.readDocument(begunRecord(source, target));
    return begun && creators.map(readSeen(fenceOf(begun), target.incarnation)).some((clock) => clock > 0);
  }

  /** An incarnation that was not renamed is its own destination. Ask for later incarnations first. */
  destinationsOf(start: NamedIncarnation): Destinations {
    return this.#known.getOrInsertComputed(idOf(start), () => this.#follow(start));
  }

  /** These incarnations and all that were renamed to them, directly or in several steps. */
  sourcesOf(starts: readonly NamedIncarnation[]): NamedIncarnation[] {
    const visited = new Map(starts.map((start) => [idOf(start), start]));
    for (const place of visited.values())
      for (const source of this.lineagesOf(place.name).get(place.incarnation)?.from ?? [])
        visited.set(idOf(source), source);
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
      const { current } = this.#read(place.name);
      const lineage = this.lineageOf(place);
      const { to, erased } = lineage;
      const known = this.#known.get(id);
      const lacksRename = lineage.isIncomplete === true || this.lacksNewName(place);
      if (known !== undefined && known.found.length > 0 && !known.isIncomplete)
        for (const destination of known.found) found.set(idOf(destination), destination);
      else if (erased === "all" || (erased === "only" && to.length === 0 && !lacksRename)) isErased = true;
      else if (current < incarnation) isIncomplete = true;
      else if (current === incarnation) found.set(id, { ...place, isAlive: true });
      else if (to.length > 0) {
        for (const next of to) visited.set(idOf(next), next);
        isIncomplete ||= lineage.isIncomplete === true;
        returns ||= to.some((next) => idOf(next) === idOf(start));
      } else if (lacksRename) isIncomplete = true;
      else if (lastErasure(current) > incarnation) isErased = true;
      // A rename of another document ends this one like a deletion.
      else found.set(id, { ...place, isAlive: false });
    }
    const isCycle = returns && found.size === 0 && !isIncomplete && !isErased;
    // The start may also lead into a cycle that it is not part of. That cycle's own incarnations resolve it.
    isIncomplete ||= found.size === 0 && !isErased && !isCycle;
    return { found: [...found.values()], isIncomplete, cycle: isCycle ? [...visited.values()] : undefined };
  }

  /** The records of a place without the renames and erasures of other documents. */
  #select(place: NamedIncarnation, all: Lineage, identity: Identity): Lineage {
    const continues = all.to.map((target) => this.#continues(place, target, identity));
    const erasures = all.erasures.filter(({ origins }) => overlap(origins, identity.origins));
    const to = all.to.filter((_target, index) => continues[index]);
    const selected = { ...all, to, erasures, erased: widestReach(erasures) };
    return continues.includes(undefined) ? { ...selected, isIncomplete: true } : selected;
  }

  /** Whether a rename was one of this document. Undefined while the evidence has not reached this peer. */
  #continues(source: NamedIncarnation, target: NamedIncarnation, { origins, clocks }: Identity): boolean | undefined {
    if (this.#read(target.name).current < target.incarnation) return undefined;
    const renamed = this.originsOf(target);
    if (origins.length > 0 && renamed.length > 0) return origins.every((origin) => renamed.includes(origin));
    if (clocks === undefined) return true;
    const begun = this.#store.readDocument(begunRecord(source, target));
    if (begun === undefined) return undefined;
    const marks = fenceOf(begun);
    // The renaming peer had only an edit that was waiting for this document.
    if (marks.size === 0 && renamed.length === 0) return true;
    const copied = readSeen(marks, target.incarnation);
    if (sharesHistory(clocks, copied)) return true;
    // A state without an origin may share nothing but a seed. Only a second rename or origin suggests two documents.
    const { to, isIncomplete } = this.lineagesOf(source.name).get(source.incarnation)!;
    if (to.length > 1) return false;
    if (origins.length > 0 || renamed.length > 0) {
      if (!this.#wasBrought(source, target)) return false;
      // The next rename finds the mark through this record.
      if (renamedRecords(source, target).some((record) => !this.#store.readDocument(record))) return undefined;
    }
    return isIncomplete ? undefined : withoutContainers([...clocks.keys()]).some((client) => copied(client) > 0);
  }

  /** Whether the only document in this place has reached a peer without its origin, under any name up to `target`. */
  #wasBrought(place: NamedIncarnation, target: NamedIncarnation): boolean {
    const isMarked = ({ name, incarnation }: NamedIncarnation): boolean =>
      this.#read(name).fence.has(broughtMark(incarnation));
    return this.originsOf(place).length <= 1 && [target, ...this.sourcesOf([place])].some(isMarked);
  }

  #read(name: string): Stored {
    return this.#names.getOrInsertComputed(name, () => {
      const row = this.#store.readDocument(name);
      return {
        current: row?.incarnation ?? 0,
        fence: fenceOf(row),
        lineages: readLineage(this.#store, name),
        origins: new Map(),
      };
    });
  }
}

interface Stored {
  readonly current: Incarnation;
  readonly fence: ReadonlySet<number>;
  readonly lineages: ReadonlyMap<Incarnation, Lineage>;
  readonly origins: Map<Incarnation, readonly Origin[]>;
}

export function idOf({ name, incarnation }: NamedIncarnation): string {
  return `${incarnation} ${name}`;
}
