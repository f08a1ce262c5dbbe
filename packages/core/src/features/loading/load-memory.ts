/**
 * Counts the content of a load towards the memory budget of uploads, from its first byte until it is stored. The load's
 * signal identifies it, because that is all that the loader and a `load` function share.
 */
import { uploads } from "../../base/memory/upload-budget.ts";
import type { Upload } from "../../base/memory/upload-budget.ts";

/** All loads share one account, so that they leave most of the budget to users. No user name has this character. */
const ACCOUNT = "\0load";

const loads = new WeakMap<AbortSignal, LoadMemory>();

export class LoadMemory {
  readonly #signal: AbortSignal;
  readonly #upload: Upload;
  #bytes = 0;
  #refusal: Error | undefined;
  #wake = (): void => {};

  /** Undefined unless a peer is running this load. */
  static of(signal: AbortSignal): LoadMemory | undefined {
    return loads.get(signal);
  }

  constructor(signal: AbortSignal) {
    this.#signal = signal;
    this.#upload = uploads.begin(ACCOUNT, {
      resume: () => this.#wake(),
      refuse: (why) => {
        this.#refusal = new Error(why === "stalled" ? "the response stalled" : "the memory for uploads is in use");
        this.#wake();
      },
    });
    signal.addEventListener("abort", () => this.#wake(), { once: true });
    loads.set(signal, this);
  }

  /** Records the size so far, and resolves when the load may continue. Rejects if it is refused or aborted. */
  async grow(bytes: number): Promise<void> {
    this.#signal.throwIfAborted();
    this.#bytes = Math.max(this.#bytes, bytes);
    if (!this.#upload.grow(this.#bytes)) await new Promise<void>((resolve) => (this.#wake = resolve));
    this.#signal.throwIfAborted();
    if (this.#refusal !== undefined) throw this.#refusal;
  }

  /** Like `grow`, for the whole content. It then keeps its memory while it is converted and stored. */
  async complete(bytes: number): Promise<void> {
    await this.grow(bytes);
    this.#upload.complete();
  }

  [Symbol.dispose](): void {
    this.#upload.release();
  }
}
