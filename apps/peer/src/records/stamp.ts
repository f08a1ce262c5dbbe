/**
 * The checksums with which a CSV export describes a row, so that an import can tell which cells the user has edited, and
 * whether the record has changed meanwhile. Each field has checksums of its own, because users remove and move columns.
 *
 * For each form of each filled cell, a stamp has three bytes of its header's CRC-32, and the form's CRC-32. The exact
 * form comes first. Entries of zeros are padding. Short values can be guessed from these bytes, so `stamp-cell.ts`
 * encrypts them.
 */
import { isDeepStrictEqual } from "node:util";
import { crc32 } from "node:zlib";
import { formsOfValue } from "./cell-forms.ts";
import { headerOf, leavesOf } from "./fields.ts";
import type { Fields } from "./fields.ts";

/** `shortened`: a spreadsheet makes this cell out of the exported one, but loses something, as in 7 for 007. */
export type CellState = "same" | "shortened" | "edited";

/** The checksums of the forms of each filled cell, by the checksum of its header. */
type Checksums = Map<number, number[]>;

const HEADER_BYTES = 3;
const ENTRY_BYTES = HEADER_BYTES + 4;

export class Stamp {
  readonly #cells: Checksums = new Map();

  constructor(bytes: Buffer) {
    for (let at = 0; at + ENTRY_BYTES <= bytes.length; at += ENTRY_BYTES) {
      const header = bytes.readUIntBE(at, HEADER_BYTES);
      const form = bytes.readUInt32BE(at + HEADER_BYTES);
      if (header !== 0 || form !== 0) this.#cells.getOrInsert(header, []).push(form);
    }
  }

  static encode(value: Fields): Buffer {
    const entries = [...checksumsOf(value)].flatMap(([header, forms]) => forms.map((form) => ({ header, form })));
    const bytes = Buffer.alloc(entries.length * ENTRY_BYTES);
    for (const [index, { header, form }] of entries.entries()) {
      bytes.writeUIntBE(header, index * ENTRY_BYTES, HEADER_BYTES);
      bytes.writeUInt32BE(form, index * ENTRY_BYTES + HEADER_BYTES);
    }
    return bytes;
  }

  /** `forms` are those of the cell in the file. An empty cell has none. */
  stateOf(header: string, forms: readonly string[]): CellState {
    const [exact, ...shortened] = this.#cells.get(keyOf(header)) ?? [];
    if (exact === undefined) return forms.length === 0 ? "same" : "edited";
    const found = forms.map((form) => crc32(form));
    if (found.includes(exact)) return "same";
    return shortened.some((form) => found.includes(form)) ? "shortened" : "edited";
  }

  /** Whether the cell under this header was exported with this value. */
  has(header: string, value: unknown): boolean {
    return this.stateOf(header, formsOfValue(value).slice(0, 1)) === "same";
  }

  /** Whether a record still has the exported values, and no others, in all fields but those with these headers. */
  describes(value: Fields, except: readonly string[]): boolean {
    const ignored = new Set(except.map(keyOf));
    // The other forms of a value differ between releases.
    const exactOf = (cells: Checksums): Map<number, number | undefined> =>
      new Map([...cells].filter(([key]) => !ignored.has(key)).map(([key, [exact]]) => [key, exact]));
    return isDeepStrictEqual(exactOf(this.#cells), exactOf(checksumsOf(value)));
  }
}

function checksumsOf(value: Fields): Checksums {
  const cells: Checksums = new Map();
  for (const [path, leaf] of leavesOf(value)) {
    const key = keyOf(headerOf(path));
    for (const form of formsOfValue(leaf)) cells.getOrInsert(key, []).push(crc32(form));
  }
  return cells;
}

function keyOf(header: string): number {
  return crc32(header) % 2 ** (8 * HEADER_BYTES);
}
