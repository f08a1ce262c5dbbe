/** Tests the comparison: its targets, the `kill -9` workload and the baseline relay. */
import { fileURLToPath } from "node:url";
import Database from "better-sqlite3";
import { expect, test } from "vitest";
import { sweep } from "../../../scripts/test/rounds.ts";
import { selectContenders, selectRows } from "../src/compare/compare.ts";
import { measureCrash } from "../src/compare/crash.ts";
import { type Line, atMost, judge, noMoreThanTheBest, rowOf, shareOfTheBest } from "../src/compare/lines.ts";
import { baselinePair } from "../src/compare/pairs.ts";
import { secureCluster } from "../src/compare/secure-cluster.ts";
import { measureDay } from "../src/compare/working-day.ts";
import { textOf, typeText } from "../src/compare/typing.ts";
import { baseline, hocuspocus, serverOf, yWebsocketServer, yarrow } from "../src/contenders.ts";
import { KeystrokeWriter, readStamps } from "../src/keystrokes.ts";
import { PeerProcess, freePort } from "../src/processes.ts";
import { openRawClient } from "../src/raw-client.ts";
import { makeScratch } from "../src/scratch.ts";
import { waitUntil } from "../src/waiting.ts";

function line(target: Line["target"], ...[ours, relay, other, another]: number[]): Line {
  const found = [
    [yarrow.name, ours],
    [baseline.name, relay],
    [hocuspocus.name, other],
    [yWebsocketServer.name, another],
  ] as const;
  return { what: "cost", found: new Map(found.flatMap(([name, value]) => (value ? [[name, value]] : []))), target };
}

test("targets are ratios to the other servers in the run, and a missing figure gives no verdict", () => {
  expect(judge(line(noMoreThanTheBest, 11, 1, 11, 20))).toMatchObject([{ good: true, found: "11, limit 11" }]);
  expect(judge(line(noMoreThanTheBest, 12, 1, 20, 11))).toMatchObject([{ good: false, found: "12, limit 11" }]);
  expect(judge(line(shareOfTheBest("half", 0.5), 2, 0, 8, 4))).toMatchObject([{ good: true }]);
  expect(judge(line(noMoreThanTheBest, 12))).toEqual([]);
  expect(rowOf(line(noMoreThanTheBest, 11, 10))).toEqual(["cost", 11, undefined, undefined, 10]);
  const losing = (lost) => judge({ what: "lost", found: new Map([[yarrow.name, lost]]), target: atMost(0) });
  expect([...losing(0), ...losing(0.1)].map(({ good }) => good)).toEqual([true, false]);
});

test("a figure that was cut off is shown as a lower bound, and meets no target", () => {
  const cut = { ...line(atMost(20), 15, 10), cutOff: new Set([yarrow.name]) };
  expect(rowOf(cut)).toEqual(["cost", "over 15", undefined, undefined, 10]);
  expect(judge(cut)).toMatchObject([{ good: false, found: "over 15, limit 20" }]);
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

test("a typed text is the same each time", () => {
  const typed = typeText(500);
  expect(typed.text.length).toBeGreaterThan(400);
  expect(typeText(500).text).toBe(typed.text);
  expect(textOf(typed.updates)).toBe(typed.text);
});

test("two relays pass on what they have kept", async () => {
  await using scratch = await makeScratch("baseline");
  const pair = await baselinePair.start(scratch.path);
  try {
    let arrived = 0;
    const reader = await openRawClient(pair.readUrl!, "a", (frame) => (arrived += readStamps(frame)));
    const writer = await openRawClient(pair.url, "a", () => {});
    const keystrokes = new KeystrokeWriter(writer.clientId);
    writer.send([keystrokes.next(1.7e12), keystrokes.next(1.8e12)]);
    await waitUntil(() => arrived === 2);
    for (const node of ["first", "second"]) {
      const database = new Database(scratch.inside(`${node}/log.sqlite`), { readonly: true });
      const rows = database.prepare("SELECT frames FROM log").all() as { frames: Buffer }[];
      expect(rows.reduce((sum, { frames }) => sum + readStamps(frames), 0)).toBe(2);
      database.close();
    }
    await Promise.all([reader.close(), writer.close()]);
  } finally {
    await pair.close();
  }
});

test("an unknown row is rejected before anything starts", () => {
  expect(() => selectRows(["fanout", "speed"])).toThrow("no row speed");
});

test("servers are selected by part of their name", () => {
  expect(selectContenders(["baseline", "yarrow"])).toEqual([yarrow, baseline]);
  expect(() => selectContenders(["redis"])).toThrow("no server redis");
});

test.each(
  sweep([
    ["one peer", yarrow],
    ["three peers with tokens and TLS", secureCluster],
    ["the baseline", baseline],
  ]),
)("a working day on %s delivers keystrokes and cursors, and all tabs return", async (_, contender) => {
  const { keys, cursors, isReturnCutOff } = await measureDay(contender, { tabs: 30, seconds: 1 });
  expect([keys.isCutOff, isReturnCutOff]).toEqual([false, false]);
  // The latency of no cursors at all is NaN.
  expect(cursors.p50Ms).toBeGreaterThan(0);
});
