/**
 * Search snippets: a short excerpt around the matching words, with their positions instead of markup.
 *
 * FTS5's own `snippet` takes time quadratic in the number of matches in a document, and marks them with strings that a
 * document could also contain. This takes one pass.
 */
import type { SearchResult } from "../../api/search.ts";
import { SNIPPET_LENGTH } from "./query-limits.ts";
import { wordsOf } from "./words.ts";
import type { SearchTerm } from "./words.ts";

/** What a search covers besides a document's text. */
export interface Surroundings {
  readonly before: string;
  readonly after: string;
}

interface Match {
  readonly start: number;
  readonly end: number;
  readonly word: string;
}

interface Wanted {
  readonly terms: ReadonlySet<string>;
  /** Those of them that also match the words that begin with them. */
  readonly beginnings: readonly string[];
}

interface Passage {
  /** The text that it is a part of. */
  readonly text: string;
  readonly start: number;
  /** How many distinct words of the search it has. */
  readonly words: number;
}

const ELLIPSIS = "…";
/** How much text is shown before the first match. */
const LEAD_LENGTH = SNIPPET_LENGTH / 5;

/** The surroundings are shown only if that shows more of the words. */
export function snippetOf(
  content: string,
  terms: readonly SearchTerm[],
  surroundings: Surroundings = { before: "", after: "" },
): Pick<SearchResult, "snippet" | "highlights"> {
  const wanted = {
    terms: new Set(terms.map(({ term }) => term)),
    beginnings: terms.filter(({ isPrefix }) => isPrefix).map(({ term }) => term),
  };
  const { text, start: first } = choosePassage(content, surroundings, wanted);
  const start = first <= LEAD_LENGTH ? 0 : wordStart(text, first - LEAD_LENGTH, first);
  const end = wordEnd(text, start + SNIPPET_LENGTH);
  const excerpt = text
    .slice(start, end)
    .replaceAll(/[\s\p{Cc}]+/gu, " ")
    .trim()
    .toWellFormed();
  const snippet = (start > 0 ? ELLIPSIS : "") + excerpt + (end < text.length ? ELLIPSIS : "");
  return { snippet, highlights: highlightsIn(snippet, wanted) };
}

function choosePassage(text: string, { before, after }: Surroundings, wanted: Wanted): Passage {
  const inText = bestPassage(text, wanted);
  if (inText.words === wanted.terms.size || bestPassage(`${before}\n${after}`, wanted).words === 0) return inText;
  const anywhere = bestPassage(`${before}\n${text}\n${after}`.trim(), wanted);
  return anywhere.words > inText.words ? anywhere : inText;
}

/** The first passage with the most distinct query words. */
function bestPassage(text: string, wanted: Wanted): Passage {
  /** The latest position of each word that is within reach. Reinserting keeps the map ordered by position. */
  const latest = new Map<string, number>();
  let best = { words: 0, start: 0 };
  for (const { start, end, word } of matchesIn(text, wanted)) {
    for (const [other, at] of latest)
      if (other === word || end - at > SNIPPET_LENGTH - LEAD_LENGTH) latest.delete(other);
    latest.set(word, start);
    if (latest.size > best.words) best = { words: latest.size, start: Math.min(...latest.values()) };
    if (best.words === wanted.terms.size) break;
  }
  return { text, ...best };
}

function* matchesIn(text: string, { terms, beginnings }: Wanted): Generator<Match> {
  for (const { start, end, term, first } of wordsOf(text)) {
    if (first !== undefined && first.term !== term && terms.has(first.term))
      yield { start, end: first.end, word: first.term };
    if (terms.has(term)) yield { start, end, word: term };
    else if (first === undefined) for (const word of beginnings) if (term.startsWith(word)) yield { start, end, word };
  }
}

/** Merges the overlapping pairs of a Chinese, Japanese or Korean word. */
function highlightsIn(snippet: string, wanted: Wanted): SearchResult["highlights"] {
  const highlights: { start: number; end: number }[] = [];
  for (const { start, end } of matchesIn(snippet, wanted)) {
    const last = highlights.at(-1);
    if (last !== undefined && start < last.end) last.end = Math.max(last.end, end);
    else highlights.push({ start, end });
  }
  return highlights;
}

/** The position after the first space or full-width punctuation from `from` on, or `limit` if there is none before it. */
function wordStart(text: string, from: number, limit: number): number {
  const space = text.slice(from, limit).search(/[\s、。，；！？]/);
  return space === -1 ? limit : from + space + 1;
}

/** The position of a space shortly before `limit`, or else the last character boundary. */
function wordEnd(text: string, limit: number): number {
  if (limit >= text.length) return text.length;
  const from = limit - LEAD_LENGTH;
  const space = text.slice(from, limit + 1).search(/\s\S*$/);
  if (space !== -1) return from + space;
  return text.codePointAt(limit - 1)! > 0xffff ? limit - 1 : limit;
}
