/** The client's shared connection, its fallback to HTTP, and its recovery from failures that pass. */
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { promisify } from "node:util";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { LONG, sweep } from "@yarrow/testing/rounds";
import type { Authorize } from "@yarrow/core/src/api/auth.ts";
import { HttpSocket } from "../../src/extras.ts";
import { HttpTransport } from "../../src/net/http-transport.ts";
import type { ClientDocument } from "../../src/index.ts";
import { startLine, startPeer, until } from "@yarrow/core/test/peers.ts";
import { TRANSPORTS, Wire, openConnected, startClient, storedText, textOf } from "../clients.ts";
import { startHttpProxy } from "../http-proxy.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";

useIndexedDb();

const anyone: Authorize = () => ({ user: "ann", access: "manage" });
const isConnected = ({ state }: ClientDocument) => state.connection === "connected";
const sockets = (wire: Wire) => wire.log.filter((line) => /^GET .*client=yarrow/.test(line));

describe.each(sweep(TRANSPORTS))("a connection over %s", (transport) => {
  async function start(authorize: Authorize) {
    const peer = await startPeer({ authorize });
    const wire = await Wire.to(peer);
    wire.refusesUpgrades = transport === "http";
    const opened = () => (transport === "http" ? wire.log.filter((line) => line.endsWith("receive=0")) : sockets(wire));
    return { peer, wire, opened };
  }

  it("[WEB16] carries 300 documents with one token, which appears in no URL", LONG, async () => {
    const { peer, wire, opened } = await start((asked) => (asked.token === "secret" ? anyone(asked) : undefined));
    const token = vi.fn<() => Promise<string>>(async () => "secret");
    const client = startClient({ peers: [wire.url], token });
    const notes = Array.from({ length: 300 }, (_, index) => client.open(`card/${index}`));
    for (const note of notes) textOf(note).insert(0, note.name);
    await Promise.all(notes.map((note) => note.saved()));
    expect(await storedText(peer, "card/299")).toBe("card/299");
    expect([opened().length, token.mock.calls.length]).toEqual([1, 1]);
    const list = client.list("card/");
    await until(() => list.state.connection === "connected");
    await notes[0]!.saved({ copies: 1, timeoutMs: 200 }).catch(() => {});
    expect(wire.log.filter((line) => line.includes("secret"))).toEqual([]);
  });

  it(
    "[WEB17] keeps serving a document while others are denied, invalid, waiting, deleted or too large",
    LONG,
    async () => {
      const { peer, wire, opened } = await start((asked) => {
        if (asked.name === "waiting") return new Promise((resolve) => onTestFinished(() => resolve(undefined)));
        return asked.name === "denied" ? undefined : anyone(asked);
      });
      const client = startClient({ peers: [wire.url], token: "t" });
      const [invalid, denied, deleted, large, note] = ["x".repeat(20_000), "denied", "deleted", "large", "note"].map(
        (name) => client.open(name),
      );
      textOf(deleted!).insert(0, "gone");
      await Promise.all([deleted!.saved(), until(() => isConnected(large!) && isConnected(note!))]);
      const states = new Set<string>();
      note!.subscribe(({ connection }) => states.add(connection));
      await peer.delete("deleted");
      await expect(denied!.saved({ copies: 1 })).rejects.toMatchObject({ code: "denied" });
      await expect(invalid!.saved({ copies: 1 })).rejects.toMatchObject({ code: "invalid" });
      expect(opened()).toHaveLength(1);

      client.open("waiting");
      large!.doc.getMap().set("file", new Uint8Array(33 * 2 ** 20));
      textOf(note!).insert(0, "typed");
      await note!.saved();
      // The small edit was sent last, and has overtaken the large one.
      expect(large!.state.connection).toBe("connected");
      await expect(large!.saved()).rejects.toMatchObject({ code: "too-large" });
      textOf(note!).insert(5, "!");
      await note!.saved();
      await until(() => deleted!.state.connection === "deleted");
      expect([...states]).toEqual(["connected"]);
    },
  );

  it(
    "[WEB17] delivers a small document before a large one that was opened first, and carries awareness",
    LONG,
    async () => {
      const { peer, wire } = await start(anyone);
      const content = new Y.Doc();
      content.getMap().set("file", new Uint8Array(8 * 2 ** 20).fill(7));
      await peer.importUpdate("large", Y.encodeStateAsUpdate(content));
      const client = startClient({ peers: [wire.url], token: "t" });
      const large = client.open("large");
      let small: ClientDocument | undefined;
      let received = 0;
      wire.allow = (bytes, toPeer) => {
        if (!toPeer && (received += bytes) > 100_000) small ??= client.open("small");
        return bytes;
      };
      const hadSmall = new Promise((resolve) => large.provider.once("sync", () => resolve(small?.state.loaded)));
      expect(await hadSmall).toBe(true);
      expect(Buffer.from(large.doc.getMap().get("file") as Uint8Array).equals(Buffer.alloc(8 * 2 ** 20, 7))).toBe(true);

      const other = await openConnected({ peers: [peer.url!], token: "t" }, "small");
      small!.provider.awareness.setLocalState({ cursor: 3 });
      await expect.poll(() => other.provider.awareness.getStates().get(small!.doc.clientID)).toEqual({ cursor: 3 });
      client.close();
      await until(() => !other.provider.awareness.getStates().has(small!.doc.clientID));
    },
  );
});

