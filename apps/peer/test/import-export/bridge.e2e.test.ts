/** Moving from a y-websocket server while people write: the real one, stock clients on both sides, and cuts. */
import { once } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { HocuspocusProvider } from "@hocuspocus/provider";
import { Server } from "@hocuspocus/server";
import { createPeer } from "@yarrow/core";
import type { Peer } from "@yarrow/core";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { WebSocket, WebSocketServer } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { ProviderSocket } from "@yarrow/core/test/provider-socket.ts";
import { Bridge } from "../../src/bridge/bridge.ts";
import type { BridgeOptions } from "../../src/bridge/bridge.ts";
import { eventually, Workbench } from "../helpers/command.ts";
import { OldServer } from "../helpers/old-server.ts";
import { say } from "../helpers/say.ts";

const bench = new Workbench();
const data = join(bench.folder, "data");
const old = new OldServer();
let peer: Peer;
const toEnd: (() => unknown)[] = [];

beforeAll(async () => {
  await old.start();
  peer = await createPeer({ data, listen: "127.0.0.1:0" });
});
afterEach(async () => {
  for (const end of toEnd.splice(0).toReversed()) await end();
  // Else the next bridge would hear of them.
  await until(() => peer.status().sessions === 0);
});
afterAll(async () => {
  await peer.close();
  await old.stop();
  await bench.clean();
});

interface Tab {
  readonly text: Y.Text;
  readonly provider: WebsocketProvider;
  /** Names that it sees, its own included. */
  readonly people: () => string;
}

function open(url: string, room: string, name = "somebody"): Tab {
  const doc = new Y.Doc();
  const provider = new WebsocketProvider(url, room, doc, {
    WebSocketPolyfill: WebSocket as unknown as typeof globalThis.WebSocket,
    disableBc: true,
    maxBackoffTime: 200,
  });
  provider.awareness.setLocalStateField("name", name);
  toEnd.push(() => {
    provider.destroy();
    doc.destroy();
  });
  const people = (): string =>
    [...provider.awareness.getStates().values()]
      .map((state) => String(state["name"]))
      .toSorted((one, other) => one.localeCompare(other))
      .join(" ");
  return { text: doc.getText("t"), provider, people };
}

async function start(options: Partial<BridgeOptions> = {}): Promise<Bridge> {
  const bridge = new Bridge({
    folder: data,
    server: { kind: "y-websocket", url: old.url },
    rooms: [],
    changed: () => {},
    ...options,
  });
  toEnd.push(() => bridge.close());
  await bridge.start();
  return bridge;
}

async function until(condition: () => boolean): Promise<void> {
  await eventually(async () => condition(), Boolean);
}

function here(): string {
  return peer.url ?? "";
}

test("[BRI1, BRI2, BRI3] tabs on both sides see each other's text and cursors, through restarts of the old server", async () => {
  const tabs = ["a", "b"].map((name) => open(old.url, "notes/today", name));
  tabs[0]!.text.insert(0, "before ");
  const bridge = await start();
  tabs.push(...["c", "d"].map((name) => open(here(), "notes/today", name)));
  const write = (): void => tabs.forEach(({ text }, index) => text.insert(text.length, `${index}`));
  const areEqual = (length: number): boolean =>
    tabs.every(({ text }) => text.length === length && text.toString() === tabs[0]!.text.toString());
  // While it is still connecting.
  write();
  await until(() => areEqual(11));
  await until(() => tabs.every(({ people }) => people() === "a b c d"));
  await old.stop();
  write();
  await old.start();
  await until(() => areEqual(15));
  await until(() => bridge.report().equal === 1);
  expect(bridge.report()).toMatchObject({ documents: 1, waiting: 0, failed: [], trouble: null, mayEnd: false });
  expect(bridge.report().came).toBeGreaterThan(0);
  expect(bridge.report().went).toBeGreaterThan(0);
});

/** What an editor does with a document that it finds empty. */
function fillTemplate({ provider, text }: Tab): Promise<void> {
  return new Promise((resolve) => {
    provider.once("sync", () => {
      if (text.length === 0) text.insert(0, "template");
      resolve();
    });
  });
}

test("[BRI4] a template is filled in once, however slowly the old server loads", async () => {
  const stored = new Y.Doc();
  stored.getText("t").insert(0, "written long ago");
  old.stored.set("slow", Y.encodeStateAsUpdate(stored));
  old.loadMs = 300;
  toEnd.push(() => (old.loadMs = 0));
  const bridge = await start();
  const [slow, fresh] = [open(here(), "slow"), open(here(), "fresh")];
  await Promise.all([slow, fresh].map(fillTemplate));
  expect(slow.text.toString()).toBe("written long ago");
  expect(fresh.text.toString()).toBe("template");
  await until(() => bridge.report().equal === 2);
});

