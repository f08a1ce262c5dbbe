/** What travels between a device and a peer: joined edits, short writes, differences, and the first sync. */
import { describe, expect, it, vi } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { JSON_VALUES_MAX } from "@yarrow/core/src/base/limits.ts";
import { Wire } from "../clients.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { rootsEqual, startLine, startPeer, until } from "@yarrow/core/test/peers.ts";
import {
  authorize,
  base64,
  goOffline,
  intercept,
  loadPumps,
  openPumps,
  post,
  put,
  shown,
  stateOf,
  stored,
} from "./collections.ts";

useIndexedDb();

const LARGE = { manual: "x".repeat(50_000) };

/** Returns the function that gives the bytes in both directions since now. */
function meter(wire: Wire): () => number {
  let total = 0;
  wire.allow = (bytes) => ((total += bytes), bytes);
  return () => total;
}

describe("values that were replaced on the device", () => {
  /** Returns the function that waits for the last value, and gives all that a reader has received. */
  async function watch(peer) {
    const { client } = openPumps([peer], { token: "guest" });
    const document = client.open("pumps/1", { doc: new Y.Doc({ gc: false }) });
    await until(() => document.state.loaded);
    return async () => {
      await until(() => document.doc.getMap("data").get("note") === "public");
      return Buffer.from(Y.encodeStateAsUpdate(document.doc)).toString();
    };
  }

  it("[COL17] reach no reader after reloads, and the other fields keep their author", async () => {
    const peer = await startPeer({ authorize });
    await put(peer, "pumps/1", { a: 1 });
    const [received, offline] = [await watch(peer), crypto.randomUUID()];
    const { client, pumps, wire } = await goOffline(peer, { offline });
    await pumps.patch("pumps/1", { note: "secret", b: 2 });
    client.close();
    await openPumps([wire], { offline }).pumps.patch("pumps/1", { note: "public" });
    wire.mode = "up";
    expect(await received()).not.toContain("secret");
    expect(await stored(peer, "pumps/1")).toEqual({ a: 1, b: 2, note: "public" });
    expect(JSON.stringify(await peer.history("pumps/1"))).toContain('"ann"');
  });

  it("[COL17] reach no reader if a client sends them as separate writes", async () => {
    const peer = await startPeer({ authorize });
    await put(peer, "pumps/1", { a: 1 });
    const received = await watch(peer);
    const [doc, writes] = [new Y.Doc(), []];
    Y.applyUpdate(doc, (await peer.show("pumps/1")).update);
    for (const note of ["secret", "public"]) {
      const write = { name: "pumps/1", incarnation: 1, base: base64(Y.encodeStateAsUpdate(doc)) };
      doc.once("update", (update) => writes.push({ ...write, update: base64(update) }));
      doc.getMap("data").set("note", note);
    }
    const { results } = await (await post(peer, "/documents?prefix=pumps/", { writes })).json();
    expect(results).toEqual([{ outcome: "saved" }, { outcome: "saved" }]);
    expect(await received()).not.toContain("secret");
  });

  it("[COL17] are not sent, so offline typing costs only its text", async () => {
    const peer = await startPeer({ authorize });
    const { pumps, wire, reconnect } = await goOffline(peer);
    for (let length = 1; length <= 300; length++) await pumps.patch("pumps/1", { note: "x".repeat(length) });
    const bytes = meter(wire);
    await reconnect();
    expect(bytes()).toBeLessThan(10_000);
    expect(await stored(peer, "pumps/1")).toEqual({ note: "x".repeat(300) });
  });
});

