/** The client syncs the application's own Y.Docs, and a parent answers for its subdocuments. */
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { sweep } from "@yarrow/testing/rounds";
import type { Authorize } from "@yarrow/core/src/api/auth.ts";
import type { Peer } from "@yarrow/core/src/api/peer.ts";
import type { Client, ClientDocument, ClientOptions } from "../../src/index.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startLine, startPeer, until } from "@yarrow/core/test/peers.ts";
import { TRANSPORTS, Wire, startClient, storedText, textOf, useTransport } from "../clients.ts";

useIndexedDb();

const pagesOf = (note: ClientDocument) => note.doc.getMap<Y.Doc>("pages");
const addPage = (note: ClientDocument, guid = "page") => pagesOf(note).set(guid, new Y.Doc({ guid }));
const type = (doc: Y.Doc, text: string) => textOf({ doc }).insert(textOf({ doc }).length, text);
const read = (doc: Y.Doc) => textOf({ doc }).toJSON();

/** A parent whose subdocuments are opened when they are loaded. */
function openParent(options: ClientOptions): { client: Client; note: ClientDocument } {
  const client = startClient(options);
  const note = client.open("note");
  note.doc.on("subdocs", ({ loaded }) => loaded.forEach((doc) => client.open(doc.guid, { doc })));
  return { client, note };
}

async function loadPage(note: ClientDocument, key = "page"): Promise<Y.Doc> {
  await until(() => pagesOf(note).has(key));
  const page = pagesOf(note).get(key)!;
  page.load();
  return page;
}

describe.each(sweep(TRANSPORTS))("a subdocument, over %s", (transport) => {
  useTransport(transport);

  it("[WEB50] syncs as the guide shows, and only if its name is expected", async () => {
    const guide = readFileSync(join(import.meta.dirname, "../../../../docs/guides/editors.md"), "utf8");
    const code = /## Subdocuments[^]*?```js\n([^]*?)```/.exec(guide)![1]!;
    const peer = await startPeer();
    const client = startClient({ peers: [peer.url!] });
    const note = client.open("note");
    // oxlint-disable-next-line typescript/no-implied-eval -- the code is from our own manual
    const page = new Function("client", "note", "Y", `${code}return page;`)(client, note, Y) as Y.Doc;
    await note.saved();
    expect(await storedText(peer, page.guid)).toBe("Hello");
    await expect.poll(() => client.open(page.guid).state.transport).toBe(transport);
    const other = addPage(note, "private/salaries");
    expect(client.open(other.guid).doc).not.toBe(other);

    const theirs = await loadPage(openParent({ peers: [peer.url!] }).note, "first");
    await until(() => read(theirs) === "Hello");
    type(theirs, "!");
    await until(() => read(page) === "Hello!");
  });
});

