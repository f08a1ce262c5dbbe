/**
 * Decides to which data folders a worker thread keeps a connection (`store/connections/kept-connection.ts`). It runs on the main
 * thread, so that all workers share one budget.
 *
 * Invariants
 * 1. A folder is listed from before its first job until the thread has confirmed the closing, or has exited.
 * 2. A thread can always keep one connection. It gets more only while the process has room for them.
 * 3. Without room, the folder that was used last gives way. If the oldest did, spaces that are read in turn would never
 *    find their connection. Unused connections expire instead.
 */
import type { Child } from "../base/threads/child.ts";
import { FileLimit } from "../base/files/file-limit.ts";
import { KEPT_CONNECTIONS_MAX, KEPT_CONNECTION_IDLE_MS } from "../base/limits.ts";
import { budgetOf } from "../base/memory/memory-budget.ts";
import type { CloseFolder } from "./jobs.ts";

/** A connection has two descriptors, so together they take an eighth of the open file limit at most. */
const FILE_LIMIT_PER_CONNECTION = 16;

/** The connections of all threads. */
let total = 0;

export class KeptFolders {
  readonly #worker: Pick<Child<CloseFolder>, "open" | "ended">;
  readonly #files = new FileLimit();
  readonly #totalMax: number;
  /** Least recently used first. */
  readonly #usedAtMs = new Map<string, number>();
  readonly #closing = new Set<PromiseWithResolvers<void> & { readonly folder: string }>();

  constructor(worker: Pick<Child<CloseFolder>, "open" | "ended">, totalMax: number = budgetOf(KEPT_CONNECTIONS_MAX)) {
    this.#totalMax = Math.min(totalMax, this.#files.max / FILE_LIMIT_PER_CONNECTION);
    this.#worker = worker;
    void worker.ended.then(() => {
      total -= this.#usedAtMs.size;
      this.#usedAtMs.clear();
      for (const { resolve } of this.#closing) resolve();
    });
  }

  has(folder: string): boolean {
    return this.#usedAtMs.has(folder) || [...this.#closing].some((closing) => closing.folder === folder);
  }

  /** Call it before a job of this folder is sent. */
  use(folder: string): void {
    const nowMs = performance.now();
    const isKept = this.#usedAtMs.delete(folder);
    for (const [other, usedAtMs] of this.#usedAtMs) {
      if (nowMs - usedAtMs < KEPT_CONNECTION_IDLE_MS) break;
      this.#close(other);
    }
    if (!isKept) {
      this.#makeRoom();
      total++;
    }
    this.#usedAtMs.set(folder, nowMs);
  }

  closeAllBut(folder: string | undefined): void {
    for (const other of this.#usedAtMs.keys()) if (other !== folder) this.#close(other);
  }

  /** Resolves when the thread has no file of this folder open. A busy thread first finishes its job. */
  async release(folder: string): Promise<void> {
    this.#close(folder);
    await [...this.#closing].findLast((closing) => closing.folder === folder)?.promise;
  }

  #makeRoom(): void {
    const latest = [...this.#usedAtMs.keys()].at(-1);
    if (latest === undefined) return;
    if (total >= this.#totalMax || this.#files.admits() !== "everybody") this.#close(latest);
  }

  #close(folder: string): void {
    if (!this.#usedAtMs.delete(folder)) return;
    total--;
    const closing = { folder, ...Promise.withResolvers<void>() };
    this.#closing.add(closing);
    const job = this.#worker.open(() => {
      job.close();
      this.#closing.delete(closing);
      closing.resolve();
    });
    job.send({ kind: "close", folder });
  }
}
