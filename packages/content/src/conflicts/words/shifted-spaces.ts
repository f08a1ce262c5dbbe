/**
 * Editors compare texts from the left. If a user types a space before an old one, they store the second space as the new
 * one, and the next word then lands between the two. The old space would cut a rewritten passage after its first word.
 */
import type * as Y from "yjs";
import { ALL, BASE } from "../../words/stretches.ts";
import type { Run } from "../../words/stretches.ts";

export interface TypedRun extends Run {
  readonly id: Y.ID;
  /** The id that shows who has typed it. */
  readonly typedAs: Y.ID;
}

/** Exchanges the roles of such an old space and the new space that ends the insertion. */
export function withoutShiftedSpaces<Own extends TypedRun>(runs: readonly Own[]): Own[] {
  const shown = runs.filter(({ views }) => views !== 0);
  const partners = new Map<Own, Own>();
  for (const [at, old] of shown.entries()) {
    const before = shown[at - 1];
    if (old.text !== " " || old.views !== ALL || before === undefined || (before.views & BASE) !== 0) continue;
    let end = at + 1;
    while (shown[end]?.views === before.views && shown[end]!.id.client === before.id.client) end++;
    const typed = shown.slice(at + 1, end);
    const space = typed.find(({ text }) => text === " ");
    const isSpaceFirst = space !== undefined && space.id.clock < typed[0]!.id.clock;
    if (!isSpaceFirst || typed.at(-1)!.text !== " " || shown[end]?.views !== ALL) continue;
    partners.set(old, typed.at(-1)!).set(typed.at(-1)!, old);
  }
  return runs.map((run) => {
    const partner = partners.get(run);
    return partner === undefined ? run : { ...run, views: partner.views, typedAs: partner.typedAs };
  });
}
