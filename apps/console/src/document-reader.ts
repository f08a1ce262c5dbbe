/** Shows one document with a history slider. At the slider's right end it follows new changes. */
import { byId, element } from "@yarrow/ui/element";
import { ask, LatestTask, readAuthor } from "./api.ts";
import { toast } from "./dialog.ts";
import { offerDeletion, offerRestore } from "./document-actions.ts";
import { drawContent, readContent, readListed } from "./document-content.ts";
import type { Content } from "./document-content.ts";
import { DocumentFiles } from "./document-files.ts";
import { DocumentVersions } from "./document-versions.ts";
import type { Listed } from "./folders.ts";
import { count, formatBytes, formatTime, printable } from "./format.ts";
import { RecordForm } from "./record-form.ts";
import { badge, focusNear, inputById, render } from "./render.ts";
import type { Difference } from "./values.ts";

interface Change {
  readonly at: string;
  readonly from: string;
  /** `earlier` is added here, for the state before the oldest change that the peer still has. */
  readonly kind: "created" | "recreated" | "changed" | "deleted" | "earlier";
  readonly writers: readonly { readonly principal: string }[];
}

interface HistoryPage {
  readonly entries: readonly Change[];
  readonly next: number | null;
}

const HISTORY_PAGE = 200;
const SLIDER_DEBOUNCE_MS = 40;
const AUTHORS_MAX = 3;
const VERBS = {
  created: "Created",
  recreated: "Recreated",
  changed: "Edited",
  deleted: "Deleted",
  earlier: "As of",
} as const;

export class DocumentReader {
  readonly #slider = inputById("history-slider");
  readonly #grouping = inputById("history-grouping");
  readonly #loading = new LatestTask((message) => this.#showError(message));
  readonly #reading = new LatestTask((message) => this.#showError(message));
  readonly #files = new DocumentFiles();
  readonly #versions = new DocumentVersions();
  readonly #form = new RecordForm();
  readonly #restoring = new LatestTask(toast);
  #name: string | undefined;
  /** The shown state, if it can be deleted. */
  #deletable: Content | undefined;
  /** The time that the Restore button goes back to: that of the slider, or the last one before a deletion. */
  #restorable: string | undefined;
  /** Identifies the loaded state, so that an unchanged document is not fetched again. */
  #loaded: string | undefined;
  #history: HistoryPage = { entries: [], next: null };

