/** Measures how a flood of failed authentication attempts affects the latency of authenticated clients. */
import { execFileSync } from "node:child_process";
import { startCrowd } from "../clients/crowd.ts";
import { writePaced } from "../clients/fanout-writer.ts";
import type { ReadersAnswer, ReadersQuestion } from "../clients/fanout-readers.ts";
import { INSPECTABLE, collectedBytes } from "../measuring/heap.ts";
import { openLoadClient } from "../clients/load-client.ts";
import { PeerSet } from "../servers/peer-set.ts";
import { YARROW } from "../servers/processes.ts";
import { type Progress, silent } from "../output/progress.ts";
import type { Result } from "../output/results.ts";
import { median } from "../measuring/statistics.ts";
import type { FloodAnswer, FloodQuestion } from "./strangers-requests.ts";

/** The allowed increase in delivery latency during the flood. */
const SLOWER_MS_MAX = 20;
/** The allowed growth in retained memory between the first and last round. */
const GROWN_MB_MAX = 8;
const UPDATES_PER_SECOND = 100;

export interface StrangersOptions {
  readonly perSecond?: number;
  readonly readers?: number;
  readonly seconds?: number;
  readonly runs?: number;
  readonly progress?: Progress;
}

const KNOCKS = { none: undefined, "from one address": false, "from many addresses": true } as const;
type Who = keyof typeof KNOCKS;

export async function runStrangers(options: StrangersOptions): Promise<Result> {
  const { perSecond = 1_000, readers = 50, seconds = 5, runs = 4, progress = silent } = options;
  await using set = await PeerSet.make("strangers");
  const key = set.scratch.inside("app.key");
  const yarrow = (...words: string[]): string =>
    execFileSync(process.execPath, [YARROW, ...words], { encoding: "utf8" }).trim();
  const auth = yarrow("auth", "new", "--out", key);
  const peer = await set.add("peer", {
    words: ["--auth", auth, "--behind-proxy", "loopback"],
    nodeOptions: INSPECTABLE,
  });
  const name = `notes?token=${yarrow("token", "notes", "--write", "--key", key)}`;
  await using crowd = startCrowd<ReadersQuestion, ReadersAnswer>("clients/fanout-readers");
  await using strangers = startCrowd<FloodQuestion, FloodAnswer>("faults/strangers-requests");
  await crowd.ask({ kind: "open", url: peer.url, name, readers });
  const writer = await openLoadClient(peer.url, name, () => {});
  const found: Record<Who, number[]> = { none: [], "from one address": [], "from many addresses": [] };
  const memory: number[] = [];
  let unanswered = 0;
  const turns = Array.from({ length: runs }, () => Object.keys(KNOCKS) as Who[]).flat();
  for (const [at, who] of turns.entries()) {
    progress.at(at, turns.length, `strangers: ${who}`);
    await crowd.ask({ kind: "reset" });
    const fromEverywhere = KNOCKS[who];
    const knocking =
      fromEverywhere === undefined
        ? undefined
        : strangers.ask({ port: peer.options.port, perSecond, seconds, fromEverywhere });
    await writePaced(writer, UPDATES_PER_SECOND, seconds);
    const knocked = await knocking;
    if (knocked !== undefined) unanswered += knocked.knocks - knocked.answered;
    found[who].push((await crowd.ask({ kind: "report" })).p50Ms);
    if (at % Object.keys(KNOCKS).length === 2) memory.push((await collectedBytes(peer)) / 1e6);
  }
  writer.close();
  progress.end();
  return judge({ perSecond, readers, seconds, runs }, found, { memory, unanswered });
}

function judge(
  options: Required<Omit<StrangersOptions, "progress">>,
  found: Record<Who, number[]>,
  { memory, unanswered }: { readonly memory: readonly number[]; readonly unanswered: number },
): Result {
  const { perSecond, readers, seconds, runs } = options;
  const medians = Object.fromEntries(Object.entries(found).map(([who, all]) => [who, median(all)])) as Record<
    Who,
    number
  >;
  const slower = Math.max(medians["from one address"], medians["from many addresses"]) - medians.none;
  const grown = (memory.at(-1) ?? Number.NaN) - (memory[0] ?? Number.NaN);
  return {
    workload: "strangers",
    summary: `${perSecond} failed authentication attempts per second, with one writer and ${readers} authenticated readers`,
    options: { ...options },
    tables: [
      {
        title: "Deliveries",
        head: ["failed attempts", "p50 ms"],
        rows: Object.entries(medians).map(([who, ms]) => [who, ms.toFixed(2)]),
      },
    ],
    checks: [
      {
        name: `failed attempts add a latency of at most ${SLOWER_MS_MAX} ms`,
        good: slower <= SLOWER_MS_MAX,
        found: `${slower.toFixed(2)} ms`,
      },
      {
        name: "memory stays flat",
        good: grown <= GROWN_MB_MAX,
        found: `${grown.toFixed(0)} MB more after ${runs} rounds than after the first, of ${(memory[0] ?? 0).toFixed(0)} MB`,
      },
      {
        name: "every attempt gets a response",
        good: unanswered === 0,
        found: `${unanswered} of ${perSecond * seconds * runs * 2} got no response within 10 s`,
      },
    ],
  };
}
