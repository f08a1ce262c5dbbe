/** The stored form of a joined word. It is replicated: add fields, and never change the meaning of one. */
import type { Formats } from "../../model/units.ts";

type Id = readonly [client: number, clock: number];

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
  readonly doubts: readonly StoredDoubt[];
}

/** See `Doubt`. The site of its writer removes it from a copy of the finding, if its log shows those deletions. */
export interface StoredDoubt {
  readonly id: Id;
  /** An encoded set of ids. */
  readonly unlessDeleted?: string;
}

/** See `word-places.ts`. */
export interface WordClue {
  /** The lengths of the words that touch it, before and after. */
  readonly edges: readonly [number, number];
  /** Without it, `edges` may end at a number's spaces, commas and currency sign. */
  readonly hasWholeNumbers?: true;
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
  /** Set if the sides differ only in the target of a link. It is the value of that format, which the merge has hidden. */
  readonly link?: unknown;
}

export interface SideRun {
  readonly id: Id;
  readonly text: string;
  readonly formats: Formats;
  /** The user who wrote these characters, if the log names one. */
  readonly user: string | null;
  /** Set if it is another user's addition, which shares characters with the word and must be written again. */
  readonly isBorrowed?: true;
}
