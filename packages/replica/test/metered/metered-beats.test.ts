import { describe, expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import type { Cluster, Peer } from "../engine/cluster.ts";
import { Chain, measure } from "../lag/truth.ts";
import { arrange, MINUTE_MS, traffic } from "./scene.ts";

describe("lag across a metered link", () => {
  it("[METER4] is never below the true lag, through idleness, stalls and outages", LONG, () => {
    const chain = new Chain(2, 20, { metered: true });
    const { cluster, writer, followers } = chain;
    cluster.run(5_000);
    let worstMs = 0;
    for (let second = 0; second < 400; second++) {
      if (second % 90 === 30) cluster.stalls = (from) => from === writer;
      if (second % 90 === 38 + Math.floor(second / 20)) cluster.flow();
      if (second % 90 < 45) chain.write();
      cluster.run(1_000);
      for (const follower of followers) {
        worstMs = Math.max(worstMs, chain.trueMs(follower));
        expect(chain.saidMs(follower)).toBeGreaterThanOrEqual(chain.trueMs(follower));
      }
    }
    expect(worstMs).toBeGreaterThan(15_000);
  });

  it("[METER4] stays near a second while the writer is busy", () => {
    const chain = new Chain(1, 20, { metered: true });
    chain.cluster.run(20_000);
    chain.run(4_000, 200, false);
    expect(chain.saidMs(chain.followers[0]!)).toBeLessThan(1_300);
  });

  it("[METER4] counts an idle far writer beside a near one, also one peer further down", () => {
    const { cluster, peers, status, sever } = arrange("F$w G-F G-v");
    for (let second = 0; second < 120; second++, cluster.run(1_000)) {
      const { writers, lagMs, updatesBehind } = status(peers.G!).lag;
      expect({ writers: writers.length, updatesBehind }).toEqual({ writers: 2, updatesBehind: 0 });
      expect(lagMs).toBeLessThan(51_000);
      const seenByWriter = status(peers.w!).links[0]!.follower!.lagMs!;
      expect(seenByWriter).toBeLessThan(51_000);
      expect(seenByWriter).toBeGreaterThan(status(peers.F!).lag.lagMs! - 100);
    }
    sever(peers.F!, peers.w!);
    cluster.run(16_000);
    expect(status(peers.G!).lag.writers).toHaveLength(1);
  });

  it.each(["F$w", "F-G G$w", "F-G G-H H$w", "G-F F-w H$G"])(
    "[METER10] health checks add nothing to the traffic of a metered link: %s",
    (layout) => {
      const meteredTraffic = (check: (cluster: Cluster, peer: Peer) => unknown) => {
        const { cluster, peers } = arrange(layout);
        const [, site, office] = /(\w)\$(\w)/.exec(layout)!;
        const end = cluster.now + 2 * MINUTE_MS;
        for (; cluster.now < end - 10_000; cluster.run(200)) check(cluster, peers.F!);
        cluster.run(end - cluster.now);
        const ends = [peers[site!], peers[office!]];
        const crossed = cluster.sent.filter(({ from, to }) => ends.includes(from) && ends.includes(to));
        return crossed.map(({ message }) => message.type);
      };
      const unchecked = meteredTraffic(() => undefined);
      expect(unchecked).toContain("beat");
      expect(meteredTraffic(measure)).toEqual(unchecked);
    },
  );

  it.each(["A$w B$A C$B D$C E$D F$E G$F H-G H-v", "A-w B$A C-B D$C E-D F$E G-F H-G H-v"])(
    "[METER4] goes on counting an idle writer at the end of a long mixed chain: %s",
    (layout) => {
      const { cluster, peers, status } = arrange(layout);
      for (let second = 0; second < 120; second++, cluster.run(1_000))
        expect(status(peers.H!).lag.writers).toHaveLength(2);
    },
  );

  it("drops a dead writer from a ring of followers", () => {
    const { cluster, peers, status } = arrange("F-w F-v G$F H$G F$H");
    expect(status(peers.H!).lag.writers).toHaveLength(2);
    cluster.remove(peers.w!);
    cluster.run(8 * MINUTE_MS);
    expect(status(peers.H!).lag.writers.map(({ peerId }) => peerId)).toEqual([peers.v!.replica.peerId]);
  });

  it.each(["F$w", "F-G G$w", "F$G G$w", "F$G G-H H$w", "F$G G$H H$F H$w"])(
    "[METER4] is brought down on request by a reader that waits: %s",
    (layout) => {
      const { cluster, peers, status } = arrange(layout);
      const reader = peers.F!;
      expect(status(reader).lag.lagMs).toBeGreaterThan(5_000);
      cluster.step(reader, { type: "await-fresh", request: 1, maxLagMs: 200, timeoutMs: 500 });
      cluster.run(500);
      expect(reader.of("waited")).toEqual([{ type: "waited", request: 1, failure: undefined }]);
      cluster.run(5_000);
      expect(traffic(cluster, reader, MINUTE_MS)).not.toHaveProperty("beat-ask");
    },
  );
});
