/** One tree per origin: how it is cut, told of and mended. One replica, with links whose other ends the test plays. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { PIECE_PREFIX } from "../../src/document/names/reserved-names.ts";
import { Editor } from "../engine/cluster.ts";
import { Author, Puppet, ranges, stage } from "./puppet.ts";

describe("pruning", () => {
  it("a duplicate prunes the link that delivered it, only for that origin", () => {
    const { puppets } = stage(3);
    const [first, second, third] = puppets;
    const author = new Author();
    const broadcast = author.write();
    first.say(broadcast);
    expect(first.heard()).toEqual([]);
    expect(second.heard()).toMatchObject([{ type: "broadcast", ordinal: 1 }]);
    expect(third!.heard()).toMatchObject([{ type: "broadcast", ordinal: 1 }]);
    second.say(broadcast);
    expect(second.heard()).toEqual([{ type: "prune", origin: author.origin }]);
    expect(first.heard()).toEqual([]);
    // The pruned link still gets what comes: it has to say itself that it needs none.
    first.say(author.write());
    expect(second.heard()).toMatchObject([{ type: "broadcast", ordinal: 2 }]);
  });

  it("a link that is pruned for one origin still gets the broadcasts of all others", () => {
    const { cluster, peer, puppets } = stage(2);
    const [first, second] = puppets;
    const [author, other] = [new Author(), new Author("dd".repeat(8))];
    first.say(author.write());
    second.heard();
    second.say({ type: "prune", origin: author.origin });
    first.say(author.write());
    expect(second.heard()).toEqual([]);
    first.say(other.write({ name: "m" }));
    expect(second.heard()).toMatchObject([{ type: "broadcast", origin: other.origin }]);
    new Editor(cluster, peer, "n").type("y");
    cluster.run(0);
    expect(second.heard()).toMatchObject([{ type: "broadcast", origin: peer.replica.processId, ordinal: 1 }]);
  });

  it("a link that returns our own broadcast is pruned", () => {
    const { cluster, peer, puppets } = stage(2);
    const [first, second] = puppets;
    new Editor(cluster, peer, "n").type("y");
    cluster.run(0);
    const [own] = first.heard();
    second.heard();
    second.say(own!);
    expect(second.heard()).toEqual([{ type: "prune", origin: peer.replica.processId }]);
  });

  it("the link that most recently delivered a new broadcast is never pruned", () => {
    const { puppets } = stage(2);
    const [first, second] = puppets;
    const author = new Author();
    const [one, two] = [author.write(), author.write()];
    first.say(one);
    second.say(two);
    first.heard();
    second.heard();
    // Both bring what the other brought before: one of them has to stay.
    second.say(one);
    expect(second.heard()).toEqual([]);
    first.say(two);
    expect(first.heard()).toEqual([{ type: "prune", origin: author.origin }]);
    // The one that stays is the last, and stays even when the same comes again.
    second.say(one, two);
    expect(second.heard()).toEqual([]);
  });

  it("a duplicate prunes nothing if the link that delivered the original has closed", () => {
    const { puppets } = stage(2);
    const [first, second] = puppets;
    const broadcast = new Author().write();
    first.say(broadcast);
    second.heard();
    first.end();
    second.say(broadcast);
    expect(second.heard()).toEqual([]);
  });

  it("a link is pruned at most once in five seconds per origin", () => {
    const { cluster, puppets } = stage(2);
    const [first, second] = puppets;
    const author = new Author();
    const broadcast = author.write();
    first.say(broadcast);
    second.heard();
    second.say(broadcast, broadcast);
    expect(second.heard()).toEqual([{ type: "prune", origin: author.origin }]);
    cluster.run(4_999);
    second.say(broadcast);
    expect(second.heard()).toEqual([]);
    cluster.run(1);
    second.say(broadcast);
    expect(second.heard()).toEqual([{ type: "prune", origin: author.origin }]);
  });

  it("a broadcast that was in transit on a pruned link does not make that link the parent", () => {
    const { puppets } = stage(2);
    const [first, second] = puppets;
    const author = new Author();
    const [one, two] = [author.write(), author.write()];
    first.say(one);
    second.heard();
    second.say(one);
    expect(second.heard()).toMatchObject([{ type: "prune" }]);
    second.say(two);
    first.heard();
    first.say(two);
    expect(first.heard()).toEqual([]);
  });

  it("a pruned link that still delivers first after five seconds becomes the parent", () => {
    const { cluster, puppets } = stage(2);
    const [first, second] = puppets;
    const author = new Author();
    const [one, two, three] = [author.write(), author.write(), author.write()];
    first.say(one);
    second.say(one);
    cluster.run(5_000);
    second.say(two);
    first.heard();
    first.say(two);
    expect(first.heard()).toEqual([{ type: "prune", origin: author.origin }]);
    second.heard();
    second.say(three, three);
    expect(second.heard()).toEqual([]);
  });
});

describe("lazy announcements", () => {
  it("a pruned link is sent the ranges of new broadcasts after 100 ms", () => {
    const { cluster, puppets } = stage(2);
    const [first, second] = puppets;
    const author = new Author();
    first.say(author.write());
    second.say({ type: "prune", origin: author.origin });
    second.heard();
    for (let i = 0; i < 3; i++) first.say(author.write());
    author.write();
    first.say(author.write());
    cluster.run(99);
    expect(second.heard()).toEqual([]);
    cluster.run(1);
    expect(second.heard()).toEqual([{ type: "have", origins: ranges(author.origin, [2, 4], [6, 6]) }]);
    // Nothing is told twice, and nothing to where it came from.
    cluster.run(200);
    expect(second.heard()).toEqual([]);
    expect(first.heard().filter(({ type }) => type === "have")).toEqual([]);
  });

  it("nothing is announced to a peer that does not accept changes", () => {
    const { cluster, peer, puppets } = stage(1, { role: "follower", peers: [] });
    const author = new Author();
    const [writer] = puppets;
    writer.say(author.write());
    const idle = new Puppet(cluster, peer);
    idle.say({ type: "prune", origin: author.origin }, { type: "graft", origins: ranges(author.origin, [1, 1]) });
    writer.say(author.write());
    cluster.run(300);
    expect(idle.heard()).toEqual([]);
  });
});

describe("grafting", () => {
  it("a missing announced broadcast is requested after 250 ms, then from the next link after half that time", () => {
    const { cluster, puppets } = stage(3);
    const [first, second, third] = puppets;
    const author = new Author();
    const [one, two, three] = [author.write(), author.write(), author.write()];
    first.say(one);
    second.say({ type: "have", origins: ranges(author.origin, [1, 3]) });
    third!.say({ type: "have", origins: ranges(author.origin, [2, 2]) });
    first.say(two);
    for (const puppet of puppets) puppet.heard();
    cluster.run(249);
    expect(puppets.flatMap((puppet) => puppet.heard())).toEqual([]);
    third!.say({ type: "have", origins: ranges(author.origin, [3, 3]) });
    cluster.run(1);
    expect(second.heard()).toEqual([{ type: "graft", origins: ranges(author.origin, [3, 3]) }]);
    cluster.run(124);
    expect(puppets.flatMap((puppet) => puppet.heard())).toEqual([]);
    cluster.run(1);
    expect(third!.heard()).toEqual([{ type: "graft", origins: ranges(author.origin, [3, 3]) }]);
    cluster.run(125);
    expect(second.heard()).toEqual([{ type: "graft", origins: ranges(author.origin, [3, 3]) }]);
    second.say(three);
    cluster.run(1_000);
    expect(puppets.flatMap((puppet) => puppet.heard()).filter(({ type }) => type === "graft")).toEqual([]);
  });

  it("a slow link gets three round trips before a broadcast is requested", () => {
    const { cluster, peer, puppets } = stage(1);
    const author = new Author();
    const [far] = puppets;
    cluster.run(5_000);
    cluster.run(100);
    far.say({ type: "pong", sequence: 1, stopwatchMs: 0 });
    expect(peer.replica.status(cluster.now).links[0]!.rttMs).toBe(100);
    far.heard();
    far.say({ type: "have", origins: ranges(author.origin, [1, 1]) });
    cluster.run(299);
    expect(far.heard()).toEqual([]);
    cluster.run(1);
    expect(far.heard()).toMatchObject([{ type: "graft" }]);
  });

  it("nothing is requested while a large message, which may be the announced one, is arriving", () => {
    const { cluster, puppets } = stage(2);
    const [first, second] = puppets;
    const piece = { type: "fragment", transfer: 1, total: 1_000, bytes: new Uint8Array(100) } as const;
    second.say({ type: "have", origins: ranges(new Author().origin, [1, 1]) });
    cluster.run(200);
    first.say(piece);
    cluster.run(1_990);
    expect(second.heard()).toEqual([]);
    cluster.run(60);
    expect(second.heard()).toMatchObject([{ type: "graft" }]);
    // What was asked for once is asked for again, whatever comes in.
    first.say(piece);
    cluster.run(125);
    expect(second.heard()).toMatchObject([{ type: "graft" }]);
  });

  it("grafts promptly around a silent parent, although another link carries bulk traffic", () => {
    const { cluster, puppets } = stage(3);
    const [parent, announcer, busy] = puppets;
    const author = new Author();
    parent.say(author.write());
    announcer.say({ type: "have", origins: ranges(author.origin, [2, 2]) });
    busy.say({ type: "fragment", transfer: 1, total: 1_000, bytes: new Uint8Array(100) });
    cluster.run(250);
    expect(announcer.heard().map(({ type }) => type)).toContain("graft");
  });

  it("a large message that never ends delays a request by at most the round timeout", () => {
    const { cluster, puppets } = stage(1, { config: { roundTimeoutMs: 1_000 } });
    const [only] = puppets;
    const piece = { type: "fragment", transfer: 1, total: 1_000, bytes: new Uint8Array(1) } as const;
    only.say({ type: "have", origins: ranges(new Author().origin, [1, 1]) });
    const startedAt = cluster.now;
    while (!only.heard().some(({ type }) => type === "graft")) {
      only.say(piece);
      cluster.run(25);
    }
    expect(cluster.now - startedAt).toBe(1_000);
  });

  it("a broadcast is left to anti-entropy after eight requests", () => {
    const { cluster, puppets } = stage(1);
    const [only] = puppets;
    only.say({ type: "have", origins: ranges(new Author().origin, [1, 1]) });
    cluster.run(250 + 7 * 125);
    expect(only.types().filter((type) => type === "graft").length).toBe(8);
    cluster.run(125);
    expect(only.types()).toContain("stream-ask");
    cluster.run(2_000);
    expect(only.heard().filter(({ type }) => type === "graft")).toEqual([]);
  });

  it("a graft makes the link eager again, and the requested broadcasts arrive with their age", () => {
    const { cluster, puppets } = stage(2);
    const [first, second] = puppets;
    const author = new Author();
    first.say(author.write());
    second.say({ type: "prune", origin: author.origin });
    first.say(author.write({ ageMs: 40 }), author.write());
    second.heard();
    cluster.run(1_000);
    second.heard();
    second.say({ type: "graft", origins: ranges(author.origin, [2, 2]) });
    expect(second.heard()).toMatchObject([{ type: "broadcast", ordinal: 2, ageMs: 1_040 }]);
    first.say(author.write());
    expect(second.heard()).toMatchObject([{ type: "broadcast", ordinal: 4 }]);
  });

  it("a requested broadcast that is still in transit gets no answer, and arrives", () => {
    const { puppets } = stage(2);
    const [first, second] = puppets;
    const author = new Author();
    const [one, two] = [author.write(), author.write()];
    first.say(one);
    second.say({ type: "prune", origin: author.origin });
    second.heard();
    second.say({ type: "graft", origins: ranges(author.origin, [2, 2]) });
    expect(second.heard()).toEqual([]);
    first.say(two);
    expect(second.heard()).toMatchObject([{ type: "broadcast", ordinal: 2 }]);
  });

  it("a broadcast that is no longer cached is reported as gone", () => {
    const { cluster, puppets } = stage(2, { config: { payloadsMs: 1_000 } });
    const [first, second] = puppets;
    const author = new Author();
    first.say(author.write());
    cluster.run(1_000);
    second.heard();
    second.say({ type: "graft", origins: ranges(author.origin, [1, 1]) });
    expect(second.heard()).toMatchObject([{ type: "broadcast", ordinal: 1 }]);
    cluster.run(1);
    second.say({ type: "graft", origins: ranges(author.origin, [1, 1]) });
    expect(second.heard()).toEqual([{ type: "gone", origins: ranges(author.origin, [1, 1]) }]);
  });

  it("a piece of a file displaces no edit from the cache, and is reported as gone", () => {
    const { puppets } = stage(2, { config: { payloadsBytesMax: 1_000 } });
    const [first, second] = puppets;
    const author = new Author();
    const piece = new Y.Doc();
    piece.getMap("file").set("value", new Uint8Array(2_000));
    const segments = [{ principal: "", update: Y.encodeStateAsUpdate(piece) }];
    first.say(author.write(), author.write({ name: `${PIECE_PREFIX}0`, segments }));
    expect(second.heard()).toMatchObject([{ ordinal: 1 }, { ordinal: 2, segments }]);
    second.say({ type: "graft", origins: ranges(author.origin, [1, 2]) });
    expect(second.heard()).toMatchObject([
      { type: "broadcast", ordinal: 1 },
      { type: "gone", origins: ranges(author.origin, [2, 2]) },
    ]);
  });

  it("a round starts with the last link that had a broadcast when it reports it as gone", () => {
    const { cluster, puppets } = stage(2);
    const [first, second] = puppets;
    const { origin } = new Author();
    first.say({ type: "have", origins: ranges(origin, [1, 1]) });
    second.say({ type: "have", origins: ranges(origin, [1, 1]) });
    first.types();
    second.types();
    first.say({ type: "gone", origins: ranges(origin, [1, 1]) });
    expect([...first.types(), ...second.types()]).not.toContain("stream-ask");
    second.say({ type: "gone", origins: ranges(origin, [1, 1]) });
    cluster.run(0);
    expect(second.types()).toContain("stream-ask");
    // Of what was never wanted, nothing follows.
    first.say({ type: "gone", origins: ranges(origin, [7, 7]) });
    cluster.run(500);
    expect(first.types()).not.toContain("stream-ask");
  });

  it("a broadcast that the tree link skipped is detected and requested at once", () => {
    const { cluster, puppets } = stage(2);
    const [first, second] = puppets;
    const author = new Author();
    first.say(author.write());
    author.write();
    first.say(author.write());
    cluster.run(250);
    expect(first.heard()).toEqual([{ type: "graft", origins: ranges(author.origin, [2, 2]) }]);
    expect(second.heard().filter(({ type }) => type === "graft")).toEqual([]);
  });

  it("a broadcast that a new link skipped may still arrive on the previous one", () => {
    const { cluster, puppets } = stage(2);
    const [first, second] = puppets;
    const author = new Author();
    first.say(author.write());
    author.write();
    second.say(author.write());
    cluster.run(500);
    expect(puppets.flatMap((puppet) => puppet.heard()).filter(({ type }) => type === "graft")).toEqual([]);
  });

  it("a broadcast counts as missing if an origin's new link skips it after the previous link has closed", () => {
    const { cluster, puppets } = stage(2);
    const [first, second] = puppets;
    const author = new Author();
    first.say(author.write());
    author.write();
    first.end();
    second.say(author.write());
    second.heard();
    cluster.run(250);
    expect(second.heard()).toEqual([{ type: "graft", origins: ranges(author.origin, [2, 2]) }]);
  });

  it("broadcasts from before a link opened are left to its first round", () => {
    const { cluster, peer, puppets } = stage(2);
    const [first] = puppets;
    const author = new Author();
    first.say(author.write());
    author.write();
    first.end();
    cluster.run(1_000);
    const third = new Puppet(cluster, peer);
    third.say(author.write());
    third.heard();
    cluster.run(500);
    expect(third.heard().filter(({ type }) => type === "graft")).toEqual([]);
  });

  it("a grafting peer is sent the broadcasts since the last announcement to it", () => {
    const { cluster, puppets } = stage(2);
    const [first, second] = puppets;
    const author = new Author();
    first.say(author.write());
    second.say({ type: "prune", origin: author.origin });
    first.say(author.write());
    cluster.run(100);
    second.heard();
    first.say(author.write());
    expect(second.heard()).toEqual([]);
    second.say({ type: "graft", origins: ranges(author.origin) });
    expect(second.heard()).toMatchObject([{ type: "broadcast", ordinal: 3 }]);
    cluster.run(500);
    expect(second.heard()).toEqual([]);
  });

  it("when an origin's parent link closes, the links that were pruned for it are grafted at once", () => {
    const { cluster, puppets } = stage(3);
    const [first, second, third] = puppets;
    const [author, other] = [new Author(), new Author("dd".repeat(8))];
    const broadcasts = [author.write(), other.write({ name: "m" })];
    first.say(broadcasts[0]!);
    third!.say(broadcasts[1]!);
    second.say(...broadcasts);
    for (const puppet of puppets) puppet.heard();
    first.end();
    cluster.run(0);
    expect(second.heard()).toEqual([{ type: "graft", origins: ranges(author.origin) }]);
    expect(third!.heard()).toEqual([]);
  });
});
