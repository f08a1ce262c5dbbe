/**
 * Recognizes plain edits without loading their document. A plain edit sets fields to plain values, each under a new key or
 * on top of the visible value, and deletes nothing else. A new key may also get a new map with such fields. The edit can
 * therefore hide nothing.
 */
import { equalBytes } from "@yarrow/protocol";
import type { ClusterId } from "@yarrow/protocol";
import { contributionOf } from "../lattice/absorb.ts";
import { containerMarker } from "../names/container-ids.ts";
import { decodeContribution, encodeClocksAndDeletes } from "../lattice/contribution.ts";
import type { ClocksAndDeletes, Contribution } from "../lattice/contribution.ts";
import { addRanges, countDeleted } from "../encoding/delete-set.ts";
import { createFingerprintKey, toBytes } from "../lattice/fingerprint.ts";
import { hashHeader } from "../structs/implicit-deletes.ts";
import { Lattice } from "../lattice/lattice.ts";
import { Layout } from "../structs/layout.ts";
import { decodeDeletes, mergeUpdates } from "../updates/merge.ts";
import { Ranges } from "../encoding/ranges.ts";
import { scanUpdate } from "../encoding/scan-update.ts";
import { anchorOf, forEachStruct, hasOrigins, indexSpans, infoOf } from "../structs/stored-structs.ts";
import type { StoredStruct, StructId } from "../structs/stored-structs.ts";
import { ANY, CONTENT_KIND, GC, HAS_ORIGIN, HAS_PARENT_KEY, TYPE } from "../encoding/update-reader.ts";

/** Clocks by client, as [start, end, …]. */
type Ids = Map<number, number[]>;

/** What the test needs to know of a state. It has no content, and can pass between threads. */
export interface FieldSummary {
  /** The encoded clocks and deletions. */
  readonly lattice: Uint8Array;
  /** A hash of each key that was ever written, with its parent. A collision only makes an edit count as not plain. */
  readonly keys: Int32Array;
  /** The visible plain values of keys, and the visible shared types. */
  readonly values: Ids;
  readonly types: Ids;
}

/** An edit that is plain in some state. */
export interface FieldEdit {
  readonly update: Uint8Array;
  readonly items: readonly StoredStruct[];
  /** The id of each client's first struct. */
  readonly firsts: readonly StructId[];
  readonly contribution: Contribution;
}

/** A larger edit never counts as plain, which bounds the time for the test. */
const EDIT_BYTES_MAX = 4 * 1024;
/** The number of Y.Map in TYPE content. */
const MAP_TYPE = 1;

/** Undefined unless the parts are a whole document. The delete set is encoded as in an update. */
export function summarizeFields(parts: readonly Uint8Array[], deleteSet: Uint8Array): FieldSummary | undefined {
  const [spans, deletes] = [indexSpans(parts) ?? indexSpans([mergeUpdates(parts)]), decodeDeletes(deleteSet)];
  const layout = spans && Layout.of(spans, deletes);
  if (spans === undefined || layout === undefined) return undefined;
  const keys: number[] = [];
  const values: Ids = new Map();
  const types: Ids = new Map();
  const clocks = new Map<number, number>();
  forEachStruct(spans, (struct) => {
    const { client, clock, length } = struct;
    clocks.set(client, clock + length);
    if (!hasOrigins(struct)) keys.push(hashHeader(struct));
    const piece = layout.pieces.at(client, clock);
    if (length > 1 || !layout.isVisible(piece)) return;
    const kind = infoOf(struct) & CONTENT_KIND;
    if (kind === TYPE) append(types, struct);
    else if (kind === ANY && layout.sequenceAt(piece)!.isKey) append(values, struct);
  });
  return { lattice: encodeClocksAndDeletes(clocks, deletes), keys: Int32Array.from(keys), values, types };
}

/** Undefined if the update is plain in no state. Errors: YARROW_UPDATE_INVALID. */
export function readFieldEdit(update: Uint8Array): FieldEdit | undefined {
  if (update.length > EDIT_BYTES_MAX) return undefined;
  const contribution = contributionOf(scanUpdate(update));
  const structs: StoredStruct[] = [];
  forEachStruct(indexSpans([update])!, (struct) => structs.push(struct));
  const items = structs.filter((struct) => isPlainValue(struct) || isNewMap(struct));
  const marked = new Set(items.filter(isNewMap).map(({ client }) => containerMarker(client)));
  const markers = structs.filter((one) => infoOf(one) === GC && one.clock === 0 && marked.has(one.client));
  if (new Set(items.map(hashHeader)).size + markers.length < structs.length) return undefined;
  const firsts = structs.filter(({ client }, at) => client !== structs[at - 1]?.client);
  const replaced = items.filter(hasOrigins).map((item) => anchorOf(item)!);
  const { deletes } = contribution;
  const deletesOnlyThose =
    countDeleted(deletes) === replaced.length + markers.length && replaced.every((id) => has(deletes, id));
  return deletesOnlyThose ? { update, items, firsts, contribution } : undefined;
}

