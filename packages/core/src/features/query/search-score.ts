/**
 * Scores the documents that a search has found: BM25 for the text, plus a bonus for the better of two titles.
 * Attributes, such as the address of a link, count only for a word that the text lacks.
 *
 * FTS5's `rank` is not used. That score depends on how many documents of the whole index contain each word, so a tenant
 * could work out from it which words other tenants use. Everything here is counted within the prefix.
 */
import type { SearchFields } from "./search-fields.ts";
import type { SearchTerm } from "./words.ts";

export interface Candidate extends Pick<SearchFields, "nameTerms" | "titleTerms"> {
  readonly id: number;
  /** The size of the text, which stands for its length in words. */
  readonly bytes: number;
  score: number;
}

export interface ScoredSearch {
  readonly terms: readonly SearchTerm[];
  /** One word can have several terms, as `e-mail` has. */
  readonly isOneWord: boolean;
}

export interface Statistics {
  /** The number of documents within the prefix. */
  readonly documents: number;
  readonly countsOf: (term: SearchTerm) => TermCounts;
}

/** How often documents have a term, by id. Documents without it are absent. */
interface TermCounts {
  /** For all documents within the prefix, including their attributes. */
  readonly everywhere: ReadonlyMap<number, number>;
  /** For the candidates only. */
  readonly inAttributes: ReadonlyMap<number, number>;
}

interface RatedTerm extends SearchTerm {
  readonly rarity: number;
}

/** BM25's usual parameters: how fast repetitions stop counting, and how much a document's length counts. */
const K1 = 1.2;
const B = 0.75;
/** A title that equals the search counts this many times its words' rarity. No text can count more than K1 + 1 times. */
const TITLE_WEIGHT = 6;
/** The end of the name counts less, because pages in different folders share names such as `overview`. */
const NAME_SHARE = 0.8;
/** What a word counts if it has another ending than the one that was typed. */
const OTHER_FORM_SHARE = 0.7;
/** What a word counts if only attributes have it, however often. A page can have dozens of links to one site. */
const ATTRIBUTE_SHARE = 0.5;
/**
 * How much the missing words of a loose search cost. Lower: one word in a short title beats all words in a text. Higher,
 * or sorting by their number: a long page with a common word beats the page whose title has all the others.
 */
const COVERAGE_POWER = 3;

/** Sets the score of each candidate. For a single word, those that have it only in attributes come last. */
export function scoreCandidates(
  candidates: readonly Candidate[],
  { terms, isOneWord }: ScoredSearch,
  { documents, countsOf }: Statistics,
): void {
  const averageBytes = candidates.reduce((sum, { bytes }) => sum + bytes, 0) / candidates.length || 1;
  const matchedTerms = new Uint16Array(candidates.length);
  const rated: RatedTerm[] = [];
  const onlyInAttributes = new Set<Candidate>();
  for (const term of new Map(terms.map((each) => [(each.typed ?? each).term, each])).values()) {
    const counts = countsOf(term);
    const typedCounts = term.typed === undefined ? counts : countsOf(term.typed);
    const { size } = counts.everywhere;
    const rarity = Math.log(1 + (documents - size + 0.5) / (size + 0.5));
    rated.push({ ...term, rarity });
    candidates.forEach((candidate, index) => {
      if (!counts.everywhere.has(candidate.id)) return;
      const all = countInText(counts, candidate);
      const typed = countInText(typedCounts, candidate);
      const count = all === 0 ? ATTRIBUTE_SHARE : typed + OTHER_FORM_SHARE * (all - typed);
      if (all === 0 && !isInName(term, candidate)) onlyInAttributes.add(candidate);
      candidate.score += (rarity * count * (K1 + 1)) / (count + K1 * (1 - B + (B * candidate.bytes) / averageBytes));
      matchedTerms[index]!++;
    });
  }
  candidates.forEach((candidate, index) => {
    const titleScore = Math.max(
      scoreTitle(candidate.titleTerms, rated),
      NAME_SHARE * scoreTitle(candidate.nameTerms, rated),
    );
    // Only a loose search finds documents that lack some of the terms.
    const coverage = matchedTerms[index]! / rated.length;
    candidate.score = (candidate.score + TITLE_WEIGHT * titleScore) * coverage ** COVERAGE_POWER;
  });
  // Among several words, a caption that has them all can be the best match.
  if (isOneWord) rankLast(onlyInAttributes, candidates);
}

function countInText({ everywhere, inAttributes }: TermCounts, { id }: Candidate): number {
  return (everywhere.get(id) ?? 0) - (inAttributes.get(id) ?? 0);
}

function isInName(term: SearchTerm, { nameTerms }: Candidate): boolean {
  return nameTerms.split(" ").some((word) => matches(word, term));
}

/** Scales these scores to below all others. No fixed weight could do that, because a long text scores close to zero. */
function rankLast(last: ReadonlySet<Candidate>, candidates: readonly Candidate[]): void {
  let highestOfLast = 0;
  let lowestOfOthers = Infinity;
  for (const candidate of candidates) {
    if (last.has(candidate)) highestOfLast = Math.max(highestOfLast, candidate.score);
    else lowestOfOthers = Math.min(lowestOfOthers, candidate.score);
  }
  if (highestOfLast < lowestOfOthers) return;
  for (const candidate of last) candidate.score *= (ATTRIBUTE_SHARE * lowestOfOthers) / highestOfLast;
}

/** The rarity of the search's words that the title has, times the share of the title that they make up. */
function scoreTitle(title: string, terms: readonly RatedTerm[]): number {
  const present = terms.filter(({ term }) => title.includes(term));
  if (present.length === 0) return 0;
  const words = title.split(" ");
  let sum = 0;
  for (const term of present) {
    if (words.some((word) => matches(word, term.typed ?? term))) sum += term.rarity;
    else if (words.some((word) => matches(word, term))) sum += OTHER_FORM_SHARE * term.rarity;
  }
  const matching = words.filter((word) => present.some((term) => matches(word, term)));
  return (sum * matching.length) / words.length;
}

function matches(word: string, { term, isPrefix }: SearchTerm): boolean {
  return isPrefix ? word.startsWith(term) : word === term;
}
