/** Acknowledgements that wait for copies. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import type { CopiesPolicy } from "../../src/copies/copies-policy.ts";
import type { Peer } from "./cluster.ts";
import { Cluster, Editor, USER, peerIdOf, textOf } from "./cluster.ts";

type Config = NonNullable<Parameters<Cluster["add"]>[0]>["config"];

/** A peer that wants copies, and others linked to it. Frames take 5 ms. */
function primary(followers: number, copies: Partial<CopiesPolicy>, config: Config = {}) {
  const cluster = new Cluster();
  const a = cluster.add({ copies, config });
  const others = Array.from({ length: followers }, () => cluster.add({ peers: [a.url] }));
  cluster.run(3_000);
  cluster.latencyMs = 5;
  const session = (name = "n"): Editor => {
    const editor = new Editor(cluster, a, name, { session: true });
    cluster.run(0);
    return editor.take();
  };
  return { cluster, a, others, session };
}

function clockOf(stateVector: Uint8Array, editor: Editor): number {
  return Y.decodeStateVector(stateVector).get(editor.doc.clientID) ?? 0;
}

/** Questions that left a peer. */
function questions(cluster: Cluster, from: Peer): number {
  return cluster.sent.filter((sent) => sent.from === from && sent.message.type === "cover-ask").length;
}

/** Nothing comes from `from` that says what it holds. */
function mute(cluster: Cluster, from: Peer): void {
  cluster.loses = (sent) => sent.from === from && sent.messages().some(({ type }) => type === "acknowledge");
}

function copiesOf(cluster: Cluster, peer: Peer) {
  return peer.replica.status(cluster.now).copies;
}

describe("an author", () => {
  it("[COP1] gets the echo once enough other peers have committed, and other sessions see the edit earlier", () => {
    const { cluster, a, others, session } = primary(2, { copies: 2 });
    const [writer, reader] = [session(), session()];
    mute(cluster, others[1]!);
    writer.type("x");
    cluster.run(50);
    expect(writer.take().echoed).toBe(0);
    expect(reader.take().text).toBe("x");
    expect(others.map((peer) => textOf(peer, "n", cluster.now))).toEqual(["x", "x"]);
    cluster.loses = () => false;
    cluster.run(600);
    expect(writer.take().echoed).toBe(1);
    expect(a.facts("copies-confirmed")).toMatchObject([{ edits: 1 }]);
  });

  it("[COP1] that is an embedded handle is notified of both the local commit and the copies", () => {
    const { cluster, a } = primary(1, { copies: 1 });
    const writer = new Editor(cluster, a, "n").type("x").type("y");
    cluster.run(0);
    expect(writer.take()).toMatchObject({ saved: 2, confirmed: 0 });
    expect(a.of("saved")).toMatchObject([{ edits: 2, waits: true }]);
    cluster.run(20);
    expect(writer.take()).toMatchObject({ saved: 2, confirmed: 2 });
    expect(a.of("echo")).toEqual([]);
  });

  it("[COP1] is acknowledged at once if no copies are required", () => {
    const { cluster, a, session } = primary(0, { copies: 0 });
    const writer = session().type("x");
    cluster.run(0);
    expect(writer.take().echoed).toBe(1);
    expect(a.of("saved")).toEqual([{ type: "saved", subscriber: writer.subscriber, edits: 1 }]);
    expect(copiesOf(cluster, a)).toMatchObject({ state: "off", wanted: 0 });
  });

  it("[COP1] also waits for an edit that only deletes", () => {
    const { cluster, others, session } = primary(1, { copies: 1 });
    const writer = session().type("xyz");
    cluster.run(50);
    mute(cluster, others[0]!);
    writer.take().doc.getText("t").delete(0, 2);
    cluster.run(50);
    expect(writer.take().echoes.length).toBe(1);
    cluster.loses = () => false;
    cluster.run(600);
    expect(writer.take().echoes.length).toBe(2);
  });
});

