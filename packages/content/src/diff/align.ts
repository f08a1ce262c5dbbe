/**
 * Decides which old elements of a list correspond to which new ones, wherever they have moved. The evidence is used in
 * order of strength, so an element is never rewritten into another while a better counterpart exists elsewhere:
 *
 * 1. equal content that occurs once;
 * 2. mostly the same words, anywhere in the list;
 * 3. equal content that is repeated, by its neighbours;
 * 4. some of the same words, in the same place;
 * 5. one element in place of one other, unless it is a record.
 */
import { Matching, fillGaps, matchEqual } from "./align-keys.ts";
import type { Gap, Pair } from "./align-keys.ts";
import { COMPARISONS_MAX, HOLDERS_MAX, MOVED_SHARE, PROSE_SHARE, RECORD_SHARE, SAMPLE_MAX } from "../thresholds.ts";

/** What similarity is judged by. */
export interface Features {
  /** Only elements of the same kind are paired. */
  readonly kind: string;
  /** Each word with its weight. */
  readonly words: ReadonlyMap<string, number>;
  /** A row, a task or an object. It holds data about one subject, which must not pass to another. */
  readonly isRecord: boolean;
}

export interface Alignment {
  /** For each new element, the index of the old one, or -1. */
  readonly sources: ArrayLike<number>;
  /** The pairs that keep their order. Every other pair is a move. */
  readonly inOrder: readonly Pair[];
}

export function align<T>(
  old: readonly T[],
  wanted: readonly T[],
  keyOf: (element: T) => string,
  featuresOf: (element: T) => Features,
): Alignment {
  const [oldKeys, wantedKeys] = [old.map(keyOf), wanted.map(keyOf)];
  const matching = new Matching(oldKeys, wantedKeys);
  const { targets, sources } = matching;
  matching.addUnique(1);
  if (!targets.includes(-1) || !sources.includes(-1)) return { sources, inOrder: matching.inOrder() };
  const all = { from: 0, fromEnd: old.length, to: 0, toEnd: wanted.length };
  const unmatched = ({ from, fromEnd, to, toEnd }: Gap) =>
    [free(targets, from, fromEnd), free(sources, to, toEnd)] as const;
  const inGaps = (fill: (gap: Gap) => void): void => fillGaps(all, matching.inOrder(), [], fill);

  const [inOld, inWanted] = [new Set(oldKeys), new Set(wantedKeys)];
  const [freeOld, freeWanted] = unmatched(all);
  const gone = freeOld.filter((from) => !inWanted.has(oldKeys[from] ?? ""));
  const added = freeWanted.filter((to) => !inOld.has(wantedKeys[to] ?? ""));
  const unchanged = old.filter((_, from) => inWanted.has(oldKeys[from] ?? "")).slice(0, SAMPLE_MAX);
  const similarity = new Similarity(old, wanted, featuresOf, [gone, added, unchanged]);
  for (const [from, to] of similarity.anywhere(gone, added)) matching.add(from, to);

  const addEqual = (gap: Gap): void => {
    const [left, right] = unmatched(gap);
    const keys = (indexes: number[], from: string[]): string[] => indexes.map((index) => from[index] ?? "");
    for (const [from, to] of matchEqual(keys(left, oldKeys), keys(right, wantedKeys)))
      matching.add(left[from] ?? -1, right[to] ?? -1);
  };
  matching.extend();
  inGaps(addEqual);
  addEqual(all);

  inGaps((gap) => {
    for (const [from, to] of similarity.inPlace(...unmatched(gap))) matching.add(from, to);
  });
  inGaps(({ from, fromEnd, to, toEnd }) => {
    if (fromEnd - from === 1 && toEnd - to === 1 && similarity.mayReplace(from, to)) matching.add(from, to);
  });
  return { sources, inOrder: matching.inOrder() };
}

function free(partners: Int32Array, start: number, end: number): number[] {
  const indexes: number[] = [];
  for (let index = start; index < end; index++) if (partners[index] === -1) indexes.push(index);
  return indexes;
}

/** Features in a compact form, because a write may change a hundred thousand elements. */
interface Profile extends Omit<Features, "words"> {
  /** The numbers of the words, in ascending order, and the weight of each. */
  readonly words: readonly number[];
  readonly weights: readonly number[];
}

/** The changed old indexes, the changed new indexes, and some unchanged elements. */
type Population<T> = readonly [readonly number[], readonly number[], readonly T[]];

class Similarity<T> {
  readonly #old: (index: number) => Profile;
  readonly #wanted: (index: number) => Profile;
  readonly #numbers = new Map<string, number>();
  /** For each word, how many elements on one side have it. A word that every row has says little about any of them. */
  readonly #holders: () => readonly number[];

