/**
 * Keeps a user's typing from sticking to a word that a write has put in the same place. If both have written the same
 * word it appears once, and a different new word gets a space. `settle-words.ts` judges what remains.
 */
import * as Y from "yjs";
import { isLetter } from "../diff/align-text.ts";
import { unitsOf } from "../model/units.ts";
import type { Unit } from "../model/units.ts";
import type { ConcurrentEdits } from "./concurrent-edits.ts";
import type { MergePlan } from "./merge-plan.ts";

/** `replaced`: only the write has deleted it. `written`: the write has inserted it. `typed`: someone else has. */
type Origin = "kept" | "replaced" | "written" | "typed";

interface Character extends Unit {
  readonly origin: Origin;
  /** Its index in the merged text, or that of the next character if it is replaced. */
  readonly index: number;
}

/** Deletes `length` characters, or inserts text. */
type Repair = { readonly index: number } & ({ readonly length: number } | { readonly text: string });

/** `text` has both edits. */
export function repairWords(text: Y.XmlText, edits: ConcurrentEdits, plan: MergePlan): void {
  const repairs: Repair[] = [];
  let stretch: Character[] = [];
  let index = 0;
  for (const unit of unitsOf(text, ({ content }) => content instanceof Y.ContentString)) {
    const origin = originOf(unit, edits, plan);
    if (origin === "kept" && stretch.length > 0) repairs.push(...repairsIn(stretch));
    if (origin === "kept") stretch = [];
    else if (origin !== undefined) stretch.push({ ...unit, origin, index });
    if (!unit.item.deleted) index++;
  }
  repairs.push(...repairsIn(stretch));
  for (const repair of repairs.reverse().sort((left, right) => right.index - left.index)) {
    if ("text" in repair) text.insert(repair.index, repair.text);
    else text.delete(repair.index, repair.length);
  }
}

/** Undefined for a character that neither side sees. */
function originOf({ id, item }: Unit, edits: ConcurrentEdits, plan: MergePlan): Origin | undefined {
  if (!item.deleted) return plan.writers.has(id.client) ? "written" : edits.isNew(id) ? "typed" : "kept";
  const isReplaced = edits.isInBase(id) && !Y.isDeleted(edits.currentDeletions, id);
  return isReplaced && edits.states.draft.copyOf(id) === undefined ? "replaced" : undefined;
}

/** `stretch` lies between two characters that both sides keep. */
function repairsIn(stretch: readonly Character[]): Repair[] {
  if (!stretch.some(({ origin }) => origin === "typed")) return [];
  const theirs = stretch.filter(({ origin }) => origin !== "written");
  const written = stretch.filter(({ origin }) => origin === "written");
  const writtenWords = wordsOf(written);
  const startingAt = new Map(writtenWords.map((word) => [word[0]!.index, word]));
  const endingAt = new Map(writtenWords.map((word) => [word.at(-1)!.index, word]));
  const writtenAt = new Map(written.map(({ index, text }) => [index, text]));
  return wordsOf(theirs).flatMap((word): Repair[] => {
    const typed = word.filter(({ origin }) => origin === "typed");
    const [first, last] = [typed[0], typed.at(-1)];
    if (first === undefined || last === undefined) return [];
    const isPartial = typed.length < word.length;
    const own = textOf(word);
    const same = isPartial
      ? writtenWords.find((other) => textOf(other).startsWith(own))
      : [endingAt.get(first.index - 1), startingAt.get(last.index + 1)].find((other) => other && textOf(other) === own);
    if (same !== undefined && !isPartial) {
      // The other side may be a write too. Every peer must drop the same one of the two words.
      return (first.id.client > same[0]!.id.client ? typed : same).map(({ index }) => ({ index, length: 1 }));
    }
    if (same !== undefined) {
      const [next, writtenNext] = [
        theirs[theirs.indexOf(word.at(-1)!) + 1],
        written[written.indexOf(same.at(-1)!) + 1],
      ];
      const isRepeated = next?.origin === "typed" && next.text === writtenNext?.text && writtenNext === written.at(-1);
      return [...typed, ...(isRepeated ? [next] : [])].map(({ index }) => ({ index, length: 1 }));
    }
    if (isPartial) return [];
    const gaps = [
      { index: first.index, beside: first.index - 1 },
      { index: last.index + 1, beside: last.index + 1 },
    ];
    return gaps.filter(({ beside }) => isLetter(writtenAt.get(beside))).map(({ index }) => ({ index, text: " " }));
  });
}

function wordsOf(characters: readonly Character[]): Character[][] {
  const words: Character[][] = [];
  for (const [at, character] of characters.entries()) {
    if (!isLetter(character.text)) continue;
    if (isLetter(characters[at - 1]?.text)) words.at(-1)?.push(character);
    else words.push([character]);
  }
  return words;
}

function textOf(characters: readonly Character[]): string {
  return characters.map(({ text }) => text).join("");
}
