import { encodeFrame } from "@yarrow/protocol";
import type { Message } from "@yarrow/protocol";
import { describe, expect, it } from "vitest";
import { GOLDEN } from "../../protocol/test/golden.ts";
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

/** Sessions 1 to `writers` have edited at time 0, and the last step began at time 100. */
function pacerWith(writers: number): StepPacer {
  const pacer = new StepPacer();
  for (let session = 1; session <= writers; session++) pacer.delayOf(edit(session), 0);
  pacer.stepped(100);
  return pacer;
}

describe("StepPacer", () => {
  it.each([
    { writers: 0, now: 101, delayMs: 0 },
    { writers: 15, now: 101, delayMs: 0 },
    { writers: 16, now: 101, delayMs: 5 },
    { writers: 500, now: 100, delayMs: 6 },
    { writers: 500, now: 106, delayMs: 0 },
    { writers: 500, now: 150, delayMs: 0 },
  ])("[FAIR9] with $writers writers, an edit at $now waits $delayMs ms", ({ writers, now, delayMs }) => {
    expect(pacerWith(writers).delayOf(edit(1), now)).toBe(delayMs);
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
    expect(pacerWith(16).delayOf(event, 102)).toBe(delayMs);
  });

  it("[FAIR9] stops pacing one second after the writers have stopped", () => {
    const pacer = pacerWith(100);
    pacer.stepped(998);
    expect(pacer.delayOf(edit(1), 999)).toBe(5);
    expect(pacer.delayOf(edit(2), 1_000)).toBe(0);
    pacer.stepped(1_001);
    expect(pacer.delayOf(edit(3), 1_002)).toBe(0);
  });

  it("[FAIR9] counts neither repeated edits nor awareness as further writers", () => {
    const pacer = pacerWith(15);
    for (let now = 200; now < 900; now += 5) {
      expect(pacer.delayOf(edit(1 + ((now / 5) % 15)), now)).toBe(0);
      expect(pacer.delayOf(frame(now, 1, 1, 0), now)).toBe(0);
      pacer.stepped(now);
    }
  });

  it("[FAIR9] does not delay the further writes of programs that await each write, however many there are", () => {
    const pacer = pacerWith(100);
    const programs = Array.from({ length: 100 }, (_, index) => 1_000 + index);
    for (const session of programs) pacer.delayOf(edit(session), 101);
    for (let now = 112; now < 2_000; now += 3) {
      pacer.stepped(now);
      expect(programs.filter((session) => pacer.delayOf(edit(session), now + 1) > 0)).toEqual([]);
    }
    expect(pacer.delayOf(edit(1), 2_000)).toBeGreaterThan(0);
  });
});
