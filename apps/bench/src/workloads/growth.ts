/** Measures what grows with the number of documents: an idle peer's costs, a new peer's sync, a backup and a restore. */
import { statSync } from "node:fs";
import { join } from "node:path";
import { SIZE_LIMITS } from "../faults/mesh/mesh-limits.ts";
import { PeerSet } from "../servers/peer-set.ts";
import { rootsEqual } from "../servers/processes.ts";
import type { Progress } from "../output/progress.ts";
import { peakResidentMB, residentMB } from "../measuring/resident-memory.ts";
import { type Check, type Point, type Result, tableOfSizes } from "../output/results.ts";
import { CLUSTER, fillFolder } from "./size/filled-folder.ts";
import { formatCell } from "../output/table.ts";
import { pause } from "../waiting.ts";

export interface GrowthOptions {
  readonly documents: readonly number[];
  /** Reuses the data folders kept by `size --cache`. Creating a million documents takes minutes. */
  readonly cache?: string | undefined;
  readonly progress: Progress;
}

/** Time for a peer to become idle after starting. */
const SETTLE_MS = 5_000;
const TIMEOUT_MS = 600_000;

export async function runGrowth(options: GrowthOptions): Promise<Result> {
  const points: Point[] = [];
  for (const documents of options.documents) points.push(await measure(documents, options));
  const judge = (what: string, limit: number): Check => {
    const most = Math.max(...points.map((point) => point[what]!));
    return { name: `${what}: under ${limit}`, good: most < limit, found: formatCell(most) };
  };
  return {
    workload: "growth",
    summary: "resource use by number of one-line documents",
    options: { documents: options.documents },
    tables: [tableOfSizes("documents", options.documents, points)],
    checks: [judge("idle memory MB", SIZE_LIMITS.residentMB), judge("start, seconds", SIZE_LIMITS.startMs / 1_000)],
  };
}

async function measure(documents: number, { cache, progress }: GrowthOptions): Promise<Point> {
  await using set = await PeerSet.make(CLUSTER);
  const [folder, backup] = [set.scratch.inside("full"), set.scratch.inside("full.backup")];
  await fillFolder(folder, documents, cache, progress);
  const diskMB = statSync(join(folder, "yarrow.db")).size / 1e6;
  progress.say(`serving ${formatCell(documents)} documents`);
  const [startSeconds, peer] = await timed(() => set.add("full", { discovery: false }));
  await pause(SETTLE_MS);
  const idleMB = residentMB(peer.pid);
  const [syncSeconds, syncMB] = await timed(async () => {
    await using empty = await set.add("empty", { peers: [peer.url] });
    await rootsEqual([peer, empty], TIMEOUT_MS);
    return peakResidentMB(empty.pid);
  });
  const run = async (...words: string[]): Promise<number> => {
    const [seconds, { code, stderr }] = await timed(() => peer.runFor(TIMEOUT_MS, ...words));
    if (code !== 0) throw new Error(`yarrow ${words[0]} failed: ${stderr}`);
    return seconds;
  };
  return {
    "disk MB": diskMB,
    "idle memory MB": idleMB,
    "start, seconds": startSeconds,
    "initial sync of a new peer, seconds": syncSeconds,
    "peak memory of the new peer, MB": syncMB,
    "backup, seconds": await run("backup", backup),
    "restore, seconds": await run("restore", backup, "--data", set.scratch.inside("restored")),
  };
}

async function timed<T>(work: () => Promise<T>): Promise<[seconds: number, result: T]> {
  const startedMs = performance.now();
  const result = await work();
  return [(performance.now() - startedMs) / 1_000, result];
}
