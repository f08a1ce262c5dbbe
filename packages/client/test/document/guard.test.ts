/** Y.Docs whose listeners throw, that are destroyed, or that fall silent. This file also runs on the oldest Yjs. */
import { randomUUID } from "node:crypto";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { refuseForeign } from "@yarrow/core/src/documents/yjs-module.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { isInTransaction, listen, setGuarded } from "../../src/document/guard.ts";
import { unmergedDatabase } from "../../src/document/unmerged.ts";
import { SCHEMAS } from "../../src/storage/private-databases.ts";
import { outbox } from "../../src/outbox.ts";
import { Wire, openConnected, startClient, storedText, textOf } from "../clients.ts";

useIndexedDb();

const EVENTS = [
  "beforeAllTransactions",
  "beforeTransaction",
  "afterTransactionCleanup",
  "update",
  "updateV2",
  "subdocs",
] as const;
const ERROR = new Error("from the application");

const fail = () => {
  throw ERROR;
};
const read = (note) => textOf(note).toJSON();
const type = (note, text) => textOf(note).insert(textOf(note).length, text);
/** An edit that causes all six events. */
const addPage = ({ doc }) => doc.getMap("pages").set(randomUUID(), new Y.Doc());

function catchReports() {
  const logged = vi.spyOn(console, "error").mockImplementation(() => {});
  onTestFinished(() => logged.mockRestore());
  return logged;
}

/** Makes a Y.Doc silent in a way that no guard covers. Its content stays the same. */
function silence({ doc }) {
  const { gcFilter } = doc;
  doc.getMap("scratch").set("key", 1);
  doc.gcFilter = fail;
  expect(() => doc.getMap("scratch").delete("key")).toThrow(ERROR);
  doc.gcFilter = gcFilter;
}

function textIn({ value }) {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, value);
  return read({ doc });
}

/** The unmerged content that a reload would find. */
async function storedTexts({ storage }) {
  const updates = await storage.visit(unmergedDatabase(storage), SCHEMAS.unmerged, ({ unmerged }) => unmerged.getAll());
  return updates.map(({ update }) => textIn({ value: update }));
}

describe("a listener that throws", () => {
  it.each(EVENTS)("[WEB310] at %s is reported, and stops neither the sync nor other listeners", async (event) => {
    const logged = catchReports();
    const peer = await startPeer();
    const doc = new Y.Doc();
    const later = vi.fn<() => void>();
    doc.on(event, fail);
    doc.on(event, later);
    const ann = startClient({ peers: [peer.url] }).open("note", { doc });
    const bob = await openConnected({ peers: [peer.url] });
    addPage(ann);
    type(ann, "a");
    await until(() => read(bob) === "a");
    addPage(bob);
    type(bob, "b");
    await until(() => read(ann) === "ab");
    type(ann, "c");
    expect(ann.state.saved).toBe(false);
    await ann.saved();
    expect(await storedText(peer)).toBe("abc");
    expect(later.mock.calls.length).toBeGreaterThan(1);
    expect(logged.mock.calls).toEqual(later.mock.calls.map(() => [ERROR]));
  });

  it("[WEB310] does not stop a subdocument, even before that is open", async () => {
    catchReports();
    const peer = await startPeer();
    const client = startClient({ peers: [peer.url] });
    const note = client.open("note");
    const doc = addPage(note);
    doc.on("update", fail);
    type({ doc }, "a");
    type(client.open("page", { doc }), "b");
    await note.saved();
    expect(await storedText(peer, "page")).toBe("ab");
  });

  it("[WEB310] reaches the caller from an observer or another event, and its edit still counts", async () => {
    const peer = await startPeer();
    const doc = new Y.Doc();
    doc.once("beforeObserverCalls", fail);
    const note = startClient({ peers: [peer.url] }).open("note", { doc });
    expect(() => type(note, "a")).toThrow(ERROR);
    expect(note.state.saved).toBe(false);
    textOf(note).observe(fail);
    expect(() => type(note, "b")).toThrow(ERROR);
    await note.saved();
    expect(await storedText(peer)).toBe("ab");
  });

  it("[WEB310] reaches the caller if it refuses a transaction from another copy of Yjs", async () => {
    const note = startClient({ peers: [] }).open("note");
    const otherYjs = { ...Y, Transaction: Map };
    note.doc.once("beforeTransaction", (transaction) => refuseForeign(otherYjs, note.doc, transaction));
    expect(() => type(note, "a")).toThrow(expect.objectContaining({ code: "YARROW_CONFIG_INVALID" }));
    expect(isInTransaction(note.doc)).toBe(false);
  });

  it("[WEB310] is not guarded once the client has let go of the Y.Doc", () => {
    const client = startClient({ peers: [] });
    const doc = new Y.Doc();
    const page = addPage({ doc });
    const ownEmit = vi.spyOn(page, "emit");
    const keys = Object.keys(doc);
    client.open("note", { doc });
    client.open("page", { doc: page });
    client.close();
    expect(Object.keys(doc)).toEqual(keys);
    expect(page.emit).toBe(ownEmit);
    doc.on("update", fail);
    expect(() => type({ doc }, "a")).toThrow(ERROR);
  });

  it("[WEB310] is not guarded in a Yjs with other internals", () => {
    const doc = { on: vi.fn<() => void>() };
    setGuarded(doc, {}, true);
    listen(doc, "update", fail);
    expect(Object.keys(doc)).toEqual(["on"]);
    expect(doc.on).toHaveBeenCalledWith("update", fail);
    expect(isInTransaction(doc)).toBe(false);
  });
});

