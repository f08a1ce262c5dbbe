/**
 * The stored entry of each name that has unsent work, and the page's copy of them.
 *
 * Invariants
 *
 * 1. The copy is what the store had at one version. A message advances it only by exactly one version.
 * 2. A change runs exactly once, because the transaction that runs it also stores its number.
 */
import type { KeyRange, ObjectStore } from "../../storage/backend.ts";
import type { Connection } from "../../storage/connection.ts";
import { QUEUE_HEAD as HEAD } from "../../storage/private-databases.ts";
import { QUEUE_SOURCES_MAX } from "../../wire/collection-limits.ts";
import type { Environment } from "../environment.ts";
import { NOTHING, damage } from "../model/pending.ts";
import type { Pending, Step } from "../model/pending.ts";
import { checkPending, passes, readSalvaging } from "../store/readable.ts";

export interface Change {
  /** The changes of one source run in the order of their numbers. */
  readonly source: string;
  readonly number: number;
  readonly step: Step;
}

/** Entries as the store had them at `head`. An empty one has been removed. */
export interface Delta {
  readonly head: Head;
  readonly entries: ReadonlyMap<string, Entry>;
}

interface Head {
  /** It changes when the store is cleared. */
  readonly epoch: string;
  readonly version: number;
  /** The number of the last change of each recent source, oldest first. */
  readonly done: readonly (readonly [source: string, number: number])[];
}

interface Entry {
  /** That of the head with which it was written. */
  readonly version: number;
  readonly pending: Pending;
}

const NAMES: KeyRange = ["", []];
const NO_HEAD: Head = { epoch: "", version: 0, done: [] };
const REMOVED: Entry = { version: 0, pending: NOTHING };

export class Entries {
  readonly #connection: Connection<"entries">;
  readonly #environment: Environment;
  readonly #entries = new Map<string, Entry>();
  #head = NO_HEAD;
  #done = new Map<string, number>();

  constructor(connection: Connection<"entries">, environment: Environment) {
    this.#connection = connection;
    this.#environment = environment;
  }

  get(name: string): Pending {
    return this.#entries.get(name)?.pending ?? NOTHING;
  }

