/** The client follows a rename. */
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { LONG, sweep } from "@yarrow/testing/rounds";
import type { Authorize } from "@yarrow/core/src/api/auth.ts";
import type { OpenDocument } from "../../src/document/document.ts";
import type { ClientDocument, Rename } from "../../src/index.ts";
import { browserStorage } from "../../src/storage/indexed-db.ts";
import { UserStorage } from "../../src/storage/user-storage.ts";
import { RENAME_TRIES, TICK_MS } from "../../src/wire/limits.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import {
  TRANSPORTS,
  Wire,
  keptTexts,
  openConnected,
  startClient,
  storedText,
  textOf,
  useTransport,
} from "../clients.ts";
import { fail } from "../storage/backends.ts";

useIndexedDb();

async function type(note: ClientDocument, text: string) {
  textOf(note).insert(textOf(note).length, text);
  await note.saved();
}

describe.each(sweep(TRANSPORTS))("a renamed document, over %s", (transport) => {
  useTransport(transport);

  it("[WEB23] goes on under its new name, and frees the old one", async () => {
    const peer = await startPeer();
    const client = startClient({ peers: [peer.url!] });
    const note = client.open("old/50%");
    const renames: Rename[] = [];
    note.on("renamed", (rename) => renames.push(rename));
    await type(note, "before");
    await peer.rename("old/50%", "new");
    await type(note, " after");
    expect([note.name, renames]).toEqual(["new", [{ from: "old/50%", to: "new" }]]);
    expect(await storedText(peer, "new")).toBe("before after");
    expect((await peer.show("old/50%"))?.state).toBe("deleted");
    expect(client.open("new")).toBe(note);
    await type(client.open("old/50%"), "other");
    expect(await storedText(peer, "old/50%")).toBe("other");
  });

  it("[WEB23] takes the offline edits and copies of all tabs through two renames, past a reuse of the name", async () => {
    const peer = await startPeer();
    const wire = await Wire.to(peer);
    const offline = randomUUID();
    const note = startClient({ peers: [wire.url], offline }).open("a");
    const tab = startClient({ peers: [], offline }).open("a");
    await type(note, "online");
    await until(() => textOf(tab).length > 0);
    wire.cut();
    textOf(note).insert(6, " offline");
    await peer.rename("a", "b");
    await peer.rename("b", "c");
    await peer.write("a", "another", { root: "body", format: "text" });
    wire.mode = "up";
    await note.saved();
    await until(() => tab.name === "c");
    textOf(tab).insert(0, "tab ");
    await expect.poll(() => storedText(peer, "c")).toBe("tab online offline");
    expect(await storedText(peer, "a")).toBe("another");
    const copies = () => new UserStorage(browserStorage, offline).copies();
    await expect.poll(copies).toEqual(["c"]);
  });
});

it("[WEB23] a document that takes the name of a deleted one replaces that document's offline copy", async () => {
  const peer = await startPeer();
  const options = { peers: [peer.url!], offline: randomUUID() };
  const earlier = startClient(options);
  await type(earlier.open("final"), "deleted text");
  earlier.close();
  await peer.delete("final");
  const note = startClient(options).open("draft");
  await type(note, "draft");
  await peer.rename("draft", "final");
  const copies = () => new UserStorage(browserStorage, options.offline).copies();
  await expect.poll(copies).toEqual(["final"]);
  await type(note, "!");
  expect([textOf(note).toJSON(), await storedText(peer, "final")]).toEqual(["draft!", "draft!"]);
});

