/** When the initial sync of a new peer ends. Browsers wait until then. `initial-sync.test.ts` covers the transfer. */
import type { Role } from "@yarrow/protocol";
import { describe, expect, it } from "vitest";
import type { ReplicaConfig } from "../../src/config.ts";
import { MemoryStore } from "../../src/memory/memory-store.ts";
import type { Peer } from "./cluster.ts";
import { Cluster, Editor, peerIdOf, textOf } from "./cluster.ts";

let nextId = 1_000;

interface Start {
  readonly peers: readonly string[];
  readonly url?: string;
  readonly role?: Role;
  readonly discovery?: boolean;
  readonly store?: MemoryStore;
  readonly config?: Partial<ReplicaConfig>;
  readonly reachable?: boolean;
  readonly clusterId?: undefined;
}

/** A peer on a folder that was created for it, as one that was told of others creates it. */
function startNew(cluster: Cluster, options: Start): Peer {
  const store = options.store ?? new MemoryStore({ peerId: peerIdOf(nextId++) });
  if (options.store === undefined) store.transaction(() => store.writePhase("filling"));
  return cluster.add({ ...options, store });
}

const waits = (cluster: Cluster, peer: Peer): boolean => peer.replica.status(cluster.now).filling !== undefined;
const endOf = (peer: Peer): string | undefined => [...peer.facts("filled"), ...peer.facts("not-filled")][0]?.because;

/** A peer with documents. */
function filled(cluster: Cluster, names = ["n"], options: Parameters<Cluster["add"]>[0] = {}): Peer {
  const peer = cluster.add(options);
  for (const name of names) new Editor(cluster, peer, name).type(name);
  cluster.run(100);
  return peer;
}

describe("[FIL1] a new peer with peer addresses", () => {
  it("finishes its initial sync once it has a synced peer's data, reports it, and stays synced", () => {
    const cluster = new Cluster();
    const full = filled(cluster);
    const peer = startNew(cluster, { peers: [full.url] });
    expect(waits(cluster, peer)).toBe(true);
    expect(cluster.until(() => !waits(cluster, peer), 1_000)).toBeLessThanOrEqual(50);
    expect(textOf(peer, "n", cluster.now)).toBe("n");
    expect(endOf(peer)).toBe("equal");
    cluster.remove(peer);
    cluster.remove(full);
    expect(waits(cluster, startNew(cluster, { peers: [full.url], store: peer.store }))).toBe(false);
  });

  it("finishes its initial sync under constant writes, although the two peers are never equal", () => {
    const cluster = new Cluster();
    cluster.latencyMs = 40;
    const full = filled(cluster, ["busy"]);
    const editor = new Editor(cluster, full, "busy");
    cluster.run(0);
    editor.take();
    const peer = startNew(cluster, { peers: [full.url] });
    // Neither side is ever told a root that is still its own.
    for (let i = 0; i < 1_000 && waits(cluster, peer); i++) {
      editor.type(".");
      cluster.run(10);
    }
    expect(endOf(peer)).toBe("equal");
    expect(peer.replica.status(cluster.now).links.map(({ equal }) => equal)).toEqual([false]);
  });

  it("keeps waiting after a restart during its initial sync", () => {
    const cluster = new Cluster();
    const full = filled(cluster);
    cluster.stalls = (from) => from === full;
    const peer = startNew(cluster, { peers: [full.url] });
    cluster.run(5_000);
    cluster.remove(peer);
    const again = startNew(cluster, { peers: [full.url], store: peer.store });
    expect(waits(cluster, again)).toBe(true);
    cluster.flow();
    cluster.until(() => !waits(cluster, again), 5_000);
    expect(textOf(again, "n", cluster.now)).toBe("n");
  });

  it.each(["writer", "follower"] as const)("admits no browser during its initial sync as a %s", (role) => {
    const cluster = new Cluster();
    const peer = startNew(cluster, { peers: ["ws://nobody:1"], role });
    const handle = new Editor(cluster, peer, "n");
    cluster.run(100);
    expect(peer.replica.notYet()).toContain("new");
    expect(handle.take().answers).toBe(1);
  });
});

