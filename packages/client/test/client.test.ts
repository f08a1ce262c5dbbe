/** The client in Node.js, against real peers. `browser.e2e.test.ts` covers what needs a browser. */
import { randomUUID } from "node:crypto";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { IndexeddbPersistence } from "y-indexeddb";
import * as Y from "yjs";
import { LONG, sweep } from "@yarrow/testing/rounds";
import type { Authorize } from "@yarrow/core/src/api/auth.ts";
import type { Peer } from "@yarrow/core/src/api/peer.ts";
import type { Deletion } from "../src/index.ts";
import { COMPACT_ROWS } from "../src/wire/limits.ts";
import { startLine, startPeer, until } from "@yarrow/core/test/peers.ts";
import {
  TRANSPORTS,
  Wire,
  keptTexts,
  openConnected,
  startClient,
  storedText,
  textOf,
  useTransport,
} from "./clients.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";

useIndexedDb();

const anyone: Authorize = () => ({ user: "ann", access: "manage" });
const startTwo = async (options = {}) => (await startLine(2, options)) as [Peer, Peer];
const copiesOf = async (user: string) =>
  (await indexedDB.databases()).filter(({ name }) => name?.startsWith(`yarrow/${user}/`));
const documentCopiesOf = async (user: string) => (await copiesOf(user)).filter(({ name }) => !name.includes("\0"));

function write(peer: Peer, name: string, text = "text") {
  const doc = new Y.Doc();
  doc.getText("body").insert(0, text);
  return peer.importUpdate(name, Y.encodeStateAsUpdate(doc));
}

async function removeBlock(peer: Peer) {
  const handle = await peer.open("note");
  handle.doc.getArray("blocks").delete(0);
  await handle.saved();
  await handle.close();
}

/** Resolves to whether the next change of the peer has this text. */
async function arrivalOf(peer: Peer, text: string) {
  for await (const { updates } of peer.changes())
    return updates.some(({ update }) => Buffer.from(update).includes(text));
  return false;
}

describe.each(TRANSPORTS)("the saved state, over %s", (transport) => {
  useTransport(transport);

  it("[WEB1] is false from an insertion or deletion until the peer has it, and is replaced only when it changes", async () => {
    const peer = await startPeer();
    const note = await openConnected({ peers: [peer.url!] }, "a/50% <b>?");
    const inObserver: boolean[] = [];
    textOf(note).observe(() => inObserver.push(note.state.saved));
    const before = note.getState();
    expect(before).toMatchObject({ saved: true, loaded: true, readOnly: false, storage: "off", peer: peer.url });
    expect(before.transport).toBe(transport);
    textOf(note).insert(0, "hello");
    const unsaved = note.state;
    textOf(note).insert(5, "!");
    expect(note.state).toBe(unsaved);
    expect([before.saved, unsaved.saved, Object.isFrozen(unsaved)]).toEqual([true, false, true]);
    await note.saved();
    textOf(note).delete(0, 1);
    expect(note.state.saved).toBe(false);
    await note.saved();
    expect(await storedText(peer, note.name)).toBe("ello!");
    expect(inObserver).toEqual([false, false, false]);
  });

  it("settles when concurrent map writes imply a deletion that no update lists", async () => {
    const peers = await startTwo();
    const notes = await Promise.all(peers.map(({ url }) => openConnected({ peers: [url!] })));
    for (const [index, { doc }] of notes.entries()) doc.getMap("meta").set("title", index);
    await until(() => notes.every(({ doc, state }) => doc.store.clients.size === 2 && state.saved));
    expect(notes[0]!.doc.getMap("meta").toJSON()).toEqual(notes[1]!.doc.getMap("meta").toJSON());
  });

  it("[WEB2] counts copies, and rejects while too few peers are reachable", async () => {
    const [a, b] = await startTwo({ authorize: anyone });
    const note = await openConnected({ peers: [a.url!], token: "t" });
    textOf(note).insert(0, "twice");
    await note.saved({ copies: 1 });
    expect([note.state.copies, await storedText(b)]).toEqual([1, "twice"]);
    await b.close();
    textOf(note).delete(0, 1);
    expect(note.state.copies).toBe(0);
    await note.saved();
    await expect(note.saved({ copies: 1, timeoutMs: 300 })).rejects.toMatchObject({ code: "copies" });
    expect(note.state).toMatchObject({ saved: true, copies: 0 });
  });

  it("[WEB3] shows read-only access before the first edit, and follows changes of the rights", async () => {
    let access: "read" | "write" = "read";
    const peer = await startPeer({ authorize: () => ({ user: "ann", access }) });
    const note = await openConnected({ peers: [peer.url!], token: "t" });
    expect(note.state.readOnly).toBe(true);
    textOf(note).insert(0, "mine");
    await expect(note.saved()).rejects.toMatchObject({ code: "read-only" });
    access = "write";
    await peer.recheck();
    await until(() => note.state.saved && !note.state.readOnly);
    expect(await storedText(peer)).toBe("mine");
    access = "read";
    await peer.recheck();
    await until(() => note.state.readOnly);
  });

  it("[WEB4] keeps a closed document connected until its edits are saved", LONG, async () => {
    const peer = await startPeer();
    const client = startClient({ peers: [peer.url!] });
    const note = client.open("note");
    note.close();
    expect(client.open("note")).toBe(note);
    const wire = await Wire.to(peer);
    wire.cut();
    const other = startClient({ peers: [wire.url] }).open("note");
    textOf(other).insert(0, "last words");
    other.close();
    await until(() => other.state.connection === "offline" && wire.connections > 1);
    await expect(other.saved({ timeoutMs: 1 })).rejects.toMatchObject({ code: "timeout" });
    wire.mode = "up";
    await until(() => other.state.connection === "closed");
    expect([await storedText(peer), note.state.connection]).toEqual(["last words", "connected"]);
  });
});

