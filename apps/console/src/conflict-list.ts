/** Shows conflicts as cards with their changes. */
import { element } from "@yarrow/ui/element";
import { LatestTask, readAuthor } from "./api.ts";
import { AUTHORS_REFRESH_MS, namesOf, partsAt, readAuthors } from "./authors.ts";
import type { Authored } from "./authors.ts";
import { drawChanges } from "./changes-table.ts";
import { offerConflictRestore, offerDismissal } from "./conflict-actions.ts";
import { changesOf, isRestorable } from "./conflict-changes.ts";
import type { Conflict } from "./conflict-changes.ts";
import { readOnlyHint, toast } from "./dialog.ts";
import { formatTime, printable } from "./format.ts";
import { documentHref } from "./location.ts";
import { badge, render } from "./render.ts";

const CARDS_MAX = 100;
const CAUSES = {
  overwritten: "collided with another edit of the same value",
  orphaned: "was in a part that another user removed",
  deleted: "was made while another user deleted the document",
};

export class ConflictList {
  readonly #parent: HTMLElement;
  readonly #hasNames: boolean;
  #conflicts: readonly Conflict[] = [];
  /** The cards by the JSON that they show, so that long values are not compared again at every refresh. */
  #cards = new Map<string, Element>();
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
      const conflict = this.#conflicts.find((one) => cardKeyOf(one) === key);
      const offer = button?.dataset["action"] === "restore" ? offerConflictRestore : offerDismissal;
      if (conflict !== undefined) this.#asking.start((signal) => offer(conflict, signal));
    });
  }

  show(conflicts: readonly Conflict[], hasMore = false, unreadable: readonly string[] = []): void {
    this.#conflicts = conflicts;
    const shown = conflicts.slice(0, CARDS_MAX);
    const contents = shown.map((conflict) => JSON.stringify([conflict, readAuthor()]));
    const cards = shown.map((conflict, index) => this.#cards.get(contents[index]!) ?? this.#draw(conflict));
    if (hasMore || conflicts.length > CARDS_MAX)
      cards.push(element("p", { class: "hint" }, "More conflicts appear here as these are resolved."));
    for (const name of unreadable.slice(0, CARDS_MAX))
      cards.push(element("p", { class: "error" }, `The peer cannot read all conflicts of ${printable(name)}.`));
    render(this.#parent, ...cards);
    this.#cards = new Map(contents.map((content, index) => [content, this.#parent.children[index]!]));
    const collided = shown.filter(
      ({ kind, root, path, word }) => kind === "overwritten" && root !== null && path !== null && word === undefined,
    );
    const isDue = performance.now() > this.#othersDueMs || collided.some((one) => !this.#others.has(keyOf(one)));
    if (collided.length > 0 && isDue && !this.#reading.isRunning)
      this.#reading.start((signal) => this.#readOthers(collided, signal));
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
    for (const [index, cause] of this.#parent.querySelectorAll(".cause").entries())
      render(cause, this.#causeOf(this.#conflicts[index]!));
  }

  #causeOf(conflict: Conflict): string {
    const { by, kind, word, unlisted } = conflict;
    if (unlisted !== undefined) return conflict.text;
    const edit = `An edit${by ? ` by ${printable(by)}` : ""}`;
    if (word !== undefined) {
      const incomplete = word.text === null ? " This edit is incomplete, and cannot be restored." : "";
      return `${edit} changed the same word as another edit, and the document shows a mix of both.${incomplete}`;
    }
    const other = this.#others.get(keyOf(conflict));
    const cause = `${edit} ${CAUSES[kind]}.`;
    if (kind === "overwritten" && !("current" in conflict || "changes" in conflict))
      return `${cause} The current value is gone, or too long to list here.`;
    return other ? `${cause} The current value is by ${printable(other)}.` : cause;
  }

  #draw(conflict: Conflict): HTMLElement {
    const { id, name, kind, at } = conflict;
    // Without its key, a redraw could turn the button that has the focus into the other one.
    const button = (action: string, label: string): HTMLElement =>
      element("button", { class: "button", "data-action": action, "data-key": action }, label);
    const isWriter = readAuthor() !== undefined;
    const actions = isWriter ? [button("dismiss", "Keep current")] : [];
    if (isRestorable(conflict)) actions.push(button("restore", isWriter ? "Restore edit" : "Compare"));
    const title = this.#hasNames ? element("a", { href: documentHref(name) }, printable(name)) : "Conflict";
    return element(
      "section",
      { class: "conflict", "data-key": cardKeyOf(conflict) },
      element("h3", {}, title, " ", badge("warning", kind)),
      element("p", { class: "cause" }, this.#causeOf(conflict)),
      conflict.unlisted === undefined ? drawChanges(changesOf(conflict), "The hidden edit") : "",
      element(
        "footer",
        { class: "actions" },
        element("p", { class: "hint" }, `${formatTime(at)} · `, element("code", { title: "The conflict's id" }, id)),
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
