import { describe, expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { schedulerOf } from "../../delays.ts";
import { settle, startPeer, temporaryFolder, until } from "../../peers.ts";
import { Table, type } from "./table.ts";

const records = (count) => Array.from({ length: count }, (_, index) => ({ name: `a/${index}`, value: { index } }));
const isRecord = ({ name }) => name.startsWith("a/");
const statusOf = (peer) => peer.status().consumers[0];

function fail() {
  throw new Error("the row violates a constraint");
}

describe("[ROW20] the first scan", () => {
  test("lets an edit and a flush pass while its stores hang, and stores each document once", LONG, async () => {
    const data = temporaryFolder();
    const before = await startPeer({ data });
    await before.writeRecords(records(40));
    await type(before, "Monday", "unchanged");
    await before.close();

    const table = new Table();
    const lock = Promise.withResolvers();
    table.beforeStore = (request) => isRecord(request) && lock.promise;
    const peer = await table.startPeer({ data });
    await until(() => table.requests.length > 0);
    await type(peer, "Tuesday");
    await peer.flush("unchanged");
    expect(table.text("unchanged")).toBe("Monday");
    await until(() => table.text() === "Tuesday");
    expect(statusOf(peer).failures).toBe(0);
    lock.resolve();
    await settle(peer);
    expect(table.rows.size).toBe(42);
    expect(table.requests).toHaveLength(42);
  });
});

describe.each([
  ["are missing", () => undefined],
  ["make the hook throw", fail],
])("[ROW20] rows that %s", (_, storeRecord) => {
  test("hold up neither a flush, an edit nor the last edit before a close", LONG, async () => {
    const table = new Table();
    const peer = await table.startPeer({
      store: (request) => (isRecord(request) ? storeRecord() : table.store(request)),
    });
    await peer.writeRecords(records(200));
    await until(() => statusOf(peer).failing >= 16);
    await type(peer, "Monday");
    await peer.flush("page");
    expect(table.text()).toBe("Monday");
    await type(peer, " Tuesday");
    await until(() => table.text() === "Monday Tuesday");
    const { failures } = statusOf(peer);
    await until(() => statusOf(peer).failures >= failures + 16);
    await type(peer, " Wednesday");
    await peer.close();
    expect(table.text()).toBe("Monday Tuesday Wednesday");
  });
});

describe("[ROW17] after an outage", () => {
  /** After six failures, the next try is at least 16 s away. */
  async function startAfterOutage() {
    const table = new Table();
    const peer = await table.startPeer();
    table.beforeStore = fail;
    await type(peer, "Monday");
    for (let failures = 1; failures <= 6; failures++) {
      await until(() => statusOf(peer).waiting === 1);
      schedulerOf(peer).advance(60_000);
      await until(() => statusOf(peer).failures >= failures);
    }
    return { table, peer };
  }

  test("a flush tries the row at once, and again while it waits", LONG, async () => {
    const { table, peer } = await startAfterOutage();
    table.beforeStore = () => {
      table.beforeStore = () => {};
      fail();
    };
    await peer.flush("page", { timeoutMs: 15_000 });
    expect(table.text()).toBe("Monday");
  });

  test("a close stores the row", async () => {
    const { table, peer } = await startAfterOutage();
    table.beforeStore = () => {};
    await peer.close();
    expect(table.text()).toBe("Monday");
  });

  test("a close tries a row that still fails only once", async () => {
    const { table, peer } = await startAfterOutage();
    table.requests.length = 0;
    await peer.close();
    expect(table.calls).toEqual(["store page"]);
  });
});

describe("[ROW21] the peer reports", () => {
  async function start(options) {
    const lines = [];
    const table = new Table();
    const peer = await table.startPeer({ log: (line) => lines.push(line), ...options });
    return { table, peer, logged: (text) => lines.filter(({ message }) => message.includes(text)) };
  }
  const gauge = async (peer, name) => Number((await peer.metrics()).match(`\nyarrow_unstored_${name} (.+)`)[1]);

  test("unstored documents in the metrics and at a close", async () => {
    const { table, peer, logged } = await start();
    table.beforeStore = fail;
    await peer.writeRecords(records(3));
    await until(() => statusOf(peer)?.waiting === 3 && statusOf(peer).behindMs > 0);
    expect(await gauge(peer, "documents")).toBe(3);
    expect(await gauge(peer, "age_seconds")).toBeGreaterThan(0);
    await peer.close();
    expect(logged("not stored yet")).toMatchObject([{ level: "warn", fields: { documents: 3, hasMore: false } }]);
  });

  test("the sum of all spaces in the metrics", async () => {
    const { table, peer } = await start({ spaces: { acme: {}, zeta: {} } });
    table.beforeStore = fail;
    for (const name of ["acme/1", "acme/2", "zeta/1"]) await type(peer, "Monday", name);
    await expect.poll(() => gauge(peer, "documents")).toBe(3);
  });

  test("nothing if all is stored", async () => {
    const { peer, logged } = await start();
    await type(peer, "Monday");
    await peer.flush("page");
    expect(await gauge(peer, "documents")).toBe(0);
    expect(await gauge(peer, "age_seconds")).toBe(0);
    await type(peer, " Tuesday");
    await peer.close();
    expect([...logged("not stored yet"), ...logged("invalid revision")]).toEqual([]);
  });

  test("an invalid revision of an empty row, and still opens the document", async () => {
    const { table, peer, logged } = await start();
    table.rows.set("page", { revision: new Date(), answer: { format: "empty" } });
    await type(peer, "Monday");
    await peer.close();
    expect(logged("invalid revision")).toMatchObject([{ level: "warn", fields: { name: "page" } }]);
  });
});
