import { lehmer } from "@yarrow/testing/random";
import { describe, expect, it } from "vitest";
import { seeds } from "@yarrow/testing/rounds";
import { documentKey } from "../../src/document/names/keys.ts";
import type { Cluster, Peer } from "../engine/cluster.ts";
import { Editor } from "../engine/cluster.ts";
import { arrange, MINUTE_MS, traffic } from "./scene.ts";

const LAYOUTS = [
  "a$z",
  "a-b b$c z-c",
  "a$b z$b",
  "b$a b$z",
  "a$b c-b d-c z$d",
  "a$b a$c c-b z$b z$c",
  "a-b a-c b$d c$e z-d z-e",
  "a$b b$c c$z z$a a$c b$z",
];

function open(cluster: Cluster, peer: Peer, name = "page"): () => void {
  const { subscriber } = new Editor(cluster, peer, name, { session: true });
  return () => void peer.inbox.push({ type: "detach", subscriber });
}

/** Closes and opens the page during the pause that follows the announcement of another document. */
function reopenQuickly(cluster: Cluster, peer: Peer, close: () => void): void {
  open(cluster, peer, "another");
  cluster.run(10);
  close();
  cluster.run(10);
  open(cluster, peer);
  cluster.run(200);
}

/** Moves a cursor, and returns the peers that it reaches. */
function reached(cluster: Cluster, from: Peer, name = "page"): string[] {
  for (const peer of cluster.peers) peer.mark();
  cluster.step(from, { type: "announce-presence", name, states: [{ clientId: 1, clock: 1, state: "{}" }] });
  cluster.run(200);
  return cluster.peers.filter((peer) => peer.of("presence").length > 0).map(({ url }) => url);
}

