/**
 * Remembers the states that devices have made their writes on, until the search. After the history window, only such a
 * state still says which field an edit has changed, and what that field had before.
 */
import { performance } from "../../base/performance.ts";
import { BASES_BYTES_MAX, BASES_MAX, BASE_IDLE_MS } from "./limits.ts";

export class WriteBases {
  /** The least recently written come first. */
  readonly #entries = new Map<string, { readonly bases: readonly Uint8Array[]; readonly atMs: number }>();
  readonly #isDue: (name: string) => boolean;
  #bytes = 0;

  constructor(isDue: (name: string) => boolean) {
    this.#isDue = isDue;
  }

  of(name: string): readonly Uint8Array[] {
    return this.#entries.get(name)?.bases ?? [];
  }

  add(name: string, base: Uint8Array): void {
    // The first of a device's writes has the oldest values.
    const bases = [...(this.#isDue(name) ? this.of(name).slice(0, BASES_MAX - 1) : this.of(name).slice(-1)), base];
    const nowMs = performance.now();
    this.#forget(name);
    this.#entries.set(name, { bases, atMs: nowMs });
    for (const { length } of bases) this.#bytes += length;
    for (const [oldest, { atMs }] of this.#entries) {
      if (this.#bytes <= BASES_BYTES_MAX && (nowMs - atMs < BASE_IDLE_MS || this.#isDue(oldest))) break;
      this.#forget(oldest);
    }
  }

  #forget(name: string): void {
    for (const { length } of this.of(name)) this.#bytes -= length;
    this.#entries.delete(name);
  }
}