  /** Whether the copy includes the change. */
  has({ source, number }: Omit<Change, "step">): boolean {
    return number <= (this.#done.get(source) ?? 0);
  }

  /** Where another tab's write belongs in relation to the copy. */
  placeOf({ head }: Delta): "past" | "next" | "later" {
    if (head.epoch !== this.#head.epoch) return this.#head === NO_HEAD && head.version === 1 ? "next" : "later";
    if (head.version <= this.#head.version) return "past";
    return head.version === this.#head.version + 1 ? "next" : "later";
  }

  /** Takes the next write of another tab, or a result of `fold` or `salvage`. Returns the names that have changed. */
  take(delta: Delta): string[] {
    if (this.placeOf(delta) === "past") return [];
    this.#head = delta.head;
    this.#done = new Map(delta.head.done);
    for (const [name, entry] of delta.entries) {
      if (isEmpty(entry.pending)) this.#entries.delete(name);
      else this.#entries.set(name, entry);
    }
    return [...delta.entries.keys()];
  }

  /** Runs the changes on the stored entries. Resolves to all that the copy lacks. Errors: those of `Connection.transact`. */
  fold(changes: ReadonlyMap<string, readonly Change[]>): Promise<Delta & { readonly isWritten: boolean }> {
    const mayWrite = changes.size > 0 || this.#entries.size > 0;
    return this.#connection.transact(
      ["entries"],
      mayWrite ? "strict" : "readonly",
      async ({ entries }, transaction) => {
        const head = (await entries.get<Head>(HEAD)) ?? NO_HEAD;
        const isCurrent = head.epoch === this.#head.epoch && head.version === this.#head.version;
        const stored = isCurrent ? this.#entries : await readAll(entries);
        const news = isCurrent ? [] : this.#newsIn(stored, head);
        const written = mayWrite ? this.#run(changes, stored, head) : undefined;
        if (written) write(entries, written);
        transaction.commit();
        return {
          head: written?.head ?? head,
          entries: new Map([...news, ...(written?.entries ?? [])]),
          isWritten: !!written,
        };
      },
    );
  }

  /** Reads what can be read of a store in which `fold` fails. Errors: those of `Connection.transact`. */
  async salvage(): Promise<Delta> {
    // The head comes first. If another tab writes meanwhile, the next fold finds a later one.
    const head = await this.#connection.transact(["entries"], "readonly", ({ entries }) => entries.get<Head>(HEAD));
    if (!head) return { head: this.#head, entries: new Map() };
    const found = await readSalvaging<string | typeof HEAD>(this.#connection, "entries");
    const stored = new Map(found.flatMap(([key, value]) => (key === HEAD ? [] : [[key, entryOf(value)] as const])));
    return { head, entries: new Map(this.#newsIn(stored, head)) };
  }

  #newsIn(stored: ReadonlyMap<string, Entry>, { epoch }: Head): (readonly [string, Entry])[] {
    const isNew = ([name, { version }]: [string, Entry]): boolean =>
      epoch !== this.#head.epoch || version !== this.#entries.get(name)?.version;
    const removed = [...this.#entries.keys()].filter((name) => !stored.has(name));
    return [...removed.map((name) => [name, REMOVED] as const), ...[...stored].filter(isNew)];
  }

  /** Undefined if there is nothing to write. */
  #run(
    changes: ReadonlyMap<string, readonly Change[]>,
    stored: ReadonlyMap<string, Entry>,
    head: Head,
  ): Delta | undefined {
    const version = head.version + 1;
    const wasCleared = head.epoch !== this.#head.epoch;
    const before = new Map(wasCleared ? [...this.#head.done, ...head.done] : head.done);
    const done = new Map(before);
    const entries = new Map<string, Entry>();
    if (wasCleared)
      for (const [name, { pending }] of this.#entries) if (!stored.has(name)) entries.set(name, { version, pending });
    for (const [name, all] of changes) {
      const due = all.filter(({ source, number }) => number > (before.get(source) ?? 0));
      if (!due.length) continue;
      const { pending } = entries.get(name) ?? stored.get(name) ?? REMOVED;
      entries.set(name, { version, pending: due.reduce(applied, pending) });
      for (const { source, number } of due) {
        const last = Math.max(number, done.get(source) ?? 0);
        done.delete(source);
        done.set(source, last);
      }
    }
    if (!entries.size) return undefined;
    const epoch = head.epoch || this.#environment.newId();
    return { head: { epoch, version, done: [...done].slice(-QUEUE_SOURCES_MAX) }, entries };
  }
}

/** Only a step that says so ends `isDamaged`. */
export function applied(pending: Pending, { step }: Pick<Change, "step">): Pending {
  const next = step(pending);
  return pending.isDamaged && next.isDamaged === undefined ? damage(next) : next;
}

function isEmpty({ calls, isDamaged }: Pending): boolean {
  return !calls.length && !isDamaged;
}

async function readAll(store: ObjectStore): Promise<Map<string, Entry>> {
  const [names, values] = await Promise.all([store.getAllKeys<string>(NAMES), store.getAll(NAMES)]);
  return new Map(names.map((name, at) => [name, entryOf(values[at])]));
}

function entryOf(value: unknown): Entry {
  const entry = value as Entry;
  return passes(entry, ({ pending }) => checkPending(pending)) ? entry : { version: 0, pending: damage(NOTHING) };
}

function write(store: ObjectStore, { head, entries }: Delta): void {
  for (const [name, entry] of entries) {
    if (isEmpty(entry.pending)) store.delete(name);
    else store.put(entry, name);
  }
  store.put(head, HEAD);
}
