/** What browsers, health checks and embedders see of a peer that is yet to be filled. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import type { Peer } from "../../src/api/peer.ts";
import type { LogLine } from "../../src/base/monitoring/log.ts";
import { NOWHERE, put, start, statusOf } from "../deploys/instances.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { connectClient, RELEASES } from "../stock-client.ts";
import type { Release } from "../stock-client.ts";

async function write(peer: Peer, name: string, text: string): Promise<void> {
  await using note = await peer.open(name);
  note.doc.getText("body").insert(0, text);
  await note.saved();
}

async function readiness(peer: Peer): Promise<readonly [number, unknown]> {
  const answer = await fetch(`${peer.url!.replace("ws", "http")}/readyz`);
  return [answer.status, await answer.json()];
}

it("[FIL5] browsers and health checks wait for the initial sync; every stock provider is then admitted", async () => {
  const full = await startPeer({ cluster: "c" });
  await write(full, "handbook", "Chapter 1");
  await full.pauseLinks(true);
  const peer = await startPeer({ cluster: "c", peers: [full.url!] });
  expect(peer.status()).toMatchObject({ state: "joining", filling: "searching" });
  expect(await readiness(peer)).toEqual([503, { status: "joining" }]);

  const clients = (Object.keys(RELEASES) as Release[]).map((release) => connectClient(peer.url!, "handbook", release));
  /** What each showed when it first said that it was synced. */
  const first = clients.map(
    ({ provider, text }) =>
      new Promise((resolve) => {
        provider.on("sync", (synced: never) => {
          if (synced) resolve(text.toString());
        });
      }),
  );
  await until(() => clients.every(({ provider }) => provider.wsconnected));
  expect(clients.map(({ provider }) => provider.synced)).toEqual([false, false, false, false]);
  await full.pauseLinks(false);
  expect(await Promise.all(first)).toEqual(Array.from({ length: 4 }, () => "Chapter 1"));
  // Only who had to wait for long was told to come again.
  for (const { closes } of clients) expect(closes.filter((code) => code !== 1013)).toEqual([]);
  expect(peer.status()).toMatchObject({ state: "ready", filling: undefined });
  expect(await readiness(peer)).toEqual([200, { status: "ready" }]);
});

it("[FIL5] a peer without peer addresses, and a folder with earlier data, never wait", async () => {
  const data = temporaryFolder();
  const alone = await startPeer({ data });
  expect(alone.status().state).toBe("ready");
  await alone.close();
  const told = await startPeer({ data, peers: ["ws://127.0.0.1:9"] });
  expect(told.status()).toMatchObject({ state: "ready", filling: undefined });
});

describe("[FIL10] a peer in its initial sync says of no document that it is absent", () => {
  const TEXT = { format: "text" } as const;

  async function startCutOff() {
    const old = await start();
    await old.write("invoice", "For Ann.", TEXT);
    await put(old, "settings", { currency: "SEK" });
    await old.pauseLinks(true);
    return { old, peer: await start([old]) };
  }

  it("answers HTTP requests for documents with 503", async () => {
    const { old, peer } = await startCutOff();
    const paths = ["/documents/invoice", "/documents", "/records", "/history/invoice", "/status"];
    const statuses = () => Promise.all(paths.map((path) => statusOf(peer, path)));
    expect(await statuses()).toEqual([503, 503, 503, 503, 200]);
    await old.pauseLinks(false);
    await peer.ready();
    expect(await statuses()).toEqual([200, 200, 200, 200, 200]);
  });

  it("holds back reads and conditional writes, but not plain writes", async () => {
    const { old, peer } = await startCutOff();
    const template = new Y.Doc();
    template.getText("body").insert(0, "Welcome");
    const calls = {
      record: peer.record("settings").then(({ value }) => value),
      records: Array.fromAsync(peer.records({ prefix: "settings" })).then(({ length }) => length),
      open: peer.open("invoice").then(({ doc }) => doc.share.size),
      seed: peer.seed("invoice", template),
      create: peer.write("invoice", "For Bob.", { ...TEXT, expects: "" }).catch(({ code }) => code),
    };
    expect(() => peer.documents()).toThrow("initial sync");
    await put(peer, "report");
    await old.pauseLinks(false);
    const results = await Promise.all(Object.entries(calls).map(async ([key, call]) => [key, await call]));
    expect(Object.fromEntries(results)).toEqual({
      record: { currency: "SEK" },
      records: 1,
      open: 1,
      seed: false,
      create: "YARROW_DOCUMENT_CHANGED",
    });
  });

  it("keeps a plain write behind a waiting write of the same name", async () => {
    const { old, peer } = await startCutOff();
    const calls = [peer.delete("invoice"), peer.write("invoice", "For Bob.", TEXT)];
    await old.pauseLinks(false);
    await Promise.all(calls);
    expect((await peer.read("invoice", TEXT)).content).toBe("For Bob.");
  });

  it("ends a wait without progress, although the peer keeps writing, and says what to do", async () => {
    const peer = await start([NOWHERE], { limits: { fillCallMs: 200 } });
    let failure;
    void peer.write("invoice", "For Bob.", { ...TEXT, expects: "" }).catch((error) => (failure = error));
    await until(async () => {
      await put(peer, "counter", { at: performance.now() });
      return failure !== undefined;
    });
    expect(failure).toMatchObject({
      code: "YARROW_TIMEOUT",
      message: expect.stringContaining(`initial sync (${NOWHERE}`),
      hint: expect.stringMatching(/listen first.*yarrow link skip-sync/),
    });
    await peer.skipInitialSync();
    expect(await peer.show("invoice")).toBeUndefined();
  });

  it("ends a wait with the call's signal or timeout, or with the peer", async () => {
    const peer = await start([NOWHERE]);
    await expect(peer.open("a", { signal: AbortSignal.abort("enough") })).rejects.toBe("enough");
    await expect(peer.search("a", { timeoutMs: 1 })).rejects.toMatchObject({ code: "YARROW_TIMEOUT" });
    const calls = Promise.allSettled([peer.record("a"), peer.at(Date.now()).documents()]);
    await peer.close();
    expect((await calls).map(({ reason }) => reason?.code)).toEqual(["YARROW_PEER_CLOSED", "YARROW_PEER_CLOSED"]);
  });
});

