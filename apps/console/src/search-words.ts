/** The words of a search, and where a text has them. Case and accents are ignored, as by `fold` in the peer's SQL. */
import { foldField } from "@yarrow/content/where";
import { InputError, isDecimal } from "./values.ts";

/** The folded spellings of a word or phrase. A text must contain one of them. */
export type Word = readonly string[];

interface Span {
  readonly start: number;
  end: number;
}

const WORDS_MAX = 10;
/** The characters that an excerpt shows before its first match, and from there on. */
const LEAD_CHARACTERS = 30;
const EXCERPT_CHARACTERS = 120;
/** Phones replace straight quotes with curly ones. */
const PHRASE_OR_WORD = /["“„]([^"“”]*)["“”]?|\S+/g;
/** A user types `Müller, Ann` or `town: Ulm`, although no value has that comma or colon. */
const PUNCTUATION = /^[(¿¡](?=[\p{L}\p{N}])|(?<=[^,.:!?)、。])[,.:!?)、。]+$/gu;
/** JSON has the price 4.50 as 4.5, 5e-5 as 0.00005, and 0.0000001 as 1e-7. Leading zeros stay, because 007 is a code. */
const RESPELLED = /\.\d*0$|e|^-?0?\.0{6}|^-?[1-9]\d{21}/;

export function fold(text: string): string {
  return foldField(text) as string;
}

/** Quotes keep a phrase together. Throws an {@link InputError}. */
export function wordsOf(search: string): Word[] {
  const typed = Array.from(
    search.matchAll(PHRASE_OR_WORD),
    ([word, phrase]) => phrase ?? word.replaceAll(PUNCTUATION, ""),
  );
  const words = [...new Set(typed.map(fold))].filter((word) => word !== "");
  if (words.length > WORDS_MAX) throw new InputError(`Search for at most ${WORDS_MAX} words, or put them in "quotes".`);
  return words.map((word) => (isDecimal(word) && RESPELLED.test(word) ? [word, String(Number(word))] : [word]));
}

export function isIn(folded: string, word: Word): boolean {
  return word.some((spelling) => folded.includes(spelling));
}

/** The parts of a text that match, in order and without overlaps. */
export function spansOf(text: string, words: readonly Word[]): Span[] {
  if (words.length === 0) return [];
  // Folding changes lengths: ß becomes two letters, and a combining accent none.
  const parts = text.split("").map(fold);
  const origins = parts.flatMap((part, index) => Array<number>(part.length).fill(index));
  const folded = parts.join("");
  const found: Span[] = [];
  for (const spelling of words.flat())
    for (let at = folded.indexOf(spelling); at !== -1; at = folded.indexOf(spelling, at + spelling.length)) {
      const after = at + spelling.length;
      found.push({ start: origins[at]!, end: Math.max(origins[after] ?? text.length, origins[after - 1]! + 1) });
    }
  const spans: Span[] = [];
  for (const span of found.sort((one, other) => one.start - other.start)) {
    const last = spans.at(-1);
    if (last === undefined || span.start > last.end) spans.push(span);
    else last.end = Math.max(last.end, span.end);
  }
  return spans;
}

/** One line around the first match, or "" if there is none. */
export function excerptOf(text: string, words: readonly Word[]): string {
  const [first] = spansOf(text, words);
  if (first === undefined) return "";
  const start = Math.max(0, first.start - LEAD_CHARACTERS);
  const end = first.start + EXCERPT_CHARACTERS;
  // A cut can leave half of a surrogate pair.
  const line = text
    .slice(start, end)
    .replaceAll(/\p{Cs}/gu, "")
    .replaceAll(/\s+/g, " ");
  return `${start > 0 ? "…" : ""}${line}${end < text.length ? "…" : ""}`;
}
