/** Unmodified Hocuspocus providers on a shared socket: token renewal, problems of one document, and broadcasts. */
import { once } from "node:events";
import { DOCUMENT_BYTES_MAX } from "@yarrow/protocol";
import * as release4 from "@hocuspocus/provider";
import * as release2 from "hocuspocus-provider-2";
import * as release3 from "hocuspocus-provider-3";
import { describe, expect, it, onTestFinished } from "vitest";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { LONG, sweep } from "@yarrow/testing/rounds";
import { STATELESS_BYTES_MAX } from "../../src/base/limits.ts";
import { startPeer, until } from "../peers.ts";
import { ProviderSocket } from "../provider-socket.ts";
import { syncFrame } from "../raw-clients.ts";
import { connectSynced } from "../stock-client.ts";

const RELEASES = { 2: release2, 3: release3, 4: release4 };
const WRITER = { user: "ann", access: "write" };
const READER = { user: "ann", access: "read" };

/** Opens a socket. `open` attaches a provider, whose `events` lists what its callbacks received. */
function connect(url, release = 4) {
  const { HocuspocusProvider, HocuspocusProviderWebsocket } = RELEASES[release];
  const closes = [];
  const onClose = ({ event }) => closes.push(event.code);
  const websocketProvider = new HocuspocusProviderWebsocket({ url, WebSocketPolyfill: ProviderSocket, onClose });
  onTestFinished(() => websocketProvider.destroy());
  const open = (name, token = "token", options = {}) => {
    const events = [];
    const provider = new HocuspocusProvider({
      websocketProvider,
      name,
      token,
      broadcast: false,
      onAuthenticated: () => events.push(provider.authorizedScope),
      onAuthenticationFailed: ({ reason }) => events.push(`denied ${reason}`),
      onClose: ({ event }) => events.push(`closed ${event.reason}`),
      onStateless: ({ payload }) => events.push(payload),
      ...options,
    });
    provider.attach?.();
    onTestFinished(() => provider.destroy());
    return Object.assign(provider, { events, text: provider.document.getText("body") });
  };
  return { open, closes, websocketProvider };
}

const saved = (...pages) => until(() => pages.every((page) => page.isSynced && page.unsyncedChanges === 0));
const stored = async (peer, name) => (await peer.show(name)).roots.body.value;

