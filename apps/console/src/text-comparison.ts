/** Compares two texts word by word. */
import { matchEqual } from "@yarrow/content/align-keys";

/** A part that both texts have, or the two parts in which they differ. One of those may be empty. */
export type Stretch = string | readonly [current: string, wanted: string];

/** Scripts without spaces between words are compared by character. */
const LETTER = String.raw`(?:(?![\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Thai}])[\p{L}\p{N}\p{M}])`;
/** So is a longer word, such as a hash, because marking all of it would hide where it differs. */
const WORD_LETTERS_MAX = 30;
const WORD = `(?<!${LETTER})${LETTER}{1,${WORD_LETTERS_MAX}}(?!${LETTER})`;
const CHARACTER = String.raw`\p{RI}{2}|.(?:\p{M}|\p{Emoji_Modifier}|\u200d\p{Extended_Pictographic})*`;
const TOKEN = new RegExp(`${WORD}|${CHARACTER}`, "gsu");

/** Joining each side of the result gives the two texts. */
export function compareTexts(current: string, wanted: string): Stretch[] {
  const left = current.match(TOKEN) ?? [];
  const right = wanted.match(TOKEN) ?? [];
  const stretches: Stretch[] = [];
  let shared = "";
  let from = 0;
  let to = 0;
  for (const [nextFrom, nextTo] of [...matchEqual(left, right), [left.length, right.length] as const]) {
    if (nextFrom > from || nextTo > to) {
      const removed = left.slice(from, nextFrom).join("");
      const added = right.slice(to, nextTo).join("");
      const last = stretches.at(-1);
      // Changed words that follow each other read better as one change.
      if (shared === " " && last !== undefined)
        stretches.splice(-1, 1, [`${last[0]} ${removed}`, `${last[1]} ${added}`]);
      else stretches.push(shared, [removed, added]);
      shared = "";
    }
    shared += left[nextFrom] ?? "";
    from = nextFrom + 1;
    to = nextTo + 1;
  }
  return [...stretches, shared].filter((stretch) => stretch !== "");
}

const SYMBOLS: Readonly<Record<string, string>> = { " ": "␣", "\t": "⇥", "\r": "␍", "\n": "↵\n" };
/** All white space and invisible characters, except a single space between words and the joiner within an emoji. */
const INVISIBLE = String.raw`(?<!\S) | (?!\S)|[^\S ]|(?!\u200d\p{Extended_Pictographic}|\ufe0f)[\p{Cc}\p{Cf}\p{DI}]`;
/** In a Latin word, a separate accent or a Cyrillic letter can look exactly like the usual character. */
const LOOK_ALIKE = String.raw`(?<=\p{sc=Latin})[\p{M}\p{sc=Cyrillic}]|\p{sc=Cyrillic}(?=\p{sc=Latin})`;
const HIDDEN = new RegExp(`${INVISIBLE}|${LOOK_ALIKE}`, "gu");

/** Replaces the characters that a reader could not see or tell apart with symbols or escapes. */
export function revealInvisible(text: string): string {
  return text.replaceAll(
    HIDDEN,
    (found) => SYMBOLS[found] ?? `\\u${found.codePointAt(0)!.toString(16).padStart(4, "0")}`,
  );
}