describe("a destroyed Y.Doc", () => {
  it("[WEB312] is never opened again, and its other holder's edits are stored and saved", async () => {
    const peer = await startPeer();
    const wire = await Wire.to(peer);
    const options = { peers: [wire.url], offline: randomUUID() };
    const client = startClient(options);
    const [first, second, box] = [client.open("note"), client.open("note"), outbox(client)];
    await until(() => first.state.connection === "connected" && box.state.saved);
    const removed = vi.fn<() => void>();
    first.doc.on("update", removed);
    first.doc.destroy();
    first.close();
    type(second, "a");
    expect({ note: second.state.saved, box: box.state.saved }).toEqual({ note: false, box: false });
    await second.saved();
    expect(await storedText(peer)).toBe("a");
    expect(removed).not.toHaveBeenCalled();

    const again = client.open("note");
    expect(again.doc).not.toBe(first.doc);
    expect(() => client.open("note", { doc: first.doc })).toThrow(expect.objectContaining({ code: "config" }));
    await until(() => read(again) === "a");
    wire.cut();
    type(second, "b");
    client.close();
    wire.mode = "up";
    await outbox(startClient(options)).saved();
    expect(await storedText(peer)).toBe("ab");
  });

  it("[WEB312] keeps its name unsaved when that is opened again, until a peer has its edits", async () => {
    const peer = await startPeer();
    const wire = await Wire.to(peer);
    const client = startClient({ peers: [wire.url] });
    const first = client.open("note");
    await until(() => first.state.connection === "connected");
    wire.cut();
    type(first, "a");
    first.doc.destroy();
    first.close();
    const again = client.open("note");
    expect(again.state.saved).toBe(false);
    wire.mode = "up";
    await again.saved();
    expect(await storedText(peer)).toBe("a");
  });

  it("[WEB312] of the application ends with an error, which the outbox lists after a further edit", async () => {
    const peer = await startPeer();
    const client = startClient({ peers: [peer.url], offline: randomUUID() });
    const [note, box] = [client.open("note", { doc: new Y.Doc() }), outbox(client)];
    note.doc.destroy();
    type(note, "a");
    await until(() => note.state.connection === "closed" && box.state.saved);
    expect(await storedText(peer)).toBe("a");
    type(note, "b");
    expect({ note: note.state.saved, box: box.state.saved }).toEqual({ note: false, box: false });
    await expect(box.saved()).rejects.toBe(note.state.error);
    await box.discard(box.state.items[0]);
    await box.saved();
  });
});

