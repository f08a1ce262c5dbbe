/**
 * Tests changed records against the selections of devices. A change wakes all devices of its prefix together, so its
 * record is read once for all that are waiting. No value is kept, so none can be outdated or outlive an erasure.
 */
import { OUTSIDE_PAUSE_MS } from "@yarrow/client/wire";
import { isAlive } from "@yarrow/protocol";
import type { Store } from "@yarrow/replica";
import { nextTurn, sleep } from "../../base/time/background.ts";
import { storedBytes } from "../../documents/reader.ts";
import { TURN_RECORDS_MAX, TURN_RECORD_BYTES } from "./limits.ts";
import type { ListParts } from "./list-records.ts";
import { readInWorker, readSmallValue } from "./stored-records.ts";

type FilterParts = Pick<ListParts, "store" | "show" | "synced">;

interface Selection {
  readonly prefix: string;
  readonly matches: (value: unknown) => boolean;
  readonly signal: AbortSignal;
  /** It gets the incarnation of each name under which a document has ever ended. */
  readonly ended?: Map<string, number> | undefined;
}

interface Question {
  readonly selection: Selection;
  readonly unread: Set<string>;
  readonly found: Set<string>;
  readonly answered: PromiseWithResolvers<void>;
}

const filters = new WeakMap<Store, SelectionFilter>();

export function selectionFilterOf(parts: FilterParts): SelectionFilter {
  if (!filters.has(parts.store)) filters.set(parts.store, new SelectionFilter(parts));
  return filters.get(parts.store)!;
}

class SelectionFilter {
  readonly #parts: FilterParts;
  /** By prefix, so that the large records of one collection delay no other. */
  readonly #queues = new Map<string, Question[]>();
  #pause: Promise<void> | undefined;

  constructor(parts: FilterParts) {
    this.#parts = parts;
  }

  /** Resolves to those of the names whose records match. It reads the store, so it never waits for the projection. */
  async filter(selection: Selection, names: ReadonlySet<string>): Promise<string[]> {
    if (names.size === 0) return [];
    const question: Question = {
      selection,
      unread: new Set(names),
      found: new Set(),
      answered: Promise.withResolvers(),
    };
    const queue = this.#queues.get(selection.prefix);
    if (queue === undefined) void this.#drain(selection.prefix, [question]);
    else queue.push(question);
    await question.answered.promise;
    selection.signal.throwIfAborted();
    return question.found.size === 0 ? [] : [...names].filter((name) => question.found.has(name));
  }

  /** Lets further changes gather. All pauses end together, so that the devices then ask about the same changes. */
  pause(): Promise<void> {
    return (this.#pause ??= sleep(OUTSIDE_PAUSE_MS).then(() => (this.#pause = undefined)));
  }

  /** The questions take turns, so that a device with a long backlog does not hold up the others. */
  async #drain(prefix: string, queue: Question[]): Promise<void> {
    this.#queues.set(prefix, queue);
    try {
      while (queue.length > 0) {
        await nextTurn();
        await this.#readSome(queue[0]!.unread, queue);
        queue.push(queue.shift()!);
        for (const question of queue.splice(0)) {
          if (question.unread.size === 0 || question.selection.signal.aborted) question.answered.resolve();
          else queue.push(question);
        }
      }
    } catch (error) {
      for (const { answered } of queue) answered.reject(error);
    }
    this.#queues.delete(prefix);
  }

  async #readSome(names: Iterable<string>, queue: readonly Question[]): Promise<void> {
    const { store, show, synced } = this.#parts;
    let [records, bytes] = [0, 0];
    for (const name of names) {
      if (++records > TURN_RECORDS_MAX || bytes >= TURN_RECORD_BYTES) return;
      await synced();
      // A question that arrives during the read may be about a later change.
      const asking = queue.filter(({ unread }) => unread.delete(name));
      const row = store.readDocument(name);
      if (row === undefined) continue;
      if (row.incarnation > 1) for (const { selection } of asking) selection.ended?.set(name, row.incarnation);
      if (!isAlive(row.incarnation)) continue;
      bytes += storedBytes(row);
      const json = readSmallValue(store, row) ?? (await readInWorker(show, name));
      if (json === undefined) continue;
      const value: unknown = JSON.parse(json);
      for (const { selection, found } of asking) if (selection.matches(value)) found.add(name);
    }
  }
}
