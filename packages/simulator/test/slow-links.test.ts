/** Seeded runs in which pastes back up on rate-limited links, while connections break and peers crash. */
import { expect, test } from "vitest";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { Cluster } from "../src/cluster.ts";
import { edit } from "../src/editing.ts";
import { checkEnd, settle } from "../src/ending.ts";
import { Random } from "../src/random.ts";

const KIB = 1024;
const NAMES = ["plan", "minutes", "atlas"];

test.each(seeds(8))(
  "[FAIR1, FAIR3] peers converge and keep every acknowledged edit when edits overtake backlogs, seed %i",
  LONG,
  (seed) => {
    // Even seeds also lose, duplicate and reorder frames.
    const adversarial = seed % 2 === 0;
    // Every document counts as crowded, so that its edits and awareness are paced.
    const relayConfig = { editsCrowd: 0, presenceCrowd: 0 };
    const cluster = new Cluster({ seed, adversarial, replicaConfig: {}, relayConfig });
    const random = cluster.random.fork();
    // Pastes must be incompressible to fill a link.
    const noise = new Random(seed);
    const first = cluster.addPeer();
    const peers = [first, ...[1, 2].map(() => cluster.addPeer({ peers: [first.settings.url] }))];
    cluster.run(30_000);
    const tabs = peers.flatMap((peer) => NAMES.map((name) => cluster.openTab(name, peer)));
    const limit = (bytesPerSecond) => {
      for (const peer of peers)
        for (const other of peers) peer.submit({ type: "limit-link", peer: other.settings.url, bytesPerSecond });
    };
    let congestedTurns = 0;
    for (let turn = 0; turn < 300; turn++) {
      if (turn % 50 === 0) limit(random.pick([8 * KIB, 32 * KIB]));
      const { editor } = random.pick(tabs);
      if (random.chance(0.08)) editor.map.set(`paste ${turn}`, noise.bytes(random.pick([2, 6, 40, 90]) * KIB));
      else edit(editor);
      if (random.chance(0.02)) random.pickOrNone(cluster.network.all().filter((one) => one.betweenPeers))?.break();
      if (random.chance(0.005)) {
        const peer = random.pick(peers);
        peer.crash(0);
        peer.start();
      }
      cluster.run(random.between(20, 400));
      if (peers.some((peer) => peer.replica?.status(peer.now()).links.some(({ congested }) => congested)))
        congestedTurns++;
    }
    cluster.network.adversarial = false;
    limit(undefined);
    settle(cluster);
    checkEnd(cluster);
    expect(congestedTurns).toBeGreaterThan(0);
  },
);
