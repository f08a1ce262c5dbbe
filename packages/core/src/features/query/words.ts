/**
 * Splits text into the terms of the search index. The index, the search text and snippets all use these rules.
 *
 * 1. A word is a run of letters and digits with their marks. Case, accents and compatibility forms are ignored.
 * 2. Thai, Lao, Khmer and Burmese have no spaces, and are split with the dictionaries of `Intl.Segmenter`. Without
 *    those, each character is a word, so a search matches any sequence of characters.
 * 3. Chinese, Japanese and Korean are indexed as overlapping pairs of characters. A dictionary would miss names, parts
 *    of compounds, and Korean nouns that have a particle attached.
 *
 * Increase `PROJECTION_VERSION` when a change here gives other terms for the same text.
 */

export interface Word {
  /** UTF-16 offsets in the text. */
  readonly start: number;
  readonly end: number;
  readonly term: string;
  /** Set by rule 3: the first character of the term, and where it ends. The last term of a run has no second one. */
  readonly first?: { readonly term: string; readonly end: number };
}

export interface SearchTerm {
  readonly term: string;
  /** It matches every term that begins with it. Set for a single character of rule 3, and for an unfinished word. */
  readonly isPrefix: boolean;
  /** Set if this stands for all forms of a word: the form in the search text. */
  readonly typed?: SearchTerm;
}

/** An unbounded repetition can exhaust the stack of the regular expression engine. */
const WORD_LENGTH_MAX = 1_024;
/** Words this close to the place where a longer run was cut may be parts of one word. */
const CUT_MARGIN = 64;
/** Terms are joined in groups of this size, so that a large document does not keep a string for each. */
const TERMS_JOINED_MAX = 4_096;

/** The most letters that count as a word's ending, and the fewest that must remain without it. */
const ENDING_LETTERS_MAX = 3;
const STEM_LETTERS_MIN = 4;

const PAIRED = String.raw`[[\p{scx=Han}\p{scx=Hira}\p{scx=Kana}\p{scx=Hang}\p{sc=Bopo}\p{sc=Yi}]&&[\p{L}\p{Nl}\p{Radical}]]`;
const UNSPACED = String.raw`[[\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}]&&\p{L}]`;
/** The soft hyphen and the invisible joiners do not end a word (rule WB4 of Unicode Standard Annex 29). */
const ATTACHED = String.raw`[\p{M}\u00ad\u200c\u200d\u2060\ufeff]`;
/** Unicode counts two apostrophes and one emoji as letters. */
const LETTER = String.raw`[[\p{L}\p{Nd}\p{Nl}₀-₉]--${PAIRED}--${UNSPACED}--[ʻʼℹ]]`;
/** Decomposed Korean vowels and final consonants, and half-width voicing marks, belong to the character before. */
const TRAILING = String.raw`[${ATTACHED}\u1160-\u11ff\ud7b0-\ud7ff\uff9e\uff9f]`;
const WORD = [
  `${LETTER}[${LETTER}${ATTACHED}]{0,${WORD_LENGTH_MAX - 1}}`,
  `(${PAIRED}${TRAILING}{0,8})`,
  `(${UNSPACED}[${UNSPACED}${ATTACHED}]{0,${WORD_LENGTH_MAX - 1}})`,
  // Footnote numbers, fractions and private-use characters stand alone.
  String.raw`[\p{No}\p{Co}]`,
].join("|");
const WORDS = new RegExp(WORD, "gv");

/** Marks that writers may omit. The vowel signs of Indic scripts and the voicing marks of kana distinguish words. */
const IGNORED =
  /[[\p{M}&&[[\p{sc=Zinh}\p{sc=Cyrl}\p{sc=Hebr}\p{sc=Arab}\p{sc=Syrc}]--[\u3099\u309a]]]\p{DI}\u0640[\p{ASCII}--[A-Za-z0-9]]]/gv;

