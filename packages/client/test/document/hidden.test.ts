/** Content that a merge hides while a document is unsaved. */
import { randomUUID } from "node:crypto";
import * as prng from "lib0/prng";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { MARKDOWN, PLAN, edit, removeRoof, textsOf, typing } from "@yarrow/core/test/features/conflicts/outage.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { DOCUMENT_BYTES_MAX } from "@yarrow/protocol/src/limits.ts";
import { CHECKED_BYTES_MAX } from "@yarrow/replica/src/rules/limits.ts";
import { HiddenContent } from "../../src/document/hidden.ts";
import { outbox } from "../../src/outbox.ts";
import { COMPACT_ROWS, HIDDEN_BYTES_MAX } from "../../src/wire/limits.ts";
import { Wire, startClient } from "../clients.ts";
import { BACKENDS } from "../storage/backends.ts";

useIndexedDb();

const hasRoof = ({ doc }) => doc.getXmlFragment("default").length === 3;
const hasText = ({ doc }, text) => Buffer.from(Y.encodeStateAsUpdate(doc)).includes(text);

async function startDevice(storage?, peerOptions?) {
  const peer = await startPeer(peerOptions);
  await peer.write("a", PLAN, MARKDOWN);
  const wire = await Wire.to(peer);
  const offline = randomUUID();
  const openTab = async (peers = [wire.url], doc?) => {
    const client = startClient({ peers, offline, storage });
    const note = client.open("a", { doc });
    await until(() => note.state.storage === "ready" && note.state.loaded);
    return { client, note };
  };
  /** The tab receives the paragraph's deletion, but nothing that it sends arrives. */
  const hide = async (note, change) => {
    await until(() => note.state.connection === "connected");
    note.provider.ws.send = () => {};
    change(note.doc);
    await edit(peer, removeRoof);
    await until(() => !hasRoof(note));
    wire.cut();
  };
  return { peer, wire, openTab, hide };
}

describe.each(BACKENDS.slice(0, 2))("on %s", (_, backend) => {
  it.each([0, COMPACT_ROWS])("[WEB150] hidden text survives a restart after %i more edits", async (edits) => {
    const { peer, wire, openTab, hide } = await startDevice(backend());
    const first = await openTab();
    await hide(first.note, typing(" It leaks."));
    for (let count = 0; count < edits; count++) first.note.doc.getMap("data").set("count", count);
    // A second tab loads only after the earlier writes.
    (await openTab([])).client.close();
    first.client.close();
    wire.mode = "up";
    const { note } = await openTab();
    await note.saved();
    expect(await textsOf(peer)).toEqual([" It leaks."]);
  });

  it("[WEB150] typing in a paragraph that another tab has already dropped survives a restart", async () => {
    const { peer, wire, openTab } = await startDevice(backend());
    const online = await openTab();
    const cutOff = await openTab([]);
    await edit(peer, removeRoof);
    await until(() => !hasRoof(online.note));
    wire.cut();
    typing(" It leaks.")(cutOff.note.doc);
    await until(() => !online.note.state.saved);
    for (let count = 0; count < COMPACT_ROWS; count++) online.note.doc.getMap("data").set("count", count);
    await until(() => cutOff.note.doc.getMap("data").get("count") === COMPACT_ROWS - 1);
    for (const { client } of [online, cutOff]) client.close();
    wire.mode = "up";
    const { client, note } = await openTab();
    await note.saved();
    // If the earlier writes delay the copy until the tab has connected, a separate document sends it.
    await outbox(client).saved();
    expect(await textsOf(peer)).toEqual([" It leaks."]);
  });
});

it("[WEB150] the values of two tabs that never heard each other both reach a peer", async () => {
  const storage = BACKENDS[1][1]();
  storage.openChannel = () => ({ post() {}, close() {} });
  const { peer, wire, openTab } = await startDevice(storage);
  const tabs = [await openTab(), await openTab()];
  wire.cut();
  for (const [index, { client, note }] of tabs.entries()) {
    note.doc.getMap("data").set("owner", `tab ${index}`);
    client.close();
  }
  wire.mode = "up";
  const { note } = await openTab();
  await note.saved();
  const listed = (await peer.conflicts()).map(({ value }) => value);
  expect(new Set([note.doc.getMap("data").get("owner"), ...listed])).toEqual(new Set(["tab 0", "tab 1"]));
});

it("[WEB150] a tab that joins later sends the text that the first one has kept", async () => {
  const { peer, openTab, hide } = await startDevice();
  await hide((await openTab()).note, typing(" It leaks."));
  await (await openTab([peer.url])).note.saved();
  expect(await textsOf(peer)).toEqual([" It leaks."]);
});

it("[WEB150] hidden text follows a rename", async () => {
  const { peer, wire, openTab, hide } = await startDevice();
  const { note } = await openTab();
  await hide(note, typing(" It leaks."));
  await peer.rename("a", "b");
  wire.mode = "up";
  note.reconnect();
  await note.saved();
  await expect.poll(() => textsOf(peer, "b")).toEqual([" It leaks."]);
});

