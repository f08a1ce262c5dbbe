/**
 * Remembers the other sides of a joined text or array after one was restored, which closes them. A program that restores
 * all that it has listed asks for them next. They are deleted content, and so stay only in memory, and not for long.
 */
import type { IdSet, SavedRival } from "@yarrow/content/conflicts";
import type { Incarnation } from "@yarrow/protocol";
import { Cache } from "../../base/caches/cache.ts";
import type { Summary } from "./conflict-index.ts";
import { CLOSED_RIVALS_MAX, CLOSED_RIVALS_MS } from "./limits.ts";
import { visibleTo } from "./visibility.ts";
import type { Viewer } from "./visibility.ts";

/** The state of a text or an array after a restore. */
export interface Choice {
  readonly incarnation: Incarnation;
  /** The content that the restore has written. */
  readonly written: IdSet;
  /** The sides in that content. */
  readonly restored: readonly SavedRival[];
  /** The others, by the ids of their conflicts. */
  readonly closed: ReadonlyMap<string, SavedRival>;
}

export class ClosedRivals {
  readonly #entries = new Cache<string, { readonly choice: Choice; readonly by: string | null }>({
    sizeMax: CLOSED_RIVALS_MAX,
    lifetimeMs: CLOSED_RIVALS_MS,
  });

  get(name: string, id: string, viewer: Viewer): Choice | undefined {
    const entry = this.#entries.peek(keyOf(name, id));
    return entry && visibleTo(viewer, [entry])[0]?.choice;
  }

  /** Call it when the conflict `id` has been restored. `listed` are the conflicts that were open before. */
  note(name: string, id: string, choice: Choice | undefined, listed: readonly Summary[]): void {
    this.forget(name, id);
    for (const other of choice?.closed.keys() ?? []) {
      const known = listed.find((one) => one.id === other) ?? this.#entries.peek(keyOf(name, other));
      this.#entries.set(keyOf(name, other), { choice: choice!, by: known?.by ?? null });
    }
  }

  forget(name: string, id: string): void {
    this.#entries.delete(keyOf(name, id));
  }
}

function keyOf(name: string, id: string): string {
  return `${id}\0${name}`;
}
