/**
 * Removes deleted content from updates before they go to a reader or into a copy. The log keeps that content for the
 * history, so it has to be removed on the way out. The result matches what a garbage-collecting Y.Doc would send, but
 * it is made in one pass over the bytes, because loading a Y.Doc would make opening a document several times slower.
 *
 * 1. Every clock stays covered, so the state vector does not change.
 * 2. A deleted item keeps its header, because live items may name it as their origin. Only its content is dropped.
 * 3. An item in a deleted container becomes a GC struct, which also drops its map key.
 * 4. Adjacent GC structs become one. So do deleted items that Yjs would split into the same items again.
 */
import * as encoding from "lib0/encoding";
import { assert } from "@yarrow/protocol";
import { cutFromClocks } from "./cut-from-clocks.ts";
import type { DeleteSet } from "../encoding/delete-set.ts";
import { markImplicitDeletes } from "../structs/implicit-deletes.ts";
import { joinStructs } from "./join-structs.ts";
import { joinTyping } from "./join-typing.ts";
import { Layout, hasManyTombstones, mayHaveManyTombstones } from "../structs/layout.ts";
import { decodeDeletes, encodeDifference, mergeUpdates } from "./merge.ts";
import type { FlatRanges } from "../encoding/ranges.ts";
import { scanUpdate, type ScannedUpdate } from "../encoding/scan-update.ts";
import { createSizedEncoder, writtenBytes } from "../encoding/sized-encoder.ts";
import { ascendingClients, decodeStateVector } from "../encoding/state-vector.ts";
import {
  SPARSE_ABOVE_BYTES,
  anchorOf,
  forEachStruct,
  indexSpans,
  indexStructs,
  infoOf,
} from "../structs/stored-structs.ts";
import type { StoredStruct } from "../structs/stored-structs.ts";
import { ContentCutter, copy, rightOriginBytes, writePieceHeader } from "../structs/struct-pieces.ts";
import { ORPHANED, type PlacedStructs } from "../structs/struct-places.ts";
import { MERGED_LIMITS } from "../encoding/update-limits.ts";
import { CONTENT_KIND, DELETED, GC, HAS_ORIGIN, SKIP, UpdateReader } from "../encoding/update-reader.ts";

const EMPTY_STATE_VECTOR = Uint8Array.of(0);

/** A whole document as one update, for `show` and exports. */
export function encodeCopy(parts: readonly Uint8Array[], deleteSet: Uint8Array, keepDeleted: boolean): Uint8Array {
  if (keepDeleted) return encodeDifference(parts, EMPTY_STATE_VECTOR, deleteSet);
  return (
    encodeAmongTombstones(parts, deleteSet) ??
    encodeWithoutDeleted(parts, EMPTY_STATE_VECTOR, deleteSet, Number.POSITIVE_INFINITY)
  );
}

/** Like {@link encodeCopy} without deleted content, for a small document that is one update and lists its deletions. */
export function encodeSmallCopy(update: Uint8Array): Uint8Array {
  const byClient = indexStructs([update], new Map(), Number.POSITIVE_INFINITY)!;
  const sections = [...byClient.values()];
  const deleteSet = update.subarray(sections.at(-1)?.at(-1)!.end ?? 1);
  const deletes = decodeDeletes(deleteSet);
  markImplicitDeletes(byClient, deletes);
  const isKept = (struct: StoredStruct): boolean =>
    infoOf(struct) === GC || ((struct.fate ?? "placed") === "placed" && !deletes.has(struct.client));
  if (sections.every((structs) => structs.every(isKept))) return update;
  const writer = new UpdateWriter(deletes, update.length);
  for (const structs of sections) for (const struct of structs) writer.add(struct);
  return writer.finish(deleteSet);
}

/** Finds the implicit deletions without an object for each struct. Undefined unless there are many tombstones. */
function encodeAmongTombstones(parts: readonly Uint8Array[], deleteSet: Uint8Array): Uint8Array | undefined {
  if (!mayHaveManyTombstones(parts)) return undefined;
  const [spans, deletes] = [indexSpans(parts), decodeDeletes(deleteSet)];
  if (spans === undefined) return encodeAmongTombstones([mergeUpdates(parts)], deleteSet);
  const layout = hasManyTombstones(spans, deletes) ? Layout.of(spans, deletes) : undefined;
  if (layout === undefined) return undefined;
  const writer = new UpdateWriter(deletes, bytesOf(parts));
  forEachStruct(spans, (struct) => {
    struct.fate = layout.fateOf(layout.pieces.at(struct.client, struct.clock + struct.length - 1));
    writer.add(struct);
  });
  return writer.finish(deleteSet);
}

function bytesOf(parts: readonly Uint8Array[]): number {
  return parts.reduce((sum, { length }) => sum + length, 0);
}

