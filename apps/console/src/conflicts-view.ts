/** The open conflicts of all documents, with a filter and pages. The controls change the URL, and the list follows it. */
import { byId, element } from "@yarrow/ui/element";
import { LatestTask } from "./api.ts";
import { KIND_LABELS } from "./conflict-changes.ts";
import { CARDS_MAX, ConflictList } from "./conflict-list.ts";
import { findConflicts, isFiltered, skippedOf } from "./conflict-search.ts";
import type { ConflictPage } from "./conflict-search.ts";
import { count, formatNumber } from "./format.ts";
import { conflictsHref, goTo, readConflictSelection, readSpace, replaceLocation } from "./location.ts";
import { inputById, render } from "./render.ts";
import { conflictsBySpace } from "./spaces.ts";
import type { Status } from "./status.ts";

const TYPING_DEBOUNCE_MS = 250;
const REFRESH_MS = 2_000;
/** A slow page is read again after this multiple of the time that it took. */
const PAUSE_FACTOR = 10;
const PAUSE_MAX_MS = 60_000;

export class ConflictsView {
  readonly #search = inputById("conflicts-search");
  readonly #kind = inputById("conflicts-kind");
  readonly #list = new ConflictList(byId("conflicts-list"), { hasNames: true });
  readonly #task = new LatestTask((message) => this.#showNothing("", drawError(message)));
  /** Undefined until the first status has arrived. */
  #counts: ReadonlyMap<string | undefined, number> | undefined;
  /** The JSON of the selection that is shown or being loaded. */
  #selection: string | undefined;
  /** Undefined while no list is shown. */
  #page: ConflictPage | undefined;
  #dueMs = 0;

  constructor() {
    this.#kind.append(...Object.entries(KIND_LABELS).map(([value, label]) => element("option", { value }, label)));
    byId("conflicts-filter").addEventListener("submit", (event) => event.preventDefault());
    byId("conflicts-filter").addEventListener("input", () => {
      replaceLocation(conflictsHref({ search: this.#search.value, kind: this.#kind.value }));
      this.show(TYPING_DEBOUNCE_MS);
    });
    this.#turnWith(byId("conflicts-previous"), -CARDS_MAX);
    this.#turnWith(byId("conflicts-next"), CARDS_MAX);
  }

  /** Shows the selection that the URL describes, if the view is visible. */
  show(delayMs = 0): void {
    if (byId("conflicts").hidden) return this.#list.cancelDialog();
    const selection = readConflictSelection();
    if (JSON.stringify(selection) !== this.#selection) this.#showNothing("Loading…");
    this.#selection = JSON.stringify(selection);
    if (this.#search.value !== selection.search) this.#search.value = selection.search;
    this.#kind.value = selection.kind;
    this.reload(delayMs);
  }

  /** Asks the peer again if the list is old. `status` is that of the whole process. */
  refresh(status: Status): void {
    this.#counts = conflictsBySpace(status);
    this.#drawNote();
    if (!this.#task.isRunning && performance.now() > this.#dueMs) this.reload();
  }

  reload(delayMs = 0): void {
    if (byId("conflicts").hidden || this.#counts === undefined) return;
    const spaces = this.#spaces();
    const selection = readConflictSelection();
    this.#task.start(async (signal) => {
      const startMs = performance.now();
      const page = await findConflicts(spaces, selection, signal);
      const pauseMs = Math.max(REFRESH_MS, PAUSE_FACTOR * (performance.now() - startMs));
      this.#dueMs = performance.now() + Math.min(PAUSE_MAX_MS, pauseMs);
      if (!byId("conflicts").hidden) await this.#draw(page, signal);
    }, delayMs);
  }

  /** Removes the list of the previous space. */
  clear(): void {
    this.#task.cancel();
    this.#selection = undefined;
    this.#page = undefined;
    this.#list.clear();
  }

  #spaces(): (string | undefined)[] {
    return readSpace() === undefined ? [...this.#counts!.keys()] : [readSpace()];
  }

  async #draw(page: ConflictPage, signal: AbortSignal): Promise<void> {
    const { conflicts, matches, failures } = page;
    const selection = readConflictSelection();
    const skipped = skippedOf(selection);
    if (conflicts.length === 0 && skipped > 0) {
      // The last page has become empty.
      replaceLocation(pageHref(CARDS_MAX * Math.floor((matches - 1) / CARDS_MAX)));
      return this.show();
    }
    const notes = failures.slice(0, CARDS_MAX).map(drawError);
    const none = isFiltered(selection) ? "No conflict matches." : "No open conflicts.";
    if (matches + failures.length === 0) notes.push(element("p", { class: "empty" }, none));
    await this.#list.show(conflicts, notes, signal);
    this.#page = page;
    this.#drawNote();
    // A button with `disabled` would lose the keyboard focus on the last page.
    byId("conflicts-previous").ariaDisabled = String(skipped === 0);
    byId("conflicts-next").ariaDisabled = String(matches <= skipped + CARDS_MAX);
  }

  /** A slow page is read rarely, but its total follows the status. */
  #drawNote(): void {
    if (this.#page === undefined || byId("conflicts").hidden) return;
    const { conflicts, matches } = this.#page;
    const selection = readConflictSelection();
    const skipped = skippedOf(selection);
    const total = this.#spaces().reduce((sum, space) => sum + (this.#counts?.get(space) ?? 0), 0);
    const range = `${formatNumber(skipped + 1)}–${formatNumber(skipped + conflicts.length)}`;
    const all = describeTotal(this.#page, isFiltered(selection) ? undefined : total);
    render(byId("conflicts-note"), matches === conflicts.length ? count(matches, "conflict") : `${range} of ${all}`);
  }

  #showNothing(note: string, ...errors: readonly HTMLElement[]): void {
    this.#page = undefined;
    this.#list.clear(...errors);
    render(byId("conflicts-note"), note);
  }

  #turnWith(button: HTMLElement, step: number): void {
    button.addEventListener("click", () => {
      if (button.ariaDisabled === "true") return;
      goTo(pageHref(skippedOf(readConflictSelection()) + step));
      scrollTo(0, 0);
    });
  }
}

function pageHref(skipped: number): string {
  return conflictsHref({ ...readConflictSelection(), skipped: skipped > 0 ? String(skipped) : "" });
}

/** `total` is the number in the status, which can be older than the page. */
function describeTotal({ matches, isComplete }: ConflictPage, total: number | undefined): string {
  if (isComplete) return formatNumber(matches);
  return total === undefined ? `at least ${formatNumber(matches)}` : formatNumber(Math.max(total, matches));
}

function drawError(message: string): HTMLElement {
  return element("p", { class: "error" }, message);
}
