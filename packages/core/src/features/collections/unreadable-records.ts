/**
 * Decides whether a record that cannot be read is left out for devices, or fails their answer.
 *
 * A device never asks again for a change that its cursor has passed. A record is therefore left out only if it is damaged
 * or too large, because the end of either is itself a change. So that no record blocks a list forever, one whose worker job
 * keeps failing is *skipped*. That may end without a change, so answers name it, and the peer tries it again.
 */
import { YarrowError } from "@yarrow/protocol";
import type { ArrivalSequence } from "@yarrow/replica";
import { Cache } from "../../base/caches/cache.ts";
import type { LogLine } from "../../base/monitoring/log.ts";
import type { Problems } from "../../base/monitoring/problems.ts";
import { withoutContext } from "../../base/time/background.ts";
import { performance } from "../../base/time/performance.ts";
import { DamageError, LostError } from "../../documents/reader.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";

type Log = (line: LogLine) => void;

/** The failed reads of one record since its last successful one. */
interface Failures {
  readonly count: number;
  readonly sinceMs: number;
  readonly skip: Skip | undefined;
}

/** No answer waits for a skipped record before its next change, because a read can take a minute. */
interface Skip {
  readonly name: string;
  readonly lastChange: ArrivalSequence;
  readonly read: () => Promise<unknown>;
  retries: number;
  /** Undefined while it is being read. */
  retryAtMs: number | undefined;
}

/** The failed reads after which a record is skipped. */
export const READ_FAILURES_MAX = 3;
/** A job that fails at once may have met a passing fault of the threads, so such failures must also last this long. */
export const READ_FAILURES_MS = 60_000;
/** Delay before a skipped record is read again. It doubles up to the maximum. */
export const SKIPPED_RETRY_MS = 60_000;
const SKIPPED_RETRY_MS_MAX = 1_800_000;
/** The records whose failures are remembered, and how long they and the problem last after a device has met them. */
const FAILING_RECORDS_MAX = 1_000;
const FAILING_RECORD_MS = 3_600_000;

export class UnreadableRecords {
  readonly #store: SqliteStore;
  readonly #problems: Problems;
  readonly #failures = new Cache<string, Failures>({ sizeMax: FAILING_RECORDS_MAX, lifetimeMs: FAILING_RECORD_MS });

  constructor(store: SqliteStore, problems: Problems) {
    this.#store = store;
    this.#problems = problems;
  }

  /**
   * Resolves to undefined if the record is left out, and rejects if the device must ask again. Await `synced` first.
   * The forms are counted apart, because a value takes far more work than a state.
   */
  async attempt<T>(name: string, form: "value" | "state", log: Log, read: () => Promise<T>): Promise<T | undefined> {
    const key = `${form} ${name}`;
    const earlier = this.#failures.get(key);
    const lastChange = this.#store.readDocument(name)?.lastSequence ?? 0;
    if (earlier?.skip?.lastChange === lastChange) return this.#reportTooLarge(name);
    try {
      const result = await read();
      this.#failures.delete(key);
      return result;
    } catch (error) {
      if (error instanceof DamageError || error instanceof LostError) return logDamage(log, name, error);
      const code = error instanceof YarrowError ? error.code : undefined;
      if (code === "YARROW_DOCUMENT_TOO_LARGE") return this.#reportTooLarge(name);
      // The second is the code of a job that has thrown, or whose thread has died.
      if (code !== "YARROW_TIMEOUT" && code !== "YARROW_DOCUMENT_QUARANTINED") throw error;
      const count = (earlier?.count ?? 0) + 1;
      const sinceMs = earlier?.sinceMs ?? performance.now();
      const hasLasted = code === "YARROW_TIMEOUT" || performance.now() - sinceMs >= READ_FAILURES_MS;
      const retryAtMs = performance.now() + SKIPPED_RETRY_MS;
      const isSkipped = count >= READ_FAILURES_MAX && hasLasted;
      const skip = isSkipped ? { name, lastChange, read, retries: 0, retryAtMs } : undefined;
      // Reads that have overlapped count once.
      if (isSkipped || this.#failures.peek(key) === earlier) this.#failures.set(key, { count, sinceMs, skip });
      if (!isSkipped) throw error;
      return this.#reportTooLarge(name);
    }
  }

  /** The skipped names under the prefix. A device is following those, so the due ones are read again in the background. */
  skipped(prefix: string): string[] {
    const names: string[] = [];
    for (const [key, { skip }] of this.#failures.entries()) {
      if (skip === undefined || !skip.name.startsWith(prefix)) continue;
      names.push(skip.name);
      if (skip.retryAtMs !== undefined && skip.retryAtMs <= performance.now())
        withoutContext(() => this.#retry(key, skip));
    }
    return names;
  }

  /** After a failure of any kind, the record stays skipped, and the problem stays in the status. */
  #retry(key: string, skip: Skip): void {
    const succeeded = (): void => {
      if (this.#failures.peek(key)?.skip === skip) this.#failures.delete(key);
    };
    const failed = (): void => {
      skip.retryAtMs = performance.now() + Math.min(SKIPPED_RETRY_MS * 2 ** ++skip.retries, SKIPPED_RETRY_MS_MAX);
      // Reading the entry extends its lifetime.
      if (this.#failures.get(key)?.skip === skip) this.#reportTooLarge(skip.name);
    };
    skip.retryAtMs = undefined;
    skip.read().then(succeeded, failed);
  }

  #reportTooLarge(name: string): undefined {
    const detail = `${JSON.stringify(name)} is left out of collections, because reading it takes too much memory or time`;
    this.#problems.report("record", detail, FAILING_RECORD_MS);
  }
}

function logDamage(log: Log, name: string, error: Error): undefined {
  const message = "left a document out of a collection, because it cannot be read";
  log({ level: "warn", message, fields: { name, error: error.message } });
}