/** Like {@link encodeDifference}, without deleted content. */
export function encodeWithoutDeleted(
  parts: readonly Uint8Array[],
  stateVector: Uint8Array,
  deleteSet: Uint8Array,
  sparseAboveBytes = SPARSE_ABOVE_BYTES,
): Uint8Array {
  const clocks = decodeStateVector(stateVector);
  const deletes = decodeDeletes(deleteSet);
  const whole =
    (deletes.size === 0 && parts.length > 1 ? joinTyping(parts) : undefined) ??
    joinWithoutDeleted(parts, deleteSet, deletes, sparseAboveBytes) ??
    joinWithoutDeleted([mergeUpdates(parts)], deleteSet, deletes, sparseAboveBytes);
  assert(whole !== undefined, "a single update has no overlapping parts");
  return clocks.size === 0 ? whole : cutFromClocks(scanUpdate(whole, MERGED_LIMITS), clocks, deleteSet);
}

/**
 * Removes deleted content from a change that is about to be delivered. `deletes` are the document's deletions after the
 * change. Typing, which contains no deleted clock, is returned as it is.
 */
export function stripChange(update: Uint8Array, deletes: DeleteSet): Uint8Array {
  const scanned = scanUpdate(update, MERGED_LIMITS);
  const { sections, deleteSetOffset } = scanned;
  const hasListed = sections.some(({ client, start }) => (deletes.get(client)?.end ?? 0) > start);
  // Implicit deletions need a second client or a deleted container, and are sought only in small updates.
  const isLarge = update.length > SPARSE_ABOVE_BYTES;
  const isPlain = sections.length === 0 || (sections.length === 1 && scanned.deletes.length === 0);
  if (!hasListed && (isLarge || isPlain)) return update;
  const deleteSet = update.subarray(deleteSetOffset);
  if (isLarge) return collectListedDeletes(scanned, deleteSet, deletes);
  const stripped = joinWithoutDeleted([update], deleteSet, deletes);
  assert(stripped !== undefined, "a single update has no overlapping parts");
  return stripped;
}

/**
 * Joins validated updates into one without deleted content. `deleteSet` is the encoded form of `deletes`. Returns
 * undefined if the parts overlap or leave a gap.
 */
export function joinWithoutDeleted(
  parts: readonly Uint8Array[],
  deleteSet: Uint8Array,
  deletes: DeleteSet,
  sparseAboveBytes = SPARSE_ABOVE_BYTES,
): Uint8Array | undefined {
  const byClient = indexStructs(parts, deletes, sparseAboveBytes);
  if (byClient === undefined) return undefined;
  markImplicitDeletes(byClient, deletes);
  const writer = new UpdateWriter(deletes, bytesOf(parts));
  for (const client of ascendingClients(byClient).reverse())
    for (const struct of byClient.get(client)!) writer.add(struct);
  return writer.finish(deleteSet);
}

/**
 * Removes only the content that the delete set lists, and ends the update with that set. Unlike the functions above, it
 * leaves implicit deletions in, so the result may be stored and sent to other peers.
 */
export function collectListedDeletes(update: ScannedUpdate, deleteSet: Uint8Array, deletes: DeleteSet): Uint8Array {
  return joinStructs(scanUpdate(stripListedDeletes(update, deleteSet, deletes), MERGED_LIMITS), deletes);
}

/** The first step of {@link collectListedDeletes}. With `placed`, all items in deleted containers become GC structs. */
export function stripListedDeletes(
  update: ScannedUpdate,
  deleteSet: Uint8Array,
  deletes: DeleteSet,
  placed?: PlacedStructs,
): Uint8Array {
  const { bytes, sections } = update;
  const reader = new UpdateReader(bytes, "YARROW_UPDATE_INVALID");
  const writer = new UpdateWriter(deletes, update.deleteSetOffset);
  for (const [section, { client, start: firstClock, end: endClock, byteStart }] of sections.entries()) {
    let index = placed?.firsts[section] ?? 0;
    reader.offset = byteStart;
    // No struct is kept in memory, because there may be millions.
    for (let clock = firstClock; clock < endClock; index++) {
      const start = reader.offset;
      const length = reader.skipStruct(client, clock);
      const { contentStart, offset: end } = reader;
      const fate = placed?.places[index] === ORPHANED ? "orphaned" : undefined;
      writer.add({ bytes, start, contentStart, end, client, clock, length, span: 0, fate });
      clock += length;
    }
  }
  return writer.finish(deleteSet);
}

interface WrittenSection {
  readonly client: number;
  readonly clock: number;
  /** The number of structs and bytes that were written before it. */
  readonly structsBefore: number;
  readonly bytesBefore: number;
}

/**
 * Writes structs, which must come by descending client and ascending clock. Consecutive structs that do not change are
 * copied as one span. All clients share one buffer, because a buffer costs more than the few structs of most clients.
 */
class UpdateWriter {
  readonly #deletes: DeleteSet;
  readonly #encoder: encoding.Encoder;
  readonly #sections: WrittenSection[] = [];
  #count = 0;
  #client = -1;
  #deleted: FlatRanges = [];
  /** Index in `#deleted` of the first range that ends after the current clock. */
  #range = 0;
  #spanFirst: StoredStruct | undefined;
  #spanEnd = 0;
  /** The length so far of the GC struct or deleted item whose header was written last. 0 if it is complete. */
  #openLength = 0;
  /** The struct with which that deleted item begins. Undefined for a GC struct. */
  #openItem: StoredStruct | undefined;

