/** Providers of Hocuspocus, unmodified, at the port where those of y-websocket are. */
import { once } from "node:events";
import { createServer } from "node:http";
import { setImmediate } from "node:timers/promises";
import { HocuspocusProvider as Provider4, HocuspocusProviderWebsocket } from "@hocuspocus/provider";
import { HocuspocusProvider as Provider2 } from "hocuspocus-provider-2";
import { HocuspocusProvider as Provider3 } from "hocuspocus-provider-3";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { FIRST_FRAME_MS, HOCUSPOCUS_IDLE_MS, SIGN_IN_FAILURES_MAX } from "../../src/base/limits.ts";
import { speaksHocuspocus, tokenFrame } from "../../src/sessions/hocuspocus-frames.ts";
import { startPeer, until } from "../peers.ts";
import { ProviderSocket } from "../provider-socket.ts";
import { syncFrame } from "../raw-clients.ts";
import { connectSynced } from "../stock-client.ts";

const PROVIDERS = { 2: Provider2, 3: Provider3, 4: Provider4 };
const USERS = { ann: { user: "ann", access: "write" }, rita: { user: "rita", access: "read" } };
const authorize = ({ token, name }) => (name === "secret" ? undefined : USERS[token]);

const PING = 9;

function frame(...bytes) {
  return Buffer.from(bytes.flatMap((one) => (typeof one === "string" ? [...Buffer.from(one)] : one)));
}

/** `where` is `{ url }`, or `{ websocketProvider }` that several share. */
function join(where, name, token, Provider = Provider4, doc = new Y.Doc()) {
  const told = [];
  const provider = new Provider({
    WebSocketPolyfill: ProviderSocket,
    broadcast: false,
    ...where,
    name,
    token,
    document: doc,
    onAuthenticationFailed: ({ reason }) => told.push(reason),
    onClose: ({ event }) => told.push(event.code),
  });
  // Of the newest release, where the connection is not its own.
  if (where.websocketProvider !== undefined) provider.attach?.();
  onTestFinished(() => {
    provider.destroy();
    // Release 2 leaves its connection open, and would dial that port for ever.
    if (where.websocketProvider === undefined) provider.configuration.websocketProvider.destroy();
  });
  return { provider, doc, told, text: doc.getText("body") };
}