describe("awareness across metered links", () => {
  it.each(LAYOUTS)("[METER5] flows for as long as a document is open, without repeated lists: %s", (layout) => {
    const { cluster, peers } = arrange(layout);
    const [a, z] = [peers.a!, peers.z!];
    open(cluster, a);
    cluster.run(2 * MINUTE_MS);
    const close = open(cluster, z);
    cluster.run(1_000);
    expect(a.of("presence-wanted").map(({ name }) => name)).toContain("page");
    cluster.sent.length = 0;
    for (let turn = 0; turn < 20; turn++, cluster.run(7_000)) {
      expect(reached(cluster, a)).toContain(z.url);
      expect(reached(cluster, z)).toContain(a.url);
    }
    expect(cluster.sent.filter(({ message }) => message.type === "interest-offer")).toHaveLength(0);
    close();
    cluster.run(5_000);
    expect(reached(cluster, a)).toEqual([]);
  });

  it.each(LAYOUTS)("asks once for the states of a document that is reopened between two offers: %s", (layout) => {
    const { cluster, peers } = arrange(layout);
    const [a, z] = [peers.a!, peers.z!];
    open(cluster, a);
    const close = open(cluster, z);
    cluster.run(MINUTE_MS + 5_000);
    reopenQuickly(cluster, z, close);
    a.mark();
    cluster.sent.length = 0;
    cluster.run(1_000);
    expect(a.of("presence-wanted").map(({ name }) => name)).toContain("page");
    const crossings = cluster.sent
      .filter(({ message }) => message.type === "interest-offer" && message.added.includes(documentKey("page")))
      .map(({ from, to }) => `${from.url} to ${to.url}`);
    expect(crossings).not.toEqual([]);
    expect(crossings).toEqual([...new Set(crossings)]);
    cluster.sent.length = 0;
    cluster.run(MINUTE_MS);
    expect(cluster.sent.filter(({ message }) => message.type === "interest-offer")).toHaveLength(0);
  });

  it("asks for the states of a reopened document when a congested link has drained", () => {
    const { cluster, peers } = arrange("a$z");
    const [a, z] = [peers.a!, peers.z!];
    open(cluster, a);
    const close = open(cluster, z);
    cluster.run(MINUTE_MS + 5_000);
    const link = cluster.linksOf(z, a)[0]!;
    cluster.step(z, { type: "link-congested", link });
    a.mark();
    reopenQuickly(cluster, z, close);
    cluster.run(2_000);
    expect(a.of("presence-wanted")).toEqual([]);
    cluster.step(z, { type: "link-drained", link });
    cluster.run(2_000);
    expect(a.of("presence-wanted").map(({ name }) => name)).toEqual(["page"]);
  });

  it.each(LAYOUTS)("[METER5] stops after the interested process has died: %s", (layout) => {
    const { cluster, peers } = arrange(layout);
    for (const peer of [peers.a!, peers.z!]) open(cluster, peer);
    cluster.run(MINUTE_MS);
    cluster.remove(peers.z!);
    cluster.run(2 * MINUTE_MS);
    expect(reached(cluster, peers.a!)).toEqual([]);
  });

  it("[METER5] costs a site nothing for documents that only others have open", () => {
    const { cluster, peers } = arrange("a$b y$b z$b");
    open(cluster, peers.a!, "its own");
    cluster.run(1_000);
    for (const name of "byz") open(cluster, peers[name]!);
    expect(traffic(cluster, peers.a!, 10_000)).toEqual({});
    expect(reached(cluster, peers.z!)).toEqual([peers.b!.url, peers.y!.url]);
  });

  it("takes no detour through a site that is linked to two office peers", () => {
    const { cluster, peers } = arrange("a$b a$c c-b z$c");
    for (const name of "bcz") open(cluster, peers[name]!);
    cluster.run(MINUTE_MS);
    expect(reached(cluster, peers.b!)).toEqual([peers.c!.url, peers.z!.url]);
  });

  it("leaves a site that does not have the document open, as a stateless broadcast must", () => {
    const { cluster, peers } = arrange("a$z");
    open(cluster, peers.z!);
    cluster.run(MINUTE_MS);
    expect(reached(cluster, peers.a!)).toEqual([peers.z!.url]);
  });

  it.each([{ interestKeysMax: 2 }, { interestOriginsMax: 1 }])("still arrives past a limit: %o", (config) => {
    const { cluster, peers } = arrange("a$b c$b b$d z$d", { config });
    for (const name of ["one", "two", "page"]) for (const peer of cluster.peers) open(cluster, peer, name);
    cluster.run(MINUTE_MS);
    expect(reached(cluster, peers.a!)).toContain(peers.z!.url);
    expect(reached(cluster, peers.z!)).toContain(peers.a!.url);
  });

  it.each(seeds(30))("[METER5] finds new routes in a random graph that loses links (seed %i)", (seed) => {
    const { below } = lehmer(seed + 1);
    const names = [..."abcdef"];
    const join = (a: string, b: string): string => (below(2) === 0 ? [a, b] : [b, a]).join("$-"[below(2)]);
    const [tree, spare]: [string[], string[]] = [[], []];
    for (const [index, name] of names.entries()) {
      const parent = below(index || 1);
      for (const [at, other] of names.slice(0, index).entries())
        if (at === parent || below(3) === 0) (at === parent ? tree : spare).push(join(name, other));
    }
    const { cluster, peers, sever } = arrange([...tree, ...spare].join(" "));
    const readers = cluster.peers.filter((_, index) => index === 0 || index === 5 || below(3) === 0);
    for (const peer of readers) open(cluster, peer);
    for (const lost of ["", ...spare]) {
      if (lost !== "") sever(peers[lost[0]!]!, peers[lost[2]!]!);
      cluster.run(20_000);
      for (const from of readers) {
        const others = readers.filter((peer) => peer !== from).map(({ url }) => url);
        const story = `from ${from.url} in ${tree.join(" ")} with ${spare.join(" ")}, after losing ${lost}`;
        expect(reached(cluster, from), story).toEqual(expect.arrayContaining(others));
      }
    }
  });
});
