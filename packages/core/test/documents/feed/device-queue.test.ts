/** The order and the shares of the queue of devices, on a main thread whose time the test decides. */
import { describe, expect, it } from "vitest";
import { createCounters } from "../../../src/base/monitoring/counters.ts";
import { Problems } from "../../../src/base/monitoring/problems.ts";
import { DeviceQueue } from "../../../src/documents/feed/device-queue.ts";
import { LATE_LASTING_MS, LATE_TURN_MS, LOAD_MEMORY_MS, ON_TIME_MS } from "../../../src/documents/feed/feed-limits.ts";
import { ACCEPTING_MS_MAX, POLL_BURST_MS, ROUND_MS_MAX } from "../../../src/documents/feed/feed-limits.ts";
import { WaitingDevices } from "../../../src/documents/feed/waiting-devices.ts";

const [SHOP, OFFICE] = [{}, {}];

class Thread {
  now = 1_000;
  idle = 1_000;
  readonly used = { poll: 0, transfer: 0 };
  longestIterationMs = 0;
  readonly #soon = [];
  readonly #timers = [];
  readonly queue = new DeviceQueue({
    nowMs: () => this.now,
    idleMs: () => this.idle,
    soon: (callback) => this.#soon.push(callback),
    after: (callback, delayMs) => this.#timers.push({ callback, dueMs: this.now + delayMs }),
  });

  /** Devices that always want another turn of 1 ms. */
  crowd(kind, count) {
    for (let user = 0; user < count; user++) {
      const ask = () =>
        this.queue.whenTurn(kind, [SHOP, "a/", `${user}`])(() => {
          this.now++;
          this.used[kind]++;
          ask();
        });
      ask();
    }
  }

  /** Each iteration of the event loop has `otherMs` of work for writers. */
  run(durationMs, otherMs = 0) {
    for (const endMs = this.now + durationMs; this.now < endMs;) {
      const waitMs = otherMs > 0 || this.#soon.length > 0 ? 0 : (this.#timers[0]?.dueMs ?? endMs) - this.now;
      this.idle += waitMs;
      this.now += waitMs + otherMs;
      while (this.#timers[0]?.dueMs <= this.now) this.#timers.shift().callback();
      const beganMs = this.now;
      for (const callback of this.#soon.splice(0)) callback();
      this.longestIterationMs = Math.max(this.longestIterationMs, this.now - beganMs);
    }
  }

  /** The share of the next ten seconds that each kind gets, once the savings are used up. */
  shares(otherMs) {
    this.run(10 * POLL_BURST_MS, otherMs);
    const { poll, transfer } = this.used;
    this.run(10_000, otherMs);
    return { poll: (this.used.poll - poll) / 10_000, transfer: (this.used.transfer - transfer) / 10_000 };
  }
}

describe("the queue of devices", () => {
  it("[DEV1] lets spaces, then prefixes, then users take turns", () => {
    const thread = new Thread();
    const order = [];
    const ask = (label, ...lane) => thread.queue.whenTurn("poll", lane)(() => order.push(label));
    for (const label of ["ann 1", "ann 2", "ann 3"]) ask(label, SHOP, "a/", "ann");
    ask("bob", SHOP, "a/", "bob");
    const cancel = ask("left", SHOP, "c/", "eve");
    ask("other prefix", SHOP, "b/", "ann");
    ask("other space", OFFICE, "a/", "ann");
    cancel();
    thread.run(10);
    expect(order).toEqual(["ann 1", "other space", "other prefix", "bob", "ann 2", "ann 3"]);
    expect(thread.queue.size).toBe(0);
  });

  it.each([
    { kinds: ["transfer"], otherMs: 0, poll: [0, 0], transfer: [0.99, 1.01] },
    { kinds: ["poll"], otherMs: 0, poll: [0.3, 0.4], transfer: [0, 0] },
    { kinds: ["poll", "transfer"], otherMs: 0, poll: [0.3, 0.4], transfer: [0.6, 0.7] },
    { kinds: ["transfer"], otherMs: 0.5, poll: [0, 0], transfer: [0.24, 0.26] },
    { kinds: ["poll"], otherMs: 0.5, poll: [0.04, 0.06], transfer: [0, 0] },
    { kinds: ["poll", "transfer"], otherMs: 50, poll: [0.02, 0.06], transfer: [0.02, 0.06] },
  ])(
    "[DEV1] gives $kinds their share beside $otherMs ms of writes in each iteration",
    ({ kinds, otherMs, ...ranges }) => {
      const thread = new Thread();
      for (const kind of kinds) thread.crowd(kind, 100);
      for (const [kind, share] of Object.entries(thread.shares(otherMs))) {
        expect(share, kind).toBeGreaterThanOrEqual(ranges[kind][0]);
        expect(share, kind).toBeLessThanOrEqual(ranges[kind][1]);
      }
      expect(thread.longestIterationMs).toBeLessThanOrEqual(ROUND_MS_MAX + 1);
    },
  );

  it("[DEV1] stands back while connections arrive, but not for long", () => {
    const thread = new Thread();
    thread.crowd("transfer", 100);
    const accept = (count) => {
      for (let left = count; left > 0; left--) {
        thread.queue.noteConnection();
        thread.run(1, 1);
      }
      return thread.used.transfer;
    };
    expect(accept(ACCEPTING_MS_MAX)).toBe(0);
    expect(accept(2)).toBe(ROUND_MS_MAX);
  });

  it("[DEV2] never pauses while there is time to spare, and counts as loaded only while polls take much of it", () => {
    const thread = new Thread();
    const answer = (count) => {
      const beganMs = thread.now;
      let lastMs;
      for (let user = 0; user < count; user++)
        thread.queue.whenTurn("poll", [SHOP, "a/", `${user}`])(() => (lastMs = ++thread.now));
      thread.run(3_000);
      return lastMs - beganMs;
    };
    expect([answer(150), answer(150), thread.queue.isLoaded]).toEqual([150, 150, false]);
    expect([answer(200), thread.queue.isLoaded]).toEqual([200, true]);
    expect(answer(500)).toBeGreaterThan(500);
    thread.run(LOAD_MEMORY_MS);
    expect(thread.queue.isLoaded).toBe(false);
  });
});

it("[DEV7] counts the waiting devices and their delay, and reports a problem only if they stay late", () => {
  let nowMs = 0;
  const counters = createCounters();
  const problems = new Problems(() => {});
  const devices = new WaitingDevices(counters, problems, () => nowMs);
  const waitFor = (delayMs) => {
    const end = devices.whenTurn("poll", { prefix: "a/", user: "ann" })(() => {});
    expect(counters.devicesWaiting).toBe(1);
    nowMs += delayMs;
    end();
    return problems.all.map(({ part }) => part);
  };
  const lateTurns = LATE_LASTING_MS / LATE_TURN_MS;
  for (let turn = 0; turn < lateTurns; turn++) expect(waitFor(LATE_TURN_MS)).toEqual([]);
  expect(counters).toMatchObject({ devicesWaiting: 0, deviceTurns: lateTurns, deviceDelayMsTotal: LATE_LASTING_MS });
  nowMs += ON_TIME_MS;
  for (let turn = 0; turn < lateTurns; turn++) expect(waitFor(LATE_TURN_MS)).toEqual([]);
  expect(waitFor(LATE_TURN_MS - 1)).toEqual([]);
  expect(waitFor(LATE_TURN_MS)).toEqual(["devices"]);
  problems.close();
});
