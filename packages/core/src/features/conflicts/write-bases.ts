/**
 * Remembers the states that devices have made their writes on, until the search. After the history window, only such a
 * state still says which field an edit has changed, and what that field had before.
 */
import { Cache } from "../../base/caches/cache.ts";
import { performance } from "../../base/time/performance.ts";
import { BASES_BYTES_MAX, BASES_MAX, BASE_IDLE_MS } from "./limits.ts";

export class WriteBases {
  /** It shares no budget, because another space's writes must not remove a base before its search. */
  readonly #entries = new Cache<string, { readonly bases: readonly Uint8Array[]; readonly atMs: number }>({
    sizeMax: BASES_BYTES_MAX,
  });
  readonly #isDue: (name: string) => boolean;

  constructor(isDue: (name: string) => boolean) {
    this.#isDue = isDue;
  }

  of(name: string): readonly Uint8Array[] {
    return this.#entries.peek(name)?.bases ?? [];
  }

  add(name: string, base: Uint8Array): void {
    // The first of a device's writes has the oldest values.
    const bases = [...(this.#isDue(name) ? this.of(name).slice(0, BASES_MAX - 1) : this.of(name).slice(-1)), base];
    const nowMs = performance.now();
    const bytes = bases.reduce((sum, { length }) => sum + length, 0);
    this.#entries.set(name, { bases, atMs: nowMs }, bytes);
    this.#entries.deleteWhile((oldest, { atMs }) => nowMs - atMs >= BASE_IDLE_MS && !this.#isDue(oldest));
  }
}
