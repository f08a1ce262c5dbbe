/**
 * Compares a store after ten years of a busy team with a new store of the same visible content, and measures how long
 * keystrokes wait while `yarrow compact` returns free space. `decade.ts` builds the folders, and real peers serve them.
 */
import { once } from "node:events";
import { statSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { PeerSet } from "../../servers/peer-set.ts";
import { type PeerProcess, launch, readLines } from "../../servers/processes.ts";
import { preciseProcessorMs } from "../../measuring/processor-time.ts";
import type { Progress } from "../../output/progress.ts";
import { atRest } from "../../measuring/rest.ts";
import type { Check, Result } from "../../output/results.ts";
import { median } from "../../measuring/statistics.ts";
import { Typist } from "../../clients/typist.ts";
import { pause } from "../../waiting.ts";
import { CLUSTER, DECADE_PROGRAM, type Decade, HANDBOOK, MONTH } from "./decade.ts";

export interface AgeingOptions {
  readonly months: number;
  readonly idleSeconds: number;
  readonly progress: Progress;
}

/** A value for the aged store and one for the new store. */
type Pair<T> = readonly [T, T];

const RATIO_MAX = 1.5;
const WAIT_MS_MAX = 100;
const STARTS = 5;
const KEYSTROKES = { turns: 8, each: 500 } as const;
/** A daemon starts its first worker thread within this time, which would outweigh an idle minute. */
const WORKER_START_MS = 6_000;
const TYPING_PAUSE_MS = 5;
const COMPACT_TIMEOUT_MS = 300_000;
const SERVE = { discovery: false, words: ["--authors"] } as const;

export async function runAgeing({ months, idleSeconds, progress }: AgeingOptions): Promise<Result> {
  await using set = await PeerSet.make(CLUSTER);
  const decade = await buildFolders(set.scratch.path, months, progress);
  const peers = [await set.add("aged", SERVE), await set.add("new", SERVE)] as const;
  await Promise.all(peers.map(compact));
  const diskMB = [sizeMB(set, "aged"), sizeMB(set, "new")] as const;
  progress.say("starting");
  const startMs = await measureStarts(peers);
  progress.say("idling");
  const idleMs = await measureIdleMinute(peers, idleSeconds);
  progress.say("typing");
  const keystrokeMs = await measureKeystrokes(peers);
  await Promise.all(peers.map((peer) => peer.stop()));
  progress.say("compacting");
  const shrunk = await measureCompaction(set);
  const costs = [
    ["a keystroke, CPU ms", ...keystrokeMs],
    ["a merge patch, ms", decade.aged.patchMs, decade.new.patchMs],
    ["a start, CPU ms", ...startMs],
    ["an idle minute, CPU ms", ...idleMs],
  ] as const;
  const sizes = [
    ["downloads of all documents, MB", decade.aged.downloadBytes / 1e6, decade.new.downloadBytes / 1e6],
    ["database after compaction, MB", ...diskMB],
  ] as const;
  const allowedMB = (2 * decade.aged.downloadBytes + decade.aged.versionBytes) / 1e6;
  return {
    workload: "ageing",
    summary: `a store after ${months} months of use, and a new store with the same visible content`,
    options: { months, idleSeconds, ...MONTH },
    tables: [
      {
        title: "Costs",
        head: ["cost", "aged", "new", "ratio"],
        rows: [...costs, ...sizes].map(([cost, aged, fresh]) => [cost, aged, fresh, aged / fresh]),
      },
      {
        title: "Returning free space",
        head: ["MB before", "MB after", "seconds", "longest keystroke ms"],
        rows: [[shrunk.beforeMB, shrunk.afterMB, shrunk.seconds, shrunk.longestMs]],
      },
    ],
    checks: [
      ...costs.map(([cost, aged, fresh]) =>
        atMost(`${cost.split(",")[0]}, aged to new`, aged / fresh, RATIO_MAX, "times"),
      ),
      atMost("the compacted database, against twice the downloads plus the versions", diskMB[0], allowedMB, "MB"),
      atMost("the emptied database after compaction, against half its size", shrunk.afterMB, shrunk.beforeMB / 2, "MB"),
      atMost("the longest keystroke during compaction", shrunk.longestMs, WAIT_MS_MAX, "ms"),
    ],
  };
}

async function buildFolders(folder: string, months: number, progress: Progress): Promise<Decade> {
  const child = launch(process.execPath, [DECADE_PROGRAM, folder, String(months)], {});
  let result: Decade | undefined;
  readLines(child, (line) => {
    if (line.startsWith("{")) result = JSON.parse(line) as Decade;
    else progress.at(Number(line), months, `month ${line} of ${months}`);
  });
  const [errors] = await Promise.all([text(child.stderr!), once(child, "close")]);
  if (result === undefined) throw new Error(`The aged store could not be built:\n${errors}`);
  return result;
}

async function measureStarts(peers: Pair<PeerProcess>): Promise<Pair<number>> {
  const startsMs: Pair<number[]> = [[], []];
  for (let turn = 0; turn < STARTS; turn++) {
    for (const [at, peer] of peers.entries()) {
      await peer.stop();
      await peer.restart();
      startsMs[at]!.push(preciseProcessorMs(peer.pid));
    }
  }
  return [median(startsMs[0]), median(startsMs[1])];
}

async function measureIdleMinute(peers: Pair<PeerProcess>, seconds: number): Promise<Pair<number>> {
  await pause(WORKER_START_MS);
  await atRest({ pids: peers.map(({ pid }) => pid) });
  const before = peers.map(({ pid }) => preciseProcessorMs(pid));
  await pause(seconds * 1_000);
  const used = (at: 0 | 1): number => ((preciseProcessorMs(peers[at].pid) - before[at]!) * 60) / seconds;
  return [used(0), used(1)];
}

async function measureKeystrokes(peers: Pair<PeerProcess>): Promise<Pair<number>> {
  await using aged = await Typist.open(peers[0].url, HANDBOOK);
  await using fresh = await Typist.open(peers[1].url, HANDBOOK);
  const usedMs = [0, 0];
  // The first turn warms up the JIT compiler. The others are added up, so that occasional compactions count.
  for (let turn = 0; turn <= KEYSTROKES.turns; turn++) {
    for (const [at, typist] of [aged, fresh].entries()) {
      if (turn === 1) usedMs[at] = -preciseProcessorMs(peers[at]!.pid);
      await typist.write(KEYSTROKES.each, 1);
    }
  }
  const each = (at: 0 | 1): number =>
    (usedMs[at]! + preciseProcessorMs(peers[at].pid)) / (KEYSTROKES.turns * KEYSTROKES.each);
  return [each(0), each(1)];
}

async function measureCompaction(
  set: PeerSet,
): Promise<{ beforeMB: number; afterMB: number; seconds: number; longestMs: number }> {
  const beforeMB = sizeMB(set, "emptied");
  const peer = await set.add("emptied", SERVE);
  await using typist = await Typist.open(peer.url, HANDBOOK);
  await typist.write(KEYSTROKES.each, 1);
  const startedMs = performance.now();
  const done = new AbortController();
  const compacted = compact(peer).finally(() => done.abort());
  let longestMs = 0;
  while (!done.signal.aborted) {
    const sentMs = performance.now();
    await typist.write(1, 1);
    longestMs = Math.max(longestMs, performance.now() - sentMs);
    await pause(TYPING_PAUSE_MS);
  }
  await compacted;
  return { beforeMB, afterMB: sizeMB(set, "emptied"), seconds: (performance.now() - startedMs) / 1_000, longestMs };
}

async function compact(peer: PeerProcess): Promise<void> {
  const { code, stderr } = await peer.runFor(COMPACT_TIMEOUT_MS, "compact");
  if (code !== 0) throw new Error(`yarrow compact failed:\n${stderr}`);
}

function sizeMB(set: PeerSet, folder: string): number {
  return statSync(join(set.scratch.inside(folder), "yarrow.db")).size / 1e6;
}

function atMost(name: string, value: number, allowed: number, unit: string): Check {
  return { name, good: value <= allowed, found: `${value.toFixed(2)} ${unit}, allowed ${allowed.toFixed(2)}` };
}
