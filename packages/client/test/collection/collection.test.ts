/** Collections against real peers: reading, writing, failover, renames and deletions, and access. */
import { once } from "node:events";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { createApplicationKey } from "@yarrow/core/src/auth/application-key.ts";
import { signToken } from "@yarrow/core/src/auth/sign-token.ts";
import { authorizeByToken } from "@yarrow/core/src/auth/token-authorize.ts";
import { PUSH_RESPONSE_BYTES } from "../../src/wire/collection-limits.ts";
import { collection } from "../../src/collection.ts";
import { HELD_POLLS_MAX } from "../../src/wire/limits.ts";
import { Wire, startClient, useTransport } from "../clients.ts";
import { rootsEqual, startLine, startPeer, until } from "@yarrow/core/test/peers.ts";
import {
  authorize,
  fill,
  goOffline,
  keptValues,
  loadPumps,
  openPumps,
  post,
  put,
  shown,
  stateOf,
  stored,
} from "./collections.ts";

describe("reading", () => {
  it("[COL1] has every document under the prefix, sorted, and keeps unchanged records identical", LONG, async () => {
    const peer = await startPeer({ authorize });
    for (const name of ["pumps/b", "pumps/a", "pumps/c", "valves/a"]) await put(peer, name, { tags: [name] });
    await peer.write("pumps/text", "no data", { format: "text", root: "body" });
    const { pumps } = await loadPumps([peer]);
    expect(pumps.state).toMatchObject({ loaded: true, saved: true, storage: "off", error: undefined });
    const [first, ...others] = pumps.state.records;
    expect(others.map(({ name }) => name)).toEqual(["pumps/b", "pumps/c", "pumps/text"]);

    await peer.write("pumps/a", "another root", { format: "text", root: "body" });
    await peer.delete("pumps/text");
    await peer.rename("pumps/c", "pumps/aa");
    await put(peer, "pumps/b", { checks: { seal: "ok" } });
    await expect
      .poll(() => shown(pumps))
      .toEqual({
        a: { tags: ["pumps/a"] },
        aa: { tags: ["pumps/c"] },
        b: { tags: ["pumps/b"], checks: { seal: "ok" } },
      });
    expect(Object.keys(shown(pumps))).toEqual(["a", "aa", "b"]);
    expect(pumps.state.records[0]).toBe(first);
  });

  it("[COL1] reads other shared types, bytes and large documents as JSON", async () => {
    const peer = await startPeer({ authorize });
    const large = "x".repeat(100_000);
    await peer.importUpdate("pumps/1", stateOf({ note: new Y.Text("hi"), bytes: Uint8Array.of(1, 2), large }));
    await peer.write("pumps/2", [1, 2], { format: "json", root: "data" });
    const { pumps } = await loadPumps([peer]);
    expect(shown(pumps)).toEqual({ 1: { note: "hi", bytes: "AQI=", large }, 2: [1, 2] });
  });

  it("[COL1] cuts off a record that is nested too deeply, and shows the others", LONG, async () => {
    const peer = await startPeer({ authorize, query: false });
    const doc = new Y.Doc();
    doc.transact(() => {
      for (let depth = 0, map = doc.getMap("data"); depth < 10_000; depth++) map = map.set("in", new Y.Map());
    });
    await peer.importUpdate("pumps/deep", Y.encodeStateAsUpdate(doc));
    await put(peer, "pumps/flat", { a: 1 });
    const { pumps } = await loadPumps([peer]);
    expect(shown(pumps)).toMatchObject({ deep: { in: { in: {} } }, flat: { a: 1 } });
  });

  it("[COL2] behind a load balancer without affinity, compares once with each peer", LONG, async () => {
    const peers = await startLine(2, { authorize });
    const bodies: object[] = [];
    const balancer = createServer(async (request, response) => {
      const body = await json(request).catch(() => ({}));
      // The client's check whether this balancer holds responses back takes no turn.
      if (body.wanted) return void response.end(await (await post(peers[0], "/changes?prefix=pumps/", body)).text());
      // The peers get two requests in turn, so that each also gets the comparison that it asks for.
      const peer = peers[Math.floor((bodies.push(body) - 1) / 2) % 2];
      const answer = await post(peer, "/changes?prefix=pumps/", body).catch(() => Response.error());
      response.writeHead(answer.status || 502).end(await answer.text().catch(() => ""));
    });
    await once(balancer.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void balancer.close());
    const { client } = openPumps([{ url: `ws://127.0.0.1:${balancer.address().port}` }]);
    await until(() => bodies.length >= 8);
    expect(bodies.slice(0, 8).filter((body) => "digests" in body)).toHaveLength(2);
    client.close();
  });

  it("[COL1] in a page, follows more prefixes than it may hold requests open", LONG, async () => {
    const peer = await startPeer({ authorize });
    vi.stubGlobal("location", new URL("http://127.0.0.1"));
    const send = fetch;
    let [held, heldMax] = [0, 0];
    vi.stubGlobal("fetch", (url, init) => {
      if (!/waitMs=[1-9]/.test(url)) return send(url, init);
      heldMax = Math.max(heldMax, ++held);
      // The client aborts each request once it has read the response.
      init.signal.addEventListener("abort", () => held--);
      return send(url, init);
    });
    onTestFinished(() => void vi.unstubAllGlobals());
    const client = startClient({ peers: [peer.url], token: "ann" });
    const all = Array.from({ length: HELD_POLLS_MAX + 1 }, (_, cut) => collection(client, "pumps/".slice(0, 6 - cut)));
    await until(() => held >= HELD_POLLS_MAX && all.every(({ state }) => state.loaded));
    await put(peer, "pumps/1", { a: 1 });
    await until(() => all.every(({ state }) => state.records.length === 1));
    expect(heldMax).toBe(HELD_POLLS_MAX);
  });

  it("[COL2] at another peer, transfers what has changed and a digest per record", LONG, async () => {
    const [first, second] = await startLine(2, { authorize });
    await fill(first, 600, { text: "x".repeat(300) });
    const [near, far] = [await Wire.to(first), await Wire.to(second)];
    far.cut();
    const { pumps } = await loadPumps([near, far]);
    expect(pumps.state.records).toHaveLength(600);
    near.cut();
    await put(second, "pumps/7", { text: "changed" });
    await second.delete("pumps/8");
    await until(() => rootsEqual([first, second]));
    let bytes = 0;
    far.allow = (count) => ((bytes += count), count);
    far.mode = "up";
    await until(() => pumps.state.records.length === 599 && shown(pumps)[7].text === "changed");
    expect(bytes).toBeLessThan(600 * 50);
  });

  it("[COL3] keeps what a lagging peer lacks, sends it there, and does not undo a deletion", async () => {
    const [first, second] = await startLine(2, { authorize });
    for (const name of ["pumps/1", "pumps/gone"]) await put(first, name, { a: 1 });
    await until(() => rootsEqual([first, second]));
    await second.pauseLinks(true);
    const [near, far] = [await Wire.to(first), await Wire.to(second)];
    far.cut();
    const { pumps } = await loadPumps([near, far]);
    await Promise.all([pumps.patch("pumps/1", { b: 2 }), pumps.patch("pumps/2", { c: 3 }), pumps.delete("pumps/gone")]);
    await pumps.saved();
    await put(second, "pumps/1", { d: 4 });
    await first.close();
    far.mode = "up";
    await expect.poll(() => stored(second, "pumps/1")).toEqual({ a: 1, b: 2, d: 4 });
    await expect.poll(() => stored(second, "pumps/2")).toEqual({ c: 3 });
    expect(shown(pumps)).toEqual({ 1: { a: 1, b: 2, d: 4 }, 2: { c: 3 } });
  });

  it("[LIN13] brings a record to a lagging peer, where its edit follows a rename", async () => {
    const [first, second] = await startLine(2, { authorize });
    await put(first, "pumps/0", { a: 0 });
    await until(() => rootsEqual([first, second]));
    await second.pauseLinks(true);
    await put(first, "pumps/1", { a: 1 });
    const [near, far] = [await Wire.to(first), await Wire.to(second)];
    far.cut();
    const { pumps } = await loadPumps([near, far]);
    near.cut();
    far.mode = "up";
    await pumps.patch("pumps/1", { b: 2 });
    await pumps.saved();
    await first.rename("pumps/1", "pumps/new");
    await second.pauseLinks(false);
    await expect.poll(() => stored(first, "pumps/new")).toEqual({ a: 1, b: 2 });
    expect(await second.conflicts()).toEqual([]);
  });

  it("[COL4] names the routes that a proxy does not forward, and uses the next peer", async () => {
    const proxy = createServer((_, response) => response.writeHead(405).end('{"error":"method not allowed"}'));
    await once(proxy.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void proxy.close());
    const url = `ws://127.0.0.1:${proxy.address().port}`;
    const { pumps } = openPumps([{ url }]);
    await until(() => pumps.state.connection === "refused");
    expect(pumps.state.error).toMatchObject({ code: "invalid", message: expect.stringContaining("POST /changes") });
    await loadPumps([{ url }, await startPeer({ authorize })]);
  });

  it("[COL4] says first that a peer has no authentication, and how to turn it on", async () => {
    const { pumps } = openPumps([await startPeer()]);
    await until(() => pumps.state.connection === "refused");
    expect(pumps.state.error.message).toMatch(/^[^.{]* the peer has no authentication\. .*--auth/);
  });
});

describe("writing", () => {
  useTransport("http");

  it("[COL5] applies patches to the loaded records, as shared types, under the user's name", async () => {
    const peer = await startPeer({ authorize });
    await put(peer, "pumps/1", { checks: { seal: "ok", motor: "ok" }, old: true });
    await put(peer, "pumps/2", { a: 1 });
    const { pumps } = openPumps([peer]);
    void pumps.patch("pumps/1", { checks: { seal: "failed" }, old: null });
    void pumps.patch("pumps/3", { parts: [{ id: 1 }] });
    void pumps.patch("pumps/empty", {});
    void pumps.delete("pumps/2");
    expect(pumps.state.saved).toBe(false);
    await pumps.saved();
    const checks = { seal: "failed", motor: "ok" };
    expect(shown(pumps)).toEqual({ 1: { checks }, 3: { parts: [{ id: 1 }] }, empty: {} });
    expect(await stored(peer, "pumps/1")).toEqual({ checks });
    expect(peer.documents().map(({ name }) => name)).toEqual(["pumps/1", "pumps/3", "pumps/empty"]);
    await using created = await peer.open("pumps/3");
    expect(created.doc.getMap("data").get("parts").get(0)).toBeInstanceOf(Y.Map);
    for (const name of ["pumps/1", "pumps/3"]) expect(JSON.stringify(await peer.history(name))).toContain('"ann"');
    expect(await peer.conflicts()).toEqual([]);
  });

  it("[COL5] keeps the empty key", async () => {
    const peer = await startPeer({ authorize });
    const { pumps } = await loadPumps([peer]);
    await pumps.patch("pumps/1", { "": [], parts: [] }).then(pumps.saved);
    for (const value of [shown(pumps)[1], await stored(peer, "pumps/1")])
      expect(Object.keys(value).sort()).toEqual(["", "parts"]);
  });

  it("[COL19] is not affected by a page that reorders the records or changes a value", async () => {
    const peer = await startPeer({ authorize });
    for (const index of [1, 2, 3]) await put(peer, `pumps/${index}`, { checks: { seal: "ok" } });
    const { pumps } = await loadPumps([peer]);
    const [third, , first] = pumps.state.records.reverse();
    for (const { value } of [first, third]) value.checks.seal = "draft";
    third.value.self = third.value;
    await Promise.all([pumps.patch("pumps/1", first.value), pumps.delete("pumps/2"), pumps.discard("pumps/3")]);
    await pumps.saved();
    expect(pumps.state.records).toEqual([
      { name: "pumps/1", value: { checks: { seal: "draft" } } },
      { name: "pumps/3", value: { checks: { seal: "ok" } } },
    ]);
    expect(pumps.state.records[0]).not.toBe(first);
  });

  it("[COL5] rejects a bad name or patch, and changes nothing", async () => {
    const { pumps } = await loadPumps([await startPeer({ authorize })]);
    const cycle = { cycle: {} };
    cycle.cycle = cycle;
    for (const [name, patch] of [
      ["valves/1", {}],
      [`pumps/${"x".repeat(256)}`, {}],
      ["pumps/1", [1]],
      ["pumps/1", cycle],
    ])
      await expect(pumps.patch(name, patch)).rejects.toMatchObject({ code: "invalid" });
    expect(pumps.state).toMatchObject({ records: [], saved: true });
  });

  it("[COL5] merges the fields of two offline devices, and lists an overwritten value as a conflict", async () => {
    const peer = await startPeer({ authorize });
    await put(peer, "pumps/1", { state: "new" });
    const devices = [await goOffline(peer), await goOffline(peer, { token: "bob" })];
    for (const [index, { pumps }] of devices.entries()) {
      await pumps.patch("pumps/1", { state: `by ${index}` });
      for (const name of ["pumps/1", "pumps/new"]) await pumps.patch(name, { checks: { [index]: true } });
    }
    await Promise.all(devices.map(({ reconnect }) => reconnect()));
    const checks = { 0: true, 1: true };
    const { state } = await stored(peer, "pumps/1");
    for (const { pumps } of devices)
      await expect.poll(() => shown(pumps)).toEqual({ 1: { state, checks }, new: { checks } });
    await expect.poll(async () => JSON.stringify(await peer.conflicts())).toContain(state === "by 0" ? "by 1" : "by 0");
  });

  it("[COL5] saves a write once although its response was lost", async () => {
    const peer = await startPeer({ authorize });
    await put(peer, "pumps/old", { a: 1 });
    const wire = await Wire.to(peer);
    const { pumps } = await loadPumps([wire]);
    wire.allow = (bytes, toPeer) => (toPeer ? bytes : 0);
    await Promise.all([pumps.patch("pumps/1", { parts: ["seal"] }), pumps.delete("pumps/old")]);
    await until(() => peer.documents().length === 1 && peer.documents()[0].name === "pumps/1");
    await put(peer, "pumps/old", { another: true });
    // The first response may still be on its way. It is lost when the device has sent the writes again.
    const countWrites = () => wire.log.filter((line) => line.includes("/documents")).length;
    const sent = countWrites();
    await until(() => countWrites() > sent);
    expect(pumps.state.saved).toBe(false);
    wire.allow = (bytes) => bytes;
    await pumps.saved();
    expect(await stored(peer, "pumps/old")).toEqual({ another: true });
    expect(shown(pumps)).toEqual({ 1: { parts: ["seal"] }, old: { another: true } });
  });

  it("[COL5] saves writes to records that have grown too large for one response", LONG, async () => {
    const peer = await startPeer({ authorize, query: false });
    await fill(peer, 3, { a: 1 });
    const { pumps, reconnect } = await goOffline(peer);
    const names = pumps.state.records.map(({ name }) => name);
    for (const name of names) await pumps.patch(name, { a: 2 });
    await fill(peer, 3, { large: "x".repeat(PUSH_RESPONSE_BYTES / 2) });
    const writes = names.map((name) => ({ name, incarnation: 1, base: "AAA=" }));
    const { results } = await (await post(peer, "/documents?prefix=pumps/", { writes })).json();
    expect(results.map(({ outcome }) => outcome)).toEqual(["saved", "saved", "skipped"]);
    await reconnect();
    expect(pumps.state.records.map(({ value }) => value.a)).toEqual([2, 2, 2]);
  });

  it("[COL5] reads from a follower while its writes go to a writer, also after it is closed", async () => {
    const [writer, follower] = await startLine(2, { authorize });
    await follower.setRole("follower");
    const wire = await Wire.to(writer);
    wire.cut();
    const { pumps } = await loadPumps([follower, wire]);
    await pumps.patch("pumps/1", { a: 1 });
    pumps.close();
    await expect(pumps.patch("pumps/1", { a: 2 })).rejects.toMatchObject({ code: "closed" });
    await until(() => pumps.state.error !== undefined);
    wire.mode = "up";
    await until(() => pumps.state.connection === "closed");
    expect(await stored(writer, "pumps/1")).toEqual({ a: 1 });
  });
});

describe("renames and deletions while the device is offline", () => {
  async function offlineWithRecord() {
    const peer = await startPeer({ authorize });
    await put(peer, "pumps/1", { checks: { seal: "ok" } });
    return { peer, ...(await goOffline(peer)) };
  }

  it("[COL6] an edit follows a rename, and stays out of the next document with the old name", async () => {
    const { peer, pumps, reconnect } = await offlineWithRecord();
    await pumps.patch("pumps/1", { checks: { motor: "late" } });
    await peer.rename("pumps/1", "pumps/2");
    await put(peer, "pumps/1", { checks: { other: true } });
    await reconnect();
    await expect
      .poll(() => shown(pumps))
      .toEqual({ 1: { checks: { other: true } }, 2: { checks: { seal: "ok", motor: "late" } } });
  });

  it("[COL6] an edit of a deleted record becomes a conflict, and that of an erased one is dropped", async () => {
    const peer = await startPeer({ authorize });
    for (const name of ["pumps/1", "pumps/2"]) await put(peer, name, { name });
    const { pumps, reconnect } = await goOffline(peer);
    for (const name of ["pumps/1", "pumps/2"]) await pumps.patch(name, { note: "late" });
    await peer.delete("pumps/1");
    await peer.erase("pumps/2");
    await reconnect();
    expect([shown(pumps), peer.documents()]).toEqual([{}, []]);
    expect(await keptValues(peer)).toEqual([{ name: "pumps/1", note: "late" }]);
    await expect.poll(() => peer.conflicts()).toMatchObject([{ name: "pumps/1" }]);
  });

  it("[COL6] a deletion keeps the edits that the device had not seen", async () => {
    const { peer, pumps, reconnect } = await offlineWithRecord();
    await pumps.delete("pumps/1");
    await put(peer, "pumps/1", { note: "unseen" });
    await reconnect();
    expect(peer.documents()).toEqual([]);
    await expect.poll(() => keptValues(peer)).toEqual([{ checks: { seal: "ok" }, note: "unseen" }]);
  });

  it("[COL6] a deletion follows a rename, and is refused without the right to the new name", LONG, async () => {
    const peer = await startPeer({
      authorize: ({ name, prefix }) => ({
        user: "ann",
        access: (name ?? prefix) === "pumps/locked" ? "write" : "manage",
      }),
    });
    for (const name of ["pumps/1", "pumps/2"]) await put(peer, name, { checks: { seal: "ok" } });
    const { pumps, reconnect } = await goOffline(peer);
    for (const name of ["pumps/1", "pumps/2"]) await pumps.delete(name);
    await peer.rename("pumps/1", "pumps/3");
    await put(peer, "pumps/3", { note: "unseen" });
    await put(peer, "pumps/1", { checks: { other: true } });
    await peer.rename("pumps/2", "pumps/locked");
    await expect(reconnect()).rejects.toMatchObject({ code: "denied", message: expect.not.stringContaining("locked") });
    expect(peer.documents().map(({ name }) => name)).toEqual(["pumps/1", "pumps/locked"]);
    await expect.poll(() => keptValues(peer)).toEqual([{ checks: { seal: "ok" }, note: "unseen" }]);
  });

  it("[COL6] a record can be edited, deleted and created again", async () => {
    const { peer, pumps, reconnect } = await offlineWithRecord();
    for (const round of [1, 2]) {
      await pumps.patch("pumps/1", { note: "gone" });
      await pumps.delete("pumps/1");
      expect(shown(pumps)).toEqual({});
      await pumps.patch("pumps/1", { checks: { round } });
    }
    await reconnect();
    expect(await stored(peer, "pumps/1")).toEqual({ checks: { round: 2 } });
    expect([shown(pumps), await keptValues(peer)]).toEqual([{ 1: { checks: { round: 2 } } }, []]);
  });

  it("[COL6] a new record is not mistaken for a document that has had its name meanwhile", async () => {
    const { peer, pumps, reconnect } = await offlineWithRecord();
    await pumps.patch("pumps/2", { checks: { mine: true } });
    await put(peer, "pumps/2", { checks: { theirs: true } });
    await peer.rename("pumps/2", "pumps/3");
    await reconnect();
    expect(await stored(peer, "pumps/2")).toEqual({ checks: { mine: true } });
    expect(await stored(peer, "pumps/3")).toEqual({ checks: { theirs: true } });
  });
});

describe("access", () => {
  it("[COL7] needs one token for the prefix, and counts as one session", async () => {
    const peer = await startPeer({ authorize, userLimits: { sessions: 1 } });
    const scopes: unknown[] = [];
    const { client, pumps } = await loadPumps([peer], { token: (scope) => (scopes.push(scope), "ann") });
    for (let index = 0; index < 3; index++) await pumps.patch(`pumps/${index}`, { index });
    await pumps.saved();
    expect(scopes).toEqual([{ prefix: "pumps/" }]);
    await until(async () => (await post(peer, "/changes?prefix=valves/", { where: {} })).status === 429);
    pumps.close();
    const valves = collection(client, "valves/");
    await until(() => valves.state.loaded);
  });

  it("[COL7] sends no deleted content, and stops when access is withdrawn", async () => {
    let isAllowed = true;
    const peer = await startPeer({
      authorize: () => (isAllowed ? { user: "ann", access: "read", history: false } : undefined),
    });
    for (const note of ["top secret", "public"]) await put(peer, "pumps/1", { note });
    const [line] = (await (await post(peer, "/changes?prefix=pumps/", { where: {} })).text()).split("\n");
    const state = Buffer.from(JSON.parse(line).records[0].state, "base64").toString();
    expect([state.includes("public"), state.includes("secret")]).toEqual([true, false]);

    const { pumps } = await loadPumps([peer]);
    isAllowed = false;
    await peer.recheck();
    await put(peer, "pumps/1", { note: "later" });
    await until(() => pumps.state.connection === "refused");
    expect([pumps.state.error?.code, shown(pumps)]).toEqual(["denied", { 1: { note: "public" } }]);
  });

  it("[SPC3] is offline while its space is away, and saves at the peer that hosts the space", async () => {
    const away = await startPeer({ authorize, spaces: { pumps: "away" } });
    const host = await startPeer({ authorize, spaces: { pumps: {} } });
    const wire = await Wire.to(host);
    wire.cut();
    const alone = collection(startClient({ peers: [away.url], token: "ann" }), "pumps/");
    await until(() => alone.state.error !== undefined);
    expect(alone.state).toMatchObject({ error: { code: "unavailable", message: expect.stringContaining("pumps") } });
    expect(alone.state.connection).not.toBe("refused");

    const pumps = collection(startClient({ peers: [away.url, wire.url], token: "ann" }), "pumps/");
    await pumps.patch("pumps/1", { a: 1 });
    await until(() => pumps.state.error !== undefined);
    wire.mode = "up";
    await pumps.saved();
    expect(await stored(host, "pumps/1")).toEqual({ a: 1 });
  });

  it("[COL7] reveals nothing outside the token's prefix, and stops when the token is revoked", LONG, async () => {
    const key = createApplicationKey();
    const host = await startPeer({
      authorize: authorizeByToken({ issuers: [{ keys: [key.publicKey] }] }),
      spaces: { pumps: {} },
    });
    const token = await signToken({ ...key, user: "ann", documents: { "pumps/a/*": "manage" }, forMs: 3_600_000 });
    for (const name of ["pumps/a/1", "pumps/a/2"]) await put(host, name, { a: 1 });
    await put(host, "pumps/secret", { a: 1 });
    const wire = await Wire.to(host);
    const client = startClient({ peers: [wire.url], token });
    const own = collection(client, "pumps/a/");
    await until(() => own.state.connection === "connected");
    wire.cut();
    await own.patch("pumps/a/1", { late: true });
    await host.rename("pumps/a/1", "pumps/secret-1");
    wire.mode = "up";
    await own.saved();
    expect([shown(own), await stored(host, "pumps/secret-1")]).toEqual([{ "a/2": { a: 1 } }, { a: 1 }]);
    await expect.poll(() => keptValues(host.space("pumps"))).toEqual([{ a: 1, late: true }]);

    const read = async (body) => (await post(host, "/changes?prefix=pumps/a/", body, token)).text();
    const compared = await read({ where: {} });
    await put(host, "pumps/secret", { a: 2 });
    const followed = await read({ since: [JSON.parse(compared.trim().split("\n").at(-1)).cursor] });
    expect(followed).toContain('"cursor"');
    expect(compared + followed).not.toContain("secret");
    for (const prefix of ["", "pumps/", "pumps/a"]) {
      expect((await post(host, `/changes?prefix=${prefix}`, { where: {} }, token)).status).toBe(403);
      expect((await post(host, `/documents?prefix=${prefix}`, { writes: [] }, token)).status).toBe(403);
    }

    await host.revoke({ user: "ann", before: Date.now() + 1_000 });
    await put(host, "pumps/a/3", { a: 1 });
    await own.patch("pumps/a/2", { a: 2 });
    await expect(own.saved()).rejects.toMatchObject({ code: "denied" });
    await until(() => own.state.connection === "refused");
    expect([Object.keys(shown(own)), await stored(host, "pumps/a/2")]).toEqual([["a/2"], { a: 1 }]);
  });

  it("[COL8] keeps and reports a refused write until it is discarded, and saves the others", async () => {
    const locked = "pumps/locked";
    const peer = await startPeer({
      authorize: ({ name, prefix }) => ({ user: "ann", access: (name ?? prefix) === locked ? "read" : "write" }),
    });
    await put(peer, "pumps/kept", { a: 1 });
    const { pumps } = await loadPumps([peer]);
    await Promise.all([pumps.patch("pumps/locked", { a: 1 }), pumps.patch("pumps/free", { a: 1 })]);
    await expect(pumps.saved()).rejects.toMatchObject({ code: "denied", message: expect.stringContaining(locked) });
    expect(pumps.state).toMatchObject({ saved: false, error: { code: "denied" } });
    expect(Object.keys(shown(pumps))).toEqual(["free", "kept", "locked"]);
    expect(peer.documents().map(({ name }) => name)).toEqual(["pumps/free", "pumps/kept"]);

    await pumps.discard("pumps/locked");
    expect(pumps.state).toMatchObject({ saved: true, error: undefined });
    await pumps.delete("pumps/kept");
    await expect(pumps.saved()).rejects.toMatchObject({ message: expect.stringContaining("manage") });
    await pumps.discard("pumps/kept");
    expect(Object.keys(shown(pumps))).toEqual(["free", "kept"]);
  });

  it("[COL8] a malformed write affects only its own name, and counts towards the user's limits", async () => {
    const peer = await startPeer({ authorize, userLimits: { documents: 3 } });
    const update = Buffer.from(stateOf({ a: 1 })).toString("base64");
    const write = (name, changes = {}) => ({ name, incarnation: 0, base: "AAA=", update, ...changes });
    const outcomes = async (...writes) =>
      (await (await post(peer, "/documents?prefix=pumps/", { writes })).json()).results.map(({ outcome }) => outcome);
    expect(
      await outcomes(
        write("pumps/1", { update: "////" }),
        write("pumps/1"),
        write("pumps/2", { base: "" }),
        write("pumps/\0"),
        write("pumps/3"),
      ),
    ).toEqual(["invalid", "skipped", "invalid", "invalid", "saved"]);
    expect(await outcomes(write("pumps/4"), write("pumps/3", { incarnation: 5 }))).toEqual(["later", "deleted"]);
    expect((await post(peer, "/documents?prefix=pumps/", { writes: [write("valves/1")] })).status).toBe(400);
    expect((await post(peer, "/changes", { digests: "short" })).status).toBe(400);
    expect((await post(peer, "/changes", { since: ["0.1"] })).status).toBe(410);
    expect(peer.documents().map(({ name }) => name)).toEqual(["pumps/3"]);
  });
});
