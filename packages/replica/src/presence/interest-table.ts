/**
 * The interest table: which remote processes have which documents open, indexed by document. Both the number of
 * processes and the total number of documents are bounded.
 */
import type { DocumentKey, Interest as InterestMessage, ProcessId } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { LinkId } from "../event.ts";

export class InterestEntry {
  readonly origin: ProcessId;
  version = 0;
  readonly keys = new Set<DocumentKey>();
  /** The process is interested in all documents, or its interest is unknown. */
  everything = false;
  /** The link that first delivered its latest announcement; undefined if that link has closed. */
  route: LinkId | undefined;
  heardAt = 0;

  constructor(origin: ProcessId) {
    this.origin = origin;
  }

  asMessage(): InterestMessage {
    const { origin, version, everything } = this;
    const added = everything ? [] : [...this.keys];
    return { type: "interest", origin, version, base: 0, everything, added, removed: [] };
  }
}

export class InterestTable {
  readonly #config: ReplicaConfig;
  /** Ordered from least to most recently heard. */
  readonly #byOrigin = new Map<ProcessId, InterestEntry>();
  readonly #byKey = new Map<DocumentKey, Set<InterestEntry>>();
  readonly #ofEverything = new Set<InterestEntry>();
  #keys = 0;
  #overflowUntil = Number.NEGATIVE_INFINITY;
  #overflows = false;

  constructor(config: ReplicaConfig) {
    this.#config = config;
  }

  get size(): number {
    return this.#byOrigin.size;
  }

  /** Whether there are more processes than the table can track. */
  get overflows(): boolean {
    return this.#overflows;
  }

  get(origin: ProcessId): InterestEntry | undefined {
    return this.#byOrigin.get(origin);
  }

  all(): InterestEntry[] {
    return [...this.#byOrigin.values()];
  }

  /** The processes that are or may be interested in a document. One with `everything` may appear twice. */
  *of(key: DocumentKey): Iterable<InterestEntry> {
    yield* this.#byKey.get(key) ?? [];
    yield* this.#ofEverything;
  }

  /** Applies a newer announcement. Returns undefined if the table is full. */
  learn(message: InterestMessage, route: LinkId, now: number): InterestEntry | undefined {
    let entry = this.#byOrigin.get(message.origin);
    if (entry === undefined) {
      if (this.#byOrigin.size >= this.#config.interestOriginsMax) {
        this.#overflows = true;
        this.#overflowUntil = now + this.#config.interestIdleMs;
        return undefined;
      }
      entry = new InterestEntry(message.origin);
    }
    const follows = message.base === 0 || message.base === entry.version;
    if (message.base === 0) this.#clear(entry, new Set(message.added));
    this.#byOrigin.delete(message.origin);
    this.#byOrigin.set(message.origin, entry);
    entry.version = message.version;
    entry.route = route;
    entry.heardAt = now;
    // After a missed version, the process counts as interested in everything until it sends a full list.
    this.#setEverything(entry, message.everything || !follows || (entry.everything && message.base !== 0));
    for (const key of message.removed) this.#remove(entry, key);
    for (const key of message.added) this.#add(entry, key);
    return entry;
  }

  linkEnded(link: LinkId): void {
    for (const entry of this.#byOrigin.values()) if (entry.route === link) entry.route = undefined;
  }

  /** Removes processes that have been silent for too long. */
  forget(now: number): void {
    if (now >= this.#overflowUntil) this.#overflows = false;
    for (const entry of this.#byOrigin.values()) {
      if (now < entry.heardAt + this.#config.interestIdleMs) return;
      this.#clear(entry);
      this.#setEverything(entry, false);
      this.#byOrigin.delete(entry.origin);
    }
  }

  nextDeadline(): number {
    const overflow = this.#overflows ? this.#overflowUntil : Number.POSITIVE_INFINITY;
    for (const entry of this.#byOrigin.values()) return Math.min(overflow, entry.heardAt + this.#config.interestIdleMs);
    return overflow;
  }

  #add(entry: InterestEntry, key: DocumentKey): void {
    if (entry.keys.has(key)) return;
    // When the table is full, the process is recorded as interested in everything instead.
    if (this.#keys >= this.#config.interestKeysMax) return this.#setEverything(entry, true);
    entry.keys.add(key);
    this.#keys++;
    this.#byKey.getOrInsertComputed(key, () => new Set()).add(entry);
  }

  #remove(entry: InterestEntry, key: DocumentKey): void {
    if (!entry.keys.delete(key)) return;
    this.#keys--;
    const others = this.#byKey.get(key);
    others?.delete(entry);
    if (others?.size === 0) this.#byKey.delete(key);
  }

  #clear(entry: InterestEntry, except?: ReadonlySet<DocumentKey>): void {
    for (const key of entry.keys) if (except?.has(key) !== true) this.#remove(entry, key);
    this.#setEverything(entry, false);
  }

  #setEverything(entry: InterestEntry, everything: boolean): void {
    entry.everything = everything;
    if (everything) this.#ofEverything.add(entry);
    else this.#ofEverything.delete(entry);
  }
}
