/** Snapshots, the history window, and joins that are encoded once. */
import { describe, expect, it, vi } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { doWork } from "../../src/work/do-work.ts";
import { decodeStateVector } from "../../src/document/encoding/state-vector.ts";
import type { Peer } from "./cluster.ts";
import { Inspector } from "../../src/verification/inspect.ts";
import { CLUSTER, Cluster, Editor, USER, textOf } from "./cluster.ts";

const HISTORY_MS = 600_000;

function written(rows: number, config = {}) {
  const cluster = new Cluster();
  const peer = cluster.add({ config: { historyMs: HISTORY_MS, ...config } });
  const writer = new Editor(cluster, peer, "n");
  for (let i = 0; i < rows; i++) {
    writer.type(`${i} `.padEnd(500, "."));
    cluster.run(1);
  }
  return { cluster, peer, writer };
}

function rowOf(peer: Peer, name = "n") {
  return peer.store.readDocument(name)!;
}

function rowsOf(peer: Peer): number {
  return peer.store.readLog(rowOf(peer).id, 1, 0, 10_000).length;
}

describe("compaction", () => {
  it("starts automatically when the tail exceeds both its limit and the head", () => {
    const { cluster, peer, writer } = written(100);
    expect(rowOf(peer)).toMatchObject({ headBytes: 0 });
    for (let i = 0; i < 100; i++) {
      writer.type("x".repeat(500));
      cluster.run(1);
    }
    expect(peer.facts("compacted").length).toBe(1);
    expect(rowOf(peer).headBytes).toBeGreaterThan(60_000);
    const tail = peer.store.readLog(
      rowOf(peer).id,
      1,
      peer.store.readSnapshot(rowOf(peer).id, 1, "head")!.sequence,
      999,
    );
    const bytes = tail.flatMap(({ segments }) => segments ?? []).reduce((sum, { update }) => sum + update.length, 0);
    expect(rowOf(peer).tailBytes).toBe(bytes);
    expect(textOf(peer, "n", cluster.now)).toBe(writer.text);
  });

  it("changes no fingerprint, and what is loaded afterwards is the same", () => {
    const { cluster, peer, writer } = written(20);
    writer.doc.getText("t").delete(3, 700);
    cluster.run(10);
    const { root } = peer.replica.status(cluster.now);
    cluster.step(peer, { type: "compact", request: 1 });
    cluster.run(10);
    expect(peer.of("compacted")).toMatchObject([{ request: 1, documents: 1 }]);
    expect(peer.of("compacted")[0]!.bytesAfter).toBeLessThan(peer.of("compacted")[0]!.bytesBefore);
    expect(peer.replica.status(cluster.now).root).toBe(root);
    cluster.remove(peer);
    const again = cluster.add({ store: peer.store });
    expect(again.replica.status(cluster.now).root).toBe(root);
    expect(textOf(again, "n", cluster.now)).toBe(writer.text);
    cluster.step(again, { type: "verify", request: 1, deep: true, timeoutMs: 1_000 });
    cluster.run(1_100);
    expect(again.of("verified")[0]!.report.equal).toBe(true);
  });

  it("answers a client that has the whole snapshot without reading the snapshot's content", () => {
    const { cluster, peer, writer } = written(20);
    cluster.step(peer, { type: "compact", request: 1 });
    cluster.run(10);
    const tab = new Y.Doc();
    Y.applyUpdate(tab, Y.encodeStateAsUpdate(writer.doc));
    writer.type("later");
    cluster.run(10);
    const read = vi.spyOn(peer.store, "readSnapshot");
    cluster.step(peer, { type: "attach", subscriber: 9_000, name: "n", stateVector: Y.encodeStateVector(tab) });
    Y.applyUpdate(tab, peer.of("answer").at(-1).update);
    expect(tab.getText("t").toString()).toBe(writer.text);
    expect(read).not.toHaveBeenCalled();
  });

  it("covers all documents, with only a few in progress at once", () => {
    const cluster = new Cluster();
    const peer = cluster.add();
    for (let i = 0; i < 100; i++) new Editor(cluster, peer, `${i}`).type("x");
    new Editor(cluster, peer, "dead").type("x");
    cluster.run(10);
    cluster.step(peer, { type: "delete", by: "peer", request: 1, name: "dead" });
    peer.mark();
    cluster.step(peer, { type: "compact", request: 2 });
    let most = 0;
    cluster.until(() => {
      most = Math.max(most, peer.replica.status(cluster.now).work);
      return peer.of("compacted").length > 0;
    }, 1_000);
    expect(peer.of("compacted")).toMatchObject([{ request: 2, documents: 100 }]);
    expect(most).toBeLessThanOrEqual(8);
  });

  it("uses a worker only for a text with deletions", () => {
    const { cluster, peer, writer } = written(10);
    expect(begin(cluster, peer)).toBeUndefined();
    cluster.run(10);
    expect(rowOf(peer).headBytes).toBeGreaterThan(5_000);
    expect(textOf(peer, "n", cluster.now)).toBe(writer.text);
    writer.doc.getText("t").delete(3, 700);
    cluster.run(10);
    expect(begin(cluster, peer)).toBeDefined();
  });

  /** Only a worker's result can come late. */
  const BY_WORKER = { inlineJoinBytes: 0 };

  /** Starts a compaction whose result is held back. */
  function begin(cluster: Cluster, peer: Peer) {
    const effects = peer.replica.step([{ type: "compact", request: 1 }], cluster.now);
    return effects.find((effect) => effect.type === "work");
  }

  it("stores an uploaded file as its own snapshot, without a worker", () => {
    const { cluster, peer, writer } = written(0);
    writer.type("f".repeat(1024 * 1024));
    cluster.run(10);
    expect(peer.of("work")).toEqual([]);
    expect(rowOf(peer)).toMatchObject({ headBytes: writer.everything().length, tailBytes: 0 });
    expect(textOf(peer, "n", cluster.now)).toBe(writer.text);
  });

  it.each([
    ["has dropped its deleted text", true, 0],
    ["still has its deleted text", false, 1],
  ])("stores no deleted content for an upload that %s", (_, gc, jobs) => {
    const { cluster, peer, writer } = written(0);
    const doc = new Y.Doc({ gc });
    doc.getText("t").insert(0, `secret${"f".repeat(1024 * 1024)}`);
    doc.getText("t").delete(0, 6);
    peer.inbox.push({
      type: "edit",
      subscriber: writer.subscriber,
      update: Y.encodeStateAsUpdate(doc),
      by: USER,
      principal: "",
    });
    cluster.run(10);
    expect(peer.of("work").filter(({ job }) => job.kind === "compact")).toHaveLength(jobs);
    expect(Buffer.from(peer.store.readSnapshot(rowOf(peer).id, 1, "head")!.update!).includes("secret")).toBe(false);
    expect(textOf(peer, "n", cluster.now)).toBe(doc.getText("t").toString());
  });

  it("compacts very large documents one after the other", () => {
    const { cluster, peer } = written(0);
    for (const name of ["a", "b"]) new Editor(cluster, peer, name).type("f".repeat(17 * 1024 * 1024)).type("!", 0);
    cluster.step(peer, ...peer.inbox.splice(0));
    // The step that stores them starts no compaction.
    cluster.step(peer);
    expect(peer.of("work").filter(({ job }) => job.kind === "compact")).toHaveLength(1);
    cluster.run(10);
    expect(peer.facts("compacted").map(({ name }) => name)).toEqual(["a", "b"]);
  });

  it("ignores a result that arrives after a newer one", () => {
    const { cluster, peer, writer } = written(10, { ...BY_WORKER, entryIdleMs: 100, compactTailBytes: 6_000 });
    const work = begin(cluster, peer)!;
    cluster.run(1_000);
    writer.type("more ".repeat(1_000));
    cluster.run(10);
    const { sequence } = peer.store.readSnapshot(rowOf(peer).id, 1, "head")!;
    expect(sequence).toBe(rowOf(peer).lastSequence);
    cluster.step(peer, { type: "work-done", work: work.work, result: doWork(work.job) });
    expect(peer.store.readSnapshot(rowOf(peer).id, 1, "head")!.sequence).toBe(sequence);
    expect(textOf(peer, "n", cluster.now)).toBe(writer.text);
  });

  it("ignores a result that arrives after a deletion", () => {
    const { cluster, peer } = written(10, BY_WORKER);
    const work = begin(cluster, peer)!;
    cluster.step(peer, { type: "delete", by: "peer", request: 1, name: "n" });
    cluster.step(peer, {
      type: "work-done",
      work: work.work,
      result: { kind: "compact", snapshot: Uint8Array.of(0, 0) },
    });
    expect(rowOf(peer)).toMatchObject({ incarnation: 2, headBytes: 0 });
    expect(peer.store.readSnapshot(rowOf(peer).id, 1, "head")).toBeUndefined();
  });

  it("on a full disk loses nothing, and runs later", () => {
    const { cluster, peer, writer } = written(10);
    peer.store.failNext("full", 1);
    cluster.step(peer, { type: "compact", request: 1 });
    cluster.run(10);
    expect(peer.of("compacted").length).toBe(1);
    expect(rowOf(peer).headBytes).toBe(0);
    cluster.step(peer, { type: "compact", request: 2 });
    cluster.run(10);
    expect(rowOf(peer).headBytes).toBeGreaterThan(0);
    expect(textOf(peer, "n", cluster.now)).toBe(writer.text);
  });
});

