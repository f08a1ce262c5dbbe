/** Documents that a merge has taken past the size limit. */
import { DOCUMENT_BYTES_MAX } from "@yarrow/protocol";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { SetWriter } from "../../src/history/set-writer.ts";
import { MemoryStore } from "../../src/memory/memory-store.ts";
import { CLUSTER, Cluster, Editor, peerIdOf } from "./cluster.ts";
import type { Peer } from "./cluster.ts";

const MIB = 1024 * 1024;

/** Stores a document as a merge of several sites would have left it. */
function store(cluster: Cluster, peer: Peer, write: (doc: Y.Doc) => void): void {
  const doc = new Y.Doc();
  write(doc);
  const state = { name: "n", incarnation: 1, fence: [], update: Y.encodeStateAsUpdate(doc) };
  cluster.step(peer, { type: "import", by: "peer", request: 1, ...state, force: true, copies: 0, timeoutMs: 1_000 });
  cluster.run(100);
}

const file = (doc: Y.Doc, key: string, mebibytes: number) =>
  doc.getMap("files").set(key, new Uint8Array(mebibytes * MIB));

function overFull(doc: Y.Doc): void {
  doc.getText("t").insert(0, "some words ".repeat(100));
  doc.getText("t").delete(0, 5);
  file(doc, "large", 31);
  file(doc, "small", 2);
  doc.getArray("list").push(["x".repeat(MIB), "y".repeat(MIB)]);
}

describe("[AE21] a document beyond the size limit reaches", () => {
  const oneItem = (doc: Y.Doc): void => doc.getText("t").insert(0, "x".repeat(DOCUMENT_BYTES_MAX + 6 * MIB));

  it("a follower that streams it, before that is filled", LONG, () => {
    const cluster = new Cluster();
    const source = cluster.add();
    store(cluster, source, oneItem);
    const follower = cluster.add({ peers: [source.url], role: "follower" });
    cluster.until(() => follower.facts("round-ended").length > 0, 10_000);
    expect(follower.facts("round-ended")[0]!.result).toBe("equal");
    expect(follower.facts("reconciliation-stuck")).toEqual([]);
  });

  it.each([0, 1])("a returning peer, whichever side asks (%i)", LONG, (index) => {
    const cluster = new Cluster();
    const first = cluster.add();
    const second = cluster.add({ peers: [first.url] });
    new Editor(cluster, first, "n").type("before");
    cluster.run(5_000);
    cluster.loses = () => true;
    store(cluster, [first, second][index]!, overFull);
    cluster.cut(first, second);
    cluster.loses = () => false;
    cluster.until(() => cluster.equal, 60_000);
    expect([...first.facts("refused-update"), ...second.facts("refused-update")]).toEqual([]);
  });
});

it.each([0, 1])("[AE22] a peer reports that another leaves out a document, until it arrives (asker %i)", (index) => {
  const cluster = new Cluster();
  const first = cluster.add();
  const second = cluster.add({ peers: [first.url] });
  const [source, lacking] = index === 0 ? [first, second] : [second, first];
  new Editor(cluster, source, "other").type("text");
  cluster.run(5_000);
  // As earlier releases do with a difference that is too large.
  cluster.alters = (message) => {
    if (message.type === "broadcast") return [];
    return message.type === "documents"
      ? { ...message, documents: message.documents.filter(({ update }) => update.length === 0) }
      : message;
  };
  new Editor(cluster, source, "n").type("text");
  cluster.until(() => lacking.facts("reconciliation-stuck").length > 0, 20_000);
  expect(lacking.facts("reconciliation-stuck")[0]!.rounds).toBe(0);
  cluster.run(30_000);
  expect(lacking.facts("reconciliation-resumed")).toEqual([]);
  cluster.alters = undefined;
  cluster.until(() => lacking.facts("reconciliation-resumed").length > 0, 60_000);
  expect(cluster.equal).toBe(true);
});

it("[AE22] a new peer reports a document that a stream left out in its first round", () => {
  const cluster = new Cluster();
  const source = cluster.add();
  for (const name of ["m", "n"]) new Editor(cluster, source, name).type("text");
  cluster.run(1_000);
  cluster.alters = (message) =>
    message.type === "stream" ? { ...message, documents: message.documents.slice(1) } : message;
  const peer = cluster.add({ peers: [source.url] });
  cluster.until(() => peer.facts("round-ended").length > 0, 10_000);
  expect(peer.facts("reconciliation-stuck")).toHaveLength(1);
});

describe("[DOC80] a document beyond the size limit", () => {
  function open(config = {}) {
    const cluster = new Cluster();
    const peer = cluster.add({ config });
    store(cluster, peer, overFull);
    const editor = new Editor(cluster, peer, "n");
    cluster.run(100);
    editor.take();
    /** Makes an edit in one transaction, and returns the reason if it is refused. */
    const attempt = (edit: (doc: Y.Doc) => void): string | undefined => {
      editor.doc.transact(() => edit(editor.doc));
      cluster.run(10);
      return editor.take().evicted;
    };
    const typing = (): string | undefined => {
      const other = new Editor(cluster, peer, "n").type("more");
      cluster.run(10);
      return other.take().evicted;
    };
    return { editor, attempt, typing };
  }

  it("is restored from an archive", LONG, () => {
    const doc = new Y.Doc();
    overFull(doc);
    const restored = new MemoryStore({ peerId: peerIdOf(1) });
    const update = Y.encodeStateAsUpdate(doc);
    new SetWriter(restored, CLUSTER, 0).write([{ name: "n", incarnation: 1, fence: [], update }]);
    expect(restored.readDocument("n")!.tailBytes).toBe(update.length);
  });

  it("takes reconnects, deletions and smaller replacements, and any edit as soon as it has shrunk", LONG, () => {
    const { editor, attempt, typing } = open();
    expect(typing()).toBe("too-large");
    expect(attempt(() => editor.answer(editor.stateVector()))).toBeUndefined();
    expect(attempt((doc) => doc.getText("t").delete(3, 1))).toBeUndefined();
    expect(attempt((doc) => doc.getText("t").applyDelta([{ delete: 500 }, { insert: "short" }]))).toBeUndefined();
    expect(attempt((doc) => file(doc, "small", 1))).toBeUndefined();
    expect(attempt((doc) => (doc.getArray("list").delete(1), doc.getArray("list").push(["z"])))).toBeUndefined();
    expect(typing()).toBe("too-large");
    expect(attempt((doc) => doc.getMap("files").delete("large"))).toBeUndefined();
    expect(typing()).toBeUndefined();
  });

  it.each<[string, (doc: Y.Doc) => void, object]>([
    ["a replacement of the same size", (doc) => file(doc, "small", 2), {}],
    [
      "an insertion beside scattered deletions, which take space themselves",
      (doc) => {
        for (let at = 0; at < 100; at++) doc.getText("t").delete(at, 1);
        doc.getText("t").insert(0, "x");
      },
      {},
    ],
    ["a smaller replacement if deleted content is kept", (doc) => file(doc, "small", 1), { keepDeleted: 1 }],
  ])("refuses %s", LONG, (_title, edit, config) => {
    expect(open(config).attempt(edit)).toBe("too-large");
  });
});
