/** Shows the edits of local subscribers as they were sent. The log and the links leave out the deletions that are known. */
import type { ScannedUpdate } from "../document/encoding/scan-update.ts";

export interface SentEdit {
  /** The ids that are new to the document. */
  readonly inserted: readonly {
    readonly id: { readonly client: number; readonly clock: number };
    readonly length: number;
  }[];
  readonly deletes: ScannedUpdate["deletes"];
}

export type EditWatcher = (edit: SentEdit) => void;

export class EditWatchers {
  readonly #byName = new Map<string, Set<EditWatcher>>();

  /** Returns the function that removes the watcher. */
  add(name: string, watcher: EditWatcher): () => void {
    this.#byName.getOrInsertComputed(name, () => new Set()).add(watcher);
    return () => {
      const watchers = this.#byName.get(name);
      watchers?.delete(watcher);
      if (watchers?.size === 0) this.#byName.delete(name);
    };
  }

  has(name: string): boolean {
    return this.#byName.has(name);
  }

  /** `clocks` is the document's state vector before the edit. */
  show(name: string, { sections, deletes }: ScannedUpdate, clocks: ReadonlyMap<number, number>): void {
    const watchers = this.#byName.get(name);
    if (watchers === undefined) return;
    const inserted = sections.flatMap(({ client, start, end }) => {
      const clock = Math.max(start, clocks.get(client) ?? 0);
      return clock < end ? { id: { client, clock }, length: end - clock } : [];
    });
    const edit = { inserted, deletes };
    for (const watcher of [...watchers]) watcher(edit);
  }
}
