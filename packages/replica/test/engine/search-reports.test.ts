/** How far a follower's search marks move, and where they stop. */
import { describe, expect, it, vi } from "vitest";
import * as Y from "yjs";
import { MemoryStore } from "../../src/memory/memory-store.ts";
import { FURTHER_WRITERS } from "../../src/searches/other-writers.ts";
import { Cluster, Editor } from "./cluster.ts";

/** Longer than two digests take. */
const SETTLE_MS = 40_000;
/** Marks that have stood still for long move on with the beats that answer pings. */
const PING_MS = 5_100;

/** Stands for the searches of a peer, which are done at once unless they are stuck. */
class Searches {
  stuckAt = Infinity;
  followsAfter = Infinity;
  current = { conflicts: 0, authors: 0 };
  saved = this.current;
  awaited;
  readonly otherWriters = { read: () => this.awaited, write: (awaited) => (this.awaited = new Map(awaited)) };
  readonly #store;

  constructor(store) {
    this.#store = store;
  }

  stick() {
    this.stuckAt = this.#store.lastSequence();
  }

  done() {
    const through = Math.min(this.stuckAt, this.#store.lastSequence());
    return { conflicts: through, authors: through };
  }

  ownThrough = () => this.followsAfter;
  marks = () => this.current;
  save = () => (this.saved = this.current);

  advance({ conflicts, authors }) {
    const { current } = this;
    this.current = { conflicts: Math.max(current.conflicts, conflicts), authors: Math.max(current.authors, authors) };
  }
}

class Scene extends Cluster {
  writer(peers = [], options = {}) {
    const peer = this.add({ discovery: false, peers: peers.map(({ url }) => url), ...options });
    const searches = options.searches ?? new Searches(peer.store);
    if (options.role === "follower") searches.followsAfter = 0;
    if (!options.isSilent) peer.replica.reportSearches(searches);
    return Object.assign(peer, { searches });
  }

  follower(peers, options = {}) {
    return this.writer(peers, { ...options, role: "follower" });
  }

  write(peer, name, ms = 500) {
    new Editor(this, peer, name).type("tea");
    this.run(ms);
  }

  pause(peer, other, paused) {
    this.step(peer, { type: "pause-links", peer: other.replica.peerId, paused });
  }

