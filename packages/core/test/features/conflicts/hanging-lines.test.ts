/** Bob's line hangs, and then delivers what it has held. Ann is online. */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { HocuspocusProvider, HocuspocusProviderWebsocket } from "@hocuspocus/provider";
import { describe, expect, it, onTestFinished } from "vitest";
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { Wire, startClient, useTransport } from "@yarrow/client/test/clients.ts";
import { LONG } from "@yarrow/testing/rounds";
import { HANG_MS } from "../../faults/hanging-links.ts";
import { useIndexedDb } from "../../indexed-db.ts";
import { settle, startPeer, until } from "../../peers.ts";

const PAGE = { format: "markdown", root: "default" } as const;

/** Each connects a user, and returns the function that opens a document. */
const CLIENTS = {
  "Yarrow's client"(url, token, options = {}) {
    const client = startClient({ peers: [url], token, ...options });
    return (name) => client.open(name).doc;
  },
  "y-websocket":
    (url, token, WebSocketPolyfill = WebSocket) =>
    (name) => {
      const options = { WebSocketPolyfill, disableBc: true, params: { token } };
      const provider = new WebsocketProvider(url, name, new Y.Doc(), options);
      process.off("exit", provider._exitHandler);
      onTestFinished(() => provider.destroy());
      return provider.doc;
    },
  Hocuspocus(url, token) {
    const websocketProvider = new HocuspocusProviderWebsocket({
      url,
      WebSocketPolyfill: WebSocket,
      delay: 50,
      minDelay: 50,
    });
    onTestFinished(() => websocketProvider.destroy());
    return (name) => {
      const provider = new HocuspocusProvider({ websocketProvider, name, token, document: new Y.Doc() });
      provider.attach();
      onTestFinished(() => provider.destroy());
      return provider.document;
    };
  },
};

const blocks = (doc) => doc.getXmlFragment("default");
const textOf = (doc) => blocks(doc).get(0).get(0);
const shown = (doc) => blocks(doc).toJSON();

/** One update for each key. */
function retype(doc, old, typed) {
  const at = textOf(doc).toJSON().indexOf(old);
  for (let left = old.length; left > 0; left--) textOf(doc).delete(at + left - 1, 1);
  for (const [index, key] of typed.split("").entries()) textOf(doc).insert(at + index, key);
}

function move(doc) {
  doc.transact(() => {
    const copy = blocks(doc).get(0).clone();
    blocks(doc).delete(0, 1);
    blocks(doc).push([copy]);
  });
}

const remark = (doc) => doc.getText("remarks").insert(0, "Seen.");

async function start(connect) {
  const peer = await startPeer({ authorize: ({ token }) => ({ user: token, access: "write" }) });
  const wire = await Wire.to(peer);
  const openers = [CLIENTS["Yarrow's client"](peer.url, "ann"), connect(wire.url, "bob")];
  const pages = [];
  const stored = async (name) => {
    const doc = new Y.Doc();
    Y.applyUpdate(doc, (await peer.show(name)).update);
    return doc;
  };
  const has = async ({ name }, doc) =>
    Y.snapshotContainsUpdate(Y.snapshot(await stored(name)), Y.encodeStateAsUpdate(doc));
  return {
    peer,
    wire,
    has,
    async open(name) {
      await peer.write(name, "Give 10 mg daily.\n\nCall the ward.", PAGE);
      const [ann, bob] = openers.map((open) => open(name));
      await until(() => [ann, bob].every((doc) => shown(doc).includes("Give")));
      // The echo of an edit shows that the peer has the earlier pong too.
      bob.getText("greeting").insert(0, "Hello");
      await until(() => ann.getText("greeting").length > 0);
      return pages[pages.push({ name, ann, bob }) - 1];
    },
    /** By page, the words or texts that are listed. */
    async conflicts() {
      for (const page of pages) await until(async () => (await has(page, page.ann)) && has(page, page.bob));
      await settle(peer);
      const listed = Map.groupBy(await peer.conflicts(), ({ name }) => name);
      const textsOf = (name) => (listed.get(name) ?? []).map(({ word, text }) => word?.text ?? text).sort();
      return Object.fromEntries(pages.map(({ name }) => [name, textsOf(name)]));
    },
  };
}

async function expectHeldEditsListed(connect) {
  const { wire, open, has, conflicts } = await start(connect);
  const [word, same, moved, removed, apart] = await Promise.all(
    ["word", "same", "moved", "removed", "apart"].map(open),
  );
  wire.hang();
  retype(word.ann, "0", "5");
  retype(word.bob, "1", "2");
  retype(same.ann, "10", "25");
  retype(same.bob, "10", "300");
  move(moved.ann);
  retype(moved.bob, "0", "");
  remark(removed.ann);
  retype(removed.bob, ".", ". Allergic.");
  retype(apart.ann, "10", "15");
  retype(apart.bob, "mg", "ml");
  await sleep(HANG_MS);
  blocks(removed.ann).delete(0, 1);
  await until(() => has(removed, removed.ann));
  wire.release();
  expect(await conflicts()).toEqual({
    word: ["15", "20"],
    same: ["25", "300"],
    moved: [expect.stringContaining("1")],
    removed: [expect.stringContaining("Allergic")],
    apart: [],
  });
}

