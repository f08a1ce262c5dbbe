/** The check of writes against rules, within the steps of a replica. */
import { create, int32, oneOf } from "lib0/prng";
import { describe, expect, it, vi } from "vitest";
import * as Y from "yjs";
import { seeds } from "@yarrow/testing/rounds";
import { readRoots } from "../../src/document/values/read-roots.ts";
import { CHECKED_BYTES_MAX } from "../../src/rules/limits.ts";
import { ViewBudget } from "../../src/rules/view-budget.ts";
import { Cluster } from "./cluster.ts";

const ANN = { user: "ann", access: "write" };
const set = (key, value) => (doc) => doc.getMap("data").set(key, value);

function updateOf(doc, change) {
  let update = Uint8Array.of(0, 0);
  doc.once("update", (made) => (update = made));
  doc.transact(() => change(doc));
  return update;
}

/** An update with exactly these structs of one client, and no delete set. */
function crafted(...structs) {
  const encoder = new Y.UpdateEncoderV1();
  for (const number of [1, structs.length, structs[0].id.client, structs[0].id.clock]) encoder.writeLen(number);
  for (const struct of structs) struct.write(encoder, 0);
  encoder.writeLen(0);
  return encoder.toUint8Array();
}

/** A replica whose rule refuses the word "wrong" in the document `a`. */
function start(more = {}) {
  const [cluster, asked] = [new Cluster(), []];
  const judge = (write) =>
    asked.push(write) && JSON.stringify(write.after ?? {}).includes("wrong") ? "no" : undefined;
  const peer = cluster.add({ rules: { covers: (name) => name === "a", judge, ...more } });
  let subscriber = 0;
  const eventsOf = (update, by = ANN, name = "a") => [
    {
      type: "attach",
      subscriber: ++subscriber,
      name,
      stateVector: Uint8Array.of(0),
      countsCopies: true,
      writesOnly: true,
    },
    { type: "edit", subscriber, update, by, principal: "" },
  ];
  /** Returns the refusal's text, if there is one. */
  const send = (update, by, to = peer) =>
    cluster.step(to, ...eventsOf(update, by)).find(({ type }) => type === "evict")?.detail;
  const copy = () => {
    const doc = new Y.Doc();
    for (const part of peer.replica.read("a", cluster.now)?.parts ?? []) Y.applyUpdate(doc, part);
    return doc;
  };
  const stored = () => {
    const { parts, deleteSet } = peer.replica.read("a", cluster.now);
    const roots = Object.entries(readRoots(parts, deleteSet)).filter(([, { value }]) => value !== "");
    return Object.fromEntries(roots.map(([name, { value }]) => [name, value]));
  };
  const write = (change, by) => send(updateOf(copy(), change), by);
  const remove = (by) =>
    cluster.step(peer, { type: "delete", request: 1, name: "a", by }).find(({ type }) => type === "deleted").failure;
  return { cluster, peer, asked, eventsOf, send, copy, stored, write, remove };
}

