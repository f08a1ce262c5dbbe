/**
 * Decides how long an event may wait for the engine's next step. Each step costs a commit, a disk sync and a write to
 * every link, however few edits it holds. A busy peer therefore keeps its steps apart, so that keystrokes share that
 * cost. Pacing makes the peer less busy, so a switch would swing between on and off. Instead, the interval moves by a
 * millisecond at a time, and rests while the main thread's utilization is between two marks.
 *
 * Invariants
 * 1. No event waits until the main thread has been busier than UTILIZATION_HIGH for a whole sample.
 * 2. Only small edits and awareness wait, from sessions or from other peers. Any other event causes a step at once,
 *    which takes the waiting events with it, so the order of events never changes.
 * 3. An edit does not wait if it follows its session's previous edit within PROGRAM_GAP_MS. Such a session is probably
 *    a program that awaits each write, and a pause would limit its rate.
 * 4. No event waits longer than STEP_INTERVAL_MS_MAX after the start of the previous step.
 */
import { isGossipFrame } from "@yarrow/protocol";
import type { Event, SubscriberId } from "@yarrow/replica";
import { messageYjsUpdate } from "y-protocols/sync";
import { MESSAGE_SYNC } from "./client-message.ts";
import type { SessionEvent } from "./session-event.ts";
import { isAwarenessMessage } from "./sync-hold.ts";

/**
 * The longest time between the steps of a busy peer. Higher: less processor time, but edits are seen later. In a
 * cluster, a keystroke can wait this long on the typist's peer and again on the reader's.
 */
const STEP_INTERVAL_MS_MAX = 6;
/**
 * The interval between steps grows while the main thread works for more than this share of the time. Higher: a peer on
 * a full, shared processor may never reach it, because a woken thread counts as idle until it gets a core.
 */
const UTILIZATION_HIGH = 0.75;
/** The interval between steps shrinks while the main thread works for less than this share of the time. */
const UTILIZATION_LOW = 0.6;
/** How often the interval between steps changes. Lower: a single garbage collection makes the peer look busy. */
const SAMPLE_MS = 250;
/** Users rarely type faster than this. It also exceeds a paced step and a round trip within a region. */
const PROGRAM_GAP_MS = 50;
/** A larger frame is a transfer, which gains nothing from sharing a step. */
const PACED_FRAME_BYTES_MAX = 32 * 1024;

/** All times are in milliseconds, on any clock that never goes backwards. */
export class StepPacer {
  readonly #idleMs: () => number;
  /** The edits that invariant 3 still needs: the last one of each session, oldest first. */
  readonly #editedAt = new Map<SubscriberId, number>();
  #sampled = { at: -Infinity, idleMs: 0 };
  #intervalMs = 0;
  #steppedAt = -Infinity;

  /** `idleMs` returns the total time that the main thread has spent waiting for work. */
  constructor(idleMs: () => number) {
    this.#idleMs = idleMs;
  }

  /** Call it at the start of each step. */
  stepped(now: number): void {
    this.#steppedAt = now;
    if (now - this.#sampled.at >= SAMPLE_MS) this.#adjust(now);
    for (const [session, editedAt] of this.#editedAt) {
      if (now - editedAt < PROGRAM_GAP_MS) return;
      this.#editedAt.delete(session);
    }
  }

  /** How long the event may wait; 0 if it needs a step at once. Call it once for every event. */
  delayOf(event: SessionEvent | Event, now: number): number {
    if (event.type !== "session-frame" && event.type !== "link-frame") return 0;
    const { bytes } = event;
    if (bytes.length > PACED_FRAME_BYTES_MAX) return 0;
    const pauseMs = Math.max(0, this.#steppedAt + this.#intervalMs - now);
    if (event.type === "link-frame") return pauseMs > 0 && isGossipFrame(bytes) ? pauseMs : 0;
    if (isAwarenessMessage(bytes)) return pauseMs;
    if (bytes[0] !== MESSAGE_SYNC || bytes[1] !== messageYjsUpdate) return 0;
    const previous = this.#editedAt.get(event.session) ?? -Infinity;
    // The order need not be exact within a step, which may hold thousands of edits from one session.
    if (previous <= this.#steppedAt) this.#editedAt.delete(event.session);
    this.#editedAt.set(event.session, now);
    return now - previous < PROGRAM_GAP_MS ? 0 : pauseMs;
  }

  #adjust(now: number): void {
    const before = this.#sampled;
    this.#sampled = { at: now, idleMs: this.#idleMs() };
    if (before.at === -Infinity) return;
    const elapsedMs = now - before.at;
    const utilization = 1 - (this.#sampled.idleMs - before.idleMs) / elapsedMs;
    if (utilization > UTILIZATION_HIGH) this.#intervalMs = Math.min(STEP_INTERVAL_MS_MAX, this.#intervalMs + 1);
    // An idle peer takes no steps, so one sample can stand for many.
    if (utilization < UTILIZATION_LOW)
      this.#intervalMs = Math.max(0, this.#intervalMs - Math.floor(elapsedMs / SAMPLE_MS));
  }
}
