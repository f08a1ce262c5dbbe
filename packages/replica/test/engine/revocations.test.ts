/** The order of revocations and content on links, and what happens when revocations cannot be sent or stored. */
import { REVOCATIONS_ROUND, encodeFrame, encodeMessage } from "@yarrow/protocol";
import { describe, expect, it, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { REVOCATIONS_PREFIX } from "../../src/document/names/reserved-names.ts";
import { isComparison } from "../../src/revocations/comparison.ts";
import { StoreFullError } from "../../src/store.ts";
import { Cluster, Editor, textOf } from "./cluster.ts";

const REVOKED = `${REVOCATIONS_PREFIX}today`;

/** Peers in a chain, each of which dials the one before. */
function chain(...roles) {
  const cluster = new Cluster();
  for (const role of roles)
    cluster.add({ role, discovery: false, peers: cluster.peers.slice(-1).map(({ url }) => url) });
  cluster.run(2_000);
  cluster.records = true;
  return cluster;
}

function write(cluster, peer, name, text = "ann") {
  const { subscriber } = new Editor(cluster, peer, name).type(text);
  cluster.step(peer, ...peer.inbox.splice(0));
  cluster.step(peer, { type: "detach", subscriber });
}

function revokeAndWrite(cluster, peer, text = "ann") {
  write(cluster, peer, REVOKED, text);
  for (let index = 0; index < 8; index++) write(cluster, peer, `note/${index}`);
}

function outage(cluster, peer, action) {
  cluster.step(peer, { type: "pause-links", peer: undefined, paused: true });
  cluster.run(1_000);
  action();
  cluster.sent.length = 0;
  for (const one of cluster.peers) one.mark();
  cluster.step(peer, { type: "pause-links", peer: undefined, paused: false });
}

/** What a peer has stored, in order and without repetitions. */
function arrivals(peer) {
  const kinds = peer.store.readChanges(0, 100_000).map(({ name }) => (name === REVOKED ? "revocations" : "content"));
  return kinds.filter((kind, index) => kind !== kinds[index - 1]);
}

const refusals = (peer) => peer.facts("link-refused").map(({ code }) => code);

/** Makes each commit of the revocations fail on a peer. */
function failRevocations({ store }, error) {
  const writeDocument = store.writeDocument.bind(store);
  return vi.spyOn(store, "writeDocument").mockImplementation((row) => {
    if (row.name === REVOKED) throw error;
    writeDocument(row);
  });
}

describe("[REV1] revocations arrive before later writes", () => {
  it.each(["writer", "follower"])("along a chain of %ss, even if they exceed a frame", (role) => {
    const cluster = chain("writer", role, role);
    const [a, b, c] = cluster.peers;
    outage(cluster, a, () => revokeAndWrite(cluster, a, "x".repeat(1_100_000)));
    cluster.until(() => cluster.equal, 30_000);
    for (const peer of [b, c]) expect(arrivals(peer)).toEqual(["revocations", "content"]);
    expect(c.facts("link-down")).toEqual([]);
  });

  it("at a follower that starts to follow on an open link", () => {
    const cluster = chain("writer", "follower");
    const [a, b] = cluster.peers;
    revokeAndWrite(cluster, a);
    cluster.run(100);
    cluster.names.set(b.url, () => undefined);
    const c = cluster.add({ role: "follower", discovery: false, peers: [b.url] });
    cluster.step(b, { type: "set-peers", peers: [a.url, c.url] });
    cluster.until(() => cluster.equal, 30_000);
    const types = cluster.sent.filter(({ message }) => message.type === "follow" || isComparison(message));
    expect(types.map(({ message }) => message.type)).toEqual(["follow", "nodes-ask", "documents-ask"]);
    expect(arrivals(c)).toEqual(["revocations", "content"]);
  });

  it("on a congested link, within its rate limit", () => {
    const cluster = chain("writer", "writer");
    const [a, b] = cluster.peers;
    cluster.step(a, { type: "limit-link", peer: b.url, bytesPerSecond: 10_000 });
    const [link] = cluster.linksOf(a, b);
    cluster.step(a, { type: "link-congested", link });
    write(cluster, a, REVOKED, "x".repeat(200_000));
    cluster.step(a, { type: "link-drained", link });
    write(cluster, a, "note");
    expect(cluster.until(() => cluster.equal, 30_000)).toBeGreaterThan(15_000);
    expect(arrivals(b)).toEqual(["revocations", "content"]);
  });
});

describe("[REV4] the cost of revocations", () => {
  it("is one message for each link of a chain", () => {
    const cluster = chain("writer", "writer", "writer");
    write(cluster, cluster.peers[0], REVOKED);
    cluster.run(5_000);
    expect(cluster.equal).toBe(true);
    expect(cluster.sent.filter(({ message }) => ["broadcast", "documents"].includes(message.type))).toHaveLength(2);
  });

  it("is no byte in the handshake of peers that have none, which the probes of an idle link repeat", () => {
    const cluster = chain("writer", "writer");
    outage(cluster, cluster.peers[1], () => {});
    cluster.run(5_000);
    const hellos = cluster.sent.map(({ message }) => message).filter(({ type }) => type === "hello");
    const extraBytes = hellos.map(
      (hello) => encodeMessage(hello).length - encodeMessage({ ...hello, features: 0, revocations: undefined }).length,
    );
    expect(new Set(extraBytes)).toEqual(new Set([0]));
  });

  it("is no message at a reconnect if 1,000 documents are equal, and a few if one differs", LONG, () => {
    const cluster = chain("writer", "writer");
    const [a, b] = cluster.peers;
    for (let index = 0; index < 1_000; index++) write(cluster, a, REVOCATIONS_PREFIX + index);
    cluster.until(() => cluster.equal, 30_000);
    const comparisonsAfter = (name) => {
      outage(cluster, b, () => write(cluster, a, name));
      cluster.until(() => cluster.equal, 30_000);
      return cluster.sent.filter(({ message }) => isComparison(message)).length;
    };
    expect(comparisonsAfter("note")).toBe(0);
    expect(comparisonsAfter(REVOKED)).toBeLessThanOrEqual(16);
  });

  it("is no message after a restart, also with an expired document", () => {
    const cluster = chain("writer", "writer");
    const [a, b] = cluster.peers;
    for (const name of [REVOKED, `${REVOKED}/expired`]) write(cluster, a, name);
    cluster.step(a, { type: "delete", by: "peer", request: 1, name: `${REVOKED}/expired` });
    cluster.run(0);
    cluster.remove(b);
    write(cluster, a, "note");
    cluster.add({ store: b.store, peers: [a.url] });
    cluster.until(() => cluster.equal, 30_000);
    expect(cluster.sent.filter(({ message }) => isComparison(message))).toEqual([]);
  });
});

describe("[REV6] a link", () => {
  it("stores nothing after a revocation that did not fit, but still sends, and starts again", () => {
    const cluster = chain("writer", "writer", "writer");
    const [a, b, c] = cluster.peers;
    const failure = failRevocations(b, new StoreFullError("the disk is full"));
    revokeAndWrite(cluster, a);
    cluster.run(100);
    write(cluster, a, "next step");
    cluster.run(20_000);
    expect([arrivals(b), arrivals(c)]).toEqual([[], []]);
    expect(refusals(b)).toContain("YARROW_STORE_FULL");
    write(cluster, b, "own");
    cluster.until(() => textOf(a, "own", cluster.now) === "ann", 30_000);
    failure.mockRestore();
    cluster.until(() => cluster.equal, 60_000);
  });

  it("stays open if the receiver quarantines the revocations", () => {
    const cluster = chain("writer", "writer");
    const [a, b] = cluster.peers;
    failRevocations(b, new Error("a bug"));
    revokeAndWrite(cluster, a);
    cluster.run(20_000);
    expect(arrivals(b)).toEqual(["content"]);
    expect(b.facts("document-failed")).toMatchObject([{ name: REVOKED }]);
    expect(refusals(b)).toEqual([]);
  });

  it("carries what remains of damaged revocations, and the peer reports the rest", () => {
    const cluster = chain("writer", "writer");
    const [a, b] = cluster.peers;
    outage(cluster, b, () => {
      write(cluster, a, REVOKED, "bob");
      revokeAndWrite(cluster, a);
      a.store.damage.log(1);
    });
    cluster.until(() => cluster.equal, 30_000);
    expect(textOf(b, REVOKED, cluster.now)).toBe("ann");
    expect(a.facts("revocations-skipped")).toMatchObject([{ name: REVOKED, peerId: b.replica.peerId }]);
  });

  it("ends without content if the comparison gets no answer", () => {
    const cluster = chain("writer", "writer");
    const [a, b] = cluster.peers;
    cluster.alters = (message) => (isComparison(message) ? [] : message);
    outage(cluster, b, () => revokeAndWrite(cluster, a));
    cluster.until(() => refusals(a).includes("YARROW_TIMEOUT"), 40_000);
    expect(arrivals(b)).toEqual([]);
    cluster.alters = undefined;
    cluster.until(() => cluster.equal, 30_000);
  });

  it("ends over an answer without a question", () => {
    const cluster = chain("writer", "writer");
    const [a, b] = cluster.peers;
    const bytes = encodeFrame([encodeMessage({ type: "nodes", round: REVOCATIONS_ROUND, nodes: [], answered: 1 })]);
    cluster.step(a, { type: "link-frame", link: cluster.linksOf(a, b)[0], bytes });
    expect(refusals(a)).toEqual(["YARROW_FRAME_INVALID"]);
  });
});