it.each(["in one page", "after a reload"])("[WEB25] two documents that swap names stay apart (%s)", async (when) => {
  const peer = await startPeer();
  const wire = await Wire.to(peer);
  const options = { peers: [wire.url], offline: randomUUID() };
  const client = startClient(options);
  const notes = ["a", "b"].map((name) => client.open(name));
  for (const note of notes) await type(note, note.name);
  wire.cut();
  for (const note of notes) textOf(note).insert(1, ` typed in ${note.name}`);
  if (when === "after a reload") client.close();
  await peer.rename("a", "c");
  await peer.rename("b", "a");
  await peer.rename("c", "b");
  wire.mode = "up";
  const note = when === "after a reload" ? startClient(options).open("b") : notes[1]!;
  await until(() => note.name !== "b" && note.state.connection === "connected");
  expect([note.name, textOf(note).toJSON()]).toEqual(["a", "b typed in b"]);
  const stored = () => Promise.all(["a", "b"].map((name) => storedText(peer, name)));
  await expect.poll(stored).toEqual(["b typed in b", "a typed in a"]);
});

it("[WEB25] stored edits are sent although another document takes their name and is closed before it is stored", async () => {
  const peer = await startPeer();
  const wire = await Wire.to(peer);
  const options = { peers: [wire.url], offline: randomUUID() };
  const earlier = startClient(options);
  const notes = ["a", "b", "c"].map((name) => earlier.open(name));
  for (const note of notes) await type(note, note.name);
  wire.cut();
  for (const note of notes) textOf(note).insert(1, " offline");
  earlier.close();
  await peer.rename("c", "d");
  await peer.rename("a", "c");
  wire.mode = "up";

  // The client reads its copies in the order of their names. It reaches "c" only after "a" has taken that name.
  const gates = { b: Promise.withResolvers<void>(), c: Promise.withResolvers<void>() };
  const { open } = browserStorage;
  const spy = vi.spyOn(browserStorage, "open").mockImplementation(async (database, ...rest) => {
    await gates[database.split("/").at(-1)]?.promise;
    return open(database, ...rest);
  });
  onTestFinished(() => spy.mockRestore());
  const note = startClient(options).open("a");
  await until(() => note.name === "c" && note.state.saved);
  gates.b.resolve();
  await expect.poll(() => storedText(peer, "b")).toBe("b offline");
  note.close();
  await until(() => note.state.connection === "closed");
  gates.c.resolve();
  await expect.poll(() => storedText(peer, "d")).toBe("c offline");
  expect(await storedText(peer, "c")).toBe("a offline");
});

it("[WEB25] a tab's last edit is kept although another tab is removing the copy of the deleted document", async () => {
  const peer = await startPeer();
  const options = { peers: [peer.url!], offline: randomUUID() };
  await type(startClient(options).open("note"), "text");
  // This tab is closed before it hears of the deletion.
  vi.stubGlobal("BroadcastChannel", undefined);
  const late = startClient({ ...options, peers: [] });
  vi.unstubAllGlobals();
  const note = late.open("note");
  await until(() => note.state.storage === "ready");
  const { delete: remove } = browserStorage;
  const spy = vi.spyOn(browserStorage, "delete").mockImplementationOnce((database) => {
    textOf(note).insert(4, " late");
    late.close();
    return remove(database);
  });
  onTestFinished(() => spy.mockRestore());
  await peer.delete("note");
  await until(() => note.state.connection === "closed");
  const storage = new UserStorage(browserStorage, options.offline);
  await storage.opened();
  await expect.poll(() => storage.copies()).toEqual(["note"]);
  startClient(options);
  await expect.poll(() => keptTexts(peer)).toEqual(["note: text late"]);
});

it("[WEB23] sending a leftover copy from the former name keeps the offline copy under the new name", async () => {
  const peer = await startPeer();
  const wire = await Wire.to(peer);
  const options = { peers: [wire.url], offline: randomUUID() };
  const earlier = startClient(options);
  const note = earlier.open("old");
  await type(note, "text");
  wire.cut();
  textOf(note).insert(4, " offline");
  await peer.rename("old", "new");
  // The first visit frees the former name. The second one would remove the copy there.
  let visits = 0;
  const { open } = browserStorage;
  const spy = vi.spyOn(browserStorage, "open").mockImplementation((database, ...rest) => {
    const fails = database.endsWith("/old") && ++visits > 1;
    return fails ? fail() : open(database, ...rest);
  });
  onTestFinished(() => spy.mockRestore());
  wire.mode = "up";
  await until(() => note.state.saved && visits > 1);
  earlier.close();
  spy.mockRestore();

  const later = startClient(options);
  const documents: OpenDocument[] = [];
  later.watch((document) => documents.push(document));
  await until(() => documents.some(({ name, hasEnded }) => name === "new" && hasEnded));
  await documents.find(({ name }) => name === "new")!.released;
  later.close();
  const reopened = startClient({ ...options, peers: [] }).open("new");
  await until(() => reopened.state.storage === "ready");
  expect(textOf(reopened).toJSON()).toBe("text offline");
});

