/** Stock providers that open a large document on a line that counts as slow. The test decides when each round arrives. */
import { HocuspocusProvider, HocuspocusProviderWebsocket } from "@hocuspocus/provider";
import { Editor } from "@tiptap/core";
import { Collaboration } from "@tiptap/extension-collaboration";
import { StarterKit } from "@tiptap/starter-kit";
import { RELAY_DEFAULTS } from "@yarrow/relay";
import { expect, onTestFinished, test } from "vitest";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { emulateDom } from "../emulated-dom.ts";
import { startPeer, until } from "../peers.ts";
import { ProviderSocket } from "../provider-socket.ts";
import { textOf } from "../spaces/hosts.ts";
import { RELEASES, connectSynced } from "../stock-client.ts";

const TEXT = Array.from({ length: 30_000 }, (_, index) => `${index} `).join("");

/** A peer with the document `large`. With `isSlow`, no line is fast enough for one message. */
async function start(isSlow = true) {
  const usual = { ...RELAY_DEFAULTS };
  onTestFinished(() => void Object.assign(RELAY_DEFAULTS, usual));
  Object.assign(RELAY_DEFAULTS, { answerWholeMs: isSlow ? 0 : 3_600_000, answerPartMs: 3_600_000 });
  const peer = await startPeer({ query: false });
  const author = new Y.Doc();
  author.getText("body").insert(0, TEXT.slice(0, 20_000));
  const copy = Y.encodeStateAsUpdate(author);
  author.getText("body").insert(20_000, TEXT.slice(20_000));
  await peer.importUpdate("large", Y.encodeStateAsUpdate(author));
  return { peer, copy };
}

/** A WebSocket class that holds back its pongs after some rounds, of which the first is the padding. */
function line(roundsBeforePause = Infinity) {
  const self = { rounds: 0, isPaused: false, resume: () => {}, socket: undefined, Socket: undefined };
  self.Socket = class extends ProviderSocket {
    constructor(url) {
      super(url, { autoPong: false });
      self.socket = this;
      this.on("ping", (payload) => {
        if (!String(payload).startsWith("end") || ++self.rounds !== roundsBeforePause) return this.pong(payload);
        Object.assign(self, { isPaused: true, resume: () => this.pong(payload) });
      });
    }
  };
  return self;
}

/** `seen` has the length of the text after each change that came from the peer. */
function connect(peer, { Socket }, { doc = new Y.Doc(), Provider = WebsocketProvider, name = "large", ...more } = {}) {
  const provider = new Provider(peer.url, name, doc, { WebSocketPolyfill: Socket, disableBc: true, ...more });
  onTestFinished(() => (provider.destroy(), doc.destroy()));
  const [text, seen] = [doc.getText("body"), []];
  doc.on("update", (_update, origin) => origin === provider && seen.push(text.length));
  return { provider, doc, text, seen };
}

test("[PART1] a fast line gets one message after the padding, and Yarrow's client gets no padding", async () => {
  const { peer } = await start(false);
  const [stock, own] = [line(1), line()];
  const tabs = [connect(peer, stock), connect(peer, own, { params: { client: "yarrow" } })];
  await until(() => stock.isPaused && tabs[1].provider.synced);
  expect(own.rounds).toBe(0);
  const messages = [];
  stock.socket.on("message", (message) => messages.push([...new Uint8Array(message, 0, 2)].join()));
  stock.resume();
  await until(() => tabs[0].provider.synced);
  expect(messages.filter((kind) => kind.startsWith("0,"))).toEqual(["0,1"]);
  expect(tabs.map(({ seen }) => seen)).toEqual([[TEXT.length], [TEXT.length]]);
});

test.each(Object.keys(RELEASES))("[PART2] provider %s sees all at once, and then the live edits", async (release) => {
  const { peer } = await start();
  const other = await connectSynced(peer.url, "large");
  const slow = line(3);
  const tab = connect(peer, slow, { Provider: RELEASES[release] });
  await until(() => slow.isPaused);
  other.text.insert(0, "live ");
  other.text.delete(5, 2);
  await until(async () => (await textOf(peer, "large")).startsWith("live 1 "));
  tab.doc.getText("own").insert(0, "typed");
  await until(() => String(other.doc.getText("own")) === "typed");
  expect([tab.seen, tab.provider.synced]).toEqual([[], false]);
  slow.resume();
  await until(() => String(tab.text) === String(other.text));
  expect([tab.seen[0], tab.provider.synced]).toEqual([TEXT.length, true]);
});