describe("a parent", () => {
  it("[WEB51] is unsaved until a peer has the edits of its subdocuments, at any depth", async () => {
    const peer = await startPeer();
    const { client, note } = openParent({ peers: [peer.url!] });
    const page = addPage(note);
    const inner = page.getMap<Y.Doc>("pages").set("inner", new Y.Doc({ guid: "inner" }));
    client.open("inner", { doc: inner });
    await note.saved();
    const inObserver: boolean[] = [];
    textOf({ doc: inner }).observe(() => inObserver.push(note.state.saved));
    type(inner, "deep");
    await note.saved();
    expect([inObserver, note.state.saved, await storedText(peer, "inner")]).toEqual([[false], true, "deep"]);
  });

  it("[WEB51] counts the copies of its edited subdocuments, and needs no right to write the others", async () => {
    const authorize: Authorize = ({ name }) => ({ user: "ann", access: name === "rules" ? "read" : "manage" });
    const [a, b] = (await startLine(2, { authorize })) as [Peer, Peer];
    const { client, note } = openParent({ peers: [a.url!], token: "t" });
    const page = addPage(note);
    addPage(note, "rules");
    type(page, "twice");
    await note.saved({ copies: 1, timeoutMs: 120_000 });
    expect([note.state.copies, client.open("page").state.copies, await storedText(b, "page")]).toEqual([1, 1, "twice"]);
    type(page, "!");
    expect(note.state.copies).toBe(0);
  });

  it.each([
    ["denied", undefined],
    ["read-only", { user: "ann", access: "read" }],
  ] as const)("[WEB51] reports a subdocument that is %s, until it is removed", async (code, grant) => {
    const peer = await startPeer({
      authorize: ({ name }) => (name === "page" ? grant : { user: "ann", access: "write" }),
    });
    const { note } = openParent({ peers: [peer.url!], token: "t" });
    type(addPage(note), "mine");
    await expect(note.saved()).rejects.toMatchObject({ code });
    expect(note.state.saved).toBe(false);
    pagesOf(note).delete("page");
    await until(() => note.state.saved);
  });

  it.each(["delete", "erase"] as const)("[WEB51] reports edits to a subdocument after a peer's %s", async (end) => {
    const peer = await startPeer();
    const { client, note } = openParent({ peers: [peer.url!] });
    const page = client.open(addPage(note).guid);
    type(page.doc, "before");
    await note.saved();
    await peer[end]("page");
    await until(() => page.state.connection === "deleted");
    await note.saved();
    type(page.doc, " after");
    expect(note.state.saved).toBe(false);
    await expect(note.saved()).rejects.toMatchObject({ code: "deleted" });
    pagesOf(note).delete("page");
    await until(() => note.state.saved);
  });

  it("[WEB51] is saved once its subdocuments have failed over", async () => {
    const [a, b] = (await startLine(2)) as [Peer, Peer];
    const wires = [await Wire.to(a), await Wire.to(b)];
    const { client, note } = openParent({ peers: wires.map(({ url }) => url) });
    const page = client.open(addPage(note).guid);
    await until(() => note.state.saved && page.state.connection === "connected");
    const lost = wires.findIndex(({ url }) => url === page.state.peer);
    wires[lost]!.cut();
    type(page.doc, "moved");
    await note.saved();
    expect(await storedText(lost ? a : b, "page")).toBe("moved");
  });

  it("[WEB51] is unsaved while nothing syncs an edited subdocument", async () => {
    const peer = await startPeer();
    const client = startClient({ peers: [peer.url!] });
    const note = client.open("note");
    const page = addPage(note);
    read(page);
    await note.saved();
    type(page, "first");
    expect(note.state.saved).toBe(false);
    await expect(note.saved()).rejects.toMatchObject({ code: "config", message: expect.stringContaining("page") });
    expect(await peer.show("page")).toBeUndefined();
    const opened = client.open("page", { doc: page });
    await note.saved();
    opened.close();
    await until(() => opened.state.connection === "closed");
    expect(note.state.saved).toBe(true);
    type(page, " second");
    await expect(note.saved()).rejects.toMatchObject({ code: "closed" });
    client.open("page", { doc: page });
    await note.saved();
    expect([note.state.saved, await storedText(peer, "page")]).toEqual([true, "first second"]);
  });

  it("[WEB51] leaves a subdocument to a stock provider, or to code that copies its updates", async () => {
    const peer = await startPeer();
    const client = startClient({ peers: [peer.url!] });
    const note = client.open("note");
    const [stock, copied, both] = ["stock", "copied", "both"].map((guid) => addPage(note, guid)) as [
      Y.Doc,
      Y.Doc,
      Y.Doc,
    ];
    for (const page of [stock, copied, both]) type(page, "text");
    const provider = new WebsocketProvider(peer.url!, "elsewhere", stock, { disableBc: true });
    onTestFinished(() => (provider.destroy(), stock.destroy()));
    for (const [page, { doc }] of [
      [copied, client.open("copied")],
      [both, client.open("both", { doc: both })],
    ] as const) {
      for (const [from, to] of [
        [doc, page],
        [page, doc],
      ] as const) {
        Y.applyUpdate(to, Y.encodeStateAsUpdate(from), "copy");
        from.on("update", (update, origin) => origin === "copy" || Y.applyUpdate(to, update, "copy"));
      }
    }
    await until(() => note.state.saved);
    for (const page of [stock, copied, both]) type(page, "!");
    await note.saved();
    for (const name of ["elsewhere", "copied", "both"]) await expect.poll(() => storedText(peer, name)).toBe("text!");
    expect(await peer.show("stock")).toBeUndefined();
  });

  it("[WEB50] that is closed waits for the edits of its subdocuments, and then closes them", async () => {
    const peer = await startPeer();
    const { client, note } = openParent({ peers: [peer.url!] });
    const page = client.open(addPage(note).guid);
    await note.saved();
    page.provider.disconnect();
    type(page.doc, "last words");
    note.close();
    await until(() => note.state.connection === "closed");
    expect([note.state.saved, await storedText(peer, "page")]).toEqual([true, "last words"]);
    await until(() => page.state.connection === "closed");
  });

  it("[WEB50] keeps its subdocuments through a rename, and closes them at a deletion without deleting them", async () => {
    const peer = await startPeer();
    const { client, note } = openParent({ peers: [peer.url!] });
    const page = client.open(addPage(note).guid);
    await note.saved();
    await peer.rename("note", "new");
    await until(() => note.name === "new");
    type(page.doc, "kept");
    await note.saved();
    await peer.delete("new");
    await until(() => page.state.connection === "closed");
    expect(await storedText(peer, "page")).toBe("kept");
  });
});