describe.each(sweep([4, 3, 2]))("provider %i", (release) => {
  it("can be destroyed during a handshake, without an uncaught error", async () => {
    const { websocketProvider } = connect((await startPeer()).url, release);
    const socket = websocketProvider.webSocket;
    expect(socket.readyState).toBe(WebSocket.CONNECTING);
    websocketProvider.destroy();
    await new Promise((resolve) => socket.once("close", resolve));
  });

  it("[HOC71, HOC1] has the content when it reports `synced`, also of a large document", LONG, async () => {
    const peer = await startPeer();
    const writer = connect(peer.url).open("long");
    writer.text.insert(0, "x".repeat(900_000));
    for (let visit = 1; visit <= 3; visit++) {
      writer.text.insert(0, "y");
      await saved(writer);
      const lengths = [];
      const page = connect(peer.url, release).open("long", "token", { onSynced: () => lengths.push(page.text.length) });
      await saved(page);
      expect(lengths).toEqual([900_000 + visit]);
    }
  });

  it("[HOC3, HOC90] gets close code 4404 at once for a deletion, also when it returns with its old copy", async () => {
    const peer = await startPeer();
    const { open, closes } = connect(peer.url, release);
    const [gone, other] = [open("gone"), open("other")];
    await saved(gone, other);
    gone.text.insert(0, "text");
    await saved(gone);
    await peer.delete("gone");
    const kinds = { 2: ["denied"], 3: ["denied", "closed"], 4: ["closed"] }[release];
    const reported = ({ events }) => [...new Set(events.slice(1).map((event) => event.split(":")[0]))];
    await expect.poll(() => reported(gone)).toEqual(kinds.map((kind) => `${kind} 4404`));
    const document = new Y.Doc();
    Y.applyUpdate(document, Y.encodeStateAsUpdate(gone.document));
    const returned = connect(peer.url, release).open("gone", "token", { document });
    await expect.poll(() => reported(returned)).toEqual(reported(gone));
    other.text.insert(0, "still here");
    await saved(other);
    expect(closes).toEqual([]);
  });

  it("[HOC91] recovers from a temporary failure of one document without a reconnect", async () => {
    let failure;
    const peer = await startPeer({ authorize: ({ name }) => (name === "late" && failure) || WRITER });
    const { open, closes } = connect(peer.url, release);
    await saved(open("first"));
    let failed = false;
    failure = {
      again: true,
      get refusal() {
        failed = true;
        return "the database is down";
      },
    };
    const late = open("late");
    await until(() => failed);
    late.text.insert(0, "typed ");
    late.text.insert(6, "meanwhile");
    failure = undefined;
    await saved(late);
    expect([await stored(peer, "late"), closes]).toEqual(["typed meanwhile", []]);
  });

  it("[HOC2] is told when `recheck` changes its rights, and saves what it typed as a reader", async () => {
    let grant = READER;
    const peer = await startPeer({ authorize: () => grant });
    const page = connect(peer.url, release).open("notes");
    await saved(page);
    for (const letter of "cba") page.text.insert(0, letter);
    grant = WRITER;
    await peer.recheck();
    await saved(page);
    expect([page.events, await stored(peer, "notes")]).toEqual([["readonly", "read-write"], "abc"]);
  });

  it("[REL71] does not see its own awareness state removed on its first visit, or on another client's", async () => {
    const peer = await startPeer();
    const removed = [];
    const pages = [];
    for (const user of ["Ann", "Bob"]) {
      const page = connect(peer.url, release).open("notes");
      page.awareness.on("update", (changes) => removed.push(...changes.removed));
      page.setAwarenessField("user", user);
      pages.push(page);
      await saved(page);
    }
    const clockOf = ({ awareness }, { document }) => awareness.meta.get(document.clientID)?.clock;
    await until(() => clockOf(pages[1], pages[0]) >= 3 && clockOf(pages[0], pages[1]) >= 2);
    expect(removed).toEqual([]);
  });
});

describe.each([3, 4])("sendToken() of provider %i", (release) => {
  it("[HOC4] renews, changes and ends the grant without a reconnect", async () => {
    const grants = { old: WRITER, reader: READER, writer: WRITER };
    const peer = await startPeer({ authorize: ({ token }) => grants[token] });
    const { open, closes } = connect(peer.url, release);
    let token = "old";
    const page = open("notes", () => token);
    await saved(page);
    const send = async (next, event) => {
      token = next;
      page.events.length = 0;
      await page.sendToken();
      await expect.poll(() => page.events[0]).toBe(event);
    };
    await send("reader", "readonly");
    delete grants.old;
    await peer.recheck();
    page.text.insert(0, "a");
    await send("wrong", "denied not allowed");
    await until(() => page.events.includes("closed 4401: not allowed"));
    expect(peer.documents()).toEqual([]);
    page.text.insert(1, "b");
    await send("writer", "read-write");
    await saved(page);
    expect([await stored(peer, "notes"), closes]).toEqual(["ab", []]);
  });

  it("[HOC4] is requested when the token of one document on a shared socket expires", LONG, async () => {
    const grants = { long: WRITER };
    const peer = await startPeer({ authorize: ({ token }) => grants[token] });
    const { open, closes } = connect(peer.url, release);
    await saved(open("other", "long"));
    const tokens = ["short", "long"];
    const page = open("notes", () => {
      grants.short ??= { ...WRITER, until: Date.now() + 1_500 };
      if (tokens.length === 1) page.text.insert(0, "typed meanwhile");
      return tokens.shift();
    });
    await until(() => tokens.length === 0);
    await saved(page);
    expect([await stored(peer, "notes"), closes]).toEqual(["typed meanwhile", []]);
  });
});

