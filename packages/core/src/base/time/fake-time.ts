/**
 * Follows an application's fake timers, for a wait that either they or the real ones may end. While `performance.now` is
 * the real one, nothing is skipped and no timer is set.
 */
import { REAL_CLOCK, globalClock, performance } from "./performance.ts";

export class FakeTime {
  #skippedMs = 0;
  #last: { readonly clock: unknown; readonly fakeMs: number; readonly realMs: number } | undefined;
  #cancel: (() => void) | undefined;

  /** How far the fake clock has run ahead of the real one in all. Installing or removing it skips nothing. */
  skippedMs(): number {
    const [last, clock] = [this.#last, globalClock()];
    const now =
      clock === REAL_CLOCK ? undefined : { clock, fakeMs: globalThis.performance.now(), realMs: performance.now() };
    if (now !== undefined && last !== undefined && last.clock === clock)
      this.#skippedMs += Math.max(0, now.fakeMs - last.fakeMs - (now.realMs - last.realMs));
    this.#last = now;
    return this.#skippedMs;
  }

  /** Sets the fake timer, in place of an earlier one. */
  after(ms: number, run: () => void): void {
    this.clear();
    // The time that passes from here on must count, even if no reading has been taken of this clock yet.
    this.skippedMs();
    if (this.#last === undefined) return;
    const [timer, { clearTimeout }] = [setTimeout(run, ms), globalThis];
    this.#cancel = () => clearTimeout(timer);
  }

  clear(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }
}
