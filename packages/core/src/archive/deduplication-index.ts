/**
 * A deduplication index of the rows that other peers archived recently. A row that it misses is merely stored twice.
 */
import { CACHE_KINDS } from "../base/caches/cache-kinds.ts";
import { Cache } from "../base/caches/cache.ts";
import type { SpaceCaches } from "../base/caches/space-caches.ts";
import { digestOf } from "./archive-row.ts";
import type { ArchiveRow } from "./archive-row.ts";
import type { ArchiveReader } from "./archive-reader.ts";
import { listLog } from "./contents.ts";
import type { LogObject } from "./keys.ts";

/** The clock skew tolerated between peers before one overlooks another's objects. */
const CLOCKS_DIFFER_MS = 10 * 60_000;
/** How much one call to `look` reads. Lower: more duplicates after a start. */
const OBJECTS_PER_LOOK = 32;
const BYTES_PER_LOOK = 1024 * 1024;

export class DeduplicationIndex {
  readonly #reader: ArchiveReader;
  readonly #peer: string;
  readonly #digests = new Set<string>();
  /** The same digests, by the object that they came from. An entry for each would double their memory. */
  readonly #groups: Cache<readonly string[], true>;
  /** Objects that have been read and may appear in a later listing. */
  #known = new Set<string>();
  /** On a slow line, a read outlasts the call that began it, and the next call must not begin it again. */
  readonly #reading = new Map<string, Promise<void>>();

  /** `peer` is this peer's id as it appears in object keys. */
  constructor(reader: ArchiveReader, peer: string, caches?: SpaceCaches) {
    this.#reader = reader;
    this.#peer = peer;
    const onRemoved = (group: readonly string[]): void => group.forEach((digest) => this.#digests.delete(digest));
    const options = { ...CACHE_KINDS["archive-digests"], onRemoved };
    this.#groups = caches?.of("archive-digests", options) ?? new Cache(options);
  }

  /**
   * Reads some of the objects that other peers wrote since a time, newest first. Returns true if none are left unread.
   * After a failure, the next call continues with the unread ones. Errors: those of the object store.
   */
  async look(sinceMs: number, signal: AbortSignal): Promise<boolean> {
    const listed = await listLog(this.#reader.storage, sinceMs - CLOCKS_DIFFER_MS, signal);
    this.#known = new Set(listed.map(({ key }) => key).filter((key) => this.#known.has(key)));
    const unread = listed.filter(({ key, peer }) => peer !== this.#peer && !this.#known.has(key)).reverse();
    let room = BYTES_PER_LOOK;
    const next = unread.slice(0, OBJECTS_PER_LOOK).filter(({ bytes }, i) => (room -= bytes) >= 0 || i === 0);
    await Promise.all(next.map(async (object) => this.#readOnce(object)));
    return next.length === unread.length;
  }

  has(row: ArchiveRow): boolean {
    return this.#digests.has(digestOf(row));
  }

  #readOnce(object: LogObject): Promise<void> {
    const { key } = object;
    return this.#reading.getOrInsertComputed(key, () => this.#read(object).finally(() => this.#reading.delete(key)));
  }

  async #read(object: LogObject): Promise<void> {
    const rows = await this.#reader.readAll(object);
    const group = rows.map((row) => digestOf(row)).filter((digest) => !this.#digests.has(digest));
    const isKept = group.length > 0 && this.#groups.set(group, true, group.length);
    if (isKept) for (const digest of group) this.#digests.add(digest);
    this.#known.add(object.key);
  }
}