describe("being equal to another new peer does not end the initial sync", () => {
  it("while the synced peer is offline", () => {
    const cluster = new Cluster();
    const full = filled(cluster);
    cluster.remove(full);
    const urls = ["ws://one:1", "ws://two:1"];
    const peers = urls.map((url) => startNew(cluster, { url, peers: [full.url, ...urls] }));
    cluster.run(8_000);
    expect(peers.map(({ replica }) => replica.status(cluster.now).links.some(({ equal }) => equal))).toEqual([
      true,
      true,
    ]);
    expect(peers.map((peer) => waits(cluster, peer))).toEqual([true, true]);
    const back = cluster.add({ store: full.store, url: full.url });
    cluster.until(() => peers.every((peer) => !waits(cluster, peer)), 20_000);
    expect(peers.map((peer) => textOf(peer, "n", cluster.now))).toEqual(["n", "n"]);
    expect(peers.map(endOf)).toEqual(["equal", "equal"]);
    expect(waits(cluster, back)).toBe(false);
  });

  it("if only the other new peer has the synced peer's address", () => {
    const cluster = new Cluster();
    const between = startNew(cluster, { url: "ws://between:1", peers: ["ws://full:1"], discovery: false });
    const last = startNew(cluster, { peers: [between.url], discovery: false });
    cluster.run(5_000);
    expect([between, last].map((peer) => waits(cluster, peer))).toEqual([true, true]);
    const full = cluster.add({ url: "ws://full:1", discovery: false });
    new Editor(cluster, full, "n").type("n");
    cluster.until(() => !waits(cluster, last), 15_000);
    expect(textOf(last, "n", cluster.now)).toBe("n");
    expect([between, last].map(endOf)).toEqual(["equal", "equal"]);
  });
});

it("if one name resolves to all peers, and to the new ones first", () => {
  const cluster = new Cluster();
  const name = "ws://all:1";
  const full = filled(cluster, ["n"], { reachable: false });
  const fresh: Peer[] = [];
  let turn = 0;
  // Each dial ends at another one of the new peers, and every fourth at the one that holds the set.
  cluster.names.set(name, () => (++turn % 4 === 0 ? full : fresh[turn % 2]));
  for (let i = 0; i < 2; i++) fresh.push(startNew(cluster, { peers: [name], reachable: false }));
  cluster.until(() => fresh.every((peer) => !waits(cluster, peer)), 10_000);
  expect(fresh.map((peer) => textOf(peer, "n", cluster.now))).toEqual(["n", "n"]);
});

describe("[FIL3] new peers that know only each other finish their initial sync without delay", () => {
  const shapes: Record<string, (urls: readonly string[], index: number) => readonly string[]> = {
    "each with the others": (urls, index) => urls.filter((_, other) => other !== index),
    "each with one list of all": (urls) => urls,
    "each with the first": (urls) => urls.slice(0, 1),
    "each with the one before, in a ring": (urls, index) => urls.slice(index - 1).slice(0, 1),
  };

  it.each(Object.keys(shapes))("%s", (shape) => {
    const cluster = new Cluster();
    cluster.latencyMs = 5;
    const urls = ["ws://one:1", "ws://two:1", "ws://three:1"];
    const peers = urls.map((url, index) => {
      cluster.run(300);
      return startNew(cluster, { url, peers: shapes[shape]!(urls, index) });
    });
    expect(cluster.until(() => peers.every((peer) => !waits(cluster, peer)), 1_000)).toBeLessThan(200);
  });

  it("also if they do not know the names under which they were configured", () => {
    const cluster = new Cluster();
    cluster.latencyMs = 5;
    const names = ["ws://a:1", "ws://b:1", "ws://c:1"];
    const peers: Peer[] = [];
    names.forEach((name, index) => cluster.names.set(name, () => peers[index]));
    for (const _ of names) peers.push(startNew(cluster, { peers: names, reachable: false }));
    expect(cluster.until(() => peers.every((peer) => !waits(cluster, peer)), 5_000)).toBeLessThan(600);
  });

  it("also if a client writes from the start, and if one of them is a follower", () => {
    const cluster = new Cluster();
    const one = startNew(cluster, { url: "ws://one:1", peers: ["ws://two:1"] });
    new Editor(cluster, one, "n").type("first");
    const two = startNew(cluster, { url: "ws://two:1", peers: [one.url], role: "follower" });
    cluster.until(() => !waits(cluster, one) && !waits(cluster, two), 2_000);
    expect(textOf(two, "n", cluster.now)).toBe("first");
  });
});

