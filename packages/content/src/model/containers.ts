/**
 * Creates nested maps and arrays so that disconnected sites create the same one. Yjs keeps only one of two values for a
 * key, so two sites that each set a new Y.Map would lose the fields in one of them.
 *
 * 1. A container is a prebuilt update under a client id of its own, which is a hash of that update and of the epoch.
 *    Sites that create it therefore write identical items. Its fields are ordinary edits.
 * 2. A container that replaces a plain object or array begins with that content, so the sites share those items too.
 * 3. The epoch is a hash of the name and the incarnation, because a deletion fences all ids. The first shared write stores
 *    it in the document as a client id without content, so it survives renames and reaches every device.
 * 4. An id that is known to belong to something else is derived again.
 * 5. Without an epoch, or beyond the limits, the writer uses its own id. A value that loses then becomes a conflict.
 */
import { encodeWith } from "@yarrow/protocol";
import { containerId, containerMarker } from "@yarrow/replica/content";
import * as encoding from "lib0/encoding";
import { digest } from "lib0/hash/sha256";
import * as Y from "yjs";
import { CONTAINERS_MAX, CONTAINERS_PER_WRITE_MAX } from "../limits.ts";
import { counterpart, findItem, typeIn } from "./items.ts";
import type { SharedType } from "./items.ts";
import { encodeUpdate } from "./encode-update.ts";

/** A document that exists, or that the write creates. */
export interface Place {
  readonly name: string;
  readonly incarnation: number;
}

/** What the writer knows besides the state that it edits. */
export interface Surroundings {
  readonly place: Place | undefined;
  readonly fence?: ReadonlySet<number>;
  /** The document with what others have written since that state. */
  readonly current?: Y.Doc | undefined;
}

/** What is written under a derived id. It must have the same length for every id. */
type Build = (client: number) => readonly (Y.Item | Y.GC)[];

/** The length of a marker tells an epoch from a container. */
export const MARKER_LENGTHS = { container: 1, epoch: 2 } as const;

export class Containers {
  /** The updates that have been applied. */
  readonly updates: Uint8Array[] = [];
  /** Their state vector. */
  readonly clocks = new Map<number, number>();
  readonly #transaction: Y.Transaction;
  readonly #surroundings: Surroundings;
  #epoch: number | undefined;
  /** How many more the write may create. */
  #remaining: number;

  constructor(transaction: Y.Transaction, surroundings: Surroundings) {
    this.#transaction = transaction;
    this.#surroundings = surroundings;
    const { store } = transaction.doc;
    const marked = (length: number): number[] =>
      [...store.clients.keys()].filter((client) => Y.getState(store, containerMarker(client)) === length);
    // Sites can store different epochs if one of them renames a document that has none yet.
    this.#epoch = marked(MARKER_LENGTHS.epoch).sort((left, right) => left - right)[0];
    this.#remaining = Math.min(CONTAINERS_PER_WRITE_MAX, CONTAINERS_MAX - marked(MARKER_LENGTHS.container).length);
  }