describe.each(Object.keys(PROVIDERS))("@hocuspocus/provider %s", (release) => {
  const Provider = PROVIDERS[release];

  it("[HOC6] the program receives a page's message, answers it, and broadcasts to all pages of that document", async () => {
    const peer = await startPeer({ authorize });
    peer.on("stateless", ({ name, user, payload, reply }) => {
      reply("thanks");
      peer.broadcastStateless(name, `${user}: ${payload}`);
    });
    const [rita, ann, elsewhere, eve] = [
      ["notes", "rita"],
      ["notes", "ann"],
      ["other", "ann"],
      ["notes", "eve"],
    ].map(([name, token]) => {
      const page = { ...join({ url: peer.url }, name, token, Provider), heard: [] };
      page.provider.on("stateless", ({ payload }) => page.heard.push(payload));
      return page;
    });
    await until(() => eve.told.length > 0 && [rita, ann, elsewhere].every(({ provider }) => provider.isSynced));
    eve.provider.sendStateless("let me in");
    rita.provider.sendStateless("grüß dich");
    await expect.poll(() => [rita.heard, ann.heard]).toEqual([["thanks", "rita: grüß dich"], ["rita: grüß dich"]]);
    peer.broadcastStateless("other", "last");
    await expect.poll(() => elsewhere.heard).toEqual(["last"]);
    expect(eve.heard).toEqual([]);
    expect(() => peer.broadcastStateless("notes", {})).toThrow("must be a string");
  });

  it("[HOC1] writes, reads, and is seen, beside a page with y-websocket at another peer", async () => {
    const peer = await startPeer({ cluster: "both" });
    const other = await startPeer({ cluster: "both", peers: [peer.url] });
    const here = join({ url: peer.url }, "team/notes", undefined, Provider);
    const there = await connectSynced(other.url, "team%2Fnotes");
    here.text.insert(0, "from here");
    await until(() => there.text.toString() === "from here");
    there.text.insert(0, "and there, ");
    await until(() => here.text.toString() === "and there, from here");
    here.provider.awareness.setLocalStateField("user", "Ann");
    there.provider.awareness.setLocalStateField("user", "Bob");
    const sees = (awareness, user) => [...awareness.getStates().values()].some((state) => state.user === user);
    await until(() => sees(there.provider.awareness, "Ann") && sees(here.provider.awareness, "Bob"));
    await until(() => !here.provider.hasUnsyncedChanges);
    expect((await peer.show("team/notes")).roots.body.value).toBe("and there, from here");
  });

  it("[HOC2] sends its token in its own protocol; a reader's edits stay local and are reported as unsaved", async () => {
    const peer = await startPeer({ authorize });
    const ann = join({ url: peer.url }, "notes", "ann", Provider);
    const rita = join({ url: peer.url }, "notes", "rita", Provider);
    const eve = join({ url: peer.url }, "notes", "eve", Provider);
    await until(() => eve.told.length > 0);
    expect(eve.told[0]).toBe("not allowed");
    ann.text.insert(0, "Ann");
    await until(() => rita.text.toString() === "Ann" && !ann.provider.hasUnsyncedChanges);
    rita.text.insert(3, ", Rita");
    ann.text.insert(0, "By ");
    await until(() => rita.text.toString() === "By Ann, Rita");
    expect(rita.provider.hasUnsyncedChanges).toBe(true);
    expect((await peer.show("notes")).roots.body.value).toBe("By Ann");
    const { entries } = await peer.history("notes");
    expect(entries.flatMap(({ writers }) => writers.map(({ principal }) => principal))).toEqual(["ann"]);
  });

  it("[HOC1, REL52] is visible again after a reconnect, and sees the other users", LONG, async () => {
    const peer = await startPeer();
    const pages = ["Ann", "Bob", "Cid"].map((user) => {
      const { provider } = join({ url: peer.url, delay: 10, minDelay: 10 }, "notes", undefined, Provider);
      provider.awareness.setLocalStateField("user", user);
      // Else all would be well in 15 seconds, whatever the peer does.
      clearInterval(provider.awareness._checkInterval);
      return provider;
    });
    const seeEachOther = () => pages.every(({ awareness }) => awareness.getStates().size === 3);
    await until(seeEachOther);
    const line = pages[0].configuration.websocketProvider.webSocket;
    // Release 2 takes the socket of Node itself.
    const lost = new Promise((resolve) => pages[0].on("close", resolve));
    (line.terminate ?? line.close).call(line);
    await lost;
    expect(pages[0].awareness.getStates().size).toBe(1);
    await until(seeEachOther);
  });
});

it("[HOC3] one connection carries many documents, each for itself", async () => {
  const peer = await startPeer({ authorize });
  const websocketProvider = new HocuspocusProviderWebsocket({
    url: `${peer.url}/any/path`,
    WebSocketPolyfill: ProviderSocket,
  });
  onTestFinished(() => websocketProvider.destroy());
  const [first, second, secret] = ["a", "über/zwei", "secret"].map((name) => join({ websocketProvider }, name, "ann"));
  await until(() => first.provider.isSynced && second.provider.isSynced && secret.told.length > 0);
  expect(secret.told).toEqual(["not allowed"]);
  expect(peer.status().sessions).toBe(2);
  first.text.insert(0, "one");
  second.text.insert(0, "two");
  await until(() => !first.provider.hasUnsyncedChanges && !second.provider.hasUnsyncedChanges);
  expect((await peer.show("über/zwei")).roots.body.value).toBe("two");
  // A document that is deleted ends by itself.
  await peer.delete("a");
  await until(() => first.told.length > 0);
  second.text.insert(3, ", still");
  await until(async () => (await peer.show("über/zwei")).roots.body.value === "two, still");
  second.provider.destroy();
  await until(() => peer.status().sessions === 0);
});

