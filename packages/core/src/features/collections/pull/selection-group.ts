/**
 * Examines the changes of a prefix for many selections. It is one reader of the feed, reads each changed record once, and
 * wakes only the polls that have news.
 *
 * 1. Each member names a range of the log, which must not begin before the rows that the group has already taken.
 * 2. When it leaves, its reader moves over the examined part of that range, but only if it has reached the range.
 * 3. A failure ends the memberships that it concerns. Each poll then meets it again, and reports it to its own device.
 */
import type { ArrivalSequence } from "@yarrow/replica";
import type { Wait } from "../../../base/concurrency/waits.ts";
import type { FeedReader } from "../../../documents/feed/change-feed.ts";
import { Turns } from "../../../documents/feed/turns.ts";
import { changedNames } from "./changed-names.ts";
import type { PullContext } from "./pull-request.ts";
import { valueOf } from "./record-values.ts";
import type { RecordValue } from "./record-values.ts";
import { SelectionSet } from "./selection-set.ts";
import type { Selection } from "./selection.ts";

export type GroupParts = Pick<PullContext, "collections" | "records" | "feed" | "devices">;

export interface Membership {
  /** Wakes when the selection's `news` changes, or the membership ends. */
  readonly whenNews: Wait;
  /** The group also ends it after a failure, and when the selection is full. */
  readonly hasEnded: () => boolean;
  readonly leave: () => void;
}

interface Member {
  readonly after: ArrivalSequence;
  readonly through: ArrivalSequence;
  wake: (() => void) | undefined;
}

/** The reason with which a group without selections stops. A new one for each would capture a stack trace. */
const UNUSED = new Error("no selection is waiting");

export class SelectionGroup {
  readonly reader: FeedReader;
  /** They reject when the last member has left. */
  readonly turns: Turns;
  readonly #parts: GroupParts;
  readonly #members = new Map<Selection, Member>();
  readonly #selections = new SelectionSet();
  readonly #unused = new AbortController();

  constructor({ collections, records, feed, devices }: GroupParts, prefix: string, lane: "watch" | "backlog") {
    this.#parts = { collections, records, feed, devices };
    this.reader = { prefix, after: feed.end };
    // It takes turns as a prefix does. Among that prefix's users, it would wait behind all the polls that it relieves.
    const asker = { prefix: `\0${lane} ${prefix}`, user: undefined, isShared: true } as const;
    this.turns = new Turns(devices, asker, this.#unused.signal);
  }

  /** A group stops with its last member, and cannot be joined again. */
  get hasStopped(): boolean {
    return this.#unused.signal.aborted;
  }

  join(selection: Selection, after: ArrivalSequence, through: ArrivalSequence): Membership {
    const member: Member = { after, through, wake: undefined };
    this.#members.set(selection, member);
    this.#selections.add(selection);
    this.reader.after = Math.min(this.reader.after, after);
    return {
      whenNews: (wake) => {
        member.wake = wake;
        return () => void (member.wake = undefined);
      },
      hasEnded: () => !this.#members.has(selection),
      leave: () => this.#leave(selection),
    };
  }

  /** The member is told of the name's later changes, whether they match or not. */
  track(selection: Selection, name: string): void {
    if (this.#members.has(selection)) this.#selections.track(selection, name);
  }

  /** Examines as many changes as one poll covers, or up to the end of the log. */
  async examineNext(): Promise<void> {
    const { reader, turns } = this;
    const noteTime = this.#parts.devices.timeWork();
    const { names, end } = await changedNames(this.#parts.feed, reader, () => turns.pause().then(() => true));
    for (const [name, { first, last }] of names) {
      reader.after = first - 1;
      await turns.pause();
      this.#examine(name, first, last, await valueOf(this.#parts, name));
      noteTime();
    }
    reader.after = end;
  }

  /** Ends all memberships. It does so in turns, because each poll continues at once. */
  async release(): Promise<void> {
    for (const selection of this.#members.keys()) {
      // This rejects only if the remaining members have left.
      await this.turns.pause().catch(() => undefined);
      this.#leave(selection);
    }
  }

  #examine(name: string, first: ArrivalSequence, last: ArrivalSequence, record: RecordValue): void {
    for (const selection of this.#selections.candidatesFor(name, record)) {
      const { after, through, wake } = this.#members.get(selection)!;
      if (last <= after || first > through) continue;
      try {
        const { news } = selection;
        selection.examine(name, record);
        if (selection.isFull) this.#leave(selection);
        else if (selection.news !== news) wake?.();
      } catch {
        this.#leave(selection);
      }
    }
  }

  #leave(selection: Selection): void {
    const member = this.#members.get(selection);
    if (member === undefined) return;
    this.#members.delete(selection);
    this.#selections.delete(selection);
    const { reader } = selection;
    const examined = Math.min(member.through, this.#parts.feed.positionOf(this.reader));
    if (reader.after >= member.after) reader.after = Math.max(reader.after, examined);
    member.wake?.();
    if (this.#members.size === 0) this.#unused.abort(UNUSED);
  }
}