it("[HOC3] an edit over the size limit closes only its document", async () => {
  const peer = await startPeer();
  const { open, closes } = connect(peer.url);
  const [large, other] = [open("large"), open("other")];
  await saved(large, other);
  large.document.getMap("files").set("picture", new Uint8Array(DOCUMENT_BYTES_MAX + 1_000_000));
  other.text.insert(0, "behind it");
  await saved(other);
  expect([new Set(large.events), closes]).toEqual([new Set(["read-write", "closed 4413: frame too large"]), []]);
  expect(large.hasUnsyncedChanges).toBe(true);
});

it("[HOC8] a large offline copy and a stateless message may precede the token", async () => {
  const peer = await startPeer({ authorize: ({ token }) => token === "token" && WRITER });
  peer.on("stateless", ({ payload, reply }) => reply(payload));
  const { open, closes } = connect(`${peer.url}/collaboration`);
  const page = open("notes", async () => {
    page.text.insert(0, "x".repeat(2_000_000));
    page.sendStateless("early");
    return "token";
  });
  await saved(page);
  expect([(await stored(peer, "notes")).length, page.events, closes]).toEqual([2_000_000, ["read-write", "early"], []]);
});

it("[HOC6] a broadcast reaches the pages on every peer once, unless it is local or too large", LONG, async () => {
  const warnings = [];
  const first = await startPeer({ cluster: "chat", log: ({ message }) => warnings.push(message) });
  const second = await startPeer({ cluster: "chat", peers: [first.url] });
  const third = await startPeer({ cluster: "chat", peers: [first.url, second.url] });
  const pages = [first, second, third].map(({ url }) => connect(url).open("room"));
  const plain = await connectSynced(third.url, "room");
  for (const page of pages) page.setAwarenessField("user", "someone");
  await until(() => pages.every(({ awareness }) => awareness.getStates().size >= 3));
  await until(() => pages.every((page) => pages.every(({ document }) => page.awareness.states.has(document.clientID))));
  const long = "😀".repeat(STATELESS_BYTES_MAX / 4);
  first.broadcastStateless("room", "local", { local: true });
  first.broadcastStateless("x".repeat(300), "no such document");
  for (const payload of [`${long}!`, "", "null", long]) first.broadcastStateless("room", payload);
  await until(() => pages.every(({ events }) => events.includes(long)));
  first.broadcastStateless("room", "last");
  await until(() => pages.every(({ events }) => events.includes("last")));
  const heard = pages.map(({ events }) => events.slice(1).map((text) => (text.length > 9 ? text.length : text)));
  const everywhere = ["", "null", long.length, "last"];
  expect(heard).toEqual([["local", long.length + 1, ...everywhere], everywhere, everywhere]);
  expect([warnings.filter((line) => line.includes("stateless")).length, plain.closes]).toEqual([1, []]);
});

it.each(["", "/public"])(
  "[HOC70] `hocuspocus: false` rejects a provider at '%s' and serves y-websocket",
  async (path) => {
    const peer = await startPeer({ hocuspocus: false });
    const { open, closes } = connect(peer.url + path);
    const page = open("secret");
    await expect.poll(() => closes).toEqual([4401]);
    expect(page.events).toEqual(["closed the Hocuspocus protocol is disabled on this peer"]);
    await connectSynced(peer.url, "public");
  },
);

it.each([
  ["a denial", "secret", 4401],
  ["a deletion", "gone", 4404],
])("[REL70] `client=yarrow` gets %s without delay, however often it returns", async (_what, name, code) => {
  const peer = await startPeer({ authorize: (question) => question.name === "gone" && WRITER });
  const page = connect(peer.url).open("gone");
  page.text.insert(0, "text");
  await saved(page);
  await peer.delete("gone");
  // Delayed rejections would take 25 seconds each and exceed the test's timeout.
  for (let attempt = 0; attempt < 5; attempt++) {
    const client = new WebSocket(`${peer.url}/${name}?client=yarrow`);
    await once(client, "open");
    client.on("message", (message) => message[0] === 0 && client.send(syncFrame(1, Uint8Array.of(0, 0))));
    client.send(syncFrame(0, Y.encodeStateVector(page.document)));
    expect((await once(client, "close"))[0]).toBe(code);
  }
});
