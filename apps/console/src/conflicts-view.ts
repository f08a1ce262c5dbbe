/** The open conflicts of all documents. */
import { byId, element } from "@yarrow/ui/element";
import { ask, LatestTask } from "./api.ts";
import type { Conflict } from "./conflict-changes.ts";
import { ConflictList } from "./conflict-list.ts";
import { render } from "./render.ts";

interface Page {
  readonly conflicts: Conflict[];
  readonly next: string | null;
  readonly unreadable?: string[];
}

const REFRESH_MS = 2_000;
const DOCUMENTS_MAX = 50;

export class ConflictsView {
  readonly #parent = byId("conflicts-list");
  readonly #list = new ConflictList(this.#parent, { hasNames: true });
  readonly #task = new LatestTask((message) => render(this.#parent, element("p", { class: "error" }, message)));
  #dueMs = 0;

  /** Asks the peer again if the view is visible and its list is old. */
  refresh(): void {
    if (!this.#task.isRunning && performance.now() > this.#dueMs) this.reload();
  }

  reload(): void {
    if (byId("conflicts").hidden) return;
    this.#task.start(async (signal) => {
      const request = { query: { limit: DOCUMENTS_MAX }, signal };
      const { conflicts, next, unreadable } = await ask<Page>("conflicts", request);
      this.#dueMs = performance.now() + REFRESH_MS;
      if (conflicts.length > 0 || unreadable) this.#list.show(conflicts, next !== null, unreadable);
      else render(this.#parent, element("p", { class: "empty" }, "No open conflicts."));
    });
  }

  /** Removes the list of the previous space. */
  clear(): void {
    this.#task.cancel();
    this.#list.show([]);
  }
}
