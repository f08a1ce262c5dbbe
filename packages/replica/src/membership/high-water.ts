/**
 * Rollback detection. Keeps a high-water mark of the last sequence number that each other peer reported, and raises an
 * alarm when a peer returns with a lower one, as after restoring an old disk. Anti-entropy needs no alarm, and
 * restores the missing changes by itself.
 *
 * Invariants
 * 1. A peer's mark only grows. Once a rolled-back peer is in sync again, the mark is reset to what that peer reports.
 * 2. The sequence number of one process never falls, so only a new process can have been rolled back. A peer id that
 *    two live processes share raises no alarm here, because it is reported as a duplicate identity.
 * 3. This peer reports only committed rows, because a failed commit uses up sequence numbers that a restart forgets.
 */
import type { PeerId, ProcessId } from "@yarrow/protocol";
import type { Effect } from "../effect.ts";
import type { Link } from "../links/link.ts";
import type { ArrivalSequence, HighWaterRow, Store } from "../store.ts";
import { HIGH_WATER_MAX, tryTransaction } from "../store.ts";

/**
 * Changed marks are written in one batch, after at most this delay. Losing them in a crash can understate or miss an
 * alarm.
 */
const WRITE_INTERVAL_MS = 15_000;

/** A peer that returned with older data than it had before, and has not caught up yet. */
export interface RolledBack {
  /** The peer that was rolled back. If that is this peer (`here`), the peer that noticed it. */
  readonly peerId: PeerId;
  /** How many changes it had lost. */
  readonly behind: number;
  readonly here: boolean;
}

export interface HighWaterParts {
  readonly store: Store;
  readonly peerId: PeerId;
  readonly emit: (effect: Effect) => void;
}

interface Mark {
  sequence: ArrivalSequence;
  seenMs: number;
  /** Undefined for a mark that was loaded from the store. */
  processId: ProcessId | undefined;
}

export class HighWater {
  readonly #parts: HighWaterParts;
  readonly #seen = new Map<PeerId, Mark>();
  /** Peer ids that two live processes have used at the same time. */
  readonly #shared = new Set<PeerId>();
  readonly #alarms = new Map<string, RolledBack>();
  #own: ArrivalSequence;
  #writeAt = Number.POSITIVE_INFINITY;

  constructor(parts: HighWaterParts) {
    this.#parts = parts;
    this.#own = parts.store.lastSequence();
    for (const { peerId, sequence, seenMs } of parts.store.readHighWater()) {
      this.#seen.set(peerId, { sequence, seenMs, processId: undefined });
    }
  }

  /** This peer's last committed sequence number. */
  get own(): ArrivalSequence {
    return this.#own;
  }

