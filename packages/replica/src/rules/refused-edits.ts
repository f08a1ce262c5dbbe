/**
 * Remembers what a refused tab had seen, beyond the end of its session. When it reconnects, its state no longer shows
 * which deletions its own merge has made (`merged-deletions.ts`). The tab is recognized by the refused edit, which it
 * sends again until that is stored.
 */
import type { Entry } from "../catalog/entry.ts";
import { contributionOf } from "../document/lattice/absorb.ts";
import type { ClocksAndDeletes } from "../document/lattice/contribution.ts";
import { Ranges } from "../document/encoding/ranges.ts";
import type { ScannedUpdate } from "../document/encoding/scan-update.ts";
import { REFUSED_CLOCKS_MAX, REFUSED_EDITS_MAX } from "./limits.ts";
import type { Clocks } from "./merged-deletions.ts";

type Document = Pick<Entry, "name" | "incarnation" | "lattice">;

/** A few ids of a refused edit that were not stored: those of its structs, or else one that it deletes. */
interface Refused extends ClocksAndDeletes {
  readonly incarnation: Entry["incarnation"];
  readonly user: string | undefined;
  readonly seen: Clocks;
}

const CLIENTS_MAX = 8;
/** The memory of one entry besides its clocks, in clocks. */
const OVERHEAD = 32;

export class RefusedEdits {
  /** Least recently refused first. */
  readonly #byName = new Map<string, readonly Refused[]>();
  #clocks = 0;

  /** What the sender of an update had seen, if the update repeats a refused edit. */
  seenWith(document: Document, user: string | undefined, update: ScannedUpdate): Clocks | undefined {
    const all = this.#byName.get(document.name);
    if (all === undefined) return undefined;
    const { name, incarnation, lattice } = document;
    const waiting = all.filter((one) => one.incarnation === incarnation && !lattice.covers(one));
    if (waiting.length < all.length) this.#set(name, waiting);
    const { clocks, deletes } = contributionOf(update);
    const isRepeated = (one: Refused): boolean =>
      [...one.clocks.keys()].some((client) => (clocks.get(client) ?? 0) > (lattice.stateVector.get(client) ?? 0)) ||
      [...one.deletes].some(([client, ranges]) => deletes.get(client)?.containsAll(ranges) === true);
    return waiting.find((one) => one.user === user && isRepeated(one))?.seen;
  }

  add({ name, incarnation, lattice }: Document, user: string | undefined, update: ScannedUpdate, seen: Clocks): void {
    const refused = { ...newIdsOf(update, lattice), incarnation, user, seen };
    const all = [...(this.#byName.get(name) ?? []), refused].slice(-REFUSED_EDITS_MAX);
    this.#set(name, []);
    this.#set(name, all);
    for (const [oldest, edits] of this.#byName) {
      if (this.#clocks <= REFUSED_CLOCKS_MAX) break;
      const excess = this.#clocks - REFUSED_CLOCKS_MAX;
      let [count, freed] = [0, 0];
      while (count < edits.length && freed < excess) freed += sizeOf(edits[count++]!);
      this.#set(oldest, edits.slice(count));
    }
  }

  #set(name: string, edits: readonly Refused[]): void {
    for (const one of this.#byName.get(name) ?? []) this.#clocks -= sizeOf(one);
    for (const one of edits) this.#clocks += sizeOf(one);
    if (edits.length === 0) this.#byName.delete(name);
    else this.#byName.set(name, edits);
  }
}

function sizeOf({ seen }: Refused): number {
  return seen.size + OVERHEAD;
}

/** Structs are preferred, because another edit may make the same deletion. */
function newIdsOf(update: ScannedUpdate, lattice: Document["lattice"]): ClocksAndDeletes {
  const { clocks, deletes } = contributionOf(update);
  const added = [...clocks].filter(([client, end]) => end > (lattice.stateVector.get(client) ?? 0));
  for (const [client, ranges] of added.length > 0 ? [] : deletes) {
    const [clock] = ranges.minus(lattice.deletes.get(client) ?? Ranges.empty());
    if (clock !== undefined)
      return { clocks: new Map(), deletes: new Map([[client, Ranges.from([clock, clock + 1])]]) };
  }
  return { clocks: new Map(added.slice(0, CLIENTS_MAX)), deletes: new Map() };
}