describe("an editor that calls the provider's connect and disconnect", () => {
  it("[WEB24] opens no channel before the token has arrived", async () => {
    const seen: unknown[] = [];
    const peer = await startPeer({ authorize: (asked) => (seen.push(asked.token), anyone(asked)) });
    const { promise: token, resolve } = Promise.withResolvers<string>();
    const note = startClient({ peers: [peer.url!], token: () => token, offline: randomUUID() }).open("note");
    note.provider.connect();
    note.provider.disconnect();
    note.provider.connect();
    await until(() => note.state.storage === "ready");
    note.provider.connect();
    expect(note.provider.ws).toBeNull();
    resolve("good");
    await until(() => note.state.connection === "connected");
    expect(seen).toEqual(["good"]);
  });

  it("[WEB24] goes offline once its earlier edits are saved, and sends later ones when it connects or is closed", async () => {
    const peer = await startPeer();
    const note = await openConnected({ peers: [peer.url!] });
    const pasted = "x".repeat(600_000);
    textOf(note).insert(0, pasted);
    note.provider.disconnect();
    await until(() => note.state.connection === "offline");
    expect([note.state.saved, note.state.error, await storedText(peer)]).toEqual([true, undefined, pasted]);
    textOf(note).delete(0, pasted.length);
    await expect(note.saved({ timeoutMs: 1 })).rejects.toMatchObject({ code: "timeout" });
    note.provider.connect();
    await note.saved();
    note.provider.disconnect();
    textOf(note).insert(0, "last words");
    expect(note.state.connection).toBe("offline");
    note.close();
    await until(() => note.state.connection === "closed");
    expect(await storedText(peer)).toBe("last words");
  });
});