describe("acknowledgement requests", () => {
  it("are sent once per batch and document, regardless of the number of edits", () => {
    const { cluster, a, session } = primary(1, { copies: 1 });
    const [one, two, other] = [session(), session(), session("m")];
    cluster.records = true;
    for (let i = 0; i < 50; i++) for (const writer of [one, two, other]) writer.type("x");
    cluster.run(100);
    expect(questions(cluster, a)).toBe(2);
    expect([one, two, other].map((writer) => writer.take().echoed)).toEqual([50, 50, 50]);
  });

  it("are bounded per document, and later edits share one request", () => {
    const { cluster, a, others, session } = primary(1, { copies: 1 }, { copiesQuestionsMax: 3 });
    const writer = session();
    cluster.records = true;
    for (let i = 0; i < 20; i++) {
      writer.type("x");
      cluster.step(a, ...a.inbox.splice(0));
    }
    expect(questions(cluster, a)).toBe(3);
    cluster.run(100);
    expect(questions(cluster, a)).toBe(4);
    expect(writer.take().echoed).toBe(20);
    expect(textOf(others[0]!, "n", cluster.now)).toBe("x".repeat(20));
  });

  it("are repeated once for all waiting edits when a broadcast or a reply was lost", () => {
    const { cluster, a, session } = primary(1, { copies: 1 });
    const writer = session();
    cluster.loses = ({ from }) => from === a;
    for (let i = 0; i < 5; i++) {
      writer.type("x");
      cluster.step(a, ...a.inbox.splice(0));
    }
    cluster.loses = () => false;
    cluster.records = true;
    cluster.run(3_000);
    expect(writer.take().echoed).toBe(5);
    expect(questions(cluster, a)).toBeLessThanOrEqual(4);
  });
});

describe("the updates that a waiting writer receives", () => {
  it("include the edits of others in the same batch, but not its own", () => {
    const { cluster, others, session } = primary(1, { copies: 1 });
    const [one, two] = [session(), session()];
    mute(cluster, others[0]!);
    one.type("a");
    two.type("b");
    cluster.run(50);
    for (const writer of [one, two]) {
      expect(writer.take().echoed).toBe(0);
      expect([...writer.text].sort()).toEqual(["a", "b"]);
    }
    cluster.loses = () => false;
    cluster.run(600);
    expect([one, two].map((writer) => writer.take().echoed)).toEqual([1, 1]);
    expect(one.text).toBe(two.text);
  });

  it.each(["writes in the same batch", "already has some of it"])(
    "[DOC70] omit the deleted text of another peer's repair, if the writer %s",
    (situation) => {
      const cluster = new Cluster();
      const [a, url] = [cluster.add({ copies: { copies: 1 } }), "ws://remote:1"];
      const remote = cluster.add({ peers: [url] });
      const author = new Editor(cluster, remote, "n").type("kept");
      const doc = new Y.Doc();
      if (situation === "already has some of it") Y.applyUpdate(doc, author.everything());
      author.type("SECRET");
      cluster.run(100);
      author.doc.getText("t").delete(4, 6);
      cluster.run(100);
      const tab = new Editor(cluster, a, "n", { session: true });
      a.inbox.length = 0;
      cluster.step(a, { type: "attach", subscriber: tab.subscriber, name: "n", stateVector: Y.encodeStateVector(doc) });
      // The tab types whenever a frame from the other peer is about to be handled, so both share a batch.
      const step = cluster.step.bind(cluster);
      cluster.step = (peer, ...events) => {
        const hasFrame = peer === a && events.some(({ type }) => type === "link-frame");
        if (!hasFrame || situation !== "writes in the same batch" || textOf(a, "n", cluster.now)?.includes("kept"))
          return step(peer, ...events);
        tab.type("x");
        return step(peer, ...events, ...a.inbox.splice(0));
      };
      cluster.latencyMs = 5;
      cluster.names.set(url, () => a);
      cluster.until(() => tab.take().text.includes("kept"), 60_000);
      const deferred = a.of("deliver").flatMap((effect) => effect.deferred ?? []);
      expect(deferred).not.toEqual([]);
      const sent = [...deferred.flatMap(({ others }) => others ?? []), ...tab.echoes];
      expect(sent.map((update) => Buffer.from(update).toString()).join()).toMatch(/^(?!.*SECRET).*kept/s);
    },
  );

  it("are delayed as a whole batch if many sessions write to one document at once", () => {
    const { cluster, others, session } = primary(1, { copies: 1 });
    const writers = Array.from({ length: 9 }, () => session());
    mute(cluster, others[0]!);
    for (const [index, writer] of writers.entries()) writer.type(String(index));
    cluster.run(50);
    expect(writers.map((writer) => writer.take().text)).toEqual(writers.map((_, index) => String(index)));
    cluster.loses = () => false;
    cluster.run(600);
    const texts = new Set(writers.map((writer) => writer.take().text));
    expect(texts.size).toBe(1);
    expect([...texts][0]!.length).toBe(9);
    expect(writers.map((writer) => writer.echoed)).toEqual(writers.map(() => 1));
  });
});