it("[WEB23] keeps an edit that is made during a rename, just before the page is closed", async () => {
  const peer = await startPeer();
  const wire = await Wire.to(peer);
  const offline = randomUUID();
  const client = startClient({ peers: [wire.url], offline });
  const note = client.open("old");
  await type(note, "text");
  note.on("renamed", () => {
    textOf(note).insert(4, " late");
    client.close();
  });
  await peer.rename("old", "new");
  await until(() => note.state.connection === "closed");
  const reopened = startClient({ peers: [], offline }).open("new");
  await until(() => reopened.state.storage === "ready");
  expect(textOf(reopened).toJSON()).toBe("text late");
});

it("[WEB23] renames that lead back to the same name are no rename for any tab", async () => {
  const peer = await startPeer();
  const wire = await Wire.to(peer);
  const options = { peers: [wire.url], offline: randomUUID() };
  const tabs = [startClient(options).open("a"), startClient(options).open("a")];
  await until(() => tabs.every(({ state }) => state.connection === "connected"));
  await type(tabs[0]!, "text");
  const renames: Rename[] = [];
  for (const tab of tabs) tab.on("renamed", (rename) => renames.push(rename));
  // The tabs ask for the new name only after the second rename.
  const back = Promise.withResolvers<void>();
  const { fetch } = globalThis;
  vi.stubGlobal("fetch", (...request) => back.promise.then(() => fetch(...request)));
  await peer.rename("a", "b");
  await peer.rename("b", "a");
  back.resolve();
  await type(tabs[1]!, "!");
  expect([renames, await storedText(peer, "a")]).toEqual([[], expect.stringMatching(/^(text!|!text)$/)]);
});

describe("a document that has been open for less than a tick", () => {
  async function prepare() {
    const peer = await startPeer();
    await peer.write("old", "text", { root: "body", format: "text" });
    return { peer, wire: await Wire.to(peer), offline: randomUUID() };
  }

  /** Opens the document with a timer that ticks only when the test calls `tick`. */
  function open(client) {
    const timers = vi.spyOn(globalThis, "setInterval").mockReturnValue(undefined);
    const note = client.open("old");
    const [tick] = timers.mock.calls.find(([, ms]) => ms === TICK_MS);
    timers.mockRestore();
    return { note, tick };
  }

  async function expectToFollow({ peer, offline }) {
    await peer.rename("old", "new");
    const note = startClient({ peers: [peer.url], offline }).open("old");
    await until(() => ["connected", "deleted"].includes(note.state.connection));
    expect([note.state.connection, note.name]).toEqual(["connected", "new"]);
    await expect.poll(() => storedText(peer, "new")).toBe("text offline");
  }

  it("[WEB23] follows a rename after its page has crashed", async () => {
    const { peer, wire, offline } = await prepare();
    // The page is never closed, and does not answer other tabs.
    vi.stubGlobal("BroadcastChannel", undefined);
    const client = startClient({ peers: [wire.url], offline });
    vi.unstubAllGlobals();
    const { note } = open(client);
    await until(() => textOf(note).length > 0);
    wire.cut();
    textOf(note).insert(4, " offline");
    await expectToFollow({ peer, offline });
  });

  it("[WEB23] follows a rename if the last tab that was closed had never reached a peer", async () => {
    const { peer, wire, offline } = await prepare();
    const first = startClient({ peers: [wire.url], offline });
    const { note } = open(first);
    await until(() => textOf(note).length > 0);
    wire.cut();
    const last = startClient({ peers: [wire.url], offline });
    const { note: tab } = open(last);
    await until(() => tab.state.storage === "ready" && textOf(tab).length > 0);
    first.close();
    textOf(tab).insert(4, " offline");
    last.close();
    await expectToFollow({ peer, offline });
  });

  it("[WEB23] keeps its storage when the tick comes during a rename", async () => {
    const { peer, wire, offline } = await prepare();
    const { note, tick } = open(startClient({ peers: [wire.url], offline }));
    await until(() => note.state.connection === "connected");
    const states = new Set();
    note.subscribe(() => states.add(note.state.storage));
    note.on("renamed", tick);
    await peer.rename("old", "new");
    await until(() => note.name === "new" && note.state.connection === "connected");
    expect([...states]).toEqual(["ready"]);
  });
});

