/**
 * Finds the content that is unchanged in the middle of a gap. A document that was restored or recreated has new items
 * for its old content, so only a comparison shows what a revert can leave alone.
 *
 * Shared types matter most, because replacing one also deletes what other users are typing in it. They are paired if
 * they are equal, and then if they are similar. Text is paired word by word, in passages that are too long for chance.
 */
import { diffArrays } from "diff/lib/diff/array.js";
import * as Y from "yjs";
import { isLive, unitTexts } from "./content-text.ts";
import type { View } from "./content-text.ts";
import { COINCIDENCE_UNITS } from "./gap.ts";
import type { Middle, Piece } from "./gap.ts";
import { typeOf } from "./insertions.ts";

/** The most differences among which equal words or types are searched. The time grows with its square. */
const EDITS_MAX = 2_000;
/** The same for similar types, whose comparison costs more. */
const SIMILAR_EDITS_MAX = 200;
/** Two types are similar if they share this part of the smaller one's words. */
const SIMILAR_SHARE = 0.3;

/** A word with the spaces after it, or one unit of any other content. */
export interface Token {
  readonly text: string;
  readonly pieces: Piece[];
}

export interface Alignment {
  /** What must be replaced. */
  readonly rest: Middle[];
  /** Old and current types that correspond to each other, but differ in their content. */
  readonly similar: (readonly [old: Y.Item, fresh: Y.Item])[];
}

/** Whether an old and a current type may be the same object. */
export type MayPair = (old: Y.Item, fresh: Y.Item) => boolean;

type Match = readonly [old: number, fresh: number];

export function alignMiddle(middle: Middle, then: View, mayPair: MayPair): Alignment {
  if (middle.old.length === 0 || middle.fresh.length === 0) return { rest: [middle], similar: [] };
  const [old, fresh] = [tokensOf(middle.old, then), tokensOf(middle.fresh, isLive)];
  const alignment: Alignment = { rest: [], similar: [] };
  let [from, at, before] = [0, 0, middle.before];
  const skipTo = ([to, until]: Match): void => {
    const after = until < fresh.length ? firstId(fresh[until]!) : middle.after;
    const [gone, added] = [old.slice(from, to), fresh.slice(at, until)];
    if (gone.length + added.length > 0)
      alignment.rest.push({ old: piecesOf(gone), fresh: piecesOf(added), before, after });
    [from, at, before] = [to + 1, until + 1, until < fresh.length ? lastId(fresh[until]!) : undefined];
  };
  for (const match of [...equalTokens(old, fresh), [old.length, fresh.length] as const]) {
    const [start, first] = [from, at];
    for (const [was, is] of similarTypes(old.slice(from, match[0]), fresh.slice(at, match[1]), then, mayPair)) {
      alignment.similar.push([old[start + was]!.pieces[0]!.item, fresh[first + is]!.pieces[0]!.item]);
      skipTo([start + was, first + is]);
    }
    skipTo(match);
  }
  return alignment;
}

/** The result does not depend on how text is split into items, which differs between peers. */
export function tokensOf(pieces: readonly Piece[], view: View): Token[] {
  const tokens: Token[] = [];
  let isWordOpen = false;
  for (const { item, from, to } of pieces) {
    const { content } = item;
    if (!(content instanceof Y.ContentString)) {
      const texts = unitTexts(content, view);
      for (let at = from; at < to; at++)
        tokens.push({ text: `u${texts[at]}`, pieces: [{ item, from: at, to: at + 1 }] });
      isWordOpen = false;
      continue;
    }
    for (const { 0: word, index } of content.str.slice(from, to).matchAll(/\S+\s*|\s+/g)) {
      const piece = { item, from: from + index, to: from + index + word.length };
      const continues = isWordOpen && (/^\s/.test(word) || /\S/.test(tokens.at(-1)!.text.at(-1)!));
      const last = continues ? tokens.pop()! : { text: "w", pieces: [] };
      last.pieces.push(piece);
      tokens.push({ text: last.text + word, pieces: last.pieces });
      isWordOpen = true;
    }
  }
  return tokens;
}

