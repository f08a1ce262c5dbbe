/** The input or the output of a session that waits for a new grant, in its original order. */

/** Estimated memory per held action, in addition to its frames. */
const ACTION_OVERHEAD_BYTES = 256;

export class HeldMessages {
  readonly #actions: (() => void)[] = [];
  readonly #bytesMax: number;
  readonly #overflowed: () => void;
  #bytes = 0;

  /** `overflowed` must end the session, because a part of its messages is lost. */
  constructor(bytesMax: number, overflowed: () => void) {
    this.#bytesMax = bytesMax;
    this.#overflowed = overflowed;
  }

  /** Postpones an action that passes these frames on. */
  add(frames: readonly Uint8Array[], action: () => void): void {
    this.#bytes += frames.reduce((bytes, { length }) => bytes + length, ACTION_OVERHEAD_BYTES);
    if (this.#bytes > this.#bytesMax) this.#overflowed();
    else this.#actions.push(action);
  }

  release(): void {
    for (const action of this.#actions) action();
  }
}
