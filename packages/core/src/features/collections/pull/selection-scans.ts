/**
 * Examines the changes of a prefix for its selections. A *scan* is one reader of the feed. It reads each changed record
 * once for all its members, and wakes only the polls that have news.
 *
 * 1. A poll's selection is a member of one scan at a time, which is not ahead of the selection's cursor.
 * 2. A poll joins a scan that is close behind its cursor, or starts one. A device with an old cursor thus holds up no other.
 * 3. A scan that is close ahead of one at least as large hands its members over. Most members end up in one scan, which
 *    waits at the end of the log.
 * 4. A failed read fails the polls of its scan, so no cursor passes it. A selection that throws fails only its own poll.
 */
import { PULL_CHANGES } from "@yarrow/client/wire";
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

type ScanParts = Pick<PullContext, "collections" | "records" | "feed" | "devices" | "log">;

/** How far a scan may be behind those that join it, in rows of the log. They wait while it examines those rows. */
const JOIN_DISTANCE_MAX = 500;

export class SelectionScans {
  readonly #byPrefix = new Map<string, Set<Scan>>();

  /** The member must leave when its poll is answered. */
  join({ collections, records, feed, devices, log }: ScanParts, member: Member): void {
    const { prefix, after } = member.selection.reader;
    const scans = this.#byPrefix.getOrInsertComputed(prefix, () => new Set());
    const running = largestBehind(scans, after);
    if (running !== undefined) return running.add(member);
    const scan = new Scan({ collections, records, feed, devices, log }, { prefix, after }, scans);
    scan.add(member);
    const forget = (): void => {
      if (this.#byPrefix.get(prefix)?.size === 0) this.#byPrefix.delete(prefix);
    };
    // It outlives the request that has started it.
    withoutContext(() => void scan.run().then(forget));
  }
}

/** The selection of one poll in a scan. */
export class Member {
  readonly selection: Selection;
  /** It is woken only at the end of a batch that reaches this position, so that changes travel together. */
  readonly goal: ArrivalSequence;
  scan: Scan | undefined;
  failure: { readonly error: unknown } | undefined;
  wake: (() => void) | undefined;

  constructor(selection: Selection, endOfLog: ArrivalSequence) {
    this.selection = selection;
    this.goal = Math.min(endOfLog, selection.reader.after + PULL_CHANGES);
  }

  /** Wakes when it has reached its goal, has news after that, is full, or has failed. */
  readonly whenWoken: Wait = (wake) => {
    this.wake = wake;
    return () => void (this.wake = undefined);
  };

  /** Moves the selection's reader over all that has been examined. */
  leave(): void {
    this.scan?.remove(this);
  }
}

class Scan {
  readonly #parts: ScanParts;
  readonly #reader: FeedReader;
  /** The running scans of its prefix, including itself. */
  readonly #scans: Set<Scan>;
  readonly #members = new Map<Selection, Member>();
  readonly #selections = new SelectionSet();
  /** The members that have news, or have not reached their goal. */
  readonly #toWake = new Set<Member>();
  #onEmpty: (() => void) | undefined;

  constructor(parts: ScanParts, reader: FeedReader, scans: Set<Scan>) {
    this.#parts = parts;
    this.#reader = reader;
    this.#scans = scans.add(this);
  }

  get position(): ArrivalSequence {
    return this.#parts.feed.positionOf(this.#reader);
  }

  get size(): number {
    return this.#members.size;
  }

  add(member: Member): void {
    member.scan = this;
    this.#members.set(member.selection, member);
    this.#selections.add(member.selection);
    if (member.selection.reader.after < member.goal) this.#toWake.add(member);
  }

  remove(member: Member): void {
    const { selection } = member;
    member.scan = undefined;
    this.#members.delete(selection);
    this.#selections.delete(selection);
    this.#toWake.delete(member);
    selection.reader.after = Math.max(selection.reader.after, this.position);
    if (this.size === 0) this.#onEmpty?.();
  }

  /** It can be joined until a read in progress has ended, or a read that outlasts a poll would never be of use. */
  async run(): Promise<void> {
    try {
      while (this.size > 0) await this.#examineBatch();
    } catch (error) {
      for (const member of this.#members.values()) this.#dismiss(member, { error });
    }
    this.#scans.delete(this);
  }

  /** Waits for changes, and examines as many as one poll covers. */
  async #examineBatch(): Promise<void> {
    const { feed, devices } = this.#parts;
    const turns = this.#newTurns();
    await turns.after(feed.whenChanged(this.#reader), this.#whenEmpty);
    if (this.size === 0) return;
    await turns.next("transfer", this.#whenEmpty);
    const noteTime = devices.timeWork();
    const { names, end } = await changedNames(feed, this.#reader, () => turns.pause().then(() => this.size > 0));
    for (const [name, sequence] of names) {
      if (turns.isOver) {
        this.#handOver();
        await turns.next("transfer", this.#whenEmpty);
      }
      if (this.size === 0) return;
      this.#examine(name, sequence, await valueOf(this.#parts, name));
      noteTime();
    }
    this.#reader.after = end;
    for (const member of this.#toWake) {
      if (member.goal > end) continue;
      this.#toWake.delete(member);
      member.wake?.();
      // A poll that does not wait is answered at once.
      await turns.pause();
    }
    if (this.#toWake.size === 0) this.#handOver();
  }

  /** Scans take turns as a prefix does, and not behind its polls. The largest does not wait behind the others either. */
  #newTurns(): Turns {
    const isLargest = [...this.#scans].every(({ size }) => size <= this.size);
    const lane = `\0${isLargest ? "largest" : "other"} ${this.#reader.prefix}`;
    return new Turns(this.#parts.devices, { prefix: lane, user: undefined, isShared: true, keepsPace: true });
  }

  #examine(name: string, sequence: ArrivalSequence, record: RecordValue): void {
    this.#reader.after = sequence;
    for (const selection of this.#selections.candidatesFor(name, record)) {
      if (sequence <= selection.reader.after) continue;
      const member = this.#members.get(selection)!;
      try {
        this.#selections.examine(selection, name, record);
        if (selection.isFull) this.#dismiss(member);
        else if (selection.hasNews) this.#toWake.add(member);
      } catch (error) {
        this.#dismiss(member, { error });
      }
    }
  }

  #dismiss(member: Member, failure?: Member["failure"]): void {
    this.remove(member);
    member.failure = failure;
    member.wake?.();
  }

  /** A member that is yet to be woken relies on a row that is left, for which the other scan examines a batch too. */
  #handOver(): void {
    const other = largestBehind(this.#scans, this.position, this);
    if (other === undefined || other.size < this.size) return;
    for (const member of this.#members.values()) {
      if (this.#toWake.has(member)) other.#toWake.add(member);
      this.remove(member);
      other.add(member);
    }
  }

  readonly #whenEmpty: Wait = (wake) => {
    this.#onEmpty = wake;
    if (this.size === 0) wake();
    return () => void (this.#onEmpty = undefined);
  };
}

/** The largest of the scans that are at the position or close behind it. */
function largestBehind(scans: Iterable<Scan>, position: ArrivalSequence, except?: Scan): Scan | undefined {
  let largest: Scan | undefined;
  for (const scan of scans) {
    const distance = position - scan.position;
    const isClose = distance >= 0 && distance <= JOIN_DISTANCE_MAX;
    if (isClose && scan !== except && scan.size > (largest?.size ?? -1)) largest = scan;
  }
  return largest;
}
