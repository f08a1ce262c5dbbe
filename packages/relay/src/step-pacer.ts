/**
 * Decides how long an event may wait for the engine's next step. Each step costs a commit, a disk sync and a write to
 * every link, however few edits it holds. A peer on which many users type therefore keeps its steps apart, so that
 * their keystrokes share that cost.
 *
 * Invariants
 * 1. An event waits only while at least PACED_WRITERS_MIN sessions have sent an edit within WRITER_MS.
 * 2. Only small edits and awareness wait, from sessions or from other peers. Any other event causes a step at once,
 *    which takes the waiting events with it, so the order of events never changes.
 * 3. An edit does not wait if it follows its session's previous edit within PROGRAM_GAP_MS. Such a session is probably
 *    a program that awaits each write, and a pause would limit its rate.
 * 4. No event waits longer than STEP_INTERVAL_MS after the start of the previous step.
 */
import { isGossipFrame } from "@yarrow/protocol";
import type { Event, SubscriberId } from "@yarrow/replica";
import { messageYjsUpdate } from "y-protocols/sync";
import { MESSAGE_SYNC } from "./client-message.ts";
import type { SessionEvent } from "./session-event.ts";
import { isAwarenessMessage } from "./sync-hold.ts";

/**
 * The time between the steps of a peer with many writers. Higher: less processor time, but edits are seen later. In a
 * cluster, a keystroke can wait this long on the typist's peer and again on the reader's.
 */
const STEP_INTERVAL_MS = 6;
/** Steps are paced from this many writers on. Fewer rarely type within the same interval. */
const PACED_WRITERS_MIN = 16;
/** How long a session counts as a writer after an edit. */
const WRITER_MS = 1_000;
/** Users rarely type faster than this. It also exceeds a paced step and a round trip within a region. */
const PROGRAM_GAP_MS = 50;
/** A larger frame is a transfer, which gains nothing from sharing a step. */
const PACED_FRAME_BYTES_MAX = 32 * 1024;

/** All times are in milliseconds, on any clock that never goes backwards. */
export class StepPacer {
  /**
   * The last edit of each recent writer, oldest first. It keeps only as many as invariant 1 counts, and those that
   * invariant 3 still needs.
   */
  readonly #editedAt = new Map<SubscriberId, number>();
  #busyUntil = -Infinity;
  #steppedAt = -Infinity;

  /** Call it at the start of each step. */
  stepped(now: number): void {
    this.#steppedAt = now;
    for (const [session, editedAt] of this.#editedAt) {
      if (this.#editedAt.size <= PACED_WRITERS_MIN || now - editedAt < PROGRAM_GAP_MS) {
        if (this.#editedAt.size >= PACED_WRITERS_MIN) this.#busyUntil = editedAt + WRITER_MS;
        return;
      }
      this.#editedAt.delete(session);
    }
  }

  /** How long the event may wait; 0 if it needs a step at once. Call it once for every event. */
  delayOf(event: SessionEvent | Event, now: number): number {
    if (event.type !== "session-frame" && event.type !== "link-frame") return 0;
    const { bytes } = event;
    if (bytes.length > PACED_FRAME_BYTES_MAX) return 0;
    const pauseMs = now < this.#busyUntil ? Math.max(0, this.#steppedAt + STEP_INTERVAL_MS - now) : 0;
    if (event.type === "link-frame") return pauseMs > 0 && isGossipFrame(bytes) ? pauseMs : 0;
    if (isAwarenessMessage(bytes)) return pauseMs;
    if (bytes[0] !== MESSAGE_SYNC || bytes[1] !== messageYjsUpdate) return 0;
    const previous = this.#editedAt.get(event.session) ?? -Infinity;
    // The order need not be exact within a step, which may hold thousands of edits from one session.
    if (previous <= this.#steppedAt) this.#editedAt.delete(event.session);
    this.#editedAt.set(event.session, now);
    return now - previous < PROGRAM_GAP_MS ? 0 : pauseMs;
  }
}
