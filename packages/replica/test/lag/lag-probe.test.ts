import { describe, expect, it } from "vitest";
import type { Cluster } from "../engine/cluster.ts";
import { Chain, measure } from "./truth.ts";

function idleChain(length: number, latencyMs: number) {
  const { cluster, writer, followers } = new Chain(length, latencyMs);
  cluster.run(30_000);
  const last = followers.at(-1)!;
  cluster.until(() => last.replica.lagMs(cluster.now)! > 3_000, 10_000);
  cluster.records = true;
  return { cluster, writer, last };
}

function asks(cluster: Cluster): number {
  return cluster.sent.filter(({ message }) => message.type === "beat-ask").length;
}

describe("measuring the lag", () => {
  it("[LAG22] takes one round trip to the writer, and all callers share one request", () => {
    const { cluster, last } = idleChain(3, 10);
    for (let request = 0; request < 100; request++) cluster.step(last, { type: "measure-lag", request, maxLagMs: 100 });
    expect(measure(cluster, last, 100)).toEqual({ lagMs: 30, waitedMs: 60 });
    expect(last.of("waited")).toHaveLength(101);
    cluster.run(20_000);
    expect(asks(cluster)).toBe(3);
  });

  it("[LAG22] costs nothing if the beats with the pongs meet the limit", () => {
    const { cluster, last } = idleChain(1, 10);
    for (let second = 0; second < 20; second++, cluster.run(1_000))
      expect(measure(cluster, last, 15_000).waitedMs).toBe(0);
    expect(asks(cluster)).toBe(0);
  });

  it("[LAG22] makes only the first callers wait for a writer that does not answer", () => {
    const { cluster, writer, last } = idleChain(2, 10);
    cluster.stalls = (from) => from === writer;
    const first = measure(cluster, last, 500);
    expect(first.waitedMs).toBe(790);
    expect(first.lagMs).toBeGreaterThan(3_000);
    expect(measure(cluster, last, 500).waitedMs).toBe(0);
    cluster.flow();
    cluster.run(2_000);
    expect(measure(cluster, last, 500).lagMs).toBe(20);
  });

  it.each([
    [1, 500],
    [2, 250],
  ])(
    "[LAG23] meets a tight limit over %i lines with a round trip of 1 s, without a wait after the first",
    (length, ms) => {
      const { cluster, last } = idleChain(length, ms);
      const maxLagMs = length === 1 ? 600 : 1_100;
      expect(measure(cluster, last, maxLagMs)).toEqual({ lagMs: 500, waitedMs: 1_000 });
      for (let check = 0; check < 30; check++) {
        cluster.run(4_730);
        const { lagMs, waitedMs } = measure(cluster, last, maxLagMs);
        expect({ isFresh: lagMs! <= maxLagMs, waitedMs }).toEqual({ isFresh: true, waitedMs: 0 });
      }
      cluster.run(62_000);
      cluster.sent.length = 0;
      cluster.run(20_000);
      expect(asks(cluster)).toBe(0);
    },
  );
});
