/** Queries right after a write, with a projection that keeps up and with one that lags. */
import { expect, it, onTestFinished, vi } from "vitest";
import { DEFERRAL_MS_MAX, QUERIES_WAITING_MAX } from "../../../src/features/query/query-limits.ts";
import { schedulerOf } from "../../delays.ts";
import { settle, startPeer } from "../../peers.ts";

const COUNT = "SELECT count(*) FROM documents";
const PATIENT = { timeoutMs: 60_000 };
const sell = (peer, name) => peer.write(name, "coffee", { format: "text" });

it("[QRY30] SQL and search see each write and deletion that the peer has acknowledged", async () => {
  const peer = await startPeer();
  for (let sales = 1; sales <= 3; sales++) {
    await sell(peer, `sale/${sales}`);
    expect(await peer.query(COUNT, [], PATIENT)).toMatchObject({ rows: [[sales]], projectionLagMs: 0 });
  }
  await peer.delete("sale/1");
  expect(await peer.search("coffee", PATIENT)).toMatchObject({ total: 2 });
});

it("[QRY30] queries that pile up while the projection lags are all answered", async () => {
  const peer = await startPeer();
  await peer.query(COUNT, [], PATIENT);
  const release = schedulerOf(peer).hold("projection");
  await sell(peer, "sale");
  const numbers = Array.from({ length: 2 * QUERIES_WAITING_MAX }, (_, index) => index);
  const asked = numbers.map((number) => peer.query("SELECT count(*), ? FROM documents", [number], PATIENT));
  release();
  expect((await Promise.all(asked)).map(({ rows }) => rows)).toEqual(numbers.map((number) => [[1, number]]));
});

it("[QRY3] the projection follows a write that no query waits for", async () => {
  const peer = await startPeer({ query: true });
  await settle(peer);
  await sell(peer, "sale");
  schedulerOf(peer).advance(DEFERRAL_MS_MAX);
  await expect.poll(() => peer.counters().projectedDocuments).toBe(1);
});

it("[QRY30] a query that has waited for the projection in vain runs on older data, with its whole timeout", async () => {
  const peer = await startPeer();
  await peer.query(COUNT, [], PATIENT);
  schedulerOf(peer).hold("projection");
  await sell(peer, "sale");
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const answered = peer.query(COUNT);
  vi.advanceTimersByTime(30_000);
  const { rows } = await answered;
  expect(rows).toEqual([[0]]);
  const stop = new AbortController();
  const waiting = Promise.allSettled([peer.query(COUNT, [], { signal: stop.signal }), peer.query(COUNT)]);
  stop.abort("enough");
  await peer.close();
  expect(await waiting).toMatchObject([{ reason: "enough" }, { reason: { code: "YARROW_PEER_CLOSED" } }]);
});
