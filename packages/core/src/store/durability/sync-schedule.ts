/**
 * Decides when and where the write-ahead log is synced, and keeps unsynced commits from being seen.
 *
 * On a fast disk each commit is synced inline, which is cheapest. On a slow disk the commits of one *turn* (a step of
 * the engine) are synced together in the thread pool afterwards. Until that sync returns they are *unsynced*: SQLite
 * shows them, but a power failure could still undo them. The schedule is *busy* during that sync and during a
 * checkpoint (`checkpointer.ts`).
 *
 * Invariants
 * 1. Only a turn leaves commits unsynced, and no turn runs while the schedule is busy. So at most one turn is unsynced,
 *    and the engine's state does not move between a step and its effects. `engine/loop.ts` holds those effects.
 * 2. Nothing outside the turn can read an unsynced commit. Every query, every transaction and `Replica.read` first call
 *    {@link beforeRead}, which syncs inline. New code is therefore safe without knowing about this module. To keep the
 *    event loop free as well, await {@link synced} before reading, or read a {@link view}.
 * 3. A transaction outside a turn is synced when it returns. {@link write} is the form that does not block.
 * 4. Readers on other connections sync their snapshot themselves (`syncSnapshot` in `sync-file.ts`).
 * 5. A failed sync is final, because the kernel then treats the lost pages as written. The commits stay unsynced, so
 *    reads throw, and the loop stops without performing the held effects.
 *
 * With `durability: normal`, commits are not synced and count as synced at once. Only checkpoints make it busy.
 */
import fs from "node:fs";
import { assert, YarrowError } from "@yarrow/protocol";
import type { Checkpointer, SyncSteps } from "./checkpointer.ts";
import type { Connection } from "../connections/connection.ts";
import { LogPreallocation } from "./log-preallocation.ts";
import { SyncedFile } from "./sync-file.ts";

/** The loop that runs the turns. */
export interface TurnRunner {
  /** Asks for a turn. */
  readonly wake: () => void;
  /** The schedule is no longer busy. */
  readonly resume: () => void;
  readonly onFailed: (error: unknown) => void;
}

interface Task {
  readonly run: () => void;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

export class SyncSchedule {
  readonly #connection: Connection;
  readonly #isFull: boolean;
  /** SQLite never locks this file, so closing our own descriptors cannot release any of its POSIX locks. */
  #log: SyncedFile | undefined;
  readonly #preallocation: LogPreallocation | undefined;
  #checkpointer: Checkpointer | undefined;
  #runner: TurnRunner | undefined;
  /** Set while busy: the procedure, and the sync that it waits for. */
  #job: { readonly steps: SyncSteps; readonly file: SyncedFile; readonly sinceMs: number } | undefined;
  #returned: (() => void) | undefined;
  #isUnsynced = false;
  /** The log's new header is not synced yet. See invariant 3 of `checkpointer.ts`. */
  #isRestarting = false;
  /** A turn or a {@link peek} is running. */
  #seesUnsynced = false;
  #defers = false;
  #isClosed = false;
  readonly #captures: (() => void)[] = [];
  readonly #readers: (() => void)[] = [];
  readonly #writes: Task[] = [];
  readonly #afterCheckpoint: Task[] = [];
  /** Tasks that wait for the current job. */
  readonly #started: Task[] = [];

