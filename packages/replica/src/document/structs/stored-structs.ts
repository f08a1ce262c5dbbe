/** Indexes the structs of stored updates by client and clock, without decoding their content. */
import { ByteReader } from "../encoding/byte-reader.ts";
import type { DeleteSet } from "../encoding/delete-set.ts";
import type { FlatRanges } from "../encoding/ranges.ts";
import { ascendingClients } from "../encoding/state-vector.ts";
import { CLOCK_MAX } from "../encoding/update-limits.ts";
import { GC, HAS_ORIGIN, HAS_RIGHT_ORIGIN, SKIP, UpdateReader } from "../encoding/update-reader.ts";

/** One struct, as offsets into the update that contains it. */
export interface StoredStruct {
  readonly bytes: Uint8Array;
  /** Offset of the info byte. The header (origins, or parent and key) follows it, up to `contentStart`. */
  readonly start: number;
  readonly contentStart: number;
  end: number;
  readonly client: number;
  readonly clock: number;
  /** In clock ticks. */
  length: number;
  /** 0 for a single struct. Otherwise the entry is a span of this many structs, which are copied without a look. */
  span: number;
  /** Set by `markImplicitDeletes`. */
  fate: Fate | undefined;
}

/**
 * What Yjs does with a struct when it integrates it, whatever the delete set says. `orphaned`: its container is
 * deleted. `overwritten`: it is a map value that lost against a concurrent write. `placed`: neither is known to apply.
 */
export type Fate = "placed" | "overwritten" | "orphaned";

/** Each client's structs, in clock order and without gaps. */
export type StructsByClient = ReadonlyMap<number, readonly StoredStruct[]>;

export interface StructId {
  readonly client: number;
  readonly clock: number;
}

/**
 * Updates above this size are indexed sparsely: only structs with deleted content get an entry of their own. This keeps
 * the first open of a large document fast, but implicit deletions inside such an update are not found.
 */
export const SPARSE_ABOVE_BYTES = 8 * 1024;

/** Returns undefined if the parts overlap or leave a gap, in which case they must be merged first. */
export function indexStructs(
  parts: readonly Uint8Array[],
  deletes: DeleteSet,
  sparseAboveBytes: number,
): StructsByClient | undefined {
  const byClient = new Map<number, StoredStruct[]>();
  for (const bytes of parts) {
    const reader = new UpdateReader(bytes, "YARROW_UPDATE_INVALID");
    for (let sections = reader.readVarUint(); sections > 0; sections--) {
      const count = reader.readVarUint();
      const client = reader.readClient();
      const clock = reader.readClock();
      let structs = byClient.get(client);
      if (structs === undefined) byClient.set(client, (structs = []));
      const last = structs.at(-1);
      if (last !== undefined && last.clock + last.length !== clock) return undefined;
      const wanted = bytes.length > sparseAboveBytes ? (deletes.get(client)?.view() ?? []) : EVERY_CLOCK;
      indexSection(reader, { client, clock }, count, wanted, structs);
    }
  }
  return byClient;
}

/**
 * Like {@link indexStructs}, with one span for each section. A section that only repeats earlier structs is left out, as
 * Yjs would. The log has such sections to name their author. `onDeleteSet` gets the encoded delete set of each part.
 */
export function indexSpans(
  parts: readonly Uint8Array[],
  onDeleteSet?: (deleteSet: Uint8Array) => void,
): StructsByClient | undefined {
  const byClient = new Map<number, StoredStruct[]>();
  for (const part of parts) {
    const spans = [...indexStructs([part], new Map(), 0)!.values()].flat();
    for (const span of spans) {
      const earlier = byClient.get(span.client);
      if (earlier === undefined) byClient.set(span.client, [span]);
      else if (span.clock === endOf(earlier)) earlier.push(span);
      else if (span.clock < earlier[0]!.clock || span.clock + span.length > endOf(earlier)) return undefined;
    }
    onDeleteSet?.(part.subarray(spans.at(-1)?.end ?? 1));
  }
  return byClient;
}

/** The clock after the structs of one client. */
export function endOf(structs: readonly StoredStruct[]): number {
  const { clock, length } = structs.at(-1)!;
  return clock + length;
}

/**
 * Visits the structs in the spans by descending client and ascending clock, each with a reader at its info byte. No
 * struct is kept in memory, because there may be millions.
 */
export function forEachStruct(spans: StructsByClient, visit: (struct: StoredStruct, header: ByteReader) => void): void {
  for (const client of ascendingClients(spans).reverse()) {
    for (const span of spans.get(client)!) {
      const { bytes } = span;
      const reader = new UpdateReader(bytes, "YARROW_UPDATE_INVALID");
      for (let { start, clock } = span; start < span.end;) {
        reader.offset = start;
        const length = reader.skipStruct(client, clock);
        const { contentStart, offset: end } = reader;
        reader.offset = start;
        visit({ bytes, start, contentStart, end, client, clock, length, span: 0, fate: undefined }, reader);
        start = end;
        clock += length;
      }
    }
  }
}

const EVERY_CLOCK: FlatRanges = [0, CLOCK_MAX];

/** Gives each struct with content in the `wanted` ranges an entry, and covers the structs between them with spans. */
function indexSection(
  reader: UpdateReader,
  { client, clock: firstClock }: StructId,
  count: number,
  wanted: FlatRanges,
  structs: StoredStruct[],
): void {
  const { bytes } = reader;
  let open: StoredStruct | undefined;
  for (let left = count, range = 0, clock = firstClock; left > 0; left--) {
    const start = reader.offset;
    const length = reader.skipStruct(client, clock);
    const { contentStart, offset: end } = reader;
    while (range < wanted.length && (wanted[range + 1] as number) <= clock) range += 2;
    const isWanted = range < wanted.length && (wanted[range] as number) < clock + length;
    const alone = isWanted && (!reader.dead || wanted === EVERY_CLOCK);
    if (alone || open === undefined) {
      const struct = { bytes, start, contentStart, end, client, clock, length, span: alone ? 0 : 1, fate: undefined };
      structs.push(struct);
      open = alone ? undefined : struct;
    } else {
      open.end = end;
      open.length += length;
      open.span++;
    }
    clock += length;
  }
}

type StructBytes = Pick<StoredStruct, "bytes" | "start">;

export function infoOf({ bytes, start }: StructBytes): number {
  return bytes[start] as number;
}

export function hasOrigins(struct: StructBytes): boolean {
  return (infoOf(struct) & (HAS_ORIGIN | HAS_RIGHT_ORIGIN)) !== 0;
}

/**
 * The id that places an item: its origin, else its right origin, else its parent. Undefined if the parent is a root.
 */
export function anchorOf(struct: StructBytes): StructId | undefined {
  if (infoOf(struct) === GC || infoOf(struct) === SKIP) return undefined;
  const reader = new ByteReader(struct.bytes, "YARROW_UPDATE_INVALID");
  reader.offset = struct.start + 1;
  if (!hasOrigins(struct) && reader.readByte() !== 0) return undefined;
  return { client: reader.readVarUint(), clock: reader.readVarUint() };
}

/** The struct that contains an id, unless it lies in a span. O(log n). */
export function findStruct(byClient: StructsByClient, { client, clock }: StructId): StoredStruct | undefined {
  const structs = byClient.get(client) ?? [];
  let low = 0;
  let high = structs.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const struct = structs[middle] as StoredStruct;
    if (clock < struct.clock) high = middle;
    else if (clock >= struct.clock + struct.length) low = middle + 1;
    else return struct.span === 0 ? struct : undefined;
  }
  return undefined;
}