describe("a write under a rule", () => {
  it("[RULE4] applies whole or not at all, and never becomes pending", () => {
    const { cluster, peer, write, copy, send, stored } = start();
    write(set("title", "old"));
    const doc = copy();
    expect(send(updateOf(doc, set("other", "wrong")))).toBe("no");
    expect(send(updateOf(doc, set("title", "new")))).toContain("does not have");
    expect([stored(), peer.replica.read("a", cluster.now).pendingBytes]).toEqual([{ data: { title: "old" } }, 0]);
    set("other", "right")(doc);
    expect(send(Y.encodeStateAsUpdate(doc))).toBeUndefined();
    expect(stored()).toEqual({ data: { title: "new", other: "right" } });
    expect(peer.facts("write-refused")).toHaveLength(2);
  });

  it("[RULE4] is checked against the accepted writes of its own batch, and not against a trial", () => {
    const { cluster, peer, asked, eventsOf } = start();
    const [one, two, three, four, five] = [1, "wrong", 3, 4, 5].map((value) =>
      eventsOf(updateOf(new Y.Doc(), set(`k${value}`, value))),
    );
    three[1].isTrial = true;
    cluster.step(peer, ...one, ...two, ...three, ...four, { type: "delete", request: 1, name: "a", by: ANN }, ...five);
    expect(asked.map(({ before }) => before?.data)).toEqual([
      undefined,
      { k1: 1 },
      { k1: 1 },
      { k1: 1 },
      { k1: 1, k4: 4 },
      undefined,
    ]);
  });

  it("[RULE3] gives the rule frozen values, which share what has not changed", () => {
    const { write, asked } = start();
    write(set("__proto__", { list: [1] }), "peer");
    write(set("a", 1));
    write(set("b", 2));
    const { before, after } = asked[1];
    const [[key, kept]] = Object.entries(after.data);
    expect([key, Object.getPrototypeOf(after.data)]).toEqual(["__proto__", Object.prototype]);
    expect(kept).toBe(Object.values(before.data)[0]);
    for (const value of [after, after.data, kept, kept.list]) expect(Object.isFrozen(value)).toBe(true);
  });

  it("[RULE6] is not checked if it only repeats content, or names what a merge has removed", () => {
    const { send, copy, asked } = start();
    for (const value of [1, 2]) send(updateOf(new Y.Doc(), set("key", value)));
    for (const _again of [1, 2]) expect(send(Y.encodeStateAsUpdate(copy()))).toBeUndefined();
    expect(asked).toHaveLength(2);
  });

  it("[RULE6] can correct what another peer has let in, without loading the document again", () => {
    const { cluster, peer, write, send, copy, stored, asked } = start();
    const other = cluster.add({ peers: [peer.url] });
    write(set("kept", {}));
    cluster.until(() => cluster.equal, 5_000);
    send(updateOf(copy(), set("key", "wrong")), ANN, other);
    cluster.until(() => cluster.equal, 5_000);
    expect(stored().data.key).toBe("wrong");
    expect(write(set("key", "right"))).toBeUndefined();
    expect(asked[1].before).toEqual({ data: { kept: {}, key: "wrong" } });
    expect(asked[1].before.data.kept).toBe(asked[0].after.data.kept);
  });

  it.each(seeds(20))("[RULE5] shows the rule what readers get, seed %i", (seed) => {
    const random = create(seed);
    const { cluster, send, copy, stored, asked, write } = start();
    write(set("first", 1));
    const values = [
      () => 1,
      () => 1,
      () => "wrong",
      () => ({ a: [null] }),
      () => new Y.Map(),
      () => new Y.Array(),
      () => new Y.Text("t"),
    ];
    const change = (type) => {
      const [key, value, removes] = [oneOf(random, ["x", "y"]), oneOf(random, values)(), int32(random, 0, 3) === 0];
      if (type instanceof Y.Text) return removes ? type.delete(0, 1) : type.insert(0, key, { bold: key === "x" });
      const inner = type.get(type instanceof Y.Map ? key : 0);
      if (inner instanceof Y.AbstractType && int32(random, 0, 3) > 0) return change(inner);
      if (type instanceof Y.Map) return removes ? type.delete(key) : type.set(key, value);
      return removes && type.length > 0 ? type.delete(0) : type.insert(0, [value]);
    };
    const docs = [];
    for (let step = 1; step <= 80; step++) {
      const at = int32(random, 0, 2);
      if (!docs[at] || int32(random, 0, 4) === 0) docs[at] = Object.assign(copy(), { clientID: step });
      const [before, count, by] = [stored(), asked.length, at === 0 ? "peer" : ANN];
      const update = updateOf(docs[at], (doc) => change(oneOf(random, [doc.getMap("data"), doc.getArray("list")])));
      const refusal = send(update, Buffer.from(update).includes("wrong") ? ANN : by);
      expect(refusal).toBeOneOf([undefined, "no"]);
      if (refusal) docs[at] = undefined;
      if (asked.length > count) expect(asked[count].before).toEqual(before);
      if (by === ANN) expect(stored()).toEqual(refusal ? before : (asked[count]?.after ?? before));
      if (step % 30 === 0) cluster.run(60_000);
    }
  });
});

