/** Puts the findings of joined words together, and shows each side as a conflict. */
import * as Y from "yjs";
import { CONFLICT_VALUE_CHARACTERS_MAX } from "../../limits.ts";
import { idSetOf, union } from "../../model/id-sets.ts";
import type { IdSet } from "../../model/id-sets.ts";
import { findItem, offsetId } from "../../model/items.ts";
import { offsetsBetween } from "../../model/sequences.ts";
import { idsOf, shortHashOf } from "../model/finding.ts";
import type { Finding } from "../model/finding.ts";
import { valueText } from "../model/render.ts";
import { placeOf, settledCharacters } from "../model/rivals.ts";
import type { ShownRival } from "../model/rivals.ts";
import { editOf } from "./choose-word.ts";
import type { WordChoice } from "./choose-word.ts";
import { EarlierJoins } from "./earlier-joins.ts";
import type { Sides } from "./earlier-joins.ts";
import { keyOf, mergedIds, sideIds } from "./join-findings.ts";
import type { JoinFinding } from "./join-findings.ts";
import { withoutNestedWords } from "./nested-words.ts";
import type { SideRun, StoredDoubt, StoredJoin } from "./stored-join.ts";
import { WordPlaces } from "./word-places.ts";
import type { WordPlace } from "./word-places.ts";

/** One side of a joined word. */
export interface WordConflict extends WordChoice {
  readonly id: string;
  readonly group: string;
  /** The ids under which its author is recorded. */
  readonly authored: IdSet;
  readonly users: readonly string[];
  /** The writers of its characters that are deleted. Null stands for one who is unknown. */
  readonly quotes: readonly (string | null)[];
  /** The words that restoring it would remove, although they may only have been added. Any one forbids it. */
  readonly doubts: readonly StoredDoubt[];
  /** Resolving these closes all sides, and the rivals that a search has found in the same word. */
  readonly ids: IdSet;
  readonly atMs: number;
}

/** The JSON of a Y.RelativePosition. */
interface Position {
  readonly item: { readonly client: number; readonly clock: number };
  readonly assoc: number;
}

export interface ShownWord extends ShownRival {
  readonly changes?: readonly Omit<ShownRival, "text">[];
  readonly word: {
    readonly group: string;
    readonly text: string | null;
    readonly current: string;
    readonly from: Position;
    readonly to: Position;
    readonly quotes: readonly (string | null)[];
  };
}

export function openWords(doc: Y.Doc, findings: readonly Finding[], resolved: IdSet): WordConflict[] {
  const open = findings.filter(
    (one): one is JoinFinding => one.join !== undefined && !Y.isDeleted(resolved, Y.createID(...one.pieces[0]!.id)),
  );
  const places = new WordPlaces(doc);
  const byName = Map.groupBy(open, ({ place }) => place.id);
  const located = [...byName.keys()].sort().flatMap((name) => {
    const all = byName.get(name)!;
    const place = all.map(({ join }) => places.find(join)).find((found) => found !== undefined);
    return place === undefined ? [] : { all, place };
  });
  // A side may only replace the characters that its own join disputes.
  const byRange = Map.groupBy(located, ({ all, place }) =>
    JSON.stringify([rangeOf(place, all[0]!.join), place.offsets]),
  );
  const earlier = new EarlierJoins(doc, open);
  const words = [...byRange.values()].map((same) => {
    const own = same.flatMap(({ all }) => all);
    return { own, all: earlier.sidesOf(own), place: same[0]!.place };
  });
  // Without spaces, an earlier join is still found inside the later one that lists its sides.
  const included = new Set(words.flatMap(({ all }) => shorterJoinsOf(all)));
  const latest = words.filter(({ own }) => !own.every((finding) => included.has(finding)));
  return withoutNestedWords(latest).flatMap(({ all, place }) => conflictsOf(all, place));
}

