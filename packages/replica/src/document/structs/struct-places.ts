/**
 * Finds what kind of container each struct of an update belongs to. An item names its container only through a chain of
 * origins. The index takes nine bytes per struct, so it suits documents with millions of them.
 */
import type { DeleteSet } from "../encoding/delete-set.ts";
import type { ScannedUpdate } from "../encoding/scan-update.ts";
import { anchorOf, type StructId } from "./stored-structs.ts";
import { GC, HAS_ORIGIN, HAS_PARENT_KEY, HAS_RIGHT_ORIGIN, SKIP, UpdateReader } from "../encoding/update-reader.ts";

const UNVISITED = 0;
/** A map value, or a struct whose chain leaves the update. */
const ELSEWHERE = 1;
/** An element of a text, an array or an XML fragment. */
export const IN_LIST = 2;
/** Its container is deleted. */
export const ORPHANED = 3;

/**
 * The structs of an update, numbered in its order. Each section is followed by one more entry in `clocks` and `offsets`,
 * for its end. All sections share the arrays, because an array costs more than the few structs of most clients.
 */
export interface PlacedStructs {
  readonly update: ScannedUpdate;
  /** The number of each section's first struct. */
  readonly firsts: Uint32Array;
  readonly clocks: Uint32Array;
  readonly offsets: Uint32Array;
  readonly places: Uint8Array;
}

export function placeStructs(update: ScannedUpdate, deletes: DeleteSet): PlacedStructs {
  const placed = indexSections(update);
  for (const [section, { structs }] of update.sections.entries()) {
    const first = placed.firsts[section]!;
    for (let index = first; index < first + structs; index++) {
      if (placed.places[index] === UNVISITED) placeChain(placed, deletes, index);
    }
  }
  return placed;
}

function indexSections(update: ScannedUpdate): PlacedStructs {
  const { bytes, sections } = update;
  const reader = new UpdateReader(bytes, "YARROW_UPDATE_INVALID");
  const size = sections.reduce((sum, { structs }) => sum + structs + 1, 0);
  const [firsts, clocks, offsets] = [new Uint32Array(sections.length), new Uint32Array(size), new Uint32Array(size)];
  let index = 0;
  for (const [section, { client, start, byteStart, structs }] of sections.entries()) {
    firsts[section] = index;
    clocks[index] = start;
    offsets[index] = reader.offset = byteStart;
    for (const end = index + structs; index < end; index++) {
      clocks[index + 1] = clocks[index]! + reader.skipStruct(client, clocks[index]!);
      offsets[index + 1] = reader.offset;
    }
    index++;
  }
  return { update, firsts, clocks, offsets, places: new Uint8Array(size) };
}

/** Follows origins to a struct whose place is known, or that names its parent. Iterative, because chains are long. */
function placeChain(placed: PlacedStructs, deletes: DeleteSet, first: number): void {
  const { offsets, places } = placed;
  const { bytes } = placed.update;
  const chain: number[] = [];
  let place = UNVISITED;
  for (let next: number | undefined = first; place === UNVISITED;) {
    place = next === undefined ? ELSEWHERE : places[next]!;
    if (next === undefined || place !== UNVISITED) break;
    // Marked at once, so that a cycle ends.
    places[next] = ELSEWHERE;
    chain.push(next);
    const start: number = offsets[next]!;
    const info = bytes[start]!;
    if (info === GC || info === SKIP) place = info === GC ? ORPHANED : ELSEWHERE;
    else if ((info & (HAS_ORIGIN | HAS_RIGHT_ORIGIN)) !== 0) next = find(placed, anchorOf({ bytes, start })!);
    else {
      const parent = anchorOf({ bytes, start });
      if (parent && deletes.get(parent.client)?.contains(parent.clock, parent.clock + 1)) place = ORPHANED;
      else place = (info & HAS_PARENT_KEY) === 0 ? IN_LIST : ELSEWHERE;
    }
  }
  for (const index of chain) places[index] = place;
}

/** The number of the struct that contains an id. */
function find(
  { update: { sections }, firsts, clocks }: PlacedStructs,
  { client, clock }: StructId,
): number | undefined {
  const at = lastWhere(0, sections.length, (index) => sections[index]!.client >= client);
  const section = sections[at]!;
  if (section.client !== client || clock < section.start || clock >= section.end) return undefined;
  return lastWhere(firsts[at]!, firsts[at]! + section.structs, (index) => clocks[index]! <= clock);
}

/** Binary search for the last index in [first, end) that passes a test. Returns `first` if none does. */
export function lastWhere(first: number, end: number, passes: (index: number) => boolean): number {
  let low = first;
  let high = end;
  while (high - low > 1) {
    const middle = (low + high) >>> 1;
    if (passes(middle)) low = middle;
    else high = middle;
  }
  return low;
}