it("[HOC4, HOC91] reconnects with a new token when its grant expires, and loses nothing", async () => {
  const users = {
    get old() {
      return { ...USERS.ann, until: Date.now() + 1_000 };
    },
    new: USERS.ann,
  };
  const peer = await startPeer({ authorize: ({ token }) => users[token] });
  let token = "old";
  const ann = join({ url: peer.url, delay: 10, minDelay: 10 }, "notes", () => token);
  await until(() => ann.provider.isSynced);
  token = "new";
  delete users.old;
  await until(() => ann.told.includes(4501));
  ann.text.insert(0, "typed meanwhile");
  await until(() => !ann.provider.hasUnsyncedChanges);
  expect((await peer.show("notes")).roots.body.value).toBe("typed meanwhile");
});

it("[HOC2] can send another token on the same connection after a rejection, whatever it sends first", async () => {
  const peer = await startPeer({ authorize });
  const shown = ["nobody", "ann"];
  const asked = [];
  const ann = join({ url: peer.url }, "notes", () => {
    asked.push(shown[0]);
    return shown.length > 1 ? shown.shift() : shown[0];
  });
  ann.provider.on("authenticationFailed", () => {
    void ann.provider.sendToken();
    ann.provider.startSync();
    ann.text.insert(0, "typed meanwhile");
  });
  await until(() => ann.provider.isSynced && !ann.provider.hasUnsyncedChanges);
  expect(asked).toEqual(["nobody", "ann"]);
  expect((await peer.show("notes")).roots.body.value).toBe("typed meanwhile");
});

it("[HOC2] a reader without edits has no unsaved changes", async () => {
  const peer = await startPeer({ authorize });
  const ann = join({ url: peer.url }, "notes", "ann");
  ann.text.insert(0, "Ann");
  await until(() => !ann.provider.hasUnsyncedChanges);
  const copy = new Y.Doc();
  Y.applyUpdate(copy, Y.encodeStateAsUpdate(ann.doc));
  const same = join({ url: peer.url }, "notes", "rita", Provider4, copy);
  await until(() => same.provider.isSynced && !same.provider.hasUnsyncedChanges);
  const changed = new Y.Doc();
  Y.applyUpdate(changed, Y.encodeStateAsUpdate(ann.doc));
  changed.getText("body").delete(0, 1);
  const other = join({ url: peer.url }, "notes", "rita", Provider4, changed);
  await until(() => other.provider.isSynced);
  // Behind what it is told of its own.
  ann.text.insert(3, "!");
  await until(() => other.text.toString() === "nn!");
  expect(other.provider.hasUnsyncedChanges).toBe(true);
});

it("[HOC1] a page's stateless messages reach no other page, and store nothing", async () => {
  const peer = await startPeer();
  const [ann, bob] = [join({ url: peer.url }, "notes"), join({ url: peer.url }, "notes")];
  const heard = [];
  bob.provider.on("stateless", ({ payload }) => heard.push(payload));
  await until(() => ann.provider.isSynced && bob.provider.isSynced);
  ann.provider.sendStateless("hello");
  ann.text.insert(0, "behind it");
  await until(() => bob.text.toString() === "behind it");
  expect(heard).toEqual([]);
});

it("[HOC6] a listener that rejects is reported, and closes nothing", async () => {
  const told = [];
  const peer = await startPeer({ log: ({ message }) => told.push(message) });
  peer.on("stateless", async ({ payload }) => JSON.parse(payload));
  const { provider } = join({ url: peer.url }, "notes");
  await until(() => provider.isSynced);
  provider.sendStateless("no JSON");
  await expect.poll(() => told).toContain('a listener of "stateless" threw');
});

it.each(["", "/collaboration"])("[HOC2] a cursor may move while the token is fetched, at '%s'", async (path) => {
  const peer = await startPeer();
  const page = join({ url: peer.url + path }, "notes", async () => {
    page.provider.setAwarenessField("cursor", 1);
    return "ann";
  });
  await until(() => page.provider.isSynced || page.told.length > 0);
  expect(page.told).toEqual([]);
});