  constructor() {
    this.#slider.addEventListener("input", () => this.#read(SLIDER_DEBOUNCE_MS));
    this.#grouping.addEventListener("change", () => this.reload());
    byId("history-older").addEventListener("click", () => this.#loading.start((signal) => this.#loadOlder(signal)));
    byId("reader-delete").addEventListener("click", () => this.#deletable && void offerDeletion(this.#deletable));
    byId("reader-restore").addEventListener("click", () => {
      const [name, at] = [this.#name, this.#restorable];
      if (name === undefined || at === undefined) return;
      this.#restoring.start((signal) =>
        offerRestore(name, { at: Date.parse(at) }, `the state of ${formatTime(at)}`, signal),
      );
    });
  }

  get name(): string | undefined {
    return this.#name;
  }

  get isEdited(): boolean {
    return this.#form.isEdited;
  }

  readEdits(): Difference[] {
    return this.#form.readEdits();
  }

  open(name: string | undefined): void {
    if (name === this.#name) return;
    this.#name = name;
    byId("reader").hidden = name === undefined;
    byId("history").hidden = true;
    render(byId("reader-name"), printable(name ?? ""));
    render(byId("reader-facts"));
    render(byId("content"), element("p", { class: "hint" }, "Loading…"));
    this.#restoring.cancel();
    this.#form.clear();
    this.#showActions(undefined);
    this.#versions.open(name);
    this.#files.open(name);
    this.reload();
  }

  /** Loads new changes, unless the user is looking at the past. */
  refresh(): void {
    this.#files.refresh();
    this.#versions.refresh();
    this.#form.refresh();
    const isBusy = this.#loading.isRunning || this.#reading.isRunning;
    if (isBusy) return;
    if (this.#stepsBack === 0) this.#loading.start((signal) => this.#load(signal));
    else if (byId("content").querySelector(".error") !== null) this.#read(0);
  }

  get #stepsBack(): number {
    return Number(this.#slider.max) - Number(this.#slider.value);
  }

  /** Goes to the current state. */
  reload(): void {
    this.#versions.reload();
    this.#loaded = undefined;
    this.#reading.cancel();
    this.#slider.value = this.#slider.max;
    this.#loading.start((signal) => this.#load(signal));
  }

  async #load(signal: AbortSignal): Promise<void> {
    const name = this.#name;
    if (name === undefined) return;
    const listed = await readListed(name, signal);
    if (listed === undefined) return this.#showError("This peer has no document with this name.");
    const version = `${listed.incarnation} ${listed.fingerprint}`;
    if (version === this.#loaded) return;
    const history = await this.#fetchHistory(null, signal);
    // The user has moved the slider in the meantime.
    if (this.#stepsBack > 0) return;
    this.#loaded = version;
    render(byId("reader-facts"), describe(listed));
    byId("history").hidden = history.entries.length === 0;
    this.#showHistory(history, 0);
    this.#read(0);
  }

  async #loadOlder(signal: AbortSignal): Promise<void> {
    const { entries, next } = await this.#fetchHistory(this.#history.next, signal);
    this.#showHistory({ entries: [...this.#history.entries, ...entries], next }, this.#stepsBack);
    this.#slider.focus();
  }

  async #fetchHistory(before: number | null, signal: AbortSignal): Promise<HistoryPage> {
    const query = { name: this.#name, limit: HISTORY_PAGE, togetherMs: this.#grouping.value, before };
    const page = (await ask<HistoryPage | null>("history/", { query, signal })) ?? { entries: [], next: null };
    const oldest = page.entries.at(-1);
    if (page.next !== null || (oldest?.kind !== "changed" && oldest?.kind !== "deleted")) return page;
    const at = new Date(Date.parse(oldest.from) - 1).toISOString();
    return { entries: [...page.entries, { at, from: at, kind: "earlier", writers: [] }], next: null };
  }

  #showHistory(history: HistoryPage, stepsBack: number): void {
    this.#history = history;
    const last = Math.max(0, history.entries.length - 1);
    this.#slider.max = String(last);
    this.#slider.value = String(last - stepsBack);
    const oldest = history.entries.at(-1);
    render(byId("history-start"), oldest === undefined ? "" : formatTime(oldest.at));
    byId("history-range").hidden = last === 0;
    byId("history-older").hidden = history.next === null;
    this.#showStep();
  }

  #showStep(): void {
    const change = this.#history.entries[this.#stepsBack];
    if (change === undefined) return;
    const authors = change.writers.flatMap(({ principal }) => (principal === "" ? [] : printable(principal)));
    const by = [...new Set(authors)].slice(0, AUTHORS_MAX).join(", ");
    const text = `${VERBS[change.kind]} ${formatTime(change.at)}${by === "" ? "" : ` by ${by}`}`;
    const position =
      this.#stepsBack === 0 ? badge("good", "Current") : badge("warning", `${count(this.#stepsBack, "step")} back`);
    render(byId("history-step"), position, ` ${text}`);
    this.#slider.setAttribute("aria-valuetext", `${position.textContent}: ${text}`);
  }

  #read(delayMs: number): void {
    this.#showStep();
    const name = this.#name;
    if (name === undefined) return;
    const past = this.#stepsBack === 0 ? undefined : this.#history.entries[this.#stepsBack];
    this.#reading.start(async (signal) => {
      const content = await readContent(name, past && { at: Date.parse(past.at) }, signal);
      render(byId("content"), ...drawContent(content));
      this.#form.show(content, past === undefined);
      this.#showActions(content, past);
    }, delayMs);
  }

  #showActions(content: Content | undefined, past?: Change): void {
    const state = content?.state;
    const isWriter = readAuthor() !== undefined;
    const focused = document.activeElement;
    const beforeDeletion = state === "deleted" && past === undefined ? this.#history.entries[1] : undefined;
    this.#deletable = isWriter && state === "alive" && past === undefined ? content : undefined;
    this.#restorable = (state === "alive" ? past : beforeDeletion)?.at;
    byId("reader-delete").hidden = this.#deletable === undefined;
    byId("reader-restore").hidden = this.#restorable === undefined;
    render(byId("reader-restore"), isWriter ? "Restore…" : "Compare");
    if (focused?.matches("#reader-delete[hidden], #reader-restore[hidden]")) focusNear(focused.parentElement!);
  }

  #showError(message: string): void {
    this.#loaded = undefined;
    if (!this.isEdited) this.#form.clear();
    this.#showActions(undefined);
    render(byId("content"), element("p", { class: "error", role: "alert" }, message));
  }
}

function describe({ state, bytes }: Listed): string {
  return state === "deleted" ? "Deleted" : `${formatBytes(bytes)} stored`;
}