it("at shutdown covers long tails, and skips small documents", () => {
  const { cluster, peer } = written(40);
  const small = Array.from({ length: 20 }, (_, i) => new Editor(cluster, peer, `small ${i}`).type("x"));
  cluster.run(30_000);
  peer.mark();
  cluster.step(peer, { type: "compact", request: 7, onlyLongTails: true });
  cluster.run(10);
  expect(peer.of("compacted")).toMatchObject([{ request: 7, documents: 1 }]);
  expect(rowOf(peer)).toMatchObject({ tailBytes: 0 });
  for (const { name } of small) expect(rowOf(peer, name).headBytes).toBe(0);
  cluster.step(peer, { type: "compact", request: 8, onlyLongTails: true });
  cluster.run(10);
  expect(peer.of("compacted")).toMatchObject([{}, { request: 8, documents: 0 }]);
});

it("at shutdown merges even a short tail into a large head", () => {
  const cluster = new Cluster();
  const peer = cluster.add();
  const writer = new Editor(cluster, peer, "n").type("x".repeat(200_000));
  cluster.run(1_000);
  writer.type("y");
  cluster.run(1_000);
  expect(rowOf(peer).tailBytes).toBeGreaterThan(0);
  expect(rowOf(peer).tailBytes).toBeLessThan(100);
  cluster.step(peer, { type: "compact", request: 7, onlyLongTails: true });
  cluster.run(1_000);
  expect(rowOf(peer).tailBytes).toBe(0);
  expect(textOf(peer, "n", cluster.now)).toBe(writer.text);
});

