/**
 * Encodes copies of concurrent edits as a Yjs update.
 *
 * Each run of typing gets a client id that is derived from its first character and its new position, and counts its
 * clocks from there. So two peers that carry the same run write the same items, even if one has seen more of it.
 */
import { createHash } from "node:crypto";
import * as Y from "yjs";
import { idSetOf } from "../model/id-sets.ts";
import type { IdRange, SharedType } from "../model/items.ts";
import { encodeUpdate } from "../model/encode-update.ts";

/** A position in a sequence. `parent` is the item of a nested type, or the name of a root. */
export interface Place {
  readonly parent: Y.ID | string;
  left: Y.ID | null;
  readonly right: Y.ID | null;
  /** The client ids for the first content at this position. Yjs orders insertions at one position by their ids. */
  ids?: ClientRange | undefined;
}

/** `final` translates ids that change before the update is stored. */
export function placeIn(type: SharedType, left?: Y.ID, right?: Y.ID, final = (id: Y.ID): Y.ID => id): Place {
  const parent = type._item === null ? Y.findRootTypeKey(type) : final(type._item.id);
  return { parent, left: left ? final(left) : null, right: right ? final(right) : null };
}

/** Half-open. */
export type ClientRange = readonly [number, number];

/** Ids that put the content with this index in order, whichever of the others a peer has seen. */
export function rank(index: number, count: number): ClientRange {
  const share = Math.floor(2 ** 32 / count);
  return [index * share, (index + 1) * share];
}

type Content = Y.Item["content"];

export class CarriedItems {
  readonly #writer: number;
  readonly #taken: ReadonlyMap<number, number>;
  readonly #sections = new Map<number, Y.Item[]>();
  readonly #deleted: IdRange[] = [];

  /** `writer` is the client id of the write, and `taken` the state vector of its base. */
  constructor(writer: number, taken: ReadonlyMap<number, number>) {
    this.#taken = taken;
    this.#writer = writer;
  }

  get clients(): number {
    return this.#sections.size;
  }

  get isEmpty(): boolean {
    return this.#sections.size === 0 && this.#deleted.length === 0;
  }

  /** Starts a client. `source` and `place` together must determine everything that is written under it. */
  open(source: unknown, place: Place): number {
    const [first, end] = place.ids ?? rank(0, 1);
    place.ids = undefined;
    const text = JSON.stringify(["yarrow carry 1", this.#writer, source, place.parent, place.left, place.right]);
    let [client, round] = [0, 0];
    do client = first + (createHash("sha256").update(`${round++}${text}`).digest().readUIntBE(0, 6) % (end - first));
    while (this.#taken.has(client) || this.#sections.has(client));
    this.#sections.set(client, []);
    return client;
  }

  /** Writes content at a place, and moves the place behind it. With `key`, it writes an entry of the parent instead. */
  add(client: number, place: Place, content: Content, key: string | null = null): Y.ID {
    const items = this.#sections.get(client)!;
    const last = items.at(-1);
    const id = Y.createID(client, last === undefined ? 0 : last.id.clock + last.length);
    const [left, right] = key === null ? [place.left, place.right] : [null, null];
    const item = new Y.Item(id, null, left, null, right, place.parent as Y.ID, key, content);
    items.push(item);
    if (key === null) place.left = item.lastId;
    return id;
  }

  delete({ id, length }: IdRange): void {
    this.#deleted.push({ id, length });
  }

  encode(): Uint8Array {
    const items = [...this.#sections].sort(([left], [right]) => right - left).flatMap(([, section]) => section);
    return encodeUpdate(items, idSetOf(this.#deleted));
  }
}
