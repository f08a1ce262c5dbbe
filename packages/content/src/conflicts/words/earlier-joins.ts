/** If a third side meets the join of two others, its rival is a word that nobody wrote. That join's sides take its place. */
import * as Y from "yjs";
import { difference, intersection, rangesOf, union } from "../../model/id-sets.ts";
import type { IdSet } from "../../model/id-sets.ts";
import { findItem } from "../../model/items.ts";
import { offsetsBetween } from "../../model/sequences.ts";
import { mergedIds, sideIds } from "./join-findings.ts";
import type { JoinFinding } from "./join-findings.ts";
import type { SideRun, StoredSide } from "./stored-join.ts";

export interface Sides {
  readonly sides: StoredSide[];
  /** The findings that they come from, beginning with the given ones. */
  readonly findings: JoinFinding[];
}

/** The sides that one word can have. Any further joins among them are listed as they are. */
const SIDES_MAX = 64;

export class EarlierJoins {
  readonly #doc: Y.Doc;
  readonly #byStart: Map<string, JoinFinding[]>;

  constructor(doc: Y.Doc, findings: readonly JoinFinding[]) {
    this.#doc = doc;
    this.#byStart = Map.groupBy(
      findings.filter(({ join }) => join.parts.length > 0),
      ({ join }) => join.start.join(),
    );
  }

  sidesOf(latest: readonly JoinFinding[]): Sides {
    const findings = new Set(latest);
    const sides: StoredSide[] = [];
    const names = latest.map(({ place }) => place.id);
    const waiting = latest.flatMap(({ join }) => join.sides.map((side) => ({ side, names })));
    for (const { side, names: later } of waiting) {
      const earlier = waiting.length < SIDES_MAX ? this.#joinIn(side, later) : [];
      if (earlier.length === 0) sides.push(side);
      for (const finding of earlier) {
        findings.add(finding);
        const merged = mergedIds(finding.join);
        for (const inner of finding.join.sides)
          waiting.push({ side: replaceIn(side, merged, inner), names: [...later, finding.place.id] });
      }
    }
    return { sides, findings: [...findings] };
  }

  /** The findings of the largest join that a side shows as its merge has left it. */
  #joinIn(side: StoredSide, later: readonly string[]): JoinFinding[] {
    const runs = side.runs.filter(({ isBorrowed }) => !isBorrowed);
    const ids = sideIds({ ...side, runs });
    const inside = runs
      .flatMap(({ id: [client, clock], text }) =>
        offsetsBetween(clock, clock + text.length).flatMap((at) => this.#byStart.get(`${client},${at}`) ?? []),
      )
      .filter(({ join, place }) => {
        const merged = mergedIds(join);
        // The other characters of its sides were removed by the merge, or are additions, which stay.
        const others = intersection(difference(union(...join.sides.map(sideIds)), merged), ids);
        const showsRemoved = rangesOf(others).some(({ id }) => findItem(this.#doc, id)?.deleted !== false);
        return !later.includes(place.id) && difference(merged, ids).clients.size === 0 && !showsRemoved;
      });
    const [largest] = inside.toSorted(
      (left, right) => right.join.merged.length - left.join.merged.length || (left.place.id < right.place.id ? -1 : 1),
    );
    return inside.filter(({ place }) => place.id === largest!.place.id);
  }
}

/** The result has the author of `inner`. */
function replaceIn(outer: StoredSide, merged: IdSet, inner: StoredSide): StoredSide {
  const characters = outer.runs.flatMap((run) =>
    run.text.split("").map((text, at): SideRun => ({ ...run, id: [run.id[0], run.id[1] + at], text })),
  );
  const isMerged = ({ id, isBorrowed }: SideRun): boolean => !isBorrowed && Y.isDeleted(merged, Y.createID(...id));
  const replaced = union(merged, sideIds(inner));
  const isKept = ({ id, isBorrowed }: SideRun): boolean => isBorrowed || !Y.isDeleted(replaced, Y.createID(...id));
  const at = characters.findIndex(isMerged);
  const runs = [...characters.slice(0, at).filter(isKept), ...inner.runs, ...characters.slice(at).filter(isKept)];
  return { ...inner, runs, isPartial: outer.isPartial || inner.isPartial };
}