test("[BRI3, BRI4] a restarted peer waits for its bridge, and receives the edits made while it was down", async () => {
  const there = open(old.url, "restarted");
  there.text.insert(0, "one ");
  const bridge = await start({ rooms: ["restarted"] });
  await until(() => bridge.report().equal === 1);
  const unknown = open(old.url, "unknown here");
  unknown.text.insert(0, "not a template");
  const url = new URL(here());
  await peer.close();
  there.text.insert(4, "two");
  peer = await createPeer({ data, listen: url.host });
  // Before the bridge is back.
  const early = open(here(), "unknown here");
  await fillTemplate(early);
  expect(early.text.toString()).toBe("not a template");
  await until(() => bridge.report().equal === 2);
  expect((await peer.show("restarted"))?.roots["t"]?.value).toBe("one two");
  // Once it has ended, nobody waits.
  await bridge.close();
  const late = open(here(), "late");
  await fillTemplate(late);
  expect(late.text.toString()).toBe("template");
});

test("[BRI5] a document that is two there stops, and no other; none is deleted while the bridge lasts", async () => {
  const bridge = await start({ rooms: ["a/b", "a%2Fb", "alone", "long".repeat(1_000)] });
  await until(() => bridge.report().waiting === 0);
  expect(bridge.report()).toMatchObject({ equal: 1, trouble: null });
  expect(bridge.report().failed).toEqual([
    { name: "a/b", reason: expect.stringContaining('"a/b" and "a%2Fb" are different documents on the other server') },
    { name: "long".repeat(1_000), reason: expect.stringContaining("bytes") },
  ]);
  await expect(peer.delete("alone")).rejects.toMatchObject({ code: "YARROW_DOCUMENT_BRIDGED" });
  await bridge.close();
  expect(await peer.delete("alone")).toBe(false);
});

test("[BRI8] URL syntax in a name does not lead to another document", async () => {
  open(old.url, "secret").text.insert(0, "not for all");
  const bridge = await start();
  for (const path of [
    "/mine/../secret",
    "/mine/..\\secret",
    "/mine/x/%2e%2e/%2E./secret",
    "/secret#mine",
    "/sec%09ret",
  ]) {
    // As it is written: a browser would resolve it.
    const client = new WebSocket(here(), { finishRequest: (request) => Object.assign(request, { path }).end() });
    toEnd.push(() => client.terminate());
    await once(client, "open");
    client.send(Uint8Array.of(0, 0, 1, 0));
  }
  await expect.poll(() => bridge.report()).toMatchObject({ documents: 5, waiting: 0 });
  expect(bridge.report()).toMatchObject({ equal: 2, came: 0 });
  expect(bridge.report().failed.map(({ reason }) => reason)).toEqual(
    Array(3).fill(expect.stringContaining("a different document")),
  );
});

test("[BRI8] a truncated frame from the other server is reported as its error", async () => {
  const other = new WebSocketServer({ host: "127.0.0.1", port: 0 });
  toEnd.push(() => other.close());
  other.on("connection", (socket) => socket.send(Buffer.from("\x03cut\0")));
  await once(other, "listening");
  const bridge = await start({
    server: { kind: "hocuspocus", url: `ws://127.0.0.1:${other.address().port}` },
    rooms: ["cut"],
  });
  await expect.poll(() => bridge.report().trouble).toContain("invalid Yjs message");
});

test("[BRI5] a document deleted on this side is not brought back", async () => {
  const there = open(old.url, "deleted");
  there.text.insert(0, "gone");
  const first = await start({ rooms: ["deleted"] });
  await until(() => first.report().equal === 1);
  await first.close();
  await peer.delete("deleted");
  const second = await start({ rooms: ["deleted"] });
  await until(() => second.report().failed.length === 1);
  expect(second.report().failed[0]?.reason).toContain("deleted");
  expect(peer.documents({ prefix: "deleted" })).toEqual([]);
});

test("[BRI6] more documents than may be connected at once take turns, and those in use go first", async () => {
  const rooms = ["one", "two", "three"];
  for (const room of rooms) open(old.url, room).text.insert(0, room);
  const bridge = await start({ rooms, documentsMax: 1 });
  await until(() => rooms.every((name) => peer.documents({ prefix: name }).length === 1));
  const used = open(here(), "used");
  await fillTemplate(used);
  await until(() => bridge.report().equal === 4);
  for (const name of rooms) expect((await peer.show(name))?.roots["t"]?.value).toBe(name);
  expect(bridge.report()).toMatchObject({ documents: 4, came: 3, went: 1 });
});

