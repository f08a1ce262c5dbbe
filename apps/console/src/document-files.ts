/** The files of the open document. A file is only ever saved, never shown, because it may be a page with scripts. */
import { byId, element } from "@yarrow/ui/element";
import { ask, download, LatestTask } from "./api.ts";
import { toast } from "./dialog.ts";
import { formatBytes, formatTime, printable } from "./format.ts";
import { badge, render, table } from "./render.ts";

interface ListedFile {
  readonly id: string;
  readonly filename: string;
  readonly type: string;
  readonly bytes: number;
  readonly by: string | null;
  readonly at: string;
  readonly complete: boolean;
}

const REFRESH_MS = 3_000;
/** How long the browser gets to start saving a download. */
const SAVE_MS = 60_000;
const COLUMNS = ["File", "Type", "Size", "By", "Added", "Id"];

export class DocumentFiles {
  readonly #listing = new LatestTask((message) => this.#draw([], message));
  readonly #saving = new LatestTask(toast);
  #name: string | undefined;
  #files: readonly ListedFile[] = [];
  #askedMs = Number.NEGATIVE_INFINITY;

  constructor() {
    byId("reader-files").addEventListener("click", ({ target }) => {
      const id = (target as Element).closest("button")?.dataset["file"];
      const file = this.#files.find((one) => one.id === id);
      if (file !== undefined) this.#saving.start((signal) => this.#save(file, signal));
    });
  }

  open(name: string | undefined): void {
    this.#name = name;
    this.#listing.cancel();
    this.#saving.cancel();
    this.#askedMs = Number.NEGATIVE_INFINITY;
    this.#draw([]);
    this.refresh();
  }

  /** Files do not change a document's fingerprint, so they are asked for at intervals. */
  refresh(): void {
    const name = this.#name;
    if (name === undefined || this.#listing.isRunning || performance.now() - this.#askedMs < REFRESH_MS) return;
    this.#askedMs = performance.now();
    this.#listing.start(async (signal) => {
      const { files } = await ask<{ files: ListedFile[] }>("files/", { query: { name }, signal });
      this.#draw(files);
    });
  }

  async #save({ id, filename }: ListedFile, signal: AbortSignal): Promise<void> {
    const blob = await download("files/", { query: { name: this.#name, file: id }, signal });
    const href = URL.createObjectURL(new Blob([blob], { type: "application/octet-stream" }));
    element("a", { href, download: filename }).click();
    setTimeout(() => URL.revokeObjectURL(href), SAVE_MS);
  }

  #draw(files: readonly ListedFile[], failure?: string): void {
    this.#files = files;
    byId("reader-files").hidden = files.length === 0 && failure === undefined;
    render(
      byId("reader-files"),
      element("h3", {}, "Files"),
      ...(files.length === 0 ? [] : [table("Files", COLUMNS, files.map(drawRow))]),
      ...(failure === undefined ? [] : [element("p", { class: "error" }, failure)]),
    );
  }
}

function drawRow({ id, filename, type, bytes, by, at, complete }: ListedFile): HTMLElement {
  const name = element("bdi", {}, printable(filename));
  const first = complete
    ? [element("button", { class: "button", "data-file": id }, name)]
    : [name, " ", badge("warning", "Incomplete")];
  const cells = [type, formatBytes(bytes), printable(by ?? "–"), formatTime(at), element("code", {}, id)];
  return element("tr", {}, element("th", { scope: "row" }, ...first), ...cells.map((cell) => element("td", {}, cell)));
}
