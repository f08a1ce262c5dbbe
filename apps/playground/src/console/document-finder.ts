/** Lists documents by name prefix or by full-text search. It holds one page at a time, however large the set is. */
import { byId, element } from "../element.ts";
import { ask, askIndex, INDEX_TIMEOUT_MS, LatestTask } from "./api.ts";
import { count, formatBytes, formatNumber, formatTime, printable } from "./format.ts";
import { documentHref } from "./location.ts";
import { inputById, render } from "./render.ts";
import type { Child } from "./render.ts";

export interface Listed {
  readonly name: string;
  readonly state: "alive" | "deleted";
  readonly incarnation: number;
  readonly fingerprint: string;
  readonly bytes: number;
  readonly changedAt: string;
}

export interface ListPage {
  readonly documents: readonly Listed[];
}

interface Match {
  readonly name: string;
  readonly snippet: string;
  readonly highlights: readonly { readonly start: number; readonly end: number }[];
}

interface Page {
  readonly rows: readonly { readonly name: string; readonly detail: readonly Child[] }[];
  readonly hasMore: boolean;
  readonly total?: number;
}

const PAGE = 50;
const TYPING_DEBOUNCE_MS = 150;

export class DocumentFinder {
  readonly #text = inputById("search-text");
  readonly #inContent = inputById("search-content");
  readonly #deleted = inputById("search-deleted");
  readonly #task = new LatestTask((message) => this.#showError(message));
  /** The last name of each page before the current one. */
  #earlier: readonly string[] = [];
  #page: Page | undefined;
  #selected: string | undefined;

  constructor() {
    byId("search").addEventListener("input", () => this.#search(TYPING_DEBOUNCE_MS));
    byId("search").addEventListener("submit", (event) => {
      event.preventDefault();
      this.#search(0);
    });
    byId("page-previous").addEventListener("click", () => {
      if (this.#earlier.length > 0) this.#load(this.#earlier.slice(0, -1));
    });
    byId("page-next").addEventListener("click", () => {
      const last = this.#page?.hasMore === true ? this.#page.rows.at(-1) : undefined;
      if (last !== undefined) this.#load([...this.#earlier, last.name]);
    });
  }

  select(name: string | undefined): void {
    this.#selected = name;
    this.#draw();
  }

  /** Discards the results, which came from another space. They are loaded again when the view is shown. */
  restart(): void {
    this.#task.cancel();
    this.#page = undefined;
    this.#earlier = [];
    this.#text.value = "";
    render(byId("results"));
    render(byId("results-note"));
  }

  /** Reloads a list of names. A full-text search costs the peer more, so it runs only on request. */
  refresh(): void {
    if (!this.#task.isRunning && !this.#isFullText) this.#load(this.#earlier);
  }

  get #isFullText(): boolean {
    return this.#inContent.checked && this.#text.value.trim() !== "";
  }

  #search(delayMs: number): void {
    this.#text.placeholder = this.#inContent.checked ? "Words in the content" : "Name starts with…";
    this.#deleted.disabled = this.#isFullText;
    if (this.#isFullText) render(byId("results-note"), "Searching…");
    this.#page = undefined;
    this.#earlier = [];
    this.#load([], delayMs);
  }

  #load(earlier: readonly string[], delayMs = 0): void {
    this.#task.start(async (signal) => {
      const page = await (this.#isFullText ? this.#findWords(earlier, signal) : this.#listNames(earlier, signal));
      if (earlier !== this.#earlier) byId("results").scrollTop = 0;
      this.#earlier = earlier;
      this.#page = page;
      this.#draw();
    }, delayMs);
  }

  async #listNames(earlier: readonly string[], signal: AbortSignal): Promise<Page> {
    const prefix = this.#inContent.checked ? "" : this.#text.value;
    // One extra row shows whether another page follows.
    const query = { prefix, after: earlier.at(-1), limit: PAGE + 1, deleted: this.#deleted.checked };
    const { documents } = await ask<ListPage>("documents", { query, signal });
    const rows = documents.slice(0, PAGE).map(({ name, state, bytes, changedAt }) => ({
      name,
      detail: [`${state === "deleted" ? "Deleted" : formatBytes(bytes)} · ${formatTime(changedAt)}`],
    }));
    return { rows, hasMore: documents.length > PAGE };
  }

  async #findWords(earlier: readonly string[], signal: AbortSignal): Promise<Page> {
    const offset = earlier.length * PAGE;
    const query = { q: this.#text.value, limit: PAGE, offset, timeoutMs: INDEX_TIMEOUT_MS };
    const { results, total } = await askIndex<{ results: readonly Match[]; total: number }>("search", {
      query,
      signal,
    });
    const rows = results.map((match) => ({ name: match.name, detail: highlight(match) }));
    return { rows, hasMore: offset + PAGE < total, total };
  }

  #draw(): void {
    if (this.#page === undefined) return;
    const { rows, hasMore, total } = this.#page;
    const items = rows.map(({ name, detail }) => {
      const link = element(
        "a",
        { href: documentHref(name) },
        element("bdi", {}, printable(name)),
        element("small", {}, ...detail),
      );
      if (name === this.#selected) link.ariaCurrent = "true";
      return element("li", {}, link);
    });
    const nothing = this.#text.value === "" ? "There are no documents here yet." : "No document matches.";
    render(
      byId("results"),
      ...(items.length > 0 ? items : [element("li", {}, element("p", { class: "hint" }, nothing))]),
    );
    const first = this.#earlier.length * PAGE;
    const range = `${formatNumber(first + 1)}–${formatNumber(first + rows.length)}${total === undefined ? "" : ` of ${formatNumber(total)}`}`;
    render(
      byId("results-note"),
      rows.length === 0 || (first === 0 && !hasMore) ? count(rows.length, "document") : range,
    );
    // A button with `disabled` would lose the keyboard focus on the last page.
    byId("page-previous").ariaDisabled = String(first === 0);
    byId("page-next").ariaDisabled = String(!hasMore);
  }

  #showError(message: string): void {
    this.#page = undefined;
    render(byId("results"), element("li", {}, element("p", { class: "error", role: "alert" }, message)));
    render(byId("results-note"));
  }
}

function highlight({ snippet, highlights }: Match): Child[] {
  const parts = highlights.flatMap(({ start, end }, index) => [
    snippet.slice(highlights[index - 1]?.end ?? 0, start),
    element("mark", {}, snippet.slice(start, end)),
  ]);
  return [...parts, snippet.slice(highlights.at(-1)?.end ?? 0)];
}