describe.each(sweep(TRANSPORTS))("failover, over %s", (transport) => {
  useTransport(transport);

  it.each(["down", "frozen"] as const)(
    "[WEB5] leaves a peer that is %s, and returns to it later",
    LONG,
    async (mode) => {
      const [a, b] = await startTwo();
      const wire = await Wire.to(a);
      const note = await openConnected({ peers: [wire.url, b.url!] });
      if (mode === "down") wire.cut();
      else wire.mode = mode;
      textOf(note).insert(0, "typed");
      await note.saved();
      expect(await storedText(b)).toBe("typed");
      await until(() => note.state.peer === b.url);
      wire.mode = "up";
      await until(() => note.state.peer === wire.url);
      expect(note.state.saved).toBe(true);
    },
  );

  it("[WEB5] leaves a follower at the first edit, and a peer that has not joined its cluster", LONG, async () => {
    const writer = await startPeer({ cluster: "test" });
    const follower = await startPeer({ cluster: "test", role: "follower", peers: [writer.url!] });
    const nowhere = await Wire.to(writer);
    nowhere.cut();
    const joining = await startPeer({ peers: [nowhere.url] });
    const note = await openConnected({ peers: [joining.url!, follower.url!, writer.url!] });
    expect(note.state.peer).toBe(follower.url);
    textOf(note).insert(0, "typed");
    await note.saved();
    expect(await storedText(writer)).toBe("typed");

    const stuck = startClient({ peers: [follower.url!] }).open("other");
    textOf(stuck).insert(0, "typed");
    await until(() => stuck.state.connection === "offline");
    expect(stuck.state).toMatchObject({ saved: false, error: { code: "read-only" } });
  });

  it.each([[[]], [undefined], ["ws://127.0.0.1:1"], [["localhost:4321"]], [[undefined]], [["ws://127.0.0.1:1?a"]]])(
    "[WEB7] reports the peer list %j as invalid and keeps edits",
    async (peers) => {
      const client = startClient({ peers: peers as never });
      const note = client.open("note");
      textOf(note).insert(0, "kept");
      await expect(note.saved()).rejects.toMatchObject({ code: "config" });
      expect(note.state).toMatchObject({ connection: "refused", saved: false });
      expect(client.list().state).toMatchObject({ connection: "refused", error: { code: "config" } });
      expect(textOf(note).toJSON()).toBe("kept");
    },
  );
});

describe.each(sweep(TRANSPORTS))("tokens, over %s", (transport) => {
  useTransport(transport);

  it("[WEB8] are renewed when they expire, without losing an edit", LONG, async () => {
    const peer = await startPeer({
      authorize: ({ token }) =>
        Number(token) > Date.now() ? { user: "ann", access: "write", until: Number(token) } : undefined,
    });
    const token = vi.fn<() => string>(() => `${Date.now() + 1_500}`);
    const note = await openConnected({ peers: [peer.url!], token });
    await until(() => {
      textOf(note).insert(0, "x");
      return token.mock.calls.length >= 3;
    });
    await note.saved();
    expect(await storedText(peer)).toBe(textOf(note).toJSON());
    expect(token).toHaveBeenCalledWith({ name: "note" });
  });

  it("[WEB7] are fetched again after the function throws, and `reconnect` ends a denial at once", async () => {
    const peer = await startPeer({ authorize: (asked) => (asked.token === "good" ? anyone(asked) : undefined) });
    let token = (): string => {
      throw new Error("login is down");
    };
    const note = startClient({ peers: [peer.url!], token: () => token() }).open("note");
    textOf(note).insert(0, "kept");
    await until(() => note.state.connection === "offline");
    expect(note.state.error).toMatchObject({ code: "token", message: expect.stringContaining("login is down") });
    token = () => "bad";
    await expect(note.saved()).rejects.toMatchObject({ code: "denied" });
    expect(note.state.connection).toBe("refused");
    token = () => "good";
    note.reconnect();
    await note.saved();
    expect(await storedText(peer)).toBe("kept");
  });
});

