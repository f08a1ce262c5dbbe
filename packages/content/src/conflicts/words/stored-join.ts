/**
 * The stored form of a joined word. Findings are stored and replicated: add fields, and never change the meaning of one.
 *
 * The finding is a placeholder without `rivals`. A peer that does not know `join` therefore
 * keeps and moves it, and neither lists nor closes it.
 */
import * as Y from "yjs";
import { idSetOf } from "../../model/id-sets.ts";
import type { IdSet } from "../../model/id-sets.ts";
import type { Formats } from "../../model/units.ts";
import type { Arrivals } from "../find/arrivals.ts";
import { placeholderFinding } from "../model/finding.ts";
import type { Finding, Id } from "../model/finding.ts";

export type JoinFinding = Finding & { readonly join: StoredJoin };

export interface StoredJoin {
  /** From the first to the last disputed character. What a side has only added can lie between them. */
  readonly merged: string;
  /** The disputed characters, with their offsets in `merged`. */
  readonly parts: readonly (readonly [id: Id, offset: number, length: number])[];
  /** The first of them, or a deleted character at that place if there are none. */
  readonly start: Id;
  /** The offset in `merged` at which a side belongs. */
  readonly at: number;
  /** See `Join.seam`. */
  readonly seam?: number;
  /** The key under which its text is stored, if it has one. */
  readonly key: string | null;
  readonly clue: WordClue;
  readonly sides: readonly StoredSide[];
}

/** See `word-places.ts`. */
export interface WordClue {
  /** The lengths of the words that touch it, before and after. */
  readonly edges: readonly [number, number];
  /** The hashes of the words around it. */
  readonly context: readonly number[];
  /** How many of them another place must have, to be this one after a move. */
  readonly matchesMin: number;
}

export interface StoredSide {
  readonly runs: readonly SideRun[];
  /** Some of its content is missing: the history had expired, or it was not text. */
  readonly isPartial: boolean;
  /** Characters whose insertion or deletion shows who its author is. */
  readonly edits: readonly Id[];
  readonly isDeletion: boolean;
  readonly users: readonly string[];
}

export interface SideRun {
  readonly id: Id;
  readonly text: string;
  readonly formats: Formats;
  /** The user who wrote these characters, if the log names one. */
  readonly user: string | null;
}

/** Every peer that sees the same merged characters gives the finding the same id. */
export function joinFinding(join: StoredJoin, atMs: number): Finding {
  // A third side can add text between the same disputed characters.
  const name = `word ${join.start.join()} ${keyOf(mergedIds(join))} ${join.merged.length}`;
  return {
    ...placeholderFinding(name, name, atMs),
    users: [...new Set(join.sides.flatMap(({ users }) => users))],
    join,
  };
}

/** Stands for joins that exceed the limits of their document. */
export function surplusFinding(joins: readonly Finding[]): Finding {
  const name = `words ${joins.map(({ place }) => place.id).join()}`;
  return { ...placeholderFinding("words", name, joins[0]!.atMs), unlisted: joins.length };
}

/** Adds the authors that this log knows to the sides that have none. */
export function withAuthors(join: StoredJoin, arrivals: Arrivals): StoredJoin {
  const sides = join.sides.map((side) => {
    if (side.users.length > 0) return side;
    const ids = side.edits.map((id) => Y.createID(...id));
    const users = ids.flatMap((id) => (side.isDeletion ? arrivals.deleterOf(id) : arrivals.userOf(id)) ?? []);
    return { ...side, users: [...new Set(users)] };
  });
  return { ...join, sides };
}

export function mergedIds({ parts }: StoredJoin): IdSet {
  return idSetOf(parts.map(([id, , length]) => ({ id: Y.createID(...id), length })));
}

export function sideIds({ runs }: StoredSide): IdSet {
  return idSetOf(runs.map(({ id, text }) => ({ id: Y.createID(...id), length: text.length })));
}

/** Equal for equal sets, however their characters were cut into items. */
export function keyOf({ clients }: IdSet): string {
  return JSON.stringify([...clients].sort(([left], [right]) => left - right));
}
