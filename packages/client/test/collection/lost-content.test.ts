/** Records that only the device still has, or that its peer cannot read for a while. */
import { RECORD_INLINE_BYTES_MAX } from "@yarrow/client/wire";
import { expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { performance } from "@yarrow/core/src/base/time/performance.ts";
import { WorkerPool } from "@yarrow/core/src/engine/worker-pool.ts";
import { SKIPPED_RETRY_MS } from "@yarrow/core/src/features/collections/unreadable-records.ts";
import { cut, heal, split } from "@yarrow/core/test/features/conflicts/outage.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { settle, startPeer, until } from "@yarrow/core/test/peers.ts";
import { authorize, base64, intercept, keptValues, loadPumps, post, put, shown, stored } from "./collections.ts";

useIndexedDb();

const NAME = "pumps/1";
const REPORTED = { hours: 1, report: "done" };

/** Ann's tablet has the record from the shop, which is cut off. The result opens it at the office, and counts its writes. */
async function visitShop(report, options = {}) {
  const readerOrManager = ({ token }) => ({ user: "ann", access: token === "reader" ? "read" : "manage" });
  const peers = await split(2, { authorize: readerOrManager, query: false });
  const [office, shop] = peers;
  await put(office, NAME, { hours: 1 });
  await heal(peers);
  await cut(peers);
  if (report) await put(shop, NAME, { report });
  const offline = crypto.randomUUID();
  (await loadPumps([shop], { ...options, offline })).client.close();
  const moveToOffice = async () => {
    let writes = 0;
    intercept((url, _, send) => ((writes += Number(url.includes("/documents"))), send()));
    const { pumps } = await loadPumps([office], { ...options, offline });
    await settle(office);
    return { records: shown(pumps), writes };
  };
  return { office, moveToOffice };
}

it.each([
  ["a list", {}],
  ["a selection", { where: { hours: 1 } }],
])("[COL413] %s brings what a renamed record lacks to its new name", async (_, options) => {
  const { office, moveToOffice } = await visitShop("done", options);
  await office.rename(NAME, "archive/1");
  expect((await moveToOffice()).records).toEqual({});
  expect(await stored(office, "archive/1")).toEqual(REPORTED);
});

it("[COL413] what a deleted record lacks becomes a conflict, and stays out of the name's next record", async () => {
  const { office, moveToOffice } = await visitShop("done");
  await office.delete(NAME);
  await put(office, NAME, { hours: 2 });
  expect((await moveToOffice()).records).toEqual({ 1: { hours: 2 } });
  expect(await keptValues(office)).toEqual([REPORTED]);
});

it.each([
  ["the deletion has seen all of it", undefined, (office) => office.delete(NAME)],
  ["it was erased", "done", (office) => office.erase(NAME)],
])("[COL413] a copy is not sent if %s", async (_, report, end) => {
  const { office, moveToOffice } = await visitShop(report);
  await end(office);
  expect(await moveToOffice()).toEqual({ records: {}, writes: 0 });
});

it("[COL818] a row with content of an ended record is kept as a conflict, and is not asked for again", async () => {
  const peer = await startPeer({ authorize, query: false });
  const ended = new Y.Doc();
  ended.getMap("data").set("hours", 1);
  await peer.importUpdate(NAME, Y.encodeStateAsUpdate(ended));
  await peer.delete(NAME);
  await put(peer, NAME, { hours: 2 });
  ended.getMap("data").set("report", "done");
  const writes = [{ name: NAME, incarnation: 3, base: base64(Y.encodeStateAsUpdate(ended)) }];
  const { results } = await (await post(peer, "/documents?prefix=pumps/", { writes })).json();
  expect(results).toMatchObject([{ outcome: "deleted", kept: true }]);
  expect(await stored(peer, NAME)).toEqual({ hours: 2 });
  await settle(peer);
  expect(await keptValues(peer)).toEqual([REPORTED]);
});

it("[COL413] a user who may only read still learns of the rename", async () => {
  const { office, moveToOffice } = await visitShop("done", { token: "reader" });
  await office.rename(NAME, "archive/1");
  expect((await moveToOffice()).records).toEqual({});
  expect(await stored(office, "archive/1")).toEqual({ hours: 1 });
});

it("[COL413] a peer refuses a copy whose state vector is malformed", async () => {
  const peer = await startPeer({ authorize, query: false });
  const wanted = [{ name: NAME, copy: { incarnation: 1, vector: "/w==" } }];
  expect((await post(peer, "/changes?prefix=pumps/", { wanted })).status).toBe(400);
});

it("[COL414] a record whose reads have timed out joins the list once the peer can read it, without an edit", async () => {
  const peer = await startPeer({ authorize, query: false });
  await put(peer, NAME, { padding: "x".repeat(RECORD_INLINE_BYTES_MAX) });
  let isOverloaded = true;
  const { run } = WorkerPool.prototype;
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(WorkerPool.prototype, "run").mockImplementation(async function (job, ...rest) {
    if (!isOverloaded || job.task !== "encodeState") return run.call(this, job, ...rest);
    return { kind: "failed", detail: "the job took too long", exceeded: "time" };
  });
  const { pumps } = await loadPumps([peer]);
  expect(shown(pumps)).toEqual({});
  isOverloaded = false;
  const { now } = performance;
  vi.spyOn(performance, "now").mockImplementation(() => now() + SKIPPED_RETRY_MS);
  // Each change ends a poll, which the peer would otherwise hold for ten seconds.
  let hours = 0;
  await until(async () => (await put(peer, "pumps/2", { hours: ++hours }), "1" in shown(pumps)));
});
