/**
 * Divides the clocks of a document into pieces, and numbers those by ascending client and clock. A piece is a part of a
 * struct that no origin and no deletion divides. The index takes two bits for each clock.
 */
import type { DeleteSet } from "../encoding/delete-set.ts";
import { ascendingClients } from "../encoding/state-vector.ts";
import { endOf, forEachStruct } from "./stored-structs.ts";
import type { StructsByClient } from "./stored-structs.ts";
import { HAS_ORIGIN, HAS_RIGHT_ORIGIN, SKIP } from "../encoding/update-reader.ts";

export const NO_PIECE = -1;
/** A few bytes can claim billions of clocks, so the index is limited both in all and by the size of the structs. */
const CLOCKS_MAX = 2 ** 28;
const CLOCKS_PER_BYTE_MAX = 1024;

export class PieceIndex {
  /** Where the clocks of each client lie among all clocks, by ascending client. */
  readonly #clients = new Map<number, { readonly start: number; readonly length: number }>();
  /** A bit for each clock at which a piece begins, and for the end. */
  readonly #starts: Int32Array;
  /** The number of bits before each word of `#starts`. */
  readonly #ranks: Int32Array;

  /** Undefined if the structs are no whole document, or have too many clocks. */
  static of(byClient: StructsByClient, deletes: DeleteSet): PieceIndex | undefined {
    const all = [...byClient.values()];
    const clocks = all.reduce((sum, spans) => sum + endOf(spans), 0);
    const bytes = all.flat().reduce((sum, { start, end }) => sum + end - start, 0);
    if (clocks > Math.min(CLOCKS_MAX, CLOCKS_PER_BYTE_MAX * bytes) || all.some(([first]) => first!.clock > 0))
      return undefined;
    const index = new PieceIndex(byClient, clocks);
    return index.#divide(byClient, deletes) ? index : undefined;
  }

  private constructor(byClient: StructsByClient, clocks: number) {
    this.#starts = new Int32Array((clocks >> 5) + 1);
    this.#ranks = new Int32Array(this.#starts.length + 1);
    this.#starts[clocks >> 5] = 1 << clocks;
    let start = 0;
    for (const client of ascendingClients(byClient)) {
      const length = endOf(byClient.get(client)!);
      this.#clients.set(client, { start, length });
      start += length;
    }
  }

  get size(): number {
    return this.#ranks.at(-1)! - 1;
  }

  /** Each client with its first piece, in ascending order. */
  firstPieces(): { readonly client: number; readonly first: number }[] {
    return [...this.#clients.keys()].map((client) => ({ client, first: this.at(client, 0) }));
  }

  /** The piece that contains an id, or `NO_PIECE`. */
  at(client: number, clock: number): number {
    const own = this.#clients.get(client);
    if (own === undefined || clock >= own.length) return NO_PIECE;
    const position = own.start + clock;
    return this.#ranks[position >> 5]! + countBits(this.#starts[position >> 5]! << (31 - (position & 31))) - 1;
  }

  /** The clock after the piece that contains an id. */
  endAt(client: number, clock: number): number {
    const { start } = this.#clients.get(client)!;
    let position = start + clock + 1;
    while (this.#starts[position >> 5]! >>> position === 0) position = (position | 31) + 1;
    while ((this.#starts[position >> 5]! & (1 << position)) === 0) position++;
    return position - start;
  }

  #divide(byClient: StructsByClient, deletes: DeleteSet): boolean {
    let isWhole = true;
    forEachStruct(byClient, ({ client, clock }, header) => {
      const info = header.readByte();
      isWhole &&=
        info !== SKIP &&
        this.#cut(client, clock, 0) &&
        ((info & HAS_ORIGIN) === 0 || this.#cut(header.readVarUint(), header.readVarUint(), 1)) &&
        ((info & HAS_RIGHT_ORIGIN) === 0 || this.#cut(header.readVarUint(), header.readVarUint(), 0));
    });
    for (const [client, ranges] of deletes) for (const clock of ranges.view()) this.#cut(client, clock, 0);
    this.#starts.forEach((word, at) => (this.#ranks[at + 1] = this.#ranks[at]! + countBits(word)));
    return isWhole;
  }

  /** Begins a piece at an id, or after it. Returns false if the document lacks the id. */
  #cut(client: number, clock: number, offset: 0 | 1): boolean {
    const own = this.#clients.get(client);
    if (own === undefined || clock >= own.length) return false;
    const position = own.start + clock + offset;
    this.#starts[position >> 5]! |= 1 << position;
    return true;
  }
}

function countBits(word: number): number {
  const pairs = word - ((word >>> 1) & 0x55555555);
  const nibbles = (pairs & 0x33333333) + ((pairs >>> 2) & 0x33333333);
  return Math.imul((nibbles + (nibbles >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}