describe("a document that has ended", () => {
  const ENDS = [
    ["it was closed", ({ note }) => note.close()],
    ["it was deleted", ({ peer }) => peer.delete("note")],
    ["it was erased", ({ peer }) => peer.erase("note")],
  ];

  async function startSaved() {
    const peer = await startPeer();
    const options = { peers: [peer.url], offline: randomUUID() };
    const client = startClient(options);
    const [note, box] = [client.open("note"), outbox(client)];
    type(note, "saved");
    await box.saved();
    return { peer, options, client, note, box };
  }

  it.each(ENDS)(
    "[WEB362] is read-only because %s, and a later edit is unsaved until it is discarded",
    async (_, end) => {
      const device = await startSaved();
      const { client, note, box } = device;
      await end(device);
      await until(() => note.state.readOnly);
      await box.saved();
      type(note, ", later");
      expect({ note: note.state.saved, box: box.state.saved }).toEqual({ note: false, box: false });
      await expect(note.saved()).rejects.toBe(note.state.error);
      box.close();
      const next = outbox(client);
      await expect(next.saved()).rejects.toBe(note.state.error);
      await next.discard(next.state.items[0]);
      await next.saved();
    },
  );

  it("[WEB362] makes the outbox unsaved with an edit after a logout in another tab", async () => {
    const { options, note, box } = await startSaved();
    await startClient(options).logout({ discard: true });
    await until(() => note.state.readOnly);
    const listener = vi.fn<() => void>();
    box.subscribe(listener);
    type(note, ", later");
    expect(listener).toHaveBeenCalledExactlyOnceWith(box.state);
    expect(box.state).toMatchObject({ saved: false, items: [{ name: "note", error: { code: "closed" } }] });
  });

  it("[WEB362] has its later edits saved if its Y.Doc is opened again", async () => {
    const { peer, client, note, box } = await startSaved();
    note.close();
    await until(() => note.state.readOnly);
    type(note, ", later");
    client.open("note", { doc: note.doc });
    await expect.poll(() => box.state.saved).toBe(true);
    expect(await storedText(peer)).toBe("saved, later");
  });

  it("[WEB362] leaves another tab's document open if its later edit is discarded", async () => {
    const { peer, options, note, box } = await startSaved();
    const other = await openConnected(options);
    note.close();
    await until(() => note.state.readOnly);
    type(note, ", later");
    await box.discard(box.state.items[0]);
    await box.saved();
    type(other, ".");
    await other.saved();
    expect(await storedText(peer)).toBe("saved.");
  });

  it.each([
    ["in the same call", () => undefined],
    ["later", (note) => note.saved()],
  ])("[WEB362] notices an edit that follows `destroy()` %s", async (_, pause) => {
    const { note, box } = await startSaved();
    note.close();
    await until(() => note.state.readOnly);
    note.doc.destroy();
    const paused = pause(note);
    if (paused) await paused;
    type(note, ", later");
    await expect(note.saved()).rejects.toMatchObject({ code: "closed" });
    expect(box.state.saved).toBe(false);
  });
});