test.each(["before it connects", "while the line is measured"])("[PART2] a tab loads its copy %s", async (when) => {
  const { peer, copy } = await start();
  const [slow, doc] = [line(1), new Y.Doc()];
  if (when === "before it connects") Y.applyUpdate(doc, copy);
  const tab = connect(peer, slow, { doc });
  await until(() => slow.isPaused);
  Y.applyUpdate(doc, copy);
  slow.resume();
  await until(() => tab.provider.synced);
  expect([tab.seen, String(tab.text) === TEXT]).toEqual([[TEXT.length], true]);
  expect(slow.rounds).toBeGreaterThan(3);
});

test("[PART2] a connection that drops between the parts shows nothing, and the next one everything", async () => {
  const { peer } = await start();
  const slow = line(3);
  const tab = connect(peer, slow);
  await until(() => slow.isPaused);
  const { logRows } = peer.status().store;
  slow.socket.terminate();
  await until(() => tab.provider.synced);
  expect([tab.seen, String(tab.text) === TEXT]).toEqual([[TEXT.length], true]);
  expect(peer.status()).toMatchObject({ store: { logRows }, documents: { pending: 0 } });
});

test("[PART2] the parts of a document that was erased meanwhile do not come back", LONG, async () => {
  const { peer } = await start();
  const slow = line(3);
  const tab = connect(peer, slow);
  await until(() => slow.isPaused);
  tab.provider.disconnect();
  await until(() => peer.status().sessions === 0);
  await peer.erase("large");
  await peer.write("large", "new", { root: "body", format: "text" });
  const closes = [];
  tab.provider.on("connection-close", (event) => closes.push(event?.code));
  tab.provider.connect();
  await until(() => closes.includes(4404));
  expect([await textOf(peer, "large"), peer.status().documents.pending]).toEqual(["new", 0]);
  expect(String(tab.text)).not.toContain("1 2 3");
});

test("[PART2] a Hocuspocus provider is synced only after the last part, and its other documents go on", async () => {
  const { peer } = await start();
  const slow = line(3);
  const websocketProvider = new HocuspocusProviderWebsocket({ url: peer.url, WebSocketPolyfill: slow.Socket });
  onTestFinished(() => websocketProvider.destroy());
  const open = (name) => {
    const provider = new HocuspocusProvider({ websocketProvider, name });
    provider.attach();
    onTestFinished(() => provider.destroy());
    return provider;
  };
  const large = open("large");
  const text = large.document.getText("body");
  await until(() => slow.isPaused);
  large.document.getText("own").insert(0, "typed");
  large.forceSync();
  const small = open("small");
  await until(() => small.isSynced);
  expect([large.isSynced, text.length]).toEqual([false, 0]);
  slow.resume();
  await until(() => large.isSynced && !large.hasUnsyncedChanges);
  expect(String(text) === TEXT).toBe(true);
  expect(peer.counters().deliveredBytes).toBeLessThan(1.2 * TEXT.length);
});

test("[PART2] Tiptap keeps every item of a list by many authors", LONG, async () => {
  emulateDom();
  const { peer } = await start();
  const page = new Y.Doc();
  const list = new Y.XmlElement("bulletList");
  page.getXmlFragment("default").push([list]);
  for (let index = 0; index < 400; index++) {
    const [item, paragraph] = [new Y.XmlElement("listItem"), new Y.XmlElement("paragraph")];
    page.clientID = 1 + (index % 40);
    list.push([item]);
    page.clientID = 1 + ((index * 7) % 40);
    item.push([paragraph]);
    paragraph.push([new Y.XmlText(`item ${index} `.repeat(50))]);
  }
  await peer.importUpdate("page", Y.encodeStateAsUpdate(page));
  const slow = line();
  const { doc, provider } = connect(peer, slow, { name: "page" });
  const extensions = [
    StarterKit.configure({ undoRedo: false, trailingNode: false }),
    Collaboration.configure({ document: doc }),
  ];
  const editor = new Editor({ element: document.createElement("div"), extensions });
  onTestFinished(() => editor.destroy());
  await until(() => provider.synced);
  expect(slow.rounds).toBeGreaterThan(3);
  expect(editor.state.doc.firstChild.childCount).toBe(400);
  expect(doc.getXmlFragment("default").toString() === page.getXmlFragment("default").toString()).toBe(true);
});