describe("[FIL4] a peer that reaches no other", () => {
  it.each([{}, { catchUp: true }, { ephemeral: { timeoutMs: 1 } }, { spaces: { shop: {} } }])(
    "names the command in its log, and serves once the sync is skipped (%o)",
    async (options) => {
      const lines: LogLine[] = [];
      const peer = await start([NOWHERE], { ...options, limits: { fillAloneMs: 50 }, log: (line) => lines.push(line) });
      const reading = peer.record("shop/settings");
      await until(() => lines.some(({ message }) => message.includes("yarrow link skip-sync")));
      expect(await statusOf(peer, "/documents/shop/settings")).toBe(503);
      await peer.skipInitialSync();
      expect(await reading).toBeUndefined();
      expect([await statusOf(peer, "/readyz"), await statusOf(peer, "/documents/shop/settings")]).toEqual([200, 404]);
    },
  );

  it("cannot skip the sync without knowing its cluster", async () => {
    const peer = await startPeer({ peers: [NOWHERE] });
    await expect(peer.skipInitialSync()).rejects.toMatchObject({ hint: expect.stringContaining("--cluster") });
  });

  it("starts a cluster if it lists only its own address", async () => {
    const peer = await startPeer({ peers: [NOWHERE], advertise: [NOWHERE] });
    await peer.ready();
    expect(peer.documents()).toEqual([]);
  });

  it("serves after a restart without peers, and does not wait again with them", async () => {
    const first = await start([NOWHERE]);
    await first.close();
    const alone = await start([], { data: first.data });
    expect(alone.documents()).toEqual([]);
    await alone.close();
    expect((await start([NOWHERE], { data: first.data })).status()).toMatchObject({ state: "ready", unsynced: true });
  });

  it("waits with a space that is added after its sync too, and stays ready meanwhile", async () => {
    const old = await start([], { spaces: { shop: {} } });
    const lines: LogLine[] = [];
    const options = { limits: { fillAloneMs: 50, fillStuckMs: 50 }, log: (line) => lines.push(line) };
    const peer = await start([old], { spaces: { shop: {} }, ...options });
    await peer.ready();
    await peer.setSpaces({ shop: {}, wiki: { peers: [old.url, NOWHERE] } });
    await until(() => lines.some(({ message, fields }) => fields.space === "wiki" && message.includes("skip-sync")));
    expect([await statusOf(peer, "/readyz"), await statusOf(peer, "/documents/wiki/home")]).toEqual([200, 503]);
    expect(() => peer.documents()).toThrow(expect.objectContaining({ code: "YARROW_PEER_BUSY" }));
    expect(peer.status().problems).toContainEqual(
      expect.objectContaining({ part: "space", detail: expect.stringContaining("link skip-sync") }),
    );
    await peer.skipInitialSync();
    expect(await statusOf(peer, "/documents/wiki/home")).toBe(404);
  });

  it("starts an added space once each address has said that it lacks it", async () => {
    const old = await start([], { spaces: { shop: {} } });
    const peer = await start([old], { spaces: { shop: {} }, limits: { fillAloneMs: 600_000 } });
    await peer.ready();
    await peer.setSpaces({ shop: {}, wiki: {} });
    await until(() => peer.space("wiki").status().state === "ready");
    expect(await statusOf(peer, "/documents/wiki/home")).toBe(404);
  });

  it("does not take a space whose first sync a restart has interrupted for an added one", async () => {
    const old = await start([], { spaces: { shop: {} } });
    const spaces = { shop: {}, wiki: { peers: [NOWHERE] } };
    const first = await start([old], { spaces });
    await first.space("shop").ready();
    await first.close();
    const again = await start([old], { spaces, data: first.data });
    expect(await statusOf(again, "/documents/wiki/home")).toBe(503);
  });
});
