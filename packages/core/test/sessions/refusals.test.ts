/** Unmodified providers under a validation rule. */
import { HocuspocusProvider as Provider4 } from "@hocuspocus/provider";
import { HocuspocusProvider as Provider2 } from "hocuspocus-provider-2";
import { HocuspocusProvider as Provider3 } from "hocuspocus-provider-3";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { sweep } from "@yarrow/testing/rounds";
import { settle, startPeer, until } from "../peers.ts";
import { ProviderSocket } from "../provider-socket.ts";
import { RELEASES, connectSynced } from "../stock-client.ts";

const PROVIDERS = { 2: Provider2, 3: Provider3, 4: Provider4 };
const REASON = 'The <b>"total"</b> is négative';
const validate = { order: ({ after }) => (after?.data?.total < 0 ? REASON : undefined) };
const stored = async (peer) => (await peer.show("order"))?.roots.data?.value;

async function correct(peer, data) {
  data.set("note", "meanwhile");
  await peer.write("order", { by: "backend" }, { format: "merge-patch" });
  await until(() => data.has("by"));
  expect(await stored(peer)).toEqual({ total: 1, by: "backend" });
  data.set("total", 2);
}

it.each(sweep(Object.keys(RELEASES)))(
  "[RULE11] y-websocket %s gets one denial, and is saved after a correction",
  async (release) => {
    const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());
    const peer = await startPeer({ validate });
    const { doc, closes } = await connectSynced(peer.url, "order", release);
    const data = doc.getMap("data");
    for (const total of [1, -1]) data.set("total", total);
    await until(() => warn.mock.calls.length > 0);
    await correct(peer, data);
    await expect.poll(() => stored(peer)).toEqual({ total: 2, by: "backend", note: "meanwhile" });
    expect([warn.mock.calls, closes]).toEqual([[[expect.stringContaining(REASON)]], []]);
  },
);

it.each(sweep([4, 3, 2]))(
  "[RULE11] Hocuspocus provider %i gets the reason, and is unsynced until a correction",
  async (release) => {
    const peer = await startPeer({ validate });
    const told = [];
    const provider = new PROVIDERS[release]({
      WebSocketPolyfill: ProviderSocket,
      broadcast: false,
      url: peer.url,
      name: "order",
      document: new Y.Doc(),
      onStateless: ({ payload }) => told.push(JSON.parse(payload)),
      onAuthenticationFailed: ({ reason }) => told.push(reason),
      onClose: ({ event }) => told.push(event.code),
    });
    onTestFinished(() => {
      provider.destroy();
      provider.configuration.websocketProvider.destroy();
    });
    await until(() => provider.synced);
    const data = provider.document.getMap("data");
    for (const total of [1, -1]) data.set("total", total);
    await until(() => told.length > 0);
    expect(provider.hasUnsyncedChanges).toBe(true);
    await correct(peer, data);
    await until(() => !provider.hasUnsyncedChanges);
    expect(await stored(peer)).toEqual({ total: 2, by: "backend", note: "meanwhile" });
    expect(told).toEqual([{ code: "YARROW_WRITE_REFUSED", reason: REASON }]);
  },
);

it("[RULE11] a client=yarrow page that has not asked for refusals gets neither a denial nor a new message", async () => {
  const rule = vi.fn<typeof validate.order>(validate.order);
  const peer = await startPeer({ validate: { order: rule } });
  const { doc, provider, closes } = await connectSynced(peer.url, "order?client=yarrow");
  const types = new Set();
  provider.ws.on("message", (bytes) => types.add(new Uint8Array(bytes)[0]));
  for (const total of [1, -1]) doc.getMap("data").set("total", total);
  await until(() => rule.mock.results.filter(({ value }) => value).length >= 2);
  await correct(peer, doc.getMap("data"));
  await expect.poll(() => stored(peer)).toMatchObject({ total: 2, note: "meanwhile" });
  expect([[...types].filter((type) => type > 1), closes]).toEqual([[], []]);
});

it.each([
  ["a value that loses", (data) => data.set("note", "ann"), { note: "bob" }, 1],
  ["an object that loses", (data) => data.set("note", "ann"), { note: { text: "bob" } }, 1],
  ["a field of a removed object", (data) => data.delete("line"), { line: { note: "bob" } }, 1],
  ["nothing for another field", (data) => data.delete("line"), { note: "bob" }, 0],
])("[RULE16] after a refused tab has merged another user's edit, the peer lists %s", async (_, edit, patch, count) => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const peer = await startPeer({ validate });
  const other = await startPeer({ peers: [peer.url] });
  await peer.writeRecords([{ name: "order", value: { total: 1, note: "", line: { count: 1 } } }]);
  const { doc } = await connectSynced(peer.url, "order");
  const { clientID } = doc;
  onTestFinished(() => void (doc.clientID = clientID));
  // The highest id wins.
  doc.clientID = Number.MAX_SAFE_INTEGER;
  const data = doc.getMap("data");
  data.set("total", -1);
  await until(() => warn.mock.calls.length > 0);
  edit(data);
  await peer.writeRecords([{ name: "order", value: { ...patch, seen: "bob" } }]);
  await until(() => data.has("seen"));
  data.set("seen", "replaced on purpose");
  data.set("total", 2);
  await expect.poll(() => stored(other)).toEqual(data.toJSON());
  await settle(peer, other);
  const listed = (await other.conflicts()).map((conflict) => JSON.stringify(conflict));
  expect(listed).toEqual(Array(count).fill(expect.stringContaining("bob")));
  expect(listed.join()).not.toContain('"seen"');
});