describe("the compaction of a long tail", () => {
  const ROWS = 700;

  function longTail() {
    const cluster = new Cluster();
    const peer = cluster.add({ config: { historyMs: HISTORY_MS, compactTailBytes: 1e9 } });
    const writer = new Editor(cluster, peer, "n");
    for (let i = 0; i < ROWS; i++) {
      writer.type(".");
      cluster.run(1);
    }
    return { cluster, peer, writer };
  }

  it("reads a bounded number of rows per step, so that other work can run", () => {
    const { cluster, peer, writer } = longTail();
    const read = vi.spyOn(peer.store, "readLog");
    const rowsRead = () => read.mock.results.reduce((sum, { value }) => sum + (value as unknown[]).length, 0);
    const effects = peer.replica.step([{ type: "compact", request: 1 }], cluster.now);
    expect(effects.filter(({ type }) => type === "work")).toEqual([]);
    expect(rowsRead()).toBeLessThanOrEqual(600);
    expect(peer.replica.nextDeadline()).toBeLessThanOrEqual(cluster.now);
    writer.type("in between");
    cluster.run(100);
    expect(peer.of("compacted")).toMatchObject([{ documents: 1 }]);
    expect(rowOf(peer)).toMatchObject({ tailBytes: 0 });
    expect(textOf(peer, "n", cluster.now)).toBe(`${".".repeat(ROWS)}in between`);
    read.mockRestore();
  });

  it("is abandoned if the document is deleted meanwhile or is found damaged", () => {
    const { cluster, peer } = longTail();
    peer.replica.step([{ type: "compact", request: 1 }], cluster.now);
    cluster.step(peer, { type: "delete", by: "peer", request: 2, name: "n" });
    cluster.run(100);
    expect(peer.of("compacted")).toMatchObject([{ documents: 0 }]);
    expect(rowOf(peer)).toMatchObject({ incarnation: 2, headBytes: 0 });

    const other = longTail();
    const rows = other.peer.store.readLog(rowOf(other.peer).id, 1, 0, ROWS);
    other.peer.store.damage.log(rows.at(-1)!.sequence);
    other.cluster.step(other.peer, { type: "compact", request: 1 });
    other.cluster.run(100);
    expect(other.peer.facts("quarantined")).toHaveLength(1);
    other.cluster.step(other.peer, { type: "compact", request: 2 });
    other.cluster.run(100);
    expect(other.peer.of("compacted")).toMatchObject([{ documents: 0 }, { documents: 1 }]);
    expect(textOf(other.peer, "n", other.cluster.now)).toBe(".".repeat(ROWS - 1));
  });
});

