/** The sidebar of folders, which is expanded along the path to the open one, and the breadcrumbs of that path. */
import { byId, element } from "@yarrow/ui/element";
import { LatestTask } from "./api.ts";
import { foldersOf, listFolder } from "./folders.ts";
import { printable } from "./format.ts";
import { folderHref } from "./location.ts";
import { folderIcon, render } from "./render.ts";

const REFRESH_MS = 10_000;
/** The children of a folder that are examined at first. "More" doubles their number. */
const CHILDREN = 100;

export class FolderTree {
  /** The table reports the same errors. */
  readonly #task = new LatestTask(() => (this.#dueMs = 0));
  readonly #levels = new Map<string, { folders: readonly string[]; hasMore: boolean }>();
  #limit = CHILDREN;
  #open: string | undefined;
  #dueMs = 0;

  constructor() {
    byId("folders").addEventListener("click", ({ target }) => {
      if (!(target instanceof HTMLButtonElement)) return;
      this.#limit *= 2;
      this.#load();
    });
  }

  open(folder: string): void {
    if (folder === this.#open) return;
    this.#open = folder;
    for (const known of this.#levels.keys()) if (!folder.startsWith(known)) this.#levels.delete(known);
    render(byId("breadcrumbs"), ...foldersOf(folder).map((each) => element("li", {}, this.#link(each))));
    render(byId("folders"), this.#draw(""));
    this.#load();
  }

  /** Forgets the folders of the previous space. */
  clear(): void {
    this.#task.cancel();
    this.#levels.clear();
    this.#open = undefined;
  }

  refresh(): void {
    if (!this.#task.isRunning && performance.now() > this.#dueMs) this.#load();
  }

  #load(): void {
    this.#task.start(async (signal) => {
      for (const folder of foldersOf(this.#open ?? "")) {
        const { folders, next } = await listFolder(folder, "", this.#limit, signal);
        this.#levels.set(folder, { folders, hasMore: next !== undefined && (folder === "" || folders.length > 0) });
        render(byId("folders"), this.#draw(""));
      }
      this.#dueMs = performance.now() + REFRESH_MS;
    });
  }

  #draw(folder: string): HTMLElement {
    const { folders = [], hasMore = false } = this.#levels.get(folder) ?? {};
    const items = folders.map((child) => this.#draw(child));
    if (hasMore) items.push(element("li", {}, element("button", { class: "button quiet" }, "More…")));
    const inside = items.length > 0 ? element("ul", {}, ...items) : "";
    return element("li", { "data-key": folder }, this.#link(folder, folderIcon()), inside);
  }

  #link(folder: string, ...icon: Node[]): HTMLElement {
    const label = folder === "" ? "All documents" : printable(folder.split("/").at(-2) || "/");
    const attributes = { href: folderHref(folder), "aria-current": String(folder === this.#open) };
    return element("a", attributes, ...icon, element("bdi", {}, label));
  }
}
