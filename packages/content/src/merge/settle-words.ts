/** Applies the rule about words to a merged write. Equal corrections count once, and any other join refuses the write. */
import type { DisputedWord } from "@yarrow/protocol";
import * as Y from "yjs";
import { staleBase } from "../base.ts";
import { COMPARED_CHARACTERS_MAX, DISPUTED_LINE_CHARACTERS_MAX } from "../limits.ts";
import { findItem, indexOf, offsetId } from "../model/items.ts";
import { lastWhere } from "../model/search.ts";
import { findJoins } from "../words/find-joins.ts";
import type { Join } from "../words/find-joins.ts";
import { OTHER } from "../words/stretches.ts";
import type { Reading } from "../words/stretches.ts";
import type { MergedTexts, PlacedRun } from "./merged-text.ts";
import { wordsOf } from "./retyped-words.ts";

/** Returns the words that stay joined. */
export function settleWords(transaction: Y.Transaction, texts: MergedTexts): DisputedWord[] {
  const read = (): JoinedText[] => texts.readIn(transaction).map((runs) => new JoinedText(runs));
  const found = read();
  const repairs = found.flatMap((text) => text.joins.filter(isEqualCorrection).map((join) => ({ text, join })));
  for (const { text, join } of repairs) keepOneSide(transaction.doc, text, join);
  return (repairs.length > 0 ? read() : found).flatMap((text) => text.joins.map((join) => text.describe(join)));
}

class JoinedText {
  readonly joins: readonly Join[];
  /** Each run with its offset among all runs, and in the write's text. */
  readonly #runs: { readonly run: PlacedRun; readonly start: number; readonly writtenStart: number }[] = [];
  readonly #written: string;

  constructor(runs: readonly PlacedRun[]) {
    let start = 0;
    let written = "";
    for (const run of runs) {
      this.#runs.push({ run, start, writtenStart: written.length });
      start += run.text.length;
      if ((run.views & OTHER) !== 0) written += run.text;
    }
    this.#written = written;
    this.joins = findJoins(runs, undefined, refuseUncompared).filter((join) => !isRepeatedEntry(join));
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

/** Two orders of coffee are two; see `counts-once.ts`. That does not hold for a word that is doubled, as in "not not". */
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

/** Whether the first side has kept the words of the base. Text in a script without spaces has no words of its own. */
function isAddition({ base, sides: [one] }: Join): boolean {
  const old = wordsOf(base.text);
  const own = wordsOf(one.text);
  if (old.length === 0) return !/[^\s\p{P}]/u.test(base.text);
  return own.length > old.length && includesAll(own, old);
}

function includesAll(words: readonly string[], wanted: readonly string[]): boolean {
  const present = new Set(words);
  return wanted.every((word) => present.has(word));
}

/** Undoes one side's way of making the correction. Another peer may merge two writes in the opposite order. */
function keepOneSide(doc: Y.Doc, text: JoinedText, { base, sides, merged }: Join): void {
  const shown = new Set(merged.offsets);
  const missingOf = ({ offsets }: Reading): number[] => offsets.filter((offset) => !shown.has(offset));
  const authorOf = ({ offsets }: Reading): number => {
    const inserted = offsets.find((offset) => !base.offsets.includes(offset));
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