it("[WEB25] a new document from a template does not follow an earlier one from the same template", async () => {
  const peer = await startPeer();
  const template = new Y.Doc();
  template.getText("body").insert(0, "template");
  await peer.importUpdate("untitled", Y.encodeStateAsUpdate(template));
  await peer.rename("untitled", "public");
  const note = startClient({ peers: [peer.url!] }).open("untitled");
  Y.applyUpdate(note.doc, Y.encodeStateAsUpdate(template));
  textOf(note).insert(0, "secret ");
  const outcome = new Promise((resolve) => (note.on("deleted", resolve), note.on("renamed", resolve)));
  expect(await outcome).toMatchObject({ unsaved: true, kept: false });
  expect([await storedText(peer, "public"), await peer.conflicts()]).toEqual(["template", []]);
});

it("[HND90] edits of a synced document that has only a template follow its rename, and are not also kept", async () => {
  const peer = await startPeer();
  const template = Object.assign(new Y.Doc(), { clientID: 0 });
  template.getText("body").insert(0, "template");
  await peer.importUpdate("old", Y.encodeStateAsUpdate(template));
  const note = startClient({ peers: [peer.url!] }).open("old");
  await until(() => textOf(note).length > 0);
  note.provider.disconnect();
  await until(() => peer.status().sessions === 0);
  await peer.rename("old", "new");
  textOf(note).insert(0, "my ");
  note.provider.connect();
  await expect.poll(() => storedText(peer, "new")).toBe("my template");
  expect(await peer.conflicts()).toEqual([]);
});

it("[WEB25] a copy keeps its unsaved edits if no peer takes them, and frees its name", async () => {
  let access: "read" | "write" = "write";
  const authorize: Authorize = ({ name }) =>
    name === "note" || access === "write" ? { user: "ann", access } : { refusal: "no", forbidden: true };
  const peer = await startPeer({ authorize });
  const wire = await Wire.to(peer);
  const client = startClient({ peers: [wire.url], offline: randomUUID() });
  const note = client.open("note");
  await type(note, "text");
  wire.cut();
  textOf(note).insert(4, " offline");
  access = "read";
  await peer.rename("note", "secret");
  wire.mode = "up";
  await until(() => note.state.connection === "deleted");
  access = "write";
  await type(client.open("note"), "new");
  await expect.poll(() => storedText(peer, "secret")).toBe("text offline");
  expect(await storedText(peer, "note")).toBe("new");
});

it("[WEB23] a renamed document counts as deleted for a user who may not read the new name", async () => {
  const authorize: Authorize = ({ name }) =>
    name === "note" ? { user: "ann", access: "write" } : { refusal: "no", forbidden: true };
  const peer = await startPeer({ authorize });
  const note = await openConnected({ peers: [peer.url!] });
  await type(note, "text");
  await peer.rename("note", "secret");
  await until(() => note.state.connection === "deleted");
  expect(note.name).toBe("note");
});

it("[WEB23] a peer without authentication tells a new name, but renames nothing over HTTP", async () => {
  const peer = await startPeer();
  await peer.write("note", "text", { format: "text" });
  const url = `http${peer.url!.slice(2)}/rename/note`;
  expect((await fetch(`${url}?to=other`, { method: "POST" })).status).toBe(405);
  expect(await (await fetch(url)).json()).toEqual({ to: null, pending: false });
});

