/** The loads on which two builds are compared. Each starts new peers, because a peer's first minute counts too. */
import { join } from "node:path";
import { importWhileTyping } from "../backend/import.ts";
import { untilIdle } from "../backend/usage.ts";
import { measureDay } from "../compare/working-day.ts";
import { measureIngest } from "../ingest.ts";
import { rootsEqual } from "../../servers/processes.ts";
import { backgroundSeconds, processorSeconds } from "../../measuring/processor-time.ts";
import { makePumps } from "../records/dataset.ts";
import { peakResidentMB } from "../../measuring/resident-memory.ts";
import { makeScratch } from "../../scratch.ts";
import { CLUSTER, runProgram } from "../size/filled-folder.ts";
import { quantile } from "../../measuring/statistics.ts";
import type { Build } from "./build.ts";

export interface Sizes {
  readonly peers: number;
  readonly tabs: number;
  /** The measured typing time of the working day. The warm-ups and the ingest are shares of it. */
  readonly seconds: number;
  /** The documents that a new peer fetches. The bulk load creates half as many records. */
  readonly documents: number;
}

/** Lower values are better. */
export interface Figure {
  readonly what: string;
  readonly value: number;
  /** The highest acceptable ratio to the other build. Without one, the figure only explains the others. */
  readonly ratioMax?: number;
}

export interface Load {
  readonly name: string;
  readonly measure: (build: Build, sizes: Sizes) => Promise<Figure[]>;
}

const RATIO_MAX = 1.1;
/** A single stall of the machine can move the 99th percentile. */
const TAIL_RATIO_MAX = 2;
const BACKGROUND = "of which outside the main thread";
const CATCH_UP_TIMEOUT_MS = 300_000;

export const LOADS: readonly Load[] = [
  { name: "day", measure: day },
  { name: "ingest", measure: ingest },
  { name: "catch-up", measure: catchUp },
  { name: "bulk", measure: bulk },
];

async function day(build: Build, { peers, tabs, seconds }: Sizes): Promise<Figure[]> {
  const options = { tabs, seconds, warmUpSeconds: (2 * seconds) / 3, returnSecondsMax: 0, corrects: true };
  const { cores, backgroundCores, keys, memoryMB, work } = await measureDay(build.cluster(peers), options);
  return [
    { what: "cores used", value: cores, ratioMax: RATIO_MAX },
    { what: BACKGROUND, value: backgroundCores },
    { what: "keystroke to another tab, p50 ms", value: keys.p50Ms, ratioMax: RATIO_MAX },
    { what: "keystroke to another tab, p99 ms", value: keys.p99Ms, ratioMax: TAIL_RATIO_MAX },
    { what: "memory MB", value: memoryMB, ratioMax: RATIO_MAX },
    ...[...work].map(([what, value]) => ({ what: `${what} per keystroke`, value })),
  ];
}

async function ingest(build: Build, { seconds }: Sizes): Promise<Figure[]> {
  const load = { documents: 100, windowUpdates: 64, seconds: seconds / 3, warmUpMs: 200 * seconds };
  const { cpuPerMillion, backgroundPerMillion } = await measureIngest(build.cluster(1), load);
  return [
    { what: "CPU µs per update", value: cpuPerMillion, ratioMax: RATIO_MAX },
    { what: BACKGROUND, value: backgroundPerMillion },
  ];
}

async function catchUp(build: Build, { documents }: Sizes): Promise<Figure[]> {
  await using scratch = await makeScratch("catch-up");
  // Each build fills its own folder, because an older one may not open that of a newer one.
  const filler = join(build.path, "apps/bench/dist/workloads/size/folder.js");
  await runProgram([filler, scratch.inside("full"), CLUSTER, String(documents)]);
  await using full = await build.startPeer(scratch.inside("full"), []);
  const before = { cpu: processorSeconds(full.pid), background: backgroundSeconds(full.pid), atMs: performance.now() };
  await using empty = await build.startPeer(scratch.inside("empty"), [full]);
  await rootsEqual([full, empty], CATCH_UP_TIMEOUT_MS);
  const seconds = (performance.now() - before.atMs) / 1_000;
  const cpu = processorSeconds(full.pid, empty.pid) - before.cpu;
  const background = backgroundSeconds(full.pid, empty.pid) - before.background;
  return [
    { what: "seconds from the new peer's start", value: seconds },
    { what: "CPU µs per document on both peers", value: (1e6 * cpu) / documents, ratioMax: RATIO_MAX },
    { what: BACKGROUND, value: (1e6 * background) / documents },
    { what: "peak memory of the new peer, MB", value: peakResidentMB(empty.pid), ratioMax: RATIO_MAX },
  ];
}

async function bulk(build: Build, { documents }: Sizes): Promise<Figure[]> {
  await using scratch = await makeScratch("bulk");
  const data = scratch.inside("data");
  await using peer = await build.startPeer(data, []);
  const server = { url: peer.url, data, pid: () => peer.pid };
  const pumps = makePumps(Math.ceil(documents / 2));
  const beforeMs = await untilIdle([peer.pid]);
  const imported = await importWhileTyping(server, scratch.inside("pumps.csv"), pumps);
  const cpuMs = (await untilIdle([peer.pid])) - beforeMs;
  return [
    { what: "CPU µs per new record", value: (1_000 * cpuMs) / pumps.length, ratioMax: RATIO_MAX },
    { what: "keystroke during the import, p50 ms", value: quantile(imported.delaysMs, 0.5) },
    { what: "keystroke during the import, p99 ms", value: quantile(imported.delaysMs, 0.99), ratioMax: TAIL_RATIO_MAX },
    { what: "peak memory of the peer, MB", value: imported.peerMB, ratioMax: RATIO_MAX },
  ];
}