describe("a refused tab that has removed an object", () => {
  const ORDER = { total: 1, line: { count: 1 }, unchanged: { count: 1 } };
  const addNote = (peer) => peer.writeRecords([{ name: "order", value: { line: { note: "bob" }, seen: "bob" } }]);
  const paths = async (peer) => (await peer.conflicts()).map(({ path }) => path.join("/")).sort();

  async function start(rule = validate.order) {
    const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());
    const peer = await startPeer({ validate: { order: rule } });
    await peer.writeRecords([{ name: "order", value: ORDER }]);
    const tab = await connectSynced(peer.url, "order");
    const refusals = (count) => until(() => warn.mock.calls.length >= count);
    return { peer, ...tab, data: tab.doc.getMap("data"), refusals };
  }

  it.each(["before", "after"])(
    "[RULE17] leaves a conflict for an addition to it, if it is corrected %s it reconnects",
    async (when) => {
      const { peer, doc, provider, data, refusals } = await start();
      data.set("total", -1);
      await refusals(1);
      for (const key of ["line", "unchanged"]) data.delete(key);
      await addNote(peer);
      await until(() => data.has("seen"));
      provider.destroy();
      if (when === "before") data.set("total", 2);
      await connectSynced(peer.url, "order", undefined, doc);
      if (when === "after") await refusals(2).then(() => data.set("total", 2));
      await expect.poll(() => stored(peer)).toEqual({ total: 2, seen: "bob" });
      expect(await paths(peer)).toEqual(["line/note"]);
      await peer.restoreConflict("order", (await peer.conflicts())[0].id);
      expect((await stored(peer)).line).toEqual({ count: 1, note: "bob" });
    },
  );

  it("[RULE17] is recognized by a refused edit that only deletes", async () => {
    let isOpen = false;
    const { peer, doc, provider, data, refusals } = await start(({ after }) =>
      isOpen || after.data.line ? undefined : REASON,
    );
    data.delete("line");
    await refusals(1);
    await addNote(peer);
    await until(() => data.has("seen"));
    provider.destroy();
    isOpen = true;
    await connectSynced(peer.url, "order", undefined, doc);
    await expect.poll(() => stored(peer)).not.toHaveProperty("line");
    expect(await paths(peer)).toEqual(["line/note"]);
  });

  it("[RULE17] leaves a conflict at another peer that refuses it too", async () => {
    const { peer, doc, provider, data, refusals } = await start();
    const other = await startPeer({ validate, peers: [peer.url] });
    data.set("total", -1);
    await refusals(1);
    data.delete("line");
    await addNote(peer);
    await until(() => data.has("seen"));
    provider.destroy();
    await settle(peer, other);
    await connectSynced(other.url, "order", undefined, doc);
    await refusals(2);
    data.set("total", 2);
    await expect.poll(() => stored(peer)).not.toHaveProperty("line");
    await settle(peer, other);
    expect(await paths(peer)).toEqual(["line/count", "line/note"]);
  });

  it("[RULE16] leaves a conflict for an addition that was on its way to it", async () => {
    const { peer, doc, provider, data, refusals } = await start();
    provider.ws.pause();
    await addNote(peer);
    doc.transact(() => [data.delete("line"), data.set("total", -1)]);
    provider.ws.resume();
    await refusals(1);
    await until(() => data.has("seen"));
    data.set("total", 2);
    await expect.poll(() => stored(peer)).not.toHaveProperty("line");
    expect(await paths(peer)).toEqual(["line/note"]);
  });

  it("[RULE17] does not make a conflict of a valid removal, by itself later or by another tab", async () => {
    const { peer, doc, provider, data, refusals } = await start();
    data.set("total", -1);
    await refusals(1);
    await addNote(peer);
    const second = await connectSynced(peer.url, "order");
    second.provider.destroy();
    second.doc.getMap("data").delete("line");
    await connectSynced(peer.url, "order", undefined, second.doc);
    await until(() => !data.has("line"));
    data.set("total", 2);
    await peer.writeRecords([{ name: "order", value: { unchanged: { note: "bob" } } }]);
    await expect.poll(() => stored(peer)).toHaveProperty("total", 2);
    await until(() => data.get("unchanged").has("note"));
    provider.destroy();
    data.delete("unchanged");
    await connectSynced(peer.url, "order", undefined, doc);
    await expect.poll(() => stored(peer)).toEqual({ total: 2, seen: "bob" });
    expect(await paths(peer)).toEqual([]);
  });
});