describe("the history window", () => {
  it("removes a bounded number of a document's rows per step, and the rest soon after", LONG, () => {
    const { cluster, peer, writer } = written(0, { compactTailBytes: 1e9 });
    for (let i = 0; i < 2_100; i++) {
      writer.type(".");
      cluster.run(0);
    }
    cluster.step(peer, { type: "compact", request: 1 });
    cluster.run(HISTORY_MS - 1_000);
    const left: number[] = [];
    for (let swept = rowsOf(peer); swept > 0; cluster.run(50)) {
      if (swept !== left.at(-1)) left.push(swept);
      swept = rowsOf(peer);
    }
    expect(left).toEqual([2_100, 1_100, 100]);
    expect(textOf(peer, "n", cluster.now)).toBe(writer.text);
    expect(new Inspector(peer.store, CLUSTER).complaints()).toEqual([]);
  });

  it("is not held back by deletion rows, which are kept forever", LONG, () => {
    const cluster = new Cluster();
    const peer = cluster.add({ config: { historyMs: HISTORY_MS } });
    for (let i = 0; i < 1_050; i++) {
      new Editor(cluster, peer, "again").type("x");
      cluster.run(0);
      cluster.step(peer, { type: "delete", by: "peer", request: i, name: "again" });
    }
    cluster.run(HISTORY_MS + 200_000);
    new Editor(cluster, peer, "n").type("x");
    cluster.run(HISTORY_MS + 200_000);
    expect(rowOf(peer, "again").incarnation).toBe(2_100);
    expect(peer.store.readSnapshot(rowOf(peer).id, 1, "head")).toBeDefined();
    expect(rowsOf(peer)).toBe(0);
  });

  it("[INC19] merges expired rows into the base snapshot without loss", () => {
    const { cluster, peer, writer } = written(10);
    cluster.run(HISTORY_MS / 2);
    writer.type("later");
    cluster.run(HISTORY_MS / 2 + 130_000);
    const { id } = rowOf(peer);
    expect(rowsOf(peer)).toBe(1);
    const base = peer.store.readSnapshot(id, 1, "base")!;
    const [row] = peer.store.readLog(id, 1, 0, 10);
    expect(base.sequence).toBeLessThan(row!.sequence);
    expect(base.update).toBeDefined();
    expect(textOf(peer, "n", cluster.now)).toBe(writer.text);
    cluster.run(HISTORY_MS);
    expect(rowsOf(peer)).toBe(0);
    cluster.remove(peer);
    const again = cluster.add({ store: peer.store });
    expect(textOf(again, "n", cluster.now)).toBe(writer.text);
    expect(again.replica.status(cluster.now).root).toBe(peer.replica.status(cluster.now).root);
  });

  it("[INC19] drops text that was deleted before it began, unless deleted content is kept", () => {
    const baseAfter = (config = {}) => {
      const { cluster, peer, writer } = written(0, { compactTailBytes: 1e9, ...config });
      writer.type("first secret ");
      cluster.run(1);
      writer.doc.getText("t").delete(6, 7);
      cluster.run(HISTORY_MS / 2);
      writer.type("later secret");
      cluster.run(1);
      const before = writer.text;
      writer.doc.getText("t").delete(0, 5);
      cluster.run(HISTORY_MS / 2 + 130_000);
      const { id } = rowOf(peer);
      const { update } = peer.store.readSnapshot(id, 1, "base")!;
      const past = new Y.Doc({ gc: false });
      Y.applyUpdate(past, update);
      expect(past.getText("t").toJSON()).toBe("first ");
      const [row] = peer.store.readLog(id, 1, 0, 10);
      for (const segment of row.segments) Y.applyUpdate(past, segment.update);
      expect(past.getText("t").toJSON()).toBe(before);
      expect(textOf(peer, "n", cluster.now)).toBe(writer.text);
      return Buffer.from(update).toString("latin1");
    };
    expect(baseAfter()).not.toContain("secret");
    expect(baseAfter({ keepDeleted: HISTORY_MS })).toContain("secret");
  });

  describe("of a large document", () => {
    /** Has a head, and all rows but the last two out of the window; the sweep that retires them is yet to come. */
    function due() {
      const { cluster, peer, writer } = written(40, { sweepIntervalMs: 60_000, inlineWorkBytes: 8_000 });
      cluster.run(HISTORY_MS - 1_000);
      writer.type("later");
      cluster.run(1);
      cluster.step(peer, { type: "compact", request: 1 });
      cluster.run(1);
      return { cluster, peer, writer };
    }

    /** Steps until the merge is asked for, and holds it back. */
    function beginMerge(cluster: Cluster, peer: Peer) {
      for (;;) {
        cluster.now += 1_000;
        for (const effect of peer.replica.step([], cluster.now)) {
          if (effect.type === "work" && effect.job.kind === "merge") return effect;
        }
      }
    }

    it("is merged by a worker, and the rows stay until that is done", () => {
      const { cluster, peer, writer } = due();
      const work = beginMerge(cluster, peer);
      expect(rowsOf(peer)).toBe(41);
      // Another walk of the sweep does not begin it again.
      cluster.run(120_000);
      expect(rowsOf(peer)).toBe(41);
      cluster.step(peer, { type: "work-done", work: work.work, result: doWork(work.job) });
      expect(rowsOf(peer)).toBe(1);
      const base = peer.store.readSnapshot(rowOf(peer).id, 1, "base")!;
      expect(decodeStateVector(base.stateVector!).get(writer.doc.clientID)).toBeLessThan(writer.text.length);
      expect(textOf(peer, "n", cluster.now)).toBe(writer.text);
    });

    it("is unchanged by a merge that fails, or that finishes after a deletion", () => {
      const { cluster, peer } = due();
      const failed = beginMerge(cluster, peer);
      cluster.step(peer, { type: "work-done", work: failed.work, result: { kind: "failed", detail: "died" } });
      expect(rowsOf(peer)).toBe(41);
      const work = beginMerge(cluster, peer);
      cluster.step(peer, { type: "delete", by: "peer", request: 2, name: "n" });
      cluster.step(peer, { type: "work-done", work: work.work, result: doWork(work.job) });
      expect(peer.store.readSnapshot(rowOf(peer).id, 1, "base")).toBeUndefined();
      expect(rowsOf(peer)).toBe(41);
    });
  });

  it("[INC19] keeps a deleted document readable until it expires, and then keeps only the tombstone", () => {
    const { cluster, peer } = written(3);
    const { id } = rowOf(peer);
    cluster.step(peer, { type: "delete", by: "peer", request: 1, name: "n" });
    cluster.run(HISTORY_MS - 10_000);
    expect(peer.store.readLog(id, 1, 0, 10).length).toBe(3);
    cluster.run(HISTORY_MS);
    expect(peer.store.readLog(id, 1, 0, 10)).toEqual([]);
    expect(peer.store.readLog(id, 2, 0, 10).length).toBe(1);
    expect(rowOf(peer).incarnation).toBe(2);
  });
});