describe.each(sweep(TRANSPORTS))("offline copies, over %s", (transport) => {
  useTransport(transport);

  it("[WEB9] remember whether they were saved, belong to one user, and are deleted at logout in every tab", async () => {
    const peer = await startPeer();
    const wire = await Wire.to(peer);
    const [ann, bob] = [randomUUID(), randomUUID()];
    const load = async (offline: string) => {
      const client = startClient({ peers: [wire.url], offline });
      const note = client.open("note");
      await until(() => note.state.storage === "ready");
      return { client, note };
    };
    let tab = await load(ann);
    textOf(tab.note).insert(0, "saved");
    await tab.note.saved();
    tab.client.close();
    wire.cut();
    tab = await load(ann);
    expect([textOf(tab.note).toJSON(), tab.note.state.saved, tab.note.state.loaded]).toEqual(["saved", true, true]);
    textOf(tab.note).delete(0, 1);
    tab.client.close();
    tab = await load(ann);
    expect([textOf(tab.note).toJSON(), tab.note.state.saved]).toEqual(["aved", false]);
    const list = tab.client.list();
    await expect.poll(() => list.state.documents).toEqual([{ name: "note" }]);

    const [second, others] = [await load(ann), await load(bob)];
    expect([textOf(others.note).toJSON(), others.note.state.loaded]).toEqual(["", false]);
    const loggedOut = new Promise<void>((resolve) => second.client.on("logout", resolve));
    await Promise.all([tab.client.logout({ discard: true }), loggedOut]);
    expect([second.note.state.connection, others.note.state.storage]).toEqual(["closed", "ready"]);
    expect(await copiesOf(ann)).toEqual([]);
    expect(await copiesOf(bob)).toContainEqual(expect.objectContaining({ name: `yarrow/${bob}/note` }));
  });

  it("[WEB9] open from the format of earlier releases, and survive the merging of their rows", async () => {
    const offline = randomUUID();
    const old = new Y.Doc();
    old.getText("body").insert(0, "old ");
    const persistence = await new IndexeddbPersistence(`yarrow/${offline}/note`, old).whenSynced;
    await persistence.set("saved", new Map([[old.clientID, [0, 4]]]) as never);
    await persistence.destroy();
    const load = async () => {
      const client = startClient({ peers: [], offline });
      const note = client.open("note");
      await until(() => note.state.storage === "ready");
      return { client, note };
    };
    const { client, note } = await load();
    expect([textOf(note).toJSON(), note.state.saved]).toEqual(["old ", true]);
    for (let count = 0; count < COMPACT_ROWS + 9; count++) textOf(note).insert(4, "x");
    client.close();
    const text = `old ${"x".repeat(COMPACT_ROWS + 9)}`;
    expect(textOf((await load()).note).toJSON()).toBe(text);
    const earlier = await new IndexeddbPersistence(`yarrow/${offline}/note`, new Y.Doc()).whenSynced;
    await expect.poll(() => earlier._dbsize).toBeGreaterThan(0);
    expect([textOf(earlier).toJSON(), earlier._dbsize < 20]).toEqual([text, true]);
    await earlier.destroy();
  });

  it("[WEB27] send the typing of a disconnected tab as it was written, although another tab has seen its deletion", async () => {
    const peer = await startPeer();
    const offline = randomUUID();
    const note = await openConnected({ peers: [peer.url!], offline });
    const other = startClient({ peers: [], offline }).open("note");
    note.doc.getArray("blocks").push([new Y.Text("block")]);
    await until(() => other.doc.getArray("blocks").length > 0);
    await note.saved();
    await removeBlock(peer);
    await until(() => note.doc.getArray("blocks").length === 0);
    const arrived = arrivalOf(peer, "late typing");
    other.doc.getArray<Y.Text>("blocks").get(0).insert(5, "late typing");
    expect(await arrived).toBe(true);
  });

  it("[WEB27] that load after the peer has answered reach the peer before they are merged", LONG, async () => {
    const peer = await startPeer();
    const wire = await Wire.to(peer);
    const offline = randomUUID();
    const before = startClient({ peers: [wire.url], offline });
    const blocks = before.open("note").doc.getArray<Y.Text>("blocks");
    blocks.push([new Y.Text("block")]);
    await before.open("note").saved();
    wire.cut();
    blocks.get(0).insert(5, "late typing");
    before.close();
    await removeBlock(peer);
    const arrived = arrivalOf(peer, "late typing");
    // Storage answers only when the handlers of this request are moved to a real one.
    const open = indexedDB.open.bind(indexedDB);
    const held = {} as IDBOpenDBRequest;
    const spy = vi.spyOn(indexedDB, "open").mockReturnValueOnce(held);
    onTestFinished(() => spy.mockRestore());
    const note = await openConnected({ peers: [peer.url!], offline });
    expect(note.state.storage).toBe("loading");
    Object.assign(open(`yarrow/${offline}/note`), held);
    expect(await arrived).toBe(true);
  });

  it("save the edits of a tab that never reached a peer", async () => {
    const peer = await startPeer();
    const offline = randomUUID();
    const note = await openConnected({ peers: [peer.url!], offline });
    const other = startClient({ peers: [], offline }).open("note");
    textOf(other).insert(0, "from the other tab");
    await until(() => textOf(note).length > 0);
    await note.saved();
    expect(await storedText(peer)).toBe("from the other tab");
  });

  it("[WEB7] report missing storage, and edits are saved regardless", async () => {
    vi.stubGlobal("indexedDB", undefined);
    onTestFinished(() => void vi.unstubAllGlobals());
    const peer = await startPeer();
    const note = startClient({ peers: [peer.url!], offline: randomUUID() }).open("note");
    textOf(note).insert(0, "kept");
    await note.saved();
    expect([note.state.storage, await storedText(peer)]).toEqual(["failed", "kept"]);
  });

  it(
    "[WEB10] hand over unsaved text of a deleted document in every tab, which stays deleted until it is written again",
    LONG,
    async () => {
      const peer = await startPeer();
      await write(peer, "note", "old");
      const wire = await Wire.to(peer);
      const offline = randomUUID();
      const client = startClient({ peers: [wire.url], offline });
      const tabs = [client.open("note")];
      await until(() => textOf(tabs[0]!).length === 3);
      tabs.push(startClient({ peers: [], offline }).open("note"));
      const deletions = tabs.map((tab) => new Promise<Deletion>((resolve) => tab.on("deleted", resolve)));
      await until(() => textOf(tabs[1]!).length === 3);
      wire.cut();
      textOf(tabs[0]!).insert(3, " and unsaved");
      await peer.delete("note");
      wire.mode = "up";
      await expect(tabs[0]!.saved()).rejects.toMatchObject({ code: "deleted" });
      for (const deletion of await Promise.all(deletions))
        expect([textOf(deletion).toJSON(), deletion.unsaved]).toEqual(["old and unsaved", true]);
      await expect.poll(() => documentCopiesOf(offline)).toEqual([]);
      expect([(await peer.show("note"))?.state, await keptTexts(peer)]).toEqual(["deleted", ["note: old and unsaved"]]);
      const again = client.open("note");
      textOf(again).insert(0, "new");
      await again.saved();
      expect(await storedText(peer)).toBe("new");
    },
  );
});

