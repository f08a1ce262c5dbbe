/** What the importer needs from a file format, and the errors that concern a file. */
import { YarrowError } from "@yarrow/core/command";
import type { CellChange } from "./cell-tally.ts";
import type { Fields } from "./fields.ts";
import { EXCERPT_CHARACTERS } from "./limits.ts";
import type { Spooled } from "./spool.ts";
import type { StampCell } from "./stamp-cell.ts";
import type { Stamp } from "./stamp.ts";

export interface ReadOptions {
  /** Names the file in messages. */
  readonly place: string;
  readonly into?: string;
  readonly idColumn?: string;
  readonly encoding?: string;
  readonly decimal?: "point" | "comma";
  readonly dateOrder?: "dmy" | "mdy";
  /** Columns, each given by its header or its number, whose cells are not converted. */
  readonly text?: readonly string[];
  /** Columns that do not become fields. */
  readonly skip?: readonly string[];
  /** Tells the user how something in the file was understood. */
  readonly note: (text: string) => void;
}

export interface SourceRow {
  readonly line: number;
  /** The record's full name, which an export has. */
  readonly name: string | undefined;
  /** The value in the id column. */
  readonly id: string | undefined;
  /** The row in a form that {@link ToChange} understands. */
  readonly text: string;
}

/** What a row does to its record. */
type Change =
  /** A merge patch without the fields that stay the same. `edits` are its cells, if the row is from an export. */
  | { readonly kind: "patch"; readonly patch: Fields; readonly edits?: readonly CellChange[] }
  /** The row is as it was exported. */
  | { readonly kind: "unedited" }
  /** The row was edited, but its record has changed or gone since the export. */
  | { readonly kind: "outdated" };

/** Without a stamp, the result is always a patch, to which every cell of the row contributes. */
export type ToChange = (text: string, line: number, stored: Fields | undefined, stamp?: Stamp) => Change;

export interface Source {
  readonly rows: AsyncIterable<SourceRow>;
  /** Whether `converter` uses its sample. */
  readonly needsSample: boolean;
  /** Call this after the last row, because a column's type depends on all of them. `sample` are stored records. */
  converter(sample: readonly Fields[]): ToChange;
  /**
   * The cell with the stamp that an export gave a row, or `copied` if `--into` has given the row another name.
   * Errors: YARROW_CONTENT_INVALID if the cell is damaged.
   */
  stampOf(row: Spooled): StampCell | "copied" | undefined;
  /** Call this after the last comparison. It reports the cells that have kept their stored values. */
  noteRespelled?(): void;
}

export function invalidFile(message: string, hint: string): YarrowError {
  return new YarrowError("YARROW_CONTENT_INVALID", message, { hint: `${hint} Nothing was written.` });
}

/** `problem` continues the phrase "line 5 of FILE". */
export function invalidLine({ place }: ReadOptions, line: number, problem: string, hint: string): YarrowError {
  return invalidFile(`line ${line} of ${place} ${problem}`, hint);
}

export function excerpt(text: string): string {
  return JSON.stringify(text.length > EXCERPT_CHARACTERS ? `${text.slice(0, EXCERPT_CHARACTERS)}…` : text);
}

/** A field's value in a message. */
export function showValue(value: unknown): string {
  if (value === null) return "empty";
  if (typeof value === "string") return excerpt(value);
  const json = JSON.stringify(value);
  return json.length > EXCERPT_CHARACTERS ? `${json.slice(0, EXCERPT_CHARACTERS)}…` : json;
}

export function countLineEnds(text: string): number {
  return text.match(/\r\n?|\n/g)?.length ?? 0;
}