it("[WEB150] a value that loses behind a refused edit becomes a conflict", async () => {
  const peer = await startPeer({ validate: { a: ({ after }) => (after?.data?.total < 0 ? "no refunds" : undefined) } });
  await peer.writeRecords([{ name: "a", value: { total: 5 } }]);
  const note = startClient({ peers: [peer.url] }).open("a");
  await until(() => note.state.loaded);
  const data = note.doc.getMap("data");
  // The lower client id loses.
  note.doc.clientID = 0;
  data.set("total", -5);
  await expect(note.saved()).rejects.toMatchObject({ code: "invalid" });
  data.set("note", "no nuts");
  await edit(peer, (doc) => doc.getMap("data").set("note", "table 4"));
  await until(() => data.get("note") === "table 4");
  data.set("total", 6);
  await note.saved();
  expect(await peer.conflicts()).toMatchObject([{ value: "no nuts" }]);
});

it("[WEB150] what the user has deleted is not kept, and nothing is once the document is saved", async () => {
  const { peer, wire, openTab, hide } = await startDevice();
  const { note } = await openTab();
  await hide(note, (doc) => {
    typing(" It leaks. Secret")(doc);
    const text = doc.getXmlFragment("default").get(1).get(0);
    text.delete(text.length - 7, 7);
  });
  expect([hasText(note, "It leaks"), hasText(note, "Secret")]).toEqual([true, false]);
  wire.mode = "up";
  note.reconnect();
  await note.saved();
  expect(await textsOf(peer)).toEqual([" It leaks."]);
  expect(hasText(note, "It leaks")).toBe(false);
});

it("[WEB151] the application's gcFilter applies and returns, and its Y.Doc keeps the text when it is opened again", async () => {
  const { peer, wire, openTab, hide } = await startDevice();
  const gcFilter = ({ parentSub }) => parentSub !== "kept";
  const doc = new Y.Doc({ gcFilter });
  const { client, note } = await openTab(undefined, doc);
  await hide(note, typing(" It leaks."));
  for (const value of ["first value", "second value"]) doc.getMap("data").set("kept", value);
  expect(hasText(note, "first value")).toBe(true);
  client.close();
  expect(doc.gcFilter).toBe(gcFilter);
  wire.mode = "up";
  const again = startClient({ peers: [wire.url] }).open("a", { doc });
  await again.saved();
  expect(await textsOf(peer)).toEqual([" It leaks."]);
  expect(doc.gcFilter).toBe(gcFilter);
});

it.each(["a", "renamed"])("[WEB366] a stored original reaches %s before the copy's merged state", async (name) => {
  const { peer, wire, openTab } = await startDevice();
  const { client, note } = await openTab();
  await note.saved();
  client.close();
  const [ann, bob] = [1, 2].map((clientID) => {
    const doc = new Y.Doc();
    Y.applyUpdate(doc, Y.encodeStateAsUpdate(note.doc));
    doc.clientID = clientID;
    doc.getMap("data").set("note", `of ${clientID}`);
    return doc;
  });
  const original = Y.encodeStateAsUpdate(ann);
  await peer.importUpdate("a", Y.encodeStateAsUpdate(bob));
  // The merged state has lost Ann's value.
  Y.applyUpdate(ann, Y.encodeStateAsUpdate(bob));
  await client.storage.visit(`${client.offline}a`, { updates: {}, custom: {} }, ({ updates, custom }) => {
    updates.add(Y.encodeStateAsUpdate(ann));
    custom.put([original], `${note.id}:originals`);
  });
  if (name !== "a") await peer.rename("a", name);
  const next = await openTab([wire.url]);
  await next.note.saved();
  await expect.poll(async () => (await peer.conflicts({ name })).map(({ value }) => value)).toEqual(["of 1"]);
});

const SIZE_LIMITS = [
  ["its limit for documents", undefined, DOCUMENT_BYTES_MAX],
  ["its limit under a rule", { validate: { a: () => undefined } }, CHECKED_BYTES_MAX],
];

it.each(SIZE_LIMITS)(
  "[WEB151] hidden content stays in the outbox if a peer refuses it at %s",
  LONG,
  async (_, options, bytes) => {
    const { peer, wire, hide } = await startDevice(undefined, options);
    const client = startClient({ peers: [wire.url] });
    const note = client.open("a");
    await hide(note, (doc) => {
      const [budget, roof] = doc.getXmlFragment("default").toArray();
      roof.setAttribute("photo", "x".repeat(bytes * 0.9));
      budget.setAttribute("photo", "x".repeat(bytes * 0.15));
      budget.get(0).insert(0, "Visible. ");
    });
    wire.mode = "up";
    note.reconnect();
    await note.saved();
    expect(Buffer.from((await peer.show("a")).update).includes("Visible. ")).toBe(true);
    expect(await peer.conflicts()).toEqual([]);
    const box = outbox(client);
    await expect(box.saved()).rejects.toMatchObject({ code: "too-large" });
    expect(box.state.items[0].value.length).toBeGreaterThan(bytes);
  },
);

