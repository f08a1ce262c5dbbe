/** The output of a session that waits for `authorize` after a revocation, in its original order. */
import { SESSION_BUFFER_BYTES_MAX } from "../base/limits.ts";

/** Estimated memory per held action, in addition to its frames. */
const ACTION_OVERHEAD_BYTES = 256;

export class HeldOutput {
  readonly #actions: (() => void)[] = [];
  readonly #overflowed: () => void;
  #bytes = 0;

  /** `overflowed` must end the session, because a part of its output is lost. */
  constructor(overflowed: () => void) {
    this.#overflowed = overflowed;
  }

  /** Postpones an action that sends these frames. */
  add(frames: readonly Uint8Array[], action: () => void): void {
    this.#bytes += frames.reduce((bytes, { length }) => bytes + length, ACTION_OVERHEAD_BYTES);
    if (this.#bytes > SESSION_BUFFER_BYTES_MAX) this.#overflowed();
    else this.#actions.push(action);
  }

  release(): void {
    for (const action of this.#actions) action();
  }
}