/** Letters that have no decomposition but are commonly typed as others, and interchangeable Arabic letters. */
const SPELLINGS: Readonly<Record<string, string>> = {
  ...{ æ: "ae", ð: "d", đ: "d", ħ: "h", ł: "l", ø: "o", œ: "oe", ŧ: "t", þ: "th", ς: "σ" },
  ...{ "\u0671": "\u0627", "\u0629": "\u0647", "\u0649": "\u064a", "\u06cc": "\u064a", "\u06a9": "\u0643" },
};
const RESPELLED = new RegExp(String.raw`[${Object.keys(SPELLINGS).join("")}[\p{Nd}--[0-9]]]`, "gv");

/** Text that only needs lower case: ASCII, and the common unaccented Cyrillic, kana, Chinese and Korean characters. */
const PLAIN = /^[A-Za-z0-9А-ИК-ик-я\u3041-\u3096\u30a1-\u30fc\u4e00-\u9fff\uac00-\ud7a3]*$/;

const CHARACTERS = new RegExp(`.${TRAILING}*`, "gv");

let segmenter: Intl.Segmenter | undefined;
let isSupported: boolean | undefined;

export function* wordsOf(text: string): Generator<Word> {
  let character: Word | undefined;
  for (let position = 0; ;) {
    WORDS.lastIndex = position;
    const match = WORDS.exec(text);
    if (character !== undefined && (match?.[1] === undefined || match.index > position)) {
      yield { ...character, first: character };
      character = undefined;
    }
    if (match === null) return;
    const { 0: found, 1: paired, 2: unspaced, index: start } = match;
    position = start + found.length;
    if (unspaced !== undefined) {
      position = yield* dictionaryWords(found, start);
      continue;
    }
    const word = { start, end: position, term: fold(found) };
    if (paired !== undefined) {
      if (character !== undefined)
        yield { start: character.start, end: position, term: character.term + word.term, first: character };
      character = word;
    } else if (word.term !== "") yield word;
  }
}

/** The input for FTS5's `ascii` tokenizer. It splits ASCII text by the same rules, so only the rest is rewritten. */
export function indexedText(text: string): string {
  const beyondAscii = /[\x80-\uffff][A-Za-z0-9\x80-\uffff]*/g;
  let [joined, position] = ["", 0];
  const parts: string[] = [];
  for (const { 0: found, index } of text.matchAll(beyondAscii)) {
    let start = index;
    while (start > position && /[A-Za-z0-9]/.test(text[start - 1]!)) start--;
    parts.push(text.slice(position, start));
    position = index + found.length;
    for (const { term } of wordsOf(text.slice(start, position)))
      if (parts.push(term) >= TERMS_JOINED_MAX) joined += `${parts.splice(0).join(" ")} `;
  }
  return `${joined}${parts.join(" ")} ${text.slice(position)}`;
}

/**
 * The phrases that a document must all contain. Each is a list of terms that must follow each other. With `typeahead`,
 * the last word is unfinished.
 */
export function phrasesOf(search: string, typeahead: boolean = false): SearchTerm[][] {
  const phrases = wholePhrasesOf(search);
  const last = typeahead ? phrases.at(-1) : undefined;
  const unfinished = last?.pop();
  if (unfinished !== undefined) last?.push({ ...unfinished, isPrefix: true });
  return phrases;
}

/**
 * Lets a word also match its other forms, by matching its beginning. This needs no knowledge of the language, and also
 * finds some unrelated words. Short words, and those with digits, stay as they are.
 */
export function withAnyEnding(typed: SearchTerm): SearchTerm {
  const letters = Array.from(typed.term);
  if (letters.length < STEM_LETTERS_MIN || /\p{N}/u.test(typed.term)) return typed;
  const stem = letters.slice(0, Math.max(STEM_LETTERS_MIN, letters.length - ENDING_LETTERS_MAX));
  return { term: stem.join(""), isPrefix: true, typed };
}