it("[WEB151] hidden content that is too large is listed after a reload too, until it is discarded", async () => {
  const refusals = [];
  const { wire, openTab, hide } = await startDevice(undefined, { validate: { a: () => refusals.pop() } });
  const { client, note } = await openTab();
  await hide(note, typing(" It leaks."));
  refusals.push(...Array(2).fill("a document under a rule can have at most 4194304 bytes"));
  note.doc.getMap("data").set("count", 1);
  wire.mode = "up";
  note.reconnect();
  await note.saved();
  client.close();
  const box = outbox((await openTab()).client);
  await expect(box.saved()).rejects.toMatchObject({ code: "too-large" });
  const doc = new Y.Doc({ gc: false });
  Y.applyUpdate(doc, box.state.items[0].value);
  expect(hasText({ doc }, "It leaks")).toBe(true);
  await box.discard(box.state.items[0]);
  await box.saved();
});

it.each([
  ["a document under a rule can have at most 4194304 bytes", []],
  ["the write or its document needs more memory than this peer has for checking it", []],
  ["the write or its document takes too long to check", [" It leaks."]],
])('[RULE24] after the refusal "%s", the hidden content is %j', async (reason, hidden) => {
  const refusals = [];
  const { peer, wire, openTab, hide } = await startDevice(undefined, { validate: { a: () => refusals[0] } });
  const { note } = await openTab();
  await hide(note, typing(" It leaks."));
  refusals.push(reason);
  note.doc.getMap("data").set("count", 1);
  wire.mode = "up";
  note.reconnect();
  await until(() => note.state.error?.message === reason);
  expect(hasText(note, "It leaks")).toBe(hidden.length > 0);
  refusals.pop();
  note.doc.getMap("data").set("count", 2);
  await note.saved();
  expect(await textsOf(peer)).toEqual(hidden);
});

/** A Y.Doc that is never saved. */
function unsavedDoc(clientID) {
  const doc = Object.assign(new Y.Doc(), { clientID });
  const hidden = new HiddenContent(doc);
  const dropped = [];
  doc.on("beforeObserverCalls", (transaction) => dropped.push(...[hidden.note(transaction, true) ?? []].flat()));
  const merge = (...updates) =>
    hidden.merge(updates, () => doc.transact(() => updates.forEach((update) => Y.applyUpdate(doc, update))));
  return { doc, hidden, merge, dropped };
}

it("[WEB151] a merge hands back what it hides beyond the limit", () => {
  const { doc, hidden, merge, dropped } = unsavedDoc(1);
  const values = { small: "first value", large: new Uint8Array(HIDDEN_BYTES_MAX) };
  for (const [index, [key, value]] of Object.entries(values).entries()) {
    doc.getMap().set(key, value);
    const other = Object.assign(new Y.Doc(), { clientID: 2 + index });
    other.getMap().set(key, "wins");
    merge(Y.encodeStateAsUpdate(other));
  }
  expect(hidden.encode().length).toBeLessThan(1_000);
  expect(Buffer.from(hidden.encode()).includes("first value")).toBe(true);
  expect(dropped.map(({ update }) => update.length > HIDDEN_BYTES_MAX)).toEqual([true]);
});

it.each(seeds(10))("[WEB150] random merges keep every word that no user has removed, with seed %i", (seed) => {
  const random = prng.create(seed);
  const tabs = [1, 2, 3].map(unsavedDoc);
  const owed = new Set<string>();
  for (let step = 0; step < 300; step++) {
    const tab = prng.oneOf(random, tabs);
    const root = tab.doc.getMap("data");
    const key = prng.oneOf(random, ["a", "b"]);
    const section = root.get(key);
    const word = `<${step}>`;
    const removed = (value) => JSON.stringify(value ?? "").match(/<\d+>/g) ?? [];
    const choice = prng.int32(random, 0, 9);
    if (choice < 3) {
      tab.merge(prng.oneOf(random, tabs).hidden.encode(Y.encodeStateVector(tab.doc)));
    } else if (choice === 3) {
      // A reload.
      const next = unsavedDoc(step + 10);
      next.merge(tab.hidden.encode());
      tabs[tabs.indexOf(tab)] = next;
    } else if (choice === 4 || !section) {
      for (const one of removed(section)) owed.delete(one);
      root.set(key, new Y.Map([["text", new Y.Text()]]));
    } else if (choice < 7) {
      for (const one of removed(section.get("field"))) owed.delete(one);
      section.set("field", word);
      owed.add(word);
    } else {
      section.get("text").insert(0, word);
      owed.add(word);
    }
  }
  const [first] = tabs;
  for (const { hidden } of tabs) first.merge(hidden.encode());
  const { structs, ds } = Y.decodeUpdate(first.hidden.encode());
  const unnamed = structs.filter(({ id }) => !Y.isDeleted(ds, id));
  const written = unnamed.map(({ content }) => content?.str ?? content?.arr?.join("") ?? "").join("");
  expect([...owed].filter((word) => !written.includes(word))).toEqual([]);
  const receiver = new Y.Doc();
  Y.applyUpdate(receiver, first.hidden.encode());
  expect(receiver.getMap("data").toJSON()).toEqual(first.doc.getMap("data").toJSON());
});
