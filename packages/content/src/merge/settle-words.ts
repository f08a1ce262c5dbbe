/**
 * Applies the rule about words to a merged write. Equal changes count once, and any other join refuses the write.
 *
 * Two orders of coffee are two, so equal new words stay twice, unless the base is a named version. The drawback is that two
 * writers who each raise a count from 1 to 2 leave 2.
 */
import type { DisputedWord } from "@yarrow/protocol";
import * as Y from "yjs";
import { staleBase } from "../base.ts";
import { COMPARED_CHARACTERS_MAX, DISPUTED_LINE_CHARACTERS_MAX } from "../limits.ts";
import { findItem, indexOf, offsetId } from "../model/items.ts";
import { lastWhere } from "../model/search.ts";
import { findJoins } from "../words/find-joins.ts";
import type { Join } from "../words/find-joins.ts";
import { wordsOf } from "../words/split-words.ts";
import { BASE, MERGED, MergedText, ONE, OTHER } from "../words/stretches.ts";
import type { Reading, Unit } from "../words/stretches.ts";
import type { MergedTexts, PlacedRun } from "./merged-text.ts";

/** A part of a text that both sides have changed. */
type Change = Pick<Join, "base" | "sides" | "merged">;

/** Returns the words that stay joined. */
export function settleWords(transaction: Y.Transaction, texts: MergedTexts, isVersion: boolean): DisputedWord[] {
  const read = (): JoinedText[] => texts.readIn(transaction).map((runs) => new JoinedText(runs));
  // A diff can put one change at different characters, so the larger parts come first.
  const finders = [
    (text: JoinedText) => text.equalChanges("lines").filter((change) => isVersion || !hasMoreWords(change)),
    (text: JoinedText) => text.equalChanges("words").filter((change) => isVersion || !isAddition(change)),
    (text: JoinedText) => text.joins.filter(isEqualCorrection),
  ];
  let found = read();
  for (const find of finders) {
    const repairs = found.flatMap((text) => find(text).map((change) => ({ text, change })));
    for (const { text, change } of repairs) keepOneSide(transaction.doc, text, change);
    if (repairs.length > 0) found = read();
  }
  return found.flatMap((text) => text.joins.map((join) => text.describe(join)));
}

class JoinedText {
  readonly joins: readonly Join[];
  /** Each run with its offset among all runs, and in the write's text. */
  readonly #runs: { readonly run: PlacedRun; readonly start: number; readonly writtenStart: number }[] = [];
  readonly #written: string;
  readonly #text: MergedText;

  constructor(runs: readonly PlacedRun[]) {
    let start = 0;
    let written = "";
    for (const run of runs) {
      this.#runs.push({ run, start, writtenStart: written.length });
      start += run.text.length;
      if ((run.views & OTHER) !== 0) written += run.text;
    }
    this.#written = written;
    this.#text = new MergedText(runs);
    this.joins = findJoins(this.#text, undefined, refuseUncompared).filter((join) => !isRepeatedEntry(join));
  }

  /** The lines or words that read the same on both sides, and differently after the merge. */
  equalChanges(unit: Unit): Change[] {
    return [...this.#text.passages(unit, COMPARED_CHARACTERS_MAX)].flatMap((offsets) => {
      const read = (view: number): Reading => this.#text.read(view, offsets);
      const sides = [read(ONE), read(OTHER)] as const;
      const merged = read(MERGED);
      return sides[0].text === sides[1].text && sides[0].text !== merged.text
        ? { base: read(BASE), sides, merged }
        : [];
    });
  }