describe("no other message can be mistaken for an acknowledgement", () => {
  it("the state vector sent to a reconnected tab omits unconfirmed edits, and resent edits wait too", () => {
    const { cluster, a, others, session } = primary(1, { copies: 1 });
    const writer = session().type("x");
    cluster.run(50);
    mute(cluster, others[0]!);
    writer.take().type("y");
    cluster.run(50);
    cluster.step(a, { type: "detach", subscriber: writer.subscriber });
    // The same tab on a new connection.
    const again = new Editor(cluster, a, "n", { session: true });
    Y.applyUpdate(again.doc, writer.everything(), "remote");
    again.doc.clientID = writer.doc.clientID;
    cluster.run(0);
    expect(clockOf(again.take().asked, again)).toBe(1);
    const answer = Y.encodeStateAsUpdate(again.doc, again.asked);
    cluster.step(a, { type: "edit", subscriber: again.subscriber, update: answer, by: USER, principal: "" });
    expect(again.take().echoed).toBe(0);
    cluster.loses = () => false;
    cluster.run(2_000);
    expect(again.take().echoed).toBe(2);
    again.attach();
    cluster.run(0);
    expect(clockOf(again.take().asked, again)).toBe(2);
  });

  it("a session that syncs again is answered only when its edits are confirmed", () => {
    const { cluster, others, session } = primary(1, { copies: 1 });
    const writer = session();
    mute(cluster, others[0]!);
    writer.type("x");
    cluster.run(50);
    writer.attach();
    cluster.run(50);
    expect(writer.take().answers).toBe(1);
    cluster.loses = () => false;
    cluster.run(600);
    expect(writer.take()).toMatchObject({ answers: 2, echoed: 1 });
  });

  it("an edit from a tab's previous connection is also withheld from its next one", () => {
    const { cluster, a, others, session } = primary(1, { copies: 1 });
    const reader = session();
    mute(cluster, others[0]!);
    const tab = new Y.Doc();
    tab.getText("t").insert(0, "x");
    const before = session();
    const next = new Editor(cluster, a, "n", { session: true });
    a.inbox.splice(0);
    const update = Y.encodeStateAsUpdate(tab);
    const stateVector = Y.encodeStateVector(tab);
    // Everything in one batch, as after a pause: the edit, the end of its connection, and the tab on a new one.
    cluster.step(
      a,
      { type: "edit", subscriber: before.subscriber, update, by: USER, principal: "" },
      { type: "detach", subscriber: before.subscriber },
      { type: "attach", subscriber: next.subscriber, name: "n", stateVector },
    );
    expect(reader.take().text).toBe("x");
    expect(next.take().text).toBe("");
    expect(a.of("deliver").at(-1)?.deferred).toEqual([{ subscriber: next.subscriber, others: undefined }]);
    cluster.loses = () => false;
    cluster.run(600);
    expect(next.take().text).toBe("x");
  });

  it("a pending edit is echoed when it is confirmed, not when its dependencies arrive", () => {
    const { cluster, a, others, session } = primary(1, { copies: 1 });
    const [writer, other] = [session(), session()];
    mute(cluster, others[0]!);
    const updates: Uint8Array[] = [];
    const source = new Y.Doc();
    source.on("update", (update: Uint8Array) => updates.push(update));
    source.getText("t").insert(0, "x");
    source.getText("t").insert(1, "y");
    const edit = (editor: Editor, update: Uint8Array) =>
      cluster.step(a, { type: "edit", subscriber: editor.subscriber, update, by: USER, principal: "" });
    edit(writer, updates[1]!);
    edit(other, updates[0]!);
    cluster.run(0);
    // The writer is shown what the other wrote; its own part has become ready, and waits.
    expect(writer.take().text).toBe("x");
    expect(other.take().text).toBe("");
    cluster.loses = () => false;
    cluster.run(600);
    expect(writer.take().text).toBe("xy");
    expect(other.take().text).toBe("xy");
  });
});

