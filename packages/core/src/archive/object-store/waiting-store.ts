/** Lets a long job wait for its object store to return, so that a short outage does not discard hours of work. */
import { setTimeout as sleep } from "node:timers/promises";
import { YarrowError } from "@yarrow/protocol";
import { ChecksumError, UploadTooLongError } from "./object-store.ts";
import type { ObjectStore, UploadHints } from "./object-store.ts";

/** How long a call is repeated after its first failure. */
const OUTAGE_MS_MAX = 10 * 60_000;
const PAUSE_MS = 2_000;

export interface OutageOptions {
  /** Called with the error when the first call begins to wait, and without one when the last has stopped waiting. */
  readonly onWaiting: (error?: YarrowError) => void;
  /** Ends the calls that have no signal of their own. */
  readonly signal?: AbortSignal | undefined;
  /** Set if the store has answered an earlier call of the same job. */
  readonly hasAnswered?: boolean;
  readonly limitMs?: number;
  readonly pauseMs?: number;
}

/** Repeats calls that fail with YARROW_ARCHIVE_UNREACHABLE, once the store has answered any call. */
export class WaitingStore implements ObjectStore {
  readonly url: string;
  readonly #storage: ObjectStore;
  readonly #options: OutageOptions;
  #hasAnswered: boolean;
  #waitingCalls = 0;

  constructor(storage: ObjectStore, options: OutageOptions) {
    this.url = storage.url;
    this.#storage = storage;
    this.#options = options;
    this.#hasAnswered = options.hasAnswered ?? false;
  }

  put(key: string, bytes: Uint8Array, signal = this.#options.signal, hints?: UploadHints): Promise<void> {
    return this.#repeat(() => this.#storage.put(key, bytes, signal, hints), signal);
  }

  get(
    key: string,
    range?: { readonly from: number; readonly to?: number },
    signal = this.#options.signal,
  ): Promise<Uint8Array | undefined> {
    return this.#repeat(() => this.#storage.get(key, range, signal), signal);
  }

  /** After a failure, the listing continues after its last key. */
  async *list(
    prefix: string,
    after?: string,
    signal = this.#options.signal,
  ): AsyncGenerator<{ readonly key: string; readonly bytes: number }> {
    let last = after;
    const open = () => this.#storage.list(prefix, last, signal)[Symbol.asyncIterator]();
    let entries = open();
    const reopen = (error: unknown): never => {
      entries = open();
      throw error;
    };
    for (;;) {
      const next = await this.#repeat(() => entries.next().catch(reopen), signal);
      if (next.done === true) return;
      last = next.value.key;
      yield next.value;
    }
  }

  remove(keys: readonly string[], signal = this.#options.signal): Promise<void> {
    return this.#repeat(() => this.#storage.remove(keys, signal), signal);
  }

  isUnordered(): boolean {
    return this.#storage.isUnordered?.() === true;
  }

  async #repeat<T>(call: () => Promise<T>, signal: AbortSignal | undefined): Promise<T> {
    const { onWaiting, limitMs = OUTAGE_MS_MAX, pauseMs = PAUSE_MS } = this.#options;
    let failedAt: number | undefined;
    try {
      for (;;) {
        try {
          const result = await call();
          this.#hasAnswered = true;
          return result;
        } catch (error) {
          if (!this.#hasAnswered || !isOutage(error)) throw error;
          if (failedAt === undefined && ++this.#waitingCalls === 1) onWaiting(error);
          failedAt ??= performance.now();
          if (performance.now() - failedAt >= limitMs) throw error;
        }
        await sleep(pauseMs, undefined, { signal }).catch(() => signal?.throwIfAborted());
      }
    } finally {
      if (failedAt !== undefined && --this.#waitingCalls === 0) onWaiting();
    }
  }
}

/** An object that was corrupt in every attempt is damaged, and waiting would not help. */
function isOutage(error: unknown): error is YarrowError {
  return (
    error instanceof YarrowError &&
    error.code === "YARROW_ARCHIVE_UNREACHABLE" &&
    !(error instanceof UploadTooLongError) &&
    !(error.cause instanceof ChecksumError)
  );
}
