/**
 * The cell in which a CSV export describes its row, so that an import can tell which cells the user has edited, and
 * whether the record has changed meanwhile. Each field has checksums of its own, because users remove and move columns.
 *
 * The cell is "y1" and then Base64 for URLs. The letter keeps spreadsheets from reading it as a number or a formula.
 * Its bytes are CRC-32s: of the rest, of the cluster's id (0 if unknown), and of the record's name. For each form of
 * each filled cell, three bytes for its header and four for the form follow. The exact form comes first.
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

const PREFIX = "y1";
const [CLUSTER_AT, NAME_AT, CELLS_AT] = [4, 8, 12];
const HEADER_BYTES = 3;
const ENTRY_BYTES = HEADER_BYTES + 4;
const UNKNOWN_CLUSTER = 0;

export class Stamp {
  readonly #cluster: number;
  readonly #name: number;
  readonly #cells: Checksums;

  private constructor(cluster: number, name: number, cells: Checksums) {
    this.#cluster = cluster;
    this.#name = name;
    this.#cells = cells;
  }

  static of(name: string, value: Fields, clusterId: string | undefined): Stamp {
    return new Stamp(clusterId === undefined ? UNKNOWN_CLUSTER : crc32(clusterId), crc32(name), checksumsOf(value));
  }

  /** Returns undefined if the text is not an intact stamp. */
  static parse(text: string): Stamp | undefined {
    const bytes = Buffer.from(text.slice(PREFIX.length), "base64url");
    const isWhole = text.startsWith(PREFIX) && bytes.length >= CELLS_AT;
    if (!isWhole || (bytes.length - CELLS_AT) % ENTRY_BYTES !== 0) return undefined;
    if (bytes.readUInt32BE(0) !== crc32(bytes.subarray(CLUSTER_AT))) return undefined;
    const cells: Checksums = new Map();
    for (let at = CELLS_AT; at < bytes.length; at += ENTRY_BYTES)
      add(cells, bytes.readUIntBE(at, HEADER_BYTES), bytes.readUInt32BE(at + HEADER_BYTES));
    return new Stamp(bytes.readUInt32BE(CLUSTER_AT), bytes.readUInt32BE(NAME_AT), cells);
  }

  toString(): string {
    const entries = [...this.#cells].flatMap(([header, forms]) => forms.map((form) => ({ header, form })));
    const bytes = Buffer.alloc(CELLS_AT + entries.length * ENTRY_BYTES);
    bytes.writeUInt32BE(this.#cluster, CLUSTER_AT);
    bytes.writeUInt32BE(this.#name, NAME_AT);
    for (const [index, { header, form }] of entries.entries()) {
      const at = CELLS_AT + index * ENTRY_BYTES;
      bytes.writeUIntBE(header, at, HEADER_BYTES);
      bytes.writeUInt32BE(form, at + HEADER_BYTES);
    }
    bytes.writeUInt32BE(crc32(bytes.subarray(CLUSTER_AT)), 0);
    return PREFIX + bytes.toString("base64url");
  }

  /** False for a row that was copied to another name or cluster. A cluster that is unknown counts as the same. */
  isFor(name: string, clusterId: string | undefined): boolean {
    const isUnknown = clusterId === undefined || this.#cluster === UNKNOWN_CLUSTER;
    return this.#name === crc32(name) && (isUnknown || this.#cluster === crc32(clusterId));
  }

  /** `forms` are those of the cell in the file. An empty cell has none. */
  stateOf(header: string, forms: readonly string[]): CellState {
    const [exact, ...shortened] = this.#cells.get(keyOf(header)) ?? [];
    if (exact === undefined) return forms.length === 0 ? "same" : "edited";
    const found = forms.map((form) => crc32(form));
    if (found.includes(exact)) return "same";
    return shortened.some((form) => found.includes(form)) ? "shortened" : "edited";
  }

  /** Whether a record still has the exported values, and no others, in all fields but those with these headers. */
  describes(value: Fields, except: readonly string[]): boolean {
    const exported = new Map(this.#cells);
    const current = checksumsOf(value);
    for (const key of except.map(keyOf)) {
      exported.delete(key);
      current.delete(key);
    }
    return isDeepStrictEqual(exported, current);
  }
}

function checksumsOf(value: Fields): Checksums {
  const cells: Checksums = new Map();
  for (const [path, leaf] of leavesOf(value)) {
    const key = keyOf(headerOf(path));
    for (const form of formsOfValue(leaf)) add(cells, key, crc32(form));
  }
  return cells;
}

function add(cells: Checksums, key: number, form: number): void {
  cells.getOrInsert(key, []).push(form);
}

function keyOf(header: string): number {
  return crc32(header) % 2 ** (8 * HEADER_BYTES);
}
