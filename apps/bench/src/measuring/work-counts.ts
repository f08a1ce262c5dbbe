/** Counts the work that peers have done since they started. Unlike CPU time, counts say what has grown. */
import { readFile } from "node:fs/promises";
import type { PeerProcess } from "../servers/processes.ts";

/** Totals, by the name of what is counted. */
export type WorkCounts = ReadonlyMap<string, number>;

export async function countWork(peers: readonly PeerProcess[]): Promise<WorkCounts> {
  const metrics = await Promise.all(peers.map((peer) => peer.admin("/metrics")));
  const totalOf = (pattern: RegExp): number => metrics.reduce((sum, text) => sum + Number(pattern.exec(text)?.[1]), 0);
  return new Map([
    ["engine steps", totalOf(/^yarrow_batches_total\S* (\d+)/mu)],
    ["synced commits", totalOf(/^yarrow_commits_total\S* (\d+)/mu)],
    ["socket writes of peers and tabs", await countDataSegments()],
  ]);
}

/** Each small write is one TCP segment. Linux counts them only for the whole machine. */
async function countDataSegments(): Promise<number> {
  const lines = (await readFile("/proc/net/netstat", "utf8")).split("\n");
  const [names = [], values = []] = lines.filter((line) => line.startsWith("TcpExt:")).map((line) => line.split(" "));
  return Number(values[names.indexOf("TCPOrigDataSent")]);
}