test("[BRI338] at its end, it releases waiting clients and compares the documents that wait for their turn", async () => {
  const rooms = ["first", "second"];
  const [first] = rooms.map((room) => open(old.url, room));
  first.text.insert(0, "early");
  const bridge = await start({ rooms, documentsMax: 1 });
  await until(() => bridge.report().equal === 2);
  first.text.insert(5, " late");
  await until(() => Buffer.from(old.stored.get("first")).includes("late"));
  bridge.beginToEnd();
  expect(bridge.report()).toMatchObject({ equal: 1, waiting: 1 });
  // The bridge no longer takes this document on, so only a release admits its client.
  const arriving = open(here(), "arriving");
  await until(() => arriving.provider.synced && !bridge.isComparing);
  expect(bridge.report()).toMatchObject({ documents: 2, equal: 2 });
  expect((await peer.show("first"))?.roots["t"]?.value).toBe("early late");
});

test("[BRI338] a second signal ends the comparison with a failure, and the peer does not wait for the bridge", async () => {
  const names = Array.from({ length: 400 }, (_, index) => `many-${index}`);
  const running = await bench.start(["bridge", old.url, ...names, "--data", data]);
  running.child.kill("SIGINT");
  await running.until(() => running.stderr.includes("comparing documents"));
  expect(await running.end("SIGINT")).toBe(1);
  expect(running.stderr).toContain("stopped before all documents were compared");
  await until(() => !existsSync(join(data, "bridge")));
});

test("[BRI1, BRI7] the other server's stored documents stay in sync, even if a user never stops typing", async () => {
  const busy = open(old.url, "busy here");
  const typing = setInterval(() => busy.text.insert(0, "x"), 100);
  toEnd.push(() => clearInterval(typing));
  const bridge = await start({ stored: [{ name: "busy here", storedName: "busy%20here" }] });
  await until(() => bridge.report().equal === 1);
  const length = busy.text.length;
  await eventually(
    async () => (await peer.show("busy here"))?.roots["t"]?.value,
    (text) => String(text).length > length,
  );
  expect(bridge.report()).toMatchObject({ documents: 1, equal: 1, waiting: 0, mayEnd: false });
});

test("[BRI1, BRI2, BRI4] the same with Hocuspocus, which wants a token and has names as they are", async () => {
  const stored = new Y.Doc();
  stored.getText("t").insert(0, "old ");
  const other = new Server({
    quiet: true,
    stopOnSignals: false,
    address: "127.0.0.1",
    onAuthenticate: async ({ token }) => {
      // An error with a text would be printed.
      if (token !== "key") throw new Error("");
    },
    onLoadDocument: async ({ document, documentName }) => {
      if (documentName === "a%2Fb") Y.applyUpdate(document, Y.encodeStateAsUpdate(stored));
    },
  });
  await other.listen(0);
  toEnd.push(() => other.destroy());
  const join = (url: string, name: string): HocuspocusProvider => {
    const options = { url, token: "key", name, document: new Y.Doc(), WebSocketPolyfill: ProviderSocket };
    const provider = new HocuspocusProvider(options);
    provider.awareness?.setLocalStateField("name", name);
    toEnd.push(() => provider.destroy());
    return provider;
  };
  const url = `ws://127.0.0.1:${other.address.port}`;
  const refused = await start({ server: { kind: "hocuspocus", url }, rooms: ["a%2Fb"] });
  await until(() => refused.report().trouble?.includes("token rejected") === true);
  await refused.close();
  const bridge = await start({ server: { kind: "hocuspocus", url: `${url}/?token=key` } });
  const [there, late] = [join(url, "a%2Fb"), join(`${here()}/collaboration`, "a%2Fb")];
  const texts = [there, late].map(({ document }) => document.getText("t"));
  await until(() => texts.every((text) => text.toString() === "old "));
  texts.forEach((text) => text.insert(text.length, "new "));
  await until(() => texts.every((text) => text.toString() === "old new new "));
  await until(() => [there, late].every(({ awareness }) => awareness?.getStates().size === 2));
  await until(() => bridge.report().equal === 1);
  expect(bridge.report()).toMatchObject({ documents: 1, came: 2, went: 1, failed: [] });
});

test("[BRI1, BRI7] the command reports its progress, and exits on Ctrl-C", async () => {
  open(old.url, "told").text.insert(0, "text");
  const said = say(["bridge", old.url, "told", "--data", data, "--json"]);
  await until(() => peer.documents({ prefix: "told" }).length === 1);
  await eventually(
    async () => process.listenerCount("SIGINT"),
    (listeners) => listeners > 0,
  );
  process.emit("SIGINT");
  const { code, stdout } = await said;
  const lines = stdout
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as object);
  expect(lines.at(-1)).toMatchObject({ documents: 1, failed: [], came: 1, went: 0, trouble: null, mayEnd: false });
  expect([0, 3]).toContain(code);
  const follower = join(bench.folder, "follower");
  await using _ = await createPeer({ data: follower, role: "follower" });
  const refused = await say(["bridge", old.url, "--data", follower]);
  expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining("this peer is a follower") });
  expect(await say(["bridge", "http://127.0.0.1:1", "--data", data])).toMatchObject({ code: 2 });
});