describe("a token function", () => {
  it("[WEB16] is called for each document if it reads the name, even after waiting", async () => {
    const urls: string[] = [];
    const peer = await startPeer({
      authorize: (asked) => (urls.push(asked.request.url!), asked.token === asked.name ? anyone(asked) : undefined),
    });
    const client = startClient({ peers: [peer.url!], token: (scope) => peer.show("any").then(() => scope.name!) });
    const notes = ["a", "b", "c/d"].map((name) => client.open(name));
    await until(() => notes.every(isConnected));
    expect(urls.toSorted()).toEqual(["/a?client=yarrow", "/b?client=yarrow", "/c%2Fd?client=yarrow"]);
  });

  it.each(["Bad Gateway", `<html>${"<p>Überlastet €</p>\n".repeat(3_000)}`])(
    "[WEB20] may return an error page for a while, after which documents and lists recover (%#)",
    LONG,
    async (page) => {
      const peer = await startPeer({ authorize: (asked) => (asked.token === "good" ? anyone(asked) : undefined) });
      let token = page;
      const client = startClient({ peers: [peer.url!], token: () => token });
      const [list, ...notes] = [client.list(), client.open("a"), client.open("b")] as const;
      for (const note of notes) textOf(note).insert(0, "kept");
      await until(() => [list, ...notes].every(({ state }) => ["refused", "offline"].includes(state.connection)));
      token = "good";
      await until(() => notes.every(({ state }) => state.saved) && list.state.documents.every((one) => one.changedAt));
      expect([await storedText(peer, "a"), await storedText(peer, "b")]).toEqual(["kept", "kept"]);
    },
  );
});

describe("a peer that accepts no channels", () => {
  it("[WEB16] gets a WebSocket for each document, still without a token in the URL", async () => {
    const authorize: Authorize = (asked) => (asked.token === "secret" ? anyone(asked) : undefined);
    const peer = await startPeer({ authorize, hocuspocus: false });
    const wire = await Wire.to(peer);
    const client = startClient({ peers: [wire.url], token: "secret" });
    const notes = ["a", "b"].map((name) => client.open(name));
    for (const note of notes) textOf(note).insert(0, note.name);
    await Promise.all(notes.map((note) => note.saved()));
    expect(new Set(sockets(wire))).toEqual(new Set(["GET /a?client=yarrow", "GET /b?client=yarrow"]));
    expect(await storedText(peer, "b")).toBe("b");
  });
});

