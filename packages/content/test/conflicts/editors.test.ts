/** Two cut-off sites edit a small page in a real editor's binding, and users then open the merged page. */
import { expect, it } from "vitest";
import { IS_FULL_RUN, LONG, seeds } from "@yarrow/testing/rounds";
import { Replay, outlineOf, textOf } from "../../src/conflicts.ts";
import { Outline } from "../../src/index.ts";
import { EDITORS, editApart, open, wordsIn } from "./bindings.ts";
import { conflictsOf, restore, rowOf, search } from "./sites.ts";

/** Opens the page until the editor has nothing left to repair, and adds the repairs to the log. */
function shownAfterRepairs(editor, log) {
  for (let round = 0; round < 10; round++) {
    const { text, updates } = open(editor, log, 100 + log.length);
    if (updates.length === 0) return wordsIn(text());
    log.push(...updates);
  }
  throw new Error("the editor keeps changing the page");
}

function expectSearched(log, steps) {
  const replay = new Replay([]);
  for (const update of log) {
    const passes = new Outline(outlineOf(replay.doc)).admits(update, true);
    const hidden = replay.apply(rowOf(update));
    expect(passes ? hidden : [], `unsearched with ${steps}`).toEqual([]);
  }
}

it.each(Object.keys(EDITORS))(
  "[CNF11] [CNF13] %s: every word that nobody deleted is visible or listed, and is visible once restored",
  LONG,
  (editor) => {
    const counts = { merges: 0, repaired: 0, conflicting: 0, needless: 0 };
    for (const seed of seeds(300)) {
      const { base, sites, kept, steps } = editApart(editor, seed);
      const log = [...base, ...sites.flat()];
      const merged = log.length;
      const shown = shownAfterRepairs(editor, log);
      const conflicts = conflictsOf(search(log));
      const listed = wordsIn(conflicts.map(textOf).join());
      expect.soft([...kept.difference(shown).difference(listed)], `lost with ${steps}`).toEqual([]);
      expectSearched(log, steps);
      counts.merges++;
      if (log.length > merged) counts.repaired++;
      if (conflicts.length > 0) counts.conflicting++;
      // A conflict is needless if each of its words is visible anyway, or was deleted by a user.
      if (conflicts.some((one) => wordsIn(textOf(one)).isDisjointFrom(kept.difference(shown)))) counts.needless++;
      for (const conflict of conflicts) {
        const { update, failed } = restore(log, [conflict]);
        if (failed.length === 0 && update !== undefined) log.push(update);
      }
      const restored = wordsIn(open(editor, log, 99).text());
      expect.soft([...shown.union(listed).difference(restored)], `not restored with ${steps}`).toEqual([]);
    }
    if (IS_FULL_RUN) console.log(editor, counts);
  },
);