describe("without enough peers", () => {
  it("[COP5] `wait` withholds the echo until a peer is available, however long that takes", () => {
    const { cluster, a, session } = primary(0, { copies: 1, whenMissing: "wait", timeoutMs: 100 });
    const writer = session().type("x");
    cluster.run(60_000);
    expect(writer.take().echoed).toBe(0);
    expect(copiesOf(cluster, a)).toMatchObject({
      state: "synchronous",
      waiting: { edits: 1, documents: 1, oldestMs: 60_000 },
    });
    cluster.add({ peers: [a.url] });
    cluster.run(3_000);
    expect(writer.take().echoed).toBe(1);
    expect(copiesOf(cluster, a).waiting).toEqual({ edits: 0, documents: 0, oldestMs: 0 });
  });

  it("[COP5] a session is closed when its unconfirmed edits exceed the limit", () => {
    const { cluster, a, session } = primary(0, { copies: 1 }, { copiesHeldBytesMax: 40 });
    const [writer, reader] = [session(), session("m")];
    writer.type("x".repeat(10));
    cluster.run(10);
    expect(writer.take().evicted).toBeUndefined();
    writer.type("x".repeat(30));
    cluster.run(10);
    expect(writer.take().evicted).toBe("overloaded");
    expect(reader.take().evicted).toBeUndefined();
    expect(a.facts("refused-update")).toMatchObject([{ code: "YARROW_COPIES_MISSING" }]);
    expect(copiesOf(cluster, a).waiting.edits).toBe(0);
  });

  it("[COP5] the number of waiting documents and the total of waiting bytes are bounded", () => {
    const documents = primary(0, { copies: 1 }, { copiesDocumentsMax: 2 });
    const writers = ["a", "b", "c"].map((name) => documents.session(name).type("x"));
    documents.cluster.run(10);
    expect(writers.map((writer) => writer.take().evicted)).toEqual([undefined, undefined, "overloaded"]);
    const bytes = primary(0, { copies: 1 }, { copiesHeldTotalBytesMax: 100 });
    const many = ["a", "b", "c"].map((name) => bytes.session(name).type("x".repeat(30)));
    bytes.cluster.run(10);
    expect(many.map((writer) => writer.take().evicted)).toEqual([undefined, undefined, "overloaded"]);
  });

  it("[COP6] `degrade` echoes after the timeout, then without waiting, and reports that once", () => {
    const { cluster, a, session } = primary(0, { copies: 1, whenMissing: "degrade", timeoutMs: 1_000 });
    const writer = session().type("x");
    cluster.run(999);
    expect(writer.take().echoed).toBe(0);
    cluster.run(251);
    expect(writer.take().echoed).toBe(1);
    for (let i = 2; i < 5; i++) {
      writer.type("x");
      cluster.run(0);
      expect(writer.take().echoed).toBe(i);
    }
    cluster.run(60_000);
    expect(a.facts("copies-degraded")).toEqual([{ kind: "copies-degraded", wanted: 1, waiting: 1, name: "n" }]);
    expect(a.facts("copies-skipped").reduce((sum, { edits }) => sum + edits, 0)).toBe(4);
    expect(copiesOf(cluster, a)).toMatchObject({ state: "degraded", degradations: 1, skipped: 4 });
  });

  it("[COP6] `degrade` waits for copies again once a peer has caught up", () => {
    const { cluster, a, session } = primary(0, { copies: 1, whenMissing: "degrade", timeoutMs: 500 });
    const writer = session().type("x");
    cluster.run(2_000);
    expect(copiesOf(cluster, a).state).toBe("degraded");
    const b = cluster.add({ peers: [a.url] });
    // Others go on writing meanwhile.
    for (let i = 0; i < 100; i++) {
      writer.type("y");
      cluster.run(40);
    }
    expect(copiesOf(cluster, a)).toMatchObject({ state: "synchronous", peers: [{ peerId: b.replica.peerId }] });
    expect(a.facts("copies-recovered").length).toBe(1);
    mute(cluster, b);
    const told = writer.take().echoed;
    writer.type("z");
    cluster.run(300);
    expect(writer.take().echoed).toBe(told);
  });

  it("[COP6] the state stays degraded while too few peers acknowledge in time", () => {
    const { cluster, a, others, session } = primary(1, { copies: 2, whenMissing: "degrade", timeoutMs: 500 });
    session().type("x");
    cluster.run(30_000);
    expect(copiesOf(cluster, a)).toMatchObject({ state: "degraded", peers: [{ peerId: others[0]!.replica.peerId }] });
    expect(a.facts("copies-recovered")).toEqual([]);
  });
});

