/**
 * Says what a word is, wherever a merge or a conflict is judged. `../diff/` has its own tokens, because the bytes of an edit
 * are a format.
 *
 * A number is one word with its sign and marks, as in "-2.5", "1 000", "2,50,000", "$20" and "2027-01-15".
 *
 * Scripts without spaces would need a dictionary, which differs between runtimes. There, and among symbols, a word is a
 * run of numerals or of changed characters.
 */

export interface Span {
  readonly start: number;
  readonly end: number;
}

/** A word, or any other character that is not a space. */
export interface Token {
  readonly text: string;
  readonly start: number;
}

/** A letter is all that is neither a space nor punctuation. */
export type Kind = "letter" | "punctuation" | "space";

/** Stands for a deleted character that the history no longer has. It counts as part of a word. */
export const UNKNOWN = "\uFFFD";
export const SENTENCE_END: RegExp = /[\n。！？]|[.!?]\S*\s/u;

const NUMERAL = /[〇零一二三四五六七八九十百千万萬億亿两兩半]/u;
const UNSPACED = /[\p{scx=Han}\p{scx=Hira}\p{scx=Kana}\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}\p{sc=Tibetan}]/u;
/** The class of a character is that of the first pattern which matches it. */
const CLASSES: readonly (readonly [name: string, pattern: RegExp])[] = [
  ["n", NUMERAL],
  ["0", /[\p{N}\uFFFD]/u],
  ["-", /[-−–－]/u],
  ["+", /[+±＋]/u],
  [".", /[.．٫]/u],
  [",", /[,，]/u],
  [":", /[:/：／٬]/u],
  ["_", / /u],
  ["~", /[\u00A0\u2007\u2009\u202F]/u],
  ["'", /['’]/u],
  ["$", /\p{Sc}/u],
  ["u", /\p{S}|\u200D|\uFE0F/u],
  ["a", /[\p{L}\p{M}_]/u],
];
const ASCII_CLASSES = Array.from({ length: 128 }, (_, code) => findClass(String.fromCharCode(code)));
/** The patterns from here on match classes. A plain space between groups of digits counts like a no-break space. */
const GROUP_SPACE = /(?<=(?<!0[.,:]?)0{1,3})_(?=000(?!0))/g;
/** A currency sign beside a number, with the space between them. Both get the class `c`. */
const CURRENCY = /(?<=0)[_~]?\$(?![-+]?\.?0)|\$[_~]?(?=[-+]?\.?0)/g;
/** `N` and `U` are changed characters of the classes `n` and `u`. */
const WORD =
  /(?:(?<![a0])[-+]{0,4}\.?(?=[0c]))?(?:[a0c]|(?<=0)[-.,:~'](?=[0c])|(?<=c)[-+]?\.?(?=0)|(?<=a)'(?=a))+|[nNU](?:(?<=[nN])[nN]|(?<=[NU])[NU])*/g;
/** Commas that group thousands or lakhs, or one that begins the decimals. Other commas separate the entries of a list. */
const NUMBER_WITH_COMMAS =
  /^[-+a]*(?:(?:0{1,3}(?:,000)*|0{1,3}(?:,00)+),000(?:\.0+)?|(?:0+|0{1,3}(?:[.~']000)+),0+)(?:a[a0]*|-[0,.]+)?$/;

/** `isChanged` tells whether an edit has added or removed the character at an offset. */
export function splitWords(text: string, isChanged: (offset: number) => boolean = () => false): Span[] {
  let classes = "";
  for (const character of text) classes += classOf(character).repeat(character.length);
  classes = classes
    .replaceAll(GROUP_SPACE, "~")
    .replaceAll(CURRENCY, (sign) => "c".repeat(sign.length))
    .replaceAll("$", "u")
    .replaceAll(/[nu]/g, (name, offset: number) => (isChanged(offset) ? name.toUpperCase() : name));
  return [...classes.matchAll(WORD)].flatMap(({ 0: word, index: start }) => {
    const end = start + word.length;
    if (!word.includes(",")) return { start, end };
    const hasMoreEntries =
      /[a0],$/.test(classes.slice(Math.max(0, start - 2), start)) || /^,[a0]/.test(classes.slice(end, end + 2));
    if (NUMBER_WITH_COMMAS.test(word.replaceAll("c", "")) && !hasMoreEntries) return { start, end };
    return [...word.matchAll(/[^,]+/g)].map(({ 0: entry, index }) => ({
      start: start + index,
      end: start + index + entry.length,
    }));
  });
}

/** Without punctuation and symbols. */
export function wordsOf(text: string): string[] {
  return tokensOf(text)
    .map((token) => token.text)
    .filter(isWord);
}

/** For comparing whole texts. In scripts without spaces, each character is a token. */
export function tokensOf(text: string): Token[] {
  const ends = new Map(splitWords(text).map(({ start, end }) => [start, end]));
  const tokens: Token[] = [];
  const visible = /\S/gu;
  for (let match = visible.exec(text); match !== null; match = visible.exec(text)) {
    visible.lastIndex = ends.get(match.index) ?? visible.lastIndex;
    tokens.push({ text: text.slice(match.index, visible.lastIndex), start: match.index });
  }
  return tokens;
}

/** False for punctuation, symbols and inline nodes. */
export function isWord(text: string): boolean {
  return /[\p{L}\p{N}]/u.test(text);
}

/** Whether a character forms one word with its neighbours. */
export function isLetter(character: string | undefined): boolean {
  return character !== undefined && "a0".includes(classOf(character));
}

export function kindOf(character: string): Kind {
  if (character.trim() === "") return "space";
  return /\p{P}/u.test(character) ? "punctuation" : "letter";
}

export function isNumber(word: string): boolean {
  return (
    /^[-−–+±]?(?:\p{Sc}\s?[-−–+]?)?\.?\p{N}/u.test(word) || [...word].every((character) => NUMERAL.test(character))
  );
}

/** Whether a text is written without spaces, so that nothing shows where its words end. */
export function isUnspaced(text: string): boolean {
  return text !== "" && [...text].every((character) => "u$".includes(classOf(character)));
}

function classOf(character: string): string {
  return ASCII_CLASSES[character.charCodeAt(0)] ?? findClass(character);
}

function findClass(character: string): string {
  const name = CLASSES.find(([, pattern]) => pattern.test(character))?.[0] ?? " ";
  return name === "a" && UNSPACED.test(character) && !/\p{sc=Inherited}/u.test(character) ? "u" : name;
}
