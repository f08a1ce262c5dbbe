/** What instants mean, and what counts as old, where the clock of the machine was wrong. */
import { describe, expect, it } from "vitest";
import { createClock } from "../../../src/base/time/clock.ts";
import { ArrivalTimes } from "../../../src/features/history/arrival-times.ts";
import type { ClockGap } from "../../../src/store/metadata/clock-gap-row.ts";

const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000];
const START = 1_000 * DAY;

/** A machine whose clock can be set, a store that only knows when something arrived, and a peer that starts again. */
function setUp() {
  const machine = { wallMs: START, steadyMs: 5 };
  const arrivals: number[] = [];
  let gap: ClockGap | undefined;
  const store = {
    lastArrivalThrough: (ms: number): number => arrivals.findLast((arrivedMs) => arrivedMs <= ms) ?? 0,
    readClockGap: () => gap,
    writeClockGap: (found: ClockGap) => void (gap = found),
  };
  const begin = () => {
    const clock = createClock({ wall: () => machine.wallMs, steady: () => machine.steadyMs });
    clock.startAfter(arrivals.at(-1) ?? 0);
    return { clock, times: new ArrivalTimes(clock, store) };
  };
  let peer = begin();
  return {
    machine,
    pass: (ms: number): void => {
      machine.wallMs += ms;
      machine.steadyMs += ms;
      peer.clock();
    },
    write: (): number => arrivals[arrivals.push(peer.clock()) - 1]!,
    restart: (): void => void (peer = begin()),
    locate: (moment: Parameters<ArrivalTimes["locate"]>[0]) => peer.times.locate(moment),
    olderThan: (ageMs: number): number => peer.times.olderThan(ageMs),
  };
}

describe("[HIS16] an instant", () => {
  it("is what it says while the clock is right", () => {
    const { pass, locate } = setUp();
    pass(HOUR);
    expect(locate({ agoMs: MINUTE })).toEqual({ timeMs: START + HOUR - MINUTE });
    expect(locate({ atMs: START })).toEqual({ timeMs: START });
  });

  it.each(["set right while the peer runs", "set right while it is stopped"])(
    "is found, or is in doubt, after a clock that was ahead was %s",
    (how) => {
      const { machine, pass, write, restart, locate } = setUp();
      const before = write();
      pass(HOUR);
      machine.wallMs += 10 * HOUR;
      const wrong = write();
      pass(MINUTE);
      machine.wallMs -= 10 * HOUR;
      if (how.includes("stopped")) restart();
      // The peer looks at the clock all the time.
      pass(1);
      const back = machine.wallMs;
      pass(HOUR);
      const newest = write();
      pass(1_000);
      expect(newest).toBeGreaterThan(wrong);
      // A second ago is behind the newest, and half an hour ago before it and behind the wrong one.
      expect(locate({ agoMs: 1_000 }).timeMs).toBeGreaterThanOrEqual(newest);
      const { timeMs } = locate({ agoMs: 30 * MINUTE });
      expect(timeMs > wrong && timeMs < newest).toBe(true);
      // Before all of that nothing is in doubt.
      expect(locate({ atMs: before })).toEqual({ timeMs: before });
      expect(locate({ agoMs: 3 * HOUR })).toEqual({ timeMs: machine.wallMs - 3 * HOUR });
      // In the middle of it, and of the time since, the newest may or may not be meant.
      expect(locate({ agoMs: HOUR + 30_000 }).orUntilMs).toBeGreaterThanOrEqual(wrong);
      expect(locate({ atMs: back + 30 * MINUTE }).orUntilMs).toBeGreaterThan(wrong);
      expect(locate({ atMs: machine.wallMs }).orUntilMs).toBeGreaterThanOrEqual(newest);
      // Only the history tells such a time.
      expect(locate({ atMs: newest })).toEqual({ timeMs: newest });
    },
  );

  it("is what it says again once the clock has caught up", () => {
    const { machine, pass, write, restart, locate } = setUp();
    machine.wallMs += HOUR;
    write();
    machine.wallMs -= HOUR;
    restart();
    machine.wallMs += 2 * HOUR;
    restart();
    pass(MINUTE);
    expect(locate({ atMs: machine.wallMs - 1_000 })).toEqual({ timeMs: machine.wallMs - 1_000 });
    expect(locate({ atMs: START + MINUTE }).orUntilMs).toBeDefined();
  });
});

describe("a change from a minute ago", () => {
  it("is not a day old because the clock leaps ahead, until that has held for a day", () => {
    const { machine, pass, write, olderThan } = setUp();
    const arrived = write();
    pass(MINUTE);
    machine.wallMs += 30 * DAY;
    pass(HOUR);
    expect(olderThan(DAY)).toBeLessThan(arrived);
    pass(DAY);
    expect(olderThan(DAY)).toBeGreaterThan(arrived);
  });

  it.each([false, true])("is never aged by an earlier clock jump (restarted: %s)", (anew) => {
    const { machine, pass, write, restart, olderThan } = setUp();
    const arrived = write();
    pass(MINUTE);
    machine.wallMs += 3_000 * DAY;
    const wrong = write();
    pass(MINUTE);
    machine.wallMs -= 3_000 * DAY;
    if (anew) restart();
    pass(29 * DAY);
    expect(olderThan(30 * DAY)).toBeLessThan(arrived);
    pass(2 * DAY);
    const cutoff = olderThan(30 * DAY);
    expect(cutoff > arrived && cutoff > wrong).toBe(true);
    expect(cutoff).toBeLessThan(write() - 29 * DAY);
  });

  it("is kept for a day more after the peer was stopped for long", () => {
    const { machine, pass, write, restart, olderThan } = setUp();
    const arrived = write();
    machine.wallMs += 30 * DAY;
    restart();
    pass(HOUR);
    expect(olderThan(DAY)).toBeLessThan(arrived);
    pass(DAY);
    expect(olderThan(DAY)).toBeGreaterThan(arrived);
  });
});
