/**
 * Merges updates that overlap, repeat, leave gaps or come out of order. `Y.mergeUpdates` would build every value in them,
 * so a small update could exhaust the heap. As in Yjs, a clock is taken from the update whose structs start first.
 */
import * as encoding from "lib0/encoding";
import { encodeWith } from "@yarrow/protocol";
import { deletesOf, writeSections } from "./concatenate-updates.ts";
import type { JoinedSection } from "./concatenate-updates.ts";
import { tailOf } from "./cut-from-clocks.ts";
import {
  RUN_CLOCK,
  RUN_FIELDS,
  RUN_INDEX,
  RUN_KIND,
  RUN_OFFSET,
  RUN_SKIP,
  scanUpdate,
} from "../encoding/scan-update.ts";
import type { ScannedSection } from "../encoding/scan-update.ts";
import { MERGED_LIMITS } from "../encoding/update-limits.ts";
import { SKIP, UpdateReader } from "../encoding/update-reader.ts";

/** A section without a gap, and a reader of its update. */
interface Source {
  readonly section: ScannedSection;
  readonly reader: UpdateReader;
}

/** The result has the given delete set (encoded as in an update), or else the union of theirs. */
export function mergeOverlapping(parts: readonly Uint8Array[], deleteSet?: Uint8Array): Uint8Array {
  const updates = parts.map((part) => scanUpdate(part, MERGED_LIMITS));
  const sources = updates.flatMap(({ bytes, sections }) => {
    const reader = new UpdateReader(bytes, "YARROW_UPDATE_INVALID");
    return sections.flatMap(splitAtGaps).map((section) => ({ section, reader }));
  });
  const byClient = Map.groupBy(sources, ({ section }) => section.client);
  return writeSections([...byClient.values()].map(joinClient), deleteSet ?? deletesOf(updates));
}

function joinClient(sources: Source[]): JoinedSection {
  sources.sort((left, right) => left.section.start - right.section.start);
  const { client, start } = sources[0]!.section;
  const joined: JoinedSection = { client, clock: start, end: start, structs: 0, bytes: [] };
  for (const { section, reader } of sources) {
    const piece = tailOf(reader, section, joined.end);
    if (piece === undefined) continue;
    if (piece.clock > joined.end) {
      joined.bytes.push(encodeSkip(piece.clock - joined.end));
      joined.structs++;
    }
    if (piece.head !== undefined) joined.bytes.push(piece.head);
    joined.bytes.push(reader.bytes.subarray(piece.byteStart, piece.byteEnd));
    joined.structs += piece.structs;
    joined.end = section.end;
  }
  return joined;
}

/** The parts of a section between its Skips. */
export function splitAtGaps(section: ScannedSection): ScannedSection[] {
  const { runs } = section;
  const parts: ScannedSection[] = [];
  let from = 0;
  for (let to = 0; to <= runs.length; to += RUN_FIELDS) {
    if (to < runs.length && runs[to + RUN_KIND] !== RUN_SKIP) continue;
    if (from < to) parts.push(sliceRuns(section, from, to));
    from = to + RUN_FIELDS;
  }
  return parts;
}

function sliceRuns(section: ScannedSection, from: number, to: number): ScannedSection {
  const { client, runs } = section;
  if (to - from === runs.length) return section;
  const structsBefore = runs[from + RUN_INDEX] as number;
  return {
    client,
    start: runs[from + RUN_CLOCK] as number,
    end: runs[to + RUN_CLOCK] ?? section.end,
    byteStart: runs[from + RUN_OFFSET] as number,
    byteEnd: runs[to + RUN_OFFSET] ?? section.byteEnd,
    structs: (runs[to + RUN_INDEX] ?? section.structs) - structsBefore,
    runs: runs.slice(from, to).map((field, at) => (at % RUN_FIELDS === RUN_INDEX ? field - structsBefore : field)),
  };
}

function encodeSkip(length: number): Uint8Array {
  return encodeWith((encoder) => {
    encoding.writeUint8(encoder, SKIP);
    encoding.writeVarUint(encoder, length);
  });
}
