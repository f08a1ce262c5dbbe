/**
 * The peer's monotonic clock. Updates are stored with their arrival time, and history is queried by that time, so it
 * must never go backwards, even across a restart.
 *
 * 1. The clock advances at the rate of real time, whatever happens to the system clock.
 * 2. If the system clock jumps ahead, this clock follows immediately. The system clock was set, or the machine slept,
 *    which the steady clock does not count.
 * 3. If the system clock jumps back, this clock stays ahead until the system clock catches up.
 * 4. A forward jump may be a mistake that is corrected a minute later. It does not count towards the age of data until
 *    a day of real time has passed, so a wrong clock cannot make retention remove data early.
 */
import { performance } from "./performance.ts";

/** The difference between the peer's clock and the system clock. */
interface Disagreement {
  /** How far the peer's clock is ahead. */
  readonly aheadMs: number;
  /** When the difference was noticed, by the system clock. */
  readonly sinceMs: number;
}

export interface Clock {
  /** Whole milliseconds since 1970. */
  (): number;
  /** Returns the system clock's time. */
  wall(): number;
  /**
   * Advances the clock to `ms`, the last time stored before this process started, if that is later. Returns how far it
   * advanced.
   */
  startAfter(ms: number): number;
  /** Undefined while the two clocks agree. */
  disagreement(): Disagreement | undefined;
  /** The sum of recent forward jumps, which are not trusted yet (invariant 4). */
  doubtMs(): number;
}

export interface ClockSources {
  /** Milliseconds since 1970. It jumps when the system clock is set. */
  readonly wall: () => number;
  /** Milliseconds since an arbitrary moment. It never jumps. */
  readonly steady: () => number;
}

/** Smaller differences are normal clock adjustments. */
const DISAGREEMENT_MS = 1_000;
const LEAP_MS = 60_000;
/** A forward jump is trusted after this much real time. */
const TRUSTED_AFTER_MS = 24 * 60 * 60 * 1000;

const MACHINE: ClockSources = { wall: () => Date.now(), steady: () => performance.now() };

export function createClock({ wall, steady }: ClockSources = MACHINE): Clock {
  let startedMs = wall() - steady();
  let behindSinceMs: number | undefined;
  let leaps: { readonly ms: number; readonly trustedAt: number }[] = [];
  const leapt = (ms: number): void => {
    if (ms >= LEAP_MS) leaps.push({ ms, trustedAt: steady() + TRUSTED_AFTER_MS });
  };
  const now = (): number => {
    const [wallMs, steadyMs] = [wall(), steady()];
    const leapMs = wallMs - steadyMs - startedMs;
    if (leapMs > -DISAGREEMENT_MS) behindSinceMs = undefined;
    else behindSinceMs ??= wallMs;
    if (leapMs > 0) {
      startedMs += leapMs;
      leapt(leapMs);
    }
    return Math.floor(startedMs + steadyMs);
  };
  const startAfter = (ms: number): number => {
    const aheadMs = ms - now();
    if (aheadMs > 0) startedMs += aheadMs;
    else if (ms > 0) leapt(-aheadMs);
    return Math.max(0, aheadMs);
  };
  const disagreement = (): Disagreement | undefined => {
    const aheadMs = now() - wall();
    return behindSinceMs === undefined ? undefined : { aheadMs, sinceMs: behindSinceMs };
  };
  const doubtMs = (): number => {
    const steadyMs = steady();
    leaps = leaps.filter(({ trustedAt }) => trustedAt > steadyMs);
    return leaps.reduce((sum, { ms }) => sum + ms, 0);
  };
  return Object.assign(now, { wall, startAfter, disagreement, doubtMs });
}