describe("clients that open a large document", () => {
  it("share one encoded answer, which later clients reuse for the same version", () => {
    const { cluster, peer } = written(400, { inlineJoinBytes: 0 });
    peer.mark();
    const readers = Array.from({ length: 50 }, () => new Editor(cluster, peer, "n"));
    cluster.run(10);
    expect(peer.of("work").filter(({ job }) => job.kind === "encode").length).toBe(1);
    for (const reader of readers) expect(reader.take().text.length).toBeGreaterThan(100_000);
    new Editor(cluster, peer, "n");
    cluster.run(10);
    expect(peer.of("work").filter(({ job }) => job.kind === "encode").length).toBe(1);
    const answers = peer.of("answer").map(({ update }) => update);
    expect(new Set(answers).size).toBe(1);
  });

  it("cause only two encodings, however many keystrokes arrive during the first job", () => {
    const { cluster, peer, writer } = written(400, { inlineJoinBytes: 0 });
    const jobs = [];
    const answers = new Map();
    const step = (...events) => {
      for (const effect of peer.replica.step(events, cluster.now)) {
        if (effect.type === "work") jobs.push(effect);
        if (effect.type === "answer") answers.set(effect.subscriber, effect.update);
      }
    };
    const attach = (subscriber) => ({ type: "attach", subscriber, name: "n", stateVector: Uint8Array.of(0) });
    const typist = new Y.Doc();
    step(attach(9_000));
    typist.on("update", (update) => step({ type: "edit", subscriber: 9_000, update, by: USER, principal: "" }));
    for (let tab = 9_001; tab <= 9_010; tab++) {
      typist.getText("other").insert(0, "x");
      step(attach(tab));
    }
    for (const { work, job } of jobs) step({ type: "work-done", work, result: doWork(job) });
    expect(jobs).toHaveLength(2);
    for (let tab = 9_001; tab <= 9_010; tab++) {
      const doc = new Y.Doc();
      Y.applyUpdate(doc, answers.get(tab));
      expect([doc.getText("t").toString(), doc.getText("other").length]).toEqual([writer.text, 10]);
    }
  });

  it("share one answer if they lack only deletions, until the document changes", () => {
    const { cluster, peer, writer } = written(3);
    const answerTo = (subscriber) => {
      cluster.step(peer, { type: "attach", subscriber, name: "n", stateVector: Y.encodeStateVector(writer.doc) });
      return peer.of("answer").at(-1).update;
    };
    expect(answerTo(9_000)).toBe(answerTo(9_001));
    writer.doc.getText("t").delete(0, 5);
    cluster.run(10);
    const deletions = Y.decodeUpdate(answerTo(9_002)).ds.clients.get(writer.doc.clientID);
    expect(deletions).toMatchObject([{ clock: 0, len: 5 }]);
  });

  it("get a newly encoded answer for a new version, and unused answers are released", () => {
    const { cluster, peer, writer } = written(400, { inlineJoinBytes: 0 });
    new Editor(cluster, peer, "n");
    cluster.run(10);
    writer.type("more");
    cluster.run(10);
    peer.mark();
    const reader = new Editor(cluster, peer, "n");
    cluster.run(10);
    expect(reader.take().text).toBe(writer.text);
    expect(peer.of("work").filter(({ job }) => job.kind === "encode").length).toBe(1);
    cluster.run(20_000);
    new Editor(cluster, peer, "n");
    cluster.run(10);
    expect(peer.of("work").filter(({ job }) => job.kind === "encode").length).toBe(2);
  });

  it("start a bounded number of jobs, and the others wait without holding bytes", () => {
    const { cluster, peer } = written(400, { workInFlightMax: 2, inlineJoinBytes: 0 });
    const text = new Editor(cluster, peer, "n");
    cluster.run(10);
    text.take();
    const clients = Array.from({ length: 6 }, (_, i) => new Editor(cluster, peer, `own ${i}`).type("x"));
    cluster.run(10);
    const attaches = clients.map((client, i) => ({
      type: "attach" as const,
      subscriber: 5_000 + i,
      name: "n",
      stateVector: client.stateVector(),
    }));
    const effects = peer.replica.step(attaches, cluster.now);
    expect(effects.filter(({ type }) => type === "work").length).toBe(2);
    expect(peer.replica.status(cluster.now).work).toBe(6);
  });

  it("need no worker if the updates after the snapshot are consecutive", () => {
    const { cluster, peer, writer } = written(400);
    writer.doc.getText("t").delete(3, 2);
    cluster.run(10);
    cluster.step(peer, { type: "compact", request: 1 });
    cluster.run(10);
    const snapshot = peer.replica.read("n", cluster.now)!.parts;
    peer.mark();
    new Editor(cluster, peer, "n");
    cluster.run(10);
    expect(snapshot.length).toBe(1);
    expect(peer.of("answer").map(({ update }) => update)).toEqual(snapshot);
    writer.type("more");
    writer.doc.getText("t").delete(9, 3);
    cluster.run(10);
    const reader = new Editor(cluster, peer, "n");
    cluster.run(10);
    expect(reader.take().text).toBe(writer.text);
    expect(peer.of("work")).toEqual([]);
  });
});

it.each([0, 1])("[HIS18] compaction keeps deleted content only with keepDeleted: %i", (keepDeleted) => {
  const cluster = new Cluster();
  const peer = cluster.add({ config: { keepDeleted } });
  const author = new Editor(cluster, peer, "n");
  author.type("first version");
  const version = Y.snapshot(author.doc);
  author.doc.getText("t").delete(0, 13);
  author.type("second version");
  cluster.run(10);
  cluster.step(peer, { type: "compact", request: 1 });
  cluster.run(10);
  const doc = new Y.Doc({ gc: false });
  for (const part of peer.replica.read("n", cluster.now)!.parts) Y.applyUpdate(doc, part);
  expect(doc.getText("t").toString()).toBe("second version");
  const shown = Y.createDocFromSnapshot(doc, version).getText("t").toString();
  expect(shown === "first version").toBe(keepDeleted === 1);
});
