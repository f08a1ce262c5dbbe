/**
 * Delay-based flow control for one link. The window limits the unacknowledged bytes of bulk traffic to what the path
 * carries in one round trip plus {@link QUEUE_DELAY_MS}. Bytes beyond that would only wait in the socket and in the
 * network, where a live edit cannot overtake them.
 *
 * Each `fragment-taken` is a sample: the bytes that were in flight when the fragment left took that long to arrive.
 */
import { FRAGMENTS_IN_FLIGHT_MAX, LINK_FRAME_BYTES } from "@yarrow/protocol";
import type { Line } from "./line.ts";

/**
 * How long bulk traffic may delay a live edit on a slow link. Lower: transfers slow down when the round-trip time
 * varies. A longer path is allowed half of its round trip.
 */
const QUEUE_DELAY_MS = 500;
/** The smallest fragment. With its headers it takes 3 s at 2.4 kbit/s. */
const FRAGMENT_BYTES_MIN = 768;
/** Unacknowledged bulk bytes on a new link. The window can double with each round trip. */
const WINDOW_BYTES_INITIAL = FRAGMENTS_IN_FLIGHT_MAX * FRAGMENT_BYTES_MIN;
/** The largest window that follows the initial one, and the largest on a link that was idle. */
const WINDOW_BYTES_RESTART = 64 * 1024;
const WINDOW_BYTES_MIN = 2 * FRAGMENT_BYTES_MIN;
const WINDOW_BYTES_MAX = FRAGMENTS_IN_FLIGHT_MAX * LINK_FRAME_BYTES;
/** After this time without bulk traffic, the path is measured again, because it may have become slower. */
const WINDOW_IDLE_MS = 5_000;
/** A line is slow below this many bytes per millisecond. */
const SLOW_RATE = 512;
/** A shorter delay says nothing about the line's rate, because a busy peer causes it too. */
const SLOW_DELAY_MS_MIN = 50;
/** Acknowledgements within this time count as arriving together. */
const BURST_MS = 10;

interface Flight {
  /** The message that the fragment is part of. */
  readonly message: Uint8Array;
  readonly transfer: number;
  readonly bytes: number;
  /** The bytes in flight when it left, including its own. */
  readonly total: number;
  /** Undefined until the end of the step that sends it. */
  sentAt: number | undefined;
}

export class SendWindow {
  readonly #line: Line;
  #bytes = WINDOW_BYTES_INITIAL;
  #bytesMin = WINDOW_BYTES_MIN;
  #isMeasured = false;
  /** Oldest first. */
  readonly #flights: Flight[] = [];
  #inFlight = 0;
  /** The shortest sample, which approximates the round-trip time of the empty path. */
  #baseMs = Number.POSITIVE_INFINITY;
  #sampledAt = 0;
  /** When the latest burst of acknowledgements began, the bytes then in flight, and the last of several fragments. */
  #burst: { readonly at: number; readonly bytes: number; readonly last: Flight | undefined } | undefined;

  constructor(line: Line) {
    this.#line = line;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** The messages that have a fragment in flight, oldest first. */
  get messages(): Uint8Array[] {
    return this.#flights.map(({ message }) => message);
  }

  get isOpen(): boolean {
    return this.#inFlight < this.#bytes;
  }

  /** The fragment size at which the window holds {@link FRAGMENTS_IN_FLIGHT_MAX} fragments. */
  get fragmentBytes(): number {
    return Math.max(FRAGMENT_BYTES_MIN, Math.ceil(this.#bytes / FRAGMENTS_IN_FLIGHT_MAX));
  }

  /** Call for a link within one machine, where a late acknowledgement means a busy peer and not a slow line. */
  assumeFast(): void {
    this.#isMeasured = true;
    this.#bytes = WINDOW_BYTES_RESTART;
    this.#bytesMin = WINDOW_BYTES_RESTART;
  }

  /** Records a fragment. `bytes` includes the unacknowledged messages before it. */
  sent(message: Uint8Array, transfer: number, bytes: number): void {
    this.#inFlight += bytes;
    this.#flights.push({ message, transfer, bytes, total: this.#inFlight, sentAt: undefined });
  }

  /** Call at the end of each step. */
  flushed(now: number): void {
    for (const flight of this.#flights) flight.sentAt ??= now;
    if (this.#flights.length === 0 && now - this.#sampledAt > WINDOW_IDLE_MS)
      this.#bytes = Math.min(this.#bytes, WINDOW_BYTES_RESTART);
  }

  acknowledged(transfer: number, now: number): void {
    const [flight] = this.#flights;
    if (flight?.sentAt === undefined || flight.transfer > transfer) return;
    if (this.#burst === undefined || now - this.#burst.at > BURST_MS)
      this.#burst = {
        at: now,
        bytes: this.#inFlight,
        last: this.#flights.length > 1 ? this.#flights.at(-1) : undefined,
      };
    this.#land();
    this.#sampledAt = now;
    this.#resize(flight, Math.max(1, now - flight.sentAt));
    if (flight !== this.#burst.last) return;
    // A slow line spaces acknowledgements out. If they all arrive together, the delay was that of a busy peer.
    // The growth is bounded, because they also gather behind bulk traffic in the other direction.
    this.#bytes = Math.max(this.#bytes, Math.min(2 * this.#burst.bytes, WINDOW_BYTES_RESTART));
    this.#burst = undefined;
  }

  /** Frees the fragments that left before `time`, so that a lost acknowledgement cannot close the window forever. */
  arrivedBefore(time: number): void {
    while ((this.#flights[0]?.sentAt ?? time) < time) this.#land();
  }

  #resize(flight: Flight, delayMs: number): void {
    const line = this.#line;
    line.movedBytes += flight.bytes;
    line.sample(delayMs);
    const queuedMs = Math.max(1, delayMs - line.baseMs);
    const allowedMs = Math.max(QUEUE_DELAY_MS, line.baseMs / 2);
    if (Math.max(queuedMs, flight.total / SLOW_RATE) >= SLOW_DELAY_MS_MIN)
      line.isSlow = flight.total / queuedMs < SLOW_RATE;
    if (!this.#isMeasured) {
      // The first full window shows the rate roughly, which saves a fast line several round trips of doubling.
      if (flight.total < WINDOW_BYTES_INITIAL) return;
      this.#isMeasured = true;
      this.#baseMs = line.baseMs;
      const estimate = Math.floor((flight.total * allowedMs) / queuedMs);
      this.#bytes = Math.max(WINDOW_BYTES_MIN, Math.min(estimate, WINDOW_BYTES_RESTART));
      return;
    }
    // If even the smallest window is late, the path itself has become longer.
    this.#baseMs = this.#bytes === this.#bytesMin ? delayMs : Math.min(this.#baseMs, delayMs);
    const fitting = Math.floor((flight.total * (this.#baseMs + allowedMs)) / delayMs);
    if (fitting < flight.total) {
      this.#bytes = Math.max(this.#bytesMin, Math.min(this.#bytes, Math.max(fitting, this.#bytes >> 1)));
    } else {
      // Grow only as far as the window was used, because a traffic shaper lets short bursts through at full speed.
      const wanted = queuedMs < SLOW_DELAY_MS_MIN ? 2 * flight.total : fitting;
      const grown = Math.min(wanted, 2 * flight.total, this.#bytes + flight.bytes, WINDOW_BYTES_MAX);
      this.#bytes = Math.max(this.#bytes, grown);
    }
  }

  #land(): void {
    this.#inFlight -= this.#flights.shift()!.bytes;
  }
}