describe("sync over HTTP", () => {
  it("[WEB18] returns to a WebSocket when one is accepted again, without losing an edit", LONG, async () => {
    const peer = await startPeer();
    const wire = await Wire.to(peer);
    wire.refusesUpgrades = true;
    const note = await openConnected({ peers: [wire.url] });
    expect(note.state.transport).toBe("http");
    wire.refusesUpgrades = false;
    await until(() => (textOf(note).insert(0, "x"), note.state.transport === "websocket"));
    await note.saved();
    expect(await storedText(peer)).toBe(textOf(note).toJSON());
  });

  it.each([
    ["the next peer", 3, false],
    ["the least busy peer", 2, true],
  ])("[WEB18] keeps one connection behind a load balancer that picks %s", LONG, async (_, count, isByLoad) => {
    const peers = await startLine(count);
    const loads = peers.map(() => 0);
    let [turn, opened] = [0, 0];
    const url = await startHttpProxy((path, forward) => {
      if (path.endsWith("receive=0")) opened++;
      const candidates = [...peers.keys()].filter((index) => !isByLoad || loads[index] === Math.min(...loads));
      const index = candidates.length === 1 ? candidates[0]! : candidates[turn++ % candidates.length]!;
      loads[index]!++;
      return forward(peers[index]!, path).finally(() => loads[index]!--);
    });
    // Without its ticks, the client does not give up on a peer that a busy machine has slowed down.
    vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
    onTestFinished(() => void vi.useRealTimers());
    const note = await openConnected({ peers: [url] });
    for (const letter of "abcdefghij") {
      textOf(note).insert(textOf(note).length, letter);
      await note.saved();
    }
    await expect.poll(() => storedText(peers.at(-1)!)).toBe("abcdefghij");
    expect(opened).toBe(1);
  });

  it(
    "[WEB19] loses no edit and reports none early when requests are lost, repeated or replayed late",
    LONG,
    async () => {
      const peer = await startPeer();
      let count = 0;
      let earlier: (() => Promise<Response>) | undefined;
      const faults = new Set<number>();
      const url = await startHttpProxy(async (_path, forward) => {
        const send = () => forward(peer);
        const fault = ++count % 11 === 0 ? (count / 11) % 4 : -1;
        faults.add(fault);
        if (fault === 0) return new Response(null, { status: 204 });
        if (fault === 1) return send().then(() => new Response(null, { status: 502 }));
        if (fault === 2) await send();
        if (fault === 3) await earlier?.();
        earlier = send;
        return send();
      });
      const note = startClient({ peers: [url] }).open("note");
      while (faults.size < 5 || textOf(note).length < 12) {
        textOf(note).insert(0, "x");
        await note.saved();
        expect(await storedText(peer)).toBe(textOf(note).toJSON());
      }
    },
  );

  it("[WEB18] withdraws its poll for a misdirected send, and repeats it even if the send is slow", async () => {
    const { promise: isPolling, resolve: polled } = Promise.withResolvers<void>();
    const polls: string[] = [];
    let misses = 0;
    const url = await startHttpProxy(async (path) => {
      if (path.endsWith("receive=0")) return new Response(null, { status: 201 });
      if (path.includes("receive=")) polls.push(path.slice(path.indexOf("hold=")));
      if (polls.length > 0) polled();
      // `fetch` itself repeats each request once after a 421.
      if (path.endsWith("send=0") && misses++ < 4) return new Response(null, { status: 421 });
      return new Promise(() => {});
    });
    const transport = new HttpTransport(
      `ws${url.slice(4)}/note?client=yarrow`,
      () => {},
      () => {},
    );
    onTestFinished(() => transport.close());
    await isPolling;
    transport.send(new Uint8Array(1));
    await expect.poll(() => polls).toEqual(["hold=1&receive=1", "hold=0&receive=1"]);
  });

  it("[WEB41] reports the reason of a peer that refuses the connection", async () => {
    const peer = await startPeer({ hocuspocus: false });
    const note = startClient({ peers: [await startHttpProxy((_path, forward) => forward(peer))] }).open("note");
    await expect.poll(() => note.state.error?.message).toContain("sync over HTTP is disabled");
  });

  it("[WEB18] serves a stock provider through HttpSocket", async () => {
    const peer = await startPeer({ authorize: (asked) => (asked.token === "secret" ? anyone(asked) : undefined) });
    const wire = await Wire.to(peer);
    const options = { WebSocketPolyfill: HttpSocket as never, params: { token: "secret" }, disableBc: true };
    const provider = new WebsocketProvider(wire.url, "notes/a", new Y.Doc(), options);
    onTestFinished(() => (provider.destroy(), provider.doc.destroy()));
    textOf(provider).insert(0, "stock");
    await expect.poll(() => storedText(peer, "notes/a")).toBe("stock");
    const closed = new Promise((resolve) => provider.once("closed", resolve));
    await peer.delete("notes/a");
    expect(await closed).toMatchObject({ code: 4404 });
    expect(wire.log.filter((line) => !line.startsWith("POST") || line.includes("secret"))).toEqual([]);
  });

  it("[WEB18] works through an embedding program's server that passes on no upgrades", async () => {
    const peer = await startPeer({ authorize: anyone });
    const server = createServer((request, response) => peer.handleRequest(request, response));
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => server.close().closeAllConnections());
    const note = await openConnected({ peers: [`http://127.0.0.1:${(server.address() as AddressInfo).port}`] });
    textOf(note).insert(0, "embedded");
    await note.saved();
    expect([note.state.transport, await storedText(peer)]).toEqual(["http", "embedded"]);
  });
});