describe("[FIL4] the wait for the initial sync has no time limit", () => {
  const skip = (cluster: Cluster, peer: Peer): void => {
    cluster.step(peer, { type: "skip-initial-sync" });
    cluster.run(100);
  };

  it("without a reachable peer, until the operator ends it; a peer that has served keeps serving", () => {
    const cluster = new Cluster();
    const peer = startNew(cluster, { peers: ["ws://nobody:1"] });
    cluster.run(120_000);
    expect(peer.replica.initialSync.lacksDocuments).toBe(true);
    expect(peer.facts("filling-stalled")).toMatchObject([{ ms: 10_000 }]);
    skip(cluster, peer);
    expect(endOf(peer)).toBe("skipped");
    cluster.remove(peer);
    const again = startNew(cluster, { peers: ["ws://nobody:1"], store: peer.store });
    expect(again.replica.initialSync).toMatchObject({ isNew: false, lacksDocuments: false, isComplete: false });
  });

  it("[FIL7] beside a peer that has stopped waiting, until that one has synced", () => {
    const cluster = new Cluster();
    const site = startNew(cluster, { peers: ["ws://office:1"] });
    skip(cluster, site);
    const till = startNew(cluster, { peers: [site.url], discovery: false });
    cluster.run(120_000);
    expect([site, till].map((peer) => waits(cluster, peer))).toEqual([false, true]);
    filled(cluster, ["n"], { url: "ws://office:1" });
    cluster.until(() => !waits(cluster, till), 120_000);
    expect(textOf(till, "n", cluster.now)).toBe("n");
  });

  it.each([
    ["none", []],
    ["its own", ["ws://one:1"]],
    ["a name for itself", ["ws://name:1"]],
  ])("but a peer whose address list is %s does not wait", (_, peers) => {
    const cluster = new Cluster();
    cluster.names.set("ws://name:1", () => peer);
    const peer: Peer = startNew(cluster, { url: "ws://one:1", peers });
    expect(cluster.until(() => !waits(cluster, peer), 10_000)).toBeLessThan(3_000);
    expect(peer.store.readPhase()).toBeUndefined();
  });

  it("for new peers of which one starts much later, under names that they do not advertise", () => {
    const cluster = new Cluster();
    const names = ["ws://a:1", "ws://b:1"];
    const peers: Peer[] = [];
    names.forEach((name, index) => cluster.names.set(name, () => peers[index]));
    peers.push(startNew(cluster, { peers: names, reachable: false }));
    cluster.run(120_000);
    expect(waits(cluster, peers[0]!)).toBe(true);
    peers.push(startNew(cluster, { peers: names, reachable: false }));
    cluster.until(() => peers.every(({ replica }) => replica.initialSync.isComplete), 3_000);
  });

  it("for a peer without a cluster, which never serves a partial set", () => {
    const cluster = new Cluster();
    const full = filled(cluster);
    cluster.remove(full);
    const urls = ["ws://one:1", "ws://two:1"];
    const peers = urls.map((url) => startNew(cluster, { url, peers: [full.url, ...urls], clusterId: undefined }));
    const last = startNew(cluster, { peers: [urls[0]!], clusterId: undefined });
    const all = [...peers, last];
    cluster.run(60_000);
    expect(all.map((peer) => waits(cluster, peer))).toEqual([true, true, true]);
    cluster.add({ store: full.store, url: full.url });
    cluster.until(() => all.every((peer) => !waits(cluster, peer)), 60_000);
    expect(all.map(endOf)).toEqual(["equal", "equal", "equal"]);
    expect(all.map((peer) => textOf(peer, "n", cluster.now))).toEqual(["n", "n", "n"]);
  });

  it("with a linked peer that sends nothing", () => {
    const cluster = new Cluster();
    const full = filled(cluster);
    // Its beats and pings come, and no answer.
    cluster.loses = ({ from, messages }) =>
      from === full && messages().some(({ type }) => type === "stream" || type === "nodes" || type === "documents");
    const peer = startNew(cluster, { peers: [full.url] });
    cluster.run(120_000);
    expect(waits(cluster, peer)).toBe(true);
    expect(peer.facts("filling-stalled")).toHaveLength(1);
  });

  it("while data keeps arriving, and progress is reported", () => {
    const cluster = new Cluster();
    const names = Array.from({ length: 400 }, (_, i) => `n${i}`);
    const config = { sliceDocumentsMin: 16, sliceDocumentsMax: 32, leafDocumentsMax: 4 };
    const full = filled(cluster, names, { config });
    cluster.latencyMs = 200;
    const peer = startNew(cluster, { peers: [full.url], config });
    cluster.until(() => peer.replica.status(cluster.now).counts.alive > 0, 5_000);
    // A few documents every ten seconds.
    const seen: number[] = [];
    for (let i = 0; i < 8; i++) {
      cluster.stalls = (from) => from === full;
      cluster.run(10_000);
      expect(waits(cluster, peer)).toBe(true);
      seen.push(peer.replica.status(cluster.now).links[0]?.catchUp?.documents ?? 0);
      cluster.flow();
      cluster.run(450);
      expect(cluster.now - peer.replica.initialSync.progressedAt).toBeLessThanOrEqual(450);
    }
    expect(seen).toEqual([...new Set(seen)].sort((a, b) => a - b));
    cluster.until(() => !waits(cluster, peer), 10_000);
    expect(endOf(peer)).toBe("equal");
    expect(peer.replica.status(cluster.now).counts.alive).toBe(names.length);
  });
});
