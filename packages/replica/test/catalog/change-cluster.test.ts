/** A copied set becomes that of another cluster. */
import { expect, it } from "vitest";
import { changeCluster } from "../../src/catalog/change-cluster.ts";
import { clusterIdOf } from "../../src/document/names/keys.ts";
import { readPast } from "../../src/history/past.ts";
import { Inspector } from "../../src/verification/inspect.ts";
import type { Peer } from "../engine/cluster.ts";
import { Cluster, CLUSTER, Editor, peerIdOf, textOf } from "../engine/cluster.ts";

const OTHER = clusterIdOf("another");
/** More than are changed at once, and leaves enough for a tree. */
const NAMES = Array.from({ length: 300 }, (_, i) => `note ${i}`);

function scene(): { cluster: Cluster; peer: Peer; midway: number } {
  const cluster = new Cluster();
  const peer = cluster.add();
  cluster.add({ peers: [peer.url] });
  for (const name of NAMES) new Editor(cluster, peer, name).type(name);
  cluster.run(1_000);
  const midway = cluster.now;
  cluster.run(1_000);
  const editor = new Editor(cluster, peer, NAMES[0]!);
  cluster.run(0);
  editor.take().type(", later");
  cluster.step(peer, { type: "delete", by: "peer", request: 1, name: NAMES[1]! });
  cluster.step(peer, { type: "compact", request: 2 });
  cluster.run(1_000);
  return { cluster, peer, midway };
}

it("[BAK16] documents, deletions and history are kept; the set is valid for the new cluster and knows no peer of the old one", () => {
  const { cluster, peer, midway } = scene();
  const copy = peer.store.clone(peerIdOf(99));
  const pages: number[] = [];
  changeCluster(copy, OTHER, (documents) => pages.push(documents));
  expect(pages.at(-1)).toBe(NAMES.length);
  expect(copy.readClusterId()).toBe(OTHER);
  expect(copy.listAddresses()).toEqual([]);
  expect(new Inspector(copy, OTHER).complaints()).toEqual([]);
  expect(new Inspector(copy, CLUSTER).complaints()).not.toEqual([]);
  expect(copy.listDocuments({ limit: 1_000, include: "deleted" }).map(({ name }) => name)).toEqual([NAMES[1]]);
  expect(readPast(copy, NAMES[1]!, midway).state).toBe("alive");

  const moved = cluster.add({ store: copy, clusterId: OTHER, url: "ws://moved:1" });
  expect(textOf(moved, NAMES[0]!, cluster.now)).toBe(`${NAMES[0]}, later`);
  // A peer that was made of nothing but the documents of this cluster comes to the same fingerprint.
  const fresh = cluster.add({ clusterId: OTHER, peers: [moved.url] });
  cluster.until(() => fresh.replica.status(cluster.now).links.some(({ equal }) => equal), 60_000);
  expect(textOf(fresh, NAMES[2]!, cluster.now)).toBe(NAMES[2]);
});
