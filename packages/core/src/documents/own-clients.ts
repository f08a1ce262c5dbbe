/**
 * Lets a peer reuse its Yjs client ids for one-off writes. A document keeps every id that ever wrote to it, so a new id
 * for each request would make it grow without end.
 *
 * Two different items must never get the same id and clock:
 * 1. Ids are random and exist only in the memory of one process, so no restart, backup or cloned disk shares them.
 * 2. An id belongs to one incarnation of one name. A rename copies its items, but never continues it.
 * 3. The end of an edit is recorded before the next edit begins, and an id is continued only from a document that has
 *    exactly that clock. So an id whose last edit is lost or still under way is not used.
 */
import { randomInt } from "node:crypto";
import type { OwnIds } from "@yarrow/content";
import { YarrowError } from "@yarrow/protocol";
import * as Y from "yjs";
import type { Cache } from "../base/caches/cache.ts";
import type { SpaceCaches } from "../base/caches/space-caches.ts";
import { randomClientId } from "./client-id.ts";

/** For each client id, the clock after its last edit. */
export type Clocks = ReadonlyMap<number, number>;

/** What a process remembers about its writes to one incarnation of a document. */
export interface OwnWrites {
  readonly incarnation: number;
  readonly count: number;
  readonly clocks: Clocks;
}

/** How long the ids of a document are remembered. It is more than a day, so that a daily job keeps its id. */
const REMEMBERED_MS = 36 * 3_600_000;
/** Ids that are remembered per document. Requests that overlap in time need one each. */
const CLIENTS_MAX = 64;
/** Ids that one write may spread the keys of maps over. */
const MAP_CLIENTS_MAX = 12;

/** The incarnation, the count, and then each client id with its clock. An array is smaller than a `Map`. */
type PackedWrites = readonly number[];

export class OwnWritesTable {
  readonly #documents: Cache<string, PackedWrites>;

  constructor(caches: SpaceCaches) {
    this.#documents = caches.of("own-clients", { lifetimeMs: REMEMBERED_MS });
  }

  get(name: string): OwnWrites | undefined {
    const packed = this.#documents.peek(name);
    return packed && unpack(packed);
  }

  /** Counts an edit. Call it before another edit can read the table. */
  note(name: string, incarnation: number, ends: Clocks): PackedWrites {
    const previous = this.#documents.peek(name);
    const { count, clocks } = unpack(previous?.[0] === incarnation ? previous : [incarnation, 0]);
    const latest = ends.size === 0 ? clocks : new Map([...clocks, ...ends].slice(-CLIENTS_MAX));
    const after = [incarnation, count + 1].concat(...latest);
    this.#documents.set(name, after);
    return after;
  }

  /** Notes an edit, and then waits for `submit`. */
  async record<T>(name: string, incarnation: number, ends: Clocks, submit: () => Promise<T>): Promise<T> {
    const previous = this.#documents.peek(name);
    const before = previous?.[0] === incarnation ? previous : undefined;
    const after = this.note(name, incarnation, ends);
    try {
      return await submit();
    } catch (error) {
      // An edit whose precondition failed was stored nowhere, so its clocks are still free.
      const isRefused = error instanceof YarrowError && error.code === "YARROW_DOCUMENT_CHANGED";
      if (isRefused && before !== undefined && this.#documents.peek(name) === after) this.#documents.set(name, before);
      throw error;
    }
  }
}

function unpack(packed: PackedWrites): OwnWrites {
  const clocks = new Map<number, number>();
  for (let index = 2; index < packed.length; index += 2) clocks.set(packed[index]!, packed[index + 1]!);
  return { incarnation: packed[0]!, count: packed[1]!, clocks };
}

/** Where an edit that is encoded without a Y.Doc begins. `clocks` is the document's state vector. */
export function continuedId(writes: OwnWrites | undefined, clocks: Clocks): { client: number; clock: number } {
  for (const [client, clock] of writes?.clocks ?? []) if (clocks.get(client) === clock) return { client, clock };
  return { client: randomClientId(), clock: 0 };
}

/** The ids for one edit of a document that has just been loaded. */
export class OwnClients implements OwnIds {
  readonly main: number;
  readonly #doc: Y.Doc;
  readonly #starts = new Map<number, number>();

  /** `mayBeMain` excludes ids from becoming the main one. */
  constructor(doc: Y.Doc, incarnation: number, writes: OwnWrites | undefined, mayBeMain = (_client: number) => true) {
    this.#doc = doc;
    for (const [client, clock] of writes?.incarnation === incarnation ? writes.clocks : [])
      if (Y.getState(doc.store, client) === clock) this.#starts.set(client, clock);
    this.main = [...this.#starts.keys()].find(mayBeMain) ?? this.#create();
  }

  /**
   * The id with which to overwrite an entry of a map. Yjs keeps a record of every overwritten value, and merges those
   * only if they have consecutive clocks. So a key that changes again and again needs an id to itself.
   */
  toOverwrite(entry: Y.Item | undefined): number {
    if (entry === undefined || !this.#starts.has(entry.id.client)) return this.main;
    const { client, clock } = entry.lastId;
    if (Y.getState(this.#doc.store, client) === clock + 1) return client;
    return this.#starts.size < MAP_CLIENTS_MAX
      ? this.#create()
      : [...this.#starts.keys()][randomInt(this.#starts.size)]!;
  }

  /** The ids that the edit has used. */
  ends(): Clocks {
    const ends = [...this.#starts.keys()].map((client) => [client, Y.getState(this.#doc.store, client)] as const);
    return new Map(ends.filter(([client, clock]) => clock !== this.#starts.get(client)));
  }

  #create(): number {
    let client = randomClientId();
    while (this.#doc.store.clients.has(client) || this.#starts.has(client)) client = randomClientId();
    this.#starts.set(client, 0);
    return client;
  }
}
