/** Several lists of one client, their order, and when they publish. */
import { describe, expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { engineOf } from "../../src/collection/engine/engine.ts";
import { readPages } from "../../src/collection/store/stored-rows.ts";
import { outbox } from "../../src/outbox.ts";
import { LOAD_PAUSE_MS, PULL_RECORDS, STORE_PAGE_ROWS } from "../../src/wire/collection-limits.ts";
import { startClient } from "../clients.ts";
import { authorize, fill, goOffline, inStore, intercept, loadPumps, openPumps } from "./collections.ts";
import { put, shown, stored } from "./collections.ts";

useIndexedDb();

async function startBoard(cards, options = {}) {
  const peer = await startPeer({ authorize, query: false, ...options });
  await fill(peer, cards, { column: 0 });
  return peer;
}

async function openColumns(client, columns) {
  const lists = columns.map((column) => collection(client, "pumps/", { where: { column } }));
  await until(() => lists.every(({ state }) => state.connection === "connected"));
  return lists;
}

function recordWrites() {
  const names = [];
  intercept(async (_url, body, send) => {
    const response = await send();
    names.push(...(JSON.parse(body).writes ?? []).flatMap(({ name, update }) => (update ? name : [])));
    return response;
  });
  return names;
}

describe("several lists", () => {
  it("[COL53] each patch is sent once, and all lists show it at once", async () => {
    const { client, pumps } = await loadPumps([await startBoard(3)], { offline: crypto.randomUUID() });
    const columns = await openColumns(client, [0, 1, 2, 2]);
    const box = outbox(client);
    const writes = recordWrites();
    for (const id of [0, 1, 2]) {
      void columns[id].patch(`pumps/${id}`, { column: 2 });
      const cards = [pumps, ...columns].map((list) => shown(list)[id]?.column);
      expect(cards).toEqual([2, undefined, undefined, 2, 2]);
      await box.saved();
    }
    expect(writes).toEqual(["pumps/0", "pumps/1", "pumps/2"]);
    expect(shown(columns[2])[0]).not.toBe(shown(columns[3])[0]);
  });

  it("[COL53] a patch does not overtake a deletion that waits in a closed list", async () => {
    const peer = await startBoard(1);
    const [first, second] = await openColumns(startClient({ peers: [peer.url], token: "ann" }), [1, 2]);
    const calls = [first.delete("pumps/0"), second.patch("pumps/0", { again: true })];
    first.close();
    await Promise.all([...calls, first.saved()]);
    expect(await stored(peer, "pumps/0")).toEqual({ again: true });
    expect(first.state).toMatchObject({ saved: true, connection: "closed" });
  });

  it("[COL53] lists that are closed offline leave only their edits to send", async () => {
    const { client, pumps, wire } = await goOffline(await startBoard(0));
    const writes = recordWrites();
    const screens = [1, 2, 3].map((column) => collection(client, "pumps/", { where: { column } }));
    await until(() => screens.every(({ state }) => state.connection === "offline"));
    for (const [id, screen] of screens.entries()) await screen.patch(`pumps/${id}`, { done: true });
    for (const list of [pumps, ...screens]) list.close();
    wire.log.length = 0;
    wire.mode = "up";
    client.reconnect();
    await new Promise((resolve) => screens[0].subscribe(({ saved }) => saved && resolve()));
    expect(writes).toEqual(["pumps/0", "pumps/1", "pumps/2"]);
    expect(wire.log.filter((line) => line.includes("/changes"))).toEqual([]);
  });

  it("[COL53] a second equal list is loaded only when it has the peer's present records", async () => {
    const peer = await startBoard(0);
    const { client } = await loadPumps([peer]);
    await put(peer, "pumps/1", { column: 1 });
    const second = collection(client, "pumps/");
    const loaded = await new Promise((resolve) => second.subscribe((state) => state.loaded && resolve(state)));
    expect(loaded.records).toHaveLength(1);
  });

  it.each([false, "read"])(
    "[COL53] an edit goes under another open prefix once its own has the access %s",
    async (access) => {
      let isNarrowed = false;
      const peer = await startBoard(0, {
        authorize: (request) =>
          isNarrowed && request.token === "pumps/" ? access && { user: "ann", access } : authorize(request),
      });
      const { client, pumps, wire } = await goOffline(peer, { token: ({ prefix }) => prefix });
      const own = collection(client, "pumps/ann/");
      await pumps.patch("pumps/ann/1", { done: true });
      isNarrowed = true;
      await peer.recheck();
      wire.mode = "up";
      client.reconnect();
      await own.saved();
      expect(await stored(peer, "pumps/ann/1")).toEqual({ done: true });
    },
  );

  it("[COL55] a new list tries a new token before its saved() rejects", async () => {
    let token = "";
    const { client, pumps } = openPumps([await startBoard(0)], { token: () => token });
    await pumps.patch("pumps/1", { column: 1 });
    await expect(pumps.saved()).rejects.toMatchObject({ code: "denied" });
    token = "ann";
    await expect(collection(client, "pumps/").saved()).resolves.toBeUndefined();
  });

  it.each([false, true])(
    "[COL8] without a store, a refused edit outlives its lists only in an outbox (%s)",
    async (keeps) => {
      const { client, pumps } = await loadPumps([await startBoard(0, { validate: { "pumps/": () => "Closed" } })]);
      if (keeps) outbox(client);
      await pumps.patch("pumps/1", { column: 1 });
      await expect(pumps.saved()).rejects.toMatchObject({ code: "invalid" });
      pumps.close();
      expect(collection(client, "pumps/").state.saved).toBe(!keeps);
    },
  );
});

describe("publishing", () => {
  it("[COL54] a first load publishes growing lists, and what it has when the peer pauses", LONG, async () => {
    const lines = 30;
    const peer = await startBoard(lines * PULL_RECORDS);
    const resumed = Promise.withResolvers();
    intercept(async (_url, body, send) => {
      if (!body.includes("digests")) return send();
      const all = (await (await send()).text()).split(/(?<=\n)/);
      async function* chunks() {
        yield Buffer.from(all.slice(0, lines - 1).join(""));
        await resumed.promise;
        yield Buffer.from(all.slice(lines - 1).join(""));
      }
      return new Response(ReadableStream.from(chunks()));
    });
    const { pumps } = openPumps([peer]);
    const publishedAt = new Map();
    pumps.subscribe(({ records }) => publishedAt.getOrInsert(records.length / PULL_RECORDS, performance.now()));
    await until(() => publishedAt.has(lines - 1));
    resumed.resolve();
    await until(() => pumps.state.loaded);
    const sizes = [...publishedAt.keys()];
    // A busy machine can add a pause anywhere.
    const expected = sizes.slice(0, -1).map((size, at) => {
      const grown = Math.min(Math.ceil(size * 1.5), lines);
      const hasPaused = publishedAt.get(sizes[at + 1]) - publishedAt.get(size) > LOAD_PAUSE_MS - 5;
      return hasPaused ? Math.min(grown, sizes[at + 1]) : grown;
    });
    expect(sizes).toEqual([1, ...expected]);
    expect(sizes.slice(-2)).toEqual([lines - 1, lines]);
  });

  it("[COL55] a refused item keeps its error until the answer to its correction, for which saved() waits", async () => {
    const validate = { "pumps/": ({ after }) => (after?.data.column > 5 ? "No such column" : undefined) };
    const peer = await startBoard(1, { validate });
    const { client, pumps } = await loadPumps([peer]);
    const box = outbox(client);
    await pumps.patch("pumps/0", { column: 9 });
    await expect(box.saved()).rejects.toMatchObject({ code: "invalid" });
    const codes = new Set();
    box.subscribe(({ items }) => items.forEach(({ error }) => codes.add(error?.code)));
    await pumps.patch("pumps/0", { column: 8 });
    expect(pumps.state.error).toMatchObject({ code: "invalid" });
    await expect(box.saved()).rejects.toMatchObject({ code: "invalid" });
    await pumps.patch("pumps/0", { column: 1 });
    await Promise.all([box.saved(), pumps.saved()]);
    expect([...codes]).toEqual(["invalid"]);
  });

  it("[COL58] pages miss no row that another tab moves between them, and report a damaged one", LONG, async () => {
    const offline = crypto.randomUUID();
    const count = 2 * STORE_PAGE_ROWS + 20;
    const { client } = await loadPumps([await startBoard(count)], { offline, where: { column: 0 } });
    // The last entry of a page does not say where the next one begins.
    const border = await inStore(offline, async ({ rows }) => {
      const key = (await rows.getAllKeys([[1], [2]], STORE_PAGE_ROWS)).at(-1);
      rows.put(null, key);
      return key;
    });
    const pages = readPages(engineOf(client).offline.database, "pumps/");
    const first = (await pages.next()).value;
    await inStore(offline, async ({ rows }) => {
      for (const name of ["pumps/0", "pumps/98"]) {
        rows.put(await rows.get([1, name]), name);
        rows.delete([1, name]);
      }
      rows.put(null, [1, "pumps/99"]);
    });
    const rest = await Array.fromAsync(pages);
    expect([first, ...rest].flatMap(({ copies }) => [...copies.keys()])).toHaveLength(count - 2);
    expect([first, ...rest].flatMap(({ damaged }) => damaged)).toEqual([border, [1, "pumps/99"]]);
  });
});

describe("sort", () => {
  it("[COL56] has the order of peer.records, also after changes", LONG, async () => {
    const peer = await startPeer({ authorize });
    const fields = ["😀", "\ue000", "a", "", 10, 9, 9, -1.5, true, false, null, [1], { b: 1 }, undefined];
    const records = fields.flatMap((b, id) =>
      ["😀", "\ue000"].map((end) => ({ name: `pumps/${id}${end}`, value: { a: { b } } })),
    );
    await peer.writeRecords(JSON.parse(JSON.stringify(records)));
    const { client, pumps } = await loadPumps([peer]);
    const lists = new Map(["a.b", "-a.b"].map((sort) => [sort, collection(client, "pumps/", { sort })]));
    for (const patch of [{ other: 1 }, { a: { b: 9 } }, { a: null }]) {
      await Promise.all([pumps.patch("pumps/2😀", patch), pumps.patch("pumps/new", patch)]);
      await pumps.saved();
      for (const [sort, list] of lists)
        expect(list.state.records).toEqual(await Array.fromAsync(peer.records({ sort, timeoutMs: 60_000 })));
    }
  });

  it("[COL56] an invalid one is refused", async () => {
    const { client } = await loadPumps([await startBoard(2)]);
    const refusal = expect.objectContaining({ code: "invalid", message: expect.stringMatching(/"(sort|fold)"/) });
    for (const options of [{ sort: "-a..b" }, { sort: ["column"] }, { fold: true }, { sort: "column", fold: "yes" }])
      expect(() => collection(client, "pumps/", options)).toThrow(refusal);
  });
});
