/**
 * Finds the order and visibility of a document's items as a Y.Doc would, in typed arrays. That takes 21 bytes for each
 * piece (`piece-index.ts`), where a Y.Doc takes several hundred. It follows `getMissing` and `integrate` of Yjs's `Item`.
 *
 * A sequence is the list of a shared type, or the values that one key of it has had. Of those, only the last is visible.
 */
import { decodeUtf8 } from "lib0/string";
import type { ByteReader } from "../encoding/byte-reader.ts";
import { countDeleted } from "../encoding/delete-set.ts";
import type { DeleteSet } from "../encoding/delete-set.ts";
import { NO_PIECE, PieceIndex } from "./piece-index.ts";
import { forEachStruct } from "./stored-structs.ts";
import type { Fate, StoredStruct, StructsByClient } from "./stored-structs.ts";
import { lastWhere } from "./struct-places.ts";
import {
  CONTENT_KIND,
  DELETED,
  GC,
  HAS_ORIGIN,
  HAS_PARENT_KEY,
  HAS_RIGHT_ORIGIN,
  TYPE,
} from "../encoding/update-reader.ts";

/** The name of a root, or the piece that holds a nested type. */
type Parent = string | number;

export interface Sequence {
  readonly parent: Parent;
  readonly isKey: boolean;
  /** Its leftmost piece. */
  head: number;
  /** Whether its parent is a root or a visible type. */
  isAlive: boolean;
}

const IS_DELETED = 1;
const IS_TYPE = 2;
/** The sequence of a piece that Yjs turns into a GC struct. */
const NO_SEQUENCE = -1;
/** A Y.Doc of fewer structs takes less than about 20 MB. */
const MANY_STRUCTS = 50_000;
/** Updates below this size cannot have that many items. */
const MANY_BYTES = 4 * MANY_STRUCTS;

/** Whether a document is large enough for {@link hasManyTombstones}. It reads no bytes. */
export function mayHaveManyTombstones(parts: readonly Uint8Array[]): boolean {
  return parts.reduce((sum, { length }) => sum + length, 0) >= MANY_BYTES;
}

/** Whether a document has many structs, of which half may be deleted. */
export function hasManyTombstones(spans: StructsByClient, deletes: DeleteSet): boolean {
  const structs = [...spans.values()].flat().reduce((sum, { span }) => sum + span, 0);
  return structs >= MANY_STRUCTS && 2 * countDeleted(deletes) >= structs;
}

export class Layout {
  readonly pieces: PieceIndex;
  readonly sequences: Sequence[] = [];
  /** For each piece: its right neighbour, and when it was placed. A piece is placed after all that it depends on. */
  readonly rights: Int32Array;
  readonly times: Int32Array;
  readonly #origins: Int32Array;
  readonly #rightOrigins: Int32Array;
  /** Indexes into `sequences`. */
  readonly #sequenceOf: Int32Array;
  readonly #flags: Uint8Array;
  /** The sequences of each parent, by key. */
  readonly #children = new Map<Parent, Map<string | undefined, number>>();

  /** Undefined unless the structs are a whole document. `spans` are from `indexSpans`. */
  static of(spans: StructsByClient, deletes: DeleteSet): Layout | undefined {
    const pieces = PieceIndex.of(spans, deletes);
    if (pieces === undefined) return undefined;
    const layout = new Layout(pieces);
    forEachStruct(spans, (struct, header) => layout.#read(struct, header, deletes));
    return !layout.#children.has(NO_PIECE) && layout.#placeAll() ? layout : undefined;
  }

  private constructor(pieces: PieceIndex) {
    const { size } = (this.pieces = pieces);
    this.rights = new Int32Array(size);
    this.times = new Int32Array(size);
    this.#origins = new Int32Array(size);
    this.#rightOrigins = new Int32Array(size);
    this.#sequenceOf = new Int32Array(size);
    this.#flags = new Uint8Array(size);
  }

  isVisible(piece: number): boolean {
    return (this.#flags[piece]! & IS_DELETED) === 0 && this.fateOf(piece) === "placed";
  }

  fateOf(piece: number): Fate {
    const sequence = this.sequenceAt(piece);
    if (sequence?.isAlive !== true) return "orphaned";
    return sequence.isKey && this.rights[piece] !== NO_PIECE ? "overwritten" : "placed";
  }

  #isAlive(parent: Parent): boolean {
    return typeof parent === "string" || (this.#flags[parent] === IS_TYPE && this.isVisible(parent));
  }

  sequenceAt(piece: number): Sequence | undefined {
    const index = this.#sequenceOf[piece]!;
    return index === NO_SEQUENCE ? undefined : this.sequences[index];
  }

  #read({ client, clock: first, length }: StoredStruct, header: ByteReader, deletes: DeleteSet): void {
    const info = header.readByte();
    const kind = info & CONTENT_KIND;
    let origin = (info & HAS_ORIGIN) === 0 ? NO_PIECE : this.#readPiece(header);
    const rightOrigin = (info & HAS_RIGHT_ORIGIN) === 0 ? NO_PIECE : this.#readPiece(header);
    const namesParent = kind !== GC && origin === NO_PIECE && rightOrigin === NO_PIECE;
    const sequence = namesParent ? this.#readSequence(header, (info & HAS_PARENT_KEY) !== 0) : NO_SEQUENCE;
    for (let clock = first, piece = this.pieces.at(client, first); clock < first + length; origin = piece++) {
      const isDeleted = kind === DELETED || deletes.get(client)?.contains(clock, clock + 1) === true;
      this.#origins[piece] = origin;
      this.#rightOrigins[piece] = rightOrigin;
      this.#sequenceOf[piece] = sequence;
      this.#flags[piece] = isDeleted ? IS_DELETED : kind === TYPE ? IS_TYPE : 0;
      clock = length === 1 ? clock + 1 : this.pieces.endAt(client, clock);
    }
  }

  #readPiece(header: ByteReader): number {
    return this.pieces.at(header.readVarUint(), header.readVarUint());
  }

