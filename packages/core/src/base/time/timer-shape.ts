import { clearTimeout, setTimeout } from "node:timers";

/**
 * Gives Node's timer objects their final hidden class. Call it before any code that sets timers has become hot.
 *
 * The first timer with a fractional delay, from any module, makes V8 replace that class. V8 can then fail to optimize each
 * function that has met the old one, and tries again without end, which takes most of a core.
 */
export function settleTimerShape(): void {
  clearTimeout(setTimeout(() => {}, 1.5));
}
