/** Shows conflicts as cards with their changes, and restores or dismisses them. */
import { element } from "@yarrow/ui/element";
import { ask, change, LatestTask, readAuthor } from "./api.ts";
import { AUTHORS_REFRESH_MS, namesOf, partsAt, readAuthors } from "./authors.ts";
import type { Authored } from "./authors.ts";
import { drawChanges } from "./changes-table.ts";
import { confirmAction, readOnlyHint } from "./dialog.ts";
import { formatTime, printable } from "./format.ts";
import { documentHref } from "./location.ts";
import { badge, render } from "./render.ts";
import { differences, InputError } from "./values.ts";
import type { Difference, Path } from "./values.ts";

export interface Conflict {
  readonly id: string;
  readonly name: string;
  readonly kind: keyof typeof CAUSES;
  readonly root: string | null;
  readonly path: Path | null;
  readonly text: string;
  readonly value: unknown;
  readonly current?: unknown;
  readonly changes?: readonly (Difference & { readonly root: string })[];
  readonly by: string | null;
  readonly at: string;
}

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
  /** The authors of the current values, by {@link keyOf}. */
  #others = new Map<string, string>();
  #othersDueMs = 0;
  readonly #reading = new LatestTask(() => this.#others.clear());

  constructor(parent: HTMLElement, { hasNames }: { readonly hasNames: boolean }) {
    this.#parent = parent;
    this.#hasNames = hasNames;
    parent.addEventListener("click", ({ target }) => {
      const { index, action } = (target as Element).closest("button")?.dataset ?? {};
      const conflict = this.#conflicts[Number(index)];
      if (conflict === undefined) return;
      const isLast = conflict === this.#conflicts.at(-1);
      void (action === "restore" ? restore(conflict) : dismiss(conflict)).then((isResolved) => {
        // Any other card passes its buttons, and the keyboard focus, on to the next one.
        if (isResolved && isLast) parent.closest<HTMLElement>("[tabindex]")?.focus({ preventScroll: true });
      });
    });
  }

  show(conflicts: readonly Conflict[], hasMore = false, unreadable: readonly string[] = []): void {
    this.#conflicts = conflicts;
    const cards = conflicts.slice(0, CARDS_MAX).map((conflict, index) => this.#draw(conflict, index));
    if (hasMore || conflicts.length > CARDS_MAX)
      cards.push(element("p", { class: "hint" }, "More conflicts appear here as these are resolved."));
    for (const name of unreadable.slice(0, CARDS_MAX))
      cards.push(element("p", { class: "error" }, `The peer cannot read all conflicts of ${printable(name)}.`));
    render(this.#parent, ...cards);
    const collided = conflicts
      .slice(0, CARDS_MAX)
      .filter(({ kind, root, path }) => kind === "overwritten" && root !== null && path !== null);
    const isDue = performance.now() > this.#othersDueMs || collided.some((one) => !this.#others.has(keyOf(one)));
    if (collided.length > 0 && isDue && !this.#reading.isRunning)
      this.#reading.start((signal) => this.#readOthers(collided, signal));
  }

  async #readOthers(conflicts: readonly Conflict[], signal: AbortSignal): Promise<void> {
    const others = new Map<string, string>();
    let last: (Pick<Conflict, "name" | "root"> & { readonly authors: Authored[] }) | undefined;
    for (const conflict of conflicts) {
      const { name, root, path } = conflict;
      if (last?.name !== name || last.root !== root)
        last = { name, root, authors: await readAuthors(name, root!, signal) };
      others.set(keyOf(conflict), namesOf(partsAt(last.authors, path!)));
    }
    this.#others = others;
    this.#othersDueMs = performance.now() + AUTHORS_REFRESH_MS;
    for (const [index, cause] of this.#parent.querySelectorAll(".cause").entries())
      render(cause, this.#causeOf(this.#conflicts[index]!));
  }

  #causeOf(conflict: Conflict): string {
    const { by, kind } = conflict;
    const other = this.#others.get(keyOf(conflict));
    const cause = `An edit${by ? ` by ${printable(by)}` : ""} ${CAUSES[kind]}.`;
    return other ? `${cause} The current value is by ${printable(other)}.` : cause;
  }

  #draw(conflict: Conflict, index: number): HTMLElement {
    const { id, name, kind, at } = conflict;
    const button = (action: string, label: string): HTMLElement =>
      element("button", { class: "button", "data-action": action, "data-index": index }, label);
    const actions = [button("dismiss", "Keep current"), button("restore", "Restore edit")];
    const title = this.#hasNames ? element("a", { href: documentHref(name) }, printable(name)) : "Conflict";
    return element(
      "section",
      { class: "conflict" },
      element("h3", {}, title, " ", badge("warning", kind)),
      element("p", { class: "cause" }, this.#causeOf(conflict)),
      drawEffect(conflict),
      element(
        "footer",
        { class: "actions" },
        element("p", { class: "hint" }, `${formatTime(at)} · `, element("code", { title: "The conflict's id" }, id)),
        readAuthor() === undefined ? readOnlyHint() : element("div", { class: "actions" }, ...actions),
      ),
    );
  }
}

export async function readConflicts(name: string, signal?: AbortSignal): Promise<readonly Conflict[]> {
  return (await ask<{ conflicts: Conflict[] }>("conflicts/", { query: { name }, signal })).conflicts;
}

function keyOf({ name, id, current }: Conflict): string {
  return JSON.stringify([name, id, current]);
}

function drawEffect({ kind, root, path, text, value, current, changes = [] }: Conflict, heading?: string): HTMLElement {
  const found = changes.flatMap((one) => differences(one.current, one.value, [one.root, ...one.path]));
  if (found.length > 0) return drawChanges(found, heading);
  const placeOf = (top: string | null, keys: Path | null): Path => (top === null ? [] : [top, ...(keys ?? [])]);
  const parts = kind === "deleted" && Array.isArray(value) ? (value as (Partial<Conflict> | null)[]) : [];
  const edits = parts.flatMap((part) =>
    part?.root && Array.isArray(part.path) ? { path: placeOf(part.root, part.path), value: part.value } : [],
  );
  const whole = { path: placeOf(root, path), current, value: kind === "overwritten" && path !== null ? value : text };
  return drawChanges(edits.length > 0 ? edits : [whole], heading ?? "The hidden edit");
}

function restore(conflict: Conflict): Promise<boolean> {
  const { name, id, kind } = conflict;
  const note = kind === "deleted" ? " A deleted document comes back with it." : "";
  return confirmAction({
    title: "Restore this edit?",
    body: [element("p", {}, `This changes ${printable(name)} on all peers.${note}`), drawEffect(conflict)],
    action: "Restore",
    write: async () => {
      const fresh = (await readConflicts(name)).find((one) => one.id === id);
      if (fresh === undefined) throw new InputError("This conflict has already been resolved.");
      if (differences([fresh.current, fresh.changes], [conflict.current, conflict.changes]).length > 0)
        throw new InputError("The document has changed meanwhile. Cancel, and look at the conflict again.");
      await change("conflicts/", { method: "POST", query: { name, conflict: id } });
      return "The edit is restored.";
    },
  });
}

function dismiss(conflict: Conflict): Promise<boolean> {
  const { name, id } = conflict;
  return confirmAction({
    title: "Dismiss this conflict?",
    body: [
      element("p", {}, `${printable(name)} stays as it is now. The hidden edit is discarded on all peers.`),
      drawEffect(conflict, "Discarded"),
    ],
    action: "Dismiss",
    isDestructive: true,
    write: async () => {
      const { dismissed } = await change<{ dismissed: boolean }>("conflicts/", {
        method: "DELETE",
        query: { name, conflict: id },
      });
      return dismissed ? "The conflict is dismissed." : "This conflict had already been resolved.";
    },
  });
}