/** Without `isWhole`, or if the line is long, `value` is only the side's word. */
export function showWord(conflict: WordConflict, isWhole: boolean): ShownWord {
  const { group, join, side, place, quotes } = conflict;
  const { line, start, end } = place;
  const text = side.isPartial ? null : side.runs.map((run) => run.text).join("");
  const word = { group, text, current: line.text.slice(start, end), ...rangeOf(place, join), quotes };
  const fits = isWhole && line.text.length <= CONFLICT_VALUE_CHARACTERS_MAX;
  const whole = text !== null && fits ? lineWith(conflict) : text;
  const value = conflict.doubts.length === 0 ? whole : null;
  const where = placeOf(line.type);
  const target = side.link === undefined ? undefined : valueText((side.link as { href?: unknown }).href ?? side.link);
  const shown = { ...where, value, text: target ?? value ?? text ?? "", word };
  if (!fits) return shown;
  const current = line.text;
  const isRich = line.type instanceof Y.XmlText || line.type instanceof Y.XmlElement;
  return { ...shown, current, ...(!isRich && value !== null && { changes: [{ ...where, value, current }] }) };
}

/** Only shorter ones count, so that two joins cannot hide each other. */
function shorterJoinsOf({ findings }: Sides): JoinFinding[] {
  return findings.filter(({ join }) => join.merged.length < findings[0]!.join.merged.length);
}

/** The first finding is one that is at `place`. */
function conflictsOf({ findings, sides }: Sides, place: WordPlace): WordConflict[] {
  const {
    join,
    place: { id: name },
  } = findings[0]!;
  const group = `w${shortHashOf(name)}`;
  const characters = union(...findings.map((one) => mergedIds(one.join)));
  const ids = union(idsOf(findings.flatMap(({ pieces }) => pieces)), settledCharacters(characters));
  const atMs = Math.min(...findings.map((one) => one.atMs));
  const shown = mergedIds(join);
  const doubts = [...Map.groupBy(findings, (one) => one.place.id).values()].flatMap(commonDoubtsOf);
  const isDeleted = ({ id, text }: SideRun): boolean =>
    offsetsBetween(0, text.length)
      .map((offset) => offsetId(Y.createID(...id), offset))
      .some((one) => !Y.isDeleted(shown, one) && findItem(place.line.type.doc!, one)?.deleted !== false);
  return [...Map.groupBy(sides, (side) => keyOf(sideIds(side)))].map(([key, copies]) => {
    const side = copies.find(({ isPartial }) => !isPartial) ?? copies[0]!;
    const kept = sideIds(side);
    const users = [...new Set(copies.flatMap((copy) => copy.users))];
    return {
      id: `c${shortHashOf(`${name} ${key}`)}`,
      group,
      join,
      place,
      side,
      authored: idSetOf(side.isDeletion ? [] : side.edits.map((id) => ({ id: Y.createID(...id), length: 1 }))),
      users,
      quotes:
        side.link === undefined
          ? [...new Set(side.runs.filter(isDeleted).map(({ user }) => user))]
          : [users[0] ?? null],
      doubts: doubts.filter(({ id }) => !Y.isDeleted(kept, Y.createID(...id))),
      ids,
      atMs,
    };
  });
}

/** One site that is sure of a writer's words is enough. */
function commonDoubtsOf(copies: readonly JoinFinding[]): StoredDoubt[] {
  return copies[0]!.join.doubts.filter(({ id: [client] }) =>
    copies.every(({ join }) => join.doubts.some(({ id }) => id[0] === client)),
  );
}

function lineWith(conflict: WordConflict): string {
  const { removed, at, runs } = editOf(conflict);
  const { text } = conflict.place.line;
  const kept = (from: number, to: number): string => {
    const gaps = removed.filter((offset) => from <= offset && offset < to);
    return [from - 1, ...gaps].map((offset, index) => text.slice(offset + 1, gaps[index] ?? to)).join("");
  };
  return kept(0, at) + runs.map((run) => run.text).join("") + kept(at, text.length);
}

export function beside({ client, clock }: Y.ID, assoc: number): Position {
  return { item: { client, clock }, assoc };
}

/** They stick to the word's first and last character. Those of a word that has vanished stick to a neighbour. */
function rangeOf({ line, start, end }: WordPlace, join: StoredJoin): { from: Position; to: Position } {
  if (start < end) return { from: beside(line.idAt(start), 0), to: beside(line.idAt(end - 1), -1) };
  const from =
    start > 0
      ? beside(line.idAt(start - 1), -1)
      : beside(line.text === "" ? Y.createID(...join.start) : line.idAt(0), 0);
  return { from, to: from };
}