  idAt(offset: number): Y.ID {
    const { run, start } = lastWhere(this.#runs, (one) => one.start <= offset)!;
    return offsetId(run.id, offset - start);
  }

  carriedAt(offset: number): PlacedRun["carried"] {
    return lastWhere(this.#runs, (one) => one.start <= offset)!.run.carried;
  }

  describe({ base, sides: [current, written], at }: Join): DisputedWord {
    const { line, column } = this.#lineAt(written.offsets[0] ?? at, written.text.length);
    // The sides are given without the spaces that they have in common.
    const lacksSpace = (edge: RegExp): boolean =>
      written.text !== "" && !edge.test(written.text) && !edge.test(current.text);
    const trimmed = lacksSpace(/^\s/) ? base.text.trimStart() : base.text;
    return {
      base: lacksSpace(/\s$/) ? trimmed.trimEnd() : trimmed,
      current: current.text,
      written: written.text,
      line,
      column,
    };
  }

  #lineAt(offset: number, length: number): Pick<DisputedWord, "line" | "column"> {
    const { run, start, writtenStart } = lastWhere(this.#runs, (one) => one.start <= offset)!;
    const at = writtenStart + ((run.views & OTHER) === 0 ? 0 : offset - start);
    const before = this.#written
      .slice(Math.max(0, at - DISPUTED_LINE_CHARACTERS_MAX), at)
      .split("\n")
      .at(-1)!;
    const [after] = this.#written.slice(at + length, at + length + DISPUTED_LINE_CHARACTERS_MAX).split("\n");
    return { line: before + this.#written.slice(at, at + length) + after!, column: before.length };
  }
}

function refuseUncompared(): never {
  throw staleBase(
    `the passages that both the write and a user have changed exceed ${COMPARED_CHARACTERS_MAX} characters`,
  );
}

/** A single word that is doubled, as in "not not", is no second entry. */
function isRepeatedEntry(join: Join): boolean {
  const { base, sides, merged } = join;
  const one = wordsOf(sides[0].text);
  const shown = wordsOf(merged.text);
  const added = one.length - wordsOf(base.text).length;
  const isTwice = shown.length === one.length + added && includesAll(one, shown);
  const isDoubled = added === 1 && one.some((word) => merged.text.includes(`${word} ${word}`));
  return isAddition(join) && String(one) === String(wordsOf(sides[1].text)) && isTwice && !isDoubled;
}

function isEqualCorrection(join: Join): boolean {
  return !isAddition(join) && join.sides[0].text === join.sides[1].text;
}

/** Whether the first side has kept the words of the base, and has more. */
function isAddition(change: Change): boolean {
  return hasMoreWords(change) && includesAll(wordsOf(change.sides[0].text), wordsOf(change.base.text));
}

function hasMoreWords({ base, sides: [one] }: Change): boolean {
  return wordsOf(one.text).length > wordsOf(base.text).length;
}

function includesAll(words: readonly string[], wanted: readonly string[]): boolean {
  const present = new Set(words);
  return wanted.every((word) => present.has(word));
}

/** Undoes one side's way of making the correction. Another peer may merge two writes in the opposite order. */
function keepOneSide(doc: Y.Doc, text: JoinedText, { base, sides, merged }: Change): void {
  const shown = new Set(merged.offsets);
  const old = new Set(base.offsets);
  // Different embeds read alike.
  const isEmbed = (offset: number): boolean => !(findItem(doc, text.idAt(offset))?.content instanceof Y.ContentString);
  if (merged.offsets.some((offset) => !old.has(offset) && isEmbed(offset))) return;
  const missingOf = ({ offsets }: Reading): number[] => offsets.filter((offset) => !shown.has(offset));
  const authorOf = ({ offsets }: Reading): number => {
    const inserted = offsets.find((offset) => !old.has(offset));
    return inserted === undefined ? 0 : text.idAt(inserted).client;
  };
  // Typing that follows a moved block may have been put beside another word.
  const isCarried = sides[0].offsets.some((offset) => text.carriedAt(offset) !== undefined);
  const [kept] = (isCarried ? [sides[1]] : sides).toSorted(
    (a, b) => missingOf(a).length - missingOf(b).length || authorOf(a) - authorOf(b),
  );
  const wanted = new Set(kept!.offsets);
  const surplus = merged.offsets.filter((offset) => !wanted.has(offset));
  for (const id of surplus.flatMap((offset) => [text.idAt(offset), text.carriedAt(offset)?.space ?? []].flat())) {
    const place = findItem(doc, id)?.deleted === false ? placeOf(doc, id) : undefined;
    place?.text.delete(place.index, 1);
  }
  for (const offset of missingOf(kept!)) {
    const place = placeOf(doc, text.idAt(offset));
    place?.text.insert(place.index, kept!.text[kept!.offsets.indexOf(offset)]!);
  }
}

/** Where a character is, or was until it was deleted. Undefined if its text is deleted. */
function placeOf(doc: Y.Doc, id: Y.ID): { readonly text: Y.Text; readonly index: number } | undefined {
  const item = findItem(doc, id);
  if (!(item?.parent instanceof Y.Text) || item.parent._item?.deleted === true) return undefined;
  return { text: item.parent, index: indexOf(item) + (item.deleted ? 0 : id.clock - item.id.clock) };
}
