/**
 * Merges the application's Yjs bytes into a document that the peer already has, when it is opened again. Another server
 * may have stored edits in the meantime, during a rolling deployment or after a rollback. With the `store` hook,
 * `../storing/` decides instead, and the row can also win.
 *
 * Invariants
 * 1. Only a state of the same Yjs document is merged. Anything else would double the content on every open, and
 *    a template's later edits would rewrite the document.
 * 2. It is merged into the incarnation that was compared, so a deletion wins in any order.
 * 3. Only a refusal keeps a user from the document. A site must keep working while the application is unreachable.
 */
import { isAlive } from "@yarrow/protocol";
import { isReservedName } from "@yarrow/replica";
import type { DocumentRow } from "@yarrow/replica";
import { clearTimeout, setTimeout } from "../../base/time/background.ts";
import { unlessAborted } from "../../base/concurrency/unless-aborted.ts";
import { LOADS_WAITING_MAX, RELOAD_RETRIES_MS, RELOAD_WAIT_MS } from "./load-limits.ts";
import { isRefusal } from "./hook-calls.ts";
import type { HookCalls, LoaderParts } from "./hook-calls.ts";
import type { LoadedStates } from "./loaded-states.ts";
import type { RowMerger } from "./row-merger.ts";
import { stateOf } from "./row.ts";
import type { Row } from "./row.ts";
import { saveUnmerged } from "./template-check.ts";

/** The parts that the loader shares. */
export interface Loading {
  readonly calls: HookCalls;
  readonly states: LoadedStates;
  readonly merger: RowMerger;
}

export interface Reload {
  /** Resolves when the document may be used: after the answer, or after a short wait for it. */
  readonly ready: Promise<void>;
  /** Resolves when the application has answered or failed. Both reject only with YARROW_LOAD_REFUSED. */
  readonly done: Promise<void>;
}

export class Reloader {
  readonly #parts: LoaderParts;
  readonly #calls: HookCalls;
  readonly #states: LoadedStates;
  readonly #merger: RowMerger;
  readonly #running = new Map<string, Reload & { readonly abort: AbortController }>();
  readonly #retries = new Map<string, NodeJS.Timeout>();
  /** The application has missed the latest wait, so users are not kept waiting until it is quick again. */
  #isSlow = false;
  #isClosed = false;

  constructor(parts: LoaderParts, { calls, states, merger }: Loading) {
    this.#parts = parts;
    this.#calls = calls;
    this.#states = states;
    this.#merger = merger;
  }

  /** Concurrent callers share one call. Returns undefined if this peer cannot merge anything into the document. */
  reload(name: string, failures = 0): Reload | undefined {
    const running = this.#running.get(name);
    if (running !== undefined) return running;
    clearTimeout(this.#retries.get(name));
    this.#retries.delete(name);
    if (this.#writable(name) === undefined || this.#running.size >= LOADS_WAITING_MAX) return undefined;
    const abort = new AbortController();
    const late = Promise.withResolvers<void>();
    let isLate = false;
    const timer = setTimeout(() => {
      isLate = this.#isSlow = true;
      late.resolve();
    }, RELOAD_WAIT_MS);
    if (this.#isSlow) late.resolve();
    const done = this.#run(name, abort, failures).finally(() => {
      clearTimeout(timer);
      if (!isLate) this.#isSlow = false;
      this.#running.delete(name);
    });
    const reload = { abort, done, ready: Promise.race([done, late.promise]) };
    reload.ready.catch(() => undefined);
    this.#running.set(name, reload);
    return reload;
  }

  /** Waits until the document may be used. Errors: YARROW_LOAD_REFUSED, the signal's reason. */
  async wait(name: string, signal?: AbortSignal): Promise<void> {
    signal?.throwIfAborted();
    const ready = this.reload(name)?.ready;
    await (ready && signal ? unlessAborted(ready, signal) : ready);
  }

  close(reason: Error): void {
    this.#isClosed = true;
    for (const timer of this.#retries.values()) clearTimeout(timer);
    for (const { abort } of this.#running.values()) abort.abort(reason);
  }

  #writable(name: string): DocumentRow | undefined {
    const { store, handles, replica } = this.#parts;
    if (this.#isClosed || isReservedName(name) || handles.refusal() || replica.notYet()) return undefined;
    const row = store.syncs.peek(() => store.readDocument(name));
    return row && isAlive(row.incarnation) && !row.quarantined ? row : undefined;
  }

  async #run(name: string, abort: AbortController, failures: number): Promise<void> {
    try {
      await (this.#parts.storing()?.open(name, abort.signal) ?? this.#mergeBytes(name, abort));
    } catch (error) {
      if (isRefusal(error)) throw error;
      const pauseMs = RELOAD_RETRIES_MS[failures];
      if (this.#isClosed || pauseMs === undefined || this.#retries.size >= LOADS_WAITING_MAX) return;
      this.#retries.set(name, setTimeout(() => this.reload(name, failures + 1), pauseMs).unref());
    }
  }

  async #mergeBytes(name: string, abort: AbortController): Promise<void> {
    const { store, writer, onBehind } = this.#parts;
    const asked = this.#writable(name)?.incarnation;
    const use = async (row: Row): Promise<void> => {
      await store.syncs.synced();
      const document = this.#writable(name);
      const state = stateOf(row);
      if (state === undefined || document === undefined || document.incarnation !== asked) return;
      const { isSameDocument, isBehind } = this.#merger.compare(document, state);
      const outcome = isSameDocument ? await this.#merger.merge(document, state, abort.signal) : undefined;
      if (outcome === "doubtful" && this.#writable(name)?.incarnation === asked)
        for (const write of saveUnmerged(store, name, state.update))
          await writer.merge(write, { by: "peer", copies: 0 }, name);
      // The other server may have overwritten edits that were already delivered, and no further edit need follow.
      if (isBehind && !this.#isClosed && this.#states.markBehind(name)) onBehind(name);
    };
    await this.#calls.ask({ name, reload: true }, abort, use, { isOnlyForBytes: true });
  }
}