describe("the application's Y.Doc", () => {
  it("[WEB50] loses no edit when it is unloaded and loaded again while no peer is reachable", async () => {
    const peer = await startPeer();
    const wire = await Wire.to(peer);
    const { client, note } = openParent({ peers: [wire.url] });
    const first = client.open(addPage(note).guid);
    await note.saved();
    wire.cut();
    type(first.doc, "aaa");
    first.doc.destroy();
    expect(note.state.saved).toBe(false);
    const again = await loadPage(note);
    type(again, "bbb");
    wire.mode = "up";
    await note.saved();
    expect(await storedText(peer, "page")).toMatch(/^(aaabbb|bbbaaa)$/);
    await until(() => first.state.connection === "closed" && read(again).length === 6);
    expect(client.open("page").doc).toBe(again);
  });

  it("[WEB50] has an offline copy, which another tab shares", async () => {
    const peer = await startPeer();
    const offline = randomUUID();
    const before = openParent({ peers: [], offline });
    const tab = openParent({ peers: [], offline });
    await until(() => [before, tab].every(({ note }) => note.state.storage === "ready"));
    type(addPage(before.note), "offline");
    await until(() => before.client.open("page").state.storage === "ready");
    const shared = await loadPage(tab.note);
    await until(() => read(shared) === "offline");
    for (const { client } of [before, tab]) client.close();
    const { note } = openParent({ peers: [peer.url!], offline });
    await loadPage(note);
    await expect.poll(() => storedText(peer, "page")).toBe("offline");
  });

  it("[WEB50] may have content already, and become a subdocument after it was opened", async () => {
    const peer = await startPeer();
    const client = startClient({ peers: [peer.url!] });
    const doc = new Y.Doc();
    type(doc, "-early");
    textOf({ doc }).delete(0, 1);
    const page = client.open("page", { doc });
    expect(page.state.saved).toBe(false);
    const note = client.open("note");
    pagesOf(note).set("page", doc);
    await note.saved();
    expect([await storedText(peer, "page"), doc.clientID]).toEqual(["early", page.provider.awareness.clientID]);
  });

  it("[WEB50] [WEB25] follows a rename that happened while it was closed, and joins no later document", async () => {
    const peer = await startPeer();
    const client = startClient({ peers: [peer.url!], offline: randomUUID() });
    const doc = new Y.Doc();
    const first = client.open("page", { doc });
    type(doc, "old");
    await first.saved();
    first.close();
    await until(() => first.state.connection === "closed");
    await peer.rename("page", "new");
    const later = startClient({ peers: [peer.url!] }).open("page");
    type(later.doc, "later");
    await later.saved();
    type(doc, "!");
    const second = client.open("page", { doc });
    await until(() => second.name === "new" && second.state.saved);
    expect([read(doc), await storedText(peer, "new"), await storedText(peer, "page")]).toEqual([
      "old!",
      "old!",
      "later",
    ]);
    expect(client.open("page", { doc })).toBe(second);
  });

  it("[WEB50] is rejected if it is open under another name, destroyed, or no Y.Doc", () => {
    const client = startClient({ peers: [] });
    const destroyed = new Y.Doc();
    destroyed.destroy();
    for (const doc of [client.open("note").doc, destroyed, {} as Y.Doc])
      expect(() => client.open("other", { doc })).toThrow(expect.objectContaining({ code: "config" }));
  });
});
