/** Turns the outcomes of calls to one of the application's hooks into the text of a problem. */

/** The text changes at most this often, because every change is logged and failures come in bursts. */
const UPDATE_MS = 10_000;
/** Without further calls, a failure is forgotten after this long. */
const FORGET_MS = 5 * 60_000;
const DETAIL_LENGTH_MAX = 600;

export class HookHealth {
  readonly #changed: () => void;
  #problem: string | undefined;
  #updatedAtMs = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(changed: () => void) {
    this.#changed = changed;
  }

  /** A recent failure, unless a call has succeeded since. */
  get problem(): string | undefined {
    return this.#problem;
  }

  failed(detail: string): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.answered(), FORGET_MS).unref();
    if (this.#problem !== undefined && performance.now() < this.#updatedAtMs + UPDATE_MS) return;
    this.#problem = detail.slice(0, DETAIL_LENGTH_MAX);
    this.#updatedAtMs = performance.now();
    this.#changed();
  }

  answered(): void {
    if (this.#problem === undefined) return;
    this.close();
    this.#problem = undefined;
    this.#changed();
  }

  close(): void {
    clearTimeout(this.#timer);
  }
}