describe("spaces", () => {
  it("[WEB21] are looked for on the next peer, and a document or list that no peer hosts is refused", async () => {
    const [a, b] = await Promise.all(
      ["a", "b"].map((name) => startPeer({ spaces: { [name]: {} }, authorize: anyone })),
    );
    const client = startClient({ peers: [a!.url!, b!.url!] });
    const [inA, inB, nowhere] = ["a/note", "b/note", "c/note"].map((name) => client.open(name));
    await until(() => isConnected(inA!) && isConnected(inB!) && nowhere!.state.connection === "refused");
    expect([inA!.state.peer, inB!.state.peer, nowhere!.state.error?.code]).toEqual([a!.url, b!.url, "invalid"]);
    await expect.poll(client.list("b/").getState).toMatchObject({ connection: "connected" });
    await expect.poll(client.list("c/").getState).toMatchObject({ connection: "refused", error: { code: "invalid" } });
  });

  it("[WEB21] get a connection each behind a router that chooses the peer by the URL", async () => {
    const [a, b] = await Promise.all(["a", "b"].map((name) => startPeer({ spaces: { [name]: {} } })));
    const url = await startHttpProxy((path, forward) => forward(path.startsWith("/a%2F") ? a! : b!));
    const client = startClient({ peers: [url] });
    const notes = ["a/1", "b/1", "a/2", "b/2"].map((name) => client.open(name));
    for (const note of notes) textOf(note).insert(0, note.name);
    await Promise.all(notes.map((note) => note.saved()));
    expect([await storedText(a!, "a/2"), await storedText(b!, "b/2")]).toEqual(["a/2", "b/2"]);
  });
});

it("[WEB21] a list is refused by a peer that does not serve the HTTP API", async () => {
  const list = startClient({ peers: [(await startPeer()).url!] }).list();
  await expect.poll(list.getState).toMatchObject({ connection: "refused", error: { code: "invalid" } });
});

it(
  "[WEB20] storage that works again receives the edits that were made meanwhile, also while offline",
  LONG,
  async () => {
    const offline = randomUUID();
    vi.stubGlobal("indexedDB", undefined);
    onTestFinished(() => void vi.unstubAllGlobals());
    const client = startClient({ peers: [], offline });
    const note = client.open("note");
    await until(() => note.state.storage === "failed");
    textOf(note).insert(0, "kept");
    vi.unstubAllGlobals();
    await until(() => note.state.storage === "ready");
    client.close();
    const reloaded = startClient({ peers: [], offline }).open("note");
    await expect.poll(() => textOf(reloaded).toJSON()).toBe("kept");
  },
);

it.each(TRANSPORTS)(
  "[WEB22] a Node.js process exits once its documents and lists are closed (%s)",
  LONG,
  async (transport) => {
    const peer = await startPeer({ authorize: anyone });
    const wire = await Wire.to(peer);
    wire.refusesUpgrades = transport === "http";
    const program = `
    import "fake-indexeddb/auto";
    import { connect } from "../../src/index.ts";
    const client = connect({ peers: ["${wire.url}"], offline: "ann" });
    const [note, list] = [client.open("note"), client.list()];
    note.doc.getText("body").insert(0, "script");
    await note.saved();
    note.close();
    list.close();`;
    const abort = new AbortController();
    onTestFinished(() => abort.abort());
    const options = { cwd: import.meta.dirname, signal: abort.signal };
    await promisify(execFile)(process.execPath, ["--input-type=module", "-e", program], options);
    expect(await storedText(peer)).toBe("script");
  },
);

it("[WEB22] a Node.js process exits if its client closes while the store of records opens", LONG, async () => {
  const program = `
    import "fake-indexeddb/auto";
    import { collection } from "../../src/collection.ts";
    import { connect } from "../../src/index.ts";
    const client = connect({ peers: [], offline: "ann" });
    const stored = collection(client, "jobs/").patch("jobs/1", { done: true });
    client.close();
    await Promise.allSettled([stored]);
    console.log("closed");`;
  const abort = new AbortController();
  onTestFinished(() => abort.abort());
  const options = { cwd: import.meta.dirname, signal: abort.signal };
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "-e", program], options);
  expect(stdout).toBe("closed\n");
});
