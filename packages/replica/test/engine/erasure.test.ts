/** A document is erased: its rows go on every peer, whatever way that takes, and nothing brings them back. */
import { ERASURE_STEP } from "@yarrow/protocol";
import { describe, expect, it } from "vitest";
import { listPast, readPast } from "../../src/history/past.ts";
import { Cluster, Editor, textOf } from "./cluster.ts";
import type { Peer } from "./cluster.ts";

/** Three peers in a line. */
function line() {
  const cluster = new Cluster();
  const peers: Peer[] = [];
  for (let i = 0; i < 3; i++) {
    const before = peers.at(-1)?.url;
    peers.push(cluster.add({ discovery: false, peers: before === undefined ? [] : [before] }));
  }
  cluster.run(3_000);
  return { cluster, peers: peers as [Peer, Peer, Peer] };
}

function erase(cluster: Cluster, peer: Peer, name = "n"): void {
  cluster.step(peer, { type: "delete", by: "peer", request: 1, name, forGood: true });
}

function expectErased(cluster: Cluster, peers: readonly Peer[]): void {
  expect(new Set(peers.map((peer) => peer.replica.status(cluster.now).root)).size).toBe(1);
  for (const { store } of peers) {
    const rows = store.readLogBefore(store.readDocument("n")?.id ?? 0, Number.MAX_SAFE_INTEGER, 100);
    expect(rows.map(({ incarnation, segments }) => [incarnation, segments])).toEqual([[ERASURE_STEP, []]]);
  }
}

describe("an erasure", () => {
  it("[ERA2] reaches the other end of a line", () => {
    const { cluster, peers } = line();
    new Editor(cluster, peers[0], "n").type("secret");
    cluster.run(1_000);
    expect(textOf(peers[2], "n", cluster.now)).toBe("secret");
    erase(cluster, peers[0]);
    cluster.run(1_000);
    expectErased(cluster, peers);
    expect(peers.map((peer) => peer.facts("erased").length)).toEqual([1, 1, 1]);
  });

  it("[ERA2] of a deleted document reaches a peer that was offline, and overrides its concurrent edits", () => {
    const { cluster, peers } = line();
    new Editor(cluster, peers[0], "n").type("secret");
    cluster.run(1_000);
    cluster.step(peers[0], { type: "delete", by: "peer", request: 1, name: "n" });
    cluster.run(1_000);
    cluster.step(peers[2], { type: "pause-links", peer: undefined, paused: true });
    cluster.run(100);
    erase(cluster, peers[0]);
    new Editor(cluster, peers[2], "n").type("written anew");
    cluster.run(1_000);
    cluster.step(peers[2], { type: "pause-links", peer: undefined, paused: false });
    cluster.run(10_000);
    expectErased(cluster, peers);
    new Editor(cluster, peers[2], "n").type("next life");
    cluster.run(1_000);
    expect(textOf(peers[0], "n", cluster.now)).toBe("next life");
  });

  it("[ERA4] has no effect if it is repeated, or if the name was never used", () => {
    const { cluster, peers } = line();
    erase(cluster, peers[0], "never");
    new Editor(cluster, peers[0], "n").type("secret");
    cluster.run(100);
    erase(cluster, peers[0]);
    const { root } = peers[0].replica.status(cluster.now);
    erase(cluster, peers[0]);
    expect(peers[0].of("deleted").map(({ existed }) => existed)).toEqual([false, true, false]);
    expect(peers[0].replica.status(cluster.now).root).toBe(root);
  });

  it("[ERA3] keeps the history of other documents, and reports that its own is gone", () => {
    const { cluster, peers } = line();
    const [{ store }] = peers;
    const editors = ["kept", "n"].map((name) => new Editor(cluster, peers[0], name).type("then"));
    cluster.run(1_000);
    const then = cluster.now;
    for (const editor of editors) editor.type("later");
    cluster.run(1_000);
    erase(cluster, peers[0]);
    cluster.run(1_000);
    expect(readPast(store, "n", then)).toEqual({ state: "erased" });
    expect(readPast(store, "n", cluster.now)).toMatchObject({ state: "deleted" });
    expect(readPast(store, "kept", then)).toMatchObject({ state: "alive" });
    expect(listPast(store, then, { limit: 10, deleted: true })).toMatchObject([{ name: "kept" }]);
    expect(store.prunedThroughMs()).toBe(0);
  });
});