describe("a live list", () => {
  it("[WEB15] includes the documents that the client creates while no peer is reachable", () => {
    const client = startClient({ peers: [] });
    const list = client.list("notes/");
    for (const name of ["notes/b", "other", "notes/a"]) textOf(client.open(name)).insert(0, "new");
    client.open("notes/only-opened");
    expect(list.state.documents).toEqual([{ name: "notes/a" }, { name: "notes/b" }]);
  });

  it("[WEB11] follows creations and deletions below its prefix, across a failover and a token change", async () => {
    let valid = "first";
    const [a, b] = await startTwo({
      authorize: ((asked) => (asked.token === valid ? anyone(asked) : undefined)) as Authorize,
    });
    await Promise.all(["notes/a & b", "other"].map((name) => write(a, name)));
    const list = startClient({ peers: [a.url!, b.url!], token: () => valid }).list("notes/");
    const names = () => list.state.documents.map(({ name }) => name);
    await expect.poll(names).toEqual(["notes/a & b"]);
    valid = "second";
    await Promise.all(["notes/0", "other/1"].map((name) => write(b, name)));
    await expect.poll(names).toEqual(["notes/0", "notes/a & b"]);
    await until(async () => (await b.show("notes/a & b")) !== undefined);
    await a.close();
    await b.delete("notes/0");
    await expect.poll(names).toEqual(["notes/a & b"]);

    const denied = startClient({ peers: [b.url!], token: "wrong" }).list("notes/");
    await expect.poll(denied.getState).toMatchObject({ connection: "refused", error: { code: "denied" } });
  });

  it("reads more than one page", async () => {
    const peer = await startPeer({ authorize: anyone });
    await Promise.all(Array.from({ length: 1_001 }, (_, index) => write(peer, `n/${index}`)));
    const list = startClient({ peers: [peer.url!], token: "t" }).list("n/");
    await until(() => list.state.connection === "connected");
    expect(list.state.documents).toHaveLength(1_001);
  });
});