  constructor(deletes: DeleteSet, expectedBytes: number) {
    this.#deletes = deletes;
    this.#encoder = createSizedEncoder(expectedBytes, 0);
  }

  add(struct: StoredStruct): void {
    if (struct.client !== this.#client) this.#beginSection(struct);
    const { clock, length, fate } = struct;
    const kind = infoOf(struct) & CONTENT_KIND;
    if (struct.span > 0 || kind === SKIP) return this.#keep(struct);
    if (kind === GC || fate === "orphaned") return this.#writeGc(length);
    if (kind === DELETED || fate === "overwritten") return this.#writeDeleted(struct, 0, length);
    if (this.#nextDeleted(clock) >= clock + length) return this.#keep(struct);
    let content: ContentCutter | undefined;
    for (let from = 0, to = 0; from < length; from = to) {
      const start = this.#nextDeleted(clock + from) - clock;
      if (start <= from) {
        to = Math.min(length, (this.#deleted[this.#range + 1] as number) - clock);
        this.#writeDeleted(struct, from, to);
      } else {
        to = Math.min(length, start);
        this.#writeHeader(struct, from, kind);
        (content ??= new ContentCutter(struct, kind)).write(this.#encoder, from, to);
      }
    }
  }

  /** Returns the update, which ends with the given delete set. */
  finish(deleteSet: Uint8Array): Uint8Array {
    this.#flush();
    const structs = writtenBytes(this.#encoder);
    const encoder = createSizedEncoder(structs.length + deleteSet.length, this.#sections.length);
    encoding.writeVarUint(encoder, this.#sections.length);
    for (const [index, { client, clock, structsBefore, bytesBefore }] of this.#sections.entries()) {
      const next = this.#sections[index + 1];
      encoding.writeVarUint(encoder, (next?.structsBefore ?? this.#count) - structsBefore);
      encoding.writeVarUint(encoder, client);
      encoding.writeVarUint(encoder, clock);
      copy(encoder, structs, bytesBefore, next?.bytesBefore ?? structs.length);
    }
    encoding.writeUint8Array(encoder, deleteSet);
    return writtenBytes(encoder);
  }

  #beginSection({ client, clock }: StoredStruct): void {
    this.#flush();
    this.#sections.push({ client, clock, structsBefore: this.#count, bytesBefore: encoding.length(this.#encoder) });
    this.#client = client;
    this.#deleted = this.#deletes.get(client)?.view() ?? [];
    this.#range = 0;
  }

  /** The start of the first deleted range that ends after `clock`. Clocks must be passed in ascending order. */
  #nextDeleted(clock: number): number {
    const deleted = this.#deleted;
    while (this.#range < deleted.length && (deleted[this.#range + 1] as number) <= clock) this.#range += 2;
    return this.#range < deleted.length ? (deleted[this.#range] as number) : Number.POSITIVE_INFINITY;
  }

  #keep(struct: StoredStruct): void {
    if (this.#spanFirst?.bytes !== struct.bytes || this.#spanEnd !== struct.start) {
      this.#flush();
      this.#spanFirst = struct;
    }
    this.#spanEnd = struct.end;
    this.#count += Math.max(1, struct.span);
  }

  #flush(): void {
    if (this.#spanFirst !== undefined) copy(this.#encoder, this.#spanFirst.bytes, this.#spanFirst.start, this.#spanEnd);
    this.#spanFirst = undefined;
    if (this.#openLength > 0) encoding.writeVarUint(this.#encoder, this.#openLength);
    this.#openLength = 0;
    this.#openItem = undefined;
  }

  #writeGc(length: number): void {
    if (this.#openLength === 0 || this.#openItem !== undefined) {
      this.#flush();
      this.#count++;
      encoding.writeUint8(this.#encoder, GC);
    }
    this.#openLength += length;
  }

  #writeDeleted(struct: StoredStruct, from: number, to: number): void {
    if (this.#openItem === undefined || !continues(this.#openItem, struct)) {
      this.#writeHeader(struct, from, DELETED);
      this.#openItem = struct;
    }
    this.#openLength += to - from;
  }

  #writeHeader(struct: StoredStruct, from: number, kind: number): void {
    this.#flush();
    this.#count++;
    writePieceHeader(this.#encoder, struct, from, kind);
  }
}

/** Whether an item has the preceding clock as its origin, and the same right origin as an earlier one. */
function continues(earlier: StoredStruct, struct: StoredStruct): boolean {
  const origin = (infoOf(struct) & HAS_ORIGIN) === 0 ? undefined : anchorOf(struct);
  if (origin?.client !== struct.client || origin.clock !== struct.clock - 1) return false;
  const length = rightOriginBytes(struct);
  if (length !== rightOriginBytes(earlier)) return false;
  for (let back = 1; back <= length; back++)
    if (struct.bytes[struct.contentStart - back] !== earlier.bytes[earlier.contentStart - back]) return false;
  return true;
}
