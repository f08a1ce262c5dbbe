/**
 * Encodes a shared merge patch that only overwrites strings, numbers and booleans, without a Y.Doc.
 *
 * The result must equal that of `recordEdit` byte for byte, or a request that is repeated at another peer would be a
 * second write. So this follows `record-edit.ts`, and leaves to it whatever needs Yjs to order items in a list.
 */
import { encodeWith } from "@yarrow/protocol";
import { mergeUpdates } from "@yarrow/replica";
import { containerMarker } from "@yarrow/replica/content";
import * as encoding from "lib0/encoding";
import * as Y from "yjs";
import type { EditedRoot } from "./convert.ts";
import { PLACEHOLDER, ROOT, STRUCT, digestOf, directPatchOf, writeNumbers, writeValue } from "./direct-patch.ts";
import { ITEMS_MAX, JSON_DEPTH_MAX } from "./limits.ts";
import { MARKER_LENGTHS } from "./model/containers.ts";
import { idSetOf } from "./model/id-sets.ts";
import { typeIn } from "./model/items.ts";
import { isObject } from "./model/nodes.ts";
import { editContext } from "./record-edit.ts";
import type { EditTarget, RecordedEdit } from "./record-edit.ts";
import type { RootEdit } from "./types.ts";

/** The visible value of a key. A map has fields of its own. */
interface Field {
  readonly item: Y.Item;
  readonly fields: Fields | undefined;
}

type Fields = ReadonlyMap<string, Field>;

interface Overwrite {
  readonly id: Y.ID;
  readonly length: 1;
  readonly value: unknown;
}

/**
 * The target must be a whole document. Returns undefined for any other write, which needs `recordEdit`. Errors:
 * YARROW_CONTENT_INVALID.
 */
export function recordFieldPatch(target: EditTarget, edit: RootEdit): RecordedEdit<EditedRoot> | undefined {
  const patch = directPatchOf(target, edit);
  if (patch === undefined || !hasOnlyScalars(patch)) return undefined;
  const state = mergeUpdates(target.current);
  // Every value takes a byte, so a smaller document is within the limit.
  if (state.length > ITEMS_MAX) return undefined;
  const record = new DecodedRecord(state);
  const { clocks, root } = record;
  const [overwrites, writers] = [root && overwritesOf(root, patch), record.writers()];
  const hasEpoch = [...clocks.keys()].some((id) => clocks.get(containerMarker(id)) === MARKER_LENGTHS.epoch);
  if (overwrites === undefined || writers === undefined || !hasEpoch || clocks.has(PLACEHOLDER)) return undefined;

  const result = { root: ROOT, others: [] };
  const stateVector = encodeWith((encoder) => writeClocks(encoder, [...clocks]));
  if (overwrites.length === 0) return { result, stateVector, changed: false };
  const client = digestOf(editContext(target.author ?? "", 0), (encoder) => {
    writeClocks(encoder, writers);
    writeItems(encoder, PLACEHOLDER, overwrites);
  }).readUInt32BE();
  // An id that is taken must be derived again.
  if (clocks.has(client) || target.fence.has(client)) return undefined;
  const update = encodeWith((encoder) => {
    writeItems(encoder, client, overwrites);
    writeDeletions(encoder, overwrites);
  });
  return { result, stateVector, client, update, changed: true };
}

/** The structs of a document, linked as far as their order is given. */
class DecodedRecord {
  /** By descending client. */
  readonly clocks = new Map<number, number>();
  /** Undefined unless it is a map. */
  readonly root: Fields | undefined;
  readonly #structs = new Map<number, Y.AbstractStruct[]>();
  readonly #deleted: ReturnType<typeof Y.decodeUpdate>["ds"];
  /** The items that name a type or a root as their parent, and those that name an item as their neighbour. */
  readonly #children = new Map<Y.AbstractStruct | string | undefined, Y.Item[]>();
  readonly #neighbours = new Map<Y.AbstractStruct | undefined, Y.Item[]>();
  /** For the values of the visible maps, as far as their order is known. */
  readonly #isVisible = new Map<Y.AbstractStruct, boolean>();

