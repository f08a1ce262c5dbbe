/** Tests the comparison: its limits, the `kill -9` workload and the working day. */
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { sweep } from "@yarrow/testing/rounds";
import { selectContenders, selectRows } from "../src/workloads/compare/compare.ts";
import { measureCrash } from "../src/workloads/compare/crash.ts";
import { openingLabels } from "../src/workloads/compare/day-rows.ts";
import { silent } from "../src/output/progress.ts";
import { CONTENDERS, type Line, judge, rowOf } from "../src/workloads/compare/lines.ts";
import { floorCluster, yarrowCluster } from "../src/workloads/compare/clusters.ts";
import { secureCluster } from "../src/workloads/compare/secure-cluster.ts";
import { measureDay, medianOf } from "../src/workloads/compare/working-day.ts";
import { hocuspocus, serverOf, yarrow } from "../src/servers/contenders.ts";
import { PeerProcess, freePort } from "../src/servers/processes.ts";

const line = (ours, limit): Line => ({
  what: "cost",
  found: new Map([
    [yarrow.name, ours],
    [hocuspocus.name, 10],
  ]),
  limit,
});

test("only Yarrow's figure is held to a limit, and a missing figure gives no verdict", () => {
  expect([0, 0.1, undefined].flatMap((ours) => judge(line(ours, 0))).map(({ good }) => good)).toEqual([true, false]);
  expect(rowOf(line(11, 0), CONTENDERS)).toEqual(["cost", 11, undefined, 10]);
});

test("a figure that was cut off is shown as a lower bound, and meets no target", () => {
  const cut = { ...line(15, 20), cutOff: new Set([yarrow.name]) };
  expect(rowOf(cut, CONTENDERS)).toEqual(["cost", "over 15", undefined, 10]);
  expect(judge(cut)).toMatchObject([{ good: false, found: "over 15" }]);
});

test("each figure of several runs is their median, and one lower bound makes the delays lower bounds", () => {
  const run = (p99Ms, cores, isCutOff = false) => {
    const keys = { p50Ms: 1, p99Ms, isCutOff };
    return { keys, cursors: keys, memoryMB: 1, cores, backgroundCores: 0, work: new Map() };
  };
  expect(medianOf([run(900, 2), run(10, 3), run(20, 1)])).toEqual(run(20, 2));
  expect(medianOf([run(900, 2, true), run(10, 3), run(20, 1)])).toEqual(run(20, 2, true));
});

const CRASH = { documents: 2, seconds: 1, rate: 200, windowUpdates: 8 };

test("kill -9 loses no edit that Yarrow showed to an observer", async () => {
  expect(await measureCrash(yarrow, CRASH)).toMatchObject({ lost: 0, lostSeconds: 0 });
});

test("kill -9 is found to lose edits on a server that shows them before it stores them", async () => {
  const program = { path: fileURLToPath(new URL("./stand-in/peer.ts", import.meta.url)), env: { FORGETFUL: "1" } };
  const start = async (data) => serverOf(await PeerProcess.start({ data, port: await freePort(), program }));
  const { lost } = await measureCrash({ name: "forgetful", start }, CRASH);
  expect(lost).toBeGreaterThan(0);
});

test("the minimal relay stores each edit before it shows it", async () => {
  expect(await measureCrash(floorCluster, CRASH)).toMatchObject({ lost: 0 });
});

test("an unknown row is rejected before anything starts", () => {
  expect(() => selectRows(["day", "speed"])).toThrow("no row speed");
});

test("servers are selected by part of their name", () => {
  const [day] = selectRows(["day"]);
  expect(selectContenders(day, ["hocus", "yarrow"])).toEqual([yarrow, hocuspocus]);
  expect(() => selectContenders(day, ["redis"])).toThrow("no server redis");
});

test.each(
  sweep([
    ["one peer", yarrow],
    ["three peers with tokens and TLS", secureCluster],
    ["three peers", yarrowCluster],
    ["three minimal relays", floorCluster],
  ]),
)("a working day on %s delivers keystrokes and cursors, and all tabs return", async (_, contender) => {
  const { keys, cursors, isReturnCutOff } = await measureDay(contender, { tabs: 30, seconds: 1 });
  expect([keys.isCutOff, isReturnCutOff]).toEqual([false, false]);
  // The latency of no cursors at all is NaN.
  expect(cursors.p50Ms).toBeGreaterThan(0);
});

test("the day on three servers also shows uploading and opening together", async () => {
  const [row] = selectRows(["day-cluster"]);
  const sizes = { tabs: [9], daySeconds: 0.5, runs: 1 };
  const lines = await row.measure({ sizes, contenders: [floorCluster], progress: silent });
  const secondsOf = (label) => lines.find(({ what }) => what === label).found.get(floorCluster.name);
  const { upload, open, both } = openingLabels(9);
  expect(secondsOf(both)).toBeGreaterThan(0);
  expect(secondsOf(both)).toBe(secondsOf(upload) + secondsOf(open));
});
