/** When a browser session is answered, which it takes to mean that what it holds is kept here. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import type { Effect } from "../../src/effect.ts";
import type { Peer } from "./cluster.ts";
import { Cluster, Editor, USER, textOf } from "./cluster.ts";

const TAB = 9_000;

/** A writer and a follower of it, linked and equal, with "x" in "n", and a tab that holds "x" and more. */
function pair() {
  const cluster = new Cluster();
  const writer = cluster.add();
  const follower = cluster.add({ role: "follower", peers: [writer.url] });
  const author = new Editor(cluster, writer, "n").type("x");
  cluster.run(3_000);
  const tab = new Y.Doc();
  Y.applyUpdate(tab, author.take().everything());
  tab.getText("t").insert(1, "y");
  follower.mark();
  return { cluster, writer, follower, author, tab };
}

function attach(cluster: Cluster, peer: Peer, doc: Y.Doc, name = "n"): void {
  cluster.step(peer, { type: "attach", subscriber: TAB, name, stateVector: Y.encodeStateVector(doc) });
}

/** As a provider does that is asked. */
function tell(cluster: Cluster, peer: Peer, doc: Y.Doc): void {
  const update = Y.encodeStateAsUpdate(doc);
  cluster.step(peer, { type: "edit", subscriber: TAB, update, by: USER, principal: "", perhapsRead: true });
}

/** What the tab was told, in order. */
function heard(peer: Peer): Effect["type"][] {
  return [...peer.of("admitted"), ...peer.of("answer"), ...peer.of("evict")].map(({ type }) => type);
}

describe("a tab with content that its follower lacks", () => {
  it("is asked for its state at once, and answered when that content arrives from upstream", () => {
    const { cluster, writer, follower, tab } = pair();
    attach(cluster, follower, tab);
    expect(heard(follower)).toEqual(["admitted"]);
    tell(cluster, follower, tab);
    cluster.run(1_000);
    expect(heard(follower)).toEqual(["admitted"]);
    cluster.step(writer, { type: "attach", subscriber: TAB, name: "n", stateVector: Uint8Array.of(0) });
    tell(cluster, writer, tab);
    cluster.run(100);
    expect(heard(follower)).toEqual(["admitted", "answer"]);
    cluster.run(20_000);
    expect(heard(follower)).toEqual(["admitted", "answer"]);
  });

  it("is disconnected without an answer if it wrote that content itself", () => {
    const { cluster, follower, tab } = pair();
    attach(cluster, follower, tab);
    tell(cluster, follower, tab);
    cluster.run(20_000);
    expect(heard(follower)).toEqual(["admitted", "evict"]);
    expect(follower.of("evict")).toMatchObject([{ reason: "read-only" }]);
  });

  it("is answered after 5 s if it does not send that content", () => {
    const { cluster, follower, tab } = pair();
    attach(cluster, follower, tab);
    cluster.run(4_900);
    expect(heard(follower)).toEqual(["admitted"]);
    cluster.run(200);
    expect(heard(follower)).toEqual(["admitted", "answer"]);
  });

  it("is answered when the follower becomes a writer", () => {
    const { cluster, writer, follower, tab } = pair();
    attach(cluster, follower, tab);
    tell(cluster, follower, tab);
    cluster.step(follower, { type: "set-role", request: 1, role: "writer" });
    cluster.run(10);
    expect(heard(follower)).toEqual(["admitted", "answer"]);
    for (const { stateVector } of follower.of("gap")) {
      const update = Y.encodeStateAsUpdate(tab, stateVector);
      cluster.step(follower, { type: "edit", subscriber: TAB, update, by: USER, principal: "" });
    }
    cluster.until(() => textOf(writer, "n", cluster.now) === "xy", 2_000);
  });

  it("with no unknown content is answered at once, and so is a handle", () => {
    const { cluster, follower, author, tab } = pair();
    attach(cluster, follower, author.doc);
    expect(heard(follower)).toEqual(["admitted", "answer"]);
    follower.mark();
    const stateVector = Y.encodeStateVector(tab);
    cluster.step(follower, { type: "attach", subscriber: 1, name: "n", stateVector, countsCopies: true });
    expect(heard(follower)).toEqual(["admitted", "answer"]);
  });
});

describe("a session that attaches again before it is answered", () => {
  it("is answered once, for its latest state vector", () => {
    const cluster = new Cluster();
    const peer = cluster.add({ copies: { copies: 1 } });
    const other = cluster.add({ peers: [peer.url] });
    cluster.run(3_000);
    const tab = new Y.Doc();
    attach(cluster, peer, tab);
    peer.mark();
    // Until its own edit is on the other peer, nothing may pass for the acknowledgement.
    cluster.loses = ({ from }) => from === other;
    tab.getText("t").insert(0, "x");
    tell(cluster, peer, tab);
    attach(cluster, peer, new Y.Doc());
    attach(cluster, peer, tab);
    expect(heard(peer)).toEqual([]);
    cluster.loses = () => false;
    cluster.run(5_000);
    expect(heard(peer)).toEqual(["admitted", "answer"]);
    expect(peer.of("answer")[0]?.update).toEqual(Uint8Array.of(0, 0));
  });
});
