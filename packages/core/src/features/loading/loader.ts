/**
 * Loads documents from the application's own store, with the `load` hook. `reloader.ts` asks again for
 * documents that the peer already has.
 *
 * Invariants
 * 1. The content of a name that was never written, deleted or erased is imported as the document's first
 *    incarnation, so a deletion wins over it in any order, here and on other peers.
 * 2. A failure or a refusal stores nothing, and lets no caller proceed.
 * 3. Concurrent callers share one load. They proceed as soon as the document exists, wherever it came from.
 * 4. A deleted name is loaded only for an editor or a write, and only if the application has been seen without content
 *    for it since the deletion. Its row has then returned, and an empty document would overwrite it.
 * 5. A peer in its initial sync does not load, because the cluster may have the document or its deletion.
 */
import { deletionOf, isAlive, writtenIncarnation } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { checkName, endingMarks, isReservedName } from "@yarrow/replica";
import type { ArrivalSequence } from "@yarrow/replica";
import { sleep } from "../../base/time/background.ts";
import { unlessAborted } from "../../base/concurrency/unless-aborted.ts";
import { incarnationOf } from "../../documents/reader.ts";
import { absentRecord } from "../../companions/records.ts";
import { isRowGone } from "../../companions/row-marks.ts";
import type { RowEvidence } from "../../companions/row-marks.ts";
import { namesIn, signalIn } from "../../scopes/operations.ts";
import type { Operation } from "../../scopes/operations.ts";
import { ARRIVED, HookCalls, isRefusal, loadFailure } from "./hook-calls.ts";
import type { LoaderParts } from "./hook-calls.ts";
import { LOADS_WAITING_MAX, LOAD_RETRY_MS, RELOAD_WAIT_MS, STORE_TRIES_MAX } from "./load-limits.ts";
import { LoadedStates } from "./loaded-states.ts";
import { Reloader } from "./reloader.ts";
import { RowMerger } from "./row-merger.ts";
import { stateOf } from "./row.ts";
import type { Row } from "./row.ts";
import type { Kernel, Uses } from "../../documents/kernel.ts";

interface Running {
  readonly done: Promise<void>;
  readonly abort: AbortController;
  /** The name's incarnation when the load began. */
  readonly before: Incarnation;
}

/** How often waiting loads look for documents that have arrived, and for the end of the initial sync. */
const POLL_MS = 100;
/** Log rows that are examined each time. A load whose document is missed finds it when the application answers. */
const POLL_ROWS = 2_000;

export class Loader {
  readonly states: LoadedStates;
  readonly reloader: Reloader;
  readonly calls: HookCalls;
  readonly merger: RowMerger;
  readonly #parts: LoaderParts;
  readonly #running = new Map<string, Running>();
  /** For each name whose load has just failed or been refused, resolves when it may be tried again. */
  readonly #pauses = new Map<string, Promise<unknown>>();
  #poll: NodeJS.Timeout | undefined;
  #polledThrough: ArrivalSequence = 0;
  #closed: Error | undefined;

  constructor(kernel: Kernel, uses: Uses<LoaderParts>) {
    const parts = { ...kernel, ...uses };
    this.#parts = parts;
    this.calls = new HookCalls(parts);
    this.states = new LoadedStates(parts.store, parts.writer, parts.log);
    this.merger = new RowMerger(parts, this.calls, this.states);
    this.reloader = new Reloader(parts, this);
  }

  /** Whether using the name has to wait for a load. */
  isNeeded(name: string): boolean {
    return !isReservedName(name) && this.#incarnationOf(name) === 0;
  }

  /** Whether an editor or a write has to wait for a load; see invariant 4. */
  isNeededToEdit(name: string): boolean {
    const incarnation = this.#incarnationOf(name);
    if (isAlive(incarnation) || isReservedName(name)) return false;
    if (incarnation === 0) return true;
    const { handles, store } = this.#parts;
    return handles.refusal() === undefined && store.syncs.peek(() => isRowGone(store, { name, incarnation }));
  }

  /** Whether loads wait for the initial sync, in which case a client is better served by another peer. */
  get isJoining(): boolean {
    return this.#parts.replica.notYet() !== undefined;
  }

