/**
 * Looks for the words of a removed block in the text that has been written since. Nothing says which of the block's
 * deletions its copy lacks, so each word is tried as it read before each of them, and the longest match counts.
 */
import type { SharedType } from "../../model/items.ts";
import { countWhile } from "../../model/search.ts";
import { splitRuns } from "../../model/sequences.ts";
import { unitsOf } from "../../model/units.ts";
import type { Unit } from "../../model/units.ts";
import { isLetter } from "../../words/split-words.ts";

/** Positions in time are the indexes of updates in a replay. */
export interface OldCharacter {
  readonly text: string;
  readonly addedAt: number;
  /** Undefined if it was there until the block was removed. */
  readonly deletion: { readonly index: number; readonly user: string } | undefined;
}

/** A character of the copy that a user had deleted. */
export interface Returned {
  readonly unit: Unit;
  readonly user: string;
}

/** The characters that a text shows. */
export interface ShownText {
  readonly units: readonly Unit[];
  readonly text: string;
}

interface Match {
  readonly reading: readonly OldCharacter[];
  readonly start: number;
  /** The equal characters before and after the reading. */
  readonly context: number;
}

/** A copy needs this many characters that were not deleted, or else all that the block has. */
const EVIDENCE_CHARACTERS = 8;
/** The characters that are compared on each side of a word. */
const CONTEXT_CHARACTERS = 64;
/** The characters that are searched for the blocks of one update. Beyond that, no more is found. */
const SEARCHED_CHARACTERS_MAX = 200_000_000;

export function readShownText(type: SharedType): ShownText {
  const units = [...unitsOf(type)].filter(({ text }) => text !== "");
  return { units, text: units.map(({ text }) => text).join("") };
}

export class CopiedText {
  readonly #parts: readonly ShownText[];
  /** Has a line feed at its start, and after each part. */
  readonly #text: string;
  /** The offset of each part in that text. */
  readonly #starts: number[] = [];
  #searched = 0;

  constructor(parts: readonly ShownText[]) {
    let whole = "\n";
    for (const { text } of parts) {
      this.#starts.push(whole.length);
      whole += `${text}\n`;
    }
    this.#parts = parts;
    this.#text = whole;
  }

  /** `block` has a line feed at the end of each of its texts. */
  findReturned(block: readonly OldCharacter[]): Returned[] {
    const kept = `\n${textOf(block.filter(isKept))}`;
    if (kept.trim() === "") return [];
    const found: Returned[][] = [];
    let start = 1;
    for (const word of wordsOf(block)) {
      const length = word.filter(isKept).length;
      const before = kept.slice(Math.max(0, start - CONTEXT_CHARACTERS), start);
      const after = kept.slice(start + length, start + length + CONTEXT_CHARACTERS);
      const match = length < word.length ? this.#bestMatch(word, before, after) : undefined;
      if (match !== undefined && match.context + length >= Math.min(EVIDENCE_CHARACTERS, kept.trim().length))
        found.push(this.#returnedIn(match));
      start += length + 1;
    }
    return found.flat();
  }

  #bestMatch(word: readonly OldCharacter[], before: string, after: string): Match | undefined {
    const score = (match: Match | undefined): number => (match ? match.context + match.reading.length : -1);
    let best: Match | undefined;
    for (const reading of readingsOf(word)) {
      this.#searched += this.#text.length + word.length;
      if (this.#searched > SEARCHED_CHARACTERS_MAX) return undefined;
      for (const match of this.#matchesOf(reading, before, after)) if (score(match) > score(best)) best = match;
    }
    return best;
  }

  /** The other side may have added words at the ends of a line. Any other separator must be there. */
  *#matchesOf(reading: readonly OldCharacter[], before: string, after: string): Generator<Match> {
    const text = this.#text;
    const [head, tail] = [before.slice(-1), after.slice(0, 1)].map((separator) => separator.replace("\n", ""));
    const needle = head! + textOf(reading) + tail!;
    const [sought, skipped] = needle === "" ? ["\n", 1] : [needle, head!.length];
    for (let at = text.indexOf(sought); at >= 0; at = text.indexOf(sought, at + 1)) {
      const start = at + skipped;
      const end = start + reading.length;
      if (isLetter(text[start - 1]) || (after !== "" && isLetter(text[end]))) continue;
      let left = 0;
      while (left < before.length && before.at(-1 - left) === text[start - 1 - left]) left++;
      let right = 0;
      while (right < after.length && after[right] === text[end + right]) right++;
      yield { reading, start, context: left + right };
    }
  }

  #returnedIn({ reading, start }: Match): Returned[] {
    return reading.flatMap(({ deletion }, at) => {
      const unit = this.#unitAt(start + at);
      return unit === undefined || deletion === undefined ? [] : { unit, user: deletion.user };
    });
  }

  /** Undefined at the end of a part. */
  #unitAt(offset: number): Unit | undefined {
    const index = countWhile(this.#starts.length, (at) => this.#starts[at]! <= offset) - 1;
    return this.#parts[index]?.units[offset - this.#starts[index]!];
  }
}

/** Cuts at each character that is no letter and has stayed. */
function wordsOf(block: readonly OldCharacter[]): OldCharacter[][] {
  return splitRuns(block, (character) => isKept(character) && !isLetter(character.text));
}

/** The latest comes first. */
function* readingsOf(word: readonly OldCharacter[]): Generator<OldCharacter[]> {
  const changes = new Set(word.flatMap(({ addedAt, deletion }) => (deletion ? [addedAt, deletion.index] : [])));
  for (const time of [Infinity, ...[...changes].sort((left, right) => right - left)])
    yield word.filter(({ addedAt, deletion }) => deletion === undefined || (addedAt < time && time <= deletion.index));
}

function isKept({ deletion }: OldCharacter): boolean {
  return deletion === undefined;
}

function textOf(characters: readonly OldCharacter[]): string {
  return characters.map(({ text }) => text).join("");
}
