/**
 * Merges typing that arrives inside a block after a write has moved or deleted it, such as typing from an offline tab.
 *
 * The search for conflicts finds such typing. While the peer that made the write remembers the request, it repeats the
 * write, which carries the typing to the block's copy and resolves the conflict. Repeating it twice changes nothing.
 */
import { decodeIdSet, intersection } from "@yarrow/content";
import type { Actor } from "@yarrow/replica";
import type { Cache } from "../../base/caches/cache.ts";
import type { Writer } from "../../documents/writer.ts";
import type { RunTask } from "../../engine/tasks.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";
import type { TASKS } from "./content-jobs.ts";
import type { Removal } from "./content-work.ts";
import type { LargeWork } from "./large-work.ts";
import { WriteRefusedError } from "../../documents/evicted.ts";

/** What a remembered write counts besides its content. */
const ENTRY_CHARACTERS = 256;

export class LateEdits {
  readonly #store: SqliteStore;
  readonly #writer: Writer;
  readonly #run: RunTask<typeof TASKS>;
  readonly #large: LargeWork;
  readonly #removals: Cache<Removal, Actor>;

  constructor(store: SqliteStore, writer: Writer, run: RunTask<typeof TASKS>, large: LargeWork) {
    this.#store = store;
    this.#writer = writer;
    this.#run = run;
    this.#large = large;
    this.#removals = store.caches.of("late-edits");
  }

  /** Call it when the write is committed. */
  remember(removal: Removal, by: Actor): void {
    const { request, ids } = removal;
    const baseBytes = typeof request.base === "object" ? request.base.update.length : 0;
    const size = request.source.length + baseBytes + ids.blocks.length + ids.inside.length + ENTRY_CHARACTERS;
    this.#removals.set(removal, by, size);
    // A write cannot be repeated once its history has expired.
    this.#removals.deleteWhile(({ after }) => after < this.#store.prunedThrough());
  }

  /** `containers` are the encoded ids of the types around hidden content. Resolves to whether any was merged. */
  async carry(name: string, containers: string): Promise<boolean> {
    const reached = decodeIdSet(containers);
    const removals = [...this.#removals.entries()].filter(
      ([removal]) => removal.name === name && intersection(decodeIdSet(removal.ids.blocks), reached).clients.size > 0,
    );
    let hasMerged = false;
    for (const [removal, by] of removals) if (await this.#repeat(removal, by).catch(unlessRefused)) hasMerged = true;
    return hasMerged;
  }

  #repeat(removal: Removal, by: Actor): Promise<boolean> {
    const { name } = removal;
    return this.#writer.change(name, {}, async (document) => {
      // If repeating the write exceeds the worker's limits, the typing stays a conflict.
      const carried = await this.#large
        .run(name, 0, () => this.#run("carry", name, removal))
        .catch(() => this.#removals.delete(removal));
      if (carried === undefined) return false;
      const outcome = carried.edit && (await document.submit({ ...carried.edit, isRepeat: true }, { by, copies: 0 }));
      if (outcome?.state === "moved") return false;
      await Promise.all(carried.resolution.map((write) => this.#writer.merge(write, { by: "peer", copies: 0 }, name)));
      return true;
    });
  }
}

/** Typing that a rule refuses in its new place stays a conflict. */
function unlessRefused(error: unknown): false {
  if (error instanceof WriteRefusedError) return false;
  throw error;
}
