/**
 * Proves without a Y.Doc that an update causes no conflict. An outline has some sets of a document's ids, and follows the
 * updates that it admits. Most edits pass, so that a document is rarely searched twice.
 */
import { Ranges } from "@yarrow/replica";
import * as Y from "yjs";
import { rangesOf } from "../../model/id-sets.ts";
import type { IdSet } from "../../model/id-sets.ts";
import { itemsOf, offsetId, typeIn } from "../../model/items.ts";
import type { SharedType } from "../../model/items.ts";
import { isPlainSequence } from "./find-rivals.ts";
import { isLost } from "./graft.ts";
import { ID_FIELDS, isKeyValue, isPlainObject } from "../model/identity.ts";
import { NODE_TYPE, isLexicalElement, strandedIn } from "../model/lexical.ts";
import { elementsOf, entryOf } from "../model/locate.ts";
import { isWrittenArray } from "../../model/containers.ts";

type Ids = Map<number, Ranges>;

/** An outline as it is sent between threads. */
export type OutlineData = Record<keyof Sets, Map<number, readonly number[]>> & Traits;

interface Traits {
  /** For the value of each id field or key, the element of an array that has it. Null if there are several. */
  readonly holders: Map<string, Y.ID | null>;
  /** Whether the document may have a plain text or an array. */
  hasSequences: boolean;
  /** Whether it has an array that a shared write has created. An update that creates one is not admitted. */
  readonly hasWrittenArrays: boolean;
  isLexical: boolean;
}

interface Sets {
  /** The shared types that exist, and the content that Lexical or YKeyValue will repair. Deleting them needs a search. */
  readonly containers: Ids;
  /** The values of keys. */
  readonly entries: Ids;
  /** An item next to one of these is hidden: its container is deleted, or its key has another value by now. */
  readonly dead: Ids;
  /** At least the deleted content of plain texts and arrays. A second replacement of it has a rival. */
  readonly removed: Ids;
}

export function outlineOf(doc: Y.Doc): OutlineData {
  const sets: Sets = { containers: new Map(), entries: new Map(), dead: new Map(), removed: new Map() };
  const types = [...doc.share.values()] as SharedType[];
  for (const structs of doc.store.clients.values()) {
    for (const struct of structs) {
      const parent = struct instanceof Y.Item ? (struct.parent as SharedType) : undefined;
      if (parent === undefined || (parent._item?.deleted ?? isLost(parent))) add(sets.dead, struct.id, struct.length);
      else addItem(sets, struct as Y.Item, (struct as Y.Item).parentSub !== null);
      if (struct instanceof Y.Item && struct.parentSub !== null && struct.right !== null)
        add(sets.dead, struct.lastId, 1);
      if (struct instanceof Y.Item && !struct.deleted && typeIn(struct) !== undefined) types.push(typeIn(struct)!);
    }
  }
  const [sequences, elements] = [types.filter(isPlainSequence), types.filter(isLexicalElement)];
  const holders: Traits["holders"] = new Map();
  for (const type of sequences) {
    const items = [...itemsOf(type)];
    for (const { deleted, id, length } of items) if (deleted) add(sets.removed, id, length);
    const slots = items.some(({ content }) => content instanceof Y.ContentString) ? [] : elementsOf(type);
    for (const { id, value } of slots)
      for (const name of idValuesOf(value)) holders.set(name, holders.has(name) ? null : id!);
    for (const { id, value } of slots)
      if (isKeyValue(value) && holders.get(value.key) === null) add(sets.containers, id!, 1);
  }
  for (const element of elements) {
    const stranded = strandedIn(element);
    for (const { id, length } of stranded) add(sets.dead, id, length);
    for (const { id, length } of stranded.some(({ deleted }) => !deleted) ? itemsOf(element) : [])
      add(sets.containers, id, length);
  }
  const flatten = (ids: Ids) => new Map([...ids].map(([client, ranges]) => [client, ranges.view()]));
  return {
    containers: flatten(sets.containers),
    entries: flatten(sets.entries),
    dead: flatten(sets.dead),
    removed: flatten(sets.removed),
    holders,
    hasSequences: sequences.length > 0,
    hasWrittenArrays: sequences.some(isWrittenArray),
    isLexical: elements.length > 0,
  };
}

export class Outline {
  readonly #sets: Sets;
  readonly #traits: Traits;

  constructor({ containers, entries, dead, removed, ...traits }: OutlineData) {
    const read = (ids: OutlineData["dead"]): Ids =>
      new Map([...ids].map(([client, flat]) => [client, Ranges.from(flat)]));
    this.#sets = { containers: read(containers), entries: read(entries), dead: read(dead), removed: read(removed) };
    this.#traits = traits;
  }

