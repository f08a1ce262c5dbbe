/** Which writes are computed on the main thread, and how they share it. */
import { afterEach, expect, it, vi } from "vitest";
import { performance } from "../../../src/base/time/performance.ts";
import { WorkerPool } from "../../../src/engine/worker-pool.ts";
import {
  SMALL_DOCUMENT_BYTES_MAX,
  SMALL_SOURCE_CHARACTERS_MAX,
  SMALL_VALUES_MAX,
} from "../../../src/features/content/limits.ts";
import { startPeer } from "../../peers.ts";
import { put, stateOf, stored } from "@yarrow/client/test/collection/collections.ts";

afterEach(() => vi.restoreAllMocks());

it.each([
  ["a small patch of a small record", 10, 10, 0],
  ["a large patch", 10, "x".repeat(SMALL_SOURCE_CHARACTERS_MAX), 1],
  ["a small patch of a large record", "x".repeat(SMALL_DOCUMENT_BYTES_MAX), 10, 1],
  ["a patch with many values", 10, new Array(SMALL_VALUES_MAX).fill(0), 1],
  ["a small patch of a record with many values", new Array(SMALL_VALUES_MAX).fill(0), 10, 1],
])("[CNT93] only large JSON needs a worker thread: %s", async (_, old, added, jobs) => {
  const peer = await startPeer();
  await peer.importUpdate("a", stateOf({ old }));
  const run = vi.spyOn(WorkerPool.prototype, "run");
  await put(peer, "a", { added });
  expect(run.mock.calls.filter(([job]) => job.module === "content")).toHaveLength(jobs);
  expect(await stored(peer, "a")).toEqual({ old, added });
});

it("[CNT93] an edit does not wait for all queued small writes, and a bad write fails alone", async () => {
  const peer = await startPeer();
  // Every reading of the clock takes a millisecond, so that a slice has few writes on any machine.
  let now = performance.now();
  vi.spyOn(performance, "now").mockImplementation(() => ++now);
  const writes = Array.from({ length: 200 }, (_, index) => put(peer, `r/${index}`, index === 7 ? [] : { index }));
  const outcomes = Promise.allSettled(writes);
  await writes[0];
  await peer.importUpdate("notes", stateOf({ text: "typed" }));
  expect(peer.documents({ limit: 1_000 }).length).toBeLessThan(150);
  const failed = (await outcomes).filter(({ status }) => status === "rejected");
  expect(failed).toMatchObject([{ reason: { code: "YARROW_CONTENT_INVALID" } }]);
});

it("closing the peer rejects the small writes that are waiting", async () => {
  const peer = await startPeer();
  const writes = Array.from({ length: 2_000 }, (_, index) => put(peer, `r/${index}`, { index }));
  const outcomes = Promise.allSettled(writes);
  await writes[0];
  await peer.close();
  const codes = (await outcomes).flatMap(({ reason }) => (reason ? [reason.code] : []));
  expect(codes.filter((code) => code !== "YARROW_PEER_CLOSED")).toEqual([]);
});
