/**
 * Tells the parts of a client that the application has forgotten a prefix, in this tab or another.
 *
 * Invariants
 *
 * 1. A store gets a mark no later than it loses the prefix's content. A part reads the marks before it stores content
 *    that peers have, so a tab that has missed the message cannot write that back. Unsent work is always stored.
 * 2. The times of a prefix only grow, and a client reacts to each once. A mark from before its start is no news.
 * 3. A mark bans nothing, and reacting to one changes only memory. A wrong clock therefore deletes nothing.
 */
import { Emitter } from "../base/store.ts";
import { FORGOTTEN_PREFIXES_MAX } from "../wire/limits.ts";
import type { ObjectStore } from "./backend.ts";
import type { TabChannel } from "./tabs.ts";
import { privateDatabase } from "./user-storage.ts";
import type { UserStorage } from "./user-storage.ts";

/** The time is in ms since 1970. */
type Mark = readonly [prefix: string, time: number];

/** The key of the marks in any object store. No range of rows includes it. */
const MARKS = 2;
/** The marks for documents have a database of their own, because that of a copy is deleted. */
const SCHEMA = { marks: {} };

/** Emits `forget` with a prefix. What only other entry points need is in the functions below, which a bundler can drop. */
export class Forgotten extends Emitter {
  readonly #storage: UserStorage | undefined;
  declare readonly tabs: TabChannel<Mark> | undefined;
  readonly #startedAt = Date.now();
  /** By prefix: its latest time, and the number of its last event, or 0. */
  readonly known = new Map<string, { readonly time: number; readonly event: number }>();
  events = 0;

  constructor(storage: UserStorage | undefined) {
    super();
    this.#storage = storage;
    this.tabs = storage?.openChannel(`${storage.namespace}forgotten`, (mark: Mark) => this.take(mark));
  }

  /** Reacts to the store's marks that are news. */
  async check(store: ObjectStore): Promise<void> {
    for (const [prefix, time] of await readMarks(store)) {
      const known = this.known.get(prefix);
      // A time in the future is from before the clock was set back, unless this client has heard of an earlier one.
      if (known?.event || (time > this.#startedAt && time <= Date.now())) this.take([prefix, time]);
      else if (time > (known?.time ?? 0)) this.known.set(prefix, { time, event: 0 });
    }
  }

  /** It never rejects, because unreadable marks must not keep all documents from being stored. */
  async checkDocuments(): Promise<void> {
    const storage = this.#storage;
    if (!storage) return;
    const found = await storage.list(marksDatabase(storage)).catch(() => []);
    if (found.length)
      await storage.visit(marksDatabase(storage), SCHEMA, ({ marks }) => this.check(marks)).catch(() => {});
  }

  close(): void {
    this.tabs?.close();
  }

  take([prefix, time]: Mark): void {
    if (time <= (this.known.get(prefix)?.time ?? 0)) return;
    this.events++;
    this.known.delete(prefix);
    this.known.set(prefix, { time, event: this.events });
    // It must outlast the marks, or one of them would be news again.
    if (this.known.size > 2 * FORGOTTEN_PREFIXES_MAX) this.known.delete(this.known.keys().next().value!);
    this.emit("forget", prefix);
  }
}

/** The returned function tells whether a prefix that matters has been forgotten since this call. */
export function watchForgotten(forgotten: Forgotten, matters: (prefix: string) => boolean): () => boolean {
  const before = forgotten.events;
  return () =>
    forgotten.events > before && [...forgotten.known].some(([prefix, { event }]) => event > before && matters(prefix));
}

/** Tells this tab at once, and then the others. Returns the time, which is later than `after`. */
export function announceForgotten(forgotten: Forgotten, prefix: string, after = 0): number {
  const time = Math.max(Date.now(), after + 1, (forgotten.known.get(prefix)?.time ?? 0) + 1);
  forgotten.take([prefix, time]);
  forgotten.tabs?.post([prefix, time]);
  return time;
}

/** Announces the prefix again, because a tab may have read the store since, and leaves a mark there. */
export async function markForgotten(forgotten: Forgotten, store: ObjectStore, prefix: string): Promise<void> {
  const marks = await readMarks(store);
  const mark: Mark = [prefix, announceForgotten(forgotten, prefix, marks.get(prefix))];
  marks.delete(prefix);
  store.put(new Map([...marks, mark].slice(-FORGOTTEN_PREFIXES_MAX)), MARKS);
}

export function markForgottenDocuments(forgotten: Forgotten, storage: UserStorage, prefix: string): Promise<void> {
  return storage.visit(marksDatabase(storage), SCHEMA, ({ marks }) => markForgotten(forgotten, marks, prefix));
}

/** Whether a name can have both prefixes. */
export function overlap(one: string, other: string): boolean {
  return one.startsWith(other) || other.startsWith(one);
}

function marksDatabase({ namespace }: UserStorage): string {
  return privateDatabase(namespace, "forgotten");
}

async function readMarks(store: ObjectStore): Promise<Map<string, number>> {
  const marks = await store.get<Map<string, number>>(MARKS);
  return marks instanceof Map ? marks : new Map();
}