  #readSequence(header: ByteReader, isKey: boolean): number {
    const parent = header.readByte() === 0 ? this.#readPiece(header) : readText(header);
    const key = isKey ? readText(header) : undefined;
    let siblings = this.#children.get(parent);
    if (siblings === undefined) this.#children.set(parent, (siblings = new Map<string | undefined, number>()));
    const known = siblings.get(key);
    if (known !== undefined) return known;
    siblings.set(key, this.sequences.length);
    return this.sequences.push({ parent, isKey, head: NO_PIECE, isAlive: false }) - 1;
  }

  /** Places each client's pieces in order, and turns to another client where they depend on it. False for a cycle. */
  #placeAll(): boolean {
    const clients = this.pieces.firstPieces().map(({ first }) => ({ first, next: first, isWaiting: false }));
    const wanted = clients.map((client, at) => ({ client, end: clients[at + 1]?.first ?? this.pieces.size }));
    const begun: Sequence[] = [];
    for (let time = 1; wanted.length > 0;) {
      const { client, end } = wanted.at(-1)!;
      let missing = NO_PIECE;
      for (; client.next < end && (missing = this.#missingFor(client.next)) === NO_PIECE; client.next++) {
        this.#place(client.next, client.first, begun);
        this.times[client.next] = time++;
      }
      client.isWaiting = missing !== NO_PIECE;
      if (!client.isWaiting) {
        wanted.pop();
        continue;
      }
      const other = clients[lastWhere(0, clients.length, (at) => clients[at]!.first <= missing)]!;
      if (other.isWaiting) return false;
      wanted.push({ client: other, end: missing + 1 });
    }
    // A sequence begins after the one that holds its parent.
    for (const sequence of begun) sequence.isAlive = this.#isAlive(sequence.parent);
    return true;
  }

  #missingFor(piece: number): number {
    const origin = this.#origins[piece]!;
    if (origin !== NO_PIECE && this.times[origin] === 0) return origin;
    const other = this.sequenceAt(piece)?.parent ?? this.#rightOrigins[piece]!;
    return typeof other === "number" && other !== NO_PIECE && this.times[other] === 0 ? other : NO_PIECE;
  }

  /** The pieces of lower client ids are those below `firstOwn`. */
  #place(piece: number, firstOwn: number, begun: Sequence[]): void {
    const { rights } = this;
    const origin = this.#origins[piece]!;
    const rightOrigin = this.#rightOrigins[piece]!;
    const isCollected = rightOrigin !== NO_PIECE && this.#sequenceOf[rightOrigin] === NO_SEQUENCE;
    const anchor = origin === NO_PIECE || isCollected ? rightOrigin : origin;
    if (anchor !== NO_PIECE) this.#sequenceOf[piece] = this.#sequenceOf[anchor]!;
    const sequence = this.sequenceAt(piece);
    if (sequence === undefined) return;
    if (sequence.head === NO_PIECE) begun.push(sequence);
    const next = origin === NO_PIECE ? sequence.head : rights[origin]!;
    const left = next === rightOrigin ? origin : this.#leftAmongConcurrent(piece, next, firstOwn);
    rights[piece] = left === NO_PIECE ? sequence.head : rights[left]!;
    if (left === NO_PIECE) sequence.head = piece;
    else rights[left] = piece;
  }

  /** The left neighbour of a piece between whose origins there are others, beginning with `first`. */
  #leftAmongConcurrent(piece: number, first: number, firstOwn: number): number {
    const origin = this.#origins[piece]!;
    const rightOrigin = this.#rightOrigins[piece]!;
    // The passed pieces with their ranks. Those up to the rank of `left` are known to come before the new piece.
    const passed = new Map<number, number>();
    let left = origin;
    for (let other = first; other !== NO_PIECE && other !== rightOrigin; other = this.rights[other]!) {
      passed.set(other, passed.size);
      if (this.#origins[other] !== origin) {
        const rank = passed.get(this.#origins[other]!);
        if (rank === undefined) break;
        if (rank <= (passed.get(left) ?? -1)) left = other;
      } else if (other < firstOwn) left = other;
      else if (this.#rightOrigins[other] === rightOrigin) break;
    }
    return left;
  }
}

function readText(reader: ByteReader): string {
  const length = reader.readVarUint();
  return decodeUtf8(reader.bytes.subarray(reader.offset, (reader.offset += length)));
}