  /**
   * Sets a key to a shared type with the plain content `initial`, and returns it. Otherwise the caller must set the key:
   * to a plain value if another writer has just done so, because only those are merged, or else to a type of its own.
   */
  create(map: Y.Map<unknown>, key: string, initial: object): SharedType | "plain" | "own" {
    const { doc, beforeState } = this.#transaction;
    const parentId = map._item?.id;
    if (parentId?.client === doc.clientID && parentId.clock >= (beforeState.get(doc.clientID) ?? 0)) return "own";
    const epoch = this.#remaining > 0 ? this.storeEpoch() : undefined;
    if (epoch === undefined) return this.#isContested(map, key) ? "plain" : "own";
    const [parent, origin] = [parentId ?? Y.findRootTypeKey(map), map._map.get(key)?.lastId ?? null];
    const build: Build = (client) => itemsFor(client, { parent, key, origin }, initial);
    const client = this.#derive([epoch, parentId ? [parentId.client, parentId.clock] : parent], build, "container");
    if (!this.#surroundings.current?.store.clients.has(client) && this.#isContested(map, key)) return "plain";
    this.#apply(client, build, "container");
    this.#remaining--;
    return typeIn(findItem(doc, Y.createID(client, 0)))!;
  }

  /** Stores the epoch unless the document has one, and returns it. Undefined if it is not known. */
  storeEpoch(): number | undefined {
    const { place } = this.#surroundings;
    if (this.#epoch !== undefined || place === undefined) return this.#epoch;
    const build: Build = (client) => [new Y.GC(Y.createID(client, 0), 1)];
    this.#epoch = this.#derive([place.name, place.incarnation], build, "epoch");
    this.#apply(this.#epoch, build, "epoch");
    return this.#epoch;
  }

  /**
   * Whether a key has been removed or set to a plain value since the edited state. Later values count too, so that a
   * retry agrees.
   */
  #isContested(map: Y.Map<unknown>, key: string): boolean {
    const { current } = this.#surroundings;
    const { store } = this.#transaction.doc;
    const entry = current && counterpart(map, current)?._map.get(key);
    if (entry?.deleted === true && map.has(key) && (entry.parent as SharedType)._item?.deleted !== true) return true;
    for (let item = entry ?? null; item !== null; item = item.left)
      if (item.lastId.clock >= Y.getState(store, item.id.client) && typeIn(item) === undefined) return true;
    return false;
  }

  #derive(scope: readonly unknown[], build: Build, kind: keyof typeof MARKER_LENGTHS): number {
    const { fence, current } = this.#surroundings;
    const { store } = this.#transaction.doc;
    const structs = build(0);
    const content = digest(encodeUpdate(structs));
    const end = structs.reduce((sum, { length }) => sum + length, 0);
    for (let round = 0; ; round++) {
      const client = derivedId(kind, scope, round, content);
      const ids = [client, containerMarker(client)];
      if (ids.some((id) => store.clients.has(id) || id === this.#transaction.doc.clientID)) continue;
      if (ids.every((id) => !fence?.has(id) && !current?.store.clients.has(id))) return client;
      const isSame =
        current !== undefined &&
        Y.getState(current.store, client) === end &&
        Y.getState(current.store, containerMarker(client)) === MARKER_LENGTHS[kind] &&
        isInSamePlace(findItem(current, Y.createID(client, 0)), structs[0]!);
      if (isSame) return client;
    }
  }

  #apply(client: number, build: Build, kind: keyof typeof MARKER_LENGTHS): void {
    const { doc, local } = this.#transaction;
    const marker = new Y.GC(Y.createID(containerMarker(client), 0), MARKER_LENGTHS[kind]);
    const update = encodeUpdate([...build(client), marker]);
    Y.applyUpdate(doc, update);
    // Yjs now takes the whole transaction for a remote one, and would replace the document's client id.
    this.#transaction.local = local;
    this.updates.push(update);
    for (const id of [client, marker.id.client]) this.clocks.set(id, Y.getState(doc.store, id));
  }
}

/** What the hash of a derived id begins with. */
export function idLabel(kind: keyof typeof MARKER_LENGTHS, scope: readonly unknown[], round: number): string {
  return JSON.stringify([`yarrow ${kind} 1`, ...scope, round]);
}

/** `content` is the hash of what is written under the id, as an update of client 0. */
function derivedId(
  kind: keyof typeof MARKER_LENGTHS,
  scope: readonly unknown[],
  round: number,
  content: Uint8Array,
): number {
  const input = encodeWith((encoder) => {
    encoding.writeVarString(encoder, idLabel(kind, scope, round));
    encoding.writeUint8Array(encoder, content);
  });
  return containerId(digest(input));
}

/** Whether a value is stored as a Y.Map or Y.Array by a shared write. */
export function isContainer(value: unknown): value is object {
  const isOpaque = value instanceof Uint8Array || value instanceof Y.AbstractType || value instanceof Y.Doc;
  return typeof value === "object" && value !== null && !isOpaque;
}

/** Whether a shared write has created an array. Other arrays belong to programs that use Yjs directly. */
export function isWrittenArray(type: SharedType): boolean {
  if (!(type instanceof Y.Array) || type._item?.deleted !== false) return false;
  return Y.getState(type.doc!.store, containerMarker(type._item.id.client)) === MARKER_LENGTHS.container;
}

/** An item that Yjs has collected as garbage no longer says where it was. */
function isInSamePlace(stored: Y.Item | undefined, built: Y.Item | Y.GC): boolean {
  if (stored === undefined || !(built instanceof Y.Item)) return stored === undefined;
  const above = stored.parent as SharedType;
  const parent = built.parent as unknown as Y.ID | string;
  const hasSameParent =
    above._item === null ? Y.findRootTypeKey(above) === parent : Y.compareIDs(above._item.id, parent as Y.ID);
  return hasSameParent && stored.parentSub === built.parentSub && Y.compareIDs(stored.origin, built.origin);
}

interface Position {
  /** The name of a root, or the id of a nested type. */
  readonly parent: Y.ID | string;
  readonly key: string | null;
  readonly origin: Y.ID | null;
}

/** The items of a value. They are built here, because their bytes must not depend on the version of Yjs. */
function itemsFor(client: number, position: Position, whole: object): Y.Item[] {
  const items: Y.Item[] = [];
  const add = ({ parent, key, origin }: Position, content: Y.Item["content"]): Y.ID => {
    const id = Y.createID(client, (items.at(-1)?.lastId.clock ?? -1) + 1);
    items.push(new Y.Item(id, null, origin, null, null, parent as Y.ID, key, content));
    return items.at(-1)!.lastId;
  };
  const write = (at: Position, value: unknown): Y.ID => {
    if (value instanceof Uint8Array) return add(at, new Y.ContentBinary(value));
    if (!isContainer(value)) return add(at, new Y.ContentAny([value]));
    const parent = add(at, new Y.ContentType(Array.isArray(value) ? new Y.Array() : new Y.Map()));
    if (Array.isArray(value))
      value.reduce<Y.ID | null>((origin, one) => write({ parent, key: null, origin }, one), null);
    else for (const key of Object.keys(value).sort()) write({ parent, key, origin: null }, value[key as never]);
    return parent;
  };
  write(position, whole);
  return items;
}
