/** Many new and changed documents in one event. */
import { describe, expect, it, vi } from "vitest";
import * as Y from "yjs";
import { toHex } from "@yarrow/protocol";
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
  type: "edit-in-bulk",
  request: 1,
  edits: documents.map((one) => (typeof one === "string" ? documentOf(one) : one)),
});
const remove = (name) => ({ type: "delete", request: 2, name, by: USER });
const answersIn = (effects) => effects.find(({ type }) => type === "edited-in-bulk").outcomes;
const outcomesIn = (effects) => answersIn(effects).map(({ outcome, code }) => code ?? outcome);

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
    const batched = observe((cluster, a) => answersIn(cluster.step(a, create(...names))).map(({ token }) => token));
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
    expect(outcomes).toEqual(["committed", ...declined.map(() => "declined"), "committed"]);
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
    expect(outcomesIn(cluster.step(a, create("new"), ...a.inbox.splice(0)))).toEqual(["committed"]);
    cluster.run(0);
    expect(editor.take()).toMatchObject({ text: "newtyped ", saved: 1 });
    expect([a, b].map((peer) => textOf(peer, "new", cluster.now))).toEqual(["newtyped ", "newtyped "]);
    expect(cluster.equal).toBe(true);
  });

  it.each([
    ["before", "declined", "theirs"],
    ["after", "committed", "newtheirs"],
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
    expect(outcomesIn(cluster.step(a, create("gone", "kept"), remove("gone")))).toEqual(["declined", "committed"]);
    cluster.run(0);
    expect(textOf(a, "gone", cluster.now)).toBeUndefined();
    expect(cluster.equal).toBe(true);
  });

  it("[BLK24] fails only the documents whose commit fails, whose names stay unused", () => {
    const { cluster, a, b } = linked();
    // The batch fails, and then its first document alone.
    a.store.failNext("full", 2);
    expect(outcomesIn(cluster.step(a, create("one", "two")))).toEqual(["YARROW_STORE_FULL", "committed"]);
    cluster.run(0);
    expect(textOf(b, "one", cluster.now)).toBeUndefined();
    expect(outcomesIn(cluster.step(a, create("one")))).toEqual(["committed"]);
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
    expect(outcomesIn(cluster.step(a, create("bad", "good")))).toEqual(["declined", "committed"]);
    a.store.readDocumentByKey = read;
    expect(outcomesIn(cluster.step(a, create("bad")))).toEqual(["declined"]);
    expect(a.facts("document-failed")).toMatchObject([{ name: "bad", detail: "TypeError: oops" }]);
  });

  it("[BLK24] answers a request that waits for one of its tokens", () => {
    const { cluster, a, b } = linked();
    cluster.stalls = () => true;
    const [{ token }] = answersIn(cluster.step(b, create("new")));
    cluster.step(a, { type: "await-token", request: 4, token, timeoutMs: 60_000 });
    expect(a.of("waited")).toEqual([]);
    cluster.step(a, create("new"));
    expect(a.of("waited")).toEqual([{ type: "waited", request: 4, failure: undefined }]);
  });
});

describe.each([
  ["with the stored updates", true],
  ["without them", false],
])("a batch of changes %s", (_, hasUpdates) => {
  /** A record that no cache has, and an edit that overwrites its field. */
  function withRecord(cluster, peer, name = "record") {
    const doc = new Y.Doc();
    doc.clientID = 7;
    doc.getText("t").insert(0, "text");
    doc.getMap("data").set("n", 1);
    const first = Y.encodeStateAsUpdate(doc);
    cluster.step(peer, create(documentOf(name, first)));
    cluster.run(0);
    const stateVector = Y.encodeStateVector(doc);
    let update;
    doc.clientID = 8;
    doc.once("update", (bytes) => (update = bytes));
    doc.getMap("data").set("n", 2);
    const fingerprint = toHex(peer.store.readDocument(name).fingerprint);
    const overwritten = hasUpdates ? { updates: [first], clients: 1 } : undefined;
    return { ...documentOf(name, update), madeOn: { incarnation: 1, fingerprint, overwritten }, stateVector };
  }

  it("[BLK24] gives the rows, facts, messages and token of an ordinary edit", () => {
    const observe = (write) => {
      const { cluster, a, b } = linked();
      const edit = withRecord(cluster, a);
      a.mark();
      cluster.records = true;
      const token = write(cluster, a, edit);
      cluster.run(0);
      const broadcasts = cluster.sent.map(({ message }) => message).filter(({ type }) => type === "broadcast");
      const rows = [a, b].map((peer) => peer.store.readDocument("record"));
      const log = a.store.readLog(rows[0].id, 1, 0, 10);
      return { token, broadcasts, rows, log, facts: [...a.facts("merged"), ...a.facts("committed")] };
    };
    const batched = observe((cluster, a, edit) => answersIn(cluster.step(a, create(edit)))[0].token);
    const single = observe((cluster, a, { name, update, stateVector, madeOn }) => {
      const attach = { type: "attach", subscriber: 1, name, stateVector, countsCopies: true, writesOnly: true };
      const edit = { type: "edit", subscriber: 1, update, by: USER, principal: "ann", madeOn: madeOn.fingerprint };
      cluster.step(a, attach, edit);
      return a.replica.token(1, name);
    });
    // Without it, the other peers could not tell which of their changes this one lacked.
    expect(batched.broadcasts).toMatchObject([{ applied: expect.anything() }]);
    expect(batched).toEqual(single);
  });

  it("[BLK24] reads the log only if the edit does not bring it", () => {
    const { cluster, a } = linked();
    const edit = withRecord(cluster, a);
    const readLog = vi.spyOn(a.store, "readLog");
    expect(outcomesIn(cluster.step(a, create(edit)))).toEqual(["committed"]);
    expect(readLog).toHaveBeenCalledTimes(hasUpdates ? 0 : 1);
  });

  it("[BLK24] declines an edit whose document has changed, is deleted or is open", () => {
    const { cluster, a, b } = linked();
    const edits = ["changed", "deleted", "open", "same"].map((name) => withRecord(cluster, a, name));
    new Editor(cluster, b, "changed").type("!");
    new Editor(cluster, a, "open");
    cluster.step(a, remove("deleted"));
    cluster.run(100);
    expect(outcomesIn(cluster.step(a, create(...edits)))).toEqual(["declined", "declined", "declined", "committed"]);
    cluster.run(0);
    expect(cluster.equal).toBe(true);
  });

  it("[BLK24] commits nothing for an empty edit, and still checks its state", () => {
    const { cluster, a } = linked();
    const edit = withRecord(cluster, a);
    const empty = { ...edit, update: Uint8Array.of(0, 0) };
    const before = a.store.readDocument("record");
    expect(outcomesIn(cluster.step(a, create(empty)))).toEqual(["committed"]);
    expect(a.store.readDocument("record")).toEqual(before);
    expect(outcomesIn(cluster.step(a, create(edit, empty)))).toEqual(["committed", "declined"]);
  });

  it("[BLK24] merges with an edit later in its step", () => {
    const { cluster, a, b } = linked();
    const edit = withRecord(cluster, a);
    const editor = new Editor(cluster, a, "record").type("typed ");
    expect(outcomesIn(cluster.step(a, create(edit), ...a.inbox.splice(0)))).toEqual(["committed"]);
    cluster.run(0);
    editor.take();
    expect(editor.doc.getMap("data").toJSON()).toEqual({ n: 2 });
    expect(textOf(b, "record", cluster.now)).toContain("typed ");
    expect(cluster.equal).toBe(true);
  });
});
