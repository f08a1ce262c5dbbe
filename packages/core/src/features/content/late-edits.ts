/**
 * Merges edits that arrive inside a block after a write has moved or deleted it, such as typing from an offline tab.
 *
 * The search for conflicts finds such typing. A deletion there changes nothing, so it is noticed as its client sends it.
 * While the peer that made the write remembers the request, it repeats the write, which carries the edits to the block's
 * copy and resolves their conflicts. Repeating it twice changes nothing.
 */
import { AuthorDeletions, decodeIdSet, intersection } from "@yarrow/content";
import type { Actor } from "@yarrow/replica";
import type { Cache } from "../../base/caches/cache.ts";
import type { RunTask } from "../../engine/tasks.ts";
import type { TASKS } from "./content-jobs.ts";
import type { Removal } from "./content-work.ts";
import type { LargeWork } from "./large-work.ts";
import { WriteRefusedError } from "../../documents/evicted.ts";
import type { Kernel } from "../../documents/kernel.ts";

/** What a remembered write counts besides its content, and for each range of its deletions. */
const ENTRY_CHARACTERS = 256;
const RANGE_CHARACTERS = 32;

interface LateEditsParts extends Pick<Kernel, "store" | "replica" | "writer"> {
  readonly large: LargeWork;
  /** Must lead to a call of `carryDeletions`. */
  readonly onLateDeletion: (name: string) => void;
}

interface Remembered {
  readonly by: Actor;
  readonly deletions: AuthorDeletions;
  readonly unwatch: () => void;
}

export class LateEdits {
  readonly #parts: LateEditsParts;
  readonly #run: RunTask<typeof TASKS>;
  readonly #removals: Cache<Removal, Remembered>;
  /** The writes whose blocks have deletions that they have not been repeated for, by the name of their document. */
  readonly #due = new Map<string, Set<Removal>>();

  constructor(parts: LateEditsParts, run: RunTask<typeof TASKS>) {
    this.#parts = parts;
    this.#run = run;
    this.#removals = parts.store.caches.of<Removal, Remembered>("late-edits", {
      onRemoved: (_removal, { unwatch }) => unwatch(),
    });
  }

  /** Call it before the write is submitted, because a user's deletion may follow it in the same commit. */
  remember(removal: Removal, by: Actor): void {
    const { blocks, shown } = removal.ids;
    this.#keep(removal, by, new AuthorDeletions(decodeIdSet(blocks), decodeIdSet(shown)));
    // A write cannot be repeated once its history has expired.
    this.#removals.deleteWhile(({ after }) => after < this.#parts.store.prunedThrough());
  }

  forget(removal: Removal): void {
    this.#removals.delete(removal);
  }

  /** `containers` are the encoded ids of the types around hidden content. Resolves to whether any was merged. */
  async carry(name: string, containers: string): Promise<boolean> {
    const reached = decodeIdSet(containers);
    return this.#repeatAll(
      (removal) => removal.name === name && intersection(decodeIdSet(removal.ids.blocks), reached).clients.size > 0,
    );
  }

  /** Applies what this peer's clients have deleted in removed blocks to their copies. */
  async carryDeletions(name: string): Promise<void> {
    const due = this.#due.get(name);
    this.#due.delete(name);
    if (due !== undefined) await this.#repeatAll((removal) => due.has(removal));
  }

  async #repeatAll(selects: (removal: Removal) => boolean): Promise<boolean> {
    const removals = [...this.#removals.entries()].filter(([removal]) => selects(removal));
    let hasMerged = false;
    for (const entry of removals) if (await this.#repeat(...entry).catch(unlessRefused)) hasMerged = true;
    return hasMerged;
  }

  #keep(removal: Removal, by: Actor, deletions: AuthorDeletions): void {
    const ranges = deletions.size;
    const unwatch = this.#parts.replica.watchEdits(removal.name, (edit) => {
      const before = deletions.known?.deleted;
      deletions.note(edit);
      if (deletions.known?.deleted !== before) this.#noteDeletion(removal);
      if (deletions.size !== ranges && this.#removals.peek(removal) !== undefined) this.#keep(removal, by, deletions);
    });
    const size = sizeOf(removal) + ranges * RANGE_CHARACTERS;
    if (!this.#removals.set(removal, { by, deletions, unwatch }, size)) unwatch();
  }

  #noteDeletion(removal: Removal): void {
    const { name } = removal;
    this.#due.getOrInsertComputed(name, () => new Set()).add(removal);
    this.#parts.onLateDeletion(name);
  }

  #repeat(removal: Removal, { by, deletions }: Remembered): Promise<boolean> {
    const { name } = removal;
    const { store, writer, large } = this.#parts;
    return writer.change(name, {}, async (document) => {
      // If repeating the write exceeds the worker's limits, the typing stays a conflict.
      const carried = await large
        .run(name, 0, () =>
          this.#run("carry", name, removal, { deletions: deletions.known, through: store.lastSequence() }),
        )
        .catch(() => this.forget(removal));
      if (carried === undefined) return false;
      const outcome = carried.edit && (await document.submit({ ...carried.edit, isRepeat: true }, { by, copies: 0 }));
      if (outcome?.state === "moved") return false;
      await Promise.all(carried.resolution.map((write) => writer.merge(write, { by: "peer", copies: 0 }, name)));
      return true;
    });
  }
}

function sizeOf({ request: { source, base }, ids: { blocks, inside, shown } }: Removal): number {
  const baseBytes = typeof base === "object" ? base.update.length : 0;
  return source.length + baseBytes + blocks.length + inside.length + shown.length + ENTRY_CHARACTERS;
}

/** Typing that a rule refuses in its new place stays a conflict. */
function unlessRefused(error: unknown): false {
  if (error instanceof WriteRefusedError) return false;
  throw error;
}