describe("a writer who hides content", () => {
  const text = (doc) => doc.getText("data");
  it.each([
    ["a deleted character in a map", set("a", 1), (doc) => [text(doc).insert(0, "x"), text(doc).delete(0, 1)]],
    ["an element in a map", set("a", 1), (doc) => doc.getXmlFragment("data").push([new Y.XmlElement("p")])],
    ["a key in a text", (doc) => text(doc).insert(0, "x"), set("a", "wrong")],
    ["an embed in an array", (doc) => doc.getArray("data").push([1]), (doc) => text(doc).insertEmbed(0, {})],
    ["a character among maps", (doc) => doc.getArray("data").push([new Y.Map()]), (doc) => text(doc).insert(0, "x")],
  ])("[RULE5] is refused: %s", (_title, first, second) => {
    const { write, send } = start();
    expect(write(first)).toBeUndefined();
    expect(send(updateOf(new Y.Doc(), second))).toContain("only one of");
  });

  it("[RULE5] is not mistaken for an editor's formats, embeds and root attributes", () => {
    const refusal = start().write((doc) => {
      text(doc).applyDelta([
        { insert: "a", attributes: { bold: true } },
        { insert: { image: "b" } },
        { insert: new Y.Map() },
      ]);
      doc.get("root", Y.XmlText).insertEmbed(0, new Y.XmlText("c"));
      doc.get("root", Y.XmlText).setAttribute("__dir", "ltr");
    });
    expect(refusal).toBeUndefined();
  });

  it("[RULE22] cannot give a map inherited fields through the key __proto__", () => {
    const { write, asked } = start();
    const inherited = (doc) => doc.getMap("data").get("__proto__");
    for (const value of [{ discount: 50 }, new Y.Map(), null])
      expect(write(set("__proto__", value))).toContain("__proto__");
    expect(write(set("nested", new Y.Map([["__proto__", { discount: 50 }]])))).toContain("__proto__");
    expect(write(set("__proto__", "a word"))).toBeUndefined();
    expect(Object.entries(asked[0].after.data)).toEqual([["__proto__", "a word"]]);
    write(set("__proto__", new Y.Map()), "peer");
    expect(write((doc) => inherited(doc).set("discount", 50))).toContain("__proto__");
    expect(write((doc) => doc.getMap("data").delete("__proto__"))).toBeUndefined();
  });

  it("[RULE5] shows the rule numbered keys, and values that JSON lacks, as readers get them", () => {
    const { write, asked, stored } = start();
    write(set("plain", { 1000: [undefined, Uint8Array.of(1), Number.NaN, 2n] }));
    write(set("1000", 1));
    expect(asked[1].after).toStrictEqual({ data: { 1000: 1, plain: { 1000: [null, "AQ==", null, "2"] } } });
    expect(stored()).toEqual(asked[1].after);
  });

  it("[RULE5] cannot delete a value by sending it again as a deleted struct", () => {
    const { write, send, asked } = start();
    write((doc) => set("status", "paid")(Object.assign(doc, { clientID: 1 })));
    send(crafted(new Y.GC(Y.createID(1, 0), 1)));
    expect(asked[1].after).toEqual({ data: {} });
  });

  it("[RULE5] cannot anchor an item in deleted content that only some readers still have", () => {
    const { write, send } = start();
    write((doc) =>
      Object.assign(doc, { clientID: 1 })
        .getArray("list")
        .push([1, Y.Array.from([2])]),
    );
    write((doc) => doc.getArray("list").delete(1));
    const [id, left, right] = [Y.createID(2, 0), Y.createID(1, 0), Y.createID(1, 2)];
    const item = new Y.Item(id, null, left, null, right, null, null, new Y.ContentAny(["wrong"]));
    expect(send(crafted(item))).toContain("not well-formed");
  });
});