function wholePhrasesOf(search: string): SearchTerm[][] {
  return search.split(/[\s\0]+/).flatMap((passage) => {
    const phrases: SearchTerm[][] = [];
    let characters: string[] = [];
    const add = (terms: SearchTerm[], continues: boolean): void => {
      const last = phrases.at(-1);
      if (last !== undefined && (continues || isCounter(last.at(-1)!, terms[0]!))) last.push(...terms);
      else phrases.push(terms);
    };
    let followsWord = false;
    for (const { term, first } of wordsOf(passage)) {
      if (first === undefined) add([{ term, isPrefix: false }], followsWord);
      else characters.push(first.term);
      followsWord = first === undefined;
      if (first?.term !== term) continue;
      for (const word of splitCharacters(characters.join(""))) add(pairsOf(word), false);
      characters = [];
    }
    return phrases;
  });
}

/** Whether one term is a number and the other a single character, which belong together, as in 3月 or 第3章. */
function isCounter(one: SearchTerm, other: SearchTerm): boolean {
  return one.isPrefix !== other.isPrefix && /^\d+$/.test((one.isPrefix ? other : one).term);
}

/** Splits a run of rule 3 into words. Adjacent single characters stay together, because they are usually a name. */
function splitCharacters(run: string): string[][] {
  const words: string[][] = [];
  let followsSingle = false;
  for (const { segment } of segmentsOf(run)) {
    const characters = Array.from(wordsOf(segment), ({ first, term }) => first?.term ?? term);
    if (followsSingle && characters.length === 1) words.at(-1)?.push(...characters);
    else words.push(characters);
    followsSingle = characters.length === 1;
  }
  return words;
}

function pairsOf(characters: readonly string[]): SearchTerm[] {
  if (characters.length === 1) return [{ term: characters[0]!, isPrefix: true }];
  return characters.slice(1).map((second, index) => ({ term: characters[index] + second, isPrefix: false }));
}

/** Returns where to continue. If the run was cut at the length limit, its last words are left for the next one. */
function* dictionaryWords(run: string, offset: number): Generator<Word, number> {
  for (const { segment: found, index } of segmentsOf(run)) {
    const [start, end] = [offset + index, offset + index + found.length];
    if (run.length >= WORD_LENGTH_MAX && index > 0 && index + found.length > run.length - CUT_MARGIN) return start;
    const term = fold(found);
    if (term !== "") yield { start, end, term };
  }
  return offset + run.length;
}

/** The locale is fixed so that every peer gives the same results. The script selects the dictionary. */
function segmentsOf(text: string): Iterable<{ readonly segment: string; readonly index: number }> {
  if (hasDictionaries()) return (segmenter ??= new Intl.Segmenter("en", { granularity: "word" })).segment(text);
  return Array.from(text.matchAll(CHARACTERS), ({ 0: segment, index }) => ({ segment, index }));
}

/** A Node.js that is built with small ICU, as on Fedora and RHEL, has the segmenter, but crashes when it is used. */
export function hasDictionaries(): boolean {
  return (isSupported ??= Intl.Segmenter.supportedLocalesOf("th").length > 0);
}

function fold(word: string): string {
  if (PLAIN.test(word)) return word.toLowerCase();
  // Going through upper case also unifies letters such as ß and ss, or ı and i.
  const caseless = word.normalize("NFKD").replaceAll(IGNORED, "").toLowerCase().toUpperCase().toLowerCase();
  return caseless.replaceAll(RESPELLED, (letter) => SPELLINGS[letter] ?? digitValue(letter)).normalize("NFC");
}

/** Unicode encodes the digits of each script in order, from zero to nine. */
function digitValue(digit: string): string {
  const code = digit.codePointAt(0)!;
  let before = 0;
  while (/\p{Nd}/u.test(String.fromCodePoint(code - before - 1))) before++;
  return String(before % 10);
}
