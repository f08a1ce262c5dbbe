/** The files of the open document. A file is only ever saved, never shown, because it may be a page with scripts. */
import { byId, element } from "@yarrow/ui/element";
import { ask, describeError, download, LatestTask } from "./api.ts";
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
const COLUMNS = ["File", "Size", "By", "Added"];

export class DocumentFiles {
  readonly #listing = new LatestTask((message) => this.#draw([], message));
  /** The running downloads, by {@link keyOf}. They go on when the user opens another document. */
  readonly #downloads = new Set<string>();
  #name: string | undefined;
  #files: readonly ListedFile[] = [];
  #askedMs = Number.NEGATIVE_INFINITY;

  constructor() {
    byId("reader-files").addEventListener("click", ({ target }) => {
      const id = (target as Element).closest("button")?.dataset["file"];
      const file = this.#files.find((one) => one.id === id);
      if (file !== undefined) void this.#save(file);
    });
    addEventListener("beforeunload", (event) => this.#downloads.size > 0 && event.preventDefault());
  }

  open(name: string | undefined): void {
    this.#name = name;
    this.#listing.cancel();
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

  async #save({ id, filename }: ListedFile): Promise<void> {
    const key = keyOf(this.#name, id);
    if (this.#downloads.has(key)) return;
    this.#downloads.add(key);
    this.#draw(this.#files);
    try {
      const blob = await download("files/", { query: { name: this.#name, file: id } });
      const href = URL.createObjectURL(new Blob([blob], { type: "application/octet-stream" }));
      element("a", { href, download: filename }).click();
      setTimeout(() => URL.revokeObjectURL(href), SAVE_MS);
    } catch (error) {
      toast(`The download of ${printable(filename)} failed. ${describeError(error)}`);
    }
    this.#downloads.delete(key);
    this.#draw(this.#files);
  }

  #draw(files: readonly ListedFile[], failure?: string): void {
    this.#files = files;
    byId("reader-files").hidden = files.length === 0 && failure === undefined;
    const rows = files.map((file) => drawRow(file, this.#downloads.has(keyOf(this.#name, file.id))));
    render(
      byId("reader-files"),
      element("h3", {}, "Files"),
      ...(files.length === 0 ? [] : [table("Files", COLUMNS, rows)]),
      ...(failure === undefined ? [] : [element("p", { class: "error" }, failure)]),
    );
  }
}

function keyOf(name: string | undefined, id: string): string {
  return JSON.stringify([name, id]);
}

function drawRow({ id, filename, type, bytes, by, at, complete }: ListedFile, isDownloading: boolean): HTMLElement {
  const name = element("bdi", {}, printable(filename));
  const first = complete
    ? [element("button", { class: "button", "data-file": id, title: type }, name)]
    : [name, " ", badge("warning", "Incomplete")];
  if (isDownloading) first.push(" ", badge("neutral", "Downloading…"));
  const cells = [formatBytes(bytes), printable(by ?? "–"), formatTime(at)].map((cell) => element("td", {}, cell));
  return element("tr", { "data-key": id }, element("th", { scope: "row" }, ...first), ...cells);
}