describe("the cost of a check", () => {
  const fill = (doc) => Array.from({ length: 1_000 }, (_, index) => set(`k${index}`, index)(doc));

  it("[RULE9] limits the document's size, and lets the operator delete one beyond it", () => {
    const { write, remove } = start();
    expect(write(set("a", new Uint8Array(CHECKED_BYTES_MAX)))).toContain("at most");
    write(set("a", new Uint8Array(2 * CHECKED_BYTES_MAX)), "peer");
    expect(remove({ ...ANN, access: "manage" })).toMatchObject({ code: "YARROW_WRITE_REFUSED" });
    expect(remove({ user: "", access: "manage", isOperator: true })).toBeUndefined();
  });

  it("[RULE24] begins its refusals for size and memory with the words that released clients match", () => {
    expect(start().write(set("a", new Uint8Array(CHECKED_BYTES_MAX)))).toMatch(/^a document under a rule/);
    expect(start({ budget: new ViewBudget(1_000) }).write(fill)).toMatch(
      /^the write or its document needs more memory/,
    );
  });

  it("[RULE9] does not count or store a large paste that its tab has undone", () => {
    const { cluster, peer, eventsOf, write, stored } = start();
    write(set("title", "old"));
    const tab = new Y.Doc({ gc: false });
    const text = tab.getText("text");
    const refusal = () => {
      const [attach, edit] = eventsOf(Y.encodeStateAsUpdate(tab));
      const session = { ...attach, countsCopies: false, writesOnly: false };
      return cluster.step(peer, session, edit).find(({ type }) => type === "refused")?.reason;
    };
    text.insert(0, `right${"x".repeat(CHECKED_BYTES_MAX)}wrong`);
    expect(refusal()).toContain("at most");
    text.delete(5, CHECKED_BYTES_MAX);
    expect(refusal()).toBe("no");
    text.delete(5, 5);
    expect(refusal()).toBeUndefined();
    expect(stored().text).toBe("right");
    expect(peer.replica.read("a", cluster.now).row.tailBytes).toBeLessThan(1_000);
  });

  it("[RULE9] refuses an update that uses up its time, and repeats one that has only waited for the processor", () => {
    const timed = vi.fn<(work, timeoutMs) => number>((work) => work() ?? 1);
    const { write } = start({ timed });
    timed.mockImplementationOnce((_work, timeoutMs) => timeoutMs);
    expect(write(fill)).toContain("too long");
    timed.mockImplementationOnce(() => 1);
    expect(write(fill)).toBeUndefined();
  });

  it("[RULE9] makes only the user wait whose refusals keep reloading a document", () => {
    const { cluster, write } = start({ timed: (work) => work() ?? 200 });
    write(fill, "peer");
    const refusals = [1, 2, 3, 4].map(() => write(set("a", "wrong")));
    expect(refusals).toEqual(["no", "no", "no", expect.stringContaining("try again later")]);
    expect(write(set("a", 1), { ...ANN, user: "bob" })).toBeUndefined();
    cluster.run(2_000);
    expect(write(set("a", 2))).toBeUndefined();
  });

  it("[RULE21] lets that user write to other documents, unless a large one must be loaded", () => {
    const { cluster, peer, write, eventsOf } = start({ covers: () => true, timed: (work) => work() ?? 200 });
    const refusalAt = (name, value, by = ANN) => {
      const events = eventsOf(updateOf(new Y.Doc(), set("text", value)), by, name);
      return cluster.step(peer, ...events).find(({ type }) => type === "evict")?.code;
    };
    refusalAt("loaded", "x".repeat(100_000), { ...ANN, user: "bob" });
    refusalAt("large", "x".repeat(100_000), "peer");
    refusalAt("note", "x".repeat(5_000), "peer");
    write(fill, "peer");
    for (const _again of [1, 2, 3]) write(set("a", "wrong"));
    write(set("a", 1), { ...ANN, user: "bob" });
    const codes = ["loaded", "note", "large", "a"].map((name) => refusalAt(name, "right"));
    expect(codes).toEqual([undefined, undefined, "YARROW_PEER_BUSY", "YARROW_PEER_BUSY"]);
  });
});

