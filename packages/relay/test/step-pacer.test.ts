import { encodeFrame } from "@yarrow/protocol";
import type { Message } from "@yarrow/protocol";
import { describe, expect, it } from "vitest";
import { GOLDEN } from "@yarrow/protocol/test/golden.ts";
import { StepPacer } from "../src/step-pacer.ts";

type Input = Parameters<StepPacer["delayOf"]>[0];

function frame(session: number, ...bytes: number[]): Input {
  return { type: "session-frame", session, bytes: Uint8Array.from(bytes) };
}

function edit(session: number): Input {
  return frame(session, 0, 2, 2, 0, 0);
}

function fromPeer(...types: Message["type"][]): Input {
  return { type: "link-frame", link: 1, bytes: encodeFrame(types.map((type) => Buffer.from(GOLDEN[type], "hex"))) };
}

/** Takes a sample every 250 ms until time 100. `utilizationOf` gets the interval in force and the sample's number. */
function simulate(samples: number, utilizationOf: (intervalMs: number, sample: number) => number) {
  const thread = { idleMs: 0 };
  const pacer = new StepPacer(() => thread.idleMs);
  const intervals = [0];
  pacer.stepped(100 - 250 * samples);
  for (let sample = 1; sample <= samples; sample++) {
    const now = 100 - 250 * (samples - sample);
    thread.idleMs += 250 * (1 - utilizationOf(intervals.at(-1), sample));
    pacer.stepped(now);
    intervals.push(pacer.delayOf(frame(1, 1, 1, 0), now));
  }
  return { pacer, thread, intervals };
}

function pacerAt(utilization: number): StepPacer {
  return simulate(10, () => utilization).pacer;
}

describe("StepPacer", () => {
  it.each([
    { utilization: 0, now: 101, delayMs: 0 },
    { utilization: 0.74, now: 101, delayMs: 0 },
    { utilization: 0.76, now: 101, delayMs: 5 },
    { utilization: 1, now: 100, delayMs: 6 },
    { utilization: 1, now: 106, delayMs: 0 },
    { utilization: 1, now: 150, delayMs: 0 },
  ])("[FAIR9] at utilization $utilization, an edit at $now waits $delayMs ms", ({ utilization, now, delayMs }) => {
    expect(pacerAt(utilization).delayOf(edit(1), now)).toBe(delayMs);
  });

  it("[FAIR9] finds a steady interval although pacing makes the peer less busy", () => {
    const { intervals } = simulate(8, (intervalMs) => 0.88 - 0.1 * intervalMs);
    expect(intervals).toEqual([0, 1, 2, 2, 2, 2, 2, 2, 2]);
  });

  it("[FAIR9] hardly reacts to a moment of work", () => {
    expect(simulate(4, (_, sample) => (sample === 2 ? 1 : 0.3)).intervals).toEqual([0, 0, 1, 0, 0]);
  });

  it.each<[string, Input, number]>([
    ["awareness", frame(1, 1, 1, 0), 4],
    ["gossip", fromPeer("broadcast", "have", "presence"), 4],
    ["a SyncStep1", frame(1, 0, 0, 1, 0), 0],
    ["a SyncStep2", frame(1, 0, 1, 2, 0, 0), 0],
    ["a large edit", frame(1, 0, 2, ...new Uint8Array(32 * 1024)), 0],
    ["an edit from inside the process", { type: "edit", subscriber: 1, update: Uint8Array.of(0, 0), principal: "" }, 0],
    ["a closed session", { type: "session-closed", session: 1, abnormal: false }, 0],
    ["a request for a replica acknowledgement", fromPeer("broadcast", "cover-ask"), 0],
    ["a replica acknowledgement", fromPeer("acknowledge", "presence"), 0],
    ["anti-entropy", fromPeer("documents"), 0],
    ["an empty frame from a peer", fromPeer(), 0],
    ["a truncated frame from a peer", { type: "link-frame", link: 1, bytes: Uint8Array.of(9, 6) }, 0],
  ])("[FAIR9] on a busy peer, decides how long %s waits", (_, event, delayMs) => {
    expect(pacerAt(1).delayOf(event, 102)).toBe(delayMs);
  });

  it("[FAIR9] stops pacing after the writers have stopped", () => {
    const { pacer, thread } = simulate(10, () => 1);
    expect(pacer.delayOf(edit(1), 101)).toBe(5);
    thread.idleMs += 1_500;
    expect(pacer.delayOf(edit(2), 1_600)).toBe(0);
    pacer.stepped(1_601);
    expect(pacer.delayOf(edit(3), 1_601)).toBe(0);
  });

  it("[FAIR9] delays neither edits nor awareness on a peer with spare capacity, however many sessions write", () => {
    const { pacer, thread } = simulate(10, () => 0.5);
    for (let now = 101; now < 3_000; now++) {
      thread.idleMs += 0.5;
      expect(pacer.delayOf(edit(now), now)).toBe(0);
      expect(pacer.delayOf(frame(now, 1, 1, 0), now)).toBe(0);
      pacer.stepped(now);
    }
  });

  it("[FAIR9] does not delay the further writes of programs that await each write, however many there are", () => {
    const pacer = pacerAt(1);
    const programs = Array.from({ length: 100 }, (_, index) => 1_000 + index);
    for (const session of programs) pacer.delayOf(edit(session), 101);
    for (let now = 112; now < 2_000; now += 3) {
      pacer.stepped(now);
      expect(programs.filter((session) => pacer.delayOf(edit(session), now + 1) > 0)).toEqual([]);
    }
    expect(pacer.delayOf(edit(1), 2_000)).toBeGreaterThan(0);
  });
});