it.each([
  ["/?tenant=7&token=old", "Bearer ann", { url: "/?tenant=7", token: "Bearer ann" }],
  ["/?token=ann", undefined, { url: "/?token=ann", token: "ann" }],
])("[HOC2] the program is shown the address %s, and the token %s", async (path, token, shown) => {
  const asked = [];
  const peer = await startPeer({ authorize: ({ request: { url }, token }) => asked.push({ url, token }) && USERS.ann });
  const page = join({ url: peer.url + path }, "notes", token);
  await until(() => page.provider.isSynced || page.told.length > 0);
  expect(asked).toEqual([shown]);
});

it("[HOC7] where the program has chosen the document, a page gets no other", async () => {
  const peer = await startPeer();
  const server = createServer().listen(0, "127.0.0.1");
  server.on("upgrade", (...request) => peer.handleUpgrade(...request, { name: "public" }));
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const pages = ["public", "secret"].map((name) => join({ url: `ws://127.0.0.1:${server.address().port}` }, name));
  await until(() => pages.every(({ provider, told }) => provider.isSynced || told.length > 0));
  expect(pages.map(({ told }) => told[0])).toEqual([undefined, "this connection is for another document"]);
  expect(peer.status().sessions).toBe(1);
});

describe("an unauthenticated client", () => {
  async function knock(authorize) {
    const client = new WebSocket((await startPeer({ authorize })).url);
    onTestFinished(() => client.terminate());
    await once(client, "open");
    return client;
  }

  it.each([
    ["a session id", `notes\0${"x".repeat(1_000)}`, "eve"],
    ["a token", "notes", "x".repeat(20_000)],
  ])("[HOC8] is refused for %s that is too long", async (what, address, token) => {
    const client = await knock(authorize);
    client.send(tokenFrame(address, token));
    expect(String((await once(client, "message"))[0])).toContain(`${what} must`);
  });

  it("[HOC8] is not read from while thousands of small frames wait for the answer", async () => {
    const asked = [];
    const answer = Promise.withResolvers();
    const client = await knock(({ name }) => asked.push(name) && answer.promise);
    client.send(tokenFrame("notes", "eve"));
    for (let count = 0; count < 2_000; count++) client.send(frame(5, "notes", 3));
    await new Promise((resolve) => client.send(tokenFrame("behind", "eve"), resolve));
    // A request that was sent later has been answered, so the peer has had its chance to read.
    await fetch(`${client.url.replace("ws", "http")}healthz`);
    expect(asked).toEqual(["notes"]);
    answer.resolve(false);
    await expect.poll(() => asked).toEqual(["notes", "behind"]);
  });

  it("[HOC8] is disconnected for a large frame that is not an edit, and its later frames are ignored", async () => {
    const asked = [];
    const client = await knock(({ name }) => asked.push(name) && false);
    client.send(tokenFrame("notes", "eve"));
    await once(client, "message");
    client.send(Buffer.concat([frame(5, "notes", 5), Buffer.alloc(100_000)]));
    client.send(tokenFrame("behind", "eve"));
    expect([(await once(client, "close"))[0], asked]).toEqual([4413, ["notes"]]);
  });

  it.each([
    ["in one frame", 2_000_000],
    ["in fragments", 50_000],
  ])("[HOC8] may send a large edit right behind the token, %s", async (_how, fragmentBytes) => {
    const peer = await startPeer({ authorize: async (question) => (await setImmediate(), authorize(question)) });
    const client = new WebSocket(peer.url);
    onTestFinished(() => client.terminate());
    await once(client, "open");
    const doc = new Y.Doc();
    doc.getText("body").insert(0, "x".repeat(1_500_000));
    const edit = Buffer.concat([frame(5, "notes"), syncFrame(2, Y.encodeStateAsUpdate(doc))]);
    client._socket.cork();
    client.send(tokenFrame("notes", "ann"));
    client.send(frame(5, "notes", 0, 0, 1, 0));
    for (let at = 0; at < edit.length; at += fragmentBytes)
      client.send(edit.subarray(at, at + fragmentBytes), { fin: at + fragmentBytes >= edit.length });
    client._socket.uncork();
    await until(() => peer.documents().length === 1);
    expect((await peer.show("notes")).roots.body.value).toHaveLength(1_500_000);
  });

  it("[HOC8] may wait for a minute before the first document, and is then asked to reconnect", async () => {
    const peer = await startPeer({ authorize });
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const [early, silent] = [0, 1].map(() => new WebSocket(`${peer.url}/collaboration`));
    await Promise.all([once(early, "open"), once(silent, "open")]);
    vi.advanceTimersByTime(FIRST_FRAME_MS - 1);
    early.send(tokenFrame("notes", "ann"));
    expect(String((await once(early, "message"))[0])).toContain("read-write");
    vi.advanceTimersByTime(1);
    expect((await once(silent, "close"))[0]).toBe(4408);
    vi.useRealTimers();
    early.close();
  });

  it("[HOC8] gains no time by asking and leaving", async () => {
    const client = await knock(authorize);
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    for (let time = 0; time < 2; time++) {
      client.send(tokenFrame("notes", "eve"));
      await once(client, "message");
      client.send(frame(5, "notes", 7));
      client.send(frame(PING));
      await once(client, "message");
      vi.advanceTimersByTime(HOCUSPOCUS_IDLE_MS / 2);
    }
    expect((await once(client, "close"))[0]).toBe(1000);
  });
});

