/** The conflicts and named versions of the open document. Neither changes its fingerprint, so they are polled. */
import { byId, element } from "@yarrow/ui/element";
import { ask, LatestTask, readAuthor } from "./api.ts";
import { readConflicts } from "./conflict-actions.ts";
import { CARDS_MAX, ConflictList } from "./conflict-list.ts";
import { toast } from "./dialog.ts";
import { offerRestore } from "./document-actions.ts";
import { formatNumber, formatTime, printable } from "./format.ts";
import { conflictsHref } from "./location.ts";
import { badge, render } from "./render.ts";

interface Version {
  readonly id: string;
  readonly label: string;
  readonly by: string | null;
  readonly at: string;
  readonly kept: boolean;
}

const REFRESH_MS = 2_000;

export class DocumentVersions {
  readonly #list = byId("reader-versions");
  readonly #conflicts = new ConflictList(byId("reader-conflicts"), { hasNames: false });
  readonly #listing = new LatestTask((message) => render(this.#list, element("li", { class: "error" }, message)));
  readonly #restoring = new LatestTask(toast);
  #name: string | undefined;
  #dueMs = 0;

  constructor() {
    this.#list.addEventListener("click", ({ target }) => {
      const { version, label } = (target as Element).closest("button")?.dataset ?? {};
      const name = this.#name;
      if (name !== undefined && version !== undefined)
        this.#restoring.start((signal) => offerRestore(name, { version }, `“${label}”`, signal));
    });
  }

  open(name: string | undefined): void {
    this.#name = name;
    this.#listing.cancel();
    this.#restoring.cancel();
    this.#conflicts.clear();
    render(this.#list);
  }

  refresh(): void {
    if (!this.#listing.isRunning && performance.now() > this.#dueMs) this.reload();
  }

  reload(): void {
    const name = this.#name;
    if (name === undefined) return;
    this.#dueMs = performance.now() + REFRESH_MS;
    this.#listing.start(async (signal) => {
      const conflicts = await readConflicts(name, signal);
      const href = conflictsHref({ search: `"${name}"` });
      const all = element("a", { href }, `Show all ${formatNumber(conflicts.length)} conflicts`);
      await this.#conflicts.show(conflicts.slice(0, CARDS_MAX), conflicts.length > CARDS_MAX ? [all] : [], signal);
      const { versions } = await ask<{ versions: Version[] }>("versions/", { query: { name }, signal });
      const none = element("li", { class: "hint" }, "This document has no named versions.");
      render(this.#list, ...(versions.length === 0 ? [none] : versions.map(drawVersion)));
    });
  }
}

/** Restoring kept edits can add them instead of reverting, and only their conflict knows those changes. */
function drawVersion({ id, label, by, at, kept }: Version): HTMLElement {
  const origin = element("p", { class: "hint" }, formatTime(at), by ? ` by ${printable(by)}` : "");
  const attributes = { class: "button", "data-version": id, "data-label": printable(label) };
  return element(
    "li",
    { class: "row", "data-key": id },
    element("div", {}, element("bdi", {}, printable(label)), origin),
    kept
      ? badge("warning", "Kept for a conflict")
      : element("button", attributes, readAuthor() === undefined ? "Compare" : "Restore…"),
  );
}
