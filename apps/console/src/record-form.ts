/**
 * The form of a record.
 *
 * Invariants
 * 1. An unsaved edit stays until the user saves or discards it, whatever arrives from the peer.
 * 2. Saving patches only the changed fields. It never replaces a value that the user has not seen, and never brings a
 *    deleted record back.
 */
import { byId } from "@yarrow/ui/element";
import { ApiError, change, describeError, LatestTask, readAuthor, session } from "./api.ts";
import { AUTHORS_REFRESH_MS, NO_AUTHORS, readRecordAuthors } from "./authors.ts";
import type { Authors } from "./authors.ts";
import { readOnlyHint, toast } from "./dialog.ts";
import { fieldsOf, readContent, unlessChanged } from "./document-content.ts";
import type { Content } from "./document-content.ts";
import { drawField, drawFields, showAuthors } from "./record-fields.ts";
import type { Drawn } from "./record-fields.ts";
import { inputById, render } from "./render.ts";
import { differences, InputError, patchOf } from "./values.ts";
import type { Difference } from "./values.ts";

/** How often a save starts again because another write came between its read and its patch. */
const ATTEMPTS_MAX = 5;

export class RecordForm {
  readonly #fields = byId("record-fields");
  readonly #asJson = inputById("record-json");
  readonly #authors = new LatestTask(() => this.#showAuthors(NO_AUTHORS));
  #authorsDueMs = 0;
  #latest: { readonly content: Content; readonly isCurrent: boolean } | undefined;
  /** `start` is the value that the controls began with, which includes the edits before a switch to or from JSON. */
  #shown: (Drawn & { readonly content: Content; readonly start: unknown }) | undefined;
  #isSaving = false;

  constructor() {
    this.#fields.addEventListener("input", () => this.#showState());
    this.#fields.addEventListener("beforeinput", (event) => this.#isSaving && event.preventDefault());
    this.#asJson.addEventListener("change", () => {
      try {
        if (this.#shown !== undefined) this.#draw(this.#shown.content, this.#shown.read());
      } catch (error) {
        this.#asJson.checked = !this.#asJson.checked;
        this.#showState(describeError(error));
      }
    });
    byId("record-discard").addEventListener("click", () => this.#reset());
    byId("record").addEventListener("submit", (event) => {
      event.preventDefault();
      if (this.isEdited && !this.#isSaving) void this.#save();
    });
    session.addEventListener("recovered", () => this.#showState());
    addEventListener("beforeunload", (event) => this.isEdited && event.preventDefault());
  }

  get isEdited(): boolean {
    if (this.#shown === undefined) return false;
    const { content, start } = this.#shown;
    return this.#fields.querySelector("[data-changed]") !== null || differences(fieldsOf(content), start).length > 0;
  }

  /** The unsaved changes, or none if a control has no valid value. */
  readEdits(): Difference[] {
    try {
      return this.#shown === undefined ? [] : differences(fieldsOf(this.#shown.content), this.#shown.read(), ["data"]);
    } catch (error) {
      if (error instanceof InputError) return [];
      throw error;
    }
  }

  show(content: Content, isCurrent: boolean): void {
    this.#latest = { content, isCurrent };
    if (!this.isEdited) this.#reset();
  }

  /** Reads the authors if they are due. They describe the stored record, so a form that began with edits gets none. */
  refresh(): void {
    const shown = this.#shown;
    if (shown === undefined || this.#authors.isRunning || performance.now() < this.#authorsDueMs) return;
    this.#authorsDueMs = performance.now() + AUTHORS_REFRESH_MS;
    if (this.#latest?.isCurrent !== true || differences(fieldsOf(shown.content), shown.start).length > 0) return;
    this.#authors.start(async (signal) => {
      const authors = await readRecordAuthors(shown.content, signal);
      if (authors !== undefined && shown === this.#shown) this.#showAuthors(authors);
    });
  }

  clear(): void {
    this.#latest = undefined;
    this.#reset();
  }

  #reset(): void {
    const content = this.#latest?.content;
    const fields = content && fieldsOf(content);
    byId("record").hidden = fields === undefined;
    if (content !== undefined && fields !== undefined) return this.#draw(content, fields);
    this.#shown = undefined;
    render(this.#fields);
    this.#showState();
  }

  #draw(content: Content, start: unknown): void {
    const isEditable = readAuthor() !== undefined && this.#latest?.isCurrent === true;
    const drawn = (this.#asJson.checked ? drawField : drawFields)(start, isEditable);
    this.#shown = { ...drawn, content, start };
    const focused = this.#fields.querySelector<HTMLInputElement>(":focus");
    this.#fields.replaceChildren(drawn.node, readAuthor() === undefined ? readOnlyHint() : "");
    for (const control of this.#fields.querySelectorAll<HTMLInputElement>("[aria-label]")) {
      if (control.ariaLabel !== focused?.ariaLabel) continue;
      control.focus({ preventScroll: true });
      if ("setSelectionRange" in control) control.setSelectionRange(focused.selectionStart, focused.selectionEnd);
    }
    byId("record-footer").hidden = !isEditable;
    this.#showState();
    this.#authors.cancel();
    this.#authorsDueMs = 0;
    this.refresh();
  }

  #showAuthors({ parts, isOff }: Authors): void {
    showAuthors(this.#fields, parts);
    byId("record-authors-off").hidden = !isOff;
  }

  #showState(failure = ""): void {
    const { isEdited } = this;
    byId("record-error").textContent = failure;
    render(byId("record-state"), this.#isSaving ? "Saving…" : isEdited ? "Unsaved changes" : "");
    for (const id of ["record-save", "record-discard"]) byId(id).ariaDisabled = String(!isEdited || this.#isSaving);
    // Both would replace the form.
    for (const id of ["history-slider", "space"]) inputById(id).disabled = isEdited;
  }

  async #save(): Promise<void> {
    if (this.#shown === undefined) return;
    const { content, read } = this.#shown;
    this.#isSaving = true;
    this.#showState();
    let failure = "";
    try {
      const edited = read();
      await save(content, edited);
      toast("Your changes are saved.");
      // The reader is loading the stored state by now. Until it arrives, the edit stands for it.
      const saved = { ...content, roots: { data: { kind: "map", value: edited } } };
      if (this.#shown?.content === content) this.#draw(saved, edited);
    } catch (error) {
      if (this.#shown?.content === content) failure = describeError(error);
      else toast(describeError(error));
    }
    this.#isSaving = false;
    this.#showState(failure);
  }
}

async function save(shown: Content, edited: unknown): Promise<unknown> {
  const { name } = shown;
  for (let attempt = 1; ; attempt++) {
    const stored = await readContent(name);
    if (stored.incarnation !== shown.incarnation)
      throw new InputError("This record was deleted while you were editing.");
    const body = patchOf(fieldsOf(shown), edited, fieldsOf(stored) ?? {});
    try {
      // Without `shared`, each value stays the plain or shared type that the application expects.
      return await change("documents/", {
        method: "PATCH",
        query: { name, root: "data" },
        headers: unlessChanged(stored),
        body,
      });
    } catch (error) {
      if (!(error instanceof ApiError && error.status === 412) || attempt === ATTEMPTS_MAX) throw error;
    }
  }
}