it("[AUT27] is delayed if many rejected clients share its address, and keeps its open documents", LONG, async () => {
  let refuse;
  const refusing = new Promise((resolve) => (refuse = resolve));
  const peer = await startPeer({
    authorize: async ({ token }) => USERS[token] ?? (token === "eve" ? refusing : false),
  });
  const websocketProvider = new HocuspocusProviderWebsocket({ url: peer.url, WebSocketPolyfill: ProviderSocket });
  onTestFinished(() => websocketProvider.destroy());
  const first = join({ websocketProvider }, "first", "ann");
  await until(() => first.provider.isSynced);
  const crowd = new WebSocket(peer.url);
  await once(crowd, "open");
  for (let one = 0; one < SIGN_IN_FAILURES_MAX + 20; one++) {
    const name = String(one);
    crowd.send(frame(name.length, name, 2, 0, 3, "eve"));
  }
  crowd.send(frame(PING));
  // All of them were heard by then.
  await once(crowd, "message");
  refuse(false);
  await once(crowd, "message");
  const second = join({ websocketProvider }, "second", "ann");
  await until(() => second.provider.isSynced || second.told.length > 0);
  expect([...first.told, ...second.told]).toEqual([]);
  expect(first.provider.isSynced).toBe(true);
  crowd.close();
});

describe("protocol detection from the first frame", () => {
  it.each([
    [frame(5, "notes", 2, 0, 3, "ann"), true, "a token"],
    [frame(5, "notes", 0, 0, 1, 0), true, "a state vector"],
    [frame(1, "1", 2, 0, 46, "t".repeat(46)), true, "a one-character name, and the length of awareness"],
    [frame(1, "1", 1, 7, 1, 45, `"${"t".repeat(43)}"`), false, "awareness of that length"],
    [frame(1, "a", 2, 0, 0), true, "a short name"],
    [frame(3, "abc", 0, 0, 1, 0), true, "a name of three letters"],
    [frame(0, 0, 1, 0), false, "a state vector of y-websocket"],
    [frame(1, 4, 1, 2, 3, 4), false, "awareness of y-websocket"],
    [frame(3), false, "a question about it"],
    [frame(100, "hello"), false, "an application's own message"],
    [frame(5, "note"), false, "a name cut short"],
    [frame(2, 0xff, 0xfe, 2, 0, 0), false, "no name"],
    [frame(), false, "nothing"],
  ])("%j: %s, %s", (bytes, expected) => {
    expect(speaksHocuspocus(bytes)).toBe(expected);
  });

  it("[HOC5] a y-websocket client without a required token is still rejected", async () => {
    const peer = await startPeer({ authorize: () => undefined });
    const client = new WebSocket(`${peer.url}/notes`);
    await once(client, "open");
    client.send(frame(0, 0, 1, 0));
    expect((await once(client, "close"))[0]).toBe(4401);
  });
});