function equalTokens(old: readonly Token[], fresh: readonly Token[]): Match[] {
  const textsOf = (tokens: readonly Token[]): string[] => tokens.map(({ text }) => text);
  return runsOf(diffArrays(textsOf(old), textsOf(fresh), { maxEditLength: EDITS_MAX })).flatMap((run) => {
    const pieces = run.flatMap(([index]) => old[index]!.pieces);
    const units = pieces.reduce((sum, { from, to }) => sum + to - from, 0);
    return units >= COINCIDENCE_UNITS || pieces.some(({ item }) => typeOf(item) !== undefined) ? run : [];
  });
}

function similarTypes(old: readonly Token[], fresh: readonly Token[], then: View, mayPair: MayPair): Match[] {
  const describe = ({ pieces: [piece] }: Token, view: View) => ({
    item: piece!.item,
    words: wordsOf(piece!.item, view, new Set()),
  });
  const hasType = (tokens: readonly Token[]): boolean => tokens.some(({ pieces }) => typeOf(pieces[0]!.item));
  if (!hasType(old) || !hasType(fresh)) return [];
  const [was, is] = [old.map((token) => describe(token, then)), fresh.map((token) => describe(token, isLive))];
  const comparator = (left: (typeof was)[number], right: (typeof was)[number]): boolean => {
    if (!mayPair(left.item, right.item)) return false;
    const [few, many] = left.words.size < right.words.size ? [left.words, right.words] : [right.words, left.words];
    return [...few].filter((word) => many.has(word)).length >= Math.max(1, SIMILAR_SHARE * few.size);
  };
  return runsOf(diffArrays(was, is, { comparator, maxEditLength: SIMILAR_EDITS_MAX })).flat();
}

/** The words and values inside a shared type. */
function wordsOf(item: Y.Item, view: View, words: Set<string>): Set<string> {
  const type = typeOf(item);
  if (type === undefined) return words;
  const children = [...type._map.values()];
  for (let child = type._start; child !== null; child = child.right) children.push(child);
  let text = "";
  for (const child of children.filter(view)) {
    if (child.content instanceof Y.ContentString) text += child.content.str;
    else if (child.content instanceof Y.ContentType) wordsOf(child, view, words);
    // The attributes of XML elements are mostly defaults, which unrelated blocks share too.
    else if (!(type instanceof Y.XmlElement || type instanceof Y.Text))
      for (const unit of unitTexts(child.content, view)) words.add(`${child.parentSub} ${unit}`);
  }
  for (const word of text.match(/\S+/g) ?? []) words.add(word);
  return words;
}

/** The positions of the unchanged runs. None if the difference was too large to compute. */
function runsOf(changes: readonly { added: boolean; removed: boolean; count: number }[] = []): Match[][] {
  const runs: Match[][] = [];
  let [old, fresh] = [0, 0];
  for (const { added, removed, count } of changes) {
    const [from, at] = [old, fresh];
    if (!added && !removed) runs.push(Array.from({ length: count }, (_, index) => [from + index, at + index]));
    if (!added) old += count;
    if (!removed) fresh += count;
  }
  return runs;
}

/** Joins the neighbouring pieces of one item again. */
function piecesOf(tokens: readonly Token[]): Piece[] {
  const joined: Piece[] = [];
  for (const piece of tokens.flatMap(({ pieces }) => pieces)) {
    const from = joined.at(-1)?.item === piece.item ? joined.pop()!.from : piece.from;
    joined.push({ ...piece, from });
  }
  return joined;
}

function firstId({ pieces: [piece] }: Token): Y.ID {
  return Y.createID(piece!.item.id.client, piece!.item.id.clock + piece!.from);
}

function lastId({ pieces }: Token): Y.ID {
  const { item, to } = pieces.at(-1)!;
  return Y.createID(item.id.client, item.id.clock + to - 1);
}
