/** Many new documents in one event. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { documentKey } from "../../src/document/names/keys.ts";
import { RESERVED_PREFIX } from "../../src/document/names/reserved-names.ts";
import { Cluster, Editor, textOf, USER } from "./cluster.ts";

/** A whole document with a deletion, so that its fingerprint has both parts. */
function updateOf(text, client = 7) {
  const doc = new Y.Doc();
  doc.clientID = client;
  doc.getText("t").insert(0, `${text}?`);
  doc.getText("t").delete(text.length, 1);
  return Y.encodeStateAsUpdate(doc);
}

const documentOf = (name, update = updateOf(name)) => ({ name, update, principal: "ann" });
const create = (...documents) => ({
  type: "create",
  request: 1,
  documents: documents.map((one) => (typeof one === "string" ? documentOf(one) : one)),
});
const remove = (name) => ({ type: "delete", request: 2, name, by: USER });
const creationsIn = (effects) => effects.find(({ type }) => type === "created").creations;
const outcomesIn = (effects) => creationsIn(effects).map(({ outcome, code }) => code ?? outcome);

function linked(options = {}) {
  const cluster = new Cluster();
  const a = cluster.add(options);
  const b = cluster.add({ peers: [a.url] });
  cluster.run(3_000);
  return { cluster, a, b };
}

