/** Lists deleted text that has come back as a word with one side, which is the word as its user left it. */
import type { SharedType } from "../../model/items.ts";
import { offsetsBetween } from "../../model/sequences.ts";
import { splitWords } from "../../words/split-words.ts";
import type { Span } from "../../words/split-words.ts";
import type { Id } from "../model/finding.ts";
import { lineAround } from "../words/line.ts";
import type { Line } from "../words/line.ts";
import type { StoredJoin } from "../words/stored-join.ts";
import type { WordPlaces } from "../words/word-places.ts";
import type { Returned } from "./copied-text.ts";

/** The word has only characters that the document shows, so a client's false claim of a deletion reveals nothing. */
export function describeReturned(places: WordPlaces, returned: readonly Returned[]): StoredJoin[] {
  const byLine = Map.groupBy(returned, ({ unit }) => lineAround(unit.item.parent as SharedType));
  return [...byLine].flatMap(([type, own]) => {
    const line = places.lines.of(type);
    const users = new Map(own.map(({ unit, user }) => [line.visibleOffsetOf(unit.id)!, user]));
    return spansAround(line.text, new Set(users.keys())).map(({ start, end }): StoredJoin => {
      const offsets = offsetsBetween(start, end);
      const left = runsOf(
        line,
        offsets.filter((offset) => !users.has(offset)),
      );
      const side = {
        runs: left.map(([id, at, length]) => ({ id, text: line.text.slice(at, at + length), formats: {}, user: null })),
        isPartial: false,
        edits: [],
        isDeletion: true,
        users: [...new Set(offsets.flatMap((offset) => users.get(offset) || []))],
      };
      const parts = runsOf(line, offsets).map(([id, at, length]) => [id, at - start, length] as const);
      return {
        merged: line.text.slice(start, end),
        parts,
        start: parts[0]![0],
        at: 0,
        key: type._item?.parentSub ?? null,
        clue: places.clueFor(line, start, end),
        doubts: [],
        sides: [side],
      };
    });
  });
}

/** Adjacent offsets, with the rest of the words that they are in. */
function spansAround(text: string, offsets: ReadonlySet<number>): Span[] {
  const inWords = splitWords(text)
    .map(({ start, end }) => offsetsBetween(start, end))
    .filter((word) => word.some((offset) => offsets.has(offset)));
  const spans: { start: number; end: number }[] = [];
  for (const offset of [...new Set([...offsets, ...inWords.flat()])].sort((left, right) => left - right)) {
    if (spans.at(-1)?.end === offset) spans.at(-1)!.end++;
    else spans.push({ start: offset, end: offset + 1 });
  }
  return spans;
}

/** Characters that are adjacent, and have consecutive ids. */
function runsOf(line: Line, offsets: readonly number[]): [id: Id, offset: number, length: number][] {
  const runs: [id: Id, offset: number, length: number][] = [];
  for (const offset of offsets) {
    const { client, clock } = line.idAt(offset);
    const last = runs.at(-1);
    if (last?.[0][0] === client && last[0][1] + last[2] === clock && last[1] + last[2] === offset) last[2]++;
    else runs.push([[client, clock], offset, 1]);
  }
  return runs;
}