  /** Returns the active alarms. */
  list(): RolledBack[] {
    return [...this.#alarms.values()];
  }

  /** Whether that peer has returned with older data, and has not caught up yet. */
  isRolledBack(peerId: PeerId): boolean {
    return this.#alarms.has(keyOf(peerId, false));
  }

  /** The peers with which this process has had a link. */
  met(): PeerId[] {
    return [...this.#seen].flatMap(([peerId, { processId }]) => (processId === undefined ? [] : peerId));
  }

  /** Call after each commit. */
  committed(): void {
    this.#own = this.#parts.store.lastSequence();
  }

  /** `live` lists all open links, including this one. */
  linkOpened(link: Link, live: readonly Link[], now: number): void {
    const { hello } = link;
    if (hello === undefined || link.isEphemeral || this.#isShared(link, live)) return;
    const { peerId, processId, lastSequence } = hello;
    const seen = this.#seen.get(peerId);
    const behind = (seen?.sequence ?? 0) - lastSequence;
    if (seen !== undefined && behind > 0 && seen.processId !== processId) {
      this.#raise({ peerId, behind, here: false });
      link.send({ type: "recall", sequence: seen.sequence });
    }
    this.#note(peerId, processId, lastSequence, now);
  }

  /** Records the sequence number that the other peer reported. */
  told(link: Link, sequence: ArrivalSequence, now: number): void {
    const { peerId, processId } = link;
    if (peerId === undefined || processId === undefined || sequence === 0 || this.#shared.has(peerId)) return;
    link.toldSequence = sequence;
    if (!link.isEphemeral) this.#note(peerId, processId, sequence, now);
  }

  /** Handles the other peer's report that it had seen a higher sequence number from us than our hello stated. */
  recalled(link: Link, sequence: ArrivalSequence): void {
    const { peerId, sentHello } = link;
    if (peerId === undefined || sentHello === undefined || this.#shared.has(this.#parts.peerId)) return;
    const behind = sequence - sentHello.lastSequence;
    if (behind > 0) this.#raise({ peerId, behind, here: true });
  }

  /** Ends the alarm: both replicas are equal, so the lost changes are back. */
  equal(link: Link, now: number): void {
    const { peerId } = link;
    if (peerId === undefined) return;
    const seen = this.#seen.get(peerId);
    const told = Math.max(link.hello?.lastSequence ?? 0, link.toldSequence);
    if (seen !== undefined && this.#alarms.has(keyOf(peerId, false)) && told < seen.sequence) {
      seen.sequence = told;
      this.#changed(now);
    }
    this.#end(peerId);
  }

  /** Call only while no changes are staged. */
  wake(now: number): void {
    if (now < this.#writeAt) return;
    this.#writeAt = Number.POSITIVE_INFINITY;
    const { store } = this.#parts;
    const rows: HighWaterRow[] = [...this.#seen].map(([peerId, { sequence, seenMs }]) => ({
      peerId,
      sequence,
      seenMs,
    }));
    // If the disk is full, the marks are kept in memory only.
    tryTransaction(store, () => store.writeHighWater(rows));
  }

  nextDeadline(): number {
    return this.#writeAt;
  }

  /** Whether two live processes have used this peer id. No mark is kept for such an id. */
  #isShared(link: Link, live: readonly Link[]): boolean {
    const { peerId: own } = this.#parts;
    const { peerId, processId } = link;
    if (peerId === undefined) return true;
    const twins = peerId === own || live.some((other) => other.peerId === peerId && other.processId !== processId);
    if (twins) {
      this.#shared.add(peerId);
      this.#seen.delete(peerId);
      this.#end(peerId);
      if (peerId === own) for (const { peerId: by, here } of this.list()) if (here) this.#end(by);
    }
    return this.#shared.has(peerId);
  }

  #note(peerId: PeerId, processId: ProcessId, sequence: ArrivalSequence, now: number): void {
    const seen = this.#seen.get(peerId);
    const grown = Math.max(seen?.sequence ?? 0, sequence);
    if (seen === undefined && this.#seen.size >= HIGH_WATER_MAX) this.#forgetOldest();
    this.#seen.set(peerId, { sequence: grown, seenMs: Math.floor(now), processId });
    if (seen?.sequence !== grown) this.#changed(now);
  }

  #changed(now: number): void {
    if (this.#writeAt === Number.POSITIVE_INFINITY) this.#writeAt = now + WRITE_INTERVAL_MS;
  }

  #forgetOldest(): void {
    const [oldest] = [...this.#seen].toSorted(([, a], [, b]) => a.seenMs - b.seenMs);
    if (oldest !== undefined) this.#seen.delete(oldest[0]);
  }

  #raise(alarm: RolledBack): void {
    this.#alarms.set(keyOf(alarm.peerId, alarm.here), alarm);
    const { peerId, behind, here } = alarm;
    this.#parts.emit({ type: "observe", fact: { kind: here ? "rolled-back-here" : "rolled-back", peerId, behind } });
  }

  #end(peerId: PeerId): void {
    for (const here of [false, true]) {
      if (!this.#alarms.delete(keyOf(peerId, here))) continue;
      this.#parts.emit({ type: "observe", fact: { kind: "rollback-over", peerId, here } });
    }
  }
}

function keyOf(peerId: PeerId, here: boolean): string {
  return `${peerId} ${here}`;
}
