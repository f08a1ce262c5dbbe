/**
 * The data folder's startup phase: isolated mode (`apart`) or initial sync (`filling`). Ending a phase is permanent
 * across restarts.
 */
import type { Phase, Store } from "../store.ts";
import { tryTransaction } from "../store.ts";

/**
 * Retry interval for saving the end of a phase on a full disk. A restart before then repeats the phase, which is safe.
 */
const WRITE_AGAIN_MS = 5_000;

export class FolderPhase {
  readonly #store: Store;
  #current: Phase | undefined;
  #hasGivenUp: boolean;
  #writeAt = Number.POSITIVE_INFINITY;

  constructor(store: Store) {
    this.#store = store;
    this.#current = store.readPhase();
    this.#hasGivenUp = store.readGaveUp();
  }

  get current(): Phase | undefined {
    return this.#current;
  }

  /** Whether clients were admitted without the initial sync, and that has not been completed since. */
  get hasGivenUp(): boolean {
    return this.#hasGivenUp;
  }

  /** Call when nothing is staged. */
  end(now: number, hasGivenUp: boolean = this.#hasGivenUp): void {
    if (this.#current === undefined && hasGivenUp === this.#hasGivenUp) return;
    this.#hasGivenUp = hasGivenUp;
    this.#current = undefined;
    this.#write(now);
  }

  /** Call when nothing is staged. */
  wake(now: number): void {
    if (now >= this.#writeAt) this.#write(now);
  }

  nextDeadline(): number {
    return this.#writeAt;
  }

  #write(now: number): void {
    this.#writeAt = Number.POSITIVE_INFINITY;
    const isWritten = tryTransaction(this.#store, () => {
      this.#store.writePhase(undefined);
      this.#store.writeGaveUp(this.#hasGivenUp);
    });
    if (!isWritten) this.#writeAt = now + WRITE_AGAIN_MS;
  }
}
