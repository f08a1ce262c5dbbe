/** Recognizes updates that hide nothing and are not hidden, so that they need no search for conflicts. */
import { ByteReader } from "../encoding/byte-reader.ts";
import type { DeleteSet } from "../encoding/delete-set.ts";
import type { Lattice } from "../lattice/lattice.ts";
import type { FlatRanges, Ranges } from "../encoding/ranges.ts";
import type { ScannedUpdate } from "../encoding/scan-update.ts";
import { anchorOf } from "../structs/stored-structs.ts";
import type { StructId } from "../structs/stored-structs.ts";
import { GC, HAS_ORIGIN, HAS_RIGHT_ORIGIN, SKIP, STRING, UpdateReader } from "../encoding/update-reader.ts";

/** Smaller updates are cheap to examine. */
const BULK_BYTES_MIN = 32 * 1024;

/**
 * Whether an update is one run of text beside visible text. The deletion of a container lists all of its content, so a
 * neighbour that is not listed shows that it still exists.
 */
function isPlainTyping({ bytes, sections, deletes }: ScannedUpdate, deleted: DeleteSet): boolean {
  if (deletes.length > 0 || sections.length !== 1 || sections[0]!.structs !== 1) return false;
  const reader = new ByteReader(bytes, "YARROW_UPDATE_INVALID");
  reader.offset = sections[0]!.byteStart;
  const info = reader.readByte();
  if ((info & ~(HAS_ORIGIN | HAS_RIGHT_ORIGIN)) !== STRING) return false;
  const isVisible = (): boolean => {
    const [client, clock] = [reader.readClient(), reader.readClock()];
    return deleted.get(client)?.contains(clock, clock + 1) !== true;
  };
  // Without neighbours, the next byte says whether the parent is a root, which cannot be deleted.
  if (info === STRING) return reader.readByte() === 1;
  return ((info & HAS_ORIGIN) !== 0 && isVisible()) || ((info & HAS_RIGHT_ORIGIN) !== 0 && isVisible());
}

/**
 * The characters that one client has typed since any other change of a document. They are in containers that exist, and
 * no other client has written among them. Deleting some of them, or typing on after one, therefore hides nothing.
 */
export class TypedRun {
  #client = -1;
  #start = 0;
  #end = 0;
  /** The run before the last call of `follow`. */
  #before: readonly [client: number, start: number, end: number] | undefined;

  /** Whether an update is plain typing, or a correction within the run. Call it before `absorb`. */
  follow(update: ScannedUpdate, deleted: DeleteSet, isRepair = false): boolean {
    const { sections, deletes } = update;
    // A user who repeats a deletion has not seen the first one, but a repair repeats those that it has crossed.
    this.#before = isRepair || deletes.length === 0 ? [this.#client, this.#start, this.#end] : undefined;
    const isInside = deletes.every(
      ({ client, ranges }) => this.#has(client, ranges[0]!, ranges.at(-1)!) && areVisible(ranges, deleted.get(client)),
    );
    // Lexical deletes a whole run that a merge has put behind a line break.
    const isWhole = isInside && deletes.some(({ ranges }) => ranges[0] === this.#start && ranges[1]! > this.#start + 1);
    if (isInside && sections.length === 0) return !isWhole;
    const origin = isInside ? originOfText(update) : undefined;
    const section = sections[0]!;
    const continues = origin !== undefined && section.client === this.#client && section.start === this.#end;
    if (continues && this.#has(origin.client, origin.clock, origin.clock + 1)) {
      this.#end = section.end;
      return true;
    }
    this.end();
    if (!isPlainTyping(update, deleted)) return false;
    // An editor may be unable to show text that has nothing visible before it, and then deletes it unseen.
    const isShown = origin !== undefined && !deleted.get(origin.client)?.contains(origin.clock, origin.clock + 1);
    // A repair leaves out a deletion that both peers have made, so this text may be one of two replacements.
    if (isRepair && !isShown && origin !== undefined) return false;
    this.#client = section.client;
    this.#start = isShown ? section.start : section.end;
    this.#end = section.end;
    return true;
  }

  /** Call it if that update had nothing new, as when anti-entropy and gossip both bring a keystroke. */
  repeated(): void {
    if (this.#before === undefined) this.end();
    else [this.#client, this.#start, this.#end] = this.#before;
  }

  /** Call it if that update is accepted only in part, and for every change that `follow` does not get. */
  end(): void {
    this.#client = -1;
  }

  #has(client: number, start: number, end: number): boolean {
    return client === this.#client && start >= this.#start && end <= this.#end;
  }
}

/** A client that deletes something again has not seen the first deletion. */
function areVisible(ranges: FlatRanges, deleted: Ranges | undefined): boolean {
  return ranges.every((bound, index) => index % 2 === 1 || deleted?.overlaps(bound, ranges[index + 1]!) !== true);
}

/** The left neighbour of an update's only struct, if that struct is text. */
function originOfText({ bytes, sections }: ScannedUpdate): StructId | undefined {
  if (sections.length !== 1 || sections[0]!.structs !== 1) return undefined;
  const start = sections[0]!.byteStart;
  return (bytes[start]! & ~HAS_RIGHT_ORIGIN) === (STRING | HAS_ORIGIN) ? anchorOf({ bytes, start }) : undefined;
}

/**
 * Whether a large update continues a document that has one writer, and touches nothing that was deleted before. Its
 * author has then seen all content. Searching it would take many times its size in memory. Call it before `absorb`.
 */
export function isBulkOfOnlyWriter({ bytes, sections }: ScannedUpdate, { stateVector, deletes }: Lattice): boolean {
  if (bytes.length < BULK_BYTES_MIN || sections.length !== 1 || stateVector.size !== 1) return false;
  const { client, start, structs, byteStart } = sections[0]!;
  if (stateVector.get(client) !== start) return false;
  const reader = new UpdateReader(bytes, "YARROW_UPDATE_INVALID");
  const isVisible = (): boolean => {
    const [other, clock] = [reader.readClient(), reader.readClock()];
    return other === client && deletes.get(client)?.contains(clock, clock + 1) !== true;
  };
  for (let [count, clock, offset] = [0, start, byteStart]; count < structs; count++) {
    reader.offset = offset;
    const info = reader.readByte();
    const [hasOrigin, hasRight] = [(info & HAS_ORIGIN) !== 0, (info & HAS_RIGHT_ORIGIN) !== 0];
    if (info === GC || info === SKIP) return false;
    const isPlaced =
      hasOrigin || hasRight
        ? isVisible() || (hasOrigin && hasRight && isVisible())
        : reader.readByte() === 1 || isVisible();
    if (!isPlaced) return false;
    reader.offset = offset;
    clock += reader.skipStruct(client, clock);
    offset = reader.offset;
  }
  return true;
}