it.for(Object.keys(CLIENTS))("[CNF1000] [CNF1001] [CNF1003] the held keystrokes of %s are one side", (kind) =>
  expectHeldEditsListed(CLIENTS[kind]),
);

describe("over HTTP", () => {
  useTransport("http");

  it("[CNF1001] Yarrow's client says what it has applied", LONG, () =>
    expectHeldEditsListed(CLIENTS["Yarrow's client"]),
  );
});

it.for(["Yarrow's client", "y-websocket"])(
  "[CNF1003] slow keystrokes of %s are listed once, and edits in turn not at all, while nothing reaches it",
  LONG,
  async (kind) => {
    const { peer, wire, open, has, conflicts } = await start(CLIENTS[kind]);
    const [slow, inTurn, again] = await Promise.all(["slow", "inTurn", "again"].map(open));
    wire.hang("down");
    retype(slow.ann, "0", "5");
    for (const { ann } of [inTurn, again]) remark(ann);
    await sleep(HANG_MS);
    retype(slow.bob, "1", "");
    for (const page of [inTurn, again]) retype(page.bob, "1", "2");
    await until(() => [inTurn, again].every(({ ann }) => shown(ann).includes("20")));
    for (const page of [inTurn, again]) retype(page.ann, "0", "5");
    await until(async () => (await has(slow, slow.bob)) && (await has(inTurn, inTurn.ann)) && has(again, again.ann));
    await settle(peer);
    // Yarrow's client gives up its connection meanwhile, and brings these keystrokes in its state.
    await sleep(2 * HANG_MS);
    textOf(slow.bob).insert(5, "2");
    retype(inTurn.bob, "daily", "weekly");
    retype(again.bob, "2", "3");
    wire.release();
    expect(await conflicts()).toEqual({ slow: ["15", "20"], inTurn: [], again: ["25", "30"] });
  },
);

it("[CNF1001] a client that answers no pings is never marked", LONG, async () => {
  class WithoutPongs extends WebSocket {
    constructor(url, protocols) {
      super(url, protocols, { autoPong: false });
    }
  }
  const { open, conflicts } = await start((url, token) => CLIENTS["y-websocket"](url, token, WithoutPongs));
  const { ann, bob } = await open("word");
  retype(ann, "0", "5");
  await until(() => shown(bob).includes("15"));
  await sleep(HANG_MS);
  retype(bob, "1", "2");
  expect(await conflicts()).toEqual({ word: [] });
});

it("[CNF1003] the offline edits of a Hocuspocus provider are examined when its state arrives", async () => {
  const { wire, open, has, conflicts } = await start(CLIENTS.Hocuspocus);
  const [word, inserted] = await Promise.all(["word", "inserted"].map(open));
  const { connections } = wire;
  wire.cut();
  await until(() => wire.connections > connections);
  retype(word.ann, "0", "5");
  retype(word.bob, "1", "2");
  textOf(inserted.ann).insert(7, "5");
  textOf(inserted.bob).insert(7, "0");
  await until(async () => (await has(word, word.ann)) && has(inserted, inserted.ann));
  wire.mode = "up";
  await expect.poll(conflicts).toEqual({ word: ["15", "20"], inserted: ["100", "105"] });
});

describe("two tabs of Yarrow's client", () => {
  useIndexedDb();

  it.for(["one", "both"])("[CNF1001] have each other's edits while the line of %s hangs", LONG, async (hanging) => {
    const offline = randomUUID();
    const { peer, wire, open, conflicts } = await start((url, token) =>
      CLIENTS["Yarrow's client"](url, token, { offline }),
    );
    const [inTurn, word] = await Promise.all(["inTurn", "word"].map(open));
    const client = startClient({ peers: [hanging === "both" ? wire.url : peer.url], token: "bob", offline });
    const tabs = ["inTurn", "word"].map((name) => client.open(name));
    await until(() => tabs.every(({ state }) => state.connection === "connected"));
    wire.hang();
    remark(inTurn.ann);
    retype(tabs[0].doc, "0", "5");
    retype(word.ann, "0", "5");
    remark(tabs[1].doc);
    await until(() => shown(inTurn.bob).includes("15") && word.bob.getText("remarks").length > 0);
    retype(inTurn.bob, "1", "2");
    retype(word.bob, "1", "2");
    await sleep(HANG_MS);
    wire.release();
    const { inTurn: needless, word: words } = await conflicts();
    expect(needless).toEqual([]);
    // A tab that is online passes the other's edits on, after it has merged them.
    if (hanging === "both") expect(words).toEqual(["15", "20"]);
  });
});

it("[CNF1101] a block that both sides delete while a line hangs is listed if one has moved it", LONG, async () => {
  const { wire, open, conflicts } = await start(CLIENTS["Yarrow's client"]);
  const remove = (doc) => blocks(doc).delete(0, 1);
  const edits = { twice: [move, move], removed: [remove, move], moved: [move, remove], once: [remark, move] };
  const pages = await Promise.all(Object.keys(edits).map(open));
  wire.hang();
  for (const { name, ann, bob } of pages) for (const [side, doc] of [ann, bob].entries()) edits[name][side](doc);
  await sleep(HANG_MS);
  wire.release();
  const copy = "Give 10 mg daily.";
  await expect.poll(conflicts).toEqual({ twice: [copy, copy], removed: [""], moved: [""], once: [] });
});
