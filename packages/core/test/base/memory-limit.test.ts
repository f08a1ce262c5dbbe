/** The container's hard limit, and what counts towards it. */
import fs from "node:fs";
import os from "node:os";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { afterEach, expect, test, vi } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { loadedDocuments } from "../../src/base/memory/loaded-documents.ts";
import { budgetOf } from "../../src/base/memory/memory-budget.ts";
import { hardMemoryLimit } from "../../src/base/memory/memory-limit.ts";
import { childProcesses, memoryTest } from "../../src/base/threads/thread-memory.ts";
import { streamBudget } from "../../src/features/content/stream-budget.ts";
import { startPeer, until } from "../peers.ts";

const MIB = 2 ** 20;
const [V1, V2] = ["/sys/fs/cgroup/memory/memory", "/sys/fs/cgroup/peer/memory"];
const IN_V1 = { "/proc/self/cgroup": "5:cpu:/\n4:memory:/docker/1\n0::/\n" };
const IN_V2 = { "/proc/self/cgroup": "0::/peer\n" };

afterEach(() => void vi.restoreAllMocks());

function mockSystem(reported, files) {
  vi.spyOn(process, "constrainedMemory").mockReturnValue(reported);
  vi.spyOn(fs, "readFileSync").mockImplementation((file) => files[file] ?? fs.openSync("", "r"));
}

test.each([
  ["only a hard limit", { ...IN_V2, [`${V2}.high`]: "max\n", [`${V2}.max`]: "500\n" }, 500],
  ["both limits", { ...IN_V2, [`${V2}.high`]: "500\n", [`${V2}.max`]: "900\n" }, 900],
  ["only a soft limit", { ...IN_V2, [`${V2}.high`]: "500\n", [`${V2}.max`]: "max\n" }, Infinity],
  ["a hard limit further up", { ...IN_V2, [`${V2}.high`]: "500\n", "/sys/fs/cgroup/memory.max": "700\n" }, 700],
  ["a reservation", { ...IN_V1, [`${V1}.soft_limit_in_bytes`]: "500\n", [`${V1}.limit_in_bytes`]: "800\n" }, 800],
  ["no cgroup", {}, 500],
])("[RULE23] finds the hard limit with %s", (_title, files, limit) => {
  mockSystem(500, files);
  expect(hardMemoryLimit()).toBe(limit);
});

test.each([0, 2 ** 64, 1024 * MIB])("[RULE23] a parent's hard limit counts if the own group reports %d", (reported) => {
  mockSystem(reported, { "/proc/self/cgroup": "0::/peer/unit\n", [`${V2}.max`]: `${512 * MIB}\n` });
  expect(hardMemoryLimit()).toBe(512 * MIB);
  expect(budgetOf(100)).toBe(25);
});

test.each([
  [512, 0, 25],
  [512, 1024, 25],
  [1024, 256, 13],
  [1_790, 0, 100],
  [1_790, 1024, 50],
])("[SPC30] a machine of %i MiB with a limit of %i MiB gets %i percent of a budget", (machine, limit, percent) => {
  mockSystem(limit * MIB, {});
  vi.spyOn(os, "totalmem").mockReturnValue(machine * MIB);
  expect(budgetOf(100)).toBe(percent);
});

test("[RULE19] the heap is measured again after each full collection", async () => {
  await startPeer({ validate: { "": () => undefined } });
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc");
  const fitHeap = vi.spyOn(loadedDocuments, "fitHeap");
  const spareBytes = async () => {
    fitHeap.mockClear();
    collect();
    await until(() => fitHeap.mock.calls.length > 0);
    return fitHeap.mock.lastCall[0];
  };
  const before = await spareBytes();
  const hostData = Buffer.alloc(4 * MIB).toJSON().data;
  expect(before - (await spareBytes())).toBeGreaterThan(4 * hostData.length);
});

test("[RULE23] a query process counts when a job is compared with the container's limit", () => {
  mockSystem(512 * MIB, { "/proc/0/status": "VmRSS:\t  300000 kB\nRssAnon:\t  250000 kB\n" });
  vi.spyOn(process.memoryUsage, "rss").mockReturnValue(300 * MIB);
  const isStopped = () => memoryTest(400)({ heap: 200 * MIB, buffers: 0 });
  expect(isStopped()).toBe(false);
  childProcesses.add(0);
  expect(isStopped()).toBe(true);
  childProcesses.delete(0);
});

test("[RULE23] a large query ends when the container is full", LONG, async () => {
  const peer = await startPeer({ query: true });
  await peer.query("SELECT 1");
  vi.spyOn(process, "constrainedMemory").mockReturnValue(300 * MIB);
  const greedy =
    "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT randomblob(9999) AS b FROM n ORDER BY b";
  await expect(peer.query(greedy, [], { timeoutMs: 60_000 })).rejects.toThrow("than the peer has left");
  expect((await peer.query("SELECT 1")).rows).toEqual([[1]]);
});

test("[RULE19] [RULE20] a stream takes memory from rules, which report that they lack it", async () => {
  const peer = await startPeer({ validate: { "": () => undefined } });
  const write = () => {
    const doc = new Y.Doc();
    doc.getMap("data").set("key", 1);
    return peer.importUpdate("board", Y.encodeStateAsUpdate(doc));
  };
  const lease = streamBudget.lease("ann");
  lease.resize(MIB);
  expect(loadedDocuments.availableBytes).toBeLessThan(loadedDocuments.bytesMax - MIB);
  lease.release();
  await write();
  expect(peer.status().problems).toEqual([]);
  loadedDocuments.makeSpace(loadedDocuments.bytesMax);
  await write();
  expect(peer.status().problems).toMatchObject([{ part: "rules" }]);
  await peer.close();
  expect(loadedDocuments.makeSpace(0)).toBe(loadedDocuments.bytesMax);
});