/** A summarized state, and the plain edits that have followed it. */
export class PlainFields {
  readonly base: ClocksAndDeletes;
  readonly edits: FieldEdit[] = [];
  readonly #lattice: Lattice;
  readonly #keys: Int32Array;
  readonly #newKeys = new Set<number>();
  /** Those that the lattice lists as deleted have been replaced since. */
  readonly #values: Map<number, Ranges>;
  readonly #types: Map<number, Ranges>;

  constructor({ lattice, keys, values, types }: FieldSummary, cluster: ClusterId) {
    this.base = decodeContribution(lattice);
    this.#lattice = Lattice.decode(lattice, createFingerprintKey(cluster));
    [this.#keys, this.#values, this.#types] = [keys, rangesOf(values), rangesOf(types)];
  }

  get present(): ClocksAndDeletes {
    return { clocks: this.#lattice.stateVector, deletes: this.#lattice.deletes };
  }

  /** Rough size in memory, in bytes. */
  get byteSize(): number {
    const edits = this.edits.reduce((sum, { update, items }) => sum + update.length + 1_000 + 150 * items.length, 0);
    const ranges = [...this.#values.values(), ...this.#types.values()].reduce(
      (sum, { size }) => sum + 100 + 20 * size,
      0,
    );
    return 2 * this.#lattice.byteSize + this.#keys.byteLength + ranges + edits;
  }

  hasFingerprint(fingerprint: Uint8Array): boolean {
    return equalBytes(toBytes(this.#lattice.fingerprint), fingerprint);
  }

  isPlain({ items, firsts }: FieldEdit): boolean {
    if (firsts.some(({ client, clock }) => clock !== (this.#lattice.stateVector.get(client) ?? 0))) return false;
    const maps = items.filter(isNewMap);
    const isParent = (id: StructId): boolean =>
      has(this.#types, id) || maps.some(({ client, clock }) => client === id.client && clock === id.clock);
    return items.every((item) => {
      const anchor = anchorOf(item);
      if (hasOrigins(item)) return has(this.#values, anchor!) && !has(this.#lattice.deletes, anchor!);
      const key = hashHeader(item);
      return (anchor === undefined || isParent(anchor)) && !this.#newKeys.has(key) && !this.#keys.includes(key);
    });
  }

  /** Adds the document's next stored update. Returns false and changes nothing if that is not plain. */
  follow(update: Uint8Array): boolean {
    if (update.length > EDIT_BYTES_MAX) return false;
    // The log repeats a part of some updates, to name its author.
    if (this.#lattice.covers(contributionOf(scanUpdate(update)))) return true;
    // The update may be a view of a much larger buffer.
    const edit = readFieldEdit(new Uint8Array(update));
    if (edit === undefined || !this.isPlain(edit)) return false;
    for (const item of edit.items) {
      if (!hasOrigins(item)) this.#newKeys.add(hashHeader(item));
      addRanges(isNewMap(item) ? this.#types : this.#values, item.client, Ranges.from([item.clock, item.clock + 1]));
    }
    this.#lattice.join(edit.contribution);
    this.edits.push(edit);
    return true;
  }
}

/** `Y.mergeUpdates` drops the flag for a key from items that have an origin. */
function isPlainValue(item: StoredStruct): boolean {
  const info = infoOf(item);
  return item.length === 1 && (info === (ANY | HAS_PARENT_KEY) || (info & ~HAS_PARENT_KEY) === (ANY | HAS_ORIGIN));
}

function isNewMap(item: StoredStruct): boolean {
  return infoOf(item) === (TYPE | HAS_PARENT_KEY) && item.bytes[item.contentStart] === MAP_TYPE;
}

function append(ids: Ids, { client, clock }: StructId): void {
  const own = ids.get(client);
  if (own === undefined) ids.set(client, [clock, clock + 1]);
  else if (own.at(-1) === clock) own[own.length - 1] = clock + 1;
  else own.push(clock, clock + 1);
}

function rangesOf(ids: Ids): Map<number, Ranges> {
  return new Map([...ids].map(([client, flat]) => [client, Ranges.from(flat)]));
}

function has(ids: ReadonlyMap<number, Ranges>, { client, clock }: StructId): boolean {
  return ids.get(client)?.contains(clock, clock + 1) === true;
}
