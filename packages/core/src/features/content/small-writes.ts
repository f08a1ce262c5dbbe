/**
 * Computes small JSON writes on the main thread. The edit takes a fraction of a millisecond, and a worker thread would
 * add several times that for messages and its own snapshot of the store, besides the memory of a second heap.
 *
 * The sizes bound the time of one write. Writes that wait together are computed in slices, so that they share a commit
 * and live edits get a step in between.
 */
import { YarrowError } from "@yarrow/protocol";
import { performance } from "../../base/time/performance.ts";
import type { Kernel } from "../../documents/kernel.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";
import type { editSmall, editUnused } from "./content-jobs.ts";
import type { ContentEdit, PreparedEdit } from "./content-work.ts";
import { SMALL_SOURCE_CHARACTERS_MAX, SMALL_VALUES_MAX, SMALL_WRITES_SLICE_MS } from "./limits.ts";

export type SmallWritesParts = Pick<Kernel, "store" | "committed" | "assertOpen">;

const JSON_FORMATS: readonly ContentEdit["format"][] = ["merge-patch", "json", "any-json"];

interface Jobs {
  readonly editSmall: typeof editSmall;
  readonly editUnused: typeof editUnused;
}

let loading: Promise<Jobs> | undefined;

export class SmallWrites {
  readonly #parts: SmallWritesParts;
  readonly #waiting: (() => void)[] = [];

  constructor(parts: SmallWritesParts) {
    this.#parts = parts;
  }

  /** For a write without a base. Resolves to undefined if it is left to the worker thread. */
  async prepare(name: string, request: ContentEdit): Promise<PreparedEdit | undefined> {
    return isSmall(request) ? this.#run((jobs, store) => jobs.editSmall(store, name, request)) : undefined;
  }

  /** The update of a write without a base. Undefined also if the name has been used. */
  prepareFirst(name: string, request: ContentEdit): Promise<Uint8Array | undefined> | undefined {
    return isSmall(request) ? this.#run((jobs, store) => jobs.editUnused(store, name, request)?.update) : undefined;
  }

  async #run<T>(job: (jobs: Jobs, store: SqliteStore) => T): Promise<T | undefined> {
    const { store, committed, assertOpen } = this.#parts;
    const jobs = await (loading ??= import("./content-jobs.ts"));
    // The store must include the caller's earlier edits.
    await committed();
    return new Promise((resolve, reject) => {
      const compute = (): void => {
        try {
          assertOpen();
          resolve(job(jobs, store));
        } catch (error) {
          // The worker reports content that Yjs cannot read.
          if (error instanceof YarrowError) reject(error);
          else resolve(undefined);
        }
      };
      if (this.#waiting.push(compute) === 1) void this.#drain();
    });
  }

  async #drain(): Promise<void> {
    const { store, committed } = this.#parts;
    for (; ; await committed()) {
      await store.syncs.synced();
      const endsAtMs = performance.now() + SMALL_WRITES_SLICE_MS;
      store.readTogether(() => {
        do this.#waiting.shift()!();
        while (this.#waiting.length > 0 && performance.now() < endsAtMs);
      });
      if (this.#waiting.length === 0) return;
    }
  }
}

function isSmall({ format, source }: ContentEdit): boolean {
  if (!JSON_FORMATS.includes(format) || source.length > SMALL_SOURCE_CHARACTERS_MAX) return false;
  // Every nested value follows one of these characters.
  return (source.match(/[,[{]/g)?.length ?? 0) <= SMALL_VALUES_MAX;
}
