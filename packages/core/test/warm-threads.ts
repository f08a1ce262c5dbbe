/**
 * Keeps the process's work threads running between tests. They exit with the last peer, so every test that converts
 * content or reads history would otherwise start new ones, which often costs more than the test itself.
 */
import { expect } from "vitest";
import { WorkerPool } from "../src/engine/worker-pool.ts";

const KINDS = ["replica", "history", "content"] as const;

/** Each counts as a peer, and never submits a job. */
let pools: WorkerPool[] = [];

export function keepThreads(): void {
  if (pools.length === 0) pools = KINDS.map((kind) => new WorkerPool(() => expect.unreachable(), { kind }));
}

/** Ends the threads, for a file that tests when they start and exit. The next file keeps them again. */
export async function releaseThreads(): Promise<void> {
  await Promise.all(pools.splice(0).map((pool) => pool.close()));
}
