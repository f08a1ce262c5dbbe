/**
 * Validates an untrusted Yjs V1 update in one pass, and locates its parts. This runs before anything else reads the
 * update. Yjs trusts every count and integrates structs before it reads the delete set, so crafted bytes can hang it,
 * crash it, or make replicas diverge. Yjs can read any update that passes here, and re-encodes it with the same
 * meaning.
 *
 * 1. Every number is in its shortest form. Client ids are below 2^53, clocks are at most 2^31, and no bytes are left
 *    over.
 * 2. Sections are in strictly descending client order. Applying and merging would disagree about a repeated client.
 * 3. No struct is empty, and none refers to its own client at or after its own clock.
 * 4. Deleted ranges are non-empty, ascending and non-overlapping. No client is listed twice.
 * 5. Strings are UTF-8, and values nest at most 64 deep. "__proto__" is not allowed as a value's key or a root name.
 *
 * The scan cannot detect that a client id belongs to another user, or that a conflict is expensive to integrate.
 */
import { YarrowError } from "@yarrow/protocol";
import { isEncodingV2 } from "./encoding-v2.ts";
import { UpdateReader } from "./update-reader.ts";
import {
  CLOCK_MAX,
  MERGED_LIMITS,
  STATE_VECTOR_CLIENTS_MAX,
  UPDATE_LIMITS,
  type UpdateLimits,
} from "./update-limits.ts";

/** Fields of one run in {@link ScannedSection.runs}. */
export const RUN_CLOCK = 0;
/** Offset of the run's first struct in the bytes. */
export const RUN_OFFSET = 1;
/** How many structs of the section come before the run. */
export const RUN_INDEX = 2;
export const RUN_KIND = 3;
export const RUN_FIELDS = 4;

/** The run depends only on the preceding structs of its own client. */
const RUN_PLAIN = 0;
/** The run's first struct refers to structs of other clients. */
export const RUN_DEPENDENT = 1;
/** The run is one Skip: clocks that this update leaves out. */
export const RUN_SKIP = 2;

/** Short enough to fit in a WebSocket close reason, which is where a client's developer looks first. */
const ENCODING_V2 =
  'this Yjs update uses encoding V2; send V1: use encodeStateAsUpdate and on("update"), not their V2 forms';

/**
 * Often the only warning that a Python program gets: its library accepts such offsets, and browsers then fail on the
 * result.
 */
const SPLIT_CHARACTER = "without length: did an offset split a character? y-crdt offsets count bytes;";

/** Deleted ranges of one client: [start, end, …], ascending, not overlapping, possibly touching. */
export interface ScannedDeletes {
  readonly client: number;
  readonly ranges: number[];
}

/** The structs of one client. */
export interface ScannedSection {
  readonly client: number;
  /** Clock of the first struct, and one past the last. */
  readonly start: number;
  readonly end: number;
  /** The byte range of the structs. */
  readonly byteStart: number;
  readonly byteEnd: number;
  readonly structs: number;
  /**
   * Runs of structs that must be accepted or rejected together, {@link RUN_FIELDS} numbers each. A run begins at the
   * start of the section, at a Skip, after a Skip, and at each struct that refers to another client.
   */
  readonly runs: readonly number[];
}

export interface ScannedUpdate {
  readonly bytes: Uint8Array;
  /** By descending client. */
  readonly sections: readonly ScannedSection[];
  /** The delete set that ends the update, in its order of clients. */
  readonly deletes: readonly ScannedDeletes[];
  /** The ranges of GC structs and deleted items. They count as deleted even if the delete set omits them. */
  readonly implied: readonly ScannedDeletes[];
  /** Offset of the delete set in the bytes. */
  readonly deleteSetOffset: number;
}

/**
 * Checks an update and finds its parts. Time and memory are linear in the bytes, which are kept, not copied.
 * Throws YARROW_UPDATE_INVALID with offset and reason, or YARROW_UPDATE_TOO_LARGE.
 */
export function scanUpdate(bytes: Uint8Array, limits: UpdateLimits = UPDATE_LIMITS): ScannedUpdate {
  if (bytes.length > limits.bytesMax) {
    throw new YarrowError("YARROW_UPDATE_TOO_LARGE", `update of ${bytes.length} bytes exceeds ${limits.bytesMax}`);
  }
  try {
    return scan(new UpdateReader(bytes, "YARROW_UPDATE_INVALID"), limits);
  } catch (error) {
    throw isEncodingV2(bytes) ? new YarrowError("YARROW_UPDATE_INVALID", ENCODING_V2, { cause: error }) : error;
  }
}