describe("the memory of a check", () => {
  const MIB = 2 ** 20;
  const OPERATOR = { user: "", access: "manage", isOperator: true };
  const many = (count, make) => Array.from({ length: count }, (_, index) => make(index));
  const push = (count, make) => (doc) => doc.getArray("list").push(many(count, make));
  const maps = (count) => push(count, () => new Y.Map());
  const newMaps = (count) => updateOf(new Y.Doc(), maps(count));

  it.each([
    ["shared types", maps(2_000)],
    ["arrays", push(6_000, () => [1])],
    ["objects", push(4_000, (index) => ({ [`k${index}`]: 1 }))],
    ["objects with a numbered key", push(100, () => ({ 1000: 1 }))],
    ["subdocuments", push(500, () => new Y.Doc())],
    ["roots", (doc) => many(1_200, (index) => doc.getMap(`${index}`).set("", 1))],
    ["embeds", (doc) => doc.getText("text").insertEmbed(0, { points: many(6_000, () => [1]) })],
  ])("[RULE18] refuses too many %s before it builds them", (_title, change) => {
    const timed = vi.fn<(work) => number>((work) => work() ?? 0);
    const { peer, write, asked } = start({ budget: new ViewBudget(MIB), timed });
    expect(write(change)).toContain("more memory");
    expect([asked, timed.mock.calls, peer.facts("rules-lack-memory").length]).toEqual([[], [], 1]);
    expect(write(maps(500))).toBeUndefined();
  });

  it("[RULE18] counts the pieces into which deletions divide a text, but only once", () => {
    const { send, copy, write } = start({ budget: new ViewBudget(MIB) });
    const thinOut = (count) => (doc) => many(count, (index) => doc.getText("text").delete(index, 1));
    write((doc) => doc.getText("text").insert(0, "ab".repeat(3_000)));
    expect(write(thinOut(3_000))).toContain("more memory");
    expect(write(thinOut(1_500))).toBeUndefined();
    const doc = copy();
    set("a", 1)(doc);
    expect(send(Y.encodeStateAsUpdate(doc))).toBeUndefined();
  });

  it.each([
    ["formats", (text) => text.applyDelta(many(200, () => ({ insert: {}, attributes: { link: "x".repeat(9_000) } })))],
    ["attributes", (text) => text.insertEmbed(0, Y.Array.from(many(100, () => new Y.Map([["1000", 1]]))))],
  ])("[RULE18] refuses XML whose %s would fill the memory", (_title, change) => {
    const refusal = start({ budget: new ViewBudget(MIB) }).write((doc) => {
      const text = new Y.XmlText();
      doc.getXmlFragment("page").push([text]);
      change(text);
    });
    expect(refusal).toContain("more memory");
  });

  it("[RULE18] lets users delete from a full document, and the operator delete one that is beyond that", () => {
    const { write, remove } = start({ budget: new ViewBudget(MIB) });
    write(maps(1_350), "peer");
    expect(write(set("a", 1))).toContain("more memory");
    expect(write((doc) => doc.getArray("list").delete(0))).toBeUndefined();
    write(maps(1_000), "peer");
    expect(remove({ ...ANN, access: "manage" })).toMatchObject({ code: "YARROW_WRITE_REFUSED" });
    expect(remove(OPERATOR)).toBeUndefined();
  });

  it("[RULE18] does not hold overwritten values against a document that was compacted", () => {
    const { cluster, peer, write } = start({ budget: new ViewBudget(MIB) });
    for (const round of [1, 2, 3, 4]) {
      expect(
        write(
          set(
            "points",
            many(1_500, () => [round]),
          ),
        ),
      ).toBeUndefined();
      cluster.step(peer, { type: "compact", request: round, name: "a" });
      cluster.run(100);
    }
  });

  it("[RULE19] keeps a large document loaded through a pause, but not for ever", () => {
    const { cluster, write, asked } = start();
    write(set("kept", { text: "x".repeat(70_000) }));
    const isLoadedAfter = (ms) => {
      cluster.run(ms);
      write(set("at", cluster.now));
      return asked.at(-1).before.data.kept === asked[0].after.data.kept;
    };
    expect([60_000, 60_000, 600_000].map(isLoadedAfter)).toEqual([true, true, false]);
  });

  it("[RULE19] yields while the heap is short, and refuses nothing for that", () => {
    const budget = new ViewBudget(8 * MIB);
    const [one, two] = [start({ budget }), start({ budget })];
    const reloadsAfterEdits = (value) => {
      for (const each of [one, two]) expect(each.write(set("a", value), OPERATOR)).toBeUndefined();
      return one.peer.facts("rules-lack-memory").length;
    };
    for (const each of [one, two]) each.write(maps(700));
    expect(reloadsAfterEdits(0)).toBe(0);
    budget.fitHeap(-8 * MIB);
    expect([1, 2].map(reloadsAfterEdits)).toEqual([1, 2]);
    budget.fitHeap(8 * MIB);
    expect([3, 4].map(reloadsAfterEdits)).toEqual([3, 3]);
  });

  it("[RULE19] is shared with other replicas and with streams", () => {
    const budget = new ViewBudget(MIB);
    const [one, two] = [start({ budget }), start({ budget })];
    for (const each of [one, two]) each.write(maps(700));
    one.write(set("a", 1));
    expect(one.peer.facts("rules-lack-memory")).toHaveLength(1);
    budget.reserve(MIB * 0.75);
    expect(one.write(set("a", 2), OPERATOR)).toContain("try again later");
    budget.reserve(0);
    expect(one.write(set("a", 2))).toBeUndefined();
    one.peer.replica.unloadRules();
    expect(budget.makeSpace(0)).toBe(MIB);
  });

  it.each([
    [8 * MIB, [1, 2, 3, 4], 0],
    [MIB, [1, 4], 3],
  ])("[RULE20] with %i bytes, answers the edits %j at once, and all in the end", (bytes, atOnce, reloads) => {
    const more = { covers: (name) => name !== "free", budget: new ViewBudget(bytes), timed: (work) => work() ?? 10 };
    const { cluster, peer, eventsOf } = start(more);
    for (const name of ["a", "b", "c"]) cluster.step(peer, ...eventsOf(newMaps(700), ANN, name));
    const edits = ["a", "b", "c", "free"].flatMap((name) => eventsOf(newMaps(1), ANN, name));
    const savedIn = (effects) => effects.filter(({ type }) => type === "saved").map(({ subscriber }) => subscriber - 3);
    expect(savedIn(cluster.step(peer, ...edits)).toSorted()).toEqual(atOnce);
    cluster.run(1_000);
    for (const name of ["a", "b", "c"]) expect(peer.replica.read(name, cluster.now).parts).toHaveLength(2);
    expect(peer.facts("rules-lack-memory")).toHaveLength(reloads);
  });
});
