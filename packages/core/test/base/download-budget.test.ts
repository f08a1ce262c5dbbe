/** The memory of large downloads, in the budget itself and on a peer. */
import { once } from "node:events";
import { randomBytes } from "node:crypto";
import { expect, it, onTestFinished, vi } from "vitest";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { DownloadBudget, downloads } from "../../src/base/memory/download-budget.ts";
import { startPeer, until } from "../peers.ts";
import { ProviderSocket } from "../provider-socket.ts";

const sized = (bytes) => ({ bytes, identity: {} });

it("[FAIR1650] a download takes at most half of what is left, and starts when an earlier one ends", () => {
  const budget = new DownloadBudget(100);
  const started = [];
  const begin = (bytes) => budget.begin("", sized(bytes), () => started.push(bytes));
  const all = [40, 30, 20, 19, 10].map(begin);
  expect(all.map(({ isWaiting }) => isWaiting)).toEqual([false, false, true, true, false]);
  all[2].release();
  all[0].release();
  expect({ started, bytes: budget.bytes }).toEqual({ started: [19], bytes: 59 });
  for (const download of all) download.release();
  expect(budget.bytes).toBe(0);
  expect(begin(150).isWaiting).toBe(false);
});

it("[FAIR1650] one user cannot make others wait, and the same content counts once", () => {
  const budget = new DownloadBudget(100);
  const begin = (user, content) => budget.begin(user, content, () => {});
  const shared = sized(20);
  const all = [begin("ann", shared), begin("ann", sized(20)), begin("bob", sized(20)), begin("cleo", shared)];
  expect(all.map(({ isWaiting }) => isWaiting)).toEqual([false, true, false, false]);
  expect(budget.bytes).toBe(40);
  all[2].replace(shared);
  expect(budget.bytes).toBe(20);
});

/** A peer with a large and a small document. The large one is more than a socket's buffers take. */
async function start() {
  const peer = await startPeer({ query: false, authorize: () => ({ user: "ann", access: "write" }) });
  const doc = new Y.Doc();
  doc.getMap("data").set("picture", new Uint8Array(randomBytes(12_000_000)));
  await peer.importUpdate("large", Y.encodeStateAsUpdate(doc));
  await peer.write("small", "Hello", { format: "text" });
  return peer;
}

/** Takes the whole budget of the process, as many slow readers would. */
function exhaustBudget() {
  const download = downloads.begin("", sized(1), () => {});
  download.replace(sized(2 ** 32));
  onTestFinished(() => download.release());
  return download;
}

function connect(peer, name, doc = new Y.Doc()) {
  const options = { WebSocketPolyfill: ProviderSocket, disableBc: true, params: { client: "yarrow" } };
  const provider = new WebsocketProvider(peer.url, name, doc, options);
  onTestFinished(() => (provider.destroy(), doc.destroy()));
  return provider;
}

it("[FAIR1651] a session waits for memory for a large document, and its edits are stored meanwhile", async () => {
  const peer = await start();
  const others = exhaustBudget();
  const offline = new Y.Doc();
  offline.getMap("data").set("note", "offline");
  const before = peer.cursor();
  const [large, small] = [connect(peer, "large", offline), connect(peer, "small")];
  await until(() => small.synced && peer.cursor() !== before);
  expect(large.synced).toBe(false);
  others.release();
  await until(() => large.synced && downloads.bytes === 0);
  expect([...offline.getMap("data").keys()].sort()).toEqual(["note", "picture"]);
});

it("[FAIR1651] a session that does not read keeps its memory until it closes", async () => {
  const peer = await start();
  const provider = connect(peer, "large");
  provider.shouldConnect = false;
  await once(provider.ws, "open");
  provider.ws.pause();
  await until(() => provider.ws._socket.bytesRead > 10_000);
  expect(downloads.bytes).toBeGreaterThan(12_000_000);
  provider.ws.terminate();
  await until(() => downloads.bytes === 0);
});

it("[FAIR1652] an HTTP read waits for memory, and then has the latest content", LONG, async () => {
  const peer = await start();
  const read = (name) => fetch(`${peer.url.replace("ws", "http")}/documents/${name}?format=update&token=ann`);
  const others = exhaustBudget();
  const begin = vi.spyOn(downloads, "begin");
  onTestFinished(() => begin.mockRestore());
  const reading = read("large");
  await until(() => begin.mock.results[0]?.value.isWaiting === true);
  expect((await read("small")).status).toBe(200);
  await peer.write("large", { note: "later" }, { format: "merge-patch", root: "data" });
  others.release();
  const response = await reading;
  expect(downloads.bytes).toBeGreaterThan(12_000_000);
  const doc = new Y.Doc();
  Y.applyUpdate(doc, new Uint8Array(await response.arrayBuffer()));
  expect(doc.getMap("data").get("note")).toBe("later");
  await until(() => downloads.bytes === 0);
});
