/** Follows the renames of an incarnation to the places where its content belongs now. */
import { lastErasure } from "@yarrow/protocol";
import { endingOf } from "@yarrow/replica";
import { NO_LINEAGE, fenceOf, pathOf, readLineage } from "../companions/records.ts";
import type { Lineage, NamedIncarnation, RecordStore } from "../companions/records.ts";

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

/** An incarnation that was not renamed is its own destination. */
export function destinationsOf(store: RecordStore, start: NamedIncarnation): Destinations {
  const found: Destination[] = [];
  const visited = new Map([[pathOf(start), start]]);
  const lineages = new Map<string, Map<number, Lineage>>();
  let [isIncomplete, isErased, returns] = [false, false, false];
  for (const place of visited.values()) {
    const { name, incarnation } = place;
    if (!lineages.has(name)) lineages.set(name, readLineage(store, name));
    const lineage = lineages.get(name)!.get(incarnation) ?? NO_LINEAGE;
    const row = store.readDocument(name);
    const current = row?.incarnation ?? 0;
    if (lineage.erased === "all" || (lineage.erased === "only" && lineage.to.length === 0)) isErased = true;
    else if (current < incarnation) isIncomplete = true;
    else if (current === incarnation) found.push({ name, incarnation, isAlive: true });
    else if (lineage.to.length > 0) {
      for (const next of lineage.to) {
        returns ||= next.name === start.name && next.incarnation === start.incarnation;
        if (!visited.has(pathOf(next))) visited.set(pathOf(next), next);
      }
    } else if (endingOf(fenceOf(row), incarnation) === "renamed") isIncomplete = true;
    else if (lastErasure(current) > incarnation) isErased = true;
    else found.push({ name, incarnation, isAlive: false });
  }
  const isCycle = returns && found.length === 0 && !isIncomplete && !isErased;
  // The start may also lead into a cycle that it is not part of. That cycle's own incarnations resolve it.
  isIncomplete ||= found.length === 0 && !isErased && !isCycle;
  return { found, isIncomplete, cycle: isCycle ? [...visited.values()] : undefined };
}

/** An incarnation and all that were renamed to it, directly or in several steps. */
export function sourcesOf(store: RecordStore, starts: readonly NamedIncarnation[]): NamedIncarnation[] {
  const visited = new Map(starts.map((start) => [pathOf(start), start]));
  const lineages = new Map<string, Map<number, Lineage>>();
  for (const { name, incarnation } of visited.values()) {
    if (!lineages.has(name)) lineages.set(name, readLineage(store, name));
    for (const source of lineages.get(name)!.get(incarnation)?.from ?? []) {
      if (!visited.has(pathOf(source))) visited.set(pathOf(source), source);
    }
  }
  return [...visited.values()];
}
