import { describe, expect, it, vi } from "vitest";
import { createCounters } from "../../src/base/monitoring/counters.ts";
import type { Batch } from "../../src/engine/loop.ts";
import { Loop } from "../../src/engine/loop.ts";
import type { LogLine } from "../../src/base/monitoring/log.ts";
import { LOOP_BLOCKED_MS } from "../../src/base/limits.ts";
import { Watchdog } from "../../src/engine/watchdog.ts";

const SAMPLE_MS = 50;
const BLOCKED_MS = LOOP_BLOCKED_MS + 100;

function block(ms: number): void {
  const endsAt = performance.now() + ms;
  while (performance.now() < endsAt);
}

function createRig() {
  const lines: LogLine[] = [];
  const counters = createCounters();
  const disk = { commitMs: 0 };
  const watchdog = new Watchdog({ counters, commitMs: () => disk.commitMs, log: (line) => lines.push(line) });
  return { lines, counters, disk, watchdog };
}

function batch(stepMs: number, performMs: number, rest: Partial<Batch> = {}): Batch {
  return { events: [], effects: [], stepMs, performMs, ...rest };
}

const frame = { type: "session-frame", session: 1, bytes: new Uint8Array(1) } as const;
const deliver = { type: "deliver", name: "large", incarnation: 1, update: new Uint8Array(1), writers: [] } as const;

describe("the watchdog", () => {
  it("[OPS6] says which events of which document held the loop, and in which part of the turn", () => {
    const { lines, counters, disk, watchdog } = createRig();
    watchdog.batch(batch(150, 1, { events: [{ type: "detach", subscriber: 1 }] }));
    disk.commitMs = 60;
    watchdog.batch(batch(300, 40, { events: [frame, { type: "detach", subscriber: 1 }, frame], effects: [deliver] }));
    watchdog.batch(batch(120, 1));
    watchdog.windowEnded(345);
    expect(lines).toEqual([
      {
        level: "warn",
        message: "the event loop was blocked",
        fields: {
          ms: 345,
          heldBy: "2 session-frame, 1 detach",
          document: "large",
          stepMs: 240,
          commitMs: 60,
          performMs: 40,
        },
      },
    ]);
    expect(counters).toMatchObject({ loopBlocked: 1, heldMs: { step: 240, commit: 60, perform: 40, elsewhere: 0 } });
  });

  it("[OPS6] does not blame a batch for what something else did, nor one of another window", () => {
    const { lines, counters, watchdog } = createRig();
    watchdog.batch(batch(500, 0, { effects: [deliver, { ...deliver, name: "another" }] }));
    watchdog.windowEnded(510);
    watchdog.batch(batch(110, 0));
    watchdog.windowEnded(400);
    watchdog.windowEnded(200);
    expect(lines.map(({ fields }) => [fields["heldBy"], fields["document"]])).toEqual([
      ["a deadline", undefined],
      [expect.stringContaining("outside the engine"), undefined],
    ]);
    expect(counters).toMatchObject({ loopBlocked: 2, heldMs: { step: 500, elsewhere: 400 } });
  });

  it("[OPS6] receives the durations of the step and its effects from the loop", () => {
    const batches: Batch[] = [];
    const loop = new Loop({
      engine: { step: () => (block(12), [deliver]), nextDeadline: () => Infinity },
      syncs: { isBusy: false, turn: (step) => step(), attach() {}, detach() {}, maintain() {}, finishNow() {} },
      flush: () => undefined,
      clock: () => performance.now(),
      perform: () => block(6),
      onBatch: () => block(6),
      watch: (one) => batches.push(one),
      onFailed: (error) => {
        throw error;
      },
    });
    loop.submit({ type: "detach", subscriber: 1 });
    loop.runNow();
    loop.stop();
    const [only] = batches;
    expect(only).toMatchObject({ events: [{ type: "detach" }], effects: [deliver] });
    expect(only!.stepMs).toBeGreaterThanOrEqual(12);
    expect(only!.performMs).toBeGreaterThanOrEqual(12);
  });
});

it("reports no loop delay while timers are on time, and a block with its length", () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  let nowMs = 0;
  vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  const sample = (times, lateMs = 0) => {
    for (let count = 0; count < times; count++) {
      nowMs += SAMPLE_MS + lateMs;
      vi.advanceTimersByTime(SAMPLE_MS);
    }
  };
  const counters = createCounters();
  const blocked: number[] = [];
  const log = ({ fields }) => void blocked.push(fields.ms);
  const stop = new Watchdog({ counters, commitMs: () => 0, log }).start(5 * SAMPLE_MS);
  counters.loopDelayP50Ms = Number.POSITIVE_INFINITY;
  sample(5);
  expect([counters.loopDelayP50Ms, counters.loopLooks, blocked]).toEqual([expect.closeTo(0), 5, []]);
  sample(1, BLOCKED_MS);
  stop();
  expect([counters.loopLooks, counters.loopDelayTotalMs, blocked]).toEqual([
    6,
    expect.closeTo(BLOCKED_MS, -1),
    [expect.closeTo(BLOCKED_MS, -1)],
  ]);
});
