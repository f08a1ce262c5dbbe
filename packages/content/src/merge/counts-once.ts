/**
 * Decides whether equal text that two writers have inserted at one place is one change or two. Two orders of coffee are
 * two, so both stay, with two exceptions:
 *
 * 1. The base is a named version. A reviewer can then accept one change of a draft, and later the whole draft.
 * 2. The text corrects a word of the base, which two copies would garble.
 *
 * The drawback is that two writers who each raise a count from 1 to 2 leave 2, and that two who each add the same missing
 * words leave them twice. `settle-words.ts` refuses that for a single word.
 */
import * as Y from "yjs";
import { isLetter, isWord, wordPattern } from "../diff/align-text.ts";
import type { IdSet } from "../model/id-sets.ts";
import { offsetId } from "../model/items.ts";
import { unitAt } from "../model/units.ts";
import type { ConcurrentEdits } from "./concurrent-edits.ts";

/** `surplus` is one of the two insertions in the merged document. */
export function countsOnce(edits: ConcurrentEdits, surplus: readonly Y.Item[]): boolean {
  if (edits.states.isVersion) return true;
  const text = surplus.map(({ content }) => (content instanceof Y.ContentString ? content.str : "")).join("");
  if (text === "" || text.includes("\n")) return false;
  const [left, right] = [restOfWord(edits, surplus[0]!, "left"), restOfWord(edits, surplus[0]!, "right")];
  const replaces = (set: IdSet): boolean => [...left.ids, ...right.ids].some((id) => Y.isDeleted(set, id));
  if (replaces(edits.states.draft.transaction.deleteSet) && replaces(edits.currentDeletions)) return true;
  const [old, changed] = [left.letters + right.letters, left.letters + text + right.letters];
  const words = (changed.match(wordPattern(changed)) ?? []).filter(isWord);
  return old !== "" && (words.length === 1 || !words.includes(old));
}

/** The letters that the base has on one side of an item. The ids include the character that ends them, if it is visible. */
function restOfWord(edits: ConcurrentEdits, start: Y.Item, side: "left" | "right"): { letters: string; ids: Y.ID[] } {
  const rest = { letters: "", ids: [] as Y.ID[] };
  for (let item = start[side]; item !== null; item = item[side]) {
    for (let at = 0; at < item.length; at++) {
      const id = offsetId(item.id, side === "left" ? item.length - 1 - at : at);
      if (!edits.isInBase(id)) continue;
      const character = unitAt(edits.states.edited, id).text;
      if (/\S/.test(character)) rest.ids.push(id);
      if (character !== "" && !isLetter(character)) return rest;
      rest.letters = side === "left" ? character + rest.letters : rest.letters + character;
    }
  }
  return rest;
}