describe("large records", () => {
  it(
    "[COL18] travel as differences between two writers and a reader, however many have written before",
    LONG,
    async () => {
      const peer = await startPeer({ authorize });
      const movements = Array.from({ length: 1_000 }, () => stateOf({ [crypto.randomUUID()]: -1 }));
      await peer.importUpdate("pumps/1", Y.mergeUpdates(movements));
      const wires = await Promise.all([0, 1, 2].map(() => Wire.to(peer)));
      const devices = await Promise.all(wires.map((wire) => loadPumps([wire])));
      const meters = wires.map(meter);
      for (let round = 0; round < 3; round++) {
        const sell = ({ pumps }, till) => pumps.patch("pumps/1", { [`${round}.${till}`]: -1, round }).then(pumps.saved);
        await Promise.all(devices.slice(0, 2).map(sell));
        const expected = await stored(peer, "pumps/1");
        for (const { pumps } of devices) await expect.poll(() => shown(pumps)[1]).toEqual(expected);
      }
      for (const bytes of meters) expect(bytes() / 6).toBeLessThan(4_000);
    },
  );

  it("[COL18] are sent whole where the peer needs the base", LONG, async () => {
    const [first, second] = await startLine(2, { authorize });
    const names = ["pumps/lagging", "pumps/renamed", "pumps/removed", "pumps/plain"];
    for (const name of names) await put(first, name, { ...LARGE, checks: { seal: "ok" } });
    await until(() => rootsEqual([first, second]));
    await second.pauseLinks(true);
    await put(first, "pumps/lagging", { checks: { seal: "worn" } });
    const [near, far] = [await Wire.to(first), await Wire.to(second)];
    far.cut();
    const { pumps } = await loadPumps([near, far]);
    near.cut();
    await second.rename("pumps/renamed", "pumps/new");
    await put(second, "pumps/removed", { checks: null });
    const withBase = new Set();
    let text = "";
    intercept(async (url, body, send) => {
      if (url.includes("/changes")) throw new TypeError("unreachable");
      text = (url.includes("upload=") ? text : "") + Buffer.from(body).toString();
      const response = await send();
      if (response.status !== 202) for (const { name, base } of JSON.parse(text).writes) if (base) withBase.add(name);
      return response;
    });
    for (const name of names) await pumps.patch(name, { checks: { seal: "failed" } });
    far.mode = "up";
    await pumps.saved();
    expect(withBase).toEqual(new Set(names.slice(0, 3)));
    for (const name of ["pumps/lagging", "pumps/new", "pumps/plain"])
      expect((await stored(second, name)).checks).toEqual({ seal: "failed" });
    expect(await second.conflicts()).toMatchObject([{ name: "pumps/removed", path: ["checks", "seal"] }]);
  });

  it("[COL7] [COL18] cannot be asked for outside the prefix, and their differences have no deleted content", async () => {
    const peer = await startPeer({ authorize });
    await put(peer, "pumps/1", LARGE);
    const ask = (name, known?) => post(peer, "/changes?prefix=pumps/", { wanted: [{ name, known }] });
    const read = async (known?) => JSON.parse((await (await ask("pumps/1", known)).text()).split("\n")[0]).records[0];
    const { digest } = await read();
    for (const note of ["secret", "public"]) await put(peer, "pumps/1", { note });
    const difference = Buffer.from((await read({ digest })).difference, "base64").toString();
    expect(["public", "secret", "xxx"].filter((word) => difference.includes(word))).toEqual(["public"]);
    expect(await read({ digest: "?".repeat(11), extent: { vector: "////", deletes: "" } })).toHaveProperty("state");
    for (const name of ["valves/1", "pumps/\0"]) expect((await ask(name)).status).toBe(400);
  });
});

it("[COL20] patches during the first sync are shown and stored, and apply to records that arrive later", async () => {
  const peer = await startPeer({ authorize });
  for (const name of ["pumps/1", "pumps/2"]) await put(peer, name, { old: true, checks: { seal: "ok", motor: "ok" } });
  // The line falls silent after the first record.
  intercept(async (url, _body, send) => {
    if (url.includes("/documents")) return new Promise(() => {});
    const line = JSON.parse((await (await send()).text()).split("\n")[0]);
    const first = Buffer.from(`${JSON.stringify({ ...line, records: line.records.slice(0, 1) })}\n`);
    return new Response(new ReadableStream({ start: (stream) => stream.enqueue(first) }));
  });
  const offline = crypto.randomUUID();
  const { client, pumps } = openPumps([peer], { offline });
  await until(() => pumps.state.records.length === 1);
  const [change, changed] = [{ checks: { seal: "failed" } }, { checks: { seal: "failed", motor: "ok" } }];
  for (const index of [1, 2, 3])
    for (const patch of [change, { old: null }]) await pumps.patch(`pumps/${index}`, patch);
  expect([pumps.state.loaded, shown(pumps)]).toEqual([false, { 1: changed, 2: change, 3: change }]);
  client.close();
  vi.unstubAllGlobals();

  const next = (await loadPumps([peer], { offline })).pumps;
  await next.saved();
  expect(shown(next)).toEqual({ 1: changed, 2: changed, 3: change });
  // Only the second record had values that the user has not seen.
  const listed = (await peer.conflicts()).map(({ name, value }) => `${name} ${JSON.stringify(value)}`);
  expect(listed.toSorted()).toEqual(['pumps/2 "ok"', "pumps/2 true"]);
});

it("[COL23] refuses a request with too many values before it parses them", async () => {
  const peer = await startPeer({ authorize });
  const refused = await post(peer, "/documents", { writes: Array.from({ length: JSON_VALUES_MAX }, () => ({})) });
  expect([refused.status, (await refused.json()).error]).toEqual([400, expect.stringContaining("JSON values")]);
  const writes = [{ name: "pumps/1", incarnation: 0, base: '\\",[{'.repeat(JSON_VALUES_MAX) }];
  expect((await post(peer, "/documents", { writes })).status).toBe(200);
});