  /** The number of ranges, as a measure of its memory. */
  get size(): number {
    const ranges = Object.values<Ids>({ ...this.#sets }).flatMap((ids) => [...ids.values()]);
    return ranges.reduce((sum, { size }) => sum + size + 4, 4 * this.#traits.holders.size);
  }

  /**
   * `isLive` says that the update comes from a connected editor. After this has returned false, the outline no longer
   * describes the document.
   */
  admits(update: Uint8Array, isLive = false, isRepair = false): boolean {
    const { structs, ds } = Y.decodeUpdate(update);
    if (!structs.every((struct) => struct instanceof Y.Item)) return false;
    // A block from an outage may be the copy of one that this side has removed.
    if (isRepair && structs.some((item) => typeIn(item) instanceof Y.XmlFragment)) return false;
    return (
      this.#hidesNothing(structs, ds) && this.#hasNoRival(structs, ds, isLive) && this.#isNoRepair(structs, ds, isLive)
    );
  }

  #hasNoRival(items: readonly Y.Item[], ds: IdSet, isLive: boolean): boolean {
    const [{ removed, entries }, traits] = [this.#sets, this.#traits];
    traits.hasSequences ||= items.some(beginsSequence);
    if (!traits.hasSequences) return true;
    // Repairs and large delete sets leave out the deletions that this peer knows.
    const mayReplace = ({ origin, rightOrigin }: Y.Item): boolean =>
      [origin, rightOrigin].some((id) => has(removed, id) && (!isLive || Y.isDeleted(ds, id!)));
    if (items.some((item) => !has(entries, item.id) && mayReplace(item))) return false;
    // The outline does not know what lies between the origins of an element, which may be another site's equal one.
    const isElement = ({ id, content }: Y.Item): boolean =>
      !has(entries, id) && (content instanceof Y.ContentAny || content instanceof Y.ContentType);
    // Any broadcast counts as live. But a first element may have a rival that only the array's creator can recognize.
    const isDoubtful = (item: Y.Item): boolean => !isLive || (item.origin === null && item.rightOrigin === null);
    if (traits.hasWrittenArrays && items.some((item) => isElement(item) && isDoubtful(item))) return false;
    const repeats = rangesOf(ds).some(({ id }) => has(removed, id) && !has(entries, id));
    if (repeats && items.length > 0 && !isLive) return false;
    for (const { id, length } of rangesOf(ds)) if (length > 1 || !has(entries, id)) add(removed, id, length);
    for (const [name, holder] of items.flatMap(holdersIn).filter(([, id]) => !has(entries, id))) {
      const other = traits.holders.get(name);
      if (other !== undefined && !has(removed, other)) return false;
      traits.holders.set(name, holder);
    }
    return true;
  }

  /** Plain typing can be stranded too, and the outline does not follow it. So only backspaces pass as deletions. */
  #isNoRepair(items: readonly Y.Item[], ds: IdSet, isLive: boolean): boolean {
    this.#traits.isLexical ||= items.some(({ parentSub }) => parentSub === NODE_TYPE);
    if (!this.#traits.isLexical) return true;
    const deleted = rangesOf(ds).filter(({ id }) => !has(this.#sets.entries, id));
    return isLive && deleted.reduce((sum, { length }) => sum + length, 0) <= 1;
  }

  #hidesNothing(structs: readonly Y.Item[], ds: IdSet): boolean {
    const { containers, entries, dead } = this.#sets;
    const first = structs[0]?.id;
    for (const item of structs) {
      if (item.id.client !== first!.client) return false;
      const { origin, rightOrigin, parent, parentSub } = item;
      if (has(dead, origin) || has(dead, rightOrigin) || (parent instanceof Y.ID && !has(containers, parent)))
        return false;
      // The first value of a key may have a rival, unless its container is new too.
      const isInNew = parent instanceof Y.ID && parent.client === first!.client && parent.clock >= first!.clock;
      if (parentSub !== null && !isInNew) return false;
      const overwrites = has(entries, origin);
      if (overwrites) add(dead, origin!, 1);
      addItem(this.#sets, item, overwrites || parentSub !== null);
    }
    return [...ds.clients].every(([client, ranges]) => {
      const live = containers.get(client);
      return live === undefined || ranges.every(({ clock, len }) => !overlaps(live, clock, clock + len));
    });
  }
}

/** Whether a decoded item is a plain text or an array, or the first content of a root. */
function beginsSequence(item: Y.Item): boolean {
  const type = typeIn(item);
  if (type instanceof Y.XmlText || type instanceof Y.XmlElement) return false;
  return (
    type instanceof Y.Array || type instanceof Y.Text || (typeof item.parent === "string" && item.parentSub === null)
  );
}

/** The id fields in a decoded item, each with the object that has it. */
function holdersIn({ id, content, parent, parentSub }: Y.Item): (readonly [string, Y.ID])[] {
  const values: unknown[] = content instanceof Y.ContentAny ? content.arr : [];
  if (parentSub === null)
    return values.flatMap((value, at) => idValuesOf(value).map((name) => [name, offsetId(id, at)] as const));
  return parent instanceof Y.ID ? idValuesOf({ [parentSub]: values[0] }).map((name) => [name, parent]) : [];
}

/** Different ids may give the same text, which only costs a search. */
function idValuesOf(element: unknown): string[] {
  if (isKeyValue(element)) return [element.key];
  const slots =
    element instanceof Y.Map || isPlainObject(element)
      ? [...ID_FIELDS].flatMap((field) => entryOf(element, field) ?? [])
      : [];
  return slots.map(({ value }) =>
    typeof value === "string" ? value.slice(-40) : typeof value === "number" ? String(value) : "",
  );
}

function addItem({ containers, entries, dead }: Sets, item: Y.Item, isEntry: boolean): void {
  if (typeIn(item) !== undefined && !item.deleted) add(containers, item.id, 1);
  if (isEntry) add(entries, item.id, item.length);
  if (isEntry && item.length > 1) add(dead, item.id, item.length - 1);
}

function add(ids: Ids, { client, clock }: Y.ID, length: number): void {
  ids.getOrInsertComputed(client, () => Ranges.empty()).add(clock, clock + length);
}

function has(ids: Ids, id: Y.ID | null): boolean {
  return id !== null && ids.get(id.client)?.contains(id.clock, id.clock + 1) === true;
}

function overlaps(ranges: Ranges, start: number, end: number): boolean {
  if (end - start === 1) return ranges.contains(start, end);
  const outside = Ranges.from([start, end]).minus(ranges);
  return outside[0] !== start || outside[1] !== end;
}
