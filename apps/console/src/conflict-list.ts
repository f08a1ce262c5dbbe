/** Shows conflicts as cards with their changes. */
import { element } from "@yarrow/ui/element";
import { hasWrittenSince, LatestTask, readAuthor } from "./api.ts";
import { AUTHORS_REFRESH_MS, namesOf, partsAt, readAuthors } from "./authors.ts";
import type { Authored } from "./authors.ts";
import { drawChanges } from "./changes-table.ts";
import { isResolved, offerConflictRestore, offerDismissal } from "./conflict-actions.ts";
import { changesOf, isRestorable, KIND_LABELS, kindOf } from "./conflict-changes.ts";
import type { Conflict } from "./conflict-changes.ts";
import { readOnlyHint, toast } from "./dialog.ts";
import { formatTime, printable } from "./format.ts";
import { documentHref } from "./location.ts";
import { badge, render } from "./render.ts";

interface Card {
  readonly conflict: Conflict;
  /** When it was found to be resolved elsewhere. */
  readonly resolvedMs?: number;
}

/** The open conflicts that one list shows. */
export const CARDS_MAX = 25;
/** How long a conflict that was resolved elsewhere keeps its place. */
const RESOLVED_SHOWN_MS = 30_000;
const CAUSES = {
  overwritten: "collided with another edit of the same value",
  orphaned: "was in a part that another user removed",
  deleted: "was made while another user deleted the document",
};

export class ConflictList {
  readonly #parent: HTMLElement;
  readonly #hasNames: boolean;
  #cards: readonly Card[] = [];
  #notes: readonly HTMLElement[] = [];
  #shownMs = 0;
  /** The cards by the JSON that they show, so that long values are not compared again at every refresh. */
  #drawn = new Map<string, Element>();
  /** The authors of the current values, by {@link keyOf}. */
  #others = new Map<string, string>();
  #othersDueMs = 0;
  readonly #reading = new LatestTask(() => this.#others.clear());
  readonly #asking = new LatestTask(toast);

  constructor(parent: HTMLElement, { hasNames }: { readonly hasNames: boolean }) {
    this.#parent = parent;
    this.#hasNames = hasNames;
    parent.addEventListener("click", ({ target }) => {
      const button = (target as Element).closest("button");
      const key = button?.closest<HTMLElement>(".conflict")?.dataset["key"];
      const conflict = this.#cards.find((card) => cardKeyOf(card.conflict) === key)?.conflict;
      const offer = button?.dataset["action"] === "restore" ? offerConflictRestore : offerDismissal;
      if (conflict !== undefined) this.#asking.start((signal) => offer(conflict, signal));
    });
  }

  /** Shows a later state of the same list, and `notes` below it. */
  async show(conflicts: readonly Conflict[], notes: readonly HTMLElement[], signal: AbortSignal): Promise<void> {
    const cards: Card[] = conflicts.map((conflict) => ({ conflict }));
    const listed = new Set(conflicts.map(cardKeyOf));
    const remaining = await Promise.all(
      this.#cards.map(async (card) =>
        listed.has(cardKeyOf(card.conflict)) ? undefined : this.#keepIfResolved(card, signal),
      ),
    );
    signal.throwIfAborted();
    for (const [index, card] of remaining.slice(0, CARDS_MAX).entries()) if (card) cards.splice(index, 0, card);
    this.#cards = cards;
    this.#notes = notes;
    this.#shownMs = performance.now();
    this.#render();
    const collided = conflicts.filter(
      ({ kind, root, path, word }) => kind === "overwritten" && root !== null && path !== null && word === undefined,
    );
    const isDue = performance.now() > this.#othersDueMs || collided.some((one) => !this.#others.has(keyOf(one)));
    if (collided.length > 0 && isDue && !this.#reading.isRunning)
      this.#reading.start((signal) => this.#readOthers(collided, signal));
  }

  /** Call it before the list shows another page or document. */
  clear(...notes: readonly HTMLElement[]): void {
    this.cancelDialog();
    this.#reading.cancel();
    this.#cards = [];
    this.#notes = notes;
    this.#render();
  }

  /** A dialog that is still being prepared must not open over another page. */
  cancelDialog(): void {
    this.#asking.cancel();
  }

