/** Counts the work that peers have done since they started. Unlike CPU time, counts say what has become dearer. */
import { readFile } from "node:fs/promises";
import type { PeerProcess } from "./processes.ts";

/** Totals, by the name of what is counted. */
export type WorkCounts = ReadonlyMap<string, number>;

const COUNTED = {
  "engine steps": /^yarrow_batches_total\S* (\d+)/mu,
  "synced commits": /^yarrow_commits_total\S* (\d+)/mu,
  "writes to sockets and files": /^syscw: (\d+)/mu,
};

export async function countWork(peers: readonly PeerProcess[]): Promise<WorkCounts> {
  const texts = await Promise.all(
    peers.map(async (peer) => (await readFile(`/proc/${peer.pid}/io`, "utf8")) + (await peer.admin("/metrics"))),
  );
  const totalOf = (pattern: RegExp): number => texts.reduce((sum, text) => sum + Number(pattern.exec(text)?.[1]), 0);
  return new Map(Object.entries(COUNTED).map(([what, pattern]) => [what, totalOf(pattern)]));
}
