/** Flipped bits on the disk: what survives is served, what is lost comes back from others. */
import { describe, expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { MemoryStore } from "../../src/memory/memory-store.ts";
import { isLost } from "../../src/catalog/lost.ts";
import type { Peer } from "./cluster.ts";
import { Cluster, Editor, peerIdOf, textOf } from "./cluster.ts";

const LINES = 20;
const line = (i: number): string => `line ${i} ${"-".repeat(60)} `;
const WHOLE = Array.from({ length: LINES }, (_, i) => line(i)).join("");
/** Checkpoints are written early, so that damage lies before them as well. */
const CONFIG = { checkpointBytes: 100, historyMs: 60_000, compactTailBytes: 1e9 };

/** A peer with one document of several rows, and another with the same where it is not `alone`. */
function peers(alone: boolean) {
  const cluster = new Cluster();
  const a = cluster.add({ config: CONFIG });
  const b = alone ? undefined : cluster.add({ peers: [a.url], config: CONFIG });
  if (!alone) cluster.run(2_000);
  const writer = new Editor(cluster, a, "n");
  for (let i = 0; i < LINES; i++) {
    writer.type(line(i));
    cluster.run(5);
  }
  new Editor(cluster, a, "other").type("untouched");
  cluster.run(2_000);
  return { cluster, a, b, writer };
}

function restart(cluster: Cluster, peer: Peer, to?: Peer): Peer {
  cluster.remove(peer);
  return cluster.add({ store: peer.store, config: CONFIG, peers: to === undefined ? [] : [to.url] });
}

function rowsOf(store: MemoryStore): number[] {
  const { id } = store.readDocument("n")!;
  return store.readLog(id, 1, 0, 1_000).map(({ sequence }) => sequence);
}

type Spoil = (store: MemoryStore) => void;
const DAMAGES: readonly (readonly [string, Spoil])[] = [
  ["the first log row", (store) => store.damage.log(rowsOf(store)[0]!)],
  ["a log row in the middle", (store) => store.damage.log(rowsOf(store)[9]!)],
  ["the last log row", (store) => store.damage.log(rowsOf(store).at(-1)!)],
  ["the checkpoint", (store) => store.damage.checkpoint(store.readDocument("n")!.id)],
  ["the fence", (store) => store.damage.fence(store.readDocument("n")!.id)],
  ["a leaf of the set tree", (store) => store.damage.bucket("")],
];

describe("a damaged row", () => {
  it.each(DAMAGES)(
    "[INC16] %s: is detected after a restart, repaired from a peer, and released from quarantine",
    (_, spoil) => {
      const { cluster, a, b } = peers(false);
      spoil(a.store);
      const again = restart(cluster, a, b);
      const reader = new Editor(cluster, again, "n");
      cluster.run(20_000);
      expect(cluster.equal).toBe(true);
      expect(textOf(again, "n", cluster.now)).toBe(WHOLE);
      expect(textOf(again, "other", cluster.now)).toBe("untouched");
      expect(again.store.counts().quarantined).toBe(0);
      if (reader.take().evicted !== undefined) reader.attach();
      cluster.run(100);
      expect(reader.take().text).toBe(WHOLE);
      cluster.step(again, { type: "verify", request: 1, deep: true, timeoutMs: 5_000 });
      cluster.run(6_000);
      expect(again.of("verified")[0]?.report).toMatchObject({ equal: true, local: { bad: [] } });
    },
  );

  it.each(DAMAGES)("[INC16] %s: a peer without links continues with the intact content", (what, spoil) => {
    const { cluster, a } = peers(true);
    spoil(a.store);
    const again = restart(cluster, a);
    const first = new Editor(cluster, again, "n");
    cluster.run(100);
    // All later rows depend on that one, so the document is lost.
    if (what === "the first log row") {
      const second = new Editor(cluster, again, "n");
      cluster.run(100);
      expect([first.take().evicted, second.take().evicted]).toEqual(["quarantined", "lost"]);
      cluster.step(again, { type: "release", request: 1, name: "n" });
    }
    const reader = new Editor(cluster, again, "n").type("and on");
    cluster.run(100);
    reader.take();
    expect(reader.evicted).toBeUndefined();
    expect(reader.saved).toBe(1);
    expect(reader.text).toContain("and on");
    expect(textOf(again, "other", cluster.now)).toBe("untouched");
  });

  it("[INC16] is not awaited forever if the peer stops before the repair and the document is never read again", () => {
    const { cluster, a, b } = peers(false);
    cluster.step(a, { type: "pause-links", peer: undefined, paused: true });
    a.store.damage.fence(a.store.readDocument("n")!.id);
    cluster.step(a, { type: "verify", request: 1, deep: false, timeoutMs: 1_000 });
    cluster.run(2_000);
    expect(a.store.counts().quarantined).toBe(1);
    cluster.remove(a);
    // Nothing is old enough to be swept, which would read it.
    const again = cluster.add({ store: a.store, config: { ...CONFIG, historyMs: 1e9 }, peers: [b!.url] });
    cluster.run(20_000);
    expect(cluster.equal).toBe(true);
    cluster.step(again, { type: "verify", request: 2, deep: false, timeoutMs: 1_000 });
    cluster.run(40_000);
    expect(again.facts("repaired")).toMatchObject([{ name: "n" }]);
    expect(again.store.counts().quarantined).toBe(0);
  });

  it("[INC16] found at run time is restored by a browser that still has the content", () => {
    const { cluster, a, writer } = peers(true);
    const [, second] = rowsOf(a.store);
    a.store.damage.log(second!);
    new Editor(cluster, a, "n");
    cluster.run(100);
    expect(a.of("evict").map(({ code }) => code)).toContain("YARROW_DOCUMENT_QUARANTINED");
    expect(writer.take().evicted).toBe("quarantined");
    expect(a.facts("quarantined")).toMatchObject([{ name: "n" }]);
    expect(a.store.counts().quarantined).toBe(1);
    writer.attach();
    writer.send();
    cluster.run(100);
    expect(textOf(a, "n", cluster.now)).toBe(WHOLE);
    expect(restartedText(cluster, a)).toBe(WHOLE);
  });

  it("[INC16, PEND7] after an earlier repair does not make the repaired content pending", () => {
    const { cluster, a, b } = peers(false);
    a.store.damage.log(rowsOf(a.store)[0]!);
    const again = restart(cluster, a, b);
    new Editor(cluster, again, "n");
    cluster.run(20_000);
    expect(again.facts("repaired")).toMatchObject([{ name: "n" }]);
    again.store.damage.fence(again.store.readDocument("n")!.id);
    const third = restart(cluster, again);
    new Editor(cluster, third, "n");
    cluster.run(100);
    expect(third.facts("quarantined")).toMatchObject([{ name: "n" }]);
    expect(third.store.readPending(third.store.readDocument("n")!.id)).toEqual([]);
    expect(textOf(third, "n", cluster.now)).toBe(WHOLE);
  });

  it("[INC16] the head snapshot: the base and the later rows replace it", () => {
    const { cluster, a } = peers(true);
    cluster.run(400_000);
    expect(rowsOf(a.store)).toEqual([]);
    new Editor(cluster, a, "n").type("tail");
    cluster.step(a, ...a.inbox.splice(0), { type: "compact", request: 1 });
    cluster.run(0);
    const { id } = a.store.readDocument("n")!;
    const [head, base] = (["head", "base"] as const).map((kind) => a.store.readSnapshot(id, 1, kind)!);
    expect(head!.sequence).toBeGreaterThan(base!.sequence);
    // No answer is left in memory that would spare the reading.
    cluster.run(15_000);
    a.store.damage.snapshot(id, 1, "head");
    new Editor(cluster, a, "n");
    cluster.run(100);
    expect(a.facts("quarantined")).toMatchObject([{ name: "n", detail: "the head snapshot" }]);
    const reader = new Editor(cluster, a, "n");
    cluster.run(100);
    expect(reader.take().text).toContain(WHOLE);
    expect(reader.text).toContain("tail");
    expect(restartedText(cluster, a)).toBe(textOf(a, "n", cluster.now));
  });

  it("[INC16] in the head after the log has expired: the lost content is restored from a peer", () => {
    const { cluster, a, b } = peers(false);
    cluster.step(a, { type: "compact", request: 1 });
    cluster.run(400_000);
    const { id } = a.store.readDocument("n")!;
    expect(rowsOf(a.store)).toEqual([]);
    a.store.damage.snapshot(id, 1, "head");
    new Editor(cluster, a, "n");
    cluster.run(20_000);
    expect(cluster.equal).toBe(true);
    expect(textOf(a, "n", cluster.now)).toBe(textOf(b!, "n", cluster.now));
    expect(a.store.counts().quarantined).toBe(0);
  });

  it("[INC16] leaves later updates pending until it is restored", () => {
    const { cluster, a, b } = peers(false);
    cluster.step(b!, { type: "pause-links", peer: undefined, paused: true });
    cluster.run(15_000);
    a.store.damage.log(rowsOf(a.store)[9]!);
    new Editor(cluster, a, "n");
    cluster.run(100);
    expect(a.store.counts().pending).toBeGreaterThan(0);
    cluster.step(b!, { type: "pause-links", peer: undefined, paused: false });
    cluster.run(5_000);
    expect(cluster.equal).toBe(true);
    expect(a.store.counts().pending).toBe(0);
    expect(a.replica.read("n", cluster.now)!.pendingBytes).toBe(0);
  });

  it("never becomes a permanent gap through compaction", () => {
    const { cluster, a, b } = peers(false);
    a.store.damage.log(rowsOf(a.store)[3]!);
    cluster.step(a, { type: "compact", request: 1 });
    cluster.run(20_000);
    expect(cluster.equal).toBe(true);
    expect(textOf(a, "n", cluster.now)).toBe(WHOLE);
    expect(textOf(b!, "n", cluster.now)).toBe(WHOLE);
  });

  it("[INC16] on a full disk the surviving content is served, and repaired when there is space", () => {
    const { cluster, a, b } = peers(false);
    a.store.damage.log(rowsOf(a.store)[3]!);
    a.store.damage.checkpoint(a.store.readDocument("n")!.id);
    a.store.setCapacityBytes(0);
    const again = restart(cluster, a, b);
    const reader = new Editor(cluster, again, "n");
    cluster.run(1_000);
    if (reader.take().evicted !== undefined) reader.attach();
    cluster.run(1_000);
    expect(again.of("answer").length).toBeGreaterThan(0);
    again.store.setCapacityBytes(1e9);
    cluster.run(60_000);
    new Editor(cluster, again, "n");
    cluster.run(60_000);
    expect(textOf(again, "n", cluster.now)).toBe(WHOLE);
    expect(cluster.equal).toBe(true);
  });
});

it("[INC94] the daily check continues after a restart, and does not begin again until it is due", () => {
  const cluster = new Cluster();
  const config = { scrubIntervalMs: 600_000 };
  let peer = cluster.add({ config });
  const restartAfter = (ms: number): void => {
    cluster.run(ms);
    cluster.remove(peer);
    peer = cluster.add({ store: peer.store, config });
  };
  for (const name of ["n", "m"]) new Editor(cluster, peer, name).type("text");
  cluster.run(10);
  const rows = peer.store.listDocumentsByKey("", 2);
  for (const { lastSequence } of rows) peer.store.damage.log(lastSequence);
  const position = { stage: "documents", after: rows[0]!.key } as const;
  peer.store.transaction(() => peer.store.writeScrubMark({ beganMs: cluster.now, position }));
  restartAfter(0);
  restartAfter(200_000);
  expect(peer.store.listQuarantined(9)).toEqual([rows[1]!.name]);
  restartAfter(300_000);
  expect(peer.store.listQuarantined(9)).toEqual([rows[1]!.name]);
  restartAfter(200_000);
  expect(peer.store.listQuarantined(9)).toEqual(["m", "n"]);
});

function restartedText(cluster: Cluster, peer: Peer): string | undefined {
  return textOf(restart(cluster, peer), "n", cluster.now);
}

it("[INC20] damage to a document that is never opened is found within a day, and repaired", LONG, () => {
  const { cluster, a, b } = peers(false);
  const { id } = a.store.readDocument("n")!;
  const again = restart(cluster, a, b);
  cluster.run(30 * 60_000);
  again.store.damage.snapshot(id, 1, "head");
  cluster.run(12 * 60 * 60 * 1_000);
  expect(again.facts("quarantined")).toEqual([]);
  cluster.run(13 * 60 * 60 * 1_000);
  expect(again.facts("quarantined")).toMatchObject([{ name: "n" }]);
  expect(again.store.counts().quarantined).toBe(0);
  expect(textOf(again, "n", cluster.now)).toBe(WHOLE);
});

describe("a new peer whose source has lost a document", () => {
  /** Returns the row that the new peer had of that document when it ended its initial sync. */
  function rowAtEndOfSync(role) {
    const { cluster, a } = peers(true);
    for (const sequence of rowsOf(a.store)) a.store.damage.log(sequence);
    cluster.remove(a);
    const source = cluster.add({ store: a.store, config: CONFIG, role });
    const store = new MemoryStore({ peerId: peerIdOf(99) });
    store.transaction(() => store.writePhase("filling"));
    let row;
    const writePhase = store.writePhase.bind(store);
    store.writePhase = (phase) => {
      row = store.readDocument("n");
      writePhase(phase);
    };
    // On this line, the mark of the loss arrives after the answer that leaves the document out.
    cluster.latencyMs = 5;
    cluster.bytesPerSecond = 10_000;
    const added = cluster.add({ store, peers: [source.url], config: CONFIG, role });
    cluster.run(20_000);
    expect(added.facts("filled")).toMatchObject([{ because: "equal" }]);
    expect(textOf(added, "other", cluster.now)).toBe("untouched");
    return row;
  }

  it("[FIL1] knows of the loss before it serves", () => {
    const row = rowAtEndOfSync("writer");
    expect(row && isLost(row)).toBe(true);
  });

  it("[FIL1] serves without the document if its source is a follower, which cannot mark the loss", () => {
    expect(rowAtEndOfSync("follower")).toBeUndefined();
  });
});