describe("a silent Y.Doc", () => {
  const cycle = {};
  cycle.parent = cycle;

  it.each([
    ["a cycle", ({ doc }) => doc.getArray("shapes").push([cycle])],
    ["a BigInt in a format", (note) => textOf(note).format(0, 2, { comment: 7n })],
  ])("[WEB363] that cannot encode %s has its earlier edits sent, and its later ones listed", async (_, mistake) => {
    const peer = await startPeer();
    const wire = await Wire.to(peer);
    wire.cut();
    const options = { peers: [wire.url], offline: randomUUID() };
    const client = startClient(options);
    const note = client.open("note");
    await until(() => note.state.storage === "ready");
    type(note, "earlier");
    note.doc.getArray("shapes").push(["circle"]);
    expect(() => mistake(note)).toThrow(/call stack|BigInt/);
    type(note, ", later");
    await expect(note.saved()).rejects.toThrow(/stopped reporting edits/);
    await expect.poll(() => storedTexts(client)).toEqual(["earlier, later"]);
    client.close();
    wire.mode = "up";
    const box = outbox(startClient(options));
    await expect.poll(() => box.state.items.map((item) => item.id && textIn(item))).toEqual(["earlier, later"]);
    await expect.poll(() => storedText(peer)).toBe("earlier");
    expect((await peer.show("note")).roots["shapes"].value).toEqual(["circle"]);
  });

  it("[WEB364] is called saved by nothing before the timer has found it", async () => {
    const peer = await startPeer();
    const client = startClient({ peers: [peer.url] });
    const [note, box] = [client.open("note"), outbox(client)];
    await until(() => note.state.connection === "connected" && box.state.saved);
    silence(note);
    type(note, "later");
    await Promise.resolve();
    expect({ note: note.state.saved, box: box.state.saved }).toEqual({ note: false, box: false });
    expect(note.state.connection).toBe("connected");
    expect(textIn({ value: note.hidden.encode() })).toBe("");
  });

  it.each([
    ["a gcFilter", silence],
    [
      "an unguarded listener",
      ({ doc }) => {
        doc.once("beforeTransaction", fail);
        doc.emit = Y.Doc.prototype.emit;
        expect(() => addPage({ doc })).toThrow(ERROR);
      },
    ],
  ])("[WEB311] after an error in %s has its earlier edits sent, and its later ones listed", async (_, breakDoc) => {
    const peer = await startPeer();
    const wire = await Wire.to(peer);
    const client = startClient({ peers: [wire.url] });
    const [note, box] = [client.open("note"), outbox(client)];
    type(note, "saved, ");
    await note.saved();
    wire.cut();
    type(note, "earlier!");
    textOf(note).delete(14, 1);
    breakDoc(note);
    textOf(note).delete(0, 9);
    type(note, ", later");
    await expect(note.saved()).rejects.toThrow(/stopped reporting edits/);
    expect(note.state).toMatchObject({ saved: false, connection: "closed", error: { code: "invalid" } });
    wire.mode = "up";
    await expect.poll(() => storedText(peer)).toBe("saved, earlier");
    await expect.poll(() => box.state.items.map((item) => item.id && textIn(item))).toEqual(["rlier, later"]);
    await expect(box.saved()).rejects.toThrow(/stopped reporting edits/);

    const again = client.open("note");
    await until(() => again.state.connection === "connected");
    type(again, ".");
    await again.saved();
    expect(await storedText(peer)).toBe("saved, earlier.");
  });

  it("[WEB311] keeps its later edits across a reload, until they are discarded", async () => {
    const peer = await startPeer();
    const offline = randomUUID();
    const before = startClient({ peers: [], offline });
    const note = before.open("note");
    type(note, "earlier");
    silence(note);
    await until(() => note.state.connection === "closed");
    type(note, ", later");
    await expect.poll(() => storedTexts(before)).toEqual(["earlier, later"]);
    type(note, ", last");
    before.close();
    await expect.poll(() => storedTexts(before)).toEqual(["earlier, later, last"]);

    const box = outbox(startClient({ peers: [peer.url], offline }));
    await expect.poll(() => box.state.items.map((item) => item.id && textIn(item))).toEqual(["earlier, later, last"]);
    await box.discard(box.state.items[0]);
    await box.saved();
    await outbox(startClient({ peers: [peer.url], offline })).saved();
    expect(await storedText(peer)).toBe("earlier");
  });

  it("[WEB311] stores no later edit for merging if the client closes in the same tick", async () => {
    const peer = await startPeer();
    const options = { peers: [peer.url], offline: randomUUID() };
    const before = startClient(options);
    const note = before.open("note");
    type(note, "earlier");
    silence(note);
    type(note, ", later");
    before.close();
    await expect.poll(() => storedTexts(before)).toEqual(["earlier, later"]);
    const box = outbox(startClient(options));
    await expect.poll(() => box.state.items.map((item) => item.id && textIn(item))).toEqual(["earlier, later"]);
    await box.discard(box.state.items[0]);
    await box.saved();
    expect(await storedText(peer)).toBe("earlier");
  });

  it("[WEB311] whose stored edits are damaged is reported, and keeps no other document from being sent", async () => {
    const peer = await startPeer();
    const offline = randomUUID();
    const before = startClient({ peers: [], offline });
    const note = before.open("note");
    type(note, "unsent");
    await until(() => note.state.storage === "ready");
    before.close();
    await before.storage.visit(unmergedDatabase(before.storage), SCHEMAS.unmerged, ({ unmerged }) =>
      unmerged.put(null, "1"),
    );
    const box = outbox(startClient({ peers: [peer.url], offline }));
    await expect(box.saved()).rejects.toMatchObject({ code: "storage" });
    await expect.poll(() => storedText(peer)).toBe("unsent");
  });

  it("[WEB311] leaves nothing in the outbox if it is closed without a later edit", async () => {
    const peer = await startPeer();
    const client = startClient({ peers: [peer.url], offline: randomUUID() });
    const [note, box] = [client.open("note"), outbox(client)];
    silence(note);
    await until(() => box.state.items.some(({ error }) => error));
    note.close();
    await expect.poll(() => box.state).toMatchObject({ saved: true, items: [] });
    expect(await storedTexts(client)).toEqual([]);
  });

  it("[WEB311] is found if it was silent before it was opened", async () => {
    const peer = await startPeer();
    const doc = new Y.Doc();
    doc.once("update", fail);
    expect(() => type({ doc }, "earlier")).toThrow(ERROR);
    type({ doc }, ", later");
    const note = startClient({ peers: [peer.url] }).open("note", { doc });
    await until(() => note.state.error?.code === "invalid");
    await expect.poll(() => storedText(peer)).toBe("earlier");
  });

  it.each([
    ["a transaction", (note, call) => note.doc.once("beforeTransaction", call)],
    ["an observer", (note, call) => textOf(note).observe(call)],
    ["a listener", (note, call) => note.doc.on("update", call)],
  ])("[WEB311] is not suspected by `saved` within %s", async (_, addListener) => {
    const peer = await startPeer();
    const note = await openConnected({ peers: [peer.url] });
    const saved = new Promise((resolve) => addListener(note, () => resolve(note.saved())));
    type(note, "a");
    await saved;
    expect(await storedText(peer)).toBe("a");
    expect(note.state).toMatchObject({ connection: "connected", saved: true });
  });
});
