/** The jobs that the worker pool runs, and their results. */
import type { YarrowError, YarrowErrorOptions } from "@yarrow/protocol";
import type { Work, WorkResult } from "@yarrow/replica";
import type { Aspects, StoredContent, Wanted } from "./aspects.ts";

export type Job = Work | DescribeWork | TaskWork;

export type JobResult = WorkResult | DescribeResult | TaskResult | LimitExceeded;

/** Small tasks of one peer that share a message. The thread runs them in order, and may stop after any of them. */
export interface Batch {
  readonly kind: "batch";
  readonly jobs: readonly Job[];
  /** Replaces `WORK_BATCH_MS`. */
  readonly batchMs?: number | undefined;
}

/** Tells a thread to close its connection to a data folder, and its caches for it. The answer is an empty batch. */
export interface CloseFolder {
  readonly kind: "close";
  readonly folder: string;
}

export interface BatchResult {
  readonly kind: "batch";
  readonly results: readonly JobResult[];
}

/** A job that was stopped at a limit, which says nothing about the state of its document. */
export interface LimitExceeded extends Extract<WorkResult, { readonly kind: "failed" }> {
  readonly exceeded: "time" | "memory";
  /** The process was full while it had other worker threads, so the job may fit alone. */
  readonly wasCrowded?: true;
}

interface DescribeWork extends StoredContent, Wanted {
  readonly kind: "describe";
}

interface DescribeResult {
  readonly kind: "describe";
  readonly aspects: Partial<Aspects>;
}

export type TaskModule =
  | "copy"
  | "records"
  | "streams"
  | "history"
  | "versions"
  | "lineage"
  | "rows"
  | "collections"
  | "conflicts"
  | "content";

/** A call of one of a feature's tasks; see `tasks.ts`. */
export interface TaskWork {
  readonly kind: "task";
  readonly module: TaskModule;
  readonly task: string;
  readonly folder: string;
  readonly name: string;
  readonly args: readonly unknown[];
}

export interface TaskResult {
  readonly kind: "task";
  readonly value?: unknown;
  /** The documents in which the task found damage. */
  readonly damaged?: readonly string[];
  readonly error?: Pick<YarrowError, "code" | "message"> & Pick<YarrowErrorOptions, "hint" | "words">;
}
