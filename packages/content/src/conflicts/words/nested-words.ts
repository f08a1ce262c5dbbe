/**
 * Two peers can describe one dispute differently, because each decides from its own log which deletions were recent. One
 * then takes a neighbouring word for changed too. Only the longer description is listed, and closing it closes both.
 */
import { intersection, union } from "../../model/id-sets.ts";
import type { Sides } from "./earlier-joins.ts";
import { keyOf, sideIds } from "./join-findings.ts";
import type { WordPlace } from "./word-places.ts";

export interface PlacedSides {
  readonly all: Sides;
  readonly place: WordPlace;
}

/** A word that remains also has the findings of those inside it. */
export function withoutNestedWords(words: readonly PlacedSides[]): PlacedSides[] {
  const remaining = new Map(words.map((word) => [word, [...word.all.findings]]));
  for (const ofLine of Map.groupBy(words, ({ place }) => place.line).values()) {
    let outer: PlacedSides | undefined;
    for (const word of ofLine.sort(outerFirst)) {
      if (outer === undefined || word.place.end > outer.place.end) outer = word;
      else if (repeatsSides(word.all, outer.all)) {
        remaining.get(outer)!.push(...word.all.findings);
        remaining.delete(word);
      }
    }
  }
  return [...remaining].map(([{ all, place }, findings]) => ({ all: { ...all, findings }, place }));
}

function outerFirst({ place: left }: PlacedSides, { place: right }: PlacedSides): number {
  return left.start - right.start || right.end - left.end || right.offsets.length - left.offsets.length;
}

/** Whether each inner side is what an outer side has there. A further site's version would otherwise be hidden. */
function repeatsSides(inner: Sides, outer: Sides): boolean {
  const sides = inner.sides.map(sideIds);
  const characters = union(...sides);
  const shown = new Set(outer.sides.map((side) => keyOf(intersection(sideIds(side), characters))));
  return sides.every((side) => shown.has(keyOf(side)));
}
