/** The table of a folder, with its search field and pages. The controls change the URL, and the table follows it. */
import { byId, element } from "@yarrow/ui/element";
import { LatestTask } from "./api.ts";
import { isFilter, pathOf } from "./filter.ts";
import { count, formatNumber } from "./format.ts";
import { readPage } from "./listing.ts";
import type { Page } from "./listing.ts";
import { columnsOf, drawTable } from "./listing-table.ts";
import { changedHref, goTo, readListing, replaceLocation } from "./location.ts";
import type { Listing } from "./location.ts";
import { inputById, render } from "./render.ts";

const TYPING_DEBOUNCE_MS = 250;
/** A page is read again after this multiple of the time that it took, so that a slow search cannot keep the peer busy. */
const PAUSE_FACTOR = 30;
const PAUSE_MAX_MS = 60_000;
const PAGES_REMEMBERED_MAX = 1_000;
const FIRST_PAGE = { after: "", skipped: "" };

export class DocumentFinder {
  readonly #text = inputById("search-text");
  readonly #deleted = inputById("search-deleted");
  readonly #fold = inputById("search-fold");
  readonly #task = new LatestTask((message) => this.#draw(message));
  /** The page before each visited one, because cursors only lead forwards. */
  readonly #previous = new Map<string, typeof FIRST_PAGE>();
  /** The JSON of the listing that is shown or being loaded. */
  #listing: string | undefined;
  #page: Page | undefined;
  #dueMs = 0;

  constructor() {
    byId("search").addEventListener("input", () => {
      const search = this.#text.value;
      const deleted = this.#deleted.checked ? "true" : "";
      const fold = this.#fold.checked ? "true" : "";
      replaceLocation(changedHref({ search, deleted, fold, ...FIRST_PAGE }));
      this.show(TYPING_DEBOUNCE_MS);
    });
    byId("search").addEventListener("submit", (event) => {
      event.preventDefault();
      this.reload();
    });
    byId("results").addEventListener("click", ({ target }) => {
      if (!(target instanceof Element) || target.closest("a") !== null || getSelection()?.type === "Range") return;
      target.closest("tbody tr")?.querySelector("a")?.click();
    });
    byId("page-previous").addEventListener("click", () => {
      goTo(changedHref(this.#previous.get(JSON.stringify(readListing())) ?? FIRST_PAGE));
    });
    byId("page-next").addEventListener("click", () => {
      if (this.#page?.next === undefined) return;
      const { after, skipped } = readListing();
      goTo(changedHref({ after: this.#page.next, skipped: String(Number(skipped) + this.#page.rows.length) }));
      if (this.#previous.size === PAGES_REMEMBERED_MAX) this.#previous.clear();
      this.#previous.set(JSON.stringify(readListing()), { after, skipped });
    });
  }

  /** Shows the listing that the URL describes. */
  show(delayMs = 0): void {
    const listing = readListing();
    if (JSON.stringify(listing) === this.#listing && this.#page !== undefined) return this.#draw(this.#page);
    this.#listing = JSON.stringify(listing);
    this.#page = undefined;
    if (this.#text.value !== listing.search) this.#text.value = listing.search;
    this.#deleted.checked = listing.deleted !== "";
    this.#fold.checked = listing.fold !== "";
    this.#fold.parentElement!.hidden = listing.sort === "";
    byId("results").ariaBusy = "true";
    render(byId("results-note"), listing.search === "" ? "Loading…" : "Searching…");
    this.reload(delayMs);
  }

  /** Discards the results, which came from another space. They are loaded again when the view is shown. */
  clear(): void {
    this.#task.cancel();
    this.#page = undefined;
    render(byId("results-table"));
  }

  refresh(): void {
    if (!this.#task.isRunning && performance.now() > this.#dueMs) this.reload();
  }

  reload(delayMs = 0): void {
    const listing = readListing();
    this.#task.start(async (signal) => {
      const startMs = performance.now();
      const page = await readPage(listing, signal).finally(() => {
        this.#dueMs = performance.now() + Math.min(PAUSE_MAX_MS, PAUSE_FACTOR * (performance.now() - startMs));
      });
      if (this.#page === undefined) byId("results").scrollTop = 0;
      this.#draw(page);
    }, delayMs);
  }

  /** A string is an error message. */
  #draw(result: Page | string): void {
    const listing = readListing();
    const page = (this.#page = typeof result === "string" ? undefined : result);
    byId("results").ariaBusy = "false";
    byId("results-table").dataset["kind"] = page?.kind ?? "";
    render(byId("results-table"), ...(page === undefined ? [] : drawTable(page)));
    render(byId("results-message"), ...drawMessage(result, listing));
    render(byId("results-note"), page === undefined ? "" : describe(page, Number(listing.skipped) || 0));
    this.#text.placeholder = placeholderOf(page);
    const isFirst = isFirstPage(listing);
    render(byId("page-previous"), isFirst || this.#previous.has(JSON.stringify(listing)) ? "Previous" : "First page");
    // A button with `disabled` would lose the keyboard focus on the last page.
    byId("page-previous").ariaDisabled = String(isFirst);
    byId("page-next").ariaDisabled = String(page?.next === undefined);
  }
}

function isFirstPage({ after, skipped }: Listing): boolean {
  return after === "" && skipped === "";
}

function describe(page: Page, skipped: number): string {
  return page.notice === undefined ? countRows(page, skipped) : `${countRows(page, skipped)}. ${page.notice}`;
}

function countRows({ kind, rows, next, total }: Page, skipped: number): string {
  if (rows.length > 0 && (skipped > 0 || next !== undefined))
    return `${formatNumber(skipped + 1)}–${formatNumber(skipped + rows.length)}${total === undefined ? "" : ` of ${formatNumber(total)}`}`;
  const folders = rows.filter((row) => typeof row === "string").length;
  const noun = kind === "records" && columnsOf(rows).length > 0 ? "record" : "document";
  if (folders === 0) return count(rows.length, noun);
  return count(folders, "folder") + (rows.length > folders ? `, ${count(rows.length - folders, noun)}` : "");
}

function drawMessage(result: Page | string, listing: Listing): HTMLElement[] {
  const { folder, search, deleted } = listing;
  if (typeof result === "string") return [element("p", { class: "error", role: "alert" }, result)];
  if (result.rows.length > 0) return [];
  if (!isFirstPage(listing)) return [element("p", {}, "There are no more documents.")];
  if (search === "") return [element("p", {}, "There are no documents here yet.")];
  const exact = isFilter(search) ? " A filter compares whole values, and their case counts." : "";
  const everywhere = element("a", { href: changedHref({ folder: "", sort: "" }) }, "Search all folders");
  const withDeleted = element("a", { href: changedHref({ deleted: "true" }) }, "Search deleted documents too");
  const offers = [...(folder === "" ? [] : [everywhere]), ...(deleted === "" ? [withDeleted] : [])];
  return [`No document matches.${exact}`, ...offers].map((line) => element("p", {}, line));
}

/** The example of a filter comes from the records on the page. */
function placeholderOf(page: Page | undefined): string {
  const columns = page?.kind === "records" ? columnsOf(page.rows) : [];
  const [key, value] = columns.findLast(([, sample]) => typeof sample === "number") ?? ["price", 10];
  return `Search, or filter like ${pathOf(key)} >= ${String(value)}`;
}
