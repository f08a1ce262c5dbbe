/** Which keystrokes the log marks as made without a change of this replica. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { Cluster, Editor, USER } from "./cluster.ts";

function start(count) {
  const cluster = new Cluster(1);
  const { peers } = cluster;
  while (peers.length < count) cluster.add({ peers: peers.map(({ url }) => url), discovery: false });
  cluster.run(3_000);
  const editors = peers.map((peer) => new Editor(cluster, peer, "n"));
  editors[0].type("abcdefgh");
  cluster.run(3_000);
  for (const editor of editors) editor.take();
  return { cluster, peers, editors };
}

function segmentsOf({ store }) {
  const { id, incarnation } = store.readDocument("n");
  return store.readLog(id, incarnation, 0, 10_000).flatMap(({ segments }) => segments);
}

const marksAt = (peer) => segmentsOf(peer).flatMap(({ behind }) => behind ?? []);
const positionAt = ({ store }) => store.readDocument("n").lastSequence;

describe("a session", () => {
  /** Its `send` makes an edit, and says that it had the document at `position`. */
  function startSession() {
    const { cluster, peers, editors } = start(1);
    const [peer] = peers;
    const { subscriber } = new Editor(cluster, peer, "n", { session: true });
    const doc = new Y.Doc();
    Y.applyUpdate(doc, Y.encodeStateAsUpdate(editors[0].doc));
    cluster.run(1);
    const send = (edit, applied) => {
      doc.once("update", (update) =>
        peer.inbox.push({ type: "edit", subscriber, update, by: USER, principal: "", answersGaps: true, applied }),
      );
      edit(doc.getText("t"));
      cluster.run(1);
    };
    return { cluster, peer, other: editors[0], send, position: positionAt(peer) };
  }
  const type = (text) => text.insert(0, "x");

  it.each([
    { waitMs: 590, roundTripMs: 100, isLate: false },
    { waitMs: 610, roundTripMs: 100, isLate: true },
    { waitMs: 1_990, roundTripMs: undefined, isLate: false },
    { waitMs: 2_010, roundTripMs: undefined, isLate: true },
  ])("[CNF1000] that lacks a change of $waitMs ms ago, with a round trip of $roundTripMs, is late: $isLate", (row) => {
    const { cluster, peer, other, send, position } = startSession();
    other.type("y");
    cluster.run(row.waitMs);
    send(type, { position, roundTripMs: row.roundTripMs });
    expect(marksAt(peer)).toEqual([{ position, isLate: row.isLate }]);
  });

  it("[CNF1000] is not marked for lacking its own edits, or without a statement", () => {
    const { cluster, peer, other, send, position } = startSession();
    send(type, { position, roundTripMs: 0 });
    cluster.run(5_000);
    send(type, { position, roundTripMs: 0 });
    other.type("y");
    cluster.run(5_000);
    send(type, undefined);
    send(type, { position: positionAt(peer), roundTripMs: 0 });
    expect(marksAt(peer)).toEqual([]);
    expect(new Set(segmentsOf(peer).flatMap(({ sender }) => sender ?? [])).size).toBe(1);
  });

  it("[CNF1000] is late also if the peer has forgotten the change that it lacks", () => {
    const { cluster, peer, other, send, position } = startSession();
    other.type("y");
    cluster.run(200_000);
    other.type("z");
    cluster.run(1);
    send(type, { position, roundTripMs: 0 });
    expect(marksAt(peer)).toEqual([{ position, isLate: true }]);
  });

  it("[CNF1003] leaves the ids of a deletion that another has made first", () => {
    const { cluster, peer, other, send, position } = startSession();
    other.doc.getText("t").delete(2, 1);
    cluster.run(1_000);
    send((text) => text.delete(2, 1), { position, roundTripMs: 0 });
    const { update, behind } = segmentsOf(peer).at(-1);
    expect([...update]).toEqual([0, 0]);
    expect(Y.decodeSnapshot(behind.repeated).ds.clients.get(other.doc.clientID)).toEqual([{ clock: 2, len: 1 }]);
  });
});

describe("another peer", () => {
  it.each([2, 3])("[CNF1002] is late if all its links hang (%i peers)", (count) => {
    const { cluster, peers, editors } = start(count);
    const positions = peers.map(positionAt);
    cluster.stalls = (from, to) => from === peers[1] || to === peers[1];
    editors[0].type("x");
    editors[1].type("y");
    cluster.run(3_000);
    cluster.flow();
    cluster.run(1_000);
    expect(peers.map(marksAt)).toEqual(
      peers.map((_, at) => (at < 2 ? [{ position: positions[at], isLate: true }] : [])),
    );
  });

  it("[CNF1002] lacks only the changes after the last one that it has applied", () => {
    const { cluster, peers, editors } = start(2);
    editors[0].type("w");
    cluster.run(10);
    const position = positionAt(peers[0]);
    cluster.stalls = (from) => from === peers[0];
    editors[0].type("x");
    cluster.run(1_000);
    editors[1].take().type("y");
    cluster.run(10);
    expect(marksAt(peers[0])).toEqual([{ position, isLate: true }]);
  });

  it.each([
    { way: "a broadcast", alters: undefined },
    { way: "a repair", alters: (message) => (["broadcast", "have"].includes(message.type) ? [] : message) },
  ])("[CNF1002] is not marked if a third peer has brought the change in $way", ({ alters }) => {
    const { cluster, peers, editors } = start(3);
    cluster.stalls = (from, to) => from === peers[0] && to === peers[1];
    cluster.alters = alters;
    editors[0].type("x");
    cluster.until(() => editors[1].take().text.includes("x"), 14_000);
    cluster.alters = undefined;
    cluster.run(1_000);
    editors[1].type("y");
    cluster.run(100);
    expect(editors[0].take().text).toContain("y");
    expect(peers.flatMap(marksAt)).toEqual([]);
  });

  it("[CNF1002] is late after a repair, for a change that came after that", () => {
    const { cluster, peers, editors } = start(2);
    cluster.alters = (message) => (message.type === "broadcast" ? [] : message);
    editors[0].type("w");
    cluster.until(() => editors[1].take().text.includes("w"), 14_000);
    cluster.alters = undefined;
    const position = positionAt(peers[0]);
    cluster.stalls = (from) => from === peers[0];
    editors[0].type("x");
    cluster.run(1_000);
    editors[1].type("y");
    cluster.run(10);
    expect(marksAt(peers[0])).toEqual([{ position, isLate: true }]);
  });

  it("[CNF1002] is not late on a distant line that works", () => {
    const cluster = new Cluster(1);
    cluster.latencyMs = 700;
    const peers = [cluster.add({ discovery: false })];
    peers.push(cluster.add({ peers: [peers[0].url], discovery: false }));
    cluster.run(20_000);
    const editors = peers.map((peer) => new Editor(cluster, peer, "n"));
    editors[0].type("abc");
    cluster.run(5_000);
    for (let key = 0; key < 40; key++, cluster.run(150)) editors[key % 2].take().type("x");
    cluster.run(5_000);
    expect(new Set(peers.flatMap(marksAt).map(({ isLate }) => isLate))).toEqual(new Set([false]));
  });
});
