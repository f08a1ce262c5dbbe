/**
 * Follows the changes of a prefix for all its waiting selections. It is one reader of the feed, reads each changed record
 * once, and wakes only the polls that have news.
 *
 * 1. A selection joins only if it has examined every change that the watch has taken from the feed.
 * 2. It leaves at a position up to which the watch has examined everything. Its poll continues from there by itself.
 * 3. A failure wakes the polls that it concerns. Each then meets the failure again, and reports it to its own device.
 */
import type { ArrivalSequence } from "@yarrow/replica";
import type { Wait } from "../../../base/concurrency/waits.ts";
import { withoutContext } from "../../../base/time/background.ts";
import type { FeedReader } from "../../../documents/feed/change-feed.ts";
import { Turns } from "../../../documents/feed/turns.ts";
import { changedNames } from "./changed-names.ts";
import type { PullContext } from "./pull-request.ts";
import { valueOf } from "./record-values.ts";
import type { RecordValue } from "./record-values.ts";
import { SelectionSet } from "./selection-set.ts";
import type { Selection } from "./selection.ts";

type WatchParts = Pick<PullContext, "collections" | "records" | "feed" | "devices">;

interface Member {
  /** Whether it wants to leave with what it has found. */
  readonly isDone: () => boolean;
  readonly wake: () => void;
}

/** The reason with which a watch without selections stops. A new one for each would capture a stack trace. */
const UNUSED = new Error("no selection is waiting");

export class SelectionWatches {
  readonly #byPrefix = new Map<string, SelectionWatch>();

  /** Wakes when the selection's `news` changes, or when its poll must read the feed by itself. */
  whenNews(parts: WatchParts, selection: Selection): Wait {
    return (wake) => {
      const { news } = selection;
      return this.#join(parts, selection, { isDone: () => selection.news !== news, wake });
    };
  }

  /**
   * Never wakes. It keeps a selection up to date while its poll waits for a turn. A poll that examined those changes
   * afterwards would take longer the longer it has waited, and overload would feed itself.
   */
  whileQueued(parts: WatchParts, selection: Selection): Wait {
    return () => this.#join(parts, selection, { isDone: () => selection.isFull, wake: () => undefined });
  }

  /** Returns the function that leaves the watch. */
  #join({ collections, records, feed, devices }: WatchParts, selection: Selection, member: Member): () => void {
    const { prefix } = selection.reader;
    const watch =
      this.#byPrefix.get(prefix) ??
      new SelectionWatch({ collections, records, feed, devices }, selection.reader, () =>
        this.#byPrefix.delete(prefix),
      );
    this.#byPrefix.set(prefix, watch);
    watch.join(selection, member);
    return () => watch.leave(selection);
  }
}

class SelectionWatch {
  readonly #parts: WatchParts;
  readonly #reader: FeedReader;
  readonly #onUnused: () => void;
  readonly #members = new Map<Selection, Member>();
  readonly #selections = new SelectionSet();
  readonly #unused = new AbortController();
  /** The last row of the changes that it has taken from the feed. */
  #taken: ArrivalSequence;

  constructor(parts: WatchParts, { prefix, after }: FeedReader, onUnused: () => void) {
    this.#parts = parts;
    this.#reader = { prefix, after };
    this.#taken = after;
    this.#onUnused = onUnused;
    // It outlives the request that has started it.
    withoutContext(() => void this.#follow().catch(() => this.#releaseAll()));
  }

  join(selection: Selection, member: Member): void {
    if (selection.reader.after < this.#taken) return member.wake();
    this.#members.set(selection, member);
    this.#selections.add(selection);
  }

  leave(selection: Selection): void {
    const member = this.#members.get(selection);
    if (member === undefined) return;
    this.#members.delete(selection);
    this.#selections.delete(selection);
    selection.reader.after = Math.max(selection.reader.after, this.#parts.feed.positionOf(this.#reader));
    member.wake();
    if (this.#members.size > 0) return;
    this.#unused.abort(UNUSED);
    this.#onUnused();
  }

  /** Ends only by rejecting. */
  async #follow(): Promise<never> {
    const { feed, devices } = this.#parts;
    const reader = this.#reader;
    // It takes turns as a prefix does. Among that prefix's users, it would wait behind all the polls that it relieves.
    const turns = new Turns(
      devices,
      { prefix: `\0${reader.prefix}`, user: undefined, isShared: true },
      this.#unused.signal,
    );
    for (;;) {
      await turns.after(feed.whenChanged(reader));
      await turns.next("transfer");
      const { names, end } = await changedNames(feed, reader, () => turns.pause().then(() => true));
      this.#taken = end;
      for (const [name, { first, last }] of names) {
        reader.after = first - 1;
        await turns.pause();
        this.#examine(name, last, await valueOf(this.#parts, name));
      }
      reader.after = end;
    }
  }

  #examine(name: string, sequence: ArrivalSequence, record: RecordValue): void {
    for (const selection of this.#selections.candidatesFor(name, record)) {
      if (sequence <= selection.reader.after) continue;
      try {
        selection.examine(name, record);
        if (this.#members.get(selection)!.isDone()) this.leave(selection);
      } catch {
        this.leave(selection);
      }
    }
  }

  #releaseAll(): void {
    for (const selection of this.#members.keys()) this.leave(selection);
  }
}
