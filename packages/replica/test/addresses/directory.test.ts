import { lehmer } from "@yarrow/testing/random";
import type { PeerId, ProcessId } from "@yarrow/protocol";
import { describe, expect, it } from "vitest";
import { createConfig } from "../../src/config.ts";
import { Directory } from "../../src/addresses/directory.ts";

const A = "ws://a:1";
const PEER = "aa".repeat(16) as PeerId;
const PROCESS = "bb".repeat(8) as ProcessId;
const config = createConfig();
const { redialMinMs, redialMaxMs } = config;
const always = () => "yes" as const;
const never = () => "no" as const;
const known = () => "look" as const;

function directory(random = 0.5): Directory {
  const made = new Directory(config, () => random);
  made.add(A, { configured: true, now: 0 });
  return made;
}

describe("when an address is dialled", () => {
  it("at once, and not again while that dial is pending", () => {
    const one = directory();
    expect(one.takeDue(0, always)).toEqual([A]);
    expect(one.takeDue(1e9, always)).toEqual([]);
    expect(one.nextDeadline()).toBe(Number.POSITIVE_INFINITY);
  });

  it("each failure doubles the wait up to the cap", () => {
    const one = directory();
    const waits: number[] = [];
    for (let i = 0; i < 2_000; i++) {
      one.lost(A, 0, "failed");
      waits.push(one.nextDeadline());
    }
    expect(waits.slice(0, 4)).toEqual([2, 4, 8, 16].map((times) => redialMinMs * times));
    expect(waits.at(-1)).toBe(redialMaxMs);
    expect(waits.toSorted((a, b) => a - b)).toEqual(waits);
  });

  it("every wait is jittered by a factor between 0.5 and 1.5", () => {
    for (const reason of ["failed", "ended", "passing"] as const) {
      const waits = [0, 0.5, 0.999_999].map((random) => {
        const one = directory(random);
        one.lost(A, 0, reason);
        return one.nextDeadline();
      });
      expect(waits[0]).toBe(waits[1]! / 2);
      expect(waits[2]).toBeCloseTo(waits[1]! * 1.5, 0);
    }
  });

  it("a hundred peers that lost the same peer do not redial at the same time", () => {
    const random = lehmer(7, 16_807).fraction;
    const dues = Array.from({ length: 100 }, () => {
      const one = new Directory(config, random);
      one.add(A, { configured: true, now: 0 });
      for (let i = 0; i < 6; i++) one.lost(A, 0, "failed");
      return Math.floor(one.nextDeadline() / 1_000);
    });
    const perSecond = new Map<number, number>();
    for (const due of dues) perSecond.set(due, (perSecond.get(due) ?? 0) + 1);
    expect(Math.max(...perSecond.values())).toBeLessThan(25);
  });

  it("a closed link or a temporary rejection resets the backoff", () => {
    const one = directory();
    for (let i = 0; i < 9; i++) one.lost(A, 0, "failed");
    one.lost(A, 0, "passing");
    expect(one.nextDeadline()).toBe(1_000);
    one.lost(A, 0, "ended");
    expect(one.nextDeadline()).toBe(redialMinMs);
  });

  it("[MEM27] a configured address that led to this peer is redialled with backoff", () => {
    const one = directory();
    const waits: number[] = [];
    for (let i = 0; i < 20; i++) {
      one.takeDue(0, always);
      one.lost(A, 0, "self");
      waits.push(one.nextDeadline());
    }
    expect(waits.slice(0, 3)).toEqual([2, 4, 8].map((times) => redialMinMs * times));
    expect(waits.at(-1)).toBe(config.refreshMs);
  });

  it("[MEM27] one that led to a linked peer is dialled again, sooner if it led to a new peer", () => {
    const one = directory();
    one.linked(A, PEER, PROCESS, 0);
    const first = one.nextDeadline();
    for (let i = 0; i < 5; i++) {
      expect(one.takeDue(1e9, known)).toEqual([A]);
      expect(one.get(A)?.state).toBe("looking");
      one.lost(A, 0, "known");
    }
    expect(one.nextDeadline()).toBe(32 * first);
    one.linked(A, PEER, PROCESS, 0);
    expect(one.nextDeadline()).toBe(first);
  });

  it("[MEM27] a learned one that led to this peer, or to a linked peer, is not dialled again", () => {
    for (const met of [
      (one: Directory) => one.lost("ws://learned:1", 0, "self"),
      (one: Directory) => one.linked("ws://learned:1", PEER, PROCESS, 0),
    ]) {
      const one = new Directory(config, () => 0.5);
      one.add("ws://learned:1", { configured: false, now: 0 });
      one.takeDue(0, always);
      met(one);
      expect(one.takeDue(1e9, always)).toEqual([]);
    }
  });

  it("one that may not be dialled now is looked at again later", () => {
    const one = directory();
    expect(one.takeDue(0, never)).toEqual([]);
    expect(one.nextDeadline()).toBeGreaterThan(redialMaxMs / 2);
    expect(one.nextDeadline()).toBeLessThanOrEqual(redialMaxMs);
  });

  it("a lost link brings its other addresses forward, known by peer or by what it announced", () => {
    for (const [peer, addresses] of [
      [PEER, []],
      ["cc".repeat(16) as PeerId, [A]],
    ] as const) {
      const one = directory();
      one.linked(A, PEER, PROCESS, 0);
      one.lost(A, 0, "ended");
      one.takeDue(redialMinMs, never);
      one.peerLost(peer, addresses, redialMinMs);
      expect(one.nextDeadline()).toBe(2 * redialMinMs);
    }
  });

  it("but one that keeps failing keeps waiting", () => {
    const one = directory();
    for (let i = 0; i < 9; i++) one.lost(A, 0, "failed");
    one.peerLost(PEER, [A], 0);
    expect(one.nextDeadline()).toBe(redialMaxMs);
  });

  it("a healed cut dials everything now", () => {
    const one = directory();
    for (let i = 0; i < 9; i++) one.lost(A, 0, "failed");
    one.hurry(5);
    expect(one.takeDue(5, always)).toEqual([A]);
  });
});

describe("what is remembered", () => {
  it("[MEM26] an address is stored once in any spelling, and an invalid one is not stored", () => {
    const one = directory();
    for (const url of ["ws://B:1", "WS://b:1/", "ws://b:01", "ws://user@b", "ws://b?x", "nonsense", ""])
      one.add(url, { configured: false, now: 0 });
    expect(one.targets().map(({ url }) => url)).toEqual([A, "ws://b:1"]);
  });
});