  constructor(state: Uint8Array) {
    const { structs, ds } = Y.decodeUpdate(state);
    this.#deleted = ds;
    for (const struct of structs) {
      append(this.#structs, struct.id.client, struct);
      this.clocks.set(struct.id.client, struct.id.clock + struct.length);
    }
    for (const item of structs) {
      if (!(item instanceof Y.Item)) continue;
      const parent = item.parent as Y.ID | string | null;
      if (parent !== null) append(this.#children, typeof parent === "string" ? parent : this.#at(parent), item);
      if (item.origin !== null) append(this.#neighbours, this.#at(item.origin), item);
      if (item.rightOrigin !== null) append(this.#neighbours, this.#at(item.rightOrigin), item);
    }
    this.root = this.#fieldsOf(ROOT, 1);
  }

  /** The clocks without clients of one deleted position. Undefined if only Yjs can tell whether it deletes one. */
  writers(): [client: number, clock: number][] | undefined {
    const first = (client: number): Y.AbstractStruct => this.#structs.get(client)![0]!;
    const writers = [...this.clocks].filter(([id, clock]) => clock > 1 || !this.#isGone(first(id)));
    return writers.every(([id, clock]) => clock > 1 || this.#isVisible.get(first(id))) ? writers : undefined;
  }

  /** Whether a struct is known to be deleted, to have lost to another value, or to be inside such a value. */
  #isGone(struct: Y.AbstractStruct): boolean {
    if (Y.isDeleted(this.#deleted, struct.id)) return true;
    let item: Y.AbstractStruct | undefined = struct;
    while (item instanceof Y.Item && item.rightOrigin === null) {
      if (this.#isVisible.has(item)) return !this.#isVisible.get(item);
      const anchor: unknown = item.origin ?? item.parent;
      item = anchor instanceof Y.ID ? this.#at(anchor) : undefined;
    }
    return false;
  }

  /** It leaves out the keys whose values only Yjs can order. */
  #fieldsOf(parent: Y.Item | string, depth: number): Fields | undefined {
    const firsts = this.#children.get(parent);
    if (firsts === undefined || depth > JSON_DEPTH_MAX) return undefined;
    const fields = new Map<string, Field>();
    const byKey = new Map<string | null, Y.Item[]>();
    for (const first of firsts) append(byKey, first.parentSub, first);
    for (const [key, rivals] of byKey) {
      if (key === null) return undefined;
      const values = this.#valuesFrom(rivals) ?? [];
      for (const value of values) this.#isVisible.set(value, false);
      const item = values.at(-1);
      if (item === undefined || Y.isDeleted(this.#deleted, item.lastId)) continue;
      this.#isVisible.set(item, true);
      fields.set(key, { item, fields: typeIn(item) instanceof Y.Map ? this.#fieldsOf(item, depth + 1) : undefined });
    }
    return fields;
  }

  /**
   * All values of a key in the order of Yjs: concurrent ones by ascending client, each followed by those that were written
   * on top of it. The structs of an update come by descending client, so a stack gives that order.
   */
  #valuesFrom(firsts: readonly Y.Item[]): readonly Y.Item[] | undefined {
    if (!areSiblings(firsts, null)) return undefined;
    if (firsts.length === 1 && !this.#neighbours.has(firsts[0])) return firsts;
    const values: Y.Item[] = [];
    const stack = [...firsts];
    for (let value = stack.pop(); value !== undefined; value = stack.pop()) {
      values.push(value);
      const later = this.#neighbours.get(value);
      if (later === undefined) continue;
      if (!areSiblings(later, value.lastId)) return undefined;
      stack.push(...later);
    }
    return values;
  }

  #at({ client, clock }: Y.ID): Y.AbstractStruct | undefined {
    return this.#structs.get(client)?.findLast(({ id }) => id.clock <= clock);
  }
}

/** Whether the items were all written on top of `origin`, and their clients strictly descend. */
function areSiblings(items: readonly Y.Item[], origin: Y.ID | null): boolean {
  return items.every(
    (item, at) =>
      item.rightOrigin === null &&
      Y.compareIDs(item.origin, origin) &&
      (at === 0 || item.id.client < items[at - 1]!.id.client),
  );
}

/** In the order of the keys, as `edit-json.ts` writes them. Undefined if the patch does anything else. */
function overwritesOf(fields: Fields, patch: Record<string, unknown>): Overwrite[] | undefined {
  const overwrites: Overwrite[] = [];
  for (const key of Object.keys(patch).sort()) {
    const [field, value] = [fields.get(key), patch[key]];
    if (field === undefined) return undefined;
    if (isObject(value)) {
      const inner = field.fields && overwritesOf(field.fields, value);
      if (inner === undefined) return undefined;
      overwrites.push(...inner);
    } else {
      const { content, lastId } = field.item;
      const old: unknown = content instanceof Y.ContentAny ? content.arr.at(-1) : undefined;
      if (!isScalar(old)) return undefined;
      if (old !== value) overwrites.push({ id: lastId, length: 1, value });
    }
  }
  return overwrites;
}

function hasOnlyScalars(value: unknown): boolean {
  return isObject(value) ? Object.values(value).every(hasOnlyScalars) : isScalar(value);
}

function isScalar(value: unknown): boolean {
  return typeof value === "string" || typeof value === "boolean" || Number.isFinite(value);
}

/** Most lists keep one value, and a push to an empty array would reserve space for seventeen. */
function append<Key, Value>(lists: Map<Key, Value[]>, key: Key, value: Value): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [value]);
  else list.push(value);
}

function writeClocks(encoder: encoding.Encoder, clocks: readonly (readonly [number, number])[]): void {
  encoding.writeVarUint(encoder, clocks.length);
  for (const [client, clock] of clocks) writeNumbers(encoder, client, clock);
}

function writeItems(encoder: encoding.Encoder, client: number, overwrites: readonly Overwrite[]): void {
  writeNumbers(encoder, 1, overwrites.length, client, 0);
  for (const { id, value } of overwrites) {
    encoding.writeUint8(encoder, STRUCT.any | STRUCT.hasOrigin | STRUCT.hasKey);
    writeNumbers(encoder, id.client, id.clock, 1);
    writeValue(encoder, value);
  }
}

function writeDeletions(encoder: encoding.Encoder, overwrites: readonly Overwrite[]): void {
  const { clients } = idSetOf(overwrites);
  encoding.writeVarUint(encoder, clients.size);
  for (const [client, ranges] of [...clients].sort(([left], [right]) => right - left)) {
    writeNumbers(encoder, client, ranges.length);
    for (const { clock, len } of ranges) writeNumbers(encoder, clock, len);
  }
}