/** The byte offsets of all client ids in an update, in ascending order. */
export function findClients(bytes: Uint8Array): readonly number[] {
  const reader = new ClientFinder(bytes, "YARROW_UPDATE_INVALID");
  scanWith(reader);
  return reader.offsets;
}

/** Passes a valid update through a reader that collects something from it. */
export function scanWith(reader: UpdateReader): ScannedUpdate {
  return scan(reader, MERGED_LIMITS);
}

class ClientFinder extends UpdateReader {
  readonly offsets: number[] = [];

  override readClient(): number {
    this.offsets.push(this.offset);
    return super.readClient();
  }
}

function scan(reader: UpdateReader, limits: UpdateLimits): ScannedUpdate {
  const sections: ScannedSection[] = [];
  const implied: ScannedDeletes[] = [];
  const count = readClientCount(reader, limits.clientsMax);
  let previous = Number.POSITIVE_INFINITY;
  for (let index = 0; index < count; index++) {
    const section = readSection(reader, previous, implied);
    sections.push(section);
    previous = section.client;
  }
  const deleteSetOffset = reader.offset;
  const deletes = readDeleteSet(reader);
  if (reader.remaining() > 0) reader.fail(`${reader.remaining()} bytes left over`);
  return { bytes: reader.bytes, sections, deletes, implied, deleteSetOffset };
}

/** A section takes at least five bytes, a client of the delete set at least four. */
function readClientCount(reader: UpdateReader, clientsMax: number): number {
  const count = reader.readCount(4, "clients");
  if (count > clientsMax) reader.fail(`${count} clients exceed ${clientsMax}`);
  return count;
}

function readSection(reader: UpdateReader, previousClient: number, implied: ScannedDeletes[]): ScannedSection {
  const structs = reader.readCount(2, "structs");
  if (structs === 0) reader.fail("client without structs");
  const client = reader.readClient();
  if (client >= previousClient) reader.fail("clients not in descending order");
  const start = reader.readClock();
  const byteStart = reader.offset;
  // Arrays begin as literals, because the first push reserves 17 elements, and there may be a million clients.
  let runs: number[] | undefined;
  let dead: number[] | undefined;
  let clock = start;
  let afterSkip = false;
  for (let index = 0; index < structs; index++) {
    const offset = reader.offset;
    const length = reader.skipStruct(client, clock);
    if (length === 0) reader.fail(`struct ${SPLIT_CHARACTER}`);
    const kind = reader.skipped ? RUN_SKIP : reader.dependent ? RUN_DEPENDENT : RUN_PLAIN;
    if (runs === undefined) runs = [clock, offset, index, kind];
    else if (afterSkip || kind !== RUN_PLAIN) runs.push(clock, offset, index, kind);
    afterSkip = reader.skipped;
    const next = clock + length;
    if (next > CLOCK_MAX) reader.fail("clock too large");
    if (reader.dead) {
      if (dead === undefined) implied.push({ client, ranges: (dead = [clock, next]) });
      else if (dead.at(-1) === clock) dead[dead.length - 1] = next;
      else dead.push(clock, next);
    }
    clock = next;
  }
  return { client, start, end: clock, byteStart, byteEnd: reader.offset, structs, runs: runs! };
}

function readDeleteSet(reader: UpdateReader): ScannedDeletes[] {
  const deletes: ScannedDeletes[] = [];
  const count = readClientCount(reader, STATE_VECTOR_CLIENTS_MAX);
  // Older Yjs releases do not sort the clients here, so only duplicates are rejected. Sorted clients have none.
  let seen: Set<number> | undefined;
  for (let index = 0; index < count; index++) {
    const client = reader.readClient();
    if (index > 0 && client >= deletes[index - 1]!.client) seen ??= new Set(deletes.map((one) => one.client));
    if (seen?.has(client)) reader.fail("client given twice in the delete set");
    seen?.add(client);
    const rangeCount = reader.readCount(2, "delete ranges");
    if (rangeCount === 0) reader.fail("client without delete ranges");
    let ranges: number[] | undefined;
    let previousEnd = 0;
    for (let range = 0; range < rangeCount; range++) {
      const start = reader.readClock();
      const length = reader.readVarUint();
      if (length === 0) reader.fail(`deletion ${SPLIT_CHARACTER}`);
      if (start < previousEnd) reader.fail("delete ranges overlap or descend");
      previousEnd = start + length;
      if (previousEnd > CLOCK_MAX) reader.fail("clock too large");
      if (ranges === undefined) ranges = [start, previousEnd];
      else ranges.push(start, previousEnd);
    }
    deletes.push({ client, ranges: ranges! });
  }
  return deletes;
}
