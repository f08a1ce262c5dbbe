/**
 * Checks that peer traffic is proportional to the writes. A limit on frames per second between two peers catches
 * message loops, and a byte budget per update, peer and minute covers the whole run.
 */
import { violated } from "../witness.ts";

/** Three times the highest rate seen without a malicious peer. */
const FRAMES_PER_SECOND_MAX = 250;
/** Each peer's byte budget per minute and per update: over twice what runs without a malicious peer need. */
const BYTES_PER_MINUTE = 20_000;
const BYTES_PER_UPDATE = 600;

/** The network name of the malicious peer. See `hostile.ts`. */
export const HOSTILE = "hostile";

export class Traffic {
  readonly #bySender = new Map<string, { second: number; frames: number }>();
  frames = 0;
  bytes = 0;

  /** Records a frame between two peers. */
  note(now: number, from: string, to: string, bytes: number): void {
    // A peer that invents answers is asked again as fast as it responds, so its traffic is exempt.
    if (from === HOSTILE || to === HOSTILE) return;
    this.frames++;
    this.bytes += bytes;
    const way = `${from}>${to}`;
    const second = Math.floor(now / 1_000);
    const known = this.#bySender.getOrInsert(way, { second, frames: 0 });
    if (known.second !== second) {
      known.second = second;
      known.frames = 0;
    }
    known.frames++;
    if (known.frames > FRAMES_PER_SECOND_MAX)
      violated("traffic", `${from} sends ${to} more than ${FRAMES_PER_SECOND_MAX} frames in a second`);
  }

  /** `ms` is the length of the run. */
  checkBudget(peers: number, writes: number, ms: number): void {
    const budget = peers * ((ms / 60_000) * BYTES_PER_MINUTE + writes * BYTES_PER_UPDATE);
    if (this.bytes > budget)
      violated("traffic", `${this.bytes} bytes between ${peers} peers; the budget is ${Math.round(budget)}`);
  }
}
