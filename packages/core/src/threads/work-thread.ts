/**
 * The worker thread that `shared-workers.ts` starts. It lowers its priority before loading the job code, reports that it
 * is ready, and then runs jobs one at a time.
 */
import { getHeapStatistics } from "node:v8";
import { parentPort } from "node:worker_threads";
import { assert } from "@yarrow/protocol";
import { collectWhenIdle } from "../base/idle-gc.ts";
import { WORK_BATCH_MS, WORK_SPENT_HEAP_MIB } from "../base/limits.ts";
import { lowerThreadPriority } from "../base/lower-priority.ts";
import type { WorkThreadMessage } from "../engine/shared-workers.ts";
import type { Batch, BatchResult, Job, JobResult } from "../engine/jobs.ts";
import { keepConnectionTo } from "../store/kept-connection.ts";

/** Buffers of more than this are collected after a job, because the main thread is about to copy a result as large. */
const COLLECTED_BYTES_MIN = 32 * 2 ** 20;

lowerThreadPriority(5);
collectWhenIdle(globalThis.gc);
const { doJob } = await import("./do-job.ts");
const port = parentPort;
assert(port !== null, "work-thread runs in a worker only");
const say = (message: WorkThreadMessage): void => port.postMessage(message);

port.on("message", async (job: Job | Batch) => {
  const first = job.kind === "batch" ? job.jobs[0] : job;
  keepConnectionTo(first?.kind === "task" ? first.folder : undefined);
  const result = await (job.kind === "batch" ? doBatch(job) : doJob(job));
  const heap = getHeapStatistics();
  if (heap.total_physical_size > WORK_SPENT_HEAP_MIB * 2 ** 20) say({ kind: "spent" });
  else if (heap.external_memory > COLLECTED_BYTES_MIN) globalThis.gc?.();
  // A snapshot has a buffer of its own, and cloning it would make two more copies of the document.
  port.postMessage(result, result.kind === "compact" ? [result.snapshot.buffer as ArrayBuffer] : []);
});
say({ kind: "ready" });

async function doBatch({ jobs }: Batch): Promise<BatchResult> {
  const endsAtMs = performance.now() + WORK_BATCH_MS;
  const results: JobResult[] = [];
  for (const job of jobs) {
    results.push(await doJob(job));
    if (performance.now() >= endsAtMs) break;
  }
  return { kind: "batch", results };
}
