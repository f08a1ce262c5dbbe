/**
 * Compares, cuts and extends large updates without reading them more than once. An update is scanned when it is first
 * seen, and the outline of an extended one follows from those of its parts. Devices use it for their records.
 */
import * as encoding from "lib0/encoding";
import { cutFromClocks } from "./cut-from-clocks.ts";
import { addRanges, encodeDeleteSet } from "../encoding/delete-set.ts";
import type { DeleteSet } from "../encoding/delete-set.ts";
import { Ranges } from "../encoding/ranges.ts";
import { RUN_FIELDS, RUN_KIND, RUN_SKIP, scanUpdate } from "../encoding/scan-update.ts";
import type { ScannedDeletes, ScannedSection, ScannedUpdate } from "../encoding/scan-update.ts";
import { createSizedEncoder, writtenBytes } from "../encoding/sized-encoder.ts";
import { MERGED_LIMITS } from "../encoding/update-limits.ts";

/** The outlines are forgotten once they describe this many clients, each of which takes about a kilobyte. */
const REMEMBERED_CLIENTS_MAX = 20_000;

let outlines = new WeakMap<Uint8Array, Outline>();
let rememberedClients = 0;

export class Outline {
  readonly clocks: Map<number, number>;
  readonly structs: number;
  /** Whether the update has every clock of its clients, from 0 on. */
  readonly isWhole: boolean;
  readonly #hasGaps: boolean;
  /** The deletions that the delete set lists, and the clocks that have no content. */
  readonly #listed: DeleteSet;
  readonly #omitted: DeleteSet;
  /** Its runs are only the positions from which a cut can be sought. */
  readonly #update: ScannedUpdate;

  /** Undefined if the update is invalid. It must not be changed afterwards. */
  static of(update: Uint8Array): Outline | undefined {
    try {
      return outlines.get(update) ?? new Outline(scanUpdate(update, MERGED_LIMITS));
    } catch {
      return undefined;
    }
  }

  private constructor(update: ScannedUpdate) {
    const { sections } = update;
    this.clocks = new Map(sections.map(({ client, end }) => [client, end]));
    this.structs = sections.reduce((sum, { structs }) => sum + structs, 0);
    this.#hasGaps = sections.some(hasGap);
    this.isWhole = !this.#hasGaps && sections.every(({ start }) => start === 0);
    [this.#listed, this.#omitted] = [unionOf(update.deletes), unionOf(update.implied)];
    this.#update = {
      ...update,
      sections: sections.map(withOuterRuns),
      deletes: listOf(this.#listed),
      implied: listOf(this.#omitted),
    };
    if (rememberedClients > REMEMBERED_CLIENTS_MAX) [outlines, rememberedClients] = [new WeakMap(), 0];
    rememberedClients += sections.length;
    outlines.set(update.bytes, this);
  }

  /** Whether this update is whole, and has all the clocks and listed deletions of another. */
  includes(other: Outline): boolean {
    const hasClocks = [...other.clocks].every(([client, clock]) => clock <= (this.clocks.get(client) ?? 0));
    return this.isWhole && hasClocks && containsAll(this.#listed, other.#listed);
  }

  /** Whether this update has none of the content that another lists as deleted. */
  omits(other: Outline): boolean {
    return containsAll(this.#omitted, other.#listed);
  }

  /** The structs from these clocks on, and all listed deletions. */
  after(clocks: ReadonlyMap<number, number>): Uint8Array {
    const { bytes, deleteSetOffset } = this.#update;
    return cutFromClocks(this.#update, clocks, bytes.subarray(deleteSetOffset));
  }

  /** Merges this whole update with others. Undefined if they are invalid or leave a gap. */
  join(others: readonly Uint8Array[]): Uint8Array | undefined {
    const [clocks, parts] = [new Map(this.clocks), [this.#update]];
    for (const other of others.map((update) => Outline.of(update))) {
      if (other === undefined || other.#hasGaps) return undefined;
      const part = scanUpdate(other.after(clocks), MERGED_LIMITS);
      if (part.sections.some(({ client, start }) => start !== (clocks.get(client) ?? 0))) return undefined;
      for (const { client, end } of part.sections) clocks.set(client, end);
      parts.push(part);
    }
    return new Outline(concatenate(parts)).#update.bytes;
  }
}

/** Unlike `concatenateUpdates`, it scans neither the parts nor the result. */
function concatenate(parts: readonly ScannedUpdate[]): ScannedUpdate {
  const byClient = new Map<number, (readonly [ScannedSection, Uint8Array])[]>();
  for (const { sections, bytes } of parts)
    for (const one of sections) byClient.set(one.client, [...(byClient.get(one.client) ?? []), [one, bytes]]);
  const encoder = createSizedEncoder(
    parts.reduce((sum, { bytes }) => sum + bytes.length, 0),
    0,
  );
  encoding.writeVarUint(encoder, byClient.size);
  const sections = [...byClient]
    .sort(([left], [right]) => right - left)
    .map(([client, pieces]): ScannedSection => {
      const structs = pieces.reduce((sum, [piece]) => sum + piece.structs, 0);
      for (const number of [structs, client, 0]) encoding.writeVarUint(encoder, number);
      const byteStart = encoding.length(encoder);
      for (const [piece, bytes] of pieces)
        encoding.writeUint8Array(encoder, bytes.subarray(piece.byteStart, piece.byteEnd));
      const [[last], byteEnd] = [pieces.at(-1)!, encoding.length(encoder)];
      const runs = [
        0,
        byteStart,
        0,
        0,
        last.start,
        byteEnd - (last.byteEnd - last.byteStart),
        structs - last.structs,
        0,
      ];
      return { client, start: 0, end: last.end, byteStart, byteEnd, structs, runs };
    });
  const [deletes, implied] = [parts.flatMap((part) => part.deletes), parts.flatMap((part) => part.implied)];
  const deleteSetOffset = encoding.length(encoder);
  encoding.writeUint8Array(encoder, encodeDeleteSet(unionOf(deletes)));
  return { bytes: writtenBytes(encoder), sections, deletes, implied, deleteSetOffset };
}

function hasGap({ runs }: ScannedSection): boolean {
  for (let at = RUN_KIND; at < runs.length; at += RUN_FIELDS) if (runs[at] === RUN_SKIP) return true;
  return false;
}

/** All runs together can take more memory than the update. */
function withOuterRuns(section: ScannedSection): ScannedSection {
  const { runs } = section;
  if (runs.length <= 2 * RUN_FIELDS) return section;
  return { ...section, runs: [...runs.slice(0, RUN_FIELDS), ...runs.slice(-RUN_FIELDS)] };
}

function unionOf(list: readonly ScannedDeletes[]): DeleteSet {
  const union = new Map<number, Ranges>();
  for (const { client, ranges } of list) addRanges(union, client, Ranges.from(ranges));
  return union;
}

function listOf(deletes: DeleteSet): ScannedDeletes[] {
  return [...deletes].map(([client, ranges]) => ({ client, ranges: ranges.view() as number[] }));
}

function containsAll(whole: DeleteSet, part: DeleteSet): boolean {
  return [...part].every(([client, ranges]) => whole.get(client)?.containsAll(ranges));
}