  /**
   * Resolves when the name is written, or the application has no content for it. `signal` ends only this caller's wait.
   * Errors: YARROW_LOAD_FAILED, YARROW_LOAD_REFUSED.
   */
  async load(name: string, signal?: AbortSignal): Promise<void> {
    if (this.#closed !== undefined) throw this.#closed;
    if (this.isNeeded(name)) await this.loadToEdit(name, signal);
  }

  /** Like `load`, for an editor or a write. */
  async loadToEdit(name: string, signal?: AbortSignal): Promise<void> {
    if (this.#closed !== undefined) throw this.#closed;
    if (!this.isNeededToEdit(name)) return;
    signal?.throwIfAborted();
    const { done } = this.#running.get(name) ?? this.#start(name);
    return signal === undefined ? done : unlessAborted(done, signal);
  }

  /**
   * Loads the documents that a method is about to use. Returns undefined if there is nothing to wait for, so that such
   * calls keep their order.
   */
  loadFor(operation: Operation, args: readonly unknown[]): Promise<unknown> | undefined {
    const { scope, skipsLoad, reloads, edits } = operation;
    if (scope !== "name" || skipsLoad) return undefined;
    const names = namesIn(operation, args);
    for (const name of names) checkName(name);
    const signal = signalIn(args);
    if (names.some((name) => this.isNeeded(name))) return Promise.all(names.map((name) => this.load(name, signal)));
    if (edits && this.isNeededToEdit(names[0]!)) return this.loadToEdit(names[0]!, signal);
    return reloads ? this.reloader.wait(names[0]!, signal) : undefined;
  }

  /**
   * Call it when the application has handled the deletion of a name. Records whether its row is gone, and waits only
   * briefly for the answer. With the `store` hook, only that hook counts as the application. Never rejects.
   */
  async noteDeletion(name: string): Promise<void> {
    const { hook, handles, writer } = this.#parts;
    if (hook.store !== undefined) return;
    const record = async (): Promise<void> => {
      const incarnation = this.#incarnationOf(name);
      if (isAlive(incarnation) || handles.refusal() !== undefined || this.isNeededToEdit(name)) return;
      if ((await this.calls.isAbsent(name)) && this.#closed === undefined)
        await writer.merge({ name: absentRecord({ name, incarnation }), incarnation: 2 }, { by: "peer", copies: 0 });
    };
    await unlessAborted(record(), AbortSignal.timeout(RELOAD_WAIT_MS)).catch(() => undefined);
  }

  /**
   * Records the deletion of a name that was never loaded, which the application may still have. Without the record, the
   * next reader would load it. With the `store` hook, the same goes for a deleted name whose row may have returned.
   * Resolves to false if the name has been written.
   */
  readonly deleteUnloaded = async (
    name: string,
    expects: string | undefined,
    evidence: RowEvidence,
  ): Promise<boolean> => {
    const isUnloaded = (): boolean => (this.#parts.hook.store ? this.isNeededToEdit(name) : this.isNeeded(name));
    // These preconditions need an existing document, so the caller is about to fail.
    if ((expects !== undefined && expects !== "") || !isUnloaded()) return false;
    this.#parts.assertMayDelete(name);
    await this.#parts.handles.committed();
    if (this.#closed !== undefined) throw this.#closed;
    if (!isUnloaded()) return false;
    const before = this.#incarnationOf(name);
    const unloaded = writtenIncarnation(before);
    const incarnation = deletionOf(unloaded);
    const { marks, records } = evidence(incarnation);
    // The marks say that this peer has seen nothing, so the edits of a site that has loaded the document are kept.
    const fence = [...endingMarks(unloaded, "deleted", new Map()), ...marks];
    const isRecorded = await this.states.import({ name, incarnation, fence, records, update: new Uint8Array() });
    return isRecorded && before === 0;
  };

  close(reason: Error): void {
    this.#closed ??= reason;
    this.calls.close();
    this.reloader.close(reason);
    clearInterval(this.#poll);
    for (const { abort } of this.#running.values()) abort.abort(reason);
  }

  #incarnationOf(name: string): Incarnation {
    const { store } = this.#parts;
    return store.syncs.peek(() => incarnationOf(store, name));
  }

  #start(name: string): Running {
    if (this.#running.size >= LOADS_WAITING_MAX) throw loadFailure(name, "too many documents are waiting to be loaded");
    if (this.#running.size === 0) {
      this.#polledThrough = this.#parts.store.lastSequence();
      this.#poll = setInterval(() => this.#endArrived(), POLL_MS);
    }
    const abort = new AbortController();
    const before = this.#incarnationOf(name);
    const done = this.#run(name, before, abort).finally(() => {
      this.#running.delete(name);
      if (this.#running.size === 0) clearInterval(this.#poll);
    });
    this.#running.set(name, { done, abort, before });
    return { done, abort, before };
  }

  async #run(name: string, before: Incarnation, abort: AbortController): Promise<void> {
    const { handles, replica } = this.#parts;
    const { signal } = abort;
    const isUnchanged = (): boolean => this.#incarnationOf(name) === before;
    const prepare = async (): Promise<boolean> => {
      await this.#pauses.get(name);
      // A write that was submitted earlier may create the document.
      await handles.committed();
      while (replica.notYet() !== undefined) await sleep(POLL_MS, undefined, { signal });
      signal.throwIfAborted();
      if (!isUnchanged()) return false;
      if (handles.refusal() !== undefined) throw new Error("a follower cannot load documents; open it on a writer");
      return true;
    };
    const create = async (row: Row): Promise<boolean> => {
      const state = stateOf(row);
      return (
        state !== undefined &&
        isUnchanged() &&
        this.states.import({ name, incarnation: writtenIncarnation(before), ...state })
      );
    };
    let tries = 0;
    let hasRowChanged = false;
    const use = async (row: Row): Promise<void> => {
      const storing = this.#parts.storing();
      if (storing === undefined || row.kind === "empty" || stateOf(row) === undefined) return void (await create(row));
      const first = { name, incarnation: writtenIncarnation(before), row, isLastTry: tries === STORE_TRIES_MAX };
      hasRowChanged = isUnchanged() && !(await storing.claim(first, () => create(row)));
    };
    try {
      do {
        tries += 1;
        hasRowChanged = false;
        await this.calls.ask(before === 0 ? { name } : { name, reload: true }, abort, use, { prepare });
      } while (hasRowChanged);
    } catch (error) {
      if (this.#closed !== undefined) throw this.#closed;
      // A tab must still learn that its document was deleted, and hand over its edits.
      if (!isUnchanged() || (before > 0 && isRefusal(error))) return;
      const pause = sleep(LOAD_RETRY_MS, undefined, { ref: false }).then(() => this.#pauses.delete(name));
      this.#pauses.set(name, pause);
      throw error;
    }
  }

  #endArrived(): void {
    const { store } = this.#parts;
    const arrivals = store.syncs.peek(() => store.listArrivals(this.#polledThrough, POLL_ROWS));
    this.#polledThrough = store.lastSequence();
    for (const { name, incarnation } of arrivals) {
      const running = this.#running.get(name);
      // The rows may include the deletion after which the load began.
      if (running !== undefined && incarnation > running.before) running.abort.abort(ARRIVED);
    }
  }
}