  constructor(connection: Connection) {
    this.#connection = connection;
    this.#isFull = connection.durability === "full";
    if (this.#isFull) this.#preallocation = new LogPreallocation(this.#openLog().descriptor);
  }

  /** Resolves when nothing is unsynced, or the disk has failed. A read right after it does not block. */
  synced(): Promise<void> {
    if (!this.#isUnsynced || this.#job === undefined) return Promise.resolve();
    return new Promise((resolve) => this.#readers.push(resolve));
  }

  /** Returns a getter for a cheap value as of the last sync. It never blocks. */
  view<T>(read: () => T): () => T {
    let last: T;
    this.#captures.push(() => (last = read()));
    return () => (this.#isUnsynced && !this.#seesUnsynced ? last : read());
  }

  /** Reads without waiting for the sync. It is an exception to invariant 2: the result must reveal no edit. */
  peek<T>(read: () => T): T {
    const before = this.#seesUnsynced;
    this.#seesUnsynced = true;
    try {
      return read();
    } finally {
      this.#seesUnsynced = before;
    }
  }

  /** Runs `body`, which may commit transactions, in the next turn. Resolves with its result when they are synced. */
  write<T>(body: () => T): Promise<T> {
    return this.#enqueue(this.#writes, body);
  }

  /** Runs `body` right after a background checkpoint, so that a checkpoint inside it has nothing left to sync. */
  afterCheckpoint<T>(body: () => T): Promise<T> {
    return this.#enqueue(this.#afterCheckpoint, body);
  }

  /** Syncs the commits that `durability: normal` has left to the operating system. Errors: StoreFailedError. */
  makeDurable(): void {
    if (!this.#isFull) this.#syncNow(this.#openLog());
  }

  /** The size of the log's file, including the part that is free for reuse. */
  get logBytes(): number {
    return fs.fstatSync(this.#openLog().descriptor).size;
  }

  /** How long the sync in progress has taken, or 0 if there is none. */
  get waitingMs(): number {
    return this.#job === undefined ? 0 : performance.now() - this.#job.sinceMs;
  }

  /** Identifies the sync in progress, if there is one. */
  get runningSync(): object | undefined {
    return this.#job;
  }

  /** Calls `listener` when the sync in progress has succeeded, before the loop resumes. It replaces an earlier one. */
  onceSyncReturns(listener: () => void): void {
    this.#returned = listener;
  }

  // For the connection

  /** Invariant 2. Errors: StoreFailedError. */
  beforeRead(): void {
    if (this.#isUnsynced && !this.#seesUnsynced) this.#syncNow(this.#openLog());
  }

  beforeTransaction(): void {
    if (this.#isRestarting) this.#syncNow(this.#openLog());
    else this.beforeRead();
  }

  /** Call it at the end of a transaction that wrote. */
  beforeCommit(): void {
    this.#preallocation?.beforeCommit();
  }

  /** Call it after a commit that wrote. Errors: StoreFailedError. */
  committed(): void {
    if (!this.#isFull) return;
    if (this.#defers) this.#isUnsynced = true;
    else this.#syncNow(this.#openLog());
  }

  /** Gives the schedule the means to checkpoint, which it uses while a loop is attached. */
  useCheckpointer(checkpointer: Checkpointer): void {
    this.#checkpointer = checkpointer;
  }

  /** Closes the database with `closeDatabase`, and then the remaining files. Call {@link finishNow} first. */
  close(closeDatabase: () => void): void {
    this.#isClosed = true;
    try {
      closeDatabase();
    } finally {
      this.#log?.close();
      this.#checkpointer?.close();
    }
  }

  // For the loop

  get isBusy(): boolean {
    return this.#job !== undefined;
  }

  /** Without a loop, every commit is synced inline and SQLite checkpoints by itself. */
  attach(runner: TurnRunner): void {
    this.#openLog();
    this.#runner = runner;
    this.#connection.stopAutomaticCheckpoints();
  }

  detach(): void {
    this.#runner = undefined;
    const tasks = [this.#started, this.#writes, this.#afterCheckpoint].flatMap((queue) => queue.splice(0));
    for (const task of tasks) task.reject(new YarrowError("YARROW_PEER_CLOSED", "the peer is closed"));
  }

  /** Runs the queued writes and `step`. If the schedule is busy afterwards, hold the result until `resume`. */
  turn<T>(step: () => T): T {
    assert(!this.isBusy, "no turn runs during a sync");
    this.#connection.assertSound();
    this.#defers = this.#isFull && this.#openLog().isSlow;
    if (this.#defers) for (const capture of this.#captures) capture();
    this.#seesUnsynced = true;
    let result: T;
    try {
      if (this.#writes.length > 0) this.#start(this.#writes);
      result = step();
    } finally {
      this.#seesUnsynced = this.#defers = false;
    }
    // A write may have caught the failure of its own sync.
    this.#connection.assertSound();
    if (this.#isUnsynced) this.#advance(this.#syncLog());
    else this.#settle();
    return result;
  }

  /** Starts a checkpoint if one is due. Call it after a turn's effects, so that turns and checkpoints alternate. */
  maintain(): void {
    const checkpointer = this.#checkpointer;
    if (checkpointer === undefined || this.#runner === undefined) return;
    if (this.#afterCheckpoint.length > 0 || checkpointer.isDue()) this.#advance(this.#checkpoint(checkpointer));
  }

  /** Syncs on this thread until the schedule is no longer busy, however long the disk takes. */
  finishNow(): void {
    while (this.#job !== undefined) {
      const { steps, file } = this.#job;
      this.#continue(steps, () => this.#syncNow(file), false);
    }
  }

  *#syncLog(): SyncSteps {
    yield this.#openLog();
    this.#isUnsynced = this.#isRestarting = false;
  }

  *#checkpoint(checkpointer: Checkpointer): SyncSteps {
    yield* checkpointer.copyLog(this.#isFull ? undefined : this.#openLog());
    this.#start(this.#afterCheckpoint);
    this.#connection.assertSound();
    this.#isRestarting = checkpointer.restartLog();
    if (this.#isRestarting) yield* this.#syncLog();
  }

  /** Runs a procedure up to its next sync. Unless `inPool` is false, that sync is started in the thread pool. */
  #advance(steps: SyncSteps, inPool = true): void {
    const next = steps.next();
    if (next.done === true) return this.#settle();
    const job = { steps, file: next.value, sinceMs: performance.now() };
    this.#job = job;
    if (!inPool) return;
    job.file.syncLater((error) => {
      // After closing, the descriptor may belong to another file.
      if (this.#isClosed) return;
      if (error !== null) this.#abort(this.#connection.failSync(error));
      else if (this.#job === job) this.#continue(steps, () => this.#connection.assertSound(), true);
    });
  }

  /** Continues a procedure once `confirm` has established that its sync succeeded. */
  #continue(steps: SyncSteps, confirm: () => void, inPool: boolean): void {
    try {
      confirm();
      this.#returned?.();
      this.#returned = undefined;
      this.#advance(steps, inPool);
    } catch (error) {
      return this.#abort(error);
    }
    if (!this.isBusy) this.#runner?.resume();
  }

  /** Invariant 5. */
  #abort(error: unknown): void {
    for (const task of this.#started.splice(0)) task.reject(error);
    this.#runner?.onFailed(error);
    this.#settle();
  }

  #settle(): void {
    this.#job = undefined;
    if (this.#readers.length > 0) for (const resolve of this.#readers.splice(0)) resolve();
    if (this.#started.length > 0) for (const task of this.#started.splice(0)) task.resolve();
  }

  #syncNow(file: SyncedFile): void {
    this.#connection.assertSound();
    try {
      file.syncNow();
    } catch (error) {
      throw this.#connection.failSync(error);
    }
    if (file === this.#log) this.#isUnsynced = this.#isRestarting = false;
  }

  async #enqueue<T>(queue: Task[], body: () => T): Promise<T> {
    const runner = this.#runner;
    if (runner === undefined) return body();
    let result: T;
    return new Promise((resolve, reject) => {
      queue.push({ run: () => void (result = body()), resolve: () => resolve(result), reject });
      runner.wake();
    });
  }

  #start(queue: Task[]): void {
    for (const task of queue.splice(0)) {
      try {
        task.run();
        this.#started.push(task);
      } catch (error) {
        task.reject(error);
      }
    }
  }

  #openLog(): SyncedFile {
    return (this.#log ??= new SyncedFile(`${this.#connection.file}-wal`));
  }
}
