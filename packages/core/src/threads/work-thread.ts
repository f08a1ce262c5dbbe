/**
 * The worker thread that `shared-workers.ts` starts. It lowers its priority before loading the job code, reports that it
 * is ready, and then runs jobs one at a time.
 */
import { getHeapStatistics } from "node:v8";
import type { HeapInfo } from "node:v8";
import { serveJobs } from "../base/threads/child-channel.ts";
import { collectWhenIdle } from "../base/memory/idle-gc.ts";
import { WORK_BATCH_MS, WORK_SPENT_HEAP_MIB, WORK_STANDBY_HEAP_MIB } from "../base/limits.ts";
import { lowerThreadPriority } from "../base/threads/lower-priority.ts";
import { closeTaskCaches } from "../base/caches/space-caches.ts";
import type { WorkAnswer } from "../engine/shared-workers.ts";
import type { Batch, BatchResult, CloseFolder, Job, JobResult } from "../engine/jobs.ts";
import { closeConnectionTo, keepConnectionTo } from "../store/connections/kept-connection.ts";

type DoJob = (job: Job) => Promise<JobResult>;

/** Buffers of more than this are collected after a job, because the main thread is about to copy a result as large. */
const COLLECTED_BYTES_MIN = 32 * 2 ** 20;

lowerThreadPriority(5);
collectWhenIdle(globalThis.gc);
// No top-level `await`, which would fail an application's CommonJS build that includes this package.
void import("./do-job.ts").then(({ doJob }) => serve(doJob));

function serve(doJob: DoJob): void {
  serveJobs<Job | Batch | CloseFolder, WorkAnswer>(async (job, answer) => {
    if (job.kind === "close") {
      closeConnectionTo(job.folder);
      closeTaskCaches(job.folder);
      return answer({ result: { kind: "batch", results: [] }, heap: "small" });
    }
    const first = job.kind === "batch" ? job.jobs[0] : job;
    if (first?.kind === "task") keepConnectionTo(first.folder);
    const result = await (job.kind === "batch" ? doBatch(job, doJob) : doJob(job));
    const statistics = getHeapStatistics();
    const heap = heapState(statistics);
    if (heap !== "spent" && statistics.external_memory > COLLECTED_BYTES_MIN) globalThis.gc?.();
    // A snapshot has a buffer of its own, and cloning it would make two more copies of the document.
    answer({ result, heap }, result.kind === "compact" ? [result.snapshot.buffer as ArrayBuffer] : []);
  });
}

function heapState({ total_physical_size: heapBytes, external_memory: bufferBytes }: HeapInfo): WorkAnswer["heap"] {
  if (heapBytes > WORK_SPENT_HEAP_MIB * 2 ** 20) return "spent";
  return heapBytes + bufferBytes > WORK_STANDBY_HEAP_MIB * 2 ** 20 ? "grown" : "small";
}

async function doBatch({ jobs, batchMs = WORK_BATCH_MS }: Batch, doJob: DoJob): Promise<BatchResult> {
  const endsAtMs = performance.now() + batchMs;
  const results: JobResult[] = [];
  for (const job of jobs) {
    results.push(await doJob(job));
    if (performance.now() >= endsAtMs) break;
  }
  return { kind: "batch", results };
}
