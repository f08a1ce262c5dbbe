/**
 * Admission queue for sessions that connect before the peer, or their document, is ready. Their frames are buffered and
 * processed on admission, or when they close. An immediate rejection would make providers reconnect ten times per
 * second. So a session is rejected only after a delay, and can then be routed to another peer.
 *
 * A ready peer admits a limited number of sessions per step, so that the edits of connected users pass in between. A
 * session that only waits for its turn is never rejected. The work for a session grows with its state vector, so those
 * with long ones have a second queue, from which a step takes a limited number of bytes.
 */
import type { AwaitedDocuments } from "./awaited-documents.ts";
import { CLOSE_OVERLOADED } from "./close-code.ts";
import type { LifetimeQueue } from "./lifetime-queue.ts";
import type { RelayConfig } from "./relay-limits.ts";
import type { ReplicaPort } from "./replica-port.ts";
import type { SessionTable } from "./session-table.ts";
import type { Session } from "./session.ts";

/**
 * Bytes buffered per session while the peer is not ready: its SyncStep1, its awareness and recent edits. Higher: more
 * memory.
 */
const KEPT_BYTES_MAX = 64 * 1024;

/** A SyncStep1 of this size is long. It names about a thousand clients. */
const LONG_BYTES_MIN = 8 * 1024;
/** After this many bytes of long SyncStep1 messages in one step, further ones wait. Higher: longer pauses. */
const LONG_BYTES_PER_STEP = 256 * 1024;
/** Bytes buffered for all sessions that wait with a long SyncStep1. Further ones are admitted at once. */
const LONG_KEPT_BYTES_MAX = 128 * 1024 * 1024;

interface Kept {
  readonly frames: Uint8Array[];
  bytes: number;
}

export class AdmissionQueue {
  readonly #replica: ReplicaPort;
  readonly #sessions: SessionTable;
  readonly #awaited: AwaitedDocuments;
  readonly #waiting: LifetimeQueue<Session>;
  /** Sessions that only wait for their turn, in order. */
  readonly #queued: LifetimeQueue<Session>;
  readonly #queuedLong: LifetimeQueue<Session>;
  readonly #hadTurn = new WeakSet<Session>();
  readonly #turnsPerStep: number;
  #turnsLeft = 0;
  #longBytesLeft = 0;
  readonly #kept = new WeakMap<Session, Kept>();
  #now = 0;

  constructor(config: RelayConfig, replica: ReplicaPort, sessions: SessionTable, awaited: AwaitedDocuments) {
    this.#awaited = awaited;
    this.#replica = replica;
    this.#sessions = sessions;
    this.#waiting = sessions.createQueue(config.waitMs);
    this.#queued = sessions.createQueue(Infinity);
    this.#queuedLong = sessions.createQueue(Infinity);
    this.#turnsPerStep = config.admissionsPerStepMax;
  }

  /** Buffers the frame and returns true if the session must wait. */
  keeps(session: Session, frame: Uint8Array): boolean {
    const reason = this.#reasonFor(session);
    if (reason === undefined && !this.#kept.has(session) && this.#takeTurn(session, frame)) return false;
    const kept = this.#kept.getOrInsert(session, { frames: [], bytes: 0 });
    kept.frames.push(frame);
    kept.bytes += frame.length;
    const queue = reason === undefined ? this.#queueOf(session) : this.#waiting;
    if (kept.frames.length === 1) queue.start(session, this.#now);
    if (reason !== undefined && kept.bytes > KEPT_BYTES_MAX) this.#turnAway(session, reason);
    return true;
  }

  /** True if a session has sent too much to keep waiting for its turn. The caller must then `take` its frames. */
  overflows(session: Session): boolean {
    const bytesOf = (one: Session): number => this.#kept.get(one)?.bytes ?? 0;
    if (bytesOf(session) <= KEPT_BYTES_MAX) return false;
    if (!this.#queuedLong.has(session)) return true;
    return this.#queuedLong.items().reduce((bytes, one) => bytes + bytesOf(one), 0) > LONG_KEPT_BYTES_MAX;
  }

  /** Removes and returns a session's buffered frames. */
  take(session: Session): readonly Uint8Array[] {
    const frames = this.#kept.get(session)?.frames ?? [];
    this.#kept.delete(session);
    this.#waiting.delete(session);
    this.#queued.delete(session);
    this.#queuedLong.delete(session);
    this.#hadTurn.add(session);
    return frames;
  }

  /**
   * Returns the sessions that can be admitted now, and closes those that have waited too long. Call it first in every
   * step.
   */
  takeAdmitted(now: number): Session[] {
    this.#now = now;
    this.#turnsLeft = this.#turnsPerStep;
    this.#longBytesLeft = LONG_BYTES_PER_STEP;
    for (const session of this.#ready()) {
      this.#waiting.delete(session);
      this.#queueOf(session).start(session, now);
    }
    const admitted: Session[] = [];
    for (const queue of [this.#queued, this.#queuedLong]) {
      for (let next = queue.oldest(); next !== undefined; next = queue.oldest()) {
        if (!this.#takeTurn(next, this.#firstFrameOf(next))) break;
        queue.delete(next);
        // A bridge may have begun to serve its document while the session waited.
        if (this.#reasonFor(next) === undefined) admitted.push(next);
        else this.#waiting.start(next, now);
      }
    }
    for (const session of this.#waiting.takeDue(now)) this.#turnAway(session, this.#reasonFor(session) ?? "");
    return admitted;
  }

  nextDeadline(): number {
    const isQueued = this.#queued.size + this.#queuedLong.size > 0;
    return isQueued || this.#ready().length > 0 ? this.#now : this.#waiting.nextDeadline();
  }

  #firstFrameOf(session: Session): Uint8Array {
    return this.#kept.get(session)!.frames[0]!;
  }

  #queueOf(session: Session): LifetimeQueue<Session> {
    return isLongSyncStep1(this.#firstFrameOf(session)) ? this.#queuedLong : this.#queued;
  }

  #takeTurn(session: Session, firstFrame: Uint8Array): boolean {
    if (session.state.kind !== "silent" || this.#hadTurn.has(session)) return true;
    if (isLongSyncStep1(firstFrame)) {
      if (this.#longBytesLeft <= 0) return false;
      this.#longBytesLeft -= firstFrame.length;
    } else {
      if (this.#turnsLeft <= 0) return false;
      this.#turnsLeft--;
    }
    this.#hadTurn.add(session);
    return true;
  }

  #ready(): Session[] {
    if (this.#waiting.size === 0 || this.#replica.notYet() !== undefined) return [];
    return this.#waiting.items().filter((session) => this.#reasonFor(session) === undefined);
  }

  #reasonFor(session: Session): string | undefined {
    return this.#replica.notYet() ?? this.#awaited.reasonFor(session, this.#now);
  }

  /** Dropping the buffer is safe, because the provider reconnects and syncs everything it has. */
  #turnAway(session: Session, reason: string): void {
    this.#kept.delete(session);
    this.#sessions.dismiss(session, CLOSE_OVERLOADED, reason);
  }
}

function isLongSyncStep1(frame: Uint8Array): boolean {
  return frame.length >= LONG_BYTES_MIN && frame[0] === 0 && frame[1] === 0;
}