describe("the lookup of a new name", () => {
  /** Sends the first lookups to another address, as a load balancer may. */
  function divertLookups(url: string, count: number) {
    const { fetch } = globalThis;
    const diverted = { count: 0 };
    const spy = vi.spyOn(globalThis, "fetch").mockImplementation((target, init) => {
      const path = typeof target === "string" ? /\/rename\/.*/.exec(target)?.[0] : undefined;
      if (path === undefined || diverted.count === count) return fetch(target, init);
      diverted.count++;
      return fetch(url.replace(/^ws/, "http") + path, init);
    });
    onTestFinished(() => spy.mockRestore());
    return diverted;
  }

  /** Answers with a status, or drops the connection. */
  async function startFailing(status: number | "drop") {
    const server = createServer((_, response) =>
      status === "drop" ? response.destroy() : response.writeHead(status).end(),
    );
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => server.close().closeAllConnections());
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  it.each([502, "drop", "a peer without the document", "a peer with the old document"] as const)(
    "[WEB23] is repeated for as long as it fails or lags (%s)",
    LONG,
    async (fault) => {
      const [peer, lagging] = await Promise.all([startPeer(), startPeer()]);
      const note = startClient({ peers: [peer.url!], offline: randomUUID() }).open("old");
      await type(note, "before");
      if (fault === "a peer with the old document") await lagging.importUpdate("old", Y.encodeStateAsUpdate(note.doc));
      const url = fault === 502 || fault === "drop" ? await startFailing(fault) : lagging.url!;
      const diverted = divertLookups(url, RENAME_TRIES);
      await peer.rename("old", "new");
      await type(note, " after");
      expect([diverted.count, await storedText(peer, "new")]).toEqual([RENAME_TRIES, "before after"]);
    },
  );

  it("[WEB10] ends in a deletion if the server has no such route", async () => {
    const peer = await startPeer();
    const note = startClient({ peers: [peer.url!] }).open("note");
    await type(note, "text");
    divertLookups(await startFailing(404), Infinity);
    await peer.delete("note");
    await expect.poll(note.getState).toMatchObject({ connection: "deleted" });
  });

  it("[WEB10] ends in a deletion if the name now has an older state with most of the same writers", async () => {
    const peer = await startPeer();
    const wire = await Wire.to(peer);
    const note = startClient({ peers: [wire.url] }).open("note");
    for (let writer = 0; writer < 20; writer++) {
      const doc = new Y.Doc();
      doc.getText("body").insert(0, "x");
      Y.applyUpdate(note.doc, Y.encodeStateAsUpdate(doc));
    }
    await peer.importUpdate("older", Y.encodeStateAsUpdate(note.doc));
    await type(note, "newer");
    wire.cut();
    await peer.delete("note");
    await peer.rename("older", "note");
    wire.mode = "up";
    await expect.poll(note.getState).toMatchObject({ connection: "deleted" });
  });
});

it("[APP4] the lookup of a new name ignores the cookies of an origin that is not listed by name", async () => {
  const authorize: Authorize = ({ request }) => (request.headers.cookie ? { user: "ann", access: "read" } : undefined);
  const peer = await startPeer({ authorize, allowOrigins: ["*", "https://listed.example"] });
  const ask = async (path: string, origin: string) => {
    const { status, headers } = await fetch(`http${peer.url!.slice(2)}${path}`, { headers: { origin, cookie: "s=1" } });
    return [status, headers.get("access-control-allow-credentials")];
  };
  expect(await ask("/rename/note", "https://listed.example")).toEqual([200, "true"]);
  expect(await ask("/rename/note", "https://other.example")).toEqual([401, "true"]);
  expect(await ask("/documents", "https://other.example")).toEqual([200, null]);
  expect(await ask("/documents", "https://listed.example")).toEqual([200, "true"]);
});
