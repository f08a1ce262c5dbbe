/** The limit on a document is on what it holds, not on what is stored of it. */
import { describe, expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { Cluster, Editor, textOf } from "./cluster.ts";
import type { Peer } from "./cluster.ts";

const MIB = 1024 * 1024;

function open(name = "n", cluster = new Cluster(), peer = cluster.add()) {
  const editor = new Editor(cluster, peer, name);
  /** Gives the document another text of so many MiB. */
  const replace = (mebibytes: number, letter = "x"): void => {
    const text = editor.doc.getText("t");
    editor.doc.transact(() => {
      text.delete(0, text.length);
      text.insert(0, letter.repeat(mebibytes * MIB));
    });
  };
  return { cluster, peer, editor, replace };
}

const storedOf = (peer: Peer, name = "n"): number => {
  const { headBytes, tailBytes } = peer.store.readDocument(name)!;
  return headBytes + tailBytes;
};

/** Not by an assertion on the texts: it would print them. */
const holds = (cluster: Cluster, peer: Peer, editor: Editor): boolean => textOf(peer, "n", cluster.now) === editor.text;

describe("[MEM30] an edit that seems to exceed the size limit waits for a compaction", () => {
  it("so that a value of a third of the limit can be replaced any number of times", LONG, () => {
    const { cluster, peer, editor, replace } = open();
    for (let round = 0; round < 5; round++) replace(10, "abcde"[round]);
    cluster.run(5_000);
    editor.take();
    expect([editor.evicted, editor.saved]).toEqual([undefined, 5]);
    expect(holds(cluster, peer, editor)).toBe(true);
    expect(storedOf(peer)).toBeLessThan(11 * MIB);
  });

  it("and space that a deletion freed is available", LONG, () => {
    const { cluster, peer, editor } = open();
    editor.type("x".repeat(30 * MIB));
    cluster.run(5_000);
    editor.doc.getText("t").delete(0, 20 * MIB);
    editor.type("y".repeat(10 * MIB));
    cluster.run(5_000);
    expect(editor.take().evicted).toBeUndefined();
    expect(holds(cluster, peer, editor)).toBe(true);
  });

  it("and is neither lost nor overtaken if its writer disconnects meanwhile", LONG, () => {
    const { cluster, peer, editor, replace } = open();
    for (let round = 0; round < 4; round++) replace(10, "abcd"[round]);
    editor.type(" and the end");
    peer.inbox.push({ type: "detach", subscriber: editor.subscriber });
    cluster.run(5_000);
    expect(holds(cluster, peer, editor)).toBe(true);
  });
});

describe("a full document", () => {
  it("rejects large edits without compacting for each one, and accepts edits that fit", LONG, () => {
    const { cluster, peer, editor } = open();
    editor.type("x".repeat(31 * MIB));
    cluster.run(60_000);
    peer.mark();
    for (let attempt = 1; attempt <= 6; attempt++) {
      new Editor(cluster, peer, "n").type("y".repeat(2 * MIB));
      editor.type(".");
      cluster.run(10);
      expect(peer.of("evict").map(({ reason }) => reason)).toEqual(Array.from({ length: attempt }, () => "too-large"));
    }
    expect(peer.facts("compacted").length).toBe(1);
    expect(holds(cluster, peer, editor)).toBe(true);
  });

  it("is compacted again if the edits during a compaction exceed the new snapshot", () => {
    const { cluster, peer, replace } = open();
    for (let round = 0; round < 3; round++) {
      replace(3);
      // The compaction has begun with the first, and its result is on the way.
      cluster.step(peer, ...peer.inbox.splice(0, 2));
    }
    cluster.run(1_000);
    expect(storedOf(peer)).toBeLessThan(4 * MIB);
  });
});