  /** Nothing is computed until two elements are compared. */
  constructor(
    old: readonly T[],
    wanted: readonly T[],
    featuresOf: (element: T) => Features,
    [gone, added, unchanged]: Population<T>,
  ) {
    const profileOf = (element: T): Profile => this.#profile(featuresOf(element));
    this.#old = cached((index) => profileOf(old[index] as T));
    this.#wanted = cached((index) => profileOf(wanted[index] as T));
    const holders = cached(() => {
      const sample = unchanged.map(profileOf);
      const sides = [gone.map((from) => this.#old(from)), added.map((to) => this.#wanted(to))];
      const [left, right] = sides.map((side) => countWords([...side, ...sample], this.#numbers.size));
      return left!.map((count, word) => Math.max(1, count, right![word]!));
    });
    this.#holders = () => holders(0);
  }

  /** Pairs that share most of their words, best first. An index may occur in several. */
  anywhere(old: readonly number[], wanted: readonly number[]): Pair[] {
    if (old.length === 0 || wanted.length === 0) return [];
    const candidates = old.length * wanted.length > COMPARISONS_MAX ? this.#byRareWords(wanted) : () => wanted;
    const found: { readonly pair: Pair; readonly score: number }[] = [];
    for (const from of old) {
      for (const to of candidates(from)) {
        const { common, totals } = this.#compare(from, to);
        const score = (2 * common) / (totals[0] + totals[1]);
        if (score > MOVED_SHARE) found.push({ pair: [from, to], score });
      }
    }
    const distance = ([from, to]: Pair): number => Math.abs(from - to);
    found.sort((left, right) => right.score - left.score || distance(left.pair) - distance(right.pair));
    return found.map(({ pair }) => pair);
  }

  /** Related pairs in order. Large lists are cut into equal slices, which are compared separately. */
  inPlace(old: readonly number[], wanted: readonly number[]): Pair[] {
    const slices = Math.min(
      old.length,
      wanted.length,
      Math.ceil(Math.max(old.length, wanted.length) / Math.sqrt(COMPARISONS_MAX)),
    );
    const cut = (list: readonly number[], slice: number): number[] =>
      list.slice(Math.floor((list.length * slice) / slices), Math.floor((list.length * (slice + 1)) / slices));
    return Array.from({ length: slices }, (_, slice) => this.#bestPairs(cut(old, slice), cut(wanted, slice))).flat();
  }

  mayReplace(from: number, to: number): boolean {
    const [left, right] = [this.#old(from), this.#wanted(to)];
    return left.kind === right.kind && !left.isRecord && !right.isRecord;
  }

  #profile({ kind, isRecord, words }: Features): Profile {
    const numbered = [...words].map(([word, weight]) => {
      if (!this.#numbers.has(word)) this.#numbers.set(word, this.#numbers.size);
      return [this.#numbers.get(word)!, weight] as const;
    });
    numbered.sort(([left], [right]) => left - right);
    return { kind, isRecord, words: numbered.map(([word]) => word), weights: numbered.map(([, weight]) => weight) };
  }

  /** The weight that two elements have in common, and the weight of each. */
  #compare(from: number, to: number): { readonly common: number; readonly totals: readonly [number, number] } {
    const [left, right, holders] = [this.#old(from), this.#wanted(to), this.#holders()];
    if (left.kind !== right.kind) return { common: 0, totals: [1, 1] };
    const weightOf = ({ words, weights }: Profile, at: number): number => weights[at]! / (holders[words[at]!] ?? 1);
    const totalOf = (profile: Profile): number => profile.words.reduce((sum, _, at) => sum + weightOf(profile, at), 0);
    const isOwn = (word: number): boolean => (holders[word] ?? 1) === 1;
    let [common, other, sharesOwn] = [0, 0, false];
    for (const [at, word] of left.words.entries()) {
      while ((right.words[other] ?? Infinity) < word) other++;
      if (right.words[other] !== word) continue;
      common += Math.min(weightOf(left, at), weightOf(right, other));
      sharesOwn ||= isOwn(word);
    }
    // Two records that share only what their neighbours have too are about different subjects.
    if (left.isRecord && !sharesOwn && left.words.some(isOwn) && right.words.some(isOwn)) common = 0;
    return { common, totals: [totalOf(left), totalOf(right)] };
  }

  /** Finds the new elements that have one of the two rarest words of an old element. */
  #byRareWords(wanted: readonly number[]): (from: number) => Iterable<number> {
    const holders = new Map<number, number[]>();
    for (const to of wanted) {
      for (const word of this.#wanted(to).words) {
        const list = holders.get(word);
        if (list === undefined) holders.set(word, [to]);
        else list.push(to);
      }
    }
    return (from) => {
      const lists = this.#old(from).words.map((word) => holders.get(word) ?? []);
      const rare = lists.filter(({ length }) => length > 0 && length <= HOLDERS_MAX);
      rare.sort((left, right) => left.length - right.length);
      return new Set(rare.slice(0, 2).flat());
    };
  }

  /** The pairs with the highest total weight in common, by dynamic programming. */
  #bestPairs(old: readonly number[], wanted: readonly number[]): Pair[] {
    const score = (from: number, to: number): number => {
      const { common, totals: both } = this.#compare(old[from]!, wanted[to]!);
      return common >= Math.min(...both) * (this.#old(old[from]!).isRecord ? RECORD_SHARE : PROSE_SHARE) ? common : 0;
    };
    const width = wanted.length + 1;
    const totals = new Float64Array((old.length + 1) * width);
    const total = (from: number, to: number): number => totals[from * width + to] ?? 0;
    for (let from = old.length - 1; from >= 0; from--) {
      for (let to = wanted.length - 1; to >= 0; to--) {
        const paired = total(from + 1, to + 1) + score(from, to);
        totals[from * width + to] = Math.max(paired, total(from + 1, to), total(from, to + 1));
      }
    }
    const pairs: Pair[] = [];
    for (let from = 0, to = 0; from < old.length && to < wanted.length;) {
      const own = score(from, to);
      if (own > 0 && total(from, to) === total(from + 1, to + 1) + own) pairs.push([old[from++]!, wanted[to++]!]);
      else if (total(from, to) === total(from + 1, to)) from++;
      else to++;
    }
    return pairs;
  }
}

function cached<Value>(compute: (index: number) => Value): (index: number) => Value {
  const values = new Map<number, Value>();
  return (index) => {
    if (!values.has(index)) values.set(index, compute(index));
    return values.get(index) as Value;
  };
}

function countWords(profiles: readonly Profile[], size: number): number[] {
  const counts = Array.from({ length: size }, () => 0);
  for (const { words } of profiles) for (const word of words) counts[word]!++;
  return counts;
}