  /** A card that is no longer listed stays, unless this user has resolved it or it has only moved to another page. */
  async #keepIfResolved(card: Card, signal: AbortSignal): Promise<Card | undefined> {
    const { conflict, resolvedMs } = card;
    if (resolvedMs !== undefined) return performance.now() < resolvedMs + RESOLVED_SHOWN_MS ? card : undefined;
    if (hasWrittenSince(this.#shownMs) || !(await isResolved(conflict, signal))) return undefined;
    return { conflict, resolvedMs: performance.now() };
  }

  #render(): void {
    const contents = this.#cards.map((card) => JSON.stringify([card, this.#causeOf(card.conflict), readAuthor()]));
    const drawn = this.#cards.map((card, index) => this.#drawn.get(contents[index]!) ?? this.#draw(card));
    render(this.#parent, ...drawn, ...this.#notes);
    this.#drawn = new Map(contents.map((content, index) => [content, this.#parent.children[index]!]));
  }

  async #readOthers(conflicts: readonly Conflict[], signal: AbortSignal): Promise<void> {
    const others = new Map<string, string>();
    let last: (Pick<Conflict, "name" | "root"> & { readonly authors: readonly Authored[] }) | undefined;
    for (const conflict of conflicts) {
      const { name, root, path } = conflict;
      if (last?.name !== name || last.root !== root)
        last = { name, root, authors: (await readAuthors(name, root!, signal)).parts };
      others.set(keyOf(conflict), namesOf(partsAt(last.authors, path!)));
    }
    this.#others = others;
    this.#othersDueMs = performance.now() + AUTHORS_REFRESH_MS;
    this.#render();
  }

  #causeOf(conflict: Conflict): string {
    const { by, kind, word, unlisted } = conflict;
    if (unlisted !== undefined) return conflict.text;
    const edit = `An edit${by ? ` by ${printable(by)}` : ""}`;
    if (word !== undefined) {
      const incomplete = word.text === null ? " This edit is incomplete, and cannot be restored." : "";
      return `${edit} changed text that others changed at the same time. The document shows a mix of these edits.${incomplete}`;
    }
    const other = this.#others.get(keyOf(conflict));
    const cause = `${edit} ${CAUSES[kind]}.`;
    if (kind === "overwritten" && !("current" in conflict || "changes" in conflict))
      return `${cause} The current value is gone, or too long to list here.`;
    return other ? `${cause} The current value is by ${printable(other)}.` : cause;
  }

  #draw({ conflict, resolvedMs }: Card): HTMLElement {
    const { name, at } = conflict;
    const title = this.#hasNames ? element("a", { href: documentHref(name) }, printable(name)) : "Conflict";
    if (resolvedMs !== undefined)
      return element(
        "section",
        { class: "resolved", "data-key": cardKeyOf(conflict) },
        element("h3", {}, title, " ", badge("neutral", "resolved elsewhere")),
        element("p", { role: "status" }, "Another user or a later change has settled this conflict."),
      );
    // Without its key, a redraw could turn the button that has the focus into the other one.
    const button = (action: string, label: string): HTMLElement =>
      element("button", { class: "button", "data-action": action, "data-key": action }, label);
    const isWriter = readAuthor() !== undefined;
    const actions = isWriter ? [button("dismiss", "Keep current")] : [];
    if (isRestorable(conflict)) actions.push(button("restore", isWriter ? "Restore edit" : "Compare"));
    return element(
      "section",
      { class: "conflict", "data-key": cardKeyOf(conflict) },
      element("h3", {}, title, " ", badge("warning", KIND_LABELS[kindOf(conflict)])),
      element("p", { class: "cause" }, this.#causeOf(conflict)),
      conflict.unlisted === undefined ? drawChanges(changesOf(conflict), "This edit") : "",
      element(
        "footer",
        { class: "actions" },
        element("p", { class: "hint" }, `Found ${formatTime(at)}`),
        element("div", { class: "actions" }, ...(isWriter ? [] : [readOnlyHint()]), ...actions),
      ),
    );
  }
}

function cardKeyOf({ name, id }: Conflict): string {
  return `${id} ${name}`;
}

function keyOf({ name, id, current }: Conflict): string {
  return JSON.stringify([name, id, current]);
}
