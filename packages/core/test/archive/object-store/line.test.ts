/** When an attempt is late, and when a transfer may begin. The clock is simulated. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Line } from "../../../src/archive/object-store/line.ts";

const ANSWER_MS = 3_000;
const KIB = 1024;
const MIB = 1024 * KIB;
/** The time that 128 kbit/s need, with a tenth for overhead. */
const slowestMs = (bytes) => (1.1 * bytes) / 16;

let line;
beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "performance"] });
  line = new Line(ANSWER_MS);
});
afterEach(() => vi.useRealTimers());

function begin({ bytes, isFirst = true } = {}) {
  const seen = { isLate: false, probes: 0 };
  const upload = bytes && { bytes, probe: () => seen.probes++ };
  return Object.assign(seen, line.begin({ answerMs: ANSWER_MS, isFirst, upload, onLate: () => (seen.isLate = true) }));
}

/** Delivers so many bytes each second, and returns the seconds until the attempt is late. */
function deliver(attempt, bytesPerSecond, secondsMax) {
  let seconds = 0;
  for (; seconds < secondsMax && !attempt.isLate; seconds++) {
    vi.advanceTimersByTime(1_000);
    if (bytesPerSecond > 0) attempt.received(bytesPerSecond);
  }
  return attempt.isLate ? seconds : undefined;
}

function answerAtOnce() {
  const probe = begin();
  probe.answered(0);
  probe.end();
}

test("[ARC90] a request without an answer is late after the base timeout", () => {
  expect(deliver(begin(), 0, 60)).toBe(3);
});

test("[ARC90] each handshake of a new connection gives the answer its whole time again", () => {
  const request = begin();
  for (const handshakeSeconds of [2, 2]) {
    expect(deliver(request, 0, handshakeSeconds)).toBeUndefined();
    request.connected();
  }
  expect(deliver(request, 0, 60)).toBe(3);
});

test.each([
  { bytesPerSecond: 2_000, lateAfter: undefined },
  { bytesPerSecond: 100, lateAfter: 17 },
  { bytesPerSecond: 0, lateAfter: 15 },
])("[ARC94] a download at $bytesPerSecond bytes per second is late after $lateAfter s", (row) => {
  const download = begin();
  download.answered(8 * MIB);
  expect(deliver(download, row.bytesPerSecond, 4_000)).toBe(row.lateAfter);
});

test("[ARC94] an upload gets the time of the slowest line, and no more than a bound", () => {
  const upload = begin({ bytes: 8 * MIB });
  vi.advanceTimersByTime(slowestMs(8 * MIB));
  expect(upload.isLate).toBe(false);
  vi.advanceTimersByTime(3 * 60_000);
  expect(upload.isLate).toBe(true);
});

test("[ARC94] the speed that worked is remembered until an upload is late", () => {
  line.uploaded(8 * MIB, 67_000);
  const similar = begin({ bytes: 8 * MIB });
  answerAtOnce();
  expect(deliver(similar, 0, 600)).toBe(272);
  line.uploaded(8 * MIB, 100);
  expect(deliver(begin({ bytes: 8 * MIB }), 0, 600)).toBe(12);
  line.uploaded(KIB, 0.1);
  expect(deliver(begin({ bytes: 8 * MIB, isFirst: false }), 0, 600)).toBeUndefined();
});

test("[ARC94] uploads that share the slowest line are not late", () => {
  const uploads = [8 * MIB, 8 * MIB, 8 * MIB].map((bytes) => begin({ bytes }));
  vi.advanceTimersByTime(slowestMs(24 * MIB));
  expect(uploads.map(({ isLate }) => isLate)).toEqual([false, false, false]);
});

test("[ARC94] a request waits ten times as long while an upload or a download fills the line", () => {
  const upload = begin({ bytes: 8 * MIB });
  expect(deliver(begin(), 0, 60)).toBeOneOf([30, 31]);
  upload.end();
  const download = begin();
  download.answered(8 * MIB);
  const waiting = begin();
  deliver(download, 16_000, 15);
  expect(waiting.isLate).toBe(false);
  deliver(download, 16_000, 15);
  expect(waiting.isLate).toBe(true);
});

test("[ARC95] probes tell a slow upload from a silent store, and a fast upload needs none", () => {
  const upload = begin({ bytes: 8 * MIB });
  vi.advanceTimersByTime(4_000);
  expect(upload.probes).toBe(0);
  for (let probes = 1; probes <= 20; probes++) {
    while (upload.probes < probes && !upload.isLate) vi.advanceTimersByTime(100);
    answerAtOnce();
  }
  expect([upload.isLate, line.isSilent]).toEqual([false, false]);
  vi.advanceTimersByTime(19_000);
  expect([upload.isLate, line.isSilent]).toEqual([false, true]);
});

test("[ARC95] an upload is repeated once when an outage ends, but not after a late answer", () => {
  const first = begin({ bytes: 8 * MIB });
  const queued = begin();
  vi.advanceTimersByTime(25_000);
  queued.answered(0);
  queued.end();
  expect(first.isLate).toBe(false);
  vi.advanceTimersByTime(25_000);
  answerAtOnce();
  expect(first.isLate).toBe(true);
  const second = begin({ bytes: 8 * MIB, isFirst: false });
  vi.advanceTimersByTime(25_000);
  answerAtOnce();
  expect(second.isLate).toBe(false);
});

/** Queues transfers, and returns a function that lets the running ones finish after a time and counts them. */
function queue(count, bytes, direction = "down") {
  const running = [];
  for (let index = 0; index < count; index++) {
    void line.admit(direction, bytes, () => new Promise((resolve) => running.push(resolve)));
  }
  return async (ms) => {
    await new Promise(setImmediate);
    vi.advanceTimersByTime(ms);
    return running.splice(0).map((finish) => finish()).length;
  };
}

test.each([
  { roundMs: 50, rounds: [2, 2, 4, 8, 16, 31] },
  { roundMs: 30_000, rounds: [2, 2, 2, 2, 2, 2] },
])("[ARC96] transfers that take $roundMs ms run in rounds of $rounds", async ({ roundMs, rounds }) => {
  const round = queue(100, 256 * KIB);
  const counted = [];
  while (counted.length < rounds.length) counted.push(await round(roundMs));
  expect(counted).toEqual(rounds);
});

test("[ARC96] a transfer does not wait for much larger ones, and a caller can leave the queue", async () => {
  queue(10, 8 * MIB, "up");
  expect(await queue(1, 200 * KIB, "up")(0)).toBe(1);
  expect(await queue(1, KIB, "up")(0)).toBe(1);
  const left = new AbortController();
  const waiting = line.admit("up", 8 * MIB, async () => "sent", left.signal);
  left.abort(new Error("enough"));
  await expect(waiting).rejects.toThrow("enough");
});