describe("counted copies", () => {
  it("[COP7] include peers at any distance, and each identity only once", () => {
    const cluster = new Cluster();
    const a = cluster.add({ copies: { copies: 2 }, discovery: false });
    const b = cluster.add({ peers: [a.url], discovery: false });
    cluster.run(2_000);
    const clone = b.store.clone();
    cluster.add({ peers: [a.url], store: clone, discovery: false });
    cluster.run(2_000);
    const writer = new Editor(cluster, a, "n", { session: true }).type("x");
    cluster.run(2_000);
    expect(writer.take().echoed).toBe(0);
    const c = cluster.add({ peers: [b.url], discovery: false });
    cluster.run(3_000);
    expect(writer.take().echoed).toBe(1);
    expect(
      copiesOf(cluster, a)
        .peers.map(({ peerId }) => peerId)
        .sort(),
    ).toEqual([peerIdOf(2), c.replica.peerId].sort());
  });

  it("[COP7] include a peer only after it has committed the edit", () => {
    const { cluster, a, others, session } = primary(1, { copies: 1 });
    const writer = session();
    others[0]!.store.failNext("full", 1);
    writer.type("x");
    cluster.run(20);
    expect(textOf(others[0]!, "n", cluster.now)).toBeUndefined();
    expect(writer.take().echoed).toBe(0);
    cluster.run(10_000);
    expect(writer.take().echoed).toBe(1);
    expect(copiesOf(cluster, a).state).toBe("synchronous");
  });
});

describe("an edit that damage destroys before any peer has it", () => {
  it.each(["wait", "degrade"])("[COP5, COP6] does not hold up later edits with `%s`", (whenMissing) => {
    const { cluster, a, session } = primary(0, { copies: 1, whenMissing, timeoutMs: 1_000 });
    for (const text of ["kept", "lost"]) {
      session().type(text);
      cluster.run(2_000);
    }
    a.store.damage.log(a.store.lastSequence());
    cluster.step(a, { type: "verify", request: 1, deep: true, timeoutMs: 5_000 });
    cluster.run(1_000);
    const b = cluster.add({ peers: [a.url] });
    cluster.run(20_000);
    expect(textOf(b, "n", cluster.now)).toBe("kept");
    const writer = session().type("x");
    cluster.run(100);
    expect(writer.take().echoed).toBe(1);
    expect(copiesOf(cluster, a)).toMatchObject({ state: "synchronous", waiting: { documents: 0 } });
  });
});

describe("a deleted document", () => {
  it("[COP1] drops its edits that were waiting for copies", () => {
    const { cluster, a, session } = primary(0, { copies: 1 });
    const writer = session().type("x");
    cluster.run(10);
    cluster.step(a, { type: "delete", by: "peer", request: 1, name: "n" });
    expect(writer.take().evicted).toBe("deleted");
    expect(copiesOf(cluster, a).waiting).toEqual({ edits: 0, documents: 0, oldestMs: 0 });
    const next = session().type("new");
    cluster.add({ peers: [a.url] });
    cluster.run(3_000);
    expect(next.take().echoed).toBe(3);
  });
});
