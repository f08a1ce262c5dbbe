/** When an ephemeral peer is ready: on a folder that has been kept, and among peers that are all new. */
import { lehmer } from "@yarrow/testing/random";
import { describe, expect, it, vi } from "vitest";
import { Link } from "../../src/links/link.ts";
import { MemoryStore } from "../../src/memory/memory-store.ts";
import { Cluster, Editor, peerIdOf, textOf } from "./cluster.ts";

const NAME = "ws://fleet:1";
const NOWHERE = "ws://nowhere:1";

class Fleet extends Cluster {
  #stores = 100;

  /** An ephemeral peer on a folder that has completed its initial sync. */
  kept(peers, options = {}) {
    return this.add({ ephemeral: true, peers, ...options });
  }

  fresh(peers, options = {}) {
    const store = new MemoryStore({ peerId: peerIdOf(this.#stores++) });
    store.transaction(() => store.writePhase("filling"));
    return this.kept(peers, { store, ...options });
  }

  /** A lasting writer with a document. */
  writer(options = {}) {
    const writer = this.add(options);
    new Editor(this, writer, "settings").type("closed");
    this.step(writer, ...writer.inbox.splice(0));
    return writer;
  }

  /** Makes a name lead to a random peer of a list. The list may change later. */
  list(listed, name = NAME) {
    const { below } = lehmer(7);
    this.names.set(name, () => listed[below(listed.length)]);
  }

  /** Runs until the peer is ready, and returns the document that it has at that moment. */
  settingsWhenReady(peer, ms = 5_000) {
    this.until(() => isReady(peer), ms);
    return textOf(peer, "settings", this.now);
  }
}

const isReady = ({ replica }) => replica.initialSync.isComplete && !replica.initialSync.isRejoining;
const serves = ({ replica }) => replica.notYet() === undefined;

describe("a kept folder", () => {
  it("[EPH10, EPH11] serves users after 30 s, and is ready only after a round", () => {
    const fleet = new Fleet();
    const job = fleet.kept(["ws://writer:1"]);
    fleet.run(29_000);
    expect([serves(job), isReady(job)]).toEqual([false, false]);
    fleet.run(90_000);
    expect([serves(job), isReady(job)]).toEqual([true, false]);
    expect(job.facts("not-rejoined")).toMatchObject([{ ms: 30_000 }]);
    fleet.latencyMs = 20;
    fleet.writer({ url: "ws://writer:1" });
    expect(fleet.settingsWhenReady(job)).toBe("closed");
  });

  it("[EPH10] needs no round without configured peers, or if it is not ephemeral", () => {
    const fleet = new Fleet();
    expect([fleet.kept([]), fleet.add({ peers: [NOWHERE] })].map(isReady)).toEqual([true, true]);
  });

  it.each([2, 14])("[EPH10] a fleet of %i that restarts together does not wait for itself", (size) => {
    const fleet = new Fleet();
    const urls = Array.from({ length: size }, (_, index) => `ws://web-${index}:1`);
    const instances = urls.map((url) => fleet.kept(urls, { url }));
    fleet.run(5_000);
    expect(instances.every(isReady)).toBe(true);
  });

  it("[EPH10] nor does a fleet behind one name", () => {
    const fleet = new Fleet();
    const instances = [fleet.kept([NAME]), fleet.kept([NAME]), fleet.kept([NAME])];
    fleet.list(instances);
    fleet.run(10_000);
    expect(instances.every(isReady)).toBe(true);
  });

  it("[EPH10] probes that name beside a strained link only until it is ready", () => {
    vi.spyOn(Link.prototype, "isStrained").mockReturnValue(true);
    const fleet = new Fleet();
    const instances = [fleet.kept([NAME]), fleet.kept([NAME]), fleet.kept([NAME])];
    fleet.list(instances);
    fleet.run(10_000);
    expect(instances.every(isReady)).toBe(true);
    const dials = () => instances.flatMap((instance) => instance.of("dial")).length;
    // A name that has last led to the peer itself is probed until it leads to another.
    fleet.run(3_600_000);
    const before = dials();
    fleet.run(3_600_000);
    expect(dials()).toBe(before);
  });

  it("[EPH10] waiting peers do not count while an address is silent, also for a new folder that they fill", () => {
    const fleet = new Fleet();
    const peers = ["ws://writer:1", "ws://web-1:1", "ws://web-2:1"];
    const instances = [fleet.kept(peers, { url: peers[1] }), fleet.kept(peers, { url: peers[2] }), fleet.fresh(peers)];
    fleet.run(60_000);
    expect(instances.map(isReady)).toEqual([false, false, false]);
    expect(instances.map(serves)).toEqual([true, true, false]);
    fleet.latencyMs = 20;
    fleet.writer({ url: peers[0] });
    for (const instance of instances) expect(fleet.settingsWhenReady(instance)).toBe("closed");
  });

  it("[EPH10] waiting peers do not count while a writer that has answered is still sending", () => {
    const fleet = new Fleet();
    const writer = fleet.writer();
    const peers = [writer.url, "ws://web-1:1", "ws://web-2:1"];
    const instances = peers.slice(1).map((url) => fleet.kept(peers, { url }));
    fleet.loses = ({ from, messages }) =>
      from === writer && messages().some(({ type }) => ["documents", "stream", "broadcast"].includes(type));
    fleet.run(5_000);
    expect(instances.map(isReady)).toEqual([false, false]);
    fleet.loses = () => false;
    for (const instance of instances) expect(fleet.settingsWhenReady(instance, 120_000)).toBe("closed");
  });

  it.each([NAME, "ws://web:1"])("[EPH11] whose address %s leads to itself is ready after 30 s, and warns", (url) => {
    const fleet = new Fleet();
    const instance = fleet.kept([url], { url: "ws://web:1" });
    fleet.list([instance]);
    fleet.run(29_000);
    expect(isReady(instance)).toBe(false);
    fleet.run(1_000);
    expect([isReady(instance), instance.facts("not-rejoined").length]).toEqual([true, 1]);
  });

  it("[EPH11] hands over while it waits, to a successor that it has filled", () => {
    const fleet = new Fleet();
    const old = fleet.writer({ ephemeral: true, peers: [NOWHERE] });
    const next = fleet.fresh([old.url, NOWHERE]);
    fleet.step(old, { type: "leave", endsWrites: true }, { type: "hand-over", request: 1 });
    fleet.until(() => old.of("handed-over").length > 0, 2_000);
    expect([textOf(next, "settings", fleet.now), isReady(next)]).toEqual(["closed", false]);
  });
});

describe("new ephemeral peers", () => {
  it.each([
    ["both", [0, 1]],
    ["only one of them", [1]],
  ])("[EPH12] keep waiting behind a name that lists %s, until it lists a writer", (_, positions) => {
    const fleet = new Fleet();
    const instances = [fleet.fresh([NAME]), fleet.fresh([NAME])];
    const listed = positions.map((position) => instances[position]);
    fleet.list(listed);
    fleet.run(90_000);
    for (const { replica } of instances) expect(replica.initialSync).toMatchObject({ isNew: true, needsCatchUp: true });
    expect(instances.map((one) => one.facts("cluster-not-started").length)).toEqual([1, 1]);
    listed.push(fleet.writer());
    for (const instance of instances) expect(fleet.settingsWhenReady(instance)).toBe("closed");
  });

  it("[EPH12] do not start a cluster alone", () => {
    const fleet = new Fleet();
    const instance = fleet.fresh([NAME]);
    fleet.list([instance]);
    fleet.run(120_000);
    expect([serves(instance), instance.facts("cluster-not-started").length]).toEqual([false, 1]);
  });

  it("[EPH1, EPH12] with catchUp, start a cluster if their name leads only to themselves, but not if it leads nowhere", () => {
    const fleet = new Fleet();
    const catchUp = () => ["192.0.2.1"];
    const instances = [fleet.fresh([NAME], { catchUp, url: NAME }), fleet.fresh([NOWHERE], { catchUp })];
    fleet.list([instances[0]]);
    fleet.run(150_000);
    expect(instances.map(serves)).toEqual([true, false]);
  });

  it("[EPH12] do not take a name that all of them advertise for one peer's own", () => {
    const fleet = new Fleet();
    const instances = [fleet.fresh([NAME], { url: NAME }), fleet.fresh([NAME], { url: NAME })];
    fleet.list(instances.toReversed());
    fleet.run(120_000);
    expect(instances.map(serves)).toEqual([false, false]);
  });

  it.each([true, false])("[EPH12] start a cluster if they list each other (as advertised: %s)", (isAdvertised) => {
    const fleet = new Fleet();
    const urls = ["ws://web-1:1", "ws://web-2:1", "ws://web-3:1"];
    const instances = urls.map((url) => fleet.fresh(urls, isAdvertised ? { url } : {}));
    for (const [index, url] of urls.entries()) fleet.list([instances[index]], url);
    fleet.run(5_000);
    expect(instances.every(isReady)).toBe(true);
    expect(instances.flatMap((one) => [...one.facts("cluster-started"), ...one.facts("cluster-not-started")])).toEqual(
      [],
    );
  });

  it("[EPH12] do not keep a new lasting peer from starting the cluster", () => {
    const fleet = new Fleet();
    const peers = [fleet.fresh([NAME]), fleet.fresh([NAME], { ephemeral: false })];
    fleet.list(peers);
    fleet.run(9_000);
    expect(peers.every(isReady)).toBe(true);
  });
});