describe("a batch of new documents", () => {
  it("[BLK24] gives the rows, facts, messages and tokens of ordinary edits", () => {
    const names = ["one", "two"];
    const observe = (write) => {
      const { cluster, a, b } = linked();
      a.mark();
      cluster.records = true;
      const tokens = write(cluster, a);
      cluster.run(0);
      const broadcasts = cluster.sent.map(({ message }) => message).filter(({ type }) => type === "broadcast");
      const rows = names.map((name) => [a, b].map((peer) => peer.store.readDocument(name)));
      const log = rows.map(([{ id }]) => a.store.readLog(id, 1, 0, 10));
      const facts = [...a.facts("merged"), ...a.facts("committed")];
      return { tokens, broadcasts, rows, log, facts, roots: cluster.roots() };
    };
    const batched = observe((cluster, a) => creationsIn(cluster.step(a, create(...names))).map(({ token }) => token));
    const single = observe((cluster, a) => {
      const stateVector = Uint8Array.of(0);
      const events = names.flatMap((name, subscriber) => [
        { type: "attach", subscriber, name, stateVector, countsCopies: true, writesOnly: true },
        { type: "edit", subscriber, update: updateOf(name), by: USER, principal: "ann", madeOn: "" },
      ]);
      cluster.step(a, ...events);
      return names.map((name, subscriber) => a.replica.token(subscriber, name));
    });
    expect(batched.broadcasts).toHaveLength(2);
    expect(batched).toEqual(single);
  });

  it("[BLK24] declines used, open and invalid names and updates that are not whole, and creates the rest", () => {
    const { cluster, a } = linked();
    new Editor(cluster, a, "used").type("old");
    new Editor(cluster, a, "open");
    cluster.run(100);
    cluster.step(a, create("deleted"));
    cluster.step(a, remove("deleted"));
    const declined = [
      ...["used", "deleted", "open", "", `${RESERVED_PREFIX}x`].map((name) => documentOf(name)),
      documentOf("first", updateOf("second", 8)),
      documentOf("empty", Uint8Array.of(0, 0)),
      documentOf("invalid", Uint8Array.of(9)),
      documentOf("partial", Y.diffUpdate(updateOf("partial"), Y.encodeStateVector(new Map([[7, 2]])))),
    ];
    const outcomes = outcomesIn(cluster.step(a, create("first", ...declined, "last")));
    expect(outcomes).toEqual(["created", ...declined.map(() => "declined"), "created"]);
    const texts = ["first", "used", "last"].map((name) => textOf(a, name, cluster.now));
    expect(texts).toEqual(["first", "old", "last"]);
    const stored = a.store.listDocuments({ include: "alive", limit: 100 }).map(({ name }) => name);
    expect(stored).toEqual(["first", "last", "used"]);
    expect(a.replica.quarantined(cluster.now)).toEqual([]);
  });

  it.each([
    ["a follower", { role: "follower" }],
    ["a peer without a cluster", { clusterId: undefined }],
    ["a peer with a rule", { rules: { covers: () => true } }],
  ])("[BLK24] is declined by %s", (_, options) => {
    const cluster = new Cluster();
    const peer = cluster.add(options);
    expect(outcomesIn(cluster.step(peer, create("new")))).toEqual(["declined"]);
    expect(peer.store.readDocument("new")).toBeUndefined();
  });

  it("[BLK24] is declined by a peer that has stopped writing in order to leave", () => {
    const { cluster, a } = linked({ ephemeral: true });
    cluster.step(a, { type: "leave", endsWrites: true });
    expect(a.replica.refusal()).toMatchObject({ code: "YARROW_PEER_CLOSED" });
    expect(outcomesIn(cluster.step(a, create("new")))).toEqual(["declined"]);
  });

  it("[BLK24] merges with an edit later in its step, whose editor gets both", () => {
    const { cluster, a, b } = linked();
    const editor = new Editor(cluster, a, "new").type("typed ");
    expect(outcomesIn(cluster.step(a, create("new"), ...a.inbox.splice(0)))).toEqual(["created"]);
    cluster.run(0);
    expect(editor.take()).toMatchObject({ text: "newtyped ", saved: 1 });
    expect([a, b].map((peer) => textOf(peer, "new", cluster.now))).toEqual(["newtyped ", "newtyped "]);
    expect(cluster.equal).toBe(true);
  });

  it.each([
    ["before", "declined", "theirs"],
    ["after", "created", "newtheirs"],
  ])("[BLK24] meets another peer's change %s it in the same step", (place, outcome, text) => {
    const { cluster, a, b } = linked();
    cluster.step(b, create(documentOf("new", updateOf("theirs", 8))));
    const arriving = a.inbox.splice(0);
    const events = place === "before" ? [...arriving, create("new")] : [create("new"), ...arriving];
    expect(outcomesIn(cluster.step(a, ...events))).toEqual([outcome]);
    cluster.run(0);
    expect([a, b].map((peer) => textOf(peer, "new", cluster.now))).toEqual([text, text]);
    expect(cluster.equal).toBe(true);
  });

  it("[BLK24] reports no success for a document that is deleted in its step", () => {
    const { cluster, a } = linked();
    expect(outcomesIn(cluster.step(a, create("gone", "kept"), remove("gone")))).toEqual(["declined", "created"]);
    cluster.run(0);
    expect(textOf(a, "gone", cluster.now)).toBeUndefined();
    expect(cluster.equal).toBe(true);
  });

  it("[BLK24] fails only the documents whose commit fails, whose names stay unused", () => {
    const { cluster, a, b } = linked();
    // The batch fails, and then its first document alone.
    a.store.failNext("full", 2);
    expect(outcomesIn(cluster.step(a, create("one", "two")))).toEqual(["YARROW_STORE_FULL", "created"]);
    cluster.run(0);
    expect(textOf(b, "one", cluster.now)).toBeUndefined();
    expect(outcomesIn(cluster.step(a, create("one")))).toEqual(["created"]);
    cluster.run(0);
    expect(cluster.equal).toBe(true);
  });

  it("[BLK24] closes only the document that throws", () => {
    const { cluster, a } = linked();
    const read = a.store.readDocumentByKey.bind(a.store);
    a.store.readDocumentByKey = (key) => {
      if (key === documentKey("bad")) throw new TypeError("oops");
      return read(key);
    };
    expect(outcomesIn(cluster.step(a, create("bad", "good")))).toEqual(["declined", "created"]);
    a.store.readDocumentByKey = read;
    expect(outcomesIn(cluster.step(a, create("bad")))).toEqual(["declined"]);
    expect(a.facts("document-failed")).toMatchObject([{ name: "bad", detail: "TypeError: oops" }]);
  });

  it("[BLK24] answers a request that waits for one of its tokens", () => {
    const { cluster, a, b } = linked();
    cluster.stalls = () => true;
    const [{ token }] = creationsIn(cluster.step(b, create("new")));
    cluster.step(a, { type: "await-token", request: 4, token, timeoutMs: 60_000 });
    expect(a.of("waited")).toEqual([]);
    cluster.step(a, create("new"));
    expect(a.of("waited")).toEqual([{ type: "waited", request: 4, failure: undefined }]);
  });
});
