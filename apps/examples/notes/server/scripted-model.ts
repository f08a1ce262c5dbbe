/** A script in place of a language model: it knows nine misspellings, and produces its answer word by word. */
import { setTimeout as pause } from "node:timers/promises";

/** The script is deliberately slow, so that you can watch it and type meanwhile. */
const WORD_MS = 80;

const SPELLINGS = new Map([
  ["teh", "the"],
  ["recieve", "receive"],
  ["seperate", "separate"],
  ["definately", "definitely"],
  ["untill", "until"],
  ["occured", "occurred"],
  ["tommorow", "tomorrow"],
  ["becuase", "because"],
  ["wich", "which"],
]);

/** Code, link targets and URLs, which must not be corrected, or else a word. */
const VERBATIM_OR_WORD = /(`+)[^]*?\1|\]\([^)\n]*\)|\bhttps?:\S+|\p{L}+/gu;

/** A passage ends with its line, or after this many words, because it is sent as part of a URL. */
const PASSAGE_WORDS_MAX = 30;

interface Suggestion {
  /** Markdown that occurs exactly once after the earlier suggestions have been applied. */
  readonly find: string;
  readonly replace: AsyncIterable<string>;
}

export interface Answer {
  /** One line for each corrected word, for the reviewer. */
  readonly corrections: readonly string[];
  readonly suggestions: Iterable<Suggestion>;
}

export function askModel(markdown: string): Answer {
  const corrections: string[] = [];
  const corrected = markdown.replace(VERBATIM_OR_WORD, (found) => {
    const spelling = SPELLINGS.get(found.toLowerCase());
    if (spelling === undefined) return found;
    // Keep a capital first letter.
    const word = found.charAt(0) + spelling.slice(1);
    corrections.push(`${found} → ${word}`);
    return word;
  });
  return { corrections, suggestions: suggest(wordsOf(markdown), wordsOf(corrected)) };
}

/** Corrections change no spaces, so both lists have the same length. */
function* suggest(words: string[], corrected: readonly string[]): Iterable<Suggestion> {
  for (let index = 0; index < words.length; index++) {
    if (words[index] === corrected[index]) continue;
    let [start, end] = [index, index + 1];
    while (end - start < PASSAGE_WORDS_MAX && words[end]?.includes("\n") === false) end++;
    const text = words.join("");
    const passage = (): string => words.slice(start, end).join("").trim();
    while (text.indexOf(passage()) !== text.lastIndexOf(passage())) [start, end] = [Math.max(0, start - 1), end + 1];
    const replacement = corrected.slice(start, end);
    yield { find: passage(), replace: slowly(wordsOf(replacement.join("").trim())) };
    words.splice(start, replacement.length, ...replacement);
  }
}

/** Each word keeps the spaces before it. */
function wordsOf(text: string): string[] {
  return text.match(/\s*\S+/g) ?? [];
}

async function* slowly(words: readonly string[]): AsyncIterable<string> {
  for (const word of words) yield await pause(WORD_MS, word);
}