  demote(peer) {
    peer.searches.followsAfter = peer.store.lastSequence();
    this.step(peer, { type: "set-role", request: 1, role: "follower" });
  }
}

const markOf = (peer) => peer.searches.current.conflicts;
const endOf = (peer) => peer.store.lastSequence();
const unsearchedOf = (peer) => [...new Set(peer.store.listArrivals(markOf(peer), 1_000).map(({ name }) => name))];

/** Two linked writers that have confirmed each other's searches, and a follower of the first or of both. */
function twoWriters(follows) {
  const scene = new Scene();
  const first = scene.writer();
  const second = scene.writer([first]);
  const standby = scene.follower(follows === "both" ? [first, second] : [first]);
  scene.run(2_000);
  scene.write(second, "early", SETTLE_MS);
  expect(unsearchedOf(standby)).toEqual([]);
  return { scene, first, second, standby };
}

/** The second writer makes `late` with a stuck search, and the first catches up on it. */
function catchUp(scene, first, second, name = "late") {
  scene.pause(second, first, true);
  second.searches.stick();
  scene.write(second, name);
  scene.pause(second, first, false);
  scene.run(SETTLE_MS);
}

describe("with one writer", () => {
  it("[CNF35] the marks of a chain stop exactly before the first row that the writer has not searched", () => {
    const scene = new Scene();
    const writer = scene.writer();
    // Catching up takes fewer rows, so the three logs have different positions.
    for (let count = 0; count < 5; count++) scene.write(writer, "early");
    const middle = scene.follower([writer]);
    const last = scene.follower([middle]);
    scene.run(2_000);
    scene.write(writer, "searched");
    const ends = [middle, last].map(endOf);
    writer.searches.stick();
    for (const name of ["late", "later"]) scene.write(writer, name);
    scene.run(SETTLE_MS);
    expect([middle, last].map(({ searches }) => searches.current)).toEqual(
      ends.map((end) => ({ conflicts: end, authors: end })),
    );
    writer.searches.stuckAt = Infinity;
    scene.run(PING_MS);
    expect([middle, last].map(unsearchedOf)).toEqual([[], []]);
  });

  it.each([20, 10, 30, 100, 200])("[CNF35] the marks keep up with a writer that edits every %i ms", (everyMs) => {
    const scene = new Scene();
    scene.latencyMs = 40;
    const writer = scene.writer();
    const standby = scene.follower([writer]);
    scene.run(2_000);
    const editor = new Editor(scene, writer, "board");
    const ends = [];
    for (let frame = 0; frame < 500; frame++) {
      editor.type("x");
      scene.run(everyMs);
      ends.push(endOf(writer));
      writer.searches.stuckAt = ends.at(-25) ?? 0;
    }
    expect(endOf(standby) - markOf(standby)).toBeLessThan(50);
  });

  it("[CNF35] the marks of a chain follow a search that ends soon after the last change, without waiting for a ping", () => {
    const scene = new Scene();
    const writer = scene.writer();
    const last = scene.follower([scene.follower([writer])]);
    scene.run(SETTLE_MS);
    // Five tries, so that pings cannot explain it. The digest after a change has gone by then.
    for (let round = 0; round < 5; round++) {
      writer.searches.stick();
      scene.write(writer, "late", 1_200);
      expect(unsearchedOf(last)).toEqual(["late"]);
      writer.searches.stuckAt = Infinity;
      scene.run(1_300);
      expect(unsearchedOf(last)).toEqual([]);
    }
  });

  it("[CNF35] no mark moves while the follower lacks the writer's findings", () => {
    const scene = new Scene();
    const writer = scene.writer();
    const standby = scene.follower([writer]);
    scene.run(2_000);
    writer.searches.stick();
    scene.write(writer, "clash");
    standby.store.setCapacityBytes(0);
    scene.write(writer, "findings");
    writer.searches.stuckAt = Infinity;
    scene.run(2_000);
    expect(unsearchedOf(standby)).toEqual(["clash"]);
  });

  it("[CNF35] a writer that is restored from a backup does not cover what only the follower has", () => {
    const scene = new Scene();
    const lost = scene.writer();
    const standby = scene.follower([lost]);
    scene.run(2_000);
    lost.searches.stick();
    scene.write(lost, "clash");
    scene.remove(lost);
    const restored = scene.writer([], { url: lost.url });
    scene.run(SETTLE_MS);
    for (const name of ["one", "two"]) scene.write(restored, name);
    expect(unsearchedOf(standby)).toEqual(["clash", "one", "two"]);
  });

  it.each(["writer", "middle"])("[CNF35] no mark moves behind a %s that sends no reports", (earlier) => {
    const scene = new Scene();
    const writer = scene.writer([], { isSilent: earlier === "writer" });
    const middle = scene.follower([writer], { isSilent: earlier === "middle" });
    const last = scene.follower([middle]);
    scene.run(2_000);
    scene.write(writer, "a", SETTLE_MS);
    scene.demote(writer);
    scene.run(2_000);
    expect(writer.replica.demotion.state).toBe("confirmed");
    expect(unsearchedOf(last)).toEqual(["a"]);
  });

  it.each([false, true])("[CNF35] reports add no message to an idle link (metered: %s)", (metered) => {
    const typesOf = (isSilent) => {
      const scene = new Scene();
      const writer = scene.writer([], { isSilent });
      scene.follower([writer], { metered, isSilent });
      scene.write(writer, "a", 5_000);
      scene.records = true;
      scene.run(120_000);
      const reports = scene.sent.filter(({ message }) => message.type === "beat" && message.progress);
      expect(reports.length).toBeLessThanOrEqual(120);
      return scene.sent.map(({ message }) => message.type);
    };
    expect(typesOf(false)).toEqual(typesOf(true));
  });

  it.each([false, true])("[ROL25] a demotion waits for its searches, and saves the marks (metered: %s)", (metered) => {
    const scene = new Scene();
    const writer = scene.writer();
    const standby = scene.follower([writer], { metered });
    scene.run(2_000);
    writer.searches.stick();
    scene.write(writer, "a");
    scene.demote(writer);
    scene.run(8_000);
    expect(writer.replica.demotion.state).toBe("sending");
    writer.searches.stuckAt = Infinity;
    scene.until(() => writer.replica.demotion.state === "confirmed", 1_000);
    expect(standby.searches.saved.conflicts).toBe(endOf(standby));
  });

  it("[ROL25] a demotion with a stuck search still delivers its data, and leaves the mark", () => {
    const scene = new Scene();
    const writer = scene.writer();
    const standby = scene.follower([writer]);
    scene.run(2_000);
    writer.searches.stick();
    scene.write(writer, "a");
    scene.demote(writer);
    scene.until(() => writer.replica.demotion.state === "confirmed", 11_000);
    expect(unsearchedOf(standby)).toEqual(["a"]);
  });
});

describe("with several writers", () => {
  it("[CNF36] no mark moves while their edits meet only at the follower", () => {
    const { scene, first, second, standby } = twoWriters("both");
    scene.pause(second, first, true);
    scene.write(first, "pump", 0);
    scene.write(second, "pump", SETTLE_MS);
    expect(unsearchedOf(standby)).toEqual(["pump"]);
    scene.pause(second, first, false);
    scene.run(SETTLE_MS);
    expect(unsearchedOf(standby)).toEqual([]);
  });

  it("[CNF36] a follower waits for each linked writer, even if another has the same documents", () => {
    const { scene, first, second, standby } = twoWriters("both");
    scene.pause(second, first, true);
    second.searches.stick();
    const editor = new Editor(scene, second, "early").type("tea");
    scene.run(500);
    // A client carries the edit to the other writer.
    Y.applyUpdate(new Editor(scene, first, "early").doc, editor.everything());
    scene.run(SETTLE_MS);
    expect(first.replica.root()).toBe(standby.replica.root());
    expect(unsearchedOf(standby)).toEqual(["early"]);
  });

  it("[CNF36] a writer vouches for another's live edits once that has searched, and never for authors", () => {
    const { scene, second, standby } = twoWriters("first");
    second.searches.stick();
    scene.write(second, "late", SETTLE_MS);
    expect(unsearchedOf(standby)).toEqual(["late"]);
    second.searches.stuckAt = Infinity;
    scene.run(SETTLE_MS);
    expect(standby.searches.current).toEqual({ conflicts: endOf(standby), authors: 0 });
  });

  it("[CNF36] a writer that has caught up waits for the sender's search", () => {
    const { scene, first, second, standby } = twoWriters("first");
    catchUp(scene, first, second);
    expect(unsearchedOf(standby)).toEqual(["late"]);
    second.searches.stuckAt = Infinity;
    scene.run(SETTLE_MS);
    expect(unsearchedOf(standby)).toEqual([]);
    scene.remove(second);
    scene.write(first, "alone");
    expect(unsearchedOf(standby)).toEqual([]);
  });

  it("[CNF36] it also waits after a repair on a link that has stayed open", () => {
    const { scene, second, standby } = twoWriters("first");
    second.searches.stick();
    scene.loses = ({ from }) => from === second;
    scene.write(second, "late", 10);
    scene.loses = () => false;
    scene.alters = (message) => (["have", "graft"].includes(message.type) ? [] : message);
    scene.run(SETTLE_MS);
    expect(unsearchedOf(standby)).toEqual(["late"]);
  });

  it("[CNF36] it goes on waiting when the sender is away, across a restart, until the history has expired", () => {
    const { scene, first, second, standby } = twoWriters("first");
    catchUp(scene, first, second);
    scene.remove(second);
    scene.remove(first);
    const restarted = scene.writer([], { store: first.store, url: first.url, searches: first.searches });
    scene.run(SETTLE_MS);
    expect(unsearchedOf(standby)).toEqual(["late"]);
    vi.spyOn(restarted.store, "prunedThrough").mockReturnValue(endOf(restarted));
    scene.run(PING_MS);
    expect(unsearchedOf(standby)).toEqual([]);
  });

  it("[CNF36] it waits for a linked writer whose edits another one has passed on", () => {
    const { scene, first, second, standby } = twoWriters("first");
    const third = scene.writer([first, second]);
    scene.run(SETTLE_MS);
    // Only the second writer gets anything of the third, and only by a repair.
    scene.alters = (message) => (["have", "graft"].includes(message.type) ? [] : message);
    scene.loses = ({ from, to, messages }) =>
      from === third && messages().some(({ type }) => type === "broadcast" || (to === first && type === "documents"));
    third.searches.stick();
    scene.write(third, "late", SETTLE_MS);
    expect([...first.searches.awaited.keys()]).toEqual([second.replica.peerId]);
    expect(unsearchedOf(standby)).toEqual(["late"]);
  });

  it.each([
    ["live", 1],
    ["live", 2],
    ["in a repair", 1],
    ["in a repair", 2],
  ])("[CNF36] it waits for an unlinked writer whose edits arrive %s through %i other writers", (way, between) => {
    const { scene, first, second, standby } = twoWriters("first");
    const farthest = scene.writer([between === 1 ? second : scene.writer([second])]);
    scene.run(SETTLE_MS);
    scene.pause(second, first, way !== "live");
    farthest.searches.stick();
    scene.write(farthest, "late");
    scene.pause(second, first, false);
    scene.run(2 * SETTLE_MS);
    expect(unsearchedOf(standby)).toEqual(["late"]);
    farthest.searches.stuckAt = Infinity;
    scene.run(2 * SETTLE_MS);
    expect(unsearchedOf(standby)).toEqual([]);
  });

  it.each([3, 12])("[CNF36] a site's follower waits for the searches of %i other sites behind the office", (count) => {
    const { scene, second: office, standby } = twoWriters("first");
    const sites = Array.from({ length: count }, () => scene.writer([office]));
    scene.run(SETTLE_MS);
    const [stuck] = sites.slice(-1);
    stuck.searches.stick();
    for (const site of sites) scene.write(site, "late", 0);
    scene.run(2 * SETTLE_MS);
    expect(unsearchedOf(standby)).toEqual(["late"]);
    stuck.searches.stuckAt = Infinity;
    scene.run(2 * SETTLE_MS);
    expect(unsearchedOf(standby)).toEqual([]);
  });

  it("[CNF36] three linked writers that have each other's edits do not wait for each other", () => {
    const { scene, first, second, standby } = twoWriters("first");
    const third = scene.writer([first, second]);
    scene.run(2_000);
    for (const writer of [first, second, third]) scene.write(writer, "late", 0);
    scene.run(SETTLE_MS);
    expect(unsearchedOf(standby)).toEqual([]);
  });

  it("[CNF36] the awaited writers are not stored with every commit", () => {
    const { scene, first, second } = twoWriters("first");
    const write = vi.spyOn(first.searches.otherWriters, "write");
    const editor = new Editor(scene, second, "slow");
    for (let keys = 0; keys < 30; keys++) {
      editor.type("x");
      scene.run(2_000);
    }
    scene.run(SETTLE_MS);
    expect(write.mock.calls.length).toBeLessThanOrEqual(14);
    expect(first.searches.awaited.size).toBe(0);
  });

  it.each([0, 1])("[CNF36] a copy of a writer's database waits for that writer's search, %i writers away", (away) => {
    const scene = new Scene();
    const giver = scene.writer();
    const copy = scene.writer([giver]);
    giver.searches.stick();
    scene.run(2_000);
    scene.write(giver, "late");
    scene.remove(copy);
    // The copy has no record of where its rows came from.
    const restarted = scene.writer([giver], { store: copy.store });
    scene.run(2_000);
    const standby = scene.follower([away === 0 ? restarted : scene.writer([restarted])]);
    scene.run(SETTLE_MS);
    expect(unsearchedOf(standby)).toEqual(["late"]);
  });

  it("[CNF36] the edits of a writer that sends no reports keep the mark, also when it has left", () => {
    const scene = new Scene();
    const writer = scene.writer();
    const earlier = scene.writer([writer], { isSilent: true });
    const standby = scene.follower([writer]);
    scene.run(2_000);
    scene.write(earlier, "late");
    scene.remove(earlier);
    scene.run(SETTLE_MS);
    expect(unsearchedOf(standby)).toEqual(["late"]);
  });
});

const awaitedBy = (scene, peer) => peer.replica.searchMark(scene.now).awaited;

describe("when an instance closes cleanly", () => {
  function fleet(count) {
    const scene = new Scene();
    const writer = scene.writer();
    const standby = scene.follower([writer]);
    const instances = [];
    while (instances.length < count) instances.push(scene.writer([writer, ...instances], { ephemeral: true }));
    scene.run(SETTLE_MS);
    return { scene, writer, standby, instances };
  }

  /** The others get its last messages and the end of the link in one batch. */
  function close(scene, instance) {
    scene.step(instance, { type: "closing", isNamed: false });
    scene.remove(instance);
    scene.run(SETTLE_MS);
  }

  it("[CNF370] its last report lets the marks go on", () => {
    const { scene, standby, instances } = fleet(1);
    scene.write(instances[0], "last", 10);
    expect(unsearchedOf(standby)).toEqual(["last"]);
    close(scene, instances[0]);
    expect(unsearchedOf(standby)).toEqual([]);
    expect(standby.replica.searchMark(scene.now)).toEqual({ ageMs: 0, awaited: [] });
  });

  it.each(["its search is unfinished", "the roots differ"])("[CNF370] [CNF371] it stays awaited if %s", (why) => {
    const { scene, writer, standby, instances } = fleet(1);
    const [instance] = instances;
    const writtenAt = scene.now;
    if (why === "its search is unfinished") instance.searches.stick();
    scene.write(instance, "last", 10);
    if (why === "the roots differ") {
      scene.loses = ({ to }) => to === instance;
      scene.write(writer, "elsewhere", 10);
    }
    close(scene, instance);
    expect(unsearchedOf(standby)).toContain("last");
    const awaited = [instance.replica.peerId];
    expect(standby.replica.searchMark(scene.now)).toEqual({ ageMs: scene.now - writtenAt, awaited });
    expect(writer.replica.searchMark(scene.now)).toEqual({ ageMs: undefined, awaited });
  });

  it("[CNF370] the instances that it awaited are awaited in its place", () => {
    const { scene, writer, standby, instances } = fleet(2);
    const [leaving, staying] = instances;
    staying.searches.stick();
    scene.write(staying, "other", 10);
    scene.write(leaving, "last", 10);
    close(scene, leaving);
    expect(awaitedBy(scene, writer)).toEqual([staying.replica.peerId]);
    expect(unsearchedOf(standby)).toEqual(["other", "last"]);
    staying.searches.stuckAt = Infinity;
    scene.run(SETTLE_MS);
    expect(unsearchedOf(standby)).toEqual([]);
  });
});

describe("when an awaited writer returns", () => {
  /** The second writer dies `ms` after an edit that it has not searched. */
  function outage(ms) {
    const scene = new Scene();
    const first = scene.writer();
    const second = scene.writer([first]);
    const standby = scene.follower([first]);
    scene.run(SETTLE_MS);
    second.searches.stick();
    scene.write(second, "late", ms);
    scene.remove(second);
    scene.run(1_000);
    return { scene, first, second, standby };
  }

  it("[CNF370] with its own disk, its report releases it", () => {
    const { scene, first, second, standby } = outage(10);
    scene.writer([first], { store: second.store });
    scene.run(SETTLE_MS);
    expect(unsearchedOf(standby)).toEqual([]);
  });

  it.each([
    ["before it had reported its position", 10, false],
    ["while the other writer has restarted", 2 * SETTLE_MS, true],
  ])("[CNF370] from a snapshot, it stays awaited until the history has expired, also %s", (_, ms, restarts) => {
    const { scene, first, second, standby } = outage(ms);
    if (restarts) scene.remove(first);
    const { store, url, searches } = first;
    const writer = restarts ? scene.writer([], { store, url, searches }) : first;
    scene.writer([writer], { store: new MemoryStore({ peerId: second.replica.peerId }) });
    scene.run(SETTLE_MS);
    expect(unsearchedOf(standby)).toEqual(["late"]);
    expect(awaitedBy(scene, standby)).toEqual([FURTHER_WRITERS]);
    vi.spyOn(store, "prunedThrough").mockReturnValue(endOf(writer));
    scene.run(PING_MS);
    expect(unsearchedOf(standby)).toEqual([]);
  });
});
